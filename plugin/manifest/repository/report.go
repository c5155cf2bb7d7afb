package repository

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/plugin/manifest"
)

// report passes the rendered objects to the manifest Reader, and records for every other file why it was left out.
func (r *repository) report(g *rendering) {
	leftOut := g.clustersLeftOut()
	elsewhere := notCounted(manifest.SeveralClusters, "is one of several clusters that the input deploys to")
	for _, d := range g.deployers {
		if leftOut.Has(d.at.cluster) && d.outcome.List == manifest.NotCounted {
			*d.outcome = noPull("goes to the cluster " + d.at.cluster + ", which has its own entry")
			r.reader.Enter(d.at.name, d.at.cluster, elsewhere)
		}
	}
	handed := map[string]bool{}
	for _, out := range g.outputs {
		switch {
		case out.at.depth == 0 && g.redeployed[out.file]: // such as an Application that manages its own directory
		case leftOut.Has(out.at.cluster):
			r.reader.Enter(out.origin.Name, out.at.cluster, elsewhere)
		default:
			r.hand(out)
			handed[out.file] = handed[out.file] || !out.origin.Rendered
		}
	}
	for _, gap := range g.gaps {
		if leftOut.Has(gap.cluster) {
			r.reader.Enter(gap.source, gap.cluster, elsewhere)
		} else {
			r.reader.Enter(gap.source, gap.name, gap.outcome)
		}
	}
	for _, path := range g.absentSubmodules() {
		r.reader.Enter(r.show(path), "", notCounted(manifest.Unread, "is a submodule that is not checked out"))
	}
	for _, remark := range g.remarks {
		r.reader.Remark(remark.Cause, remark.Subject)
	}
	r.reportFiles(g, handed)
}

func (r *repository) hand(out *output) {
	if out.isBuilt {
		r.reader.AddBuilt(out.origin, out.text)
	} else {
		r.reader.Add(out.origin, out.text)
	}
}

// reportFiles enters the files that the Reader has not got as they are, and the directories without manifests.
func (r *repository) reportFiles(g *rendering, handed map[string]bool) {
	files := slices.Clone(r.files)
	for _, s := range r.sources {
		if !s.isScanned() {
			files = append(files, &file{path: s.file, source: s, readable: true})
		}
	}
	withManifests := sets.New[string]()
	for _, f := range files {
		r.reader.AddSetups(r.show(f.path), f.setups)
		outcome := g.outcomeOf(f)
		if f.readable || outcome.List != manifest.NoPull {
			withManifests.Insert(ancestors(f.path)...).Insert(f.source.dir)
		}
		if !handed[f.path] {
			r.reader.Enter(r.show(f.path), "", outcome)
		}
	}
	for _, s := range r.sources {
		if !withManifests.Has(s.dir) {
			r.reader.Enter(s.name, "", notCounted(manifest.EmptyInput, "has no manifests"))
		}
	}
}

func (g *rendering) outcomeOf(f *file) manifest.Outcome {
	switch by := g.used[f.path]; {
	case by != "":
		return manifest.Outcome{List: manifest.Counted, Reason: "is rendered with " + by}
	case !f.readable:
		return f.outcome
	case g.ignored[f.path]:
		return noPull("is ignored by Flux")
	case g.rootOf(f.path, f.source) != nil:
		return notCounted(manifest.Undeployed, "is not deployed")
	}
	return notCounted(manifest.Unread, "was not rendered")
}
