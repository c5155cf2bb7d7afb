//go:build unix

// Package binaries builds the programs of the test cluster with the go command
// and keeps them in the user's cache folder.
//
// Every component is a Go module, pinned in a small nested module under
// test/cluster/modules, so the main module never sees k8s.io/kubernetes. Built
// programs are downloaded only on request: see Conda. The package does not run what it builds.
package binaries

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/pullpace/pace/cmd/release/artifacts"
)

const modulePath = "github.com/pullpace/pace"

// Builder builds programs.
type Builder struct {
	root string // folder of the main module
	log  io.Writer
}

// New returns a builder for the repository of the working folder. It writes progress and messages
// of the go command to log.
func New(ctx context.Context, log io.Writer) (*Builder, error) {
	tree, err := artifacts.Find(ctx)
	if err != nil {
		return nil, err
	}
	return &Builder{root: tree.Root, log: log}, nil
}

// programs is the environment variable for a folder with programs of a cluster that this machine
// already has. Programs of the right version are used, and the others are built.
const programs = "PACE_CLUSTER_PROGRAMS"

// Oldest is an environment variable. If it is 1, the cluster runs the oldest Kubernetes that Pace
// is tested on, and Helm 3.
const Oldest = "PACE_CLUSTER_OLDEST"

// Components returns the folder with every program of a cluster. It builds what is missing.
func (b *Builder) Components(ctx context.Context) (string, error) {
	set, fromConda := components(), CondaKubernetes
	if os.Getenv(Oldest) == "1" {
		set, fromConda = oldest(), CondaOldestKubernetes
	}
	given := os.Getenv(programs)
	if os.Getenv(conda) == "1" && given == "" {
		return b.preferConda(ctx, set, fromConda)
	}
	return b.folder(ctx, set, given)
}

// Helm returns the folder with the helm that goes with the cluster.
func (b *Builder) Helm(ctx context.Context) (string, error) {
	if os.Getenv(Oldest) == "1" {
		return b.HelmOf(ctx, "v3")
	}
	return b.HelmOf(ctx, "v4")
}

// HelmOf returns the folder with the helm of a major version. It is separate from the cluster's
// programs, so a change of helm rebuilds nothing else.
func (b *Builder) HelmOf(ctx context.Context, major string) (string, error) {
	return b.folder(ctx, helm(major), "")
}

// Promtool returns the path of promtool. It builds it if necessary.
func (b *Builder) Promtool(ctx context.Context) (string, error) {
	dir, err := b.folder(ctx, promtool(), "")
	return filepath.Join(dir, "promtool"), err
}

// Autoscaler returns the folder with kwok, and Karpenter with its KWOK provider.
func (b *Builder) Autoscaler(ctx context.Context) (string, error) {
	return b.folder(ctx, autoscaler(), "")
}

// Argo returns the folder with the controller of Argo Rollouts.
func (b *Builder) Argo(ctx context.Context) (string, error) { return b.folder(ctx, argo(), "") }

// Spegel returns the folder with Spegel.
func (b *Builder) Spegel(ctx context.Context) (string, error) { return b.folder(ctx, spegel(), "") }

// Source returns the folder with the source of a Go module that a nested module pins. It is needed
// for CRDs.
func (b *Builder) Source(ctx context.Context, module, path string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", path)
	cmd.Dir = filepath.Join(b.root, "test/cluster/modules", module)
	cmd.Env = append(os.Environ(), "GOWORK=off")
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("finding the source of %s: %w\n%s", path, err, out)
	}
	var found struct{ Dir string }
	if err := json.Unmarshal(out, &found); err != nil {
		return "", fmt.Errorf("finding the source of %s: %w", path, err)
	}
	return found.Dir, nil
}

// folder returns the folder with a set of programs. If given is set, suitable programs are copied
// from there.
func (b *Builder) folder(ctx context.Context, set []component, given string) (string, error) {
	dir, err := b.path(ctx, set, given)
	if err != nil {
		return "", err
	}
	return dir, b.fill(ctx, set, dir, func() error {
		if given == "" {
			return nil
		}
		return b.copyGiven(ctx, missing(set, dir), given, dir)
	})
}

// path returns where a set of programs is kept. The folder's name depends on everything that
// decides its content, so a complete folder never changes.
func (b *Builder) path(ctx context.Context, set []component, given string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding the cache folder: %w; set HOME or XDG_CACHE_HOME", err)
	}
	key, err := b.key(ctx, set, given)
	if err != nil {
		return "", err
	}
	return filepath.Join(cache, "pullpace", "cluster", key), nil
}

// fill completes dir: it calls addPrebuilt, and builds the programs that are still missing. Only
// one process of the user builds at a time, and others wait.
func (b *Builder) fill(ctx context.Context, set []component, dir string, addPrebuilt func() error) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("making the cache folder: %w", err)
	}
	if missing(set, dir) == nil {
		return nil
	}
	waited := b.reportProgress(func(time.Duration) string { return "waiting for another process that builds" })
	lock, err := takeLock(ctx, filepath.Join(filepath.Dir(dir), "build.lock"))
	waited()
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := addPrebuilt(); err != nil {
		return err
	}
	for lacking := missing(set, dir); len(lacking) > 0; lacking = missing(set, dir) {
		other := slices.IndexFunc(lacking, func(c component) bool { return c.module != lacking[0].module })
		if other < 0 {
			other = len(lacking)
		}
		if err := b.build(ctx, b.module(lacking[0].module), lacking[:other], dir); err != nil {
			return err
		}
	}
	return nil
}

func (b *Builder) module(name string) string {
	return filepath.Join(b.root, "test/cluster/modules", name)
}

// Program builds a program of the main module and writes it to path. It is linked statically and
// has no debug information.
func (b *Builder) Program(ctx context.Context, pkg, path string) error {
	return b.build(ctx, b.root, []component{{name: filepath.Base(path), pkg: modulePath + "/" + pkg}}, filepath.Dir(path))
}

// build builds programs of one module with one go command, which links one while it compiles the
// next. It writes to a temporary folder first, so a program in dir is always complete. Without
// -trimpath the go command reuses what it has compiled for the main module.
func (b *Builder) build(ctx context.Context, module string, set []component, dir string) error {
	temporary, err := os.MkdirTemp(dir, ".building-")
	if err != nil {
		return fmt.Errorf("making a folder to build in: %w", err)
	}
	defer os.RemoveAll(temporary)
	args := append([]string{"build", "-v", "-buildvcs=false", "-o", temporary + "/"}, flags(set[0].module)...)
	for _, c := range set {
		args = append(args, c.pkg)
	}
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = module
	// By default, the compiler spends much of its time collecting garbage. The user's own GOGC comes later, and so wins.
	cmd.Env = slices.Concat([]string{"GOGC=400"}, os.Environ(), []string{"CGO_ENABLED=0", "GOWORK=off"})
	said := &progress{set: set, dir: temporary}
	cmd.Stdout, cmd.Stderr = said, said
	built := b.reportProgress(said.line)
	err = cmd.Run()
	built()
	if err != nil {
		return fmt.Errorf("building %s in %s: %w\n%s", said.current(), module, err, said.unrecognized())
	}
	for _, c := range set {
		if err := os.Rename(filepath.Join(temporary, c.output()), filepath.Join(dir, c.name)); err != nil {
			return fmt.Errorf("keeping %s: %w", c.name, err)
		}
	}
	return nil
}

// key returns the folder name for a set of programs.
func (b *Builder) key(ctx context.Context, set []component, given string) (string, error) {
	version, err := exec.CommandContext(ctx, "go", "env", "GOVERSION").Output()
	if err != nil {
		return "", fmt.Errorf("asking go for its version: %w", err)
	}
	sum := sha256.New()
	fmt.Fprintf(sum, "%s%v", version, set)
	modules := map[string]bool{}
	for _, c := range set {
		if modules[c.module] {
			continue
		}
		modules[c.module] = true
		fmt.Fprintf(sum, "%q", flags(c.module))
		for _, file := range []string{"go.mod", "go.sum"} {
			content, err := os.ReadFile(filepath.Join(b.module(c.module), file))
			if err != nil {
				return "", fmt.Errorf("reading a module of the test cluster: %w", err)
			}
			sum.Write(content)
		}
	}
	if given != "" {
		if err := hashGiven(sum, set, given); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%s-%s-%x", runtime.GOOS, runtime.GOARCH, sum.Sum(nil)[:6]), nil
}

// missing returns the programs that dir lacks.
func missing(set []component, dir string) []component {
	var lacking []component
	for _, c := range set {
		if _, err := os.Stat(filepath.Join(dir, c.name)); errors.Is(err, fs.ErrNotExist) {
			lacking = append(lacking, c)
		}
	}
	return lacking
}

// takeLock waits until this process holds the lock. It is released when the file is closed or the
// process ends.
func takeLock(ctx context.Context, path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("opening lock: %w", err)
	}
	for {
		err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			return file, nil
		}
		if !errors.Is(err, unix.EWOULDBLOCK) {
			file.Close()
			return nil, fmt.Errorf("taking lock %q: %w", path, err)
		}
		select {
		case <-ctx.Done():
			file.Close()
			return nil, fmt.Errorf("waiting for another builder: %w", ctx.Err())
		case <-time.After(200 * time.Millisecond):
		}
	}
}
