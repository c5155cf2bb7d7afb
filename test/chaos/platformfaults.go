//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// The Deployments of Pace.
const (
	controller = "pacer"
	failsafe   = "pacer-failsafe"
)

// killFaults kill processes of Pace with signal 9.
func killFaults() []fault {
	return []fault{
		{kind: "kill", name: "leader", weight: 4, inject: func(ctx context.Context, r *round, _ *rand.Rand) (string, error) {
			leader, err := r.lab.Leader(ctx)
			if err != nil {
				return "", err
			}
			return leader, r.lab.KillPod(ctx, v1alpha1.Namespace, leader)
		}},
		{kind: "kill", name: "a replica", weight: 3, inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			return r.killPods(ctx, dice, controller, 1)
		}},
		{kind: "kill", name: "both replicas", weight: 2, inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			return r.killPods(ctx, dice, controller, 2)
		}},
		{kind: "kill", name: "failsafe", weight: 2, inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			return r.killPods(ctx, dice, failsafe, 1)
		}},
		{kind: "kill", name: "pod of the controller", weight: 2, inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			pods, err := r.podsOf(ctx, controller)
			if err != nil {
				return "", err
			}
			pod := randomElement(dice, pods)
			return pod.Name, r.lab.Client.Delete(ctx, &pod, client.GracePeriodSeconds(0))
		}},
	}
}

// restartFaults stop a part for a while and start it again.
func restartFaults() []fault {
	return []fault{
		{kind: "restart", name: "controller rolled", weight: 2, inject: func(ctx context.Context, r *round, _ *rand.Rand) (string, error) {
			return "", r.kubectl(ctx, "rollout", "restart", "deploy/"+controller, "-n", v1alpha1.Namespace)
		}},
		{kind: "restart", name: "controller scaled to 0", weight: 1, lane: "scale", inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			return r.stopController(ctx, randomDuration(dice, time.Second, 8*time.Second))
		}},
		{kind: "restart", name: "node without power", weight: 1, lane: "node", inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			node := randomElement(dice, r.lab.Cluster.Nodes())
			// Its pods end, and Pace is not to blame.
			r.watch.hurtAll()
			if err := node.Kill(ctx); err != nil {
				return "", err
			}
			wait(ctx, randomDuration(dice, 0, 2*time.Second))
			defer r.watch.hurtAll()
			return node.Name(), node.Start(context.WithoutCancel(ctx))
		}},
		{kind: "restart", name: "node cut off", weight: 2, lane: "node", inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			node, d := randomElement(dice, r.lab.Cluster.Nodes()), randomDuration(dice, time.Second, 6*time.Second)
			if err := node.Partition(ctx, true); err != nil {
				return "", err
			}
			wait(ctx, d)
			return fmt.Sprintf("%s for %s", node.Name(), d.Round(time.Millisecond)), node.Partition(context.WithoutCancel(ctx), false)
		}},
		{kind: "restart", name: "API server", weight: 1, lane: "api", inject: func(ctx context.Context, r *round, _ *rand.Rand) (string, error) {
			return "", r.lab.Cluster.RestartAPIServer(context.WithoutCancel(ctx))
		}},
		{kind: "restart", name: "controller manager", weight: 1, lane: "api", inject: func(ctx context.Context, r *round, _ *rand.Rand) (string, error) {
			return "", errors.Join(r.lab.Cluster.StopControllers(ctx), r.lab.Cluster.StartControllers(context.WithoutCancel(ctx)))
		}},
	}
}

// apiServerFaults leave requests unanswered.
func apiServerFaults() []fault {
	return []fault{{kind: "pause", name: "API server", weight: 4, lane: "api", inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
		d := randomDuration(dice, 500*time.Millisecond, 6*time.Second)
		return d.Round(time.Millisecond).String(), r.lab.Cluster.FreezeAPIServer(ctx, d)
	}}}
}

// clockFaults set clocks. The clock of the controller alone cannot be set. But the controller only
// notices that its clock differs from others, so those are set instead.
func clockFaults() []fault {
	return []fault{
		{kind: "clock", name: "of the registry", weight: 2, inject: func(_ context.Context, r *round, dice *rand.Rand) (string, error) {
			d := randomDuration(dice, 200*time.Millisecond, 4*time.Second)
			r.clock.step(d)
			return "+" + d.Round(time.Millisecond).String(), nil
		}},
		{kind: "clock", name: "of the leader's heartbeat", weight: 2, inject: func(ctx context.Context, r *round, dice *rand.Rand) (string, error) {
			d := randomDuration(dice, -2*time.Hour, 2*time.Hour).Round(time.Second)
			renewTime := time.Now().Add(d).UTC().Format("2006-01-02T15:04:05.000000Z")
			return d.String(), r.kubectl(ctx, "patch", "lease", v1alpha1.Heartbeat, "-n", v1alpha1.Namespace, "--type=merge",
				"-p", `{"spec":{"renewTime":"`+renewTime+`"}}`)
		}},
	}
}

// stopController scales the controller to 0 for some time.
func (r *round) stopController(ctx context.Context, d time.Duration) (string, error) {
	if err := r.kubectl(ctx, "scale", "deploy/"+controller, "-n", v1alpha1.Namespace, "--replicas=0"); err != nil {
		return "", err
	}
	wait(ctx, d)
	return d.String(), r.kubectlUntilDone(ctx, "scale", "deploy/"+controller, "-n", v1alpha1.Namespace, "--replicas=2")
}

// killPods kills n pods of a Deployment of Pace.
func (r *round) killPods(ctx context.Context, dice *rand.Rand, name string, n int) (string, error) {
	pods, err := r.podsOf(ctx, name)
	if err != nil {
		return "", err
	}
	dice.Shuffle(len(pods), func(i, j int) { pods[i], pods[j] = pods[j], pods[i] })
	var killed []string
	var errs []error
	for _, pod := range pods[:min(n, len(pods))] {
		if err := r.lab.KillPod(ctx, pod.Namespace, pod.Name); err != nil {
			errs = append(errs, err)
			continue
		}
		killed = append(killed, pod.Name)
	}
	if len(killed) == 0 {
		return "", errors.Join(errs...)
	}
	return strings.Join(killed, " "), nil
}

// podsOf returns the pods of a Deployment of Pace, by name.
func (r *round) podsOf(ctx context.Context, name string) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := r.lab.Client.List(ctx, &list, client.InNamespace(v1alpha1.Namespace), client.MatchingLabels{"app.kubernetes.io/name": name})
	if err == nil && len(list.Items) == 0 {
		err = errors.New("there are none")
	}
	if err != nil {
		return nil, fmt.Errorf("listing pods of %s: %w", name, err)
	}
	return list.Items, nil
}
