package repository

import (
	"path/filepath"
	"slices"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// An entry point is a root whose objects of Flux or Argo CD deploy directories of the repository. What lies among these
// directories and is not reached has most likely been switched off. It may also be applied by hand, so it forbids an all-clear.

// domainOf returns the directories about which a root decides, after it was rendered alone. If it deploys apps/web from outside,
// these are apps/web and apps. If it deploys further objects that deploy directories, it decides about the whole input. A
// kustomization with such objects also decides about its own directory.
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
	}
	return domain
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
					c.passed = append(c.passed, passedRoot{root: x, outcome: notCounted(manifest.Example, "is not reached from "+r.show(entry.path))})
					return true
				}
			}
		}
		return false
	})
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
