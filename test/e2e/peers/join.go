//go:build linux

package peers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// Each joining node runs so many agents. That is 12 pulls, and the registry allows 3 after those of
// the first node.
const (
	joiningNodes = 4
	agents       = 3
)

// labelPool labels the nodes that run the agents.
const labelPool = "eks.amazonaws.com/nodegroup"

// nodesJoin adds nodes to a pool of one node that runs DaemonSets. The new nodes must get all
// images from it, and no pod of a DaemonSet may wait.
func nodesJoin(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if err := s.Kubectl(ctx, "label", "node", s.Cluster.Nodes()[0].Name(), labelPool+"="+s.Name, "--overwrite").Tells(0); err != nil {
		return err
	}
	if err := runAgents(ctx, s); err != nil {
		return err
	}
	if err := awaitAgents(ctx, s, 1); err != nil {
		return err
	}
	began := time.Now()
	group, booting := errgroup.WithContext(ctx)
	for i, machine := range stage.Machines(joiningNodes) {
		machine.Name, machine.Labels = nameOf(s, i), map[string]string{labelPool: s.Name, labelEmbedded: "true"}
		group.Go(func() error { return s.AddNode(booting, machine) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if err := awaitAgents(ctx, s, 1+joiningNodes); err != nil {
		return err
	}
	r.Note("joined", time.Since(began).Round(time.Second))
	return errors.Join(checkCharged(s, agents, 1+joiningNodes), s.CheckNoneRefused())
}

// runAgents creates the DaemonSets for the nodes of the pool.
func runAgents(ctx context.Context, s *stage.Stage) error {
	for i := range agents {
		name := fmt.Sprintf("agent-%d", i+1)
		if err := s.Push(ctx, s.Image(name)); err != nil {
			return err
		}
		like := ground.Deployment(s.Name, name, s.Image(name), 1)
		set := &appsv1.DaemonSet{ObjectMeta: like.ObjectMeta, Spec: appsv1.DaemonSetSpec{Selector: like.Spec.Selector, Template: like.Spec.Template}}
		set.Spec.Template.Spec.TopologySpreadConstraints = nil // a DaemonSet has one on each node anyway
		set.Spec.Template.Spec.NodeSelector = map[string]string{labelPool: s.Name}
		if err := s.Client.Create(ctx, set); err != nil {
			return fmt.Errorf("making a DaemonSet: %w", err)
		}
	}
	return nil
}

// awaitAgents waits until all agents run on so many nodes.
func awaitAgents(ctx context.Context, s *stage.Stage, nodes int) error {
	return stage.Poll(ctx, "agents to run", func(ctx context.Context) (bool, string, error) {
		var sets appsv1.DaemonSetList
		if err := s.Client.List(ctx, &sets, client.InNamespace(s.Name)); err != nil {
			return false, "", err
		}
		ready := 0
		for _, set := range sets.Items {
			ready += int(set.Status.NumberReady)
		}
		return ready == agents*nodes, fmt.Sprintf("%d of %d are ready", ready, agents*nodes), nil
	})
}

func nameOf(s *stage.Stage, i int) string { return fmt.Sprintf("%s-%d", s.Name, i+1) }
