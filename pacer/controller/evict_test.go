package controller

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/test/shop"
)

// sentToFullNode makes a pod one that an earlier version bound to a node without room.
func sentToFullNode(p *corev1.Pod) {
	gate.Release(p, gate.Letting{Mark: v1alpha1.ReleaseMark{Time: shop.Start, Only: true}})
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
}

func TestAPodWithoutRoomWhereItWasToldToGoIsEvicted(t *testing.T) {
	t.Parallel()
	stuck := shop.Pod(1, sentToFullNode)
	b := makeBench(t, interceptor.Funcs{}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), shop.Node("n1"), stuck)
	for _, after := range []time.Duration{0, 9 * time.Second} {
		if err := b.take(after); err != nil {
			t.Fatal(err)
		}
		b.pod(1) // it is there still
	}
	b.newEvents()
	if err := b.take(time.Second); err != nil {
		t.Fatal(err)
	}
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(stuck), &corev1.Pod{}); !apierrors.IsNotFound(err) {
		t.Errorf("reading the pod: %v, want that it is gone", err)
	}
	if said := strings.Join(b.newEvents(), "\n"); !strings.Contains(said, "its replacement may run on any node") {
		t.Errorf("said %q, want why it was evicted", said)
	}
}

func TestARefusedEvictionIsSaid(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{SubResourceCreate: func(context.Context, client.Client, string, client.Object, client.Object, ...client.SubResourceCreateOption) error {
		return apierrors.NewForbidden(podResource(), "web-v1-1", errors.New("not today"))
	}}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1, sentToFullNode))
	for range 2 {
		if err := b.take(10 * time.Second); err != nil {
			t.Fatal(err)
		}
	}
	if said := strings.Join(b.newEvents(), "\n"); !strings.Contains(said, "not today") {
		t.Errorf("said %q, want why the pod is still there", said)
	}
}

// pullRefused makes a pod one on n1 whose pull the registry refused.
func pullRefused(p *corev1.Pod) {
	gate.Release(p, gate.Letting{Mark: v1alpha1.ReleaseMark{Time: shop.Start}})
	p.Spec.NodeName, p.Status.Phase = "n1", corev1.PodPending
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: p.Spec.Containers[0].Name, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
		Reason: "ImagePullBackOff", Message: "Back-off pulling image: 429 Too Many Requests - Server message: toomanyrequests"}}}}
}

// After a refusal a kubelet seldom asks again. So Pace replaces the pod, but only when pulls are left again.
func TestAPodInBackOffIsReplacedOnceUnitsAreBack(t *testing.T) {
	t.Parallel()
	refused := shop.Pod(1, pullRefused)
	budget := shop.Budget(1)
	budget.Spec.Limit = nil
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), shop.Node("n1"), refused)
	left := func(units core.Units) {
		b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 10, HasLimit: true, Remaining: units, HasRemaining: true, Window: time.Hour}}
	}
	pass := func(d time.Duration) {
		for range int(d / (5 * time.Second)) {
			b.registry.answer.SentAt = b.clock.Now()
			if err := b.take(5 * time.Second); err != nil {
				t.Fatal(err)
			}
		}
	}
	left(0)
	pass(2 * time.Minute)
	b.pod(1) // it is there still
	b.newEvents()
	left(5)
	pass(time.Minute)
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(refused), &corev1.Pod{}); !apierrors.IsNotFound(err) {
		t.Errorf("reading the pod: %v, want that it is gone", err)
	}
	if said := strings.Join(b.newEvents(), "\n"); !strings.Contains(said, "has quota again") {
		t.Errorf("said %q, want why it was evicted", said)
	}
}

// The pull of a pod was refused on n1, and no pulls are left. As soon as n2 has its image, Pace replaces the pod.
func TestARefusedPodMovesToANodeThatHasItsImage(t *testing.T) {
	t.Parallel()
	refused, set := shop.Pod(1, pullRefused), shop.ReplicaSet("v1", 1)
	set.Spec.Replicas, set.Status.ReadyReplicas = new(int32(1)), 1 // it served before
	budget := shop.Budget(1)
	budget.Spec.Limit = nil
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), readyNode("n1"), readyNode("n2"), set, refused)
	b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 10, HasLimit: true, HasRemaining: true, Window: time.Hour}}
	pass := func() {
		for range 12 {
			b.registry.answer.SentAt = b.clock.Now()
			if err := b.take(5 * time.Second); err != nil {
				t.Fatal(err)
			}
		}
	}
	pass()
	b.pod(1) // no node has its image
	b.newEvents()
	var has corev1.Node
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "n2"}, &has); err != nil {
		t.Fatal(err)
	}
	has.Status.Images = []corev1.ContainerImage{{Names: []string{refused.Spec.Containers[0].Image}}}
	if err := b.client.Status().Update(t.Context(), &has); err != nil {
		t.Fatal(err)
	}
	b.see()
	gates := false
	b.turn.mayGate = func() bool { return gates }
	pass()
	b.pod(1) // the next one would start without a gate, and could be refused on n1 again
	gates = true
	pass()
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(refused), &corev1.Pod{}); !apierrors.IsNotFound(err) {
		t.Errorf("reading the pod: %v, want that it is gone", err)
	}
	if said := strings.Join(b.newEvents(), "\n"); !strings.Contains(said, "another node has its image") {
		t.Errorf("said %q, want why it was evicted", said)
	}
}
