package tracking

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/internal/kube/kubetest"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

func controlledBy(kind string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: kind, Name: "owner", Controller: new(true)}}
	}
}

func withoutOwner(p *corev1.Pod) { p.OwnerReferences = nil }

func TestADeploymentCanSpareAPodOnlyIfAllAreAvailable(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		available int32
		pods      int
		want      bool
	}{
		"all are available":                 {available: 3, pods: 3, want: true},
		"one is within minReadySeconds":     {available: 2, pods: 3},
		"the status counts a pod that left": {available: 3, pods: 2},
	} {
		tracker := makeTracker(t)
		set := kubetest.ReplicaSet("v1", 1, 3, 3, 0)
		set.Spec.MinReadySeconds = 90
		set.Status.AvailableReplicas = tc.available
		tracker.ReplicaSet(set)
		for i := range tc.pods {
			tracker.Pod(kubetest.Start, kubetest.Pod("v1", i, kubetest.Running("n1")))
		}
		if got := groupsOf(tracker.World().Events)[0].Owner.Settled; got != tc.want {
			t.Errorf("%s: settled is %t, want %t", name, got, tc.want)
		}
	}
}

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
	if follow == nil || follow.Transient || !follow.Lasting {
		t.Errorf("placement is %+v, want that of a service that cannot be spread again", follow)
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
