//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// unpacedNamespace is a namespace without Pace.
const unpacedNamespace = "bench-plain"

// runtimesSettle is how long the container runtimes get to remove the last wave's pods. No API tells when they are done.
const runtimesSettle = 2 * time.Second

// compare measures the bindings and the webhook while all kubelets are frozen. They share their processors with the control plane here,
// and starting containers would delay the binding of other pods far more than Pace could.
func (b *bench) compare(ctx context.Context) (err error) {
	for _, node := range b.paced.Cluster.Nodes() {
		thaw, failed := node.FreezeKubelet(ctx)
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, thaw()) }()
	}
	if err := errors.Join(b.paced.Push(ctx, b.paced.Image("cold")), stage.Pass(ctx, runtimesSettle), ground.FavourSelf()); err != nil {
		return err
	}
	for _, kind := range []string{warmImage, "cold"} {
		if err := b.compareBindings(ctx, kind); err != nil {
			return err
		}
	}
	return b.compareWebhook(ctx)
}

// compareBindings scales up a Deployment with Pace and one without, in turns and one pod at a time.
func (b *bench) compareBindings(ctx context.Context, kind string) error {
	times := map[string]measure.Times{}
	for left := b.pairs; left > 0; left -= b.pods {
		if err := b.scaleInTurns(ctx, fmt.Sprintf("%s-%d", kind, left), b.paced.Image(kind), min(left, b.pods), times); err != nil {
			return err
		}
	}
	paced, plain := times[b.paced.Name], times[unpacedNamespace]
	fmt.Printf("binding image=%s paced=true %s\n", kind, paced)
	fmt.Printf("binding image=%s paced=false %s\n", kind, plain)
	fmt.Printf("compared binding image=%s p50_ratio=%.2f p90_ratio=%.2f\n", kind, paced.Ratio(plain, 50), paced.Ratio(plain, 90))
	b.AtMost("p50 of bindings with a "+kind+" image / that without Pace", paced.Ratio(plain, 50), maxBinding50)
	b.AtMost("p90 of bindings with a "+kind+" image / that without Pace", paced.Ratio(plain, 90), maxBinding90)
	return nil
}

// scaleInTurns adds the times of one pair of Deployments to times, by namespace.
func (b *bench) scaleInTurns(ctx context.Context, name, image string, pods int, times map[string]measure.Times) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	changes, err := b.paced.Cluster.Client().CoreV1().Pods("").Watch(ctx, metav1.ListOptions{LabelSelector: "app=" + name})
	if err != nil {
		return fmt.Errorf("watching pods: %w", err)
	}
	defer changes.Stop()
	namespaces := []string{b.paced.Name, unpacedNamespace}
	for _, namespace := range namespaces {
		if err := b.paced.Create(ctx, ground.Deployment(namespace, name, image, 0)); err != nil {
			return err
		}
	}
	for replicas := 1; replicas <= pods; replicas++ {
		for _, i := range rand.Perm(len(namespaces)) {
			patch := fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas)
			_, err := b.paced.Cluster.Client().AppsV1().Deployments(namespaces[i]).Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}, "scale")
			if err != nil {
				return fmt.Errorf("scaling a Deployment: %w", err)
			}
			took, err := nextBinding(changes)
			if err != nil {
				return err
			}
			times[namespaces[i]] = append(times[namespaces[i]], took)
		}
	}
	return errors.Join(b.remove(ctx, namespaces[0], name), b.remove(ctx, namespaces[1], name))
}

// nextBinding returns the time from the creation of the next pod until it has a node. Objects only have whole seconds, so it is the
// time between two events of the watch.
func nextBinding(changes watch.Interface) (time.Duration, error) {
	var created time.Time
	var uid types.UID
	for event := range changes.ResultChan() {
		pod, isPod := event.Object.(*corev1.Pod)
		switch {
		case !isPod:
			return 0, fmt.Errorf("watching pods: %v", event.Object)
		case event.Type == watch.Added:
			created, uid = time.Now(), pod.UID
		case pod.UID == uid && pod.Spec.NodeName != "":
			return time.Since(created), nil
		}
	}
	return 0, errors.New("the watch ended before a pod had a node")
}

// compareWebhook compares the leader's answer for a new pod with that of a webhook that answers at once.
func (b *bench) compareWebhook(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout+b.rest)
	defer cancel()
	sibling, err := b.anyPod(ctx)
	if err != nil {
		return err
	}
	leader, err := measure.Leader(ctx, b.paced.Lab)
	if err != nil {
		return err
	}
	request := measure.Creation(sibling, v1alpha1.Group)
	pace, err := measure.Webhook(ctx, b.paced.Lab, "pods", leader, request)
	if err != nil {
		return err
	}
	instant := measure.Instant(ctx, request)
	if err := measure.Interleave(ctx, func() error { return stage.Pass(ctx, b.rest) }, pace, instant); err != nil {
		return err
	}
	for _, calls := range []*measure.Calls{pace, instant} {
		fmt.Printf("answer webhook=%s %s\n", calls.Name, calls.Times)
	}
	ratio := pace.Times.Ratio(instant.Times, 50)
	fmt.Printf("compared webhook=pods with=instant p50_ratio=%.1f p99_ratio=%.1f\n", ratio, pace.Times.Ratio(instant.Times, 99))
	b.AtMost("p50 of the webhook / that of one that answers at once", ratio, maxWebhook50)
	return nil
}

// anyPod creates a Deployment with Pace, and returns its pod.
func (b *bench) anyPod(ctx context.Context) (pod *corev1.Pod, err error) {
	if err := b.paced.Create(ctx, ground.Deployment(b.paced.Name, "sibling", b.paced.Image("cold"), 1)); err != nil {
		return nil, err
	}
	err = stage.Poll(ctx, "a pod", func(ctx context.Context) (bool, string, error) {
		pods, err := b.paced.Cluster.Client().CoreV1().Pods(b.paced.Name).List(ctx, metav1.ListOptions{LabelSelector: "app=sibling"})
		if err != nil || len(pods.Items) == 0 {
			return false, "there is none", err
		}
		pod = &pods.Items[0]
		return true, "", nil
	})
	return pod, err
}
