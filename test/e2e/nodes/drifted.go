//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/pullfirst"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// driftWindow outlasts the time that Karpenter takes to launch a node and begin its drain.
const driftWindow = 90 * time.Second

// drifted lets Karpenter replace all nodes under services of one and two pods, first with an ample quota and then with a spent one.
// Its evictions must wait, so that the services are down no longer than the first time.
func drifted(ctx context.Context, s *scene, r *suite.Report) error {
	services := map[string]int{"single": 1, "pair": 2}
	for name, pods := range services {
		if err := errors.Join(s.deploy(ctx, name, int32(pods), oneANode), s.Await(ctx, name)); err != nil {
			return err
		}
	}
	drift := func(machine string) (map[string]time.Duration, error) {
		began := time.Now()
		defer func() { r.Note(machine+"_replaced_after", time.Since(began).Round(time.Second)) }()
		return pullfirst.Downtime(ctx, s.Stage, services, func() error { return s.driftTo(ctx, machine) })
	}
	ample, err := drift("ample")
	if err != nil {
		return err
	}
	if err := s.spendQuotaInHalves(ctx); err != nil {
		return err
	}
	spent, err := drift("spent")
	if err != nil {
		return err
	}
	for name := range services {
		r.Note(name+"_down", fmt.Sprintf("%.1fs (ample quota %.1fs)", spent[name].Seconds(), ample[name].Seconds()))
		if spent[name] > ample[name]+pullfirst.DownMargin {
			r.Miss(fmt.Errorf("%s was down for %s, want at most %s more than the %s with an ample quota", name, spent[name], pullfirst.DownMargin, ample[name]))
		}
	}
	return s.CheckNoneRefused()
}

// spendQuotaInHalves lets a probe see the first half go. If more than half went at once, Pace would doubt the registry's headers,
// and test them with a pull that is throttled.
func (s *scene) spendQuotaInHalves(ctx context.Context) error {
	half := s.Options.Limit / 2
	s.Host.Spend(s.Identity(), half)
	isHalfSpent := func(a v1alpha1.AccountStatus) bool { return a.Remaining <= half }
	if err := s.AwaitAccount(ctx, "a probe to show that half of the quota is spent", isHalfSpent); err != nil {
		return err
	}
	s.Host.Spend(s.Identity(), half)
	return nil
}

// driftTo changes the node template, and waits until no node of the earlier one is left.
func (s *scene) driftTo(ctx context.Context, machine string) error {
	patch := fmt.Sprintf(`{"spec":{"template":{"metadata":{"labels":{"pace.test/machine":%q}}}}}`, machine)
	if err := s.Kubectl(ctx, "patch", "nodepool", s.Name, "--type", "merge", "-p", patch).Tells(0); err != nil {
		return err
	}
	return stage.Poll(ctx, "all nodes to be replaced", func(ctx context.Context) (bool, string, error) {
		nodes, err := s.nodes(ctx)
		old := 0
		for i := range nodes {
			if nodes[i].Labels["pace.test/machine"] != machine {
				old++
			}
		}
		return len(nodes) > 0 && old == 0, fmt.Sprintf("%d of %d are old", old, len(nodes)), err
	})
}
