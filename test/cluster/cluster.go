//go:build linux

package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pullpace/pace/test/cluster/binaries"
	"github.com/pullpace/pace/test/cluster/cell"
	"github.com/pullpace/pace/test/cluster/slot"
)

// ErrNoControl is returned for an existing cluster by methods that must control nodes or network.
var ErrNoControl = errors.New("this is an existing cluster; its nodes and network are not under control here")

// Cluster is one cluster. Its methods may be called from several goroutines.
type Cluster struct {
	site
	api            *process
	otherProcesses []*process
	nodes          []*Node
}

// site is where a cluster stands: its folders, network and keys.
type site struct {
	log           io.Writer
	logs          string
	temporaryLogs bool // Stop removes the logs
	kubeconfig    string
	rest          *rest.Config
	client        kubernetes.Interface

	// The fields below are not set for an existing cluster.
	slot    *slot.Slot
	plan    plan
	built   string // folder of the programs
	bin     string // the same folder as the world sees it
	builder *binaries.Builder
	world   *cell.Root
	janitor *janitor
	dns     *nameServer
	ca      *authority
	options Options
	audit   auditLog

	isCondaKubernetes bool

	mu       sync.Mutex // also guards the nodes and processes of the cluster
	egress   map[string]netip.Addr
	keepLogs bool
}

// Prepare checks the machine, builds what is missing, and creates the cluster's network and name
// server. Nothing of Kubernetes runs yet, but a registry can listen at HostAddress. Stop must be
// called even if Start fails.
func Prepare(ctx context.Context, config Config) (*Cluster, error) {
	if config.Log == nil {
		config.Log = io.Discard
	}
	if err := preflight(ctx, config.Log); err != nil {
		return nil, err
	}
	builder, err := binaries.New(ctx, config.Log)
	if err != nil {
		return nil, err
	}
	built, err := builder.Components(ctx)
	if err != nil {
		return nil, err
	}
	isConda, err := isCondaKubernetes(ctx, built)
	if err != nil {
		return nil, err
	}
	place, err := slot.Claim()
	if err != nil {
		return nil, err
	}
	c := &Cluster{site: site{
		log: config.Log, logs: config.LogsDir, slot: place, plan: plan{slot: place.Index},
		built: built, isCondaKubernetes: isConda, builder: builder, egress: map[string]netip.Addr{},
	}}
	if err := c.prepare(ctx, config.Helpers); err != nil {
		return nil, errors.Join(c.fail(err), c.Stop())
	}
	return c, nil
}

// Start calls Prepare and then the method Start.
func Start(ctx context.Context, config Config, options Options) (*Cluster, error) {
	c, err := Prepare(ctx, config)
	if err != nil {
		return nil, err
	}
	if err := c.Start(ctx, options); err != nil {
		return nil, errors.Join(err, c.Stop())
	}
	return c, nil
}

func (c *Cluster) prepare(ctx context.Context, helpers string) (err error) {
	c.bin = c.path("bin")
	for _, dir := range []string{c.path("pki"), c.bin} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("making the cluster's folder: %w", err)
		}
	}
	if c.logs == "" {
		c.temporaryLogs = true
		c.logs, err = os.MkdirTemp("", "pace-cluster-logs-")
	} else {
		err = os.MkdirAll(c.logs, 0o755)
	}
	if err != nil {
		return fmt.Errorf("making the folder of logs: %w", err)
	}
	if err := c.addHelpers(ctx, helpers); err != nil {
		return err
	}
	if c.janitor, err = startJanitor(c.path("cell"), c.slot.Index, filepath.Join(c.logs, "janitor.log")); err != nil {
		return err
	}
	if c.ca, err = newAuthority(); err != nil {
		return err
	}
	c.world, err = cell.StartRoot(ctx, cell.RootOptions{
		Binary: c.path("cell"), Socket: c.path("world.sock"), Log: filepath.Join(c.logs, "world.log"), Env: c.environment(),
	})
	if err != nil {
		return err
	}
	// The programs are in the user's home. A node may cover that with its own folder.
	if err := c.world.Mount(ctx, cell.Mount{Source: c.built, Target: c.bin}); err != nil {
		return fmt.Errorf("showing the programs to the world: %w", err)
	}
	if err := c.connect(ctx); err != nil {
		return err
	}
	c.dns, err = newNameServer(c.world.PID(), dnsService())
	return err
}

// path returns a path in the cluster's folder.
func (c *site) path(elements ...string) string {
	return filepath.Join(append([]string{c.slot.Dir()}, elements...)...)
}

// fail keeps the logs and adds to the error where they are. A cancelled context is no failure.
func (c *site) fail(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	c.KeepLogs()
	return fmt.Errorf("%w\nlogs are kept in %s", err, c.logs)
}

// KeepLogs makes Stop leave the logs.
func (c *site) KeepLogs() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.keepLogs = true
}

// LogsDir returns the folder with the logs of all processes.
func (c *site) LogsDir() string { return c.logs }

// Stop ends the cluster and removes everything from the machine. It may be called more than once,
// and does nothing to an existing cluster.
func (c *Cluster) Stop() error {
	if c.slot == nil {
		return nil
	}
	var errs []error
	for _, p := range c.processes() {
		p.ending.Store(true)
	}
	if c.dns != nil {
		errs = append(errs, c.dns.close())
	}
	if c.world != nil {
		errs = append(errs, c.world.Stop())
	}
	errs = append(errs, c.slot.Release())
	if c.janitor != nil {
		errs = append(errs, c.janitor.dismiss())
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.temporaryLogs && !c.keepLogs {
		errs = append(errs, os.RemoveAll(c.logs))
	}
	c.slot, c.world, c.dns, c.janitor = nil, nil, nil, nil
	return errors.Join(errs...)
}

// processes returns all processes that are being watched.
func (c *Cluster) processes() []*process {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := slices.Clone(c.otherProcesses)
	if c.api != nil {
		all = append(all, c.api)
	}
	for _, n := range c.nodes {
		all = append(all, n.processes...)
	}
	return all
}

// Failed returns an error if a process of the cluster has ended by itself.
func (c *Cluster) Failed() error {
	var errs []error
	for _, p := range c.processes() {
		errs = append(errs, p.failed())
	}
	return errors.Join(errs...)
}

func (c *site) checkControl() error {
	if c.slot == nil {
		return ErrNoControl
	}
	return nil
}

func (c *site) logf(format string, args ...any) { fmt.Fprintf(c.log, format+"\n", args...) }

// waitFor calls check until it succeeds, a process of the cluster ends, or ctx ends.
func (c *Cluster) waitFor(ctx context.Context, goal string, check func(context.Context) error) error {
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		if failed := c.Failed(); failed != nil {
			return failed
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w; last: %w", goal, ctx.Err(), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// Existing returns the cluster of a kubeconfig. It controls neither nodes nor network: methods that
// need them return ErrNoControl, and Stop does nothing.
func Existing(kubeconfig string) (*Cluster, error) {
	c := &Cluster{site: site{log: io.Discard, kubeconfig: kubeconfig}}
	if err := c.loadKubeconfig(); err != nil {
		return nil, err
	}
	return c, nil
}
