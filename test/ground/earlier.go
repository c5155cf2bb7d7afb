package ground

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/test/cluster/binaries"
)

// Earlier is Pace at an earlier commit.
type Earlier struct {
	// Version is what it reports, Image the image of its controller, Plugin the file of its kubectl plugin.
	Version, Image, Plugin string
	// Chart is the folder of its Helm chart.
	Chart string
}

// Earlier stores the image of an earlier commit in the registry.
func (g *Ground) Earlier(ctx context.Context, commit string) (Earlier, error) {
	dir, err := BuildEarlier(ctx, g.log, commit)
	if err != nil {
		return Earlier{}, err
	}
	e := Earlier{Version: versionOf(commit), Plugin: filepath.Join(dir, pluginFile), Chart: filepath.Join(dir, chartFolder)}
	e.Image, err = g.publishStored(ctx, dir, e.Version)
	return e, err
}

const chartFolder = "manifests"

func versionOf(commit string) string { return "v0.0.0-" + commit }

// BuildEarlier returns the folder with the plugin, the image and the chart of a commit. They are built once, and then kept in the
// user's cache folder.
func BuildEarlier(ctx context.Context, log io.Writer, commit string) (string, error) {
	// The name may be one that moves, such as HEAD.
	hash, err := exec.CommandContext(ctx, "git", "rev-parse", "--verify", commit+"^{commit}").Output()
	if err != nil {
		return "", fmt.Errorf("finding commit %s in the history, which a shallow clone lacks: %w", commit, err)
	}
	name := fmt.Sprintf("pace-%s-%.12s-%s", url.PathEscape(commit), hash, runtime.GOARCH)
	return binaries.Cached(ctx, name, func(work, dir string) error {
		fmt.Fprintf(log, "building Pace at commit %s\n", commit)
		source, err := SourceAt(ctx, commit, work)
		if err != nil {
			return err
		}
		plugin, err := source.Build(ctx, "cmd/"+pluginFile, machine(), artifacts.Stamp{Version: versionOf(commit)})
		if err != nil {
			return err
		}
		return errors.Join(
			os.WriteFile(filepath.Join(dir, pluginFile), plugin, 0o755),
			storeImage(ctx, source, versionOf(commit), dir),
			os.Rename(filepath.Join(source.Root, chartFolder), filepath.Join(dir, chartFolder)),
		)
	})
}

// SourceAt unpacks a commit from the history of the repository below dir.
func SourceAt(ctx context.Context, commit, dir string) (artifacts.Tree, error) {
	here, err := artifacts.Find(ctx)
	if err != nil {
		return artifacts.Tree{}, err
	}
	source := artifacts.Tree{Root: filepath.Join(dir, "source"), KeepPaths: true}
	packed := filepath.Join(dir, "source.tar")
	archive := exec.CommandContext(ctx, "git", "archive", "-o", packed, commit)
	archive.Dir = here.Root
	for _, cmd := range []*exec.Cmd{archive, exec.CommandContext(ctx, "mkdir", source.Root), exec.CommandContext(ctx, "tar", "-xf", packed, "-C", source.Root)} {
		if out, err := cmd.CombinedOutput(); err != nil {
			return artifacts.Tree{}, fmt.Errorf("taking commit %s from the history, which a shallow clone lacks: %w\n%s", commit, err, out)
		}
	}
	return source, nil
}

// Install installs the earlier version with its own plugin. It writes no PullBudgets unless the flags say so.
func (e Earlier) Install(ctx context.Context, g *Ground, flags ...string) error {
	args := append([]string{"install", "--image", e.Image, "--budgets", "none"}, flags...)
	if out := e.Run(ctx, g, args...); out.Code != 0 {
		return fmt.Errorf("installing %s: %s", e.Version, out)
	}
	return nil
}

// Run runs the plugin of the earlier version against the cluster.
func (e Earlier) Run(ctx context.Context, g *Ground, args ...string) Result {
	cmd := exec.CommandContext(ctx, e.Plugin, args...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+g.Cluster.Kubeconfig(), g.cacheVariable())
	return run(cmd, args, nil)
}
