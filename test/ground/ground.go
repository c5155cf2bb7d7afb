//go:build linux

package ground

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/cluster/binaries"
	"github.com/pullpace/pace/test/cluster/images"
	"github.com/pullpace/pace/test/registry"
)

// Infra is a registry host without limits. It has the image of Pace and those of pods that run before a test begins.
const Infra = "infra.test"

// Options are those of the cluster and its registry.
type Options struct {
	Nodes []cluster.NodeOptions
	// Clock is that of the registry. nil: time.Now.
	Clock func() time.Time
	// Helm adds helm to Bin. The first build takes minutes.
	Helm bool
	// Registries says by host how nodes reach a registry. Others are reached by their own name.
	Registries map[string]cluster.Registry
	// Peers lets nodes pull images from each other.
	Peers bool
	// ControllerManagerArgs and SchedulerArgs are added to the arguments of these programs.
	ControllerManagerArgs, SchedulerArgs []string
	// Prebuilt is a folder that Prebuild has filled. Empty: the ground builds Pace itself.
	Prebuilt string
	// Frugal is that of [cluster.Options].
	Frugal bool
	// LogsDir gets the logs of all processes. Empty: they are kept only after a failure.
	LogsDir string
	// Log gets messages about progress. nil: nobody does.
	Log io.Writer
}

// Ground is a cluster and a registry, with Pace if it was installed. Its methods may be called from several goroutines.
type Ground struct {
	Cluster  *cluster.Cluster
	Registry *registry.Server
	// Maker makes images of a program that does nothing.
	Maker *images.Maker
	// bin is the folder of kubectl and kubectl-pace.
	bin string
	// image is that of Pace. Empty: it is not published yet.
	image      string
	prebuilt   string
	log        io.Writer
	neighbours []*Ground
	cleanups   []func() error
}

// Start starts the cluster and the registry, without Pace. The caller must call Stop, unless Start fails.
func Start(ctx context.Context, o Options) (*Ground, error) {
	if o.Log == nil {
		o.Log = io.Discard
	}
	g := &Ground{log: o.Log, prebuilt: o.Prebuilt}
	if err := g.start(ctx, o); err != nil {
		return nil, errors.Join(err, g.Stop())
	}
	return g, nil
}

func (g *Ground) start(ctx context.Context, o Options) (err error) {
	if g.Registry, err = registry.New(registry.Options{DefaultHost: Infra, Clock: o.Clock}); err != nil {
		return fmt.Errorf("making the registry: %w", err)
	}
	if g.Cluster, err = cluster.Prepare(ctx, cluster.Config{LogsDir: o.LogsDir, Log: o.Log, Helpers: o.Prebuilt}); err != nil {
		return err
	}
	if err := g.serve(); err != nil {
		return err
	}
	if _, err := g.AddHost(registry.HostConfig{Name: Infra}); err != nil {
		return err
	}
	err = g.Cluster.Start(ctx, cluster.Options{
		Nodes: o.Nodes, Registries: o.Registries, Peers: o.Peers, RegistryCA: g.Registry.CA().PEM(),
		ControllerManagerArgs: o.ControllerManagerArgs, SchedulerArgs: o.SchedulerArgs, Frugal: o.Frugal,
	})
	if err != nil {
		return err
	}
	if g.Maker, err = g.Cluster.Images(); err != nil {
		return err
	}
	return g.addPrograms(ctx, o.Helm)
}

// serve starts the registry at the address where the nodes look for it.
func (g *Ground) serve() error {
	listener, err := net.Listen("tcp", netip.AddrPortFrom(g.Cluster.HostAddress(), 443).String())
	if err != nil {
		return fmt.Errorf("listening for the registry: %w", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- g.Registry.Serve(ctx, listener) }()
	g.cleanups = append(g.cleanups, func() error { cancel(); return <-done })
	return nil
}

// addPrograms makes a folder with kubectl, the plugin and, if wanted, helm.
func (g *Ground) addPrograms(ctx context.Context, helm bool) error {
	builder, err := binaries.New(ctx, g.log)
	if err != nil {
		return err
	}
	built, err := builder.Components(ctx)
	if err != nil {
		return err
	}
	if g.bin, err = os.MkdirTemp("", "pace-bin-"); err != nil {
		return fmt.Errorf("making a folder for programs: %w", err)
	}
	g.cleanups = append(g.cleanups, func() error { return os.RemoveAll(g.bin) })
	if err := os.Symlink(filepath.Join(built, "kubectl"), filepath.Join(g.bin, "kubectl")); err != nil {
		return fmt.Errorf("linking kubectl: %w", err)
	}
	if helm {
		if built, err = builder.Helm(ctx); err != nil {
			return err
		}
		if err := os.Symlink(filepath.Join(built, "helm"), filepath.Join(g.bin, "helm")); err != nil {
			return fmt.Errorf("linking helm: %w", err)
		}
	}
	if g.prebuilt == "" {
		return builder.Program(ctx, "cmd/"+pluginFile, filepath.Join(g.bin, pluginFile))
	}
	if g.image, err = g.publishStored(ctx, g.prebuilt, currentVersion); err != nil {
		return err
	}
	return os.Symlink(filepath.Join(g.prebuilt, pluginFile), filepath.Join(g.bin, pluginFile))
}

// Stop ends and deletes everything. It may be called more than once.
func (g *Ground) Stop() error {
	var errs []error
	for _, n := range g.neighbours {
		errs = append(errs, n.Stop())
	}
	if g.Cluster != nil {
		errs = append(errs, g.Cluster.Stop())
	}
	for _, c := range g.cleanups {
		errs = append(errs, c())
	}
	g.cleanups = nil
	return errors.Join(errs...)
}

// Push makes an image and stores it in the registry, without limit or log. Images with different names share only the
// layer with the program.
func (g *Ground) Push(ctx context.Context, ref string, platforms ...string) error {
	spec := images.Spec{Name: ref, Layers: []images.Layer{{Name: ref, Size: 64 << 10}}}
	var image remote.Taggable
	var err error
	if len(platforms) > 0 {
		image, err = g.Maker.Index(spec, platforms...)
	} else {
		image, err = g.Maker.Image(spec)
	}
	if err != nil {
		return fmt.Errorf("making image %q: %w", ref, err)
	}
	return images.Push(ctx, ref, image, g.Registry.PushTransport())
}

// Image returns the image of the controller, if it is prebuilt or Install has published it.
func (g *Ground) Image() string { return g.image }

// installWithin is enough for a cluster of thousands of nodes on a busy machine.
const installWithin = 5 * time.Minute

// Install installs Pace as a user would. The first call also builds and publishes its image.
func (g *Ground) Install(ctx context.Context, flags ...string) (err error) {
	if g.image == "" {
		if g.image, err = g.Publish(ctx, currentVersion); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, installWithin)
	defer cancel()
	// Without budgets from the installation, only what the test declares is paced.
	out := g.Kubectl(ctx, append([]string{"pace", "install", "--image", g.image, "--budgets", "none"}, flags...)...)
	if out.Code != 0 {
		return fmt.Errorf("installing the product: %s", out)
	}
	fmt.Fprint(g.log, out.Stdout)
	return nil
}
