package repository

import (
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/plugin/internal/manifest"
	"github.com/pullpace/pace/plugin/view"
)

// Roots add up unless something shows that they are alternatives. A wrong sum needs more pulls than the cluster does, whereas a
// wrong choice would leave workloads out.

var (
	// environmentsFolder matches a directory in which each subdirectory is for another cluster, but those that match sharedFolder.
	environmentsFolder = regexp.MustCompile(`^(clusters|envs?|environments|stages)$`)
	sharedFolder       = regexp.MustCompile(`^(_.*|all|bases?|common|components|crds|defaults?|global|shared|.*\.(ya?ml|json))$`)
	environmentWord    = regexp.MustCompile(`(?i)(?:^|[-_./\\])(dev|stag|stg|preprod|prod|prd|qa|uat)(?:elopment|e|ing|uction)?(?:$|[-_./\\])`)
)

// environmentIn returns the environment that a name speaks of, or "".
func environmentIn(name string) string {
	word := environmentWord.FindStringSubmatch(name)
	if word == nil {
		return ""
	}
	return strings.NewReplacer("stg", "stag", "prd", "prod").Replace(strings.ToLower(word[1]))
}

// isInEnvironment reports whether a path may name an environment. Most do not, and need no comparison with each other.
func isInEnvironment(path string, s *source) bool {
	inside, _ := filepath.Rel(s.dir, path)
	folders := strings.Split(filepath.Join(filepath.Base(s.dir), inside), string(filepath.Separator))
	return environmentIn(inside) != "" || slices.ContainsFunc(folders, environmentsFolder.MatchString)
}

// inOtherEnvironments reports whether two paths part at the names of two environments. Names such as dev-portal and qa-bot differ in
// more than that, and count only if their contents are related.
func inOtherEnvironments(a, b string, related bool) bool {
	as, bs := strings.Split(a, string(filepath.Separator)), strings.Split(b, string(filepath.Separator))
	for i := range min(len(as), len(bs)) {
		if as[i] == bs[i] {
			continue
		}
		if i > 0 && environmentsFolder.MatchString(as[i-1]) && !sharedFolder.MatchString(as[i]) && !sharedFolder.MatchString(bs[i]) {
			return true
		}
		first := environmentIn(as[i])
		alike := environmentWord.ReplaceAllString(as[i], "") == environmentWord.ReplaceAllString(bs[i], "")
		return (alike || related) && first != "" && first != cmp.Or(environmentIn(bs[i]), first)
	}
	return false
}

// excludes reports whether two roots are alternatives. What the user names separately is meant to add up.
func (x *root) excludes(y *root) bool {
	if x == y || x.source != y.source {
		return false
	}
	a, b := x.contents, y.contents
	programs := shared(a.programs, b.programs)
	switch {
	case x.sharesChartWith(y), x.sharesBaseWith(y):
		return true
	case a.workloads.areMostly(b.workloads), 2*programs > max(len(a.programs), len(b.programs)) && a.deployers.areMostly(b.deployers):
		return true
	case x.form != y.form && programs > 1 && 2*programs > max(len(a.programs), len(b.programs)):
		return true // one application, packaged in two ways
	}
	return a.inEnvironment && b.inEnvironment && inOtherEnvironments(x.path, y.path, programs > 0 || a.deploys && b.deploys && shared(a.files, b.files) > 0)
}

// covers reports whether a root has all workloads of another, as a whole application has those of its quick start. Two such roots
// add up, unless the user has chosen the larger one.
func (x *root) covers(y *root) bool {
	b := y.contents
	return x != y && x.source == y.source && !b.hasGaps && !b.deploys && len(b.workloads) > 0 && b.workloads.sharedWith(x.contents.workloads) == len(b.workloads)
}

// sharesChartWith reports whether two roots are one chart with different values.
func (x *root) sharesChartWith(y *root) bool {
	return x.form == chartForm && y.form == chartForm && x.files[0] == y.files[0]
}

// sharesBaseWith reports whether two roots are overlays of one base, with mostly the same images.
func (x *root) sharesBaseWith(y *root) bool {
	a, b := x.contents, y.contents
	return x.form == kustomizationForm && y.form == kustomizationForm &&
		2*shared(a.programs, b.programs) > min(len(a.programs), len(b.programs)) && shared(a.files, b.files) > 0
}

// rivalIndex has roots by what any alternative has in common with them, so that thousands need not be compared with each other.
type rivalIndex map[string][]*root

func (x *root) traits() []string {
	traits := slices.AppendSeq([]string{x.files[0]}, maps.Keys(x.contents.programs))
	for w := range x.contents.workloads {
		traits = append(traits, w.kind+"/"+w.name)
	}
	if x.contents.inEnvironment {
		traits = append(traits, "an environment")
	}
	return traits
}

// add puts a root among those that are compared within a scope.
func (index rivalIndex) add(scope string, x *root) {
	for _, trait := range x.traits() {
		index[scope+"\n"+trait] = append(index[scope+"\n"+trait], x)
	}
}

func (index rivalIndex) hasRival(scope string, x *root) bool {
	return slices.ContainsFunc(x.traits(), func(trait string) bool { return slices.ContainsFunc(index[scope+"\n"+trait], x.excludes) })
}

// choice is what becomes of the roots, and of the clusters that they deploy to.
type choice struct {
	selected     []*root
	passed       []passedRoot
	picked       []*root                     // by the user
	rejected     []*root                     // the alternatives to those
	elsewhere    []string                    // the paths of further roots for the clusters of those
	doubted      map[*root]string            // the selected roots that may be for another cluster, with their paths
	entries      map[string]*root            // the selected entry points, by the directories of their domains
	clusters     map[string]manifest.Outcome // those that are not counted
	alternatives []Alternative
	known        map[string]bool // the values of Options.Choose that name something
	chosen       []string        // those of them that leave something out
}

// passedRoot is a root that is not rendered, with the outcome of its files.
type passedRoot struct {
	*root
	outcome manifest.Outcome
}

// choose selects the roots that the user has chosen, and those that have no alternative.
func (r *repository) choose(roots []*root) *choice {
	c := &choice{known: map[string]bool{}, clusters: map[string]manifest.Outcome{}, entries: map[string]*root{}, doubted: map[*root]string{}}
	chosen := map[*root]string{}
	for _, name := range r.Choose {
		for _, x := range r.rootsAt(name, roots) {
			chosen[x] = name
			c.picked = append(c.picked, x)
			c.known[name] = true
		}
	}
	replaced := map[*root]bool{}
	for _, x := range roots {
		if by := r.renderedIn(x, roots); by != nil {
			replaced[x] = true
			chosen[x] = by.source.name
		}
	}
	var open []*root
	for _, x := range roots {
		winner := slices.IndexFunc(roots, func(y *root) bool { return chosen[y] != "" && (y.excludes(x) || y.covers(x)) })
		switch {
		case replaced[x]:
			c.passed = append(c.passed, passedRoot{root: x, outcome: noPull(manifest.AlreadyRendered)})
		case chosen[x] == "" && winner >= 0:
			c.passed = append(c.passed, passedRoot{root: x, outcome: noPull("is an alternative to " + chosen[roots[winner]])})
			c.chosen = append(c.chosen, chosen[roots[winner]])
			c.rejected = append(c.rejected, x)
		default:
			open = append(open, x)
		}
	}
	open = c.passOverUnreached(r, c.passOverOtherClusters(r, open), chosen)
	rivals := rivalIndex{}
	for _, x := range open {
		if chosen[x] == "" && x.contents.matters {
			rivals.add("", x)
		}
	}
	var contested []*root
	for _, x := range open {
		if chosen[x] == "" && x.contents.matters && rivals.hasRival("", x) {
			contested = append(contested, x)
			c.passed = append(c.passed, passedRoot{root: x, outcome: notCounted(manifest.Alternative, "is one of several alternatives, and none is chosen")})
		} else {
			c.selected = append(c.selected, x)
		}
	}
	for _, x := range c.selected {
		for dir := range x.contents.domain {
			c.entries[dir] = cmp.Or(c.entries[dir], x)
		}
	}
	c.doubt(r, contested)
	c.alternatives = r.alternativesOf(contested, roots, c.selected)
	return c
}

// rootsAt returns the roots that a value of --choose names: those at that path, or else all below it, or else all with that name.
func (r *repository) rootsAt(name string, roots []*root) []*root {
	path := r.real(name)
	for _, isNamed := range []func(*root) bool{
		func(x *root) bool { return x.path == path || slices.Contains(x.files, path) },
		func(x *root) bool { return within(x.path, path) },
		func(x *root) bool { return !x.named && filepath.Base(x.path) == name },
		func(x *root) bool { return x.label() == name },
	} {
		if found := view.Where(roots, isNamed); len(found) > 0 {
			return found
		}
	}
	return nil
}

// label returns what a root has in common with those of other applications for the same cluster.
func (x *root) label() string {
	inside, _ := filepath.Rel(x.source.dir, x.path)
	return cmp.Or(environmentIn(inside), filepath.Base(x.path))
}

// renderedIn returns the manifests from another source that were rendered from a chart or a kustomization, or nil.
func (r *repository) renderedIn(x *root, roots []*root) *root {
	if x.form == plainForm {
		return nil
	}
	for _, y := range roots {
		if y.form != plainForm || y.source == x.source {
			continue
		}
		hasAll := len(x.contents.workloads) > 0 && x.contents.workloads.sharedWith(y.contents.workloads) == len(x.contents.workloads)
		if hasAll || y.isBuilt && y.source.dir == x.path || x.form == chartForm && r.hasMarksOf(x, y, roots) {
			return y
		}
	}
	return nil
}

// hasMarksOf reports whether some manifests name a chart as their source, and no other chart has that name.
func (r *repository) hasMarksOf(chart, manifests *root, roots []*root) bool {
	name := r.chartName(filepath.Dir(chart.files[0]))
	isNamesake := func(y *root) bool {
		return y.form == chartForm && y.files[0] != chart.files[0] && r.chartName(filepath.Dir(y.files[0])) == name
	}
	mark := regexp.MustCompile(`(?m)^# Source: ` + regexp.QuoteMeta(name) + `/|helm\.sh/chart"?: *["']?` + regexp.QuoteMeta(name) + `-v?\d+\.`)
	return manifests.contents.matters && !slices.ContainsFunc(roots, isNamesake) &&
		slices.ContainsFunc(manifests.files, func(path string) bool { return mark.Match(r.texts[path]) })
}

// alternativesOf returns one alternative for each root. If several applications each have a production and a staging, the
// alternatives are all of production and all of staging.
func (r *repository) alternativesOf(contested, roots, selected []*root) (all []Alternative) {
	listed := map[*root]bool{}
	for _, x := range contested {
		if listed[x] {
			continue
		}
		together := []*root{x}
		for _, sameName := range []bool{true, false} {
			for _, y := range contested {
				fits := y.label() == x.label() && (!sameName || filepath.Base(y.path) == filepath.Base(x.path))
				if fits && !slices.Contains(together, y) && !slices.ContainsFunc(together, y.excludes) {
					together = append(together, y)
				}
			}
		}
		var named []*root
		for _, y := range together {
			listed[y] = true
			// A root whose rivals are already ruled out counts without being named.
			if slices.ContainsFunc(contested, func(z *root) bool { return y.excludes(z) && !slices.ContainsFunc(named, z.excludes) }) {
				named = append(named, y)
			}
		}
		all = append(all, Alternative{Choose: r.namesFor(named, slices.Concat(together, selected), roots)})
	}
	return all
}

// namesFor returns the values of --choose for some roots. A name such as "prod" takes the place of several paths, unless it would
// choose a root that is not wanted.
func (r *repository) namesFor(named, wanted, roots []*root) (names []string) {
	const mostPaths = 2
	for _, name := range []string{filepath.Base(named[0].path), named[0].label()} {
		if len(named) <= mostPaths {
			break
		}
		found := r.rootsAt(name, roots)
		rest := view.Where(named, func(x *root) bool { return !slices.Contains(found, x) })
		isUnwanted := func(x *root) bool { return x.contents.matters && !slices.Contains(wanted, x) }
		if len(rest) < len(named)-1 && !slices.ContainsFunc(found, isUnwanted) {
			names = append(names, name)
			if named = rest; len(named) == 0 {
				break
			}
		}
	}
	return append(names, view.Each(named, func(x *root) string { return r.show(x.path) })...)
}

// chooseCluster leaves out what goes to other clusters than the chosen one, or to any of several if none is chosen.
func (c *choice) chooseCluster(r *repository, g *rendering) {
	clusters := slices.Sorted(maps.Keys(g.clusters()))
	chosen := slices.DeleteFunc(slices.Clone(clusters), func(name string) bool { return !slices.Contains(r.Choose, name) })
	for _, name := range clusters {
		switch {
		case slices.Contains(chosen, name):
			c.known[name] = true
		case len(chosen) > 0:
			c.clusters[name] = noPull("goes to the cluster " + name + ", which is not chosen")
			c.chosen = append(c.chosen, chosen...)
		case len(clusters) > 1:
			c.clusters[name] = notCounted(manifest.Alternative, "goes to one of several clusters, and none is chosen")
			c.alternatives = append(c.alternatives, Alternative{Choose: []string{name}})
		}
	}
}
