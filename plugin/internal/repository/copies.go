package repository

import (
	"cmp"
	"context"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// Some repositories keep the rendered manifests of a release, for reviews and for checks. Nothing deploys such a copy, but it shows
// the pods of a chart that cannot be rendered here. Labels get copied and files get stale, so a copy clears its release only if the
// user has named it with another flag.

// provenance is a mark by which a file tells what it was rendered from: a release, or else a chart.
type provenance struct {
	release manifest.Release
	chart   string
}

// sourceComment matches the line with which Helm begins each document.
var sourceComment = regexp.MustCompile(`(?m)^# Source: ([^/\s]+)/`)

// provenancesIn returns the marks of the workloads in a file.
func (r *repository) provenancesIn(path string) (all []provenance) {
	for _, u := range r.documents(path) {
		if manifest.ShapeOf(u) == "" {
			continue
		}
		switch release := manifest.RenderedFrom(u); release {
		case manifest.Release{}, manifest.HelmRelease(""), manifest.HelmRelease("release-name"): // the default of `helm template`
			if comment := sourceComment.FindSubmatch(r.texts[path]); comment != nil {
				all = append(all, provenance{chart: string(comment[1])})
			}
		default:
			all = append(all, provenance{release: release})
		}
	}
	return all
}

// marks are what the objects of a deployer can be recognized by.
type marks struct {
	whole     []manifest.Release // stand for all that it deploys
	parts     []provenance       // stand for one of its sources, or for a chart that others may use too
	namespace string
}

func marksOf(d *deployer) (m marks) {
	var release helmRelease
	var app application
	m.whole = []manifest.Release{manifest.ReleaseOf(d.object)}
	switch {
	case d.GetKind() == "HelmRelease" && decodeSpec(d.object, &release) == nil:
		m.whole = []manifest.Release{manifest.HelmRelease(cmp.Or(release.ReleaseName, d.GetName())), manifest.HelmRelease(release.nameFor(d))}
		m.parts = []provenance{{chart: filepath.Base(release.Chart.Spec.Chart)}}
		m.namespace = cmp.Or(release.TargetNamespace, d.namespace)
	case d.GetKind() == "Application" && decodeSpec(d.object, &app) == nil:
		sources := app.deployedSources()
		for _, s := range sources {
			name := manifest.HelmRelease(cmp.Or(s.Helm.ReleaseName, d.GetName()))
			m.parts = append(m.parts, provenance{release: name}, provenance{chart: s.Chart})
			if len(sources) == 1 && s.isRemoteChart() {
				m.whole = append(m.whole, name)
			}
		}
		m.namespace = app.Destination.Namespace
	}
	return m
}

// isGiven reports whether the user has named the rendered manifests of a deployer with another flag.
func (g *rendering) isGiven(d *deployer) bool {
	isOtherFlag := func(flag string) bool { return flag != d.at.source.flag }
	for _, release := range marksOf(d).whole {
		if slices.ContainsFunc(g.marks[release], isOtherFlag) {
			delete(g.marks, release) // a namesake is still to be rendered
			return true
		}
	}
	return false
}

// useChartsOf keeps the local chart of a deployer that is given from being reported as not rendered. Only the survey of its root
// has found that chart.
func (g *rendering) useChartsOf(d *deployer) {
	for path := range d.at.root.contents.files {
		if filepath.Base(path) == chartFile {
			g.used[path] = cmp.Or(g.used[path], g.show(d.at.root.path))
		}
	}
}

// countCopies counts the copies of releases that could not be rendered in full. No object counts both in a copy and in its release.
func (g *rendering) countCopies(ctx context.Context) {
	if g.detail != exact || len(g.deployers) == 0 {
		return
	}
	copies, plain := map[provenance][]*file{}, map[string]*output{}
	for _, f := range g.files {
		if f.around.example == "" && g.texts[f.path] != nil {
			for _, o := range g.provenancesIn(f.path) {
				copies[o] = append(copies[o], f)
			}
		}
	}
	for _, out := range g.outputs {
		if out.at.depth == 0 && !out.origin.Rendered {
			plain[out.file] = out
		}
	}
	for _, d := range g.deployers {
		m := marksOf(d)
		for _, release := range m.whole {
			m.parts = append(m.parts, provenance{release: release})
		}
		for _, o := range m.parts {
			for _, f := range copies[o] {
				if out := plain[f.path]; out != nil {
					d.dismissCopiesIn(out)
				} else if g.used[f.path] == "" && g.isCopyOf(d, f, m.namespace) {
					g.addCopy(d, f, m.namespace)
				}
			}
		}
	}
	g.followAll(ctx)
}

// isCopyOf reports whether a file with the marks of a deployer belongs to it, and not to a namesake in another overlay or environment.
func (g *rendering) isCopyOf(d *deployer, f *file, namespace string) bool {
	x := d.at.root
	inside, _ := filepath.Rel(f.source.dir, f.path)
	rootInside, _ := filepath.Rel(x.source.dir, x.path)
	switch environment := environmentIn(inside); {
	case f.source != x.source, inOtherEnvironments(x.path, f.path, false):
		return false
	case environment != "" && environment != environmentIn(rootInside) && environment != environmentIn(d.GetName()+"/"+d.cluster):
		return false
	case f.around.kustomization != "" && g.used[g.kustomizationIn(f.around.kustomization)] == "":
		return false
	}
	// A complete rendering shows what the release has. Otherwise, any workload may be one of its own, unless that counts already.
	return !slices.ContainsFunc(g.documents(f.path), func(u *object) bool {
		key := reference{Kind: u.GetKind(), Name: u.GetName(), Namespace: cmp.Or(u.GetNamespace(), namespace)}
		return manifest.ShapeOf(u) != "" && !d.renders(u) && (d.isComplete || len(g.deployed.matches(key)) > 0)
	})
}

func (g *rendering) addCopy(d *deployer, f *file, namespace string) {
	before := len(g.outputs)
	g.addFile(d.at, f.path, namespace)
	for _, out := range g.outputs[before:] {
		d.dismissCopiesIn(out)
	}
}

// dismissCopiesIn leaves out the objects of a file that count in the rendering of the deployer. If the two differ, the files do not
// tell which is deployed.
func (d *deployer) dismissCopiesIn(out *output) {
	for _, u := range out.objects {
		switch id := manifest.IDOf(u); {
		case isDeployer(u), d.namesakeOf(u) == nil:
		case d.renders(u):
			out.origin.Outcomes[id] = new(noPull(manifest.AlreadyRendered))
		case out.origin.Outcomes[id] == nil:
			out.origin.Outcomes[id] = new(notCounted(manifest.Redefined, "differs from what "+d.at.name+" renders, and only that is counted"))
		}
	}
}

// renders reports whether a deployer's rendering has an object with as many pods and the same images, whatever their tags.
func (d *deployer) renders(u *object) bool {
	own := d.namesakeOf(u)
	return own != nil && manifest.ShapeOf(own) == manifest.ShapeOf(u)
}

// namesakeOf returns the object of a deployer's rendering that would replace another in a cluster, or nil.
func (d *deployer) namesakeOf(u *object) *object {
	for _, out := range d.outputs {
		for _, own := range out.objects {
			namespace := cmp.Or(own.GetNamespace(), out.origin.Namespace)
			mayShareNamespace := namespace == u.GetNamespace() || namespace == "" || u.GetNamespace() == ""
			if out.origin.Rendered && own.GetKind() == u.GetKind() && own.GetName() == u.GetName() && mayShareNamespace {
				return own
			}
		}
	}
	return nil
}
