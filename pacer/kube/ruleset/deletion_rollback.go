package ruleset

import (
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// After a rollback, a controller may still ask to delete the kept pod, and would create the same pod a moment later. So the pod stays
// kept through that moment:
//
//   - A StatefulSet or DaemonSet retries a denied deletion, and may do so before its cache has the rollback.
//   - A Deployment has scaled its old ReplicaSet down, and scales it up again only when the new one is scaled down.
//   - A Recreate Deployment that is paused before it has its new ReplicaSet scales its old ReplicaSet up again, whose controller may still be retrying.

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
	if set := d.ownSet(); set != nil {
		own = workload.SetRevision{Template: &set.Spec.Template, Live: int(set.Status.Replicas), Wanted: int(ptr.Deref(set.Spec.Replicas, 1))}
	}
	if mark.Revision == inspect.Digest(template) {
		return own.Wanted > 0 && own.Live <= own.Wanted
	}
	w, _ := workload.As[workload.Rolling](d.Workload) // only for such a workload are deletions held
	return w.MayRetainPod(d.Pod, own)
}
