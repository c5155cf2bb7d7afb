package repository

import (
	"cmp"
	"context"
	"regexp"
	"slices"

	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
)

// The input may have a workload twice: as the user has rendered it, and through the chart, the kustomization or the object of Flux or
// Argo CD that it comes from. It counts once.

// releasesOf returns the marks that all objects of a deployer have.
func releasesOf(d *deployer) []manifest.Release {
	var release helmRelease
	var app application
	switch {
	case d.GetKind() == "HelmRelease" && decodeSpec(d.object, &release) == nil:
		return []manifest.Release{manifest.HelmRelease(cmp.Or(release.ReleaseName, d.GetName())), manifest.HelmRelease(release.nameFor(d))}
	case d.GetKind() == "Application" && decodeSpec(d.object, &app) == nil:
		if sources := app.deployedSources(); len(sources) == 1 && sources[0].isRemoteChart() {
			return []manifest.Release{manifest.ReleaseOf(d.object), manifest.HelmRelease(cmp.Or(sources[0].Helm.ReleaseName, d.GetName()))}
		}
	}
	return []manifest.Release{manifest.ReleaseOf(d.object)}
}

// isGiven reports whether the user has named the rendered manifests of a deployer with another flag. Within one directory, labels get
// copied and files get stale.
func (g *rendering) isGiven(d *deployer) bool {
	isOtherFlag := func(flag string) bool { return flag != d.at.source.flag }
	for _, release := range releasesOf(d) {
		if slices.ContainsFunc(g.marks[release], isOtherFlag) {
			delete(g.marks, release) // a namesake is still to be rendered
			return true
		}
	}
	return false
}

// useFilesOf records the charts and kustomizations of a deployer that is given, because the input does deploy them.
func (g *rendering) useFilesOf(ctx context.Context, d deployer) {
	alone := g.newRendering()
	alone.fetch = false
	alone.deploy(ctx, &d)
	for path, by := range alone.used {
		g.used[path] = cmp.Or(g.used[path], by)
	}
}

// isRenderedElsewhere reports whether another flag names the manifests of a kustomization or a chart. They have all workloads that
// could be rendered here, or the chart's name.
func (g *rendering) isRenderedElsewhere(x *root, made *product) bool {
	own := lists.Filter(g.documentsOf(made.text), startsPods)
	var mark *regexp.Regexp
	if x.form == chartForm {
		name := regexp.QuoteMeta(g.chartName(x.dir()))
		mark = regexp.MustCompile(`(?m)^# Source: ` + name + `/|helm\.sh/chart"?: *["']?` + name + `-v?\d+\.`)
	}
	return slices.ContainsFunc(g.named, func(y *root) bool {
		if y.source.flag == x.source.flag {
			return false
		}
		theirs := objectIndex{}
		theirs.add(lists.Filter(g.documents(y.file), startsPods))
		isMissing := func(u *object) bool { return len(theirs.matches(referenceTo(u, ""))) == 0 }
		return len(theirs) > 0 && (mark != nil && mark.Match(y.text) || len(own) > 0 && !slices.ContainsFunc(own, isMissing))
	})
}

// referenceTo names an object that goes to a namespace unless it names its own.
func referenceTo(u *object, namespace string) reference {
	return reference{Kind: u.GetKind(), Name: u.GetName(), Namespace: cmp.Or(u.GetNamespace(), namespace)}
}

// dismissDeployed leaves out the workloads of roots that a deployer renders too. If the two differ, the files do not tell which runs.
func (g *rendering) dismissDeployed() {
	deployed, renderedBy := objectIndex{}, map[*object]string{}
	for _, out := range g.outputs {
		for _, u := range out.objects {
			if out.at.depth > 0 && u.GetName() != "" && manifest.ShapeOf(u) != "" {
				deployed.addIn(u, out.origin.Namespace)
				renderedBy[u] = out.at.name
			}
		}
	}
	for _, out := range g.outputs {
		if out.at.depth > 0 || len(deployed) == 0 {
			continue
		}
		for _, u := range out.objects {
			namesakes := deployed.matches(referenceTo(u, out.origin.Namespace))
			isAlike := func(o indexed) bool { return manifest.ShapeOf(o.object) == manifest.ShapeOf(u) }
			switch id := manifest.IDOf(u); {
			case len(namesakes) == 0:
			case slices.ContainsFunc(namesakes, isAlike):
				out.origin.Outcomes[id] = new(noPull(manifest.AlreadyRendered))
			default:
				out.origin.Outcomes[id] = new(notCounted(manifest.Redefined, "differs from what "+renderedBy[namesakes[0].object]+" renders, and only that is counted"))
			}
		}
	}
}
