//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// kubeletNodes is how many nodes with kubelets join. That is twice the limit, since Pace holds at
// most half of a pool.
const kubeletNodes = 4

// kubeletsJoin adds nodes with real kubelets that register with Pace's taint. Each must be freed
// and pull what every node runs, and none may be refused.
func kubeletsJoin(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	f, err := newFleet(ctx, s, 0)
	if err != nil {
		return err
	}
	names := f.namesOf("kubelet", kubeletNodes)
	began := time.Now()
	group, booting := errgroup.WithContext(ctx)
	for i, machine := range stage.Machines(kubeletNodes) {
		machine.Name = names[i]
		machine.Labels = map[string]string{labelGroup: s.Name}
		machine.Taints = []string{stage.PoolTaint + "=" + s.Name + ":NoSchedule", v1alpha1.Taint + ":NoSchedule"}
		group.Go(func() error { return s.AddNode(booting, machine) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if err := f.awaitJoined(ctx, names); err != nil {
		return err
	}
	r.Note("joined", time.Since(began).Round(time.Second))
	if wore := f.record.names(f.record.tainted); len(wore) != kubeletNodes {
		return fmt.Errorf("%v registered with the taint, want all %d", wore, kubeletNodes)
	}
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(kubeletNodes))
}

// kubeletHeld adds a node with a real kubelet but without the taint, while nothing is left. Pace
// must hold it before its network is up and keep holding it when it is Ready. It must join as soon
// as the registry allows more.
func kubeletHeld(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	f, err := newFleet(ctx, s, 2) // with it the pool has three nodes, and one may be held
	if err != nil {
		return err
	}
	name := f.namesOf("kubelet", 1)
	machine := stage.Machines(1)[0]
	machine.Name, machine.Labels, machine.Taints = name[0], map[string]string{labelGroup: s.Name}, []string{stage.PoolTaint + "=" + s.Name + ":NoSchedule"}
	machine.Network = func(ctx context.Context) error { return f.awaitHeld(ctx, 1) }
	if err := s.AddNode(ctx, machine); err != nil {
		return err
	}
	var n corev1.Node
	if err := s.Client.Get(ctx, client.ObjectKey{Name: name[0]}, &n); err != nil {
		return fmt.Errorf("reading the node: %w", err)
	}
	if why := n.Annotations[v1alpha1.AnnotationHoldReason]; !tainted(&n) || !strings.HasPrefix(why, string(core.WaitingForBudget)) {
		err = fmt.Errorf("the node is Ready with taints %v, held for %q, want it held for %s", n.Spec.Taints, why, core.WaitingForBudget)
	}
	err = errors.Join(err, s.CheckCharged(0))
	began := time.Now()
	s.Host.SetLimit(0, 2*s.Options.Limit)
	if err := errors.Join(err, f.awaitJoined(ctx, name)); err != nil {
		return err
	}
	r.Note("let_go_after", time.Since(began).Round(time.Second))
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(1))
}
