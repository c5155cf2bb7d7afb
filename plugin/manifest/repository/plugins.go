package repository

import (
	"context"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/manifest"
)

// This file is about the generators and transformers of a kustomization. Pace runs those that are built into kustomize.

// configsOf returns the objects that an entry of generators or transformers stands for: its own text, a file, or the output of a
// directory. It returns none unless it knows them all.
func (g *rendering) configsOf(ctx context.Context, at site, dir, entry string) []*object {
	if inline := manifest.Documents([]byte(entry)); len(inline) > 0 || remotePath.MatchString(entry) {
		return inline
	}
	path := g.real(filepath.Join(dir, entry))
	if !g.isDir(path) {
		text, _ := g.readIn(at.source, path)
		return g.documentsOf(text)
	}
	if g.configuring[path] { // it includes the kustomization that names it
		return nil
	}
	g.configuring[path] = true
	defer delete(g.configuring, path)
	if made := g.build(ctx, at, path, nil); made.failure == nil && len(made.gaps) == 0 {
		return g.documentsOf(made.text)
	}
	return nil
}

func isPlugin(config *object) bool {
	return config.GetAPIVersion() != "builtin" || config.GetKind() == "HelmChartInflationGenerator"
}

// leaveOutPlugin records that an entry in a kustomization's file is not run. That is a gap, unless it only makes Secrets.
func (g *rendering) leaveOutPlugin(at site, files *buildFiles, kustomization, entry string, configs []*object) {
	dir, made := filepath.Dir(kustomization), files.made
	files.isIncomplete = true
	name := "a plugin in " + g.show(kustomization)
	if path := filepath.Join(dir, entry); len(configs) > 0 && g.Disk.Exists(path) {
		name = g.show(path)
		made.used = append(append(made.used, path), g.partsOf(g.kustomizationIn(path), map[string]bool{})...)
	}
	isHarmless := len(configs) > 0
	for _, config := range configs {
		decrypted, onlySecrets := g.secretsOf(at, dir, config)
		isHarmless = isHarmless && onlySecrets
		made.used = append(made.used, decrypted...)
	}
	if !isHarmless {
		build := shell.Command("kustomize build --enable-alpha-plugins --enable-exec --enable-helm %s", g.show(dir))
		why := "is a plugin of kustomize, which Pace does not run. If you trust it, pipe this into -f -: " + build
		made.gaps = append(made.gaps, gap{name: name, outcome: notCounted(manifest.Unrendered, why)})
	}
}

// secretsOf reports whether a plugin makes nothing but Secrets, and if so returns the files that it reads. SOPS usually leaves the
// kind of an object readable.
func (g *rendering) secretsOf(at site, dir string, config *object) (paths []string, onlySecrets bool) {
	role := manifest.RoleOf(config)
	if role != manifest.SecretGenerator && role != manifest.Decrypter {
		return nil, false
	}
	for _, entry := range loadedBy(config.Object) {
		paths = append(paths, filepath.Join(dir, entry))
	}
	manifests, _, err := unstructured.NestedStringSlice(config.Object, "files")
	mayHavePods := func(entry string) bool {
		text, _ := g.readIn(at.source, filepath.Join(dir, entry))
		documents := g.documentsOf(text)
		return len(documents) == 0 || slices.ContainsFunc(documents, func(u *object) bool { return manifest.RoleOf(u) != manifest.Podless })
	}
	if role == manifest.Decrypter && (err != nil || slices.ContainsFunc(manifests, mayHavePods)) {
		return nil, false
	}
	return paths, len(paths) > 0
}
