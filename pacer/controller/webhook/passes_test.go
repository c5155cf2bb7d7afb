package webhook

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// makeFar returns a webhook for Deployment shop/web with four pods, and an account with that much headroom.
func makeFar(t *testing.T, headroom int64, objects ...client.Object) *Webhook {
	t.Helper()
	w := makeWebhook(t, append(objects, shop.Namespace(nil), shop.ReplicaSet("v1", 2), shop.ReplicaSet("v0", 1, shop.Serving))...)
	w.LastCycle = func() time.Time { return time.Time{} }
	budget := shop.Budget(5)
	budget.Status.Accounts = []v1alpha1.AccountStatus{{Account: "docker.io/anonymous", Headroom: headroom}}
	w.see(context.Background(), budget, budget)
	return w
}

// answers returns how many new pods wait, and how many start for which reason.
func answers(t *testing.T, w *Webhook, pods int) map[core.Reason]int {
	t.Helper()
	counts := map[core.Reason]int{}
	w.Admitted = func(v ruleset.Verdict) {
		if v.Hold {
			v.Reason = core.WaitingForBudget
		}
		counts[v.Reason]++
	}
	for range pods {
		pod := admitted(t, w, sent(nil), false)
		_, gated := pod["spec"].(map[string]any)["schedulingGates"]
		_, released := pod["metadata"].(map[string]any)["annotations"].(map[string]any)[v1alpha1.AnnotationRelease]
		if gated && released {
			t.Fatal("the pod has a gate, and is marked as released")
		}
	}
	return counts
}

// TestPodsStartWithoutACycleWhileTheLimitIsFar: Deployment web has four pods of one image, so it may cost 8 units.
func TestPodsStartWithoutACycleWhileTheLimitIsFar(t *testing.T) {
	t.Parallel()
	paused := shop.Deployment()
	paused.Annotations = map[string]string{v1alpha1.AnnotationPaused: "{}"}
	cases := map[string]struct {
		headroom int64
		web      client.Object
		edit     func(*testing.T, *Webhook)
		want     map[core.Reason]int
	}{
		"far":                       {headroom: 1000, want: map[core.Reason]int{core.Budget: 4}},
		"near":                      {headroom: 0, want: map[core.Reason]int{core.WaitingForBudget: 4}},
		"too near for all four":     {headroom: 7, want: map[core.Reason]int{core.WaitingForBudget: 4}},
		"a user paused it":          {headroom: 1000, web: paused, want: map[core.Reason]int{core.WaitingForBudget: 4}},
		"the controller is silent":  {headroom: 1000, edit: func(_ *testing.T, w *Webhook) { w.ControllerRuns = func() bool { return false } }, want: map[core.Reason]int{core.FailOpen: 4}},
		"a pod of it fails to pull": {headroom: 1000, edit: failing, want: map[core.Reason]int{core.WaitingForBudget: 4}},
		"near, all nodes have it":   {edit: func(_ *testing.T, w *Webhook) { lists(w, "a", "b") }, want: map[core.Reason]int{core.Warm: 2, core.WaitingForBudget: 2}},
		"near, one node has it":     {edit: func(_ *testing.T, w *Webhook) { lists(w, "a") }, want: map[core.Reason]int{core.WaitingForBudget: 4}},
		"waves": {headroom: 1000, want: map[core.Reason]int{core.WaitingForBudget: 4}, edit: func(t *testing.T, w *Webhook) {
			policy := shop.Policy()
			policy.Spec.Waves = &v1alpha1.Waves{Size: 1}
			w.rule(t, shop.Budget(5), policy)
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			web := tc.web
			if web == nil {
				web = shop.Deployment()
			}
			w := makeFar(t, tc.headroom, web)
			if tc.edit != nil {
				tc.edit(t, w)
			}
			if diff := cmp.Diff(tc.want, answers(t, w, 4)); diff != "" {
				t.Errorf("answers (-want +got):\n%s", diff)
			}
		})
	}
}

// failing shows the webhook a pod of the same ReplicaSet whose image cannot be pulled.
func failing(_ *testing.T, w *Webhook) {
	pod := shop.Pod(1)
	pod.OwnerReferences[0].UID = "1"
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}}}
	w.see(context.Background(), nil, pod)
}

// A pod without a grace period is gone before its successor is created.
func TestTheSuccessorOfARefusedPodGetsTheGate(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]core.Reason{"manifest unknown": core.WaitingForBudget, "no space left on device": core.Budget} {
		w := makeFar(t, 1000, shop.Deployment())
		pod := shop.Pod(1)
		pod.OwnerReferences[0].UID = "1"
		waiting := &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: message}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, State: corev1.ContainerState{Waiting: waiting}}}
		w.see(context.Background(), nil, pod)
		w.see(context.Background(), pod, nil)
		if got := answers(t, w, 1); got[want] != 1 {
			t.Errorf("after %q, the answers are %v, want %s", message, got, want)
		}
	}
}

// lists gives nodes the image of web, and both nodes capacity for a pod. No autoscaler adds others.
func lists(w *Webhook, nodes ...string) {
	for _, name := range []string{"a", "b"} {
		node := shop.Node(name)
		node.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1")}
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		for _, has := range nodes {
			if has == name {
				node.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:1"}}}
			}
		}
		w.fleet.Node(node)
	}
	w.adds.Store(&estimate.Additions{})
}

// TestBooksMakeCapacityForMore: 8 units may go, and four pods take them. Ten seconds after these a sign of life shows that
// the books have them.
func TestBooksMakeCapacityForMore(t *testing.T) {
	t.Parallel()
	w := makeFar(t, 8, shop.Deployment())
	if diff := cmp.Diff(map[core.Reason]int{core.Budget: 1, core.WaitingForBudget: 3}, answers(t, w, 4)); diff != "" {
		t.Fatalf("four pods at once, none of them seen yet (-want +got):\n%s", diff)
	}
	w.LastCycle = func() time.Time { return shop.Start.Add(9 * time.Second) }
	if diff := cmp.Diff(map[core.Reason]int{core.WaitingForBudget: 1}, answers(t, w, 1)); diff != "" {
		t.Errorf("nine seconds later (-want +got):\n%s", diff)
	}
	w.LastCycle = func() time.Time { return shop.Start.Add(10 * time.Second) }
	if diff := cmp.Diff(map[core.Reason]int{core.Budget: 1}, answers(t, w, 1)); diff != "" {
		t.Errorf("ten seconds later (-want +got):\n%s", diff)
	}
}
