package gate

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

// A ReplicaSet awaits old pods by listing them as further owners. While it lists one, the admission policy pacer-recreate denies its
// scale-up. The garbage collector removes the reference to a pod that is gone, and that write wakes the Deployment controller. So the wait
// neither fails open nor needs a running Pace to end.

func isPod(owner metav1.OwnerReference) bool { return owner.APIVersion == "v1" && owner.Kind == "Pod" }

// AwaitedPods returns the pods that must exit before a ReplicaSet is scaled up.
func AwaitedPods(set *appsv1.ReplicaSet) sets.Set[types.UID] {
	pods := sets.New[types.UID]()
	for _, owner := range set.OwnerReferences {
		if isPod(owner) {
			pods.Insert(owner.UID)
		}
	}
	return pods
}

// Await makes a ReplicaSet await these pods and no others.
func Await(set *appsv1.ReplicaSet, pods []*corev1.Pod) {
	set.OwnerReferences = slices.DeleteFunc(set.OwnerReferences, isPod)
	for _, p := range pods {
		set.OwnerReferences = append(set.OwnerReferences, metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: p.Name, UID: p.UID})
	}
}

// StopAwaiting removes one pod from those that a ReplicaSet awaits.
func StopAwaiting(set *appsv1.ReplicaSet, pod types.UID) {
	set.OwnerReferences = slices.DeleteFunc(set.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.UID == pod })
}
