package controller

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

func autoscalerConfigMap() *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "cluster-autoscaler-status"}}
}

// poll lets time pass, with the ticks of the watch.
func (b *bench) poll(d time.Duration) {
	for range d / autoscalerTick {
		b.clock.Step(autoscalerTick)
		b.cycle.autoscaler.readIfDue(b.t.Context())
	}
}

func TestTheAutoscalerStatusIsReadOftenOnlyWhilePodsWaitForNodes(t *testing.T) {
	t.Parallel()
	unschedulable := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "large"}}
	unschedulable.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
	for _, waits := range []bool{true, false} {
		objects := []client.Object{shop.Namespace(nil)}
		if waits {
			objects = append(objects, unschedulable)
		}
		b := makeBench(t, interceptor.Funcs{}, objects...)
		if _, err := b.cycle.run(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := b.client.Create(t.Context(), autoscalerConfigMap()); err != nil {
			t.Fatal(err)
		}
		b.poll(5 * time.Second)
		if got := b.cycle.autoscaler.status().Runs; got != waits {
			t.Errorf("a pod waits: %v; the status is seen within 5 s: %v", waits, got)
		}
		b.poll(autoscalerIdleInterval)
		if !b.cycle.autoscaler.status().Runs {
			t.Errorf("a pod waits: %v; the status is never seen", waits)
		}
	}
}

// Both namespaces have a pod and a status that look like those of cluster-autoscaler. RBAC tells them apart.
func TestTheAutoscalerIsFoundOutsideKubeSystemButCannotBeForged(t *testing.T) {
	t.Parallel()
	for _, trusted := range []string{"autoscaling", ""} {
		objects := []client.Object{shop.Namespace(nil), &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "other"}}}
		add := func(namespace string) {
			status := autoscalerConfigMap()
			status.Namespace = namespace
			pod := systemPod(t, namespace, "autoscaler-"+namespace, autoscalerImage)
			pod.Spec.ServiceAccountName = "ca"
			objects = append(objects, status, pod)
		}
		add("autoscaling")
		for i := range 2 * autoscalerAccountsPerRead {
			add(fmt.Sprint("a-tenant-", i))
		}
		b := makeBench(t, interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			review, isReview := o.(*authorizationv1.SubjectAccessReview)
			if !isReview {
				return c.Create(ctx, o, opts...)
			}
			review.Status.Allowed = review.Spec.User == "system:serviceaccount:"+trusted+":ca" && review.Spec.ResourceAttributes.Resource == "nodes"
			return nil
		}}, objects...)
		for range 4 { // 11 accounts take three reads
			if _, err := b.cycle.run(t.Context()); err != nil {
				t.Fatal(err)
			}
			b.poll(autoscalerIdleInterval)
		}
		if got := b.cycle.autoscaler.status(); got.Namespace != trusted || got.Runs != (trusted != "") {
			t.Errorf("the controller has the status %+v, want that in %q", got, trusted)
		}
		if got, err := inspect.ReadAutoscalerStatus(t.Context(), b.client); err != nil || got.Namespace != trusted {
			t.Errorf("the plugin, the webhook and the next leader have the status %+v (%v), want that in %q", got, err, trusted)
		}
	}
}

func TestTheAutoscalerStatusOutlastsFailedReadsAndARestart(t *testing.T) {
	t.Parallel()
	fails := false
	b := makeBench(t, interceptor.Funcs{Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
		if fails {
			return errors.New("connection refused")
		}
		return c.Get(ctx, key, o, opts...)
	}}, autoscalerConfigMap())
	expect := func(when string, want bool) {
		t.Helper()
		if got := b.cycle.autoscaler.status().Runs; got != want {
			t.Errorf("%s: an autoscaler runs: %v, want %v", when, got, want)
		}
	}
	expect("before the first turn", true)
	b.cycle.autoscaler.setUrgent(true)
	fails = true
	b.poll(2 * autoscalerRestart)
	expect("while reads fail", true)
	fails = false
	b.poll(autoscalerUrgentInterval)
	if err := b.client.Delete(t.Context(), autoscalerConfigMap()); err != nil {
		t.Fatal(err)
	}
	b.poll(autoscalerRestart / 2)
	expect("while it restarts", true)
	b.poll(autoscalerRestart)
	expect("after it was removed", false)
}
