//go:build linux

package ground

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/cluster/binaries"
	"github.com/pullpace/pace/test/cluster/images"
)

// Product is the repository with the image of Pace.
const Product = Infra + "/pullpace/pacer"

// currentVersion is what the programs of the working tree report.
const currentVersion = "dev"

// A folder with a built version of Pace has its plugin, and the image of its controller as an OCI layout.
const (
	pluginFile  = "kubectl-pace"
	imageFolder = "image"
)

// Prebuild builds all that a ground needs of the working tree into a folder, so that many grounds can share it.
func Prebuild(ctx context.Context, log io.Writer, dir string) error {
	if err := cluster.BuildHelpers(ctx, log, dir); err != nil {
		return err
	}
	builder, err := binaries.New(ctx, log)
	if err != nil {
		return err
	}
	if err := builder.Program(ctx, "cmd/"+pluginFile, filepath.Join(dir, pluginFile)); err != nil {
		return err
	}
	tree, err := artifacts.Find(ctx)
	if err != nil {
		return err
	}
	return storeImage(ctx, tree, currentVersion, dir)
}

// Publish builds the image of Pace and stores it in the registry. It returns the reference by digest.
func (g *Ground) Publish(ctx context.Context, version string) (string, error) {
	tree, err := artifacts.Find(ctx)
	if err != nil {
		return "", err
	}
	image, err := buildImage(ctx, tree, version)
	if err != nil {
		return "", err
	}
	return g.publish(ctx, image, version)
}

// buildImage builds the image of Pace as a release does, but only for this machine.
func buildImage(ctx context.Context, tree artifacts.Tree, version string) (v1.ImageIndex, error) {
	tree.KeepPaths = true
	return tree.Image(ctx, artifacts.Commit{Version: version, At: time.Unix(0, 0)}, machine())
}

func storeImage(ctx context.Context, tree artifacts.Tree, version, dir string) error {
	image, err := buildImage(ctx, tree, version)
	if err != nil {
		return err
	}
	if _, err := layout.Write(filepath.Join(dir, imageFolder), image); err != nil {
		return fmt.Errorf("storing the image of %s: %w", version, err)
	}
	return nil
}

func (g *Ground) publishStored(ctx context.Context, dir, version string) (string, error) {
	image, err := layout.ImageIndexFromPath(filepath.Join(dir, imageFolder))
	if err != nil {
		return "", fmt.Errorf("reading the image of %s: %w", version, err)
	}
	return g.publish(ctx, image, version)
}

func (g *Ground) publish(ctx context.Context, image v1.ImageIndex, version string) (string, error) {
	if err := images.Push(ctx, Product+":"+version, image, g.Registry.PushTransport()); err != nil {
		return "", err
	}
	digest, err := image.Digest()
	if err != nil {
		return "", fmt.Errorf("making the product's image: %w", err)
	}
	return Product + "@" + digest.String(), nil
}

// machine returns the platform of this machine.
func machine() artifacts.Platform { return artifacts.Platform{OS: runtime.GOOS, Arch: runtime.GOARCH} }
