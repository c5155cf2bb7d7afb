//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// The pool has 6 nodes that get a new machine image. Each new node pulls the agent and the image of
// its pod. Together that is twice what the registry allows in a window.
const (
	replacing    = 6
	eachNode     = 2
	replaceLimit = replacing * eachNode / 2
)

// replaced lets Karpenter replace all nodes of a pool, which its owner allows at once. Pace must
// make it go in the steps that `pace cost upgrade` names, and no pull may be refused.
func replaced(ctx context.Context, s *scene, r *suite.Report) error {
	if err := s.fillPool(ctx); err != nil {
		return err
	}
	if err := s.AwaitAccount(ctx, "the smaller limit to be read, and none of it to be used", func(a v1alpha1.AccountStatus) bool {
		return a.Limit == replaceLimit && a.Remaining == replaceLimit
	}); err != nil {
		return err
	}
	price := s.Kubectl(ctx, "pace", "cost", "upgrade", "nodepool/"+s.Name)
	r.Note("said", price.Stdout)
	const step = `{"spec":{"nodes":{"pauseDisruption":true}}}`
	// The plugin does not know how many manifests an image has, so it assumes two.
	if err := price.Tells(3, fmt.Sprintf("%d units of quota for %d nodes", 2*replacing*eachNode, replacing), "1 node at a time", step); err != nil {
		return err
	}
	if err := s.Kubectl(ctx, "patch", "pacepolicy", "default", "--type", "merge", "-p", step).Tells(0); err != nil {
		return err
	}
	if err := stage.Poll(ctx, "Pace to bound the steps", func(ctx context.Context) (bool, string, error) {
		out := s.Kubectl(ctx, "get", "nodepool", s.Name, "-o", "jsonpath={.spec.disruption.budgets[*].nodes}")
		return out.Stdout == fmt.Sprintf("100%% %d", replaceLimit/eachNode), out.String(), nil
	}); err != nil {
		return err
	}
	began := time.Now()
	if err := errors.Join(s.changeMachine(ctx), s.awaitReplaced(ctx)); err != nil {
		return err
	}
	r.Note("replaced_after", time.Since(began).Round(time.Second))
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(2*replacing*eachNode))
}

// replacedAlone is the control. Without Pace the same upgrade is refused.
func replacedAlone(ctx context.Context, s *scene, _ *suite.Report) error {
	if err := errors.Join(s.fillPool(ctx), s.changeMachine(ctx)); err != nil {
		return err
	}
	f := s.Own()
	f.Throttled = true
	if _, err := s.Registry.Log().Wait(ctx, 1, f); err != nil {
		return fmt.Errorf("an upgrade that nobody paces was never refused: %w", err)
	}
	return nil
}

// fillPool fills the pool while the limit is large enough, and lowers the limit then.
func (s *scene) fillPool(ctx context.Context) error {
	if err := errors.Join(s.replaceAtOnce(ctx),
		s.RunAgent(ctx, labelPool), s.deploy(ctx, "app", replacing, oneANode), s.awaitReady(ctx, replacing)); err != nil {
		return err
	}
	_, err := s.AwaitCharged(ctx, replacing*eachNode)
	s.Host.SetLimit(0, replaceLimit)
	return err
}

// replaceAtOnce allows Karpenter to replace all nodes of the pool at the same time.
func (s *scene) replaceAtOnce(ctx context.Context) error {
	return s.Kubectl(ctx, "patch", "nodepool", s.Name, "--type", "merge", "-p", `{"spec":{"disruption":{"budgets":[{"nodes":"100%"}]}}}`).Tells(0)
}

// changeMachine changes the node template, as a new machine image does.
func (s *scene) changeMachine(ctx context.Context) error {
	return s.Kubectl(ctx, "patch", "nodepool", s.Name, "--type", "merge", "-p", `{"spec":{"template":{"metadata":{"labels":{"pace.test/machine":"new"}}}}}`).Tells(0)
}

// awaitReplaced waits until every pod runs on a new node and the old nodes are gone.
func (s *scene) awaitReplaced(ctx context.Context) error {
	if err := stage.Poll(ctx, "all nodes to be replaced", func(ctx context.Context) (bool, string, error) {
		nodes, err := s.nodes(ctx)
		fresh := 0
		for i := range nodes {
			if nodes[i].Labels["pace.test/machine"] == "new" {
				fresh++
			}
		}
		return fresh == len(nodes) && fresh == replacing, fmt.Sprintf("%d of %d are new", fresh, len(nodes)), err
	}); err != nil {
		return err
	}
	return s.awaitReady(ctx, replacing)
}
