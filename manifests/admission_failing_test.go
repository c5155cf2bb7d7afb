package manifests_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

func podOfFailingHold() *corev1.Pod {
	pod := shop.OutdatedPod(shop.StatefulSet(), 0, "a")
	gate.Keep(pod, v1alpha1.DeletionMark{Revision: "r", Since: shop.Start, State: v1alpha1.DeletionFailing}, shop.Start, "Failing: -")
	gate.KeepByPolicy(pod)
	return pod
}

func TestTheAPIServerKeepsOnlyARunningPodOfAFailingHoldFromItsController(t *testing.T) {
	t.Parallel()
	const system = "system:serviceaccount:kube-system:"
	all := policies(t)
	for name, tc := range map[string]struct {
		change func(*request, *corev1.Pod)
		denied bool
	}{
		"a StatefulSet":                      {func(*request, *corev1.Pod) {}, true},
		"a DaemonSet":                        {func(r *request, _ *corev1.Pod) { r.user = system + "daemon-set-controller" }, true},
		"a ReplicaSet":                       {func(r *request, _ *corev1.Pod) { r.user = system + "replicaset-controller" }, true},
		"a pod that is unready":              {func(_ *request, p *corev1.Pod) { p.Status.Conditions = nil }, true},
		"a person":                           {change: func(r *request, _ *corev1.Pod) { r.user = "alice" }},
		"the garbage collector":              {change: func(r *request, _ *corev1.Pod) { r.user = system + "generic-garbage-collector" }},
		"any controller":                     {change: func(r *request, _ *corev1.Pod) { r.user = "system:kube-controller-manager" }},
		"a pod that has failed":              {change: func(_ *request, p *corev1.Pod) { p.Status.Phase = corev1.PodFailed }},
		"a terminating pod":                  {change: func(_ *request, p *corev1.Pod) { p.DeletionTimestamp = new(metav1.NewTime(shop.Start)) }},
		"a hold with a deadline":             {change: func(_ *request, p *corev1.Pod) { delete(p.Labels, v1alpha1.LabelFailing) }},
		"an older plugin has ended the hold": {change: func(_ *request, p *corev1.Pod) { delete(p.Labels, v1alpha1.LabelHeld) }},
		"the namespace has opted out":        {change: func(r *request, _ *corev1.Pod) { r.optedIn = false }},
		"Pace's namespace is gone":           {change: func(r *request, _ *corev1.Pod) { r.removed = true }},
	} {
		pod := podOfFailingHold()
		r := request{user: system + "statefulset-controller", optedIn: true, next: pod, deletes: true}
		tc.change(&r, pod)
		if messages := denials(t, all, r); len(messages) > 0 != tc.denied {
			t.Errorf("%s: denials %q, want one: %t", name, messages, tc.denied)
		}
	}
}

func TestOnlyTheControllerAddsTheLabelOfAFailingHold(t *testing.T) {
	t.Parallel()
	all := policies(t)
	failing := podOfFailingHold()
	kept, freed := failing.DeepCopy(), failing.DeepCopy()
	delete(kept.Labels, v1alpha1.LabelFailing)
	gate.Unkeep(freed)
	for name, tc := range map[string]struct {
		request request
		denied  bool
	}{
		"the controller adds it":         {request: request{user: controllerUser, optedIn: true, old: kept, next: failing}},
		"it does so through the status":  {request: request{user: controllerUser, optedIn: true, subresource: "status", old: kept, next: failing}},
		"the failsafe removes it":        {request: request{user: failsafeUser, old: failing, next: freed}},
		"the failsafe adds it":           {request{user: failsafeUser, optedIn: true, old: kept, next: failing}, true},
		"the namespace has not opted in": {request{user: controllerUser, subresource: "status", old: kept, next: failing}, true},
	} {
		if messages := denials(t, all, tc.request); len(messages) > 0 != tc.denied {
			t.Errorf("%s: denials %q, want one: %t", name, messages, tc.denied)
		}
	}
}
