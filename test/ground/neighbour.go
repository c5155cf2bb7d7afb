//go:build linux

package ground

import (
	"context"
	"errors"

	"github.com/pullpace/pace/test/cluster"
)

// Neighbour starts another cluster, without Pace, whose nodes pull from the same registry. They find only the host
// Infra. Call Reach on the neighbour for others. Stop of this ground ends it too.
func (g *Ground) Neighbour(ctx context.Context, o Options) (*Ground, error) {
	n := &Ground{Registry: g.Registry, Maker: g.Maker, bin: g.bin, image: g.image, prebuilt: g.prebuilt, log: g.log}
	if err := n.startBeside(ctx, o); err != nil {
		return nil, errors.Join(err, n.Stop())
	}
	g.neighbours = append(g.neighbours, n)
	return n, nil
}

// Audit returns the writes that the API servers of this cluster and of its neighbours have logged.
func (g *Ground) Audit() ([]cluster.AuditEntry, error) {
	var all []cluster.AuditEntry
	for _, each := range append([]*Ground{g}, g.neighbours...) {
		entries, err := each.Cluster.Audit()
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	return all, nil
}

func (g *Ground) startBeside(ctx context.Context, o Options) (err error) {
	if g.Cluster, err = cluster.Prepare(ctx, cluster.Config{LogsDir: o.LogsDir, Log: g.log, Helpers: g.prebuilt}); err != nil {
		return err
	}
	if err := g.serve(); err != nil {
		return err
	}
	if err := g.Reach(Infra); err != nil {
		return err
	}
	return g.Cluster.Start(ctx, cluster.Options{Nodes: o.Nodes, Frugal: o.Frugal, RegistryCA: g.Registry.CA().PEM()})
}
