package artifacts

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing/fstest"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/plugin"
)

// pluginPlatforms returns the platforms of the plugin.
func pluginPlatforms() []Platform {
	return []Platform{{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"}}
}

// binary returns the file name of the plugin.
func (p Platform) binary() string {
	if p.OS == "windows" {
		return "kubectl-pace.exe"
	}
	return "kubectl-pace"
}

// archive returns the file name of the plugin's archive.
func (p Platform) archive() string {
	suffix := ".tar.gz"
	if p.OS == "windows" {
		suffix = ".zip"
	}
	return "kubectl-pace-" + p.OS + "-" + p.Arch + suffix
}

type pluginArchive struct {
	platform Platform
	content  []byte
}

// krewManifest returns the file that krew needs to install the plugin, see
// krew.sigs.k8s.io/docs/developer-guide/plugin-manifest.
func krewManifest(version string, archives []pluginArchive) ([]byte, error) {
	type object = map[string]any
	var platforms []object
	for _, a := range archives {
		platforms = append(platforms, object{
			"selector": object{"matchLabels": object{"os": a.platform.OS, "arch": a.platform.Arch}},
			"uri":      fmt.Sprintf("https://%s/releases/download/%s/%s", modulePath, version, a.platform.archive()),
			"sha256":   fmt.Sprintf("%x", sha256.Sum256(a.content)),
			"files":    []object{{"from": "*", "to": "."}},
			"bin":      a.platform.binary(),
		})
	}
	return yaml.Marshal(object{
		"apiVersion": "krew.googlecontainertools.github.com/v1alpha2", "kind": "Plugin", "metadata": object{"name": "pace"},
		"spec": object{
			"version": version, "homepage": "https://" + modulePath, "platforms": platforms,
			"shortDescription": "Pace rollouts against the registries' pull limits",
			"description": "Treats the pulls that a registry will still allow as a resource, and admits\n" +
				"rollouts, scale-ups and new nodes against it. It is never in the pull path:\n" +
				"it only decides when a pod may go ahead.\n",
			"caveats": "Read-only until `kubectl pace install`. Start with `kubectl pace doctor`.\n" +
				"Completion: kubectl pace completion kubectl > ~/.krew/bin/kubectl_complete-pace\n" +
				"            chmod +x ~/.krew/bin/kubectl_complete-pace\n",
		},
	})
}

// Plugin builds the plugin's archive for a platform.
func (t Tree) Plugin(ctx context.Context, p Platform, s Stamp, modified time.Time) ([]byte, error) {
	program, err := t.Build(ctx, "cmd/kubectl-pace", p, s)
	if err != nil {
		return nil, err
	}
	license, err := os.ReadFile(filepath.Join(t.Root, "LICENSE"))
	if err != nil {
		return nil, fmt.Errorf("reading the license: %w", err)
	}
	return pack(p, modified, fstest.MapFS{
		p.binary():            {Mode: 0o755, Data: program},
		"LICENSE":             {Mode: 0o644, Data: license},
		plugin.CompletionFile: {Mode: 0o755, Data: []byte(plugin.CompletionScript)},
	})
}

// pack returns an archive of files: a zip for Windows, else a compressed tar. All files get the same time, so the same
// files always give the same archive.
func pack(p Platform, modified time.Time, files fstest.MapFS) ([]byte, error) {
	for _, f := range files {
		f.ModTime = modified.UTC().Truncate(time.Second)
	}
	var out bytes.Buffer
	var err error
	if p.OS == "windows" {
		archive := zip.NewWriter(&out)
		err = errors.Join(archive.AddFS(files), archive.Close())
	} else {
		zipped, _ := gzip.NewWriterLevel(&out, gzip.BestCompression) // only fails for an unknown level
		archive := tar.NewWriter(zipped)
		err = errors.Join(archive.AddFS(files), archive.Close(), zipped.Close())
	}
	if err != nil {
		return nil, fmt.Errorf("packing for %s: %w", p, err)
	}
	return out.Bytes(), nil
}

// Chart returns the archive of the Helm chart, with the version of the commit and the digest of the image. The chart is
// in the folder manifests.
func Chart(c Commit, digest string) ([]byte, error) {
	// Helm wants a version without "v".
	stamps := strings.NewReplacer("version: 0.0.0-dev", "version: "+strings.TrimPrefix(c.Version, "v")+"\nappVersion: "+c.Version, "newTag: dev", "digest: "+digest)
	files := fstest.MapFS{}
	err := fs.WalkDir(manifests.Files(), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || strings.HasPrefix(name, "samples") {
			return err
		}
		if d.IsDir() {
			files[path.Join("pace", name)] = &fstest.MapFile{Mode: fs.ModeDir | 0o755}
			return nil
		}
		text, err := manifests.Files().ReadFile(name)
		files["pace/"+name] = &fstest.MapFile{Mode: 0o644, Data: []byte(stamps.Replace(string(text)))}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("reading the chart: %w", err)
	}
	return pack(Platform{OS: "linux"}, c.At, files)
}
