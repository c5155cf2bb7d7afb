//go:build linux

package peers

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

const nodes = 8

// labelEmbedded marks nodes of k3s that serve each other. Here it tells Pace so, since these nodes
// have no DaemonSet of Spegel.
const labelEmbedded = "p2p.k3s.cattle.io/enabled"

// Plans returns the suite, on clusters whose nodes serve each other.
func Plans() []stage.Plan {
	newCase := func(name string, o stage.Options, play stage.Play) stage.Case {
		o.Peers = v1alpha1.PeersAlways // Pace assumes that an embedded mirror serves only Docker Hub
		return stage.NewCase(name, o, play).Within(10 * time.Minute)
	}
	unpaced := stage.Options{Limit: 1000, NotPaced: true, NoBudget: true}
	hubLike := stage.Options{Limit: 100, Window: 6 * time.Hour, Counts: registry.CountsPull}
	setup := stage.Setup{Peers: true, Flags: []string{"--node-waves"}, Machines: nodes, Prepare: labelAsEmbedded}
	return slices.Concat(
		setup.Shared("fixes",
			newCase("cache-checked", hubLike, cacheChecked),
			newCase("check-interrupted", unpaced, checkInterrupted),
			newCase("fix-credentials", unpaced, fixByCredentials),
			newCase("fix-pinning", unpaced, fixByPinning),
			newCase("fix-mirror", stage.Options{Limit: 1, Taken: 1, Window: time.Hour, NotPaced: true, NoBudget: true}, fixByMirror),
		),
		setup.InTurn("spegel", "busy nodes answer each other too late",
			newCase("seeded", unpaced, seeded),
			newCase("spegel-checked", hubLike, spegelChecked),
			newCase("spegel-observed", unpaced, spegelObserved),
		),
		setup.Exclusive("one-pull", "it counts each pull that a busy node did not serve",
			newCase("one-pull", stage.Options{Limit: 12, Window: 10 * time.Minute}, onePull).Measured(),
		),
		setup.Exclusive("nodes-join", "it counts each pull that a busy node did not serve",
			newCase("nodes-join", stage.Options{Limit: 2 * agents, Window: 10 * time.Minute}, nodesJoin),
		),
		setup.Alone("it changes which nodes serve each other",
			newCase("peers-lost", stage.Options{Limit: lostPulls - 2, Window: 75 * time.Second}, peersLost),
		),
	)
}

func labelAsEmbedded(ctx context.Context, lab *stage.Lab) error {
	return lab.Kubectl(ctx, "label", "nodes", "--all", labelEmbedded+"=true").Tells(0)
}

// mayMiss returns how many pulls may go to the registry although another node has the image. Spegel
// gives up on a node that does not answer within 100 ms. On two cores with thirty busy processes
// that happened to 5 of 177 pulls, so a fifth cannot be chance.
func mayMiss(pulls int64) int64 { return pulls / 5 }

// checkCharged returns an error unless so many images on so many nodes cost about one pull each.
func checkCharged(s *stage.Stage, images, nodes int64) error {
	if got, highest := s.Charges(""), images+mayMiss(images*(nodes-1)); got < images || got > highest {
		return fmt.Errorf("%d images on %d nodes were charged %d pulls, want %d to %d", images, nodes, got, images, highest)
	}
	return nil
}

// seeded starts each image on one node and then on all others. These must get it from the first
// node and not from the registry.
func seeded(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	const images = 3
	for i := range images {
		app := fmt.Sprintf("app-%d", i+1)
		if err := s.Deploy(ctx, app, 1); err != nil {
			return err
		}
		if err := spread(ctx, s, app); err != nil {
			return err
		}
	}
	return checkCharged(s, images, nodes)
}

// spread waits for the first pod of a Deployment, and then runs one on every node.
func spread(ctx context.Context, s *stage.Stage, app string) error {
	if err := s.Await(ctx, app); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "scale", "deploy/"+app, "-n", s.Name, fmt.Sprintf("--replicas=%d", nodes)); out.Code != 0 {
		return fmt.Errorf("scaling up: %s", out)
	}
	return s.Await(ctx, app)
}
