package ground

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/pullpace/pace/release"
)

// Earlier is Pace at an earlier commit.
type Earlier struct {
	// Version is what it reports, Image the image of its controller, Plugin the file of its kubectl plugin.
	Version, Image, Plugin string
	// Chart is the folder of its Helm chart.
	Chart string

	source release.Tree
}

// Earlier builds Pace from a commit in the history of the repository. Stop deletes the result.
func (g *Ground) Earlier(ctx context.Context, commit string) (Earlier, error) {
	e, err := g.EarlierController(ctx, commit)
	if err != nil {
		return e, err
	}
	e.Plugin = filepath.Join(filepath.Dir(e.source.Root), "kubectl-pace")
	plugin, err := e.source.Build(ctx, "cmd/kubectl-pace", machine(), release.Stamp{Version: e.Version})
	return e, errors.Join(err, os.WriteFile(e.Plugin, plugin, 0o755))
}

// EarlierController is Earlier without the plugin.
func (g *Ground) EarlierController(ctx context.Context, commit string) (e Earlier, err error) {
	dir, err := os.MkdirTemp("", "pace-earlier-")
	if err != nil {
		return e, fmt.Errorf("making a folder for commit %s: %w", commit, err)
	}
	g.cleanups = append(g.cleanups, func() error { return os.RemoveAll(dir) })
	source, err := SourceAt(ctx, commit, dir)
	if err != nil {
		return e, err
	}
	e = Earlier{Version: "v0.0.0-" + commit, Chart: filepath.Join(source.Root, "manifests"), source: source}
	e.Image, err = g.publish(ctx, source, e.Version)
	return e, err
}

// SourceAt unpacks a commit from the history of the repository below dir.
func SourceAt(ctx context.Context, commit, dir string) (release.Tree, error) {
	here, err := release.Find(ctx)
	if err != nil {
		return release.Tree{}, err
	}
	source := release.Tree{Root: filepath.Join(dir, "source"), KeepPaths: true}
	packed := filepath.Join(dir, "source.tar")
	archive := exec.CommandContext(ctx, "git", "archive", "-o", packed, commit)
	archive.Dir = here.Root
	for _, cmd := range []*exec.Cmd{archive, exec.CommandContext(ctx, "mkdir", source.Root), exec.CommandContext(ctx, "tar", "-xf", packed, "-C", source.Root)} {
		if out, err := cmd.CombinedOutput(); err != nil {
			return release.Tree{}, fmt.Errorf("taking commit %s from the history, which a shallow clone lacks: %w\n%s", commit, err, out)
		}
	}
	return source, nil
}

// Install installs the earlier version with its own plugin. It writes no PullBudgets unless the flags say so.
func (e Earlier) Install(ctx context.Context, g *Ground, flags ...string) error {
	args := append([]string{"install", "--image", e.Image, "--budgets", "none"}, flags...)
	cmd := exec.CommandContext(ctx, e.Plugin, args...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+g.Cluster.Kubeconfig())
	if out := run(cmd, args, nil); out.Code != 0 {
		return fmt.Errorf("installing %s: %s", e.Version, out)
	}
	return nil
}
