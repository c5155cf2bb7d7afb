package controller

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

func makeNodePool() *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
		"disruption": map[string]any{"budgets": []any{map[string]any{"nodes": "10%"}}}}}}
	u.SetGroupVersionKind(inspect.NodePoolKind())
	u.SetName("general")
	return u
}

// makeDisruptionBench returns a cluster with no pulls left, and a NodePool whose nodes need some.
func makeDisruptionBench(t *testing.T, funcs interceptor.Funcs, asked bool) *bench {
	t.Helper()
	policy := shop.Policy()
	policy.Spec.Nodes = &v1alpha1.Nodes{PauseDisruption: asked}
	return makeBench(t, funcs, shop.Namespace(nil), policy, shop.Budget(1), agentDaemonSet(), makeNodePool(),
		oldNode("a"), oldNode("b"), shop.Pod(1), shop.Pod(2), shop.Pod(3))
}

// seePools shows the NodePool to the cycle, as an informer would, and returns its disruption budgets.
func (b *bench) seePools() []any {
	b.t.Helper()
	pool := makeNodePool()
	if err := b.client.Get(b.t.Context(), client.ObjectKeyFromObject(pool), pool); err != nil {
		b.t.Fatal(err)
	}
	b.cycle.feed.put(pool, false)
	budgets, _, err := unstructured.NestedSlice(pool.Object, "spec", "disruption", "budgets")
	if err != nil {
		b.t.Fatal(err)
	}
	return budgets
}

func TestNoNodeIsReplacedWhileUnitsAreShort(t *testing.T) {
	t.Parallel()
	tenth, none := map[string]any{"nodes": "10%"}, map[string]any{"nodes": "0"}
	b := makeDisruptionBench(t, interceptor.Funcs{}, true)
	want := func(when string, want ...any) {
		t.Helper()
		if diff := cmp.Diff(want, b.seePools()); diff != "" {
			t.Errorf("%s: budgets (-want +got):\n%s", when, diff)
		}
	}
	want("at first", tenth)
	b.runCycles(2)
	want("while pods wait", tenth, none)
	b = b.restart()
	b.seePools()
	b.runCycles(2)
	want("with another leader", tenth, none)
	for _, pod := range []int{1, 2, 3} {
		if err := b.client.Delete(t.Context(), b.pod(pod)); err != nil {
			t.Fatal(err)
		}
		b.cycle.feed.put(shop.Pod(pod), true)
	}
	for range 3 {
		b.clock.Step(time.Minute)
		b.runCycles(1)
		b.seePools()
	}
	want("when nothing waits and units are there", tenth)
}

// A replaced node pulls two images: an agent and that of its pod. 5 pulls are left, so two nodes may be replaced at
// once.
func TestOnlyAsManyNodesAreReplacedAsTheLimitPaysFor(t *testing.T) {
	t.Parallel()
	policy := shop.Policy()
	policy.Spec.Nodes = &v1alpha1.Nodes{PauseDisruption: true}
	objects := []client.Object{shop.Namespace(nil), policy, shop.Budget(5), agentDaemonSet(), makeNodePool()}
	for i := range 6 {
		n := oldNode(fmt.Sprint("n", i))
		n.Labels[inspect.LabelNodePool] = "general"
		n.Status.Images = nil
		p := shop.Pod(i + 1)
		p.Spec.SchedulingGates, p.Spec.NodeName, p.Status.Phase = nil, n.Name, corev1.PodRunning
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		objects = append(objects, n, p)
	}
	b := makeBench(t, interceptor.Funcs{}, objects...)
	pool := makeNodePool()
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(pool), pool); err != nil {
		t.Fatal(err)
	}
	if err := unstructured.SetNestedSlice(pool.Object, []any{map[string]any{"nodes": "100%"}}, "spec", "disruption", "budgets"); err != nil {
		t.Fatal(err)
	}
	if err := b.client.Update(t.Context(), pool); err != nil {
		t.Fatal(err)
	}
	b.seePools()
	b.runCycles(2)
	all := map[string]any{"nodes": "100%"}
	if diff := cmp.Diff([]any{all, map[string]any{"nodes": "2"}}, b.seePools()); diff != "" {
		t.Errorf("budgets (-want +got):\n%s", diff)
	}
}

func TestDisruptionIsLeftAlone(t *testing.T) {
	t.Parallel()
	deny := interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if o.GetName() == "general" {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "nodepools"}, "general", nil)
		}
		return c.Patch(ctx, o, p, opts...)
	}}
	cases := map[string]struct {
		funcs interceptor.Funcs
		asked bool
		said  int
	}{
		"nobody asked":     {interceptor.Funcs{}, false, 0},
		"without the role": {deny, true, 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := makeDisruptionBench(t, tc.funcs, tc.asked)
			b.seePools()
			b.runCycles(5)
			if got := len(b.seePools()); got != 1 {
				t.Errorf("%d disruption budgets, want the one that was there", got)
			}
			if said := strings.Count(strings.Join(b.newEvents(), "\n"), "rejected the change of its disruption budgets"); said != tc.said {
				t.Errorf("told %d times that it was refused, want %d", said, tc.said)
			}
		})
	}
}
