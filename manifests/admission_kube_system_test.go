package manifests_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

func TestThePermissionForKubeSystemAddsOnlyMarksAndPrePulls(t *testing.T) {
	t.Parallel()
	marks := func(owner client.Object, user string, optedIn bool) request {
		old := shop.OutdatedPod(owner, 0, "a")
		old.Namespace = metav1.NamespaceSystem
		next := old.DeepCopy()
		gate.Keep(next, v1alpha1.DeletionMark{Revision: "v2", Since: shop.Start}, shop.Start, "Queued: -")
		return request{user: user, optedIn: optedIn, old: old, next: next}
	}
	agent := marks(shop.DaemonSet(), controllerUser, true)
	kept := agent.old.(*corev1.Pod)
	prePull := func(edit func(*corev1.PodSpec)) request {
		pod := ruleset.PreviewRequest{Kept: kept}.PrePullPod(&kept.Spec)
		edit(&pod.Spec)
		return request{user: controllerUser, optedIn: true, next: pod}
	}
	byDefault, permitting := policies(t), policies(t, "kubeSystem")
	for name, tc := range map[string]struct {
		request request
		added   bool
	}{
		"the mark on a DaemonSet's pod":   {agent, true},
		"a pre-pull pod":                  {prePull(func(*corev1.PodSpec) {}), true},
		"the mark without the label":      {marks(shop.DaemonSet(), controllerUser, false), false},
		"the mark by the failsafe":        {marks(shop.DaemonSet(), failsafeUser, true), false},
		"the mark on a StatefulSet's pod": {marks(shop.StatefulSet(), controllerUser, true), false},
		"the node's network":              {prePull(func(s *corev1.PodSpec) { s.HostNetwork = true }), false},
		"a system priority":               {prePull(func(s *corev1.PodSpec) { s.PriorityClassName = "system-node-critical" }), false},
		"an eviction":                     {request{user: controllerUser, optedIn: true, subresource: "eviction", next: kept}, false},
	} {
		if len(denials(t, byDefault, tc.request)) == 0 {
			t.Errorf("%s is permitted by default", name)
		}
		if said := denials(t, permitting, tc.request); (len(said) == 0) != tc.added {
			t.Errorf("%s: with the permission, the denials are %q", name, said)
		}
	}
}
