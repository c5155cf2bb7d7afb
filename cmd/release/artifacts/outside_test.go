//go:build unix

package artifacts

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/plugin/setup/image"
)

// `go install` fetches the plugin by its address, which leads git to this checkout. The plugin must run without any
// file of the repository. The test is not parallel, because it leaves the checkout.
func TestInstalledFromOutside(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	ctx, dir := t.Context(), t.TempDir()
	tree, err := Find(ctx)
	if err != nil {
		t.Fatal(err)
	}
	repository, bin := filepath.Join(dir, "pace.git"), filepath.Join(dir, "bin")
	git := []string{"--git-dir=" + repository, "--work-tree=" + tree.Root, "-c", "user.name=a", "-c", "user.email=a@b.example", "-c", "commit.gpgsign=false"}
	command(t, ctx, os.Environ(), "git", "init", "--quiet", "--bare", repository)
	for _, args := range [][]string{{"add", "--all", tree.Root}, {"commit", "--quiet", "--message=as it is"}, {"tag", "v0.3.0"}} {
		command(t, ctx, os.Environ(), "git", append(slices.Clone(git), args...)...)
	}
	env := append(os.Environ(), "GOBIN="+bin, "GOMODCACHE="+moduleCache(t, dir), "GOWORK=off", "CGO_ENABLED=0",
		// The same flags as for a release, so that dependencies need not be compiled again.
		"GOFLAGS=-trimpath -modcacherw",
		// Dependencies come from where they always come from.
		"GOPRIVATE="+modulePath, "GOSUMDB=off",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://"+repository+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+modulePath,
		"GIT_ALLOW_PROTOCOL=file")
	command(t, ctx, env, "go", "install", "-ldflags=-s -w", modulePath+"/cmd/kubectl-pace@v0.3.0")
	runs(t, filepath.Join(bin, "kubectl-pace"), "ghcr.io/pullpace/pacer:v0.3.0")

	// A plugin that cannot run in an image compiles the controller from the same source.
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		t.Setenv(name, value)
	}
	t.Chdir(dir)
	program, err := plugin.System().Compile(ctx, "v0.3.0", runtime.GOARCH)
	if err != nil {
		t.Fatal(err)
	}
	if platform, err := image.PlatformOf(program); err != nil || platform.Architecture != runtime.GOARCH {
		t.Errorf("the controller is for %v: %v", platform, err)
	}
}

// runs checks what a plugin of v0.3.0 can do without a cluster, alone in a folder.
func runs(t *testing.T, plugin, image string) {
	t.Helper()
	for args, want := range map[string]string{
		"version --client": "client v0.3.0", "install --dry-run": image, "simulate six-hours": "THROTTLED",
	} {
		if got := command(t, t.Context(), []string{"HOME=" + t.TempDir()}, plugin, strings.Fields(args)...); !strings.Contains(got, want) {
			t.Errorf("%s says no %q:\n%s", args, want, got)
		}
	}
}

// moduleCache returns a copy of the user's module cache, made of links. Pace itself is only in the copy, since each run
// makes another v0.3.0.
func moduleCache(t *testing.T, dir string) string {
	t.Helper()
	users := strings.TrimSpace(command(t, t.Context(), os.Environ(), "go", "env", "GOMODCACHE"))
	own := filepath.Join(dir, "modules")
	apart := []string{"", "cache", "cache/download", "cache/download/github.com", "github.com", "cache/vcs", "cache/lock",
		"cache/download/github.com/pullpace", "github.com/pullpace"}
	for _, folder := range apart[:5] {
		if err := os.MkdirAll(filepath.Join(own, folder), 0o755); err != nil {
			t.Fatal(err)
		}
		entries, err := os.ReadDir(filepath.Join(users, folder))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			if name := filepath.Join(folder, e.Name()); !slices.Contains(apart, name) {
				if err := os.Symlink(filepath.Join(users, name), filepath.Join(own, name)); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	return own
}
