//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
)

// outageLasts exceeds the leader's lease of 15 s, the 30 s after which the webhook denies nothing, and the 50 s after which a node is not Ready.
const outageLasts = 70 * time.Second

// maxDrainHold is short enough for a drain to reach it.
const maxDrainHold = 20 * time.Second

// outages are the long faults. Each runs alone, so that it lasts as long as it says and no other fault fails a drain's webhook calls.
func outages() []fault {
	return []fault{
		{kind: "outage", name: "the leader's node", inject: cutPowerOfLeader},
		{kind: "outage", name: "control plane", inject: stopControlPlane},
		{kind: "outage", name: "all replicas", inject: func(ctx context.Context, r *round, _ *rand.Rand) (string, error) {
			return r.stopController(ctx, outageLasts)
		}},
		{kind: "outage", name: "drain of kept pods", inject: drainBroken},
	}
}

// injectOutage injects the next of the outages while broken releases are young, and their controllers still retry often.
func (r *round) injectOutage(ctx context.Context) {
	all := outages()
	f := all[(r.seed+uint64(r.number/2))%uint64(len(all))]
	err := r.inject(ctx, f, 0)
	recovering, cancel := context.WithTimeout(ctx, calmDown)
	defer cancel()
	if err := errors.Join(err, r.lab.AwaitRollout(recovering, v1alpha1.Namespace, controller)); err != nil {
		r.violate(r.number, "outage of %s: %v", f.name, err)
	}
}

func cutPowerOfLeader(ctx context.Context, r *round, _ *rand.Rand) (string, error) {
	leader, err := r.lab.Leader(ctx)
	var pod corev1.Pod
	if err := errors.Join(err, r.lab.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: leader}, &pod)); err != nil {
		return "", err
	}
	node := r.lab.Cluster.Node(pod.Spec.NodeName)
	if err := node.Kill(ctx); err != nil {
		return "", err
	}
	for until := time.Now().Add(outageLasts); time.Now().Before(until) && ctx.Err() == nil; wait(ctx, time.Second) {
		r.watch.hurtAll() // its pods end, and Pace is not to blame
	}
	defer r.watch.hurtAll()
	return node.Name(), node.Start(context.WithoutCancel(ctx))
}

func stopControlPlane(ctx context.Context, r *round, _ *rand.Rand) (string, error) {
	c := r.lab.Cluster
	// A scheduler that stayed would reconnect late. It exits for good if a pod of a StatefulSet was replaced in between.
	if err := errors.Join(c.StopControllers(ctx), c.StopScheduler(ctx), c.StopAPIServer(ctx)); err != nil {
		return "", err
	}
	wait(ctx, outageLasts)
	ctx = context.WithoutCancel(ctx)
	if err := errors.Join(c.StartAPIServer(ctx), c.StartControllers(ctx), c.StartScheduler(ctx)); err != nil {
		return "", err
	}
	return outageLasts.String(), r.awaitKubelets(ctx)
}

// awaitKubelets waits until each kubelet has started a new pod. After an outage of the API server, a kubelet may back off for more than
// a minute before it watches pods again. Its node is Ready in that time, but no pod on it starts or ends.
func (r *round) awaitKubelets(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, calmDown)
	defer cancel()
	const app = "canary"
	s, nodes := r.stages[0], r.lab.Cluster.Nodes()
	labels := map[string]string{"app": app}
	for _, node := range nodes {
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, GenerateName: app + "-", Labels: labels},
			Spec:       template(stage.Unmetered).Spec,
		}
		pod.Spec.NodeName = node.Name()
		if err := s.Client.Create(ctx, pod); err != nil {
			return fmt.Errorf("creating a pod on %s: %w", node.Name(), err)
		}
	}
	_, err := s.AwaitPods(ctx, app, "each kubelet to start a pod", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == len(nodes) })
	return errors.Join(err, s.Client.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(s.Name), client.MatchingLabels(labels)))
}

// drainBroken drains the pods of broken releases from all nodes, and gives up before maxDrainHold ends. It raises that limit meanwhile,
// because a drain that another fault has given up on the same node counts as its first attempt.
func drainBroken(ctx context.Context, r *round, _ *rand.Rand) (string, error) {
	if err := r.setMaxDrainHold(ctx, 24*time.Hour); err != nil {
		return "", err
	}
	nodes := r.lab.Cluster.Nodes()
	said := make([]string, len(nodes))
	errs := make([]error, len(nodes))
	var draining sync.WaitGroup
	for i, node := range nodes {
		draining.Go(func() {
			said[i] = r.lab.Kubectl(ctx, "drain", node.Name(), "--ignore-daemonsets", "--pod-selector="+labelBroken, "--timeout=12s").Stderr
			errs[i] = r.uncordon(ctx, node.Name())
		})
	}
	draining.Wait()
	errs = append(errs, r.setMaxDrainHold(ctx, maxDrainHold))
	denials := strings.Count(strings.Join(said, ""), "evictions.pullpace.dev")
	if denials == 0 {
		errs = append(errs, errors.New("no eviction was denied"))
	}
	return fmt.Sprintf("%d denials", denials), errors.Join(errs...)
}

func (r *round) setMaxDrainHold(ctx context.Context, limit time.Duration) error {
	patch := fmt.Sprintf(`{"spec":{"pullFirst":{"maxDrainHold":"%s"}}}`, limit)
	return r.kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", patch)
}
