package ruleset

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/gate"
)

// After a rollback, a controller may still ask to delete the kept pod, and would create the same pod a moment later. So the pod stays
// kept through that moment:
//
//   - A StatefulSet or DaemonSet retries a denied deletion, and may do so before its cache has the rollback.
//   - A Deployment has scaled its old ReplicaSet down, and scales it up again only when the new one is scaled down.
//   - A Recreate Deployment that is paused scales its old ReplicaSet up again, whose controller may still be retrying.

// RollsBack reports whether the deletion of a kept pod may be left over from a rollout that was rolled back.
func (r *Rules) RollsBack(d Deletion) bool {
	if d.Workload == nil || d.Workload.GetDeletionTimestamp() != nil || !gate.Kept(d.Pod) || !HoldsDeletions(r, d.Workload, d.Namespace) {
		return false
	}
	template, _ := workload.TemplateOf(d.Workload)
	mark, marked := gate.DeletionOf(d.Pod)
	if !marked || mark.Drains() || !r.isPartOfRollout(d) {
		return false
	}
	var own workload.SetRevision
	if i := slices.IndexFunc(d.Sets, func(set appsv1.ReplicaSet) bool { return metav1.IsControlledBy(d.Pod, &set) }); i >= 0 {
		set := &d.Sets[i]
		own = workload.SetRevision{Template: &set.Spec.Template, Live: int(set.Status.Replicas), Wanted: int(ptr.Deref(set.Spec.Replicas, 1))}
	}
	if mark.Revision == inspect.Digest(template) {
		return own.Wanted > 0 && own.Live <= own.Wanted
	}
	return MayWantBack(d.Workload, d.Pod, own)
}

// MayWantBack reports whether a workload may want a pod again that its controller is about to delete. own is the pod's ReplicaSet, if
// it has one and that is known.
func MayWantBack(object client.Object, pod *corev1.Pod, own workload.SetRevision) bool {
	switch w := object.(type) {
	case *appsv1.Deployment:
		return own.Template != nil && workload.SameTemplate(w, own.Template) && wantsAll(w, own.Live)
	case *appsv1.StatefulSet:
		return w.Status.ObservedGeneration < w.Generation && workload.UpdatesOrdinal(w, pod)
	case *appsv1.DaemonSet:
		return w.Status.ObservedGeneration < w.Generation
	}
	return false
}

// wantsAll reports whether a Deployment will keep that many pods of its current template.
func wantsAll(d *appsv1.Deployment, pods int) bool {
	return !d.Spec.Paused && pods <= int(ptr.Deref(d.Spec.Replicas, 1))
}
