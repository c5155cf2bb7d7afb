package ruleset

import (
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
)

// IsPremature reports whether the controller of an outdated pod cannot want its deletion yet. It is false wherever Kubernetes does not
// guarantee an order, because a mistake would stall the rollout. readPod returns a pod of the same namespace, with its whole status.
func (d Deletion) IsPremature(readPod func(name string) (*corev1.Pod, error)) bool {
	switch w := d.Workload.(type) {
	case *appsv1.StatefulSet:
		return awaitsHigherOrdinal(w, d.Pod, readPod)
	case *appsv1.Deployment:
		return slices.ContainsFunc(d.Sets, func(set appsv1.ReplicaSet) bool { return metav1.IsControlledBy(d.Pod, &set) && wantsAllPods(&set) })
	}
	return false
}

func wantsAllPods(set *appsv1.ReplicaSet) bool {
	return set.Status.ObservedGeneration >= set.Generation && set.Status.Replicas <= ptr.Deref(set.Spec.Replicas, 1)
}

// awaitsHigherOrdinal reports whether a StatefulSet that replaces one pod at a time is still busy with the pod above this one.
func awaitsHigherOrdinal(s *appsv1.StatefulSet, pod *corev1.Pod, readPod func(name string) (*corev1.Pod, error)) bool {
	rolling := ptr.Deref(s.Spec.UpdateStrategy.RollingUpdate, appsv1.RollingUpdateStatefulSetStrategy{})
	oneAtATime := ptr.Deref(rolling.MaxUnavailable, intstr.FromInt32(1)) == intstr.FromInt32(1)
	if workload.UpdatesOnDelete(s) || !oneAtATime || s.Status.ObservedGeneration < s.Generation {
		return false
	}
	index, _ := workload.IndexIn(s, pod)
	if index+1 >= int(ptr.Deref(s.Spec.Replicas, 1)) {
		return false
	}
	first := int(ptr.Deref(s.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start)
	higher, err := readPod(s.Name + "-" + strconv.Itoa(first+index+1))
	if err != nil {
		return apierrors.IsNotFound(err)
	}
	return workload.UpdatesOrdinal(s, higher) || higher.DeletionTimestamp != nil || !inspect.UnreadySince(higher).IsZero()
}
