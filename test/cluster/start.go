//go:build linux

package cluster

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/test/cluster/images"
)

// sandboxImage is the image of pod sandboxes. It is never pulled.
const sandboxImage = "sandbox.pace.test/sandbox:1"

// Start starts the control plane and the nodes, and waits until all nodes are Ready. After an error
// Stop must still be called.
func (c *Cluster) Start(ctx context.Context, options Options) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	began := time.Now()
	c.options = options
	if err := c.start(ctx); err != nil {
		return c.fail(err)
	}
	c.logf("cluster of %d nodes is up after %.0f s", len(options.Nodes), time.Since(began).Seconds())
	return nil
}

func (c *Cluster) start(ctx context.Context) error {
	if c.options.Frugal {
		if err := relaxTimers(c.world.PID()); err != nil {
			c.logf("timers keep their precision, which costs processor time: %v", err)
		}
	}
	if err := c.writeShared(); err != nil {
		return err
	}
	if err := c.mountSpegel(ctx); err != nil {
		return err
	}
	var nodes []*Node
	for _, options := range c.options.Nodes {
		n, err := c.newNode(options)
		if err != nil {
			return err
		}
		nodes = append(nodes, n)
	}
	group, booting := errgroup.WithContext(ctx)
	group.Go(func() error { return c.startControlPlane(booting) })
	for _, n := range nodes {
		group.Go(func() error { return n.boot(booting) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	c.dns.setServices(c.serviceAddress)
	return c.join(ctx, nodes)
}

// join starts the kubelets of booted nodes and waits until the nodes are Ready.
func (c *Cluster) join(ctx context.Context, nodes []*Node) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return c.awaitAccount(ctx) })
	for _, n := range nodes {
		group.Go(func() error {
			if err := n.startKubelet(ctx); err != nil {
				return err
			}
			if err := n.bringNetwork(ctx); err != nil {
				return err
			}
			if err := n.awaitSpegel(ctx); err != nil {
				return err
			}
			return n.AwaitReady(ctx)
		})
	}
	return group.Wait()
}

// writeShared writes what all nodes read: trusted certificates, and an archive of the initial images.
func (c *Cluster) writeShared() error {
	bundle := append(slices.Clone(c.ca.pem), c.options.RegistryCA...)
	if err := os.WriteFile(c.path("trusted.crt"), bundle, 0o644); err != nil {
		return fmt.Errorf("writing trusted certificates: %w", err)
	}
	return c.writeArchive()
}

// registries returns how nodes reach each registry.
func (c *Cluster) registries() map[string]Registry {
	if !c.options.Peers {
		return c.options.Registries
	}
	all := map[string]Registry{anyHost: {}}
	maps.Copy(all, c.options.Registries)
	for host, registry := range all {
		registry.Mirrors = slices.Concat([]string{spegelMirror}, registry.Mirrors)
		all[host] = registry
	}
	return all
}

func (c *Cluster) writeArchive() error {
	maker, err := c.Images()
	if err != nil {
		return err
	}
	sandbox, err := maker.Image(images.Spec{Name: "sandbox"})
	if err != nil {
		return fmt.Errorf("making the sandbox image: %w", err)
	}
	held := map[string]v1.Image{sandboxImage: sandbox}
	maps.Copy(held, c.options.Images)
	file, err := os.Create(c.path("images.tar"))
	if err != nil {
		return fmt.Errorf("writing images: %w", err)
	}
	defer file.Close()
	if err := images.Archive(file, held); err != nil {
		return err
	}
	return file.Close()
}

// Images returns a maker of images that run the workload program.
func (c *Cluster) Images() (*images.Maker, error) {
	if err := c.checkControl(); err != nil {
		return nil, err
	}
	program, err := os.ReadFile(c.path("workload"))
	if err != nil {
		return nil, err
	}
	return images.New("workload", program)
}

// HostAddress returns the address on which a service of this process must listen for nodes and
// pods.
func (c *site) HostAddress() netip.Addr {
	if c.slot == nil {
		return netip.Addr{}
	}
	return c.plan.host()
}

// SetHost makes a name resolve to an address on all nodes and in pods. The zero address removes the
// name.
func (c *site) SetHost(name string, to netip.Addr) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	c.dns.set(name, to)
	return nil
}

// Transport returns a transport that resolves names as SetHost says and trusts the cluster's CA. It
// is for pushing images. For an existing cluster it is an ordinary transport.
func (c *site) Transport() *http.Transport {
	if c.slot == nil {
		return new(http.Transport)
	}
	return &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: c.ca.pool(), MinVersion: tls.VersionTLS12},
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			host, port, err := net.SplitHostPort(address)
			if err != nil {
				return nil, err
			}
			if known, ok := c.dns.lookup(host); ok {
				address = net.JoinHostPort(known.String(), port)
			}
			return new(net.Dialer).DialContext(ctx, network, address)
		},
	}
}
