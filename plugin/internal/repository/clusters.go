package repository

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"text/template/parse"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// The generator "clusters" of an ApplicationSet lists the clusters of Argo CD, which the files do not have. A placeholder stands for
// their names and addresses. If the set's template compares these with literals, the set is generated for each cluster that the input
// names and for all others, so that they are alternatives. Whatever else depends on the placeholder is not counted.

const (
	// everyCluster is the destination of an Application that is the same for each cluster.
	everyCluster = "every-cluster"
	// otherClusters is the destination of an Application for the clusters that the input does not name.
	otherClusters = "other-clusters"
)

var (
	// clusterPlaceholder matches both even after a template has changed their case or their hyphen.
	clusterPlaceholder = regexp.MustCompile(`(?i)every.?cluster|other.?clusters`)
	// clusterDetails matches the parameters of a cluster that have no placeholder, because they may be absent.
	clusterDetails = regexp.MustCompile(`(?:[^\w)]|\$)[."](metadata|project)\b`)

	errUnknownCluster = errors.New("depends on the cluster, which the files do not describe")
)

func namesCluster(text string) bool { return clusterPlaceholder.MatchString(text) }

// placeholderFor returns what stands for the unknown name or address of one particular cluster.
func placeholderFor(cluster string) string { return everyCluster + "-" + normalized(cluster) }

// isRepeated reports whether an Application exists once for each unknown cluster, although all of them have one destination.
func isRepeated(name, destination string) bool {
	return namesCluster(name) && !namesCluster(destination) && !strings.Contains(name, placeholderFor(destination))
}

// clusterSet is an ApplicationSet whose template tells clusters apart.
type clusterSet struct {
	at        site
	namespace string
	spec      applicationSet
	generated map[string]bool // by cluster
}

// destination returns the cluster that a name or an address stands for. It is empty for any cluster that is asked about.
func (g *rendering) destination(written string) string {
	switch strings.TrimSuffix(strings.TrimSuffix(written, "/"), ":443") {
	case ownCluster, ownServer, ownServer + ".cluster.local":
		return ownCluster
	case everyCluster:
		return ""
	}
	if cluster, isPlaceholder := g.standsFor[written]; isPlaceholder {
		return cluster
	}
	return written
}

// parametersOf returns what the generator says of a cluster. The input knows a cluster by its name or by its address, but not by both.
func (g *rendering) parametersOf(cluster string) parameters {
	name, server := cluster, cluster
	unknown := placeholderFor(cluster)
	switch {
	case cluster == everyCluster, cluster == otherClusters:
	case cluster == ownCluster:
		server = ownServer
	case strings.Contains(cluster, "://"):
		name = unknown
	default:
		server = unknown
	}
	g.standsFor[unknown] = cluster
	return parameters{"name": name, "nameNormalized": normalized(name), "server": server}
}

// generateForNamedClusters generates each clusterSet for every cluster that any part of the input names. Otherwise, a cluster that
// only one set names would lack the Applications of the others.
func (g *rendering) generateForNamedClusters(ctx context.Context) {
	named := map[string]bool{}
	for round, isDone := 0, len(g.clusterSets) == 0; !isDone && ctx.Err() == nil && g.refusal == nil; round++ {
		isDone = true
		if round < 2 { // the sets may name clusters too, but a destination such as "{{.name}}-b" would do so without end
			maps.Copy(named, g.clusters())
		}
		maps.Copy(named, g.comparedClusters)
		for _, set := range g.clusterSets {
			for _, cluster := range slices.Sorted(maps.Keys(named)) {
				if !set.generated[cluster] {
					g.generateFor(set, cluster)
					isDone = false
				}
			}
		}
		g.followAll(ctx)
	}
}

func (g *rendering) generateFor(set clusterSet, cluster string) {
	set.generated[cluster] = true
	run := g.newGeneration(set.at, set.spec, cluster)
	text, err := run.applications(set.spec)
	if err == nil && cluster != otherClusters && len(run.trace.comparisons) > 0 {
		err = fmt.Errorf("the %s of %s %w", run.trace.comparisons[0].parameter, cluster, errUnknownCluster)
	}
	if err != nil {
		g.gaps = append(g.gaps, gap{source: set.at.name, outcome: ungenerated(err), cluster: cluster})
		return
	}
	g.addProduct(set.at, &product{text: text}, manifest.Origin{Found: true, Namespace: set.namespace}, "")
}

// traceCluster records how a text of an ApplicationSet tests the cluster. It returns an error unless that is by comparisons.
func (t templating) traceCluster(text string, p parameters) error {
	dot := taintOf(p)
	if dot.isClean() && p["nameNormalized"] == nil { // the generator is another one
		return nil
	}
	for field, parameter := range map[string]string{"name": "name", "nameNormalized": "name", "server": "server"} {
		if dot.at(field).isText {
			dot.fields[field] = taint{isText: true, parameter: parameter}
		}
	}
	t.trace.run(t.trace.parse(text), dot)
	isMissing := func(match []string) bool { return p[match[1]] == nil }
	if t.trace.hasOther || slices.ContainsFunc(clusterDetails.FindAllStringSubmatch(placeholdersIn(text), -1), isMissing) {
		return fmt.Errorf("%.60q %w", placeholdersIn(text), errUnknownCluster)
	}
	return nil
}

// selectsByCluster reports whether the name of an unknown cluster decides which files a source reads, or which objects it changes.
func (s argoSource) selectsByCluster() bool {
	selectors := []any{s.at("").revision, s.Chart, s.Directory, s.Helm.ValueFiles, s.Helm.FileParameters, s.Kustomize.Components, s.Kustomize.Replicas}
	for _, p := range s.Kustomize.Patches {
		selectors = append(selectors, p.Path, p.Target)
	}
	text, _ := json.Marshal(selectors) // cannot fail: it was JSON
	return clusterPlaceholder.Match(text)
}

// chartTaint returns what the templates of a chart can read of an unknown cluster.
func chartTaint(rel release, values map[string]any) taint {
	given := taintOf(values)
	for _, argument := range rel.set {
		parts := strings.SplitN(argument, "=", 3) // the flag, the path and the value
		value := taintOf(parts[2])
		for _, name := range slices.Backward(strings.FieldsFunc(parts[1], func(r rune) bool { return strings.ContainsRune(".[]", r) })) {
			value = taint{}.with(name, value)
		}
		given = given.or(value)
	}
	return taintOf(map[string]any{"Release": map[string]any{"Name": rel.name, "Namespace": rel.namespace}}).with("Values", given)
}

// keyNamesCluster reports whether an unknown cluster decides which values a release sets.
func keyNamesCluster(rel release, values map[string]any) bool {
	paths := pathsIn(values)
	for _, argument := range rel.set {
		paths = append(paths, strings.SplitN(argument, "=", 3)[1])
	}
	return slices.ContainsFunc(paths, func(path string) bool {
		return strings.Contains(path, everyCluster) || strings.Contains(path, otherClusters)
	})
}

// chartTemplate is a file of a chart, or a value that its templates may pass to tpl.
type chartTemplate struct{ name, text string }

var (
	kindInTemplate = regexp.MustCompile(`(?m)^kind: *(.*)`)
	// podlessKind matches the kinds that often differ between clusters, and that change no pull.
	podlessKind = regexp.MustCompile(`^(ConfigMap|Secret|Service|Ingress|HTTPRoute|Certificate)\s*$`)
)

func (c chartTemplate) isPodless() bool {
	kinds := kindInTemplate.FindAllStringSubmatch(c.text, -1)
	return len(kinds) > 0 && !slices.ContainsFunc(kinds, func(kind []string) bool { return !podlessKind.MatchString(kind[1]) })
}

// testOfCluster returns the name of a template that tests the name or the address of an unknown cluster, or "".
func testOfCluster(templates []chartTemplate, dot taint) string {
	if dot.isClean() {
		return ""
	}
	t := newTrace()
	var trees []*parse.Tree
	for _, c := range templates {
		trees = append(trees, t.parse(c.text))
	}
	inSubchart := dot.with("Values", atAnyDepth(dot.at("Values")))
	for i, c := range templates {
		switch {
		case c.isPodless():
		case strings.HasPrefix(c.name, "templates/"):
			t.run(trees[i], dot)
		default:
			t.run(trees[i], inSubchart)
		}
		if t.hasOther {
			return c.name
		}
	}
	return ""
}

// atAnyDepth returns the values that any subchart may see, because each gets one of the mappings within them.
func atAnyDepth(values taint) taint {
	all := taint{fields: values.fields}
	for _, field := range values.fields {
		all = all.or(atAnyDepth(field))
	}
	return all
}
