package repository

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// An entry point is a root whose objects of Flux or Argo CD deploy directories of the repository, or a kustomization that picks
// its parts from a directory of them. What lies among these directories and is not reached has most likely been switched off. It may
// also be applied by hand, so it forbids an all-clear until the user has chosen what is deployed.

// basesFolder matches a directory whose kustomizations are meant for overlays to include.
var basesFolder = regexp.MustCompile(`(?i)^_?(bases?|components)$`)

// unreached is the outcome of something with pods that nothing seems to deploy.
func unreached(reason string) manifest.Outcome {
	return manifest.Outcome{Cause: manifest.Example, Reason: reason, Unreached: reason}
}

// domainOf returns the directories about which a root decides, after it was rendered alone. If it deploys apps/web from outside,
// these are apps/web and apps. If it deploys further objects that deploy directories, it decides about the whole input. A
// kustomization with such objects also decides about its own directory. Any root decides about the collections that it picks from.
func (g *rendering) domainOf(x *root) map[string]bool {
	domain := map[string]bool{}
	for _, folder := range g.folders {
		for _, dir := range ancestors(folder) {
			if within(dir, x.source.dir) && (dir == folder || !within(x.path, dir)) {
				domain[dir] = true
			}
		}
	}
	deploysFolders := func(u *object) bool { return isDeployer(u) && u.GetKind() != "HelmRelease" }
	for _, out := range g.outputs {
		if domain[out.at.folder] && slices.ContainsFunc(out.objects, deploysFolders) {
			domain[x.source.dir] = true
		}
	}
	// The files tell this even of a kustomization that cannot be built without a download.
	for path := range g.used {
		if x.form == kustomizationForm && manifest.IsManifest(path) && deployerKinds.Match(g.texts[path]) && slices.ContainsFunc(g.documents(path), deploysFolders) {
			domain[x.path] = true
		}
		for _, dir := range g.collectionsWith(path) {
			if within(dir, x.source.dir) && (dir == x.path || !within(x.path, dir)) {
				domain[dir] = true
			}
		}
	}
	return domain
}

// collectionsWith returns the directories from which a rendering has picked a file: one of bases, or one whose kustomization lists
// its subdirectories.
func (g *rendering) collectionsWith(path string) (dirs []string) {
	for _, dir := range ancestors(filepath.Dir(path)) {
		if basesFolder.MatchString(filepath.Base(dir)) {
			dirs = append(dirs, dir)
		}
	}
	if above := filepath.Dir(filepath.Dir(path)); manifest.IsKustomization(filepath.Base(path)) && g.used[g.kustomizationIn(above)] != "" {
		dirs = append(dirs, above)
	}
	return dirs
}

// claimOn returns the innermost directory of a root's domain that has another root, or "".
func (x *root) claimOn(y *root) string {
	for _, dir := range ancestors(y.path) {
		if x.contents.domain[dir] {
			return dir
		}
	}
	return ""
}

// overrules reports whether a root decides about another. Two entry points are equals, unless one lies deeper in the domain of
// the other.
func (x *root) overrules(y *root) bool {
	isOtherCluster := y.contents.deploys && x.excludes(y)
	return x.source == y.source && !isOtherCluster && len(x.claimOn(y)) > len(y.claimOn(x))
}

// passOverUnreached returns the roots that are chosen, or that no entry point overrules.
func (c *choice) passOverUnreached(r *repository, roots []*root, chosen map[*root]string) []*root {
	entries := map[string][]*root{}
	for _, x := range roots {
		for dir := range x.contents.domain {
			entries[dir] = append(entries[dir], x)
		}
	}
	return slices.DeleteFunc(roots, func(x *root) bool {
		if chosen[x] != "" || !x.contents.matters {
			return false
		}
		for _, dir := range slices.Backward(ancestors(x.path)) {
			for _, entry := range entries[dir] {
				if entry.overrules(x) {
					c.passed = append(c.passed, passedRoot{root: x, outcome: unreached("is not reached from " + r.show(entry.path))})
					return true
				}
			}
		}
		return false
	})
}

// whyUnreached says why nothing seems to deploy a file or a directory that has no pods as far as Pace can tell, or returns "".
func (c *choice) whyUnreached(r *repository, path string) string {
	if slices.Contains(r.chosenPaths, path) {
		return ""
	}
	if why := c.whyRejected(r, path); why != "" {
		return why
	}
	if f := r.scanned[path]; f != nil && f.readable && r.rootOf(path, f.source) == nil {
		if around := cmp.Or(f.around.kustomization, f.around.chart); around != "" {
			return "is not included by the kustomization or chart in " + r.show(around)
		}
	}
	for _, dir := range ancestors(path) {
		if entry := c.entries[dir]; entry != nil {
			return "is not reached from " + r.show(entry.path)
		}
	}
	return ""
}

// whyRejected is whyUnreached for what lies in the directory of an alternative that the user has not chosen.
func (c *choice) whyRejected(r *repository, path string) string {
	for _, x := range c.picked {
		if within(path, x.source.dir) && inOtherEnvironments(x.path, path, false) && !slices.ContainsFunc(c.picked, func(y *root) bool { return within(path, y.path) }) {
			return "belongs to another environment than " + r.show(x.path)
		}
	}
	for _, x := range c.rejected {
		if within(path, x.path) && !slices.ContainsFunc(c.selected, func(y *root) bool { return y.contents.matters && within(y.path, x.path) }) {
			return "belongs to " + r.show(x.path) + ", which is not chosen"
		}
	}
	return ""
}

// mainRoot returns the name of the root that includes most files, and prefers an entry point. It is "" if --choose can name none.
func (r *repository) mainRoot(roots []*root) string {
	roots = slices.DeleteFunc(slices.Clone(roots), func(x *root) bool { return x.named || !x.contents.matters })
	if len(roots) == 0 {
		return ""
	}
	largest := slices.MaxFunc(roots, func(a, b *root) int {
		return cmp.Or(min(len(a.contents.domain), 1)-min(len(b.contents.domain), 1), len(a.contents.files)-len(b.contents.files))
	})
	return r.show(largest.path)
}

// passOverIgnored reports whether a root is in a directory that Flux deploys, and Flux is told to ignore it.
func (r *repository) passOverIgnored(x *root) bool {
	isNamed := func(name string) bool {
		return r.real(name) == x.path || r.real(name) == filepath.Dir(x.path) && x.source.name != name
	}
	if !r.ignored[x.files[0]] || x.named || len(x.contents.domain) > 0 || slices.ContainsFunc(slices.Concat(r.Choose, r.Paths), isNamed) {
		return false
	}
	for path := range x.contents.files {
		if f := r.scanned[path]; f != nil {
			f.passOver(noPull("is ignored by Flux"))
		}
	}
	return true
}
