package repository

import (
	"maps"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
)

// A repository seldom says which of its charts and kustomizations run in one cluster. If the input does not deploy one that lies
// below a named directory, any count would be a guess. The user gets a command that names each part, and prunes it.

// undeployed returns those of some roots that a rendering does not include.
func (g *rendering) undeployed(roots []*root) []*root {
	return lists.Filter(roots, func(x *root) bool { return g.used[x.file] == "" && !g.isIgnored(x) })
}

// isAccepted reports whether the user has said to leave out a root that nothing deploys.
func (r *repository) isAccepted(x *root) bool {
	return r.reader.Accepts(r.show(x.dir()), "", manifest.Undeployed)
}

// refuse gives the Reader an entry for each directory with open roots, and nothing to count. parts has all roots of the
// directories that no other root includes.
func (r *repository) refuse(open, parts []*root) {
	openIn, partsIn := bySource(open), bySource(parts)
	paths, isReplaced := map[string][]string{}, map[string]bool{}
	for _, s := range r.sources {
		if len(openIn[s]) == 0 {
			paths[s.flag] = append(paths[s.flag], s.name)
			continue
		}
		paths[s.flag] = append(paths[s.flag], r.pathsFor(partsIn[s])...)
		isReplaced[s.flag] = true
	}
	maps.DeleteFunc(paths, func(flag string, _ []string) bool { return !isReplaced[flag] })
	for _, s := range r.sources {
		if dirs := lists.Map(openIn[s], func(x *root) string { return r.show(x.dir()) }); len(dirs) > 0 {
			const named = 3
			outcome := notCounted(manifest.Undeployed, "does not deploy "+prose.Few(dirs, named))
			outcome.Command = r.reader.RepeatWith(paths)
			r.reader.Enter(s.name, "", outcome)
		}
	}
}

func bySource(roots []*root) map[*source][]*root {
	all := map[*source][]*root{}
	for _, x := range roots {
		all[x.source] = append(all[x.source], x)
	}
	return all
}

// pathsFor returns the values of -f that name some roots. Each gets a count whichever others are pruned, so a directory with further
// roots below it is named by its files.
func (r *repository) pathsFor(roots []*root) (paths []string) {
	byDir, bootstrapped := map[string][]*root{}, sets.New[string]()
	for _, x := range roots {
		if above := filepath.Dir(x.dir()); r.bootstraps(x, above) {
			bootstrapped.Insert(above)
		}
	}
	included := r.includedFromAbove(roots)
	hasRootsBelow := sets.New[string]()
	for _, x := range roots {
		hasObjects := x.form != plainForm || slices.ContainsFunc(r.documents(x.file), isObject)
		if hasObjects && !included.Has(x.file) && !bootstrapped.HasAny(ancestors(x.dir())...) {
			byDir[x.dir()] = append(byDir[x.dir()], x)
			hasRootsBelow.Insert(ancestors(filepath.Dir(x.dir()))...)
		}
	}
	for dir := range bootstrapped {
		paths = append(paths, r.show(dir))
		hasRootsBelow.Insert(ancestors(filepath.Dir(dir))...)
	}
	for dir, in := range byDir {
		if isAmbiguous := in[0].form != plainForm && len(in) > 1; !isAmbiguous && !hasRootsBelow.Has(dir) {
			paths = append(paths, r.show(dir))
			continue
		}
		for _, x := range in {
			paths = append(paths, r.show(x.file))
		}
	}
	slices.Sort(paths)
	return paths
}

// includedFromAbove returns the files that one of some kustomizations includes from its subdirectories.
func (r *repository) includedFromAbove(roots []*root) sets.Set[string] {
	included := sets.New[string]()
	for _, x := range roots {
		if x.form != kustomizationForm || included.Has(x.file) {
			continue
		}
		for _, path := range r.partsOf(x.file, map[string]bool{}) {
			if path != x.file && within(path, x.dir()) {
				included.Insert(path)
			}
		}
	}
	return included
}
