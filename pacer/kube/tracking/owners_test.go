package tracking

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

func controlledBy(kind string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: kind, Name: "owner", Controller: new(true)}}
	}
}

func withoutOwner(p *corev1.Pod) { p.OwnerReferences = nil }

func TestAnAdoptedPodJoinsItsWorkload(t *testing.T) {
	t.Parallel()
	tracker := makeTracker(t)
	tracker.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1"), withoutOwner))
	tracker.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1")))
	if groups := groupsOf(tracker.World().Events); len(groups) != 1 || groups[0].Workload != "Deployment/shop/web" {
		t.Errorf("the groups are %+v, want one of the Deployment", groups)
	}
}

func TestAReplicationControllerIsNotPackedLikeAJob(t *testing.T) {
	t.Parallel()
	follow := groupsOf(makeTracker(t).Pod(kubetest.Start, kubetest.Pod("v1", 1, controlledBy("ReplicationController"))))[0].Follow
	if follow == nil || follow.Transient {
		t.Errorf("placement is %+v, want that of a service", follow)
	}
}

func TestAPodThatAnotherPodControlsIsNotHeld(t *testing.T) {
	t.Parallel()
	rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default"))
	for want, owner := range map[bool]func(*corev1.Pod){true: withoutOwner, false: controlledBy("Pod")} {
		pod := kubetest.Pod("v1", 1, kubetest.Ungated, owner)
		if got := rules.Judge(ruleset.Case{Pod: pod, Namespace: kubetest.Namespace("shop")}); got.Hold != want {
			t.Errorf("owners %v: %+v, want a hold: %t", pod.OwnerReferences, got, want)
		}
	}
}
