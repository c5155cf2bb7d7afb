//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/stage"
)

// statefulSetController is the user that deletes the pods of StatefulSets.
const statefulSetController = "system:serviceaccount:kube-system:statefulset-controller"

// heldPerSecond is how often a deletion is held. Each call writes, and needs a pod that is not marked yet.
const heldPerSecond = 5

// updatedSet is the StatefulSet whose deletions are denied.
const updatedSet = "updated"

// compareDeletions calls the webhook for deletions while all pods are held.
func (b *bench) compareDeletions(ctx context.Context, sibling *corev1.Pod) error {
	bare, err := b.controllersClient(ctx) // so the same admission policies apply
	if err != nil {
		return fmt.Errorf("making a bare client: %w", err)
	}
	return errors.Join(b.comparePassing(ctx, bare, sibling), b.compareHeld(ctx, bare))
}

// comparePassing times deletions that pass. The webhook answers for a Deployment that surges from its cache, and reads a StatefulSet
// from the API server.
func (b *bench) comparePassing(ctx context.Context, api kubernetes.Interface, sibling *corev1.Pod) error {
	set, err := b.addStatefulSet(ctx, "scaled-down", 0)
	if err != nil {
		return err
	}
	node := nodeName(0)
	cached, errCached := measure.Webhook(ctx, b.Lab, "deletions", b.leader, measure.Deletion(measure.ReplicaSetController, sibling, node))
	live, errLive := measure.Webhook(ctx, b.Lab, "stateful_deletions", b.leader, measure.Deletion(statefulSetController, b.member(set, 0), node))
	if err := errors.Join(errCached, errLive); err != nil {
		return err
	}
	bare := measure.Bare("bare_client", func(ctx context.Context) error {
		_, err := api.AppsV1().StatefulSets(b.Name).Get(ctx, set.Name, metav1.GetOptions{})
		return err
	})
	if err := b.compareWebhooks(ctx, "deleting", func() error { return stage.Pass(ctx, 2*b.rest) }, sibling, cached, live, bare); err != nil {
		return err
	}
	b.boundByBare(live, bare)
	return nil
}

// compareHeld times the first denial of a deletion, for which the webhook reads the StatefulSet and the pod, and marks the pod.
func (b *bench) compareHeld(ctx context.Context, api kubernetes.Interface) error {
	duration := 2 * b.rest
	set, members, err := b.addOutdatedPods(ctx, int(duration.Seconds())*heldPerSecond)
	if err != nil {
		return err
	}
	var heldCalls, bareCalls atomic.Int64
	next := func(calls *atomic.Int64) *corev1.Pod { return members[int(calls.Add(1))%len(members)] }
	bareCalls.Store(int64(len(members) / 2)) // two writes of one pod at a time would conflict

	request := measure.Deletion(statefulSetController, members[0], nodeName(0))
	request.Denied = true
	request.Next = func() *admissionv1.AdmissionRequest {
		pod := next(&heldCalls)
		return measure.Deletion(statefulSetController, pod, pod.Spec.NodeName).Review
	}
	held, err := measure.Webhook(ctx, b.Lab, "held_deletions", b.leader, request)
	if err != nil {
		return err
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"written by a bare client"}}}`, v1alpha1.AnnotationHoldReason)
	bare := measure.Bare("bare_client", func(ctx context.Context) error {
		name := next(&bareCalls).Name
		_, errSet := api.AppsV1().StatefulSets(b.Name).Get(ctx, set.Name, metav1.GetOptions{})
		_, errPod := api.CoreV1().Pods(b.Name).Get(ctx, name, metav1.GetOptions{})
		_, errPatch := api.CoreV1().Pods(b.Name).Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{})
		return errors.Join(errSet, errPod, errPatch)
	})
	if err := measure.InterleaveAt(ctx, heldPerSecond, func() error { return stage.Pass(ctx, duration) }, held, bare); err != nil {
		return err
	}
	for _, calls := range []*measure.Calls{held, bare} {
		fmt.Printf("denying webhook=%s %s\n", calls.Name, calls.Times)
	}
	b.boundByBare(held, bare)
	// A partition above all pods ends their holds, so that none is left for the later measurements.
	partition := fmt.Appendf(nil, `{"spec":{"updateStrategy":{"rollingUpdate":{"partition":%d}}}}`, *set.Spec.Replicas)
	return b.Client.Patch(ctx, set, client.RawPatch(types.MergePatchType, partition))
}

// addOutdatedPods creates a StatefulSet with that many pods whose deletion begins a hold. The pod above each one is updated and Ready,
// because the webhook marks no pod out of turn.
func (b *bench) addOutdatedPods(ctx context.Context, count int) (*appsv1.StatefulSet, []*corev1.Pod, error) {
	set, err := b.addStatefulSet(ctx, updatedSet, int32(2*count+1))
	if err != nil {
		return nil, nil, err
	}
	err = stage.Poll(ctx, "the revision of a StatefulSet", func(ctx context.Context) (bool, string, error) {
		err := b.Client.Get(ctx, client.ObjectKeyFromObject(set), set)
		return set.Status.UpdateRevision != "", "it has none", err
	})
	if err != nil {
		return nil, nil, err
	}
	outdated := make([]*corev1.Pod, count)
	err = forEach(ctx, count, func(ctx context.Context, i int) (err error) {
		updated := b.member(set, 2*i+2)
		updated.Labels = labels.Merge(updated.Labels, labels.Set{appsv1.StatefulSetRevisionLabel: set.Status.UpdateRevision})
		if _, err := b.addReadyPod(ctx, updated); err != nil {
			return err
		}
		outdated[i], err = b.addReadyPod(ctx, b.member(set, 2*i+1))
		return err
	})
	if err != nil {
		return nil, nil, fmt.Errorf("creating the pods of a StatefulSet: %w", err)
	}
	return set, outdated, nil
}

func (b *bench) boundByBare(webhook, bare *measure.Calls) {
	ratio := webhook.Times.Ratio(bare.Times, 99)
	fmt.Printf("compared webhook=%s with=%s p50_ratio=%.2f p99_ratio=%.2f\n", webhook.Name, bare.Name, webhook.Times.Ratio(bare.Times, 50), ratio)
	b.AtMost("p99 of the webhook for "+webhook.Name+" / that of a bare client", ratio, maxOfRequests)
}

// addStatefulSet creates a StatefulSet whose image no node has. Its controller waits for the first pod, which no kubelet starts, and
// leaves the others alone.
func (b *bench) addStatefulSet(ctx context.Context, name string, replicas int32) (*appsv1.StatefulSet, error) {
	app := map[string]string{"app": name}
	set := &appsv1.StatefulSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: b.Name, Name: name},
		Spec: appsv1.StatefulSetSpec{
			Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: app},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: app}, Spec: spec(b.Image(name))},
		},
	}
	if err := b.Client.Create(ctx, set); err != nil {
		return nil, fmt.Errorf("creating a StatefulSet: %w", err)
	}
	return set, nil
}

// member returns a pod of an earlier revision of a StatefulSet.
func (b *bench) member(set *appsv1.StatefulSet, ordinal int) *corev1.Pod {
	pod := &corev1.Pod{Spec: spec(b.image(0)), ObjectMeta: metav1.ObjectMeta{
		Namespace: set.Namespace, Name: fmt.Sprint(set.Name, "-", ordinal), Labels: set.Spec.Template.Labels,
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))},
	}}
	pod.Spec.NodeName = nodeName(ordinal % b.nodes)
	return pod
}

func (b *bench) addReadyPod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	pods := b.fast.CoreV1().Pods(pod.Namespace)
	created, err := pods.Create(ctx, pod, metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	setRunning(created)
	return pods.UpdateStatus(ctx, created, metav1.UpdateOptions{})
}
