package workload

import (
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// IndexIn returns the ordinal of a pod, counted from the first of its StatefulSet. It returns false if that wants no such pod.
func IndexIn(s *appsv1.StatefulSet, pod *corev1.Pod) (index int, isWanted bool) {
	ordinal, err := strconv.Atoi(strings.TrimPrefix(pod.Name, s.Name+"-"))
	index = ordinal - int(ptr.Deref(s.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start)
	return index, err == nil && index >= 0 && index < int(ptr.Deref(s.Spec.Replicas, 1))
}

// InUpdatedRange reports whether a StatefulSet would create a pod from its newest template. Below the partition, it does not.
func InUpdatedRange(s *appsv1.StatefulSet, pod *corev1.Pod) bool {
	index, isWanted := IndexIn(s, pod)
	rolling := ptr.Deref(s.Spec.UpdateStrategy.RollingUpdate, appsv1.RollingUpdateStatefulSetStrategy{})
	return isWanted && index >= int(ptr.Deref(rolling.Partition, 0))
}

// UpdatesOrdinal reports whether a StatefulSet replaces a pod that it deletes. It deletes a Ready pod either for that, or because the
// ordinal is no longer wanted. The revisions in its status do not tell, since it writes them after the deletion.
func UpdatesOrdinal(s *appsv1.StatefulSet, pod *corev1.Pod) bool {
	_, isWanted := IndexIn(s, pod)
	isCurrent := s.Status.ObservedGeneration >= s.Generation && pod.Labels[appsv1.StatefulSetRevisionLabel] == s.Status.UpdateRevision
	return isWanted && !isCurrent
}

// HasLeftRevision reports whether a rolling StatefulSet would create no pod of this one's revision any more. Below a partition, it
// still uses the revision from before the rollout.
func HasLeftRevision(s *appsv1.StatefulSet, pod *corev1.Pod) bool {
	revision := pod.Labels[appsv1.StatefulSetRevisionLabel]
	if UpdatesOnDelete(s) || s.Status.ObservedGeneration < s.Generation || s.Status.UpdateRevision == "" || revision == "" {
		return false
	}
	// So it does for the lower ordinals if the strategy has no rollingUpdate (newVersionedStatefulSetPod of Kubernetes).
	rolling := s.Spec.UpdateStrategy.RollingUpdate
	usesCurrent := rolling == nil || ptr.Deref(rolling.Partition, 0) > 0
	return revision != s.Status.UpdateRevision && (revision != s.Status.CurrentRevision || !usesCurrent)
}
