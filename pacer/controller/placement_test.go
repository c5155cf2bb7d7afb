package controller

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// refusing returns an API server with a policy against the writes to pods that match.
func refusing(spec, status func(*corev1.Pod) bool) interceptor.Funcs {
	denied := apierrors.NewForbidden(podResource(), "web", errors.New("a policy denies it"))
	return interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			if pod, isPod := o.(*corev1.Pod); isPod && spec(pod) {
				return denied
			}
			return c.Patch(ctx, o, p, opts...)
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
			if pod, isPod := o.(*corev1.Pod); isPod && status(pod) {
				return denied
			}
			return c.SubResource(name).Patch(ctx, o, p, opts...)
		},
	}
}

// Three pulls are left for 8 pods. If Pace can choose their nodes, all start. If it cannot, three start, and the others say
// why they wait.
func TestPodsThatCannotBePlacedArePricedOneByOne(t *testing.T) {
	t.Parallel()
	never := func(*corev1.Pod) bool { return false }
	always := func(*corev1.Pod) bool { return true }
	affinity := func(p *corev1.Pod) bool { return p.Spec.Affinity != nil }
	nomination := func(p *corev1.Pod) bool { return p.Status.NominatedNodeName != "" }
	same := func(*corev1.Pod) {}
	const notAllowed = "because the API server does not let Pace choose their nodes"
	for name, tc := range map[string]struct {
		nodes            int
		server           interceptor.Funcs
		edit             func(*corev1.Pod)
		released, placed int
		why              string
	}{
		"only the affinity is refused":        {101, refusing(affinity, never), same, 8, 8, ""},
		"no nomination on a small cluster":    {8, refusing(never, nomination), same, 8, 8, ""},
		"no nomination on a large cluster":    {101, refusing(never, nomination), same, 3, 0, notAllowed},
		"neither nomination nor affinity":     {8, refusing(affinity, nomination), same, 3, 0, notAllowed},
		"another scheduler":                   {8, interceptor.Funcs{}, func(p *corev1.Pod) { p.Spec.SchedulerName = "volcano" }, 3, 0, "for the scheduler volcano"},
		"never preempts on a large cluster":   {101, interceptor.Funcs{}, func(p *corev1.Pod) { p.Spec.PreemptionPolicy = new(corev1.PreemptNever) }, 3, 0, "preemptionPolicy Never"},
		"the gate cannot be taken off at all": {8, refusing(always, never), same, 0, 0, "a policy denies it"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects := []client.Object{hourlyBudget(3), shop.Policy(), shop.Namespace(nil)}
			for i := range tc.nodes {
				objects = append(objects, readyNode(fmt.Sprint("n", i)))
			}
			for i := range 8 {
				objects = append(objects, shop.Pod(i, tc.edit))
			}
			b := makeBench(t, tc.server, objects...)
			for range 5 {
				b.mustTake(settled)
			}
			b.mustTake(time.Second) // a group whose release was refused rests, and says so
			released, placed, conditions := 0, 0, b.heldConditions()
			for i := range 8 {
				p := b.pod(i)
				if gate.Placed(p) {
					placed++
				}
				if !gate.Gated(p) {
					released++
					continue
				}
				if message := conditions[p.Name].Message; !strings.Contains(message, tc.why) || p.Status.NominatedNodeName != "" {
					t.Errorf("held pod %d says %q and is nominated for %q, want %q and no node", i, message, p.Status.NominatedNodeName, tc.why)
				}
			}
			if released != tc.released || placed != tc.placed {
				t.Errorf("%d pods are released, %d of them to a node; want %d and %d", released, placed, tc.released, tc.placed)
			}
		})
	}
}

// Three units are left, and the first pull is booked at two. A slow cycle learns at once that the pull is over, and that the image
// has one manifest. The other two units then pay for two more nodes.
func TestAPullThatEndsDuringASlowCycleGetsItsTruePrice(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(0)
	budget.Spec.Limit = nil
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), readyNode("a"), readyNode("b"), readyNode("c"), readyNode("d"))
	b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 3, HasLimit: true, Remaining: 3, HasRemaining: true, Window: time.Hour}}
	for range 3 {
		b.mustTake(10 * time.Second)
	}
	for i := range 8 {
		if err := b.client.Create(t.Context(), shop.Pod(i, func(p *corev1.Pod) { p.CreationTimestamp.Time = b.clock.Now() })); err != nil {
			t.Fatal(err)
		}
	}
	b.see()
	b.mustTake(0)
	first := b.pod(0)
	first.Spec.NodeName = first.Status.NominatedNodeName
	first.Status.Phase = corev1.PodRunning
	first.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: first.Spec.Containers[0].Name, ImageID: "id", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
	}}
	b.cycle.feed.put(first, false)
	b.mustTake(4 * time.Second)
	pods := map[string]int{}
	for i := range 8 {
		pods[b.pod(i).Status.NominatedNodeName]++
	}
	if len(pods) != 3 || pods[""] > 0 {
		t.Errorf("pods by node: %v, want all 8 on 3 nodes", pods)
	}
}

func TestTheReleaseMarkSaysWhetherAPlacedPodIsPacked(t *testing.T) {
	t.Parallel()
	for _, unpacked := range []bool{false, true} {
		mark := releaseMark(engine.Decision{ID: "d", At: shop.Start}, engine.Release{Unpacked: unpacked}, 1)
		mark.Nominated = true
		p := shop.Pod(0, func(p *corev1.Pod) { p.Annotations = map[string]string{v1alpha1.AnnotationRelease: mark.String()} })
		if !gate.Placed(p) || gate.Packed(p) == unpacked {
			t.Errorf("with the mark %s, the pod is placed: %t, and packed: %t", mark, gate.Placed(p), gate.Packed(p))
		}
	}
}
