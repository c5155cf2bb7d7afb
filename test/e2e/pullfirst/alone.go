//go:build linux

package pullfirst

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
)

func onlyPullingFirst(o stage.Options) stage.Options {
	o.Policy = &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, PullFirst: &v1alpha1.PullFirst{Only: true}}
	return o
}

// upgradeWithoutQuota returns when Pace knows that the quota is spent.
func upgradeWithoutQuota(ctx context.Context, r *release) error {
	r.spendQuota()
	if err := r.upgrade(ctx, newTag); err != nil { // a held deletion has the account probed
		return err
	}
	return r.AwaitAccount(ctx, "the quota to be spent", func(a v1alpha1.AccountStatus) bool { return a.Remaining == 0 })
}

func raiseLimit(_ context.Context, r *release) error {
	r.Host.SetLimit(0, ampleQuota().Limit)
	return nil
}

// rolling is a Deployment of four replicas with the default strategy.
const rolling = "web"

func startRolling(ctx context.Context, r *release) error {
	return r.take(ctx, kubectl("create", "deploy", rolling, "--replicas=4", "--image="+stage.Unmetered), kubectl("rollout", "status", "deploy/"+rolling))
}

// rollsIntoThrottling updates that Deployment. Without Pace, it deletes one old pod and starts two new ones, which are throttled.
func rollsIntoThrottling(ctx context.Context, r *release) error {
	if err := r.take(ctx, pushImages(rolling+":"+newTag), kubectl("set", "image", "deploy/"+rolling, "*=REGISTRY/"+rolling+":"+newTag)); err != nil {
		return err
	}
	_, err := r.AwaitPods(ctx, rolling, "three old pods, and two that are throttled", func(pods []corev1.Pod) bool {
		return len(pods) == 5 && stage.Count(pods, func(p *corev1.Pod) bool { return len(inspect.Failing(p)) > 0 }) == 2
	})
	return err
}
