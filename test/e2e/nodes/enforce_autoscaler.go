//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	// A growingPool has firstPoolNodes, and needs addedPoolNodes more. Pace holds at most half of a pool, so it may hold all that
	// are added.
	firstPoolNodes = 12
	addedPoolNodes = 10
	// autoscalerScans is the time of three scans of cluster-autoscaler, in which it would order any further nodes.
	autoscalerScans = 30 * time.Second
)

// growingPool is a node group that has not opted in, with one pod on each node. Only its DaemonSet needs quota.
type growingPool struct {
	*scene
	group *nodeGroup
}

// autoscalerLater starts a cluster-autoscaler that does not know the taint, while a node is held and pods wait for nodes. The
// control is the same pool on a registry without a PullBudget, whose nodes Pace never holds.
func autoscalerLater(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	control, err := (&scene{Stage: s}).unpaced(ctx)
	if err != nil {
		return err
	}
	paced := newGrowingPool(&scene{Stage: s})
	alone := newGrowingPool(control)
	if err := s.Cluster.AddMachineKinds(ctx); err != nil {
		return err
	}
	clouds, running := errgroup.WithContext(ctx)
	running, stopClouds := context.WithCancel(running)
	defer stopClouds()
	for _, pool := range []*growingPool{paced, alone} {
		if err := pool.create(ctx); err != nil {
			return err
		}
		clouds.Go(func() error { return pool.group.run(running) })
	}
	err = growBesideNewAutoscaler(running, paced, alone)
	stopClouds()
	return errors.Join(err, clouds.Wait(), comparePools(ctx, paced, alone, r))
}

func newGrowingPool(s *scene) *growingPool {
	group := newNodeGroup(s.Stage, firstPoolNodes, bootTime{fastest: 15 * time.Second, slowest: 25 * time.Second})
	group.fleet.warm = group.fleet.namesOf("node", firstPoolNodes)
	return &growingPool{scene: s, group: group}
}

func (p *growingPool) create(ctx context.Context) error {
	return errors.Join(p.RunAgent(ctx, labelGroup), p.group.fleet.watch(ctx), p.group.create(ctx))
}

// addDemand adds one node by hand, and pods for that node, the first nodes and addedPoolNodes more.
func (p *growingPool) addDemand(ctx context.Context) error {
	f := p.group.fleet
	d, err := p.workload(ctx, "app", firstPoolNodes+1+addedPoolNodes, oneANode)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.NodeSelector = map[string]string{labelGroup: p.Name}
	d.Spec.Template.Spec.Containers[0].Image = stage.Unmetered
	return errors.Join(f.awaitJoined(ctx, f.warm), f.addNodes(ctx, f.namesOf("new", 1), 0), p.Create(ctx, d))
}

func growBesideNewAutoscaler(ctx context.Context, paced, alone *growingPool) error {
	if err := errors.Join(alone.addDemand(ctx), paced.addDemand(ctx), paced.group.fleet.awaitHeld(ctx, 1)); err != nil {
		return err
	}
	if err := paced.Cluster.StartClusterAutoscaler(ctx, clusterAutoscaler()); err != nil {
		return err
	}
	const pods = firstPoolNodes + 1 + addedPoolNodes
	if err := errors.Join(alone.awaitReady(ctx, pods), stage.Pass(ctx, autoscalerScans)); err != nil {
		return err
	}
	if held := paced.group.fleet.record.names(paced.group.fleet.record.held); len(held) > 0 {
		return fmt.Errorf("%v are held beside cluster-autoscaler", held)
	}
	return errors.Join(paced.awaitReady(ctx, pods), paced.Kubectl(ctx, "pace", "status").Tells(0, "TaintUnknown", "--startup-taint=pullpace.dev/held"))
}

func comparePools(ctx context.Context, paced, alone *growingPool, r *suite.Report) error {
	withPace, err := paced.group.targetSize(ctx)
	if err != nil {
		return err
	}
	without, err := alone.group.targetSize(ctx)
	if err != nil {
		return err
	}
	withPace -= firstPoolNodes
	without -= firstPoolNodes
	r.Note("added_paced", withPace)
	r.Note("added_alone", without)
	if 10*withPace > 11*without {
		r.Miss(fmt.Errorf("with Pace the autoscaler added %d nodes, want at most a tenth more than %d", withPace, without))
	}
	return nil
}
