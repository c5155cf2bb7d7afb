package repository

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// report passes the rendered objects to the manifest Reader, and records for every other file why it was left out.
func (r *repository) report(g *rendering, c *choice) {
	handed := map[string]bool{}
	for _, d := range g.deployers {
		if outcome, isOut := c.clusters[d.cluster]; isOut && d.outcome.List == manifest.NotCounted {
			*d.outcome = noPull("goes to the cluster " + d.cluster + ", which has its own entry")
			r.reader.Enter(d.at.name, d.cluster, outcome)
		}
	}
	podless := c.podlessFiles()
	for _, out := range g.outputs {
		if out.at.depth == 0 && podless[out.file] && !slices.ContainsFunc(out.objects, manifest.IsHelmfile) {
			out.origin.Unreached = c.whyUnreached(r, out.file)
		}
		out.origin.Overlay = c.doubted[out.at.root]
		outcome, isOut := c.clusters[out.at.cluster]
		switch {
		case out.at.depth == 0 && g.redeployed[out.file]: // such as an Application that manages its own directory
		case isOut:
			r.reader.Enter(out.origin.Name, out.at.cluster, outcome)
		default:
			r.hand(out)
			handed[out.file] = handed[out.file] || !out.origin.Rendered
		}
	}
	for _, gap := range g.gaps {
		if outcome, isOut := c.clusters[gap.cluster]; isOut {
			r.reader.Enter(gap.source, gap.cluster, outcome)
		} else {
			r.reader.Enter(gap.source, gap.name, gap.outcome)
		}
	}
	for _, path := range g.absentSubmodules() {
		outcome := notCounted(manifest.Unread, "is a submodule that is not checked out")
		if !slices.ContainsFunc(g.folders, func(folder string) bool { return within(path, folder) }) {
			outcome.Unreached = c.whyUnreached(r, path)
		}
		r.reader.Enter(r.show(path), "", outcome)
	}
	for _, remark := range g.remarks {
		r.reader.Remark(remark.Cause, remark.Subject)
	}
	for _, name := range c.chosen {
		if !slices.Contains(r.tried, name) {
			r.reader.Remark(manifest.Chosen, name)
		}
	}
	for _, path := range c.elsewhere {
		if len(r.tried) == 0 {
			r.reader.Remark(manifest.Unreached, path)
		}
	}
	for _, s := range r.sources {
		r.reportSource(s, g, c, handed)
	}
}

// podlessFiles returns the files of the selected roots that have no pods, and that the user has neither named nor chosen. They are
// read even if nothing deploys them, because they may have a PullBudget or the labels of a namespace.
func (c *choice) podlessFiles() map[string]bool {
	files := map[string]bool{}
	for _, x := range c.selected {
		for _, path := range x.files {
			files[path] = !x.named && !slices.Contains(c.picked, x) && !x.contents.matters
		}
	}
	return files
}

func (r *repository) hand(out *output) {
	if out.isBuilt {
		r.reader.AddBuilt(out.origin, out.text)
	} else {
		r.reader.Add(out.origin, out.text)
	}
}

// reportSource enters the files of a source that the Reader has not got as they are.
func (r *repository) reportSource(s *source, g *rendering, c *choice, handed map[string]bool) {
	files := slices.DeleteFunc(slices.Clone(r.files), func(f *file) bool { return f.source != s })
	if !s.isScanned() {
		files = []*file{{path: s.file, source: s, readable: true}}
	}
	hasManifests := !s.isScanned()
	for _, f := range files {
		r.reportSetups(f, c)
		name, outcome := r.outcomeOf(f, g, c)
		hasManifests = hasManifests || f.readable || outcome.List != manifest.NoPull
		if !handed[f.path] {
			r.reader.Enter(r.show(f.path), name, outcome)
		}
	}
	isScannedElsewhere := len(files) == 0 && slices.ContainsFunc(slices.Collect(maps.Keys(r.scanned)), func(path string) bool { return within(path, s.dir) })
	hasInnerSource := slices.ContainsFunc(r.sources, func(inner *source) bool { return inner.dir != s.dir && within(inner.dir, s.dir) })
	if !hasManifests && !isScannedElsewhere && !hasInnerSource {
		r.reader.Enter(s.name, "", notCounted(manifest.EmptyInput, "has no manifests"))
	}
}

// outcomeOf returns the entry of a file. name is what it belongs to, if the user decides about that as a whole.
func (r *repository) outcomeOf(f *file, g *rendering, c *choice) (name string, outcome manifest.Outcome) {
	if by := g.used[f.path]; by != "" {
		return "", manifest.Outcome{List: manifest.Counted, Reason: "is rendered with " + by}
	}
	for _, list := range []manifest.List{manifest.NotCounted, manifest.NoPull} {
		for _, p := range c.passed {
			if p.outcome.List == list && (p.path == f.path || p.contents.files[f.path]) {
				return r.show(p.path), p.outcome
			}
		}
	}
	if f.around.example != "" && (f.readable || f.outcome.List == manifest.NotCounted) {
		switch {
		case f.around.chart != "" && within(f.around.example, f.around.chart) && chartTests.MatchString(filepath.Base(f.around.example)):
			return "", noPull("is a test of the chart in " + r.show(f.around.chart))
		case f.readable && !r.mayHavePods(f.path):
			return "", noPull("is among examples or tests, and has no pods")
		}
		return r.show(f.around.example), unreached("is in a directory for examples or tests")
	}
	outcome = f.outcome
	if f.readable {
		outcome = notCounted(manifest.Unread, "was not rendered")
	}
	switch {
	case outcome.List != manifest.NotCounted || outcome.Unreached != "":
	case f.installs: // it needs no entry point
		outcome.Unreached = c.whyRejected(r, f.path)
	default:
		outcome.Unreached = c.whyUnreached(r, f.path)
	}
	return "", outcome
}

// mayHavePods reports whether a file is anything but valid objects that Kubernetes itself knows to have no pods.
func (r *repository) mayHavePods(path string) bool {
	text, _ := r.ReadText(path, manifest.MaxSize) // it is not kept, so that examples do not count against the limits
	documents := manifest.Documents(text)
	return len(documents) == 0 || slices.ContainsFunc(documents, func(u *object) bool {
		return startsPods(u) || !slices.Contains([]string{"v1", "rbac.authorization.k8s.io/v1", "networking.k8s.io/v1"}, u.GetAPIVersion())
	})
}
