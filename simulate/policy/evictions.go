package policy

import (
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// This file says which pods the controller may evict, as pacer/kube does for real pods.

// replaceable reports whether a pod that waits for an image may be evicted. None of its containers may have run.
func (f *feed) replaceable(id model.PodID) bool {
	pod := f.world.Pod(id)
	return f.mayEvict(pod) && pod.Phase == model.PodBinding && pod.Pulled == 0
}

// rebalanceable reports whether a running pod may be evicted to spread its workload. All other replicas must be Ready.
func (f *feed) rebalanceable(id model.PodID) bool {
	pod := f.world.Pod(id)
	if !f.mayEvict(pod) || f.isProtected(pod) {
		return false
	}
	w := f.world.Workload(pod.Workload)
	return !w.Rolling && w.Replicas >= 2 && f.world.Ready(pod.Workload, pod.Revision) >= w.Replicas
}

// mayEvict has the conditions of all evictions. A Job would count an eviction as a failure. Pods without a workload
// are pre-pulls, which nobody replaces, or belong to the DaemonSets of a node pool, which stand for those in kube-system.
func (f *feed) mayEvict(pod model.Pod) bool {
	if !f.enforce || pod.Workload == model.None || pod.Phase == model.PodDeleted {
		return false
	}
	w := &f.spec.Workloads[pod.Workload]
	return w.Kind != scenario.Job && !isSystem(w)
}

const systemNamespace = "kube-system"

// isSystem reports whether a workload is in a system namespace, or has the class of the system PriorityClasses.
func isSystem(w *scenario.Workload) bool {
	return w.Namespace == systemNamespace || w.Namespace == v1alpha1.Namespace || w.Class.Core() == core.ClassNodeCritical
}

// isProtected reports whether a pod has work or data to lose. A pod that never ran has neither.
func (f *feed) isProtected(pod model.Pod) bool {
	w := &f.spec.Workloads[pod.Workload]
	return (w.LocalStorage || w.DoNotDisrupt) && pod.Pulled > 0
}
