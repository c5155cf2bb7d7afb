// Package artifacts makes the files of a release: the controller's image for every platform, the plugin's archives with
// their krew manifest, the Helm chart and the manifests of an installation.
//
// It needs only the source and the go command, no Docker and no base image. The same source always gives the same bytes.
// The package publishes nothing.
package artifacts

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/plugin"
)

// Made describes a release that was written.
type Made struct {
	Version string
	Image   string   // the controller's image with its digest
	Files   []string // in the folder, sorted by name
}

// Write empties the folder dir and writes a release there: the controller's image, all that belongs to the plugin, the
// checksums of all files, and their provenance. With onlyImage it leaves out the plugin.
func (t Tree) Write(ctx context.Context, dir string, c Commit, onlyImage bool) (Made, error) {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return Made{}, fmt.Errorf("emptying %s: %w", dir, err)
	}
	index, err := t.Image(ctx, c, imagePlatforms()...)
	if err != nil {
		return Made{}, err
	}
	digest, err := writeImage(dir, manifests.Image+":"+c.Version, index)
	if err != nil {
		return Made{}, err
	}
	made := Made{Version: c.Version, Image: manifests.Image + "@" + digest}
	if !onlyImage {
		if err := t.writePlugin(ctx, dir, c, digest); err != nil {
			return Made{}, err
		}
	}
	var sums string
	if made.Files, sums, err = writeSums(dir); err != nil {
		return made, err
	}
	statement, err := provenance(c, made.Image, sums)
	return made, errors.Join(err, writeFile(dir, statementFile, statement))
}

// writePlugin writes the plugin's archives, the manifests, the chart, the bill of materials and the notes. digest is that
// of the controller's image.
func (t Tree) writePlugin(ctx context.Context, dir string, c Commit, digest string) error {
	stamp := Stamp{Version: c.Version, Digest: digest}
	var archives []pluginArchive
	for _, p := range pluginPlatforms() {
		content, err := t.Plugin(ctx, p, stamp, c.At)
		if err != nil {
			return err
		}
		archives = append(archives, pluginArchive{p, content})
		if err := writeFile(dir, p.archive(), content); err != nil {
			return err
		}
	}
	var install strings.Builder
	krew, err := krewManifest(c.Version, archives)
	chart, chartErr := Chart(c, digest)
	materials, billErr := t.materials(ctx, c)
	if err := errors.Join(err, chartErr, billErr, plugin.WriteManifests(&install, c.Version, digest)); err != nil {
		return err
	}
	return errors.Join(
		writeFile(dir, "pace.yaml", krew), writeFile(dir, "install.yaml", []byte(install.String())),
		writeFile(dir, "pace-"+strings.TrimPrefix(c.Version, "v")+".tgz", chart),
		writeFile(dir, "sbom.cdx.json", materials), writeFile(dir, "notes.md", t.notes(ctx, c)))
}

func writeFile(dir, name string, content []byte) error {
	return os.WriteFile(filepath.Join(dir, name), content, 0o644)
}

// writeSums writes SHA256SUMS. It returns the names of all files in dir, and the content of SHA256SUMS.
func writeSums(dir string) (names []string, content string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, "", fmt.Errorf("reading a release: %w", err)
	}
	for _, e := range entries {
		if e.IsDir() {
			continue
		}
		data, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return nil, "", fmt.Errorf("reading a release: %w", err)
		}
		names = append(names, e.Name())
		content += fmt.Sprintf("%x  %s\n", sha256.Sum256(data), e.Name())
	}
	return names, content, writeFile(dir, "SHA256SUMS", []byte(content))
}

const modulePath = "github.com/pullpace/pace"

// Tree is a checkout of the repository.
type Tree struct {
	Root string // the folder of the module
	// KeepPaths builds without -trimpath. The result is not reproducible, but shares the build cache of go build and go test.
	KeepPaths bool
}

// Find returns the repository that the working folder is in.
func Find(ctx context.Context) (Tree, error) {
	out, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	if errors.Is(err, exec.ErrNotFound) {
		return Tree{}, errors.New("the go command is not in PATH; install Go 1.27 or newer")
	}
	if err != nil {
		return Tree{}, fmt.Errorf("asking go for the module's folder: %w", err)
	}
	file := strings.TrimSpace(string(out))
	content, err := os.ReadFile(file)
	if err != nil || !bytes.Contains(content, []byte("module "+modulePath+"\n")) {
		return Tree{}, fmt.Errorf("the working folder is not in the repository of %s; change into it", modulePath)
	}
	return Tree{Root: filepath.Dir(file)}, nil
}

// Platform is an operating system and an architecture, named as Go does.
type Platform struct{ OS, Arch string }

func (p Platform) String() string { return p.OS + "/" + p.Arch }

// Stamp is what the linker writes into a program.
type Stamp struct {
	Version string // the version of the release
	Digest  string // the digest of the controller's image; only the plugin has it
}

// flags returns the flags for the linker. They leave out the build ID, so the same source gives the same program on every
// machine.
func (s Stamp) flags() string {
	return fmt.Sprintf("-s -w -buildid= -X main.stamp=%s -X main.digest=%s", s.Version, s.Digest)
}

// Build builds a static program from a folder with a main package.
func (t Tree) Build(ctx context.Context, folder string, p Platform, s Stamp) ([]byte, error) {
	dir, err := os.MkdirTemp("", "pace-release-")
	if err != nil {
		return nil, fmt.Errorf("making a folder to build in: %w", err)
	}
	defer os.RemoveAll(dir)
	out := filepath.Join(dir, "program")
	output, err := t.goCommand(ctx, p, "build", fmt.Sprint("-trimpath=", !t.KeepPaths), "-buildvcs=false", "-ldflags", s.flags(), "-o", out, "./"+folder).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("building %s for %s: %w\n%s", folder, p, err, output)
	}
	return os.ReadFile(out)
}

// goCommand returns a go command for a platform, without the user's own settings.
func (t Tree) goCommand(ctx context.Context, p Platform, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = t.Root
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off", "GOFLAGS=", "GOOS="+p.OS, "GOARCH="+p.Arch)
	return cmd
}

// Commit is the commit that a release is made from.
type Commit struct {
	Version  string    // the tag of the commit, or v0.0.0-dev and its hash
	Revision string    // the full hash; "" if there is no git
	At       time.Time // the time of the commit: the time of the build would make each build different
}

// Commit returns the current commit. Without git it only has the version v0.0.0-dev.
func (t Tree) Commit(ctx context.Context) Commit {
	c := Commit{Version: "v0.0.0-dev", At: time.Unix(0, 0).UTC()}
	head, err := t.git(ctx, "show", "-s", "--no-show-signature", "--format=%H %ct", "HEAD")
	var seconds int64
	if _, scanErr := fmt.Sscan(head, &c.Revision, &seconds); err != nil || scanErr != nil {
		return c
	}
	c.Version, c.At = "v0.0.0-dev."+c.Revision[:12], time.Unix(seconds, 0).UTC()
	if changes, err := t.git(ctx, "status", "--porcelain"); err != nil || changes != "" {
		c.Version += ".dirty"
	} else if tag, err := t.git(ctx, "describe", "--tags", "--exact-match", "--match", "v[0-9]*"); err == nil {
		c.Version = tag
	}
	return c
}

func (t Tree) git(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = t.Root
	out, err := cmd.Output()
	return strings.TrimSpace(string(out)), err
}
