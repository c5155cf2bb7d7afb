package repository

import (
	"bytes"
	"context"
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// Finding the roots takes a look at every kustomization and chart, and most of them are then not counted. This file lists what they
// consist of, which is far cheaper than running kustomize and Helm.

// detail says how exact a rendering is.
type detail int

const (
	// outline builds no kustomization, and renders only the charts that may deploy other manifests.
	outline detail = iota
	// survey is exact for a root's own objects. Of the charts that these deploy, it renders the same as outline.
	survey
	// exact is what is counted.
	exact
)

// contentsOf surveys a root. If an outline shows that one of the chosen roots rules it out, that is enough.
func (r *repository) contentsOf(ctx context.Context, x *root, chosen []*root) contents {
	if len(chosen) > 0 && !r.isAtChoice(x) {
		x.contents = r.look(ctx, x, outline)
		if slices.ContainsFunc(chosen, func(c *root) bool { return r.rulesOut(c, x) }) {
			return x.contents
		}
	}
	return r.look(ctx, x, survey)
}

// isAtChoice reports whether a root is at or below a path that the user has chosen.
func (r *repository) isAtChoice(x *root) bool {
	return slices.ContainsFunc(r.chosenPaths, func(path string) bool { return within(x.path, path) || slices.Contains(x.files, path) })
}

// changesPrograms matches the fields with which a kustomization or a patch may add or rename an image.
var changesPrograms = regexp.MustCompile(`(?i)newName|image["']?\s*(:|$|,)|helmCharts|replacements|transformers`)

// rulesOut reports whether a chosen root leaves out another, whatever the outline of that one lacks.
func (r *repository) rulesOut(chosen, x *root) bool {
	if chosen.source != x.source {
		return false
	}
	// Two entry points are equals, unless one lies in a directory that the other deploys from.
	isBelow := !x.contents.deploys || !within(chosen.path, chosen.claimOn(x))
	if chosen.sharesChartWith(x) || inOtherEnvironments(chosen.path, x.path, false) || isBelow && chosen.overrules(x) {
		return true
	}
	for path := range x.contents.files {
		if !chosen.contents.files[path] && changesPrograms.Match(r.texts[path]) {
			return false
		}
	}
	return !x.contents.deploys && chosen.sharesBaseWith(x)
}

// outlineOf stands in for the build of some files and kustomizations. It has their objects without any patch.
func (r *repository) outlineOf(resources []string) *product {
	made, seen := &product{}, map[string]bool{}
	for _, path := range resources {
		made.used = append(append(made.used, path), r.partsOf(r.kustomizationIn(path), seen)...)
	}
	visited := map[string]bool{}
	for queue := slices.Clone(resources); len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		if visited[path] {
			continue
		}
		visited[path] = true
		kustomization := r.kustomizationIn(path)
		if kustomization == "" {
			made.objects = append(made.objects, r.scannedDocuments(path)...)
			continue
		}
		for _, k := range r.documents(kustomization) {
			for _, field := range []string{"resources", "bases", "components"} {
				entries, _, _ := unstructured.NestedStringSlice(k.Object, field)
				for _, entry := range entries {
					queue = append(queue, r.real(filepath.Join(path, entry)))
				}
			}
		}
	}
	return made
}

// scannedDocuments returns the documents of a file in the input. It reads nothing that a kustomization names elsewhere.
func (r *repository) scannedDocuments(path string) []*object {
	if f := r.scanned[path]; f == nil || !f.readable {
		return nil
	}
	return r.documents(path)
}

// chartAt returns the product of a release. That only lists its files if the rendering need not be exact there.
func (g *rendering) chartAt(ctx context.Context, at site, rel release) *product {
	if g.detail == exact || g.detail == survey && at.depth == 0 || rel.dir == "" || !g.mayRead(at.source, rel.dir) {
		return g.template(ctx, at, rel)
	}
	made := &product{}
	values, _ := json.Marshal(g.mergeLayers(at, rel, rel.dir, made)) // cannot fail: it was JSON
	for _, dir := range g.withLocalDependencies(at.source, rel.dir, nil) {
		if deployerKinds.Match(values) || g.chartMayDeploy(dir) {
			return g.template(ctx, at, rel)
		}
		made.used = append(made.used, g.partsOfChart(dir)...)
	}
	return made
}

// withLocalDependencies adds the directory of a chart to some others, with those of the charts that it names by a path.
func (r *repository) withLocalDependencies(s *source, dir string, dirs []string) []string {
	if slices.Contains(dirs, dir) || !r.mayRead(s, dir) {
		return dirs
	}
	dirs = append(dirs, dir)
	for _, u := range slices.Concat(r.documents(filepath.Join(dir, chartFile)), r.documents(filepath.Join(dir, "requirements.yaml"))) {
		listed, _ := u.Object["dependencies"].([]any)
		for _, entry := range listed {
			if path, isLocal := strings.CutPrefix(dependencyOf(entry).Repository, "file://"); isLocal {
				dirs = r.withLocalDependencies(s, r.real(filepath.Join(dir, path)), dirs)
			}
		}
	}
	return dirs
}

// chartMayDeploy reports whether a file in a chart speaks of Flux or Argo CD, or cannot be searched.
func (r *repository) chartMayDeploy(dir string) bool {
	may, known := r.deployingCharts[dir]
	if known {
		return may
	}
	r.walk(dir, dir, func(inside, path string, isDir bool) {
		if may || isDir || filepath.Ext(path) == ".md" {
			return
		}
		text, err := r.ReadText(path, manifest.MaxSize)
		may = err != nil || filepath.Ext(path) == ".tgz" || bytes.Contains(text, []byte(".toolkit.fluxcd.io/v")) || bytes.Contains(text, []byte(argoGroup+"/v"))
	})
	r.deployingCharts[dir] = may
	return may
}
