//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// single is a Deployment of one pod with the strategy Recreate, so that Pace holds its deletions and its evictions.
const single = "single"

// labelSingleOf has the namespace of such a pod, because kubectl drain selects pods only by their labels.
const labelSingleOf = "pace.test/single-of"

func singleWorkload(s *stage.Stage) *appsv1.Deployment {
	d := ground.Deployment(s.Name, single, s.Image(single), 1)
	d.Spec.Strategy = appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType}
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	d.Spec.Template.Labels[labelSingleOf] = s.Name
	return d
}

// keptFaults remove such a pod. Its replacement never waits, so it may be throttled if another fault lets the removal pass early.
func keptFaults() []fault {
	return []fault{
		{kind: "user", name: "drain a node", weight: 8, lane: "drain", inject: drainSingle},
		{kind: "user", name: "recreate", weight: 4, inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			s := randomElement(dice, r.stages)
			defer r.excuse(s.Name, "recreated")()
			image := s.Image(randomElement(dice, images()))
			if err := r.kubectl(ctx, "-n", s.Name, "set", "image", "deploy/"+single, "app="+image); err != nil {
				return s.Name, err
			}
			// The excuse lasts while the rollout does. A round checks later that each has ended.
			out := r.lab.Kubectl(ctx, "-n", s.Name, "rollout", "status", "deploy/"+single, "--timeout=30s")
			return fmt.Sprintf("%s %s: exit %d", s.Name, image, out.Code), nil
		}},
	}
}

// drainSingle drains the node of one such pod. Every second drain is given up after a moment.
func drainSingle(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
	s := randomElement(dice, r.stages)
	pods, err := s.Pods(ctx, single)
	if err != nil || len(pods) == 0 || pods[0].Spec.NodeName == "" {
		return s.Name, errors.Join(err, fmt.Errorf("%s has no pod on a node", single))
	}
	defer r.excuse(s.Name, "drained")()
	node, timeout := pods[0].Spec.NodeName, randomElement(dice, []string{"2s", "25s"})
	out := r.lab.Kubectl(ctx, "drain", node, "--pod-selector="+labelSingleOf+"="+s.Name, "--timeout="+timeout)
	did := fmt.Sprintf("%s %s within %s: exit %d, %d denials", s.Name, node, timeout, out.Code, strings.Count(out.Stderr, "evictions.pullpace.dev"))
	return did, r.uncordon(ctx, node)
}

// uncordon avoids kubectl uncordon, which exits with 0 even if its patch fails, as it does while the API server restarts.
func (r *round) uncordon(ctx context.Context, node string) error {
	return r.kubectlUntilDone(ctx, "patch", "node", node, "--type=merge", "-p", `{"spec":{"unschedulable":null}}`)
}
