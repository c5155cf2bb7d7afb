//go:build linux

package nodes

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/pullfirst"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// machines is the number of nodes with kubelets. Pace runs on them.
const machines = 2

// controlWindow is the window of cases without Pace. Even on a slow machine all nodes ask within
// it.
const controlWindow = 30 * time.Second

// pulls is what a scale-up needs: three times the limit. So it takes at least two windows from the
// first pull to the last.
const pulls = 3 * stage.Limit

// nodeHold is how long a node is held at most. A case needs far less. The failsafe waits longer for
// a controller that is gone.
const nodeHold = 3 * time.Minute

// holdNodes makes the policy hold nodes and waits until the controller knows it.
func holdNodes(ctx context.Context, lab *stage.Lab) error {
	patch := fmt.Sprintf(`{"spec":{"nodes":{"hold":true,"maxHold":%q}}}`, nodeHold)
	if out := lab.Kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", patch); out.Code != 0 {
		return fmt.Errorf("having nodes held: %s", out)
	}
	return stage.Poll(ctx, "the policy to hold nodes", func(ctx context.Context) (bool, string, error) {
		var policy v1alpha1.PacePolicy
		err := lab.Client.Get(ctx, client.ObjectKey{Name: "default"}, &policy)
		return meta.IsStatusConditionTrue(policy.Status.Conditions, v1alpha1.ConditionNodesHeld), fmt.Sprint(policy.Status.Conditions), err
	})
}

type play func(ctx context.Context, s *scene, r *suite.Report) error

// poolCase returns a case with its own stage and NodePool. The pool's nodes register with those
// taints.
func poolCase(name string, o stage.Options, p play, startupTaints ...string) stage.Case {
	return newCase(name, o, func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
		here := &scene{Stage: s}
		if err := here.addPool(ctx, startupTaints); err != nil {
			return err
		}
		return p(ctx, here, r)
	})
}

func newCase(name string, o stage.Options, p stage.Play) stage.Case {
	return stage.NewCase(name, o, p).Within(8 * time.Minute)
}

// severalWindows is the time limit of a case that waits for several windows of minutes.
const severalWindows = 15 * time.Minute

// withKarpenter is a cluster in which Pace holds new nodes.
func withKarpenter() stage.Setup {
	return stage.Setup{
		Machines: machines, Karpenter: true, Flags: []string{"--node-waves"}, Installed: holdNodes,
		Prepare: func(ctx context.Context, lab *stage.Lab) error { return lab.Apply(ctx, nodeClass) },
	}
}

// Plans returns the suite.
func Plans() []stage.Plan {
	setup := withKarpenter()
	byDefault := stage.Setup{Machines: machines, Karpenter: true, Prepare: setup.Prepare}
	return slices.Concat(
		// Several cases count NodeClaims. With some 60 nodes registering at once, Karpenter was seen to order too many.
		[]stage.Plan{{Name: "pools", Setup: setup, Cases: sharedCases(), Parallel: 3}},
		[]stage.Plan{{Name: "planned", Setup: byDefault, Cases: plannedCases(), Parallel: 3}},
		setup.Alone("it changes the default policy",
			poolCase("replaced", stage.Options{Limit: replacing * eachNode, Window: time.Minute}, replaced).Nightly(),
		),
		setup.Alone("other pods would change Karpenter's batches",
			poolCase("surge", stage.Options{Limit: 100, Window: 4 * time.Minute}, surged).Within(severalWindows).Nightly().Measured(),
			poolCase("surge-kubelets", stage.Options{Limit: 8, Window: time.Hour}, surgedOnKubelets).Nightly(),
		),
		byDefault.Alone("it needs Pace's default settings, and the autoscaler to itself",
			poolCase("spent-quota", nearlySpent(), scaledUpOnSpentQuota).Within(2*severalWindows).Nightly().Measured(),
		),
		setup.Alone("a NodeClaim of any pool gives Karpenter more time to answer",
			poolCase("surge-ignored", stage.Options{Limit: 30, Window: 10 * time.Minute}, surgeIgnored).Nightly().Measured(),
		),
		setup.Alone("it turns node holds off, and needs the autoscaler to itself",
			guardCase("guard-placeholder", withPlaceholder()),
			guardCase("guard-zones", withZones()),
			guardCase("guard-spot", withSpot()),
			guardCase("guard-slow-nodes", withSlowNodes()),
			guardCase("guard-empty-group", withEmptyGroup()),
			guardCase("guard-own-namespace", withAutoscalerInOwnNamespace()),
		),
		setup.Alone("it stops the controller",
			poolCase("surge-failed-over", stage.Options{Limit: 30, Window: 10 * time.Minute}, surgeFailedOver).Nightly(),
			newCase("failed-over", stage.Options{}, failedOver).Nightly(),
			newCase("while-down", stage.Options{}, whileDown).Nightly(),
			newCase("left-held", stage.Options{}, leftHeld).Nightly(),
			newCase("all-new", stage.Options{}, allNew).Nightly(),
		),
		setup.Alone("it can end the holds of all nodes",
			newCase("all-let-go", stage.Options{}, allLetGo).Nightly(),
			newCase(stage.Mutated+"nodes", stage.Options{}, labelledOnUpdate).Nightly(),
			newCase("taint-denied", stage.Options{}, taintDenied).Nightly(),
		),
		setup.Exclusive("many-nodes", "its 500 nodes take the whole machine",
			newCase("many-nodes", stage.Options{Limit: 100}, manyNodes).Nightly(),
		),
	)
}

func sharedCases() []stage.Case {
	// Nothing is left here. The window is short enough that nodes really wait: a node that would
	// have to wait for longer than allowed joins at once.
	full := stage.Options{Limit: 100, Taken: 100, Window: 10 * time.Minute}
	releasesAtOnce := &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, Placement: &v1alpha1.Placement{NewNodes: v1alpha1.FollowNever}}
	return []stage.Case{
		poolCase("scale-up", stage.Options{Window: window}, scaledUp, v1alpha1.Taint).Measured(),
		poolCase("waves", stage.Options{Window: 20 * time.Second}, waves, v1alpha1.Taint).Nightly(),
		poolCase("packed", stage.Options{Limit: 4, Window: 20 * time.Second}, packed, v1alpha1.Taint),
		poolCase("scale-up-at-once", stage.Options{Window: controlWindow, Policy: releasesAtOnce}, askedAtOnce).Nightly(),
		poolCase("scale-up-unheld", stage.Options{Window: controlWindow, NotPaced: true, NoBudget: true}, leftAlone).Nightly(),
		poolCase("pool-waves", stage.Options{Limit: nodesAtOnce / 2}, poolInWaves, v1alpha1.Taint).Nightly(),
		poolCase("replaced-unpaced", stage.Options{Limit: replacing * eachNode, Window: time.Minute, NotPaced: true, NoBudget: true}, replacedAlone).Nightly(),
		poolCase("drifted", pullfirst.HoldingDrains(stage.Options{Limit: 100, Window: driftWindow}), drifted).Nightly().Measured(),
		poolCase("removable", stage.Options{Limit: sharedNodes, Window: 10 * time.Minute}, removable).Nightly(),
		poolCase("outgrown", stage.Options{Limit: sharedNodes, Window: 10 * time.Minute}, outgrown).Nightly(),
		poolCase("surge-ample", stage.Options{Limit: 10_000, Window: time.Hour}, surgedWithAmpleQuota),
		poolCase("surge-tree", stage.Options{Limit: 30, Window: 10 * time.Minute}, treeOfASurge).Nightly(),
		newCase("upgraded", stage.Options{Limit: 100, Window: 30 * time.Second}, upgraded),
		newCase("node-waves", stage.Options{}, nodeWaves),
		newCase("kubelet-held", full, kubeletHeld),
		newCase("kubelets-join", stage.Options{Limit: kubeletNodes / 2}, kubeletsJoin).Nightly(),
		newCase("nodes-unheld", stage.Options{Window: controlWindow, NoBudget: true}, nodesUnheld).Nightly(),
		newCase("edited-taint", stage.Options{}, editedTaint),
		newCase("rebooted", stage.Options{}, rebooted),
	}
}
