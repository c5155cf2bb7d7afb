package tracking

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func TestOrdersOfPeople(t *testing.T) {
	t.Parallel()
	overrides := func(events []engine.Event) []core.PodID {
		var out []core.PodID
		for _, ev := range events {
			if ev.Override != nil {
				out = append(out, ev.Override.Pod)
			}
		}
		return out
	}
	order := func(after time.Duration) map[string]string {
		return map[string]string{v1alpha1.AnnotationOverride: v1alpha1.Order{By: "a", Reason: "b", At: kubetest.Start.Add(after)}.String()}
	}
	annotated := func(a map[string]string) func(*appsv1.Deployment) {
		return func(d *appsv1.Deployment) { d.Annotations = a }
	}
	tr := makeTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 9))
	got := overrides(tr.Deployment(kubetest.Deployment(3, false, annotated(order(5*time.Second)))))
	if diff := cmp.Diff([]core.PodID{inspect.PodID(kubetest.Pod("v1", 1))}, got); diff != "" {
		t.Errorf("order on the workload (-want +got):\n%s", diff)
	}
	if got := overrides(tr.Deployment(kubetest.Deployment(3, false, annotated(order(5*time.Second))))); len(got) != 0 {
		t.Errorf("the same order again let go %v, want none", got)
	}
	if got := overrides(tr.Pod(kubetest.Start, kubetest.Pod("v1", 2))); len(got) != 1 {
		t.Errorf("a pod older than the order, seen late, let go %v, want it", got)
	}
	own := kubetest.Pod("v1", 8, func(p *corev1.Pod) { p.Annotations[v1alpha1.AnnotationOverride] = "please" })
	if got := overrides(tr.Pod(kubetest.Start, own)); len(got) != 1 {
		t.Errorf("order on the pod let go %v, want it", got)
	}
	for _, now := range []bool{false, true} {
		tr := makeTracker(t)
		tr.Pod(kubetest.Start, kubetest.Pod("v1", 1))
		tr.Deployment(kubetest.Deployment(3, false, annotated(order(5*time.Second))))
		again := v1alpha1.Order{By: "a", Reason: "in haste", At: kubetest.Start.Add(6 * time.Second), Now: now}
		got := tr.Deployment(kubetest.Deployment(3, false, annotated(map[string]string{v1alpha1.AnnotationOverride: again.String()})))
		if hasty := slices.ContainsFunc(got, func(ev engine.Event) bool { return ev.Override != nil && ev.Override.Now }); hasty != now {
			t.Errorf("a second order, now %v: at once %v", now, hasty)
		}
	}
	paused := kubetest.Deployment(3, false, annotated(map[string]string{v1alpha1.AnnotationPaused: "now"}))
	if g := groupsOf(tr.Deployment(paused)); len(g) != 1 || !g[0].Paused {
		t.Errorf("paused workload announced %+v, want its group paused", g)
	}
}
