package controller

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// pullRefused makes a pod one on n1 whose pull the registry refused.
func pullRefused(p *corev1.Pod) {
	gate.Release(p, gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: shop.Start}})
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
	b.cycle.mayGate = func() bool { return gates }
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

// throttledBesideACache returns a cluster where a pod is throttled on n1, and n2 has its image.
func throttledBesideACache() []client.Object {
	refused := shop.Pod(1, pullRefused)
	warm := readyNode("n2")
	warm.Status.Images = []corev1.ContainerImage{{Names: []string{refused.Spec.Containers[0].Image}}}
	return []client.Object{shop.Namespace(nil), shop.Policy(), hourlyBudget(1), shop.ReplicaSet("v1", 1), readyNode("n1"), warm, refused}
}

// The pod may start after the controller's cache has seen it. The API server then rejects an eviction of that version.
func TestAnEvictionAppliesOnlyToThePodAsItWasJudged(t *testing.T) {
	t.Parallel()
	var preconditions *metav1.Preconditions
	record := interceptor.Funcs{SubResourceCreate: func(_ context.Context, _ client.Client, _ string, _, request client.Object, _ ...client.SubResourceCreateOption) error {
		preconditions = request.(*policyv1.Eviction).DeleteOptions.Preconditions
		return nil
	}}
	b := makeBench(t, record, throttledBesideACache()...)
	judged := b.pod(1)
	b.mustTake(settled)
	if diff := cmp.Diff(&metav1.Preconditions{UID: &judged.UID, ResourceVersion: &judged.ResourceVersion}, preconditions); diff != "" {
		t.Errorf("the preconditions (-want +got):\n%s", diff)
	}
}

// The API server does not answer an eviction until the cycle is over, as while client-go retries a 429.
func TestASlowEvictionDoesNotDelayTheCycle(t *testing.T) {
	t.Parallel()
	cycleDone := make(chan struct{})
	var cycleCameFirst, hasDeadline bool
	slow := interceptor.Funcs{SubResourceCreate: func(ctx context.Context, _ client.Client, _ string, _, _ client.Object, _ ...client.SubResourceCreateOption) error {
		_, hasDeadline = ctx.Deadline()
		select {
		case <-cycleDone:
			cycleCameFirst = true
		case <-time.After(time.Minute): // only ends the test if the cycle waits for the eviction
		}
		return apierrors.NewTooManyRequests("the disruption budget is still being processed", 10)
	}}
	b := makeBench(t, slow, throttledBesideACache()...)
	b.clock.Step(settled)
	if _, err := b.cycle.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	close(cycleDone)
	b.cycle.evictor.running.Wait()
	b.cycle.prober.Wait()
	if !cycleCameFirst || !hasDeadline {
		t.Errorf("the turn ended before the eviction: %t; the eviction has a deadline: %t; want both", cycleCameFirst, hasDeadline)
	}
	if failed := shop.Scrape(b.metrics)["pullpace_eviction_errors_total{}"]; failed != 1 {
		t.Errorf("%v failed evictions are counted, want 1", failed)
	}
}

func TestNoPodIsEvictedBeforeThatIsOnRecord(t *testing.T) {
	t.Parallel()
	unwritable := interceptor.Funcs{SubResourcePatch: func(context.Context, client.Client, string, client.Object, client.Patch, ...client.SubResourcePatchOption) error {
		return apierrors.NewServiceUnavailable("etcd has no leader")
	}}
	b := makeBench(t, unwritable, throttledBesideACache()...)
	if err := b.take(settled); err == nil || !strings.Contains(err.Error(), "recording 1 evictions") {
		t.Errorf("the turn ended with %v, want that the eviction was not recorded", err)
	}
	if pods := b.list(&corev1.Pod{}); len(pods) != 1 {
		t.Errorf("%d pods are left, want the one", len(pods))
	}
}
