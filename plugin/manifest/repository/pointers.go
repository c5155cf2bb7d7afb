package repository

import (
	"bytes"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/plugin/manifest"
)

// This file is about content that a repository only points to.

var (
	submodulePath = regexp.MustCompile(`(?m)^\s*path\s*=\s*"?([^"\r\n]*[^"\s])`)
	// linkAsText matches what Git checks out for a link on a system without links.
	linkAsText = regexp.MustCompile(`^[\w./-]+\.(ya?ml|json)\s*$`)
	ciphertext = regexp.MustCompile(`^(\x00GITCRYPT|\$ANSIBLE_VAULT|age-encryption\.org/|-----BEGIN (AGE|PGP) |\{?\s*"?data"?: "?ENC\[)`)
)

// standsIn says why a file does not have its content, or returns "".
func standsIn(text []byte) string {
	switch {
	case bytes.HasPrefix(text, []byte("version https://git-lfs.")):
		return "is a pointer of Git LFS, whose content is not checked out"
	case linkAsText.Match(text):
		return "is a link that was checked out as text"
	case ciphertext.Match(text):
		return "is encrypted"
	}
	return ""
}

// ansibleVariables matches the paths at which Ansible has variables.
var ansibleVariables = regexp.MustCompile(`/((group|host)_vars|roles/[^/]+/(vars|defaults))/`)

func isAnsibleVariables(path string, text []byte) bool {
	return bytes.HasPrefix(text, []byte("$ANSIBLE_VAULT")) && ansibleVariables.MatchString(filepath.ToSlash(path))
}

// isEmptyManifest reports whether a YAML file is empty, and lies among manifests. `helm template > agents.yaml` leaves such a file if
// it fails.
func (r *repository) isEmptyManifest(path string) bool {
	dir := filepath.Dir(path)
	if !manifest.IsManifest(path) || manifest.IsValuesFile(path) || manifest.IsToolFile(path) || r.scanned[path] == nil || r.has(dir, chartFile) {
		return false
	}
	if text, err := r.read(path); err != nil || !isEmpty(text) {
		return false
	}
	entries, _ := r.list(dir)
	return r.kustomizationIn(dir) != "" || slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return e.Type().IsRegular() && manifest.IsManifest(e.Name()) && isManifestText(r.smallText(filepath.Join(dir, e.Name())))
	})
}

func isEmpty(text []byte) bool { return len(bytes.TrimSpace(text)) == 0 }

func emptyFile() manifest.Outcome {
	return notCounted(manifest.EmptyInput, "is empty, as after a command that failed")
}

// absentSubmodules returns the submodules that are not checked out, in the directories that are read or deployed.
func (g *rendering) absentSubmodules() (paths []string) {
	read := sets.New(g.folders...)
	for _, s := range g.sources {
		if s.isScanned() && g.kustomizationIn(s.dir) == "" && !g.has(s.dir, chartFile) {
			read.Insert(s.dir)
		}
	}
	tops := sets.New[string]()
	for dir := range read {
		tops.Insert(ancestors(dir)...)
	}
	for _, f := range g.files {
		tops.Insert(filepath.Dir(f.path))
	}
	for _, top := range sets.List(tops) {
		if !g.has(top, ".gitmodules") {
			continue
		}
		text, _ := g.read(filepath.Join(top, ".gitmodules"))
		for _, match := range submodulePath.FindAllSubmatch(text, -1) {
			path := filepath.Join(top, string(match[1]))
			if entries, _ := g.list(path); len(entries) == 0 && read.HasAny(ancestors(path)...) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}
