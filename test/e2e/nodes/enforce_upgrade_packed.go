//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
)

const (
	packedSuffix = "-packed"
	packedApp    = "shop"
	packedPods   = 4
	ampleLimit   = 1000
	// packedWindow is long enough for the released commit to pack a workload on one node. It makes copies after a sixth of that.
	packedWindow = 4 * time.Minute
)

// releasedPolicy returns the manifest of a PacePolicy for the released commit, as users keep it in Git.
func releasedPolicy(name, namespace string) string {
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  name: %s
spec:
  mode: Enforce
  namespaceSelector:
    matchLabels: {kubernetes.io/metadata.name: %s}
  placement:
    rebalance: true
    spareCopies: true
  pullFirst:
    rollouts: Always
`, name, namespace)
}

// packWorkload scales a Deployment up while its quota is spent, so that the released commit puts all its pods on one node.
func packWorkload(ctx context.Context, s *stage.Stage) (*stage.Stage, error) {
	packed, err := s.New(ctx, s.Name+packedSuffix, stage.Options{Limit: 100, Window: packedWindow, Policy: &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce}})
	if err != nil {
		return nil, err
	}
	if err := errors.Join(packed.Apply(ctx, releasedPolicy(packed.Name, packed.Name)), packed.Ruled(ctx, packed.Name)); err != nil {
		return nil, err
	}
	d, err := packed.Deployment(ctx, packedApp, 1)
	if err != nil {
		return nil, err
	}
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	if err := errors.Join(packed.Create(ctx, d), packed.Await(ctx, packedApp)); err != nil {
		return nil, err
	}
	packed.Host.Spend(packed.Identity(), packed.Host.Remaining(0, packed.Identity()))
	// While the account is paused, no pod starts on the probe result from before.
	if err := errors.Join(packed.Pause(ctx), scalePacked(ctx, packed, packedPods)); err != nil {
		return nil, err
	}
	if err := packed.AwaitAccount(ctx, "no quota to remain", func(a v1alpha1.AccountStatus) bool { return a.Remaining == 0 }); err != nil {
		return nil, err
	}
	if err := packed.Resume(ctx); err != nil {
		return nil, err
	}
	_, err = packed.AwaitPods(ctx, packedApp, "all pods to run on one node", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Ready) == packedPods && stage.ReadyNodes(pods) == 1
	})
	return packed, err
}

func scalePacked(ctx context.Context, packed *stage.Stage, replicas int) error {
	return packed.Kubectl(ctx, "scale", "deploy/"+packedApp, fmt.Sprint("--replicas=", replicas), "-n", packed.Name).Tells(0)
}
