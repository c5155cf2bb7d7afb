//go:build linux

package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/test/cluster/cell"
)

const (
	spegelName = "spegel"
	spegelPort = 5000
	// spegelMirror is the address of the Spegel on a runtime's own node.
	spegelMirror = "http://127.0.0.1:5000"
)

// mountSpegel mounts Spegel into the world, so nodes can run it.
func (c *Cluster) mountSpegel(ctx context.Context) error {
	if !c.options.Peers {
		return nil
	}
	if len(c.options.Nodes) < 2 {
		return errors.New("starting nodes that serve each other images: want two at least")
	}
	built, err := c.builder.Spegel(ctx)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(c.path(spegelName), 0o700); err != nil {
		return fmt.Errorf("making the folder of Spegel: %w", err)
	}
	if err := c.world.Mount(ctx, cell.Mount{Source: built, Target: c.path(spegelName)}); err != nil {
		return fmt.Errorf("showing Spegel to the world: %w", err)
	}
	return nil
}

// startSpegel starts the node's Spegel. It finds the others through the first node, and the first
// node through the second.
//
// Spegel lets the runtime go to the registry if it has not found a peer within 20 ms, or the peer has not answered within 100 ms.
// Those limits suit a node with its own processors. Here all nodes share a few, so the first limit is raised. The second has no
// flag, so Spegel gets processor time before the node's other processes.
func (n *Node) startSpegel(ctx context.Context) error {
	if !n.cluster.options.Peers {
		return nil
	}
	known := n.cluster.plan.node(0)
	if n.number == 0 {
		known = n.cluster.plan.node(1)
	}
	return n.launch(ctx, spegelName, []string{
		"nice", "-n", "-20", n.cluster.path(spegelName, "spegel"), "registry", "--mirror-resolve-timeout=2s",
		"--log-level=DEBUG", fmt.Sprintf("--registry-addr=:%d", spegelPort),
		"--data-dir=/var/lib/spegel", "--containerd-registry-config-path=" + n.path("registries"),
		"--bootstrap-kind=dns", "--dns-bootstrap-domain=" + known.String(),
	}, nil)
}

// awaitSpegel waits until the node's Spegel has found others.
func (n *Node) awaitSpegel(ctx context.Context) error {
	if !n.cluster.options.Peers {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	url := fmt.Sprintf("http://%s/readyz", netip.AddrPortFrom(n.address, spegelPort))
	return n.cluster.waitFor(ctx, "Spegel of "+n.options.Name, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return err
		}
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		if answer.StatusCode != http.StatusOK {
			return fmt.Errorf("it answers %s", answer.Status)
		}
		return nil
	})
}

// KillPeers kills the Spegel of every node at once, so all pull from the registry. The returned
// function starts them again.
func (c *Cluster) KillPeers(ctx context.Context) (restart func() error, err error) {
	nodes := slices.DeleteFunc(c.Nodes(), func(n *Node) bool { return n.cell == nil }) // without those that are off
	for _, n := range nodes {
		if err := n.killSpegel(ctx); err != nil {
			return nil, err
		}
	}
	return func() error {
		// The caller's context may have ended.
		group, ctx := errgroup.WithContext(context.WithoutCancel(ctx))
		for _, n := range nodes {
			group.Go(func() error {
				if err := n.startSpegel(ctx); err != nil {
					return err
				}
				return n.awaitSpegel(ctx)
			})
		}
		return group.Wait()
	}, nil
}

func (n *Node) killSpegel(ctx context.Context) error {
	i := slices.IndexFunc(n.processes, func(p *process) bool { return p.name == n.options.Name+"-"+spegelName })
	if i < 0 {
		return fmt.Errorf("%s runs no Spegel", n.options.Name)
	}
	if err := n.processes[i].kill(ctx); err != nil {
		return err
	}
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	n.processes = slices.Delete(n.processes, i, i+1)
	return nil
}
