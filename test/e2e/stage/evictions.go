//go:build linux

package stage

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// EvictedAt returns when the Eviction API took a pod, to the second, or zero.
func EvictedAt(p *corev1.Pod) time.Time {
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue && c.Reason == "EvictionByEvictionAPI" {
			return c.LastTransitionTime.Time
		}
	}
	return time.Time{}
}

// EvictsPodThatRan reports whether an update of a pod is its eviction, after its main container has run. That container is the first
// in all pods of the tests. The state before the update counts, because a kubelet may still start a pod that is already evicted.
func EvictsPodThatRan(before, after *corev1.Pod) bool {
	if !EvictedAt(before).IsZero() || EvictedAt(after).IsZero() {
		return false
	}
	return slices.ContainsFunc(before.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.Name == before.Spec.Containers[0].Name && (hasBegun(s.State) || hasBegun(s.LastTerminationState))
	})
}

func hasBegun(s corev1.ContainerState) bool {
	return s.Running != nil || s.Terminated != nil && !s.Terminated.StartedAt.IsZero()
}
