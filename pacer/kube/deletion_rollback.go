package kube

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/gate"
)

// A Deployment scales its old ReplicaSet down before a deletion is held. After a rollback it scales that ReplicaSet up again, but
// only when the new one is scaled down. Until then, the ReplicaSet still asks to delete the kept pod, and would create the same pod
// a moment later. So the pod stays kept through that moment.

// RollsBack reports whether the deletion of a kept pod is left over from a rollout that was rolled back.
func (r *Rules) RollsBack(d Deletion) bool {
	deployment, isDeployment := d.Workload.(*appsv1.Deployment)
	if !isDeployment || deployment.DeletionTimestamp != nil || !gate.Kept(d.Pod) || !r.pullsFirst(deployment, d.Namespace) {
		return false
	}
	if mark, marked := gate.DeletionOf(d.Pod); !marked || mark.Revision == Digest(&deployment.Spec.Template) {
		return false
	}
	return slices.ContainsFunc(d.Sets, func(set appsv1.ReplicaSet) bool {
		return metav1.IsControlledBy(d.Pod, &set) && SameTemplate(deployment, &set.Spec.Template) && wantsAll(deployment, int(set.Status.Replicas))
	})
}

// wantsAll reports whether a Deployment will keep that many pods of its current template.
func wantsAll(d *appsv1.Deployment, pods int) bool {
	return !d.Spec.Paused && pods <= int(ptr.Deref(d.Spec.Replicas, 1))
}
