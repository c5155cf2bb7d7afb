package repository

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	fluxapi "github.com/fluxcd/pkg/apis/kustomize"
	"github.com/fluxcd/pkg/kustomize"
	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// Flux's library edits kustomizations and matches ignore rules. It does not get to search or build directories, because it would
// read files of any size, follow links out of the repository, and download what a kustomization names.

// buildAsFlux builds the directory of a Kustomization.
func (g *rendering) buildAsFlux(ctx context.Context, d *deployer, spec fluxKustomization, resources []string) *product {
	dir := d.at.folder
	home := dir
	var text []byte
	var err error
	if own := g.kustomizationIn(dir); own != "" {
		text, err = g.readIn(d.at.source, own)
	} else {
		home = generatedFolder(dir)
		text, err = json.Marshal(types.Kustomization{Resources: relativeTo(home, resources)})
	}
	if err != nil {
		return g.unbuilt(dir, err)
	}
	// The library would look for the components beside its copy of the kustomization.
	spec.Components = relativeTo(home, g.componentsIn(dir, spec.Components, spec.IgnoreMissingComponents))
	spec.IgnoreMissingComponents = false
	if text, err = g.editAsFlux(text, spec); err != nil {
		return g.unbuilt(dir, err)
	}
	return g.build(ctx, d.at, dir, text)
}

// editAsFlux returns a kustomization with the settings of a Kustomization of Flux.
func (r *repository) editAsFlux(kustomization []byte, spec fluxKustomization) ([]byte, error) {
	folder, err := r.newFolder()
	if err != nil {
		return nil, err
	}
	if err := r.Disk.WriteFile(filepath.Join(folder, "kustomization.yaml"), kustomization); err != nil {
		return nil, err
	}
	var fields map[string]any
	text, _ := json.Marshal(spec) // cannot fail: it was JSON
	_ = json.Unmarshal(text, &fields)
	maps.DeleteFunc(fields, func(_ string, value any) bool { return value == nil || value == "" }) // as in Flux's own types
	edited, _, _, err := kustomize.NewGenerator(folder, object{Object: map[string]any{"spec": fields}}).GenerateManifest(folder)
	return edited, err
}

// postRenderer changes the output of a HelmRelease.
type postRenderer struct {
	Kustomize struct {
		Patches []fluxapi.Patch `json:"patches"`
		Images  []fluxapi.Image `json:"images"`
	} `json:"kustomize"`
}

func (r *repository) postRender(text []byte, p postRenderer) ([]byte, error) {
	edited, err := r.editAsFlux([]byte("resources: [chart.yaml]"), fluxKustomization{Patches: p.Kustomize.Patches, Images: p.Kustomize.Images})
	files := filesys.MakeFsInMemory()
	if err := errors.Join(err, files.WriteFile("/kustomization.yaml", edited), files.WriteFile("/chart.yaml", text)); err != nil {
		return nil, err
	}
	return runKustomize(files, "/")
}

// resourcesIn returns what Flux deploys from a directory: its kustomization, or else all manifests and kustomizations below it.
func (g *rendering) resourcesIn(at site, from fluxSource, dir string) []string {
	return slices.DeleteFunc(g.search(at, from, dir), func(path string) bool {
		if g.isDir(path) || !g.mayRead(at.source, g.real(path)) || slices.ContainsFunc(g.documents(path), isObject) { // the build reports the second
			return false
		}
		g.addFile(at, path, "") // Flux fails on it, so the Reader says what it is
		return true
	})
}

// search returns the YAML files and the kustomizations in and below a directory, as far as a source has them.
func (g *rendering) search(at site, from fluxSource, dir string) (all []string) {
	entries, err := g.list(dir)
	rules := g.ignoreRules(at.source, from, dir)
	isIgnored := func(path string) bool {
		isCheckedOut := func(folder string) bool { return within(path, filepath.Join(at.source.top, folder)) }
		ignored := rules.Match(segments(path), false) || len(from.SparseCheckout) > 0 && !slices.ContainsFunc(from.SparseCheckout, isCheckedOut)
		g.ignored[path] = g.ignored[path] || ignored
		return ignored
	}
	if own := g.kustomizationIn(dir); err != nil || own != "" && !isIgnored(own) {
		return []string{dir}
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		switch extension := filepath.Ext(path); {
		case e.IsDir() && !untrackedFolder.MatchString(e.Name()) && !g.has(path, chartFile):
			all = append(all, g.search(at, from, path)...)
		case !e.IsDir() && (extension == ".yaml" || extension == ".yml") && !isIgnored(path):
			_, _ = g.readIn(at.source, path) // the limits apply before any of them is parsed
			all = append(all, path)
		}
	}
	return all
}

// ignoreRules returns the rules for the files of a directory. Later rules win, and any rule turns Flux's defaults off.
func (g *rendering) ignoreRules(s *source, from fluxSource, dir string) gitignore.Matcher {
	var rules []gitignore.Pattern
	for _, above := range slices.Backward(ancestors(dir)) {
		if within(above, s.top) && g.has(above, sourceignore.IgnoreFile) {
			text, _ := g.readIn(s, filepath.Join(above, sourceignore.IgnoreFile)) // without it, more is counted
			rules = append(rules, sourceignore.ReadPatterns(bytes.NewReader(text), segments(above))...)
		}
	}
	rules = append(rules, sourceignore.ReadPatterns(strings.NewReader(from.Ignore), segments(s.top))...)
	if len(rules) == 0 {
		return sourceignore.NewDefaultMatcher(nil, segments(s.top))
	}
	return sourceignore.NewMatcher(rules)
}

func segments(path string) []string { return strings.Split(path, string(filepath.Separator)) }
