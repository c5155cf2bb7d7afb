package tracking

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
)

// siblingTracker finds the workloads that have the same owner as a held one, and are restarting.
type siblingTracker struct {
	groups    *groupState
	workloads *workloadState
	deletions *deletionState

	// startedAt is the time of the first reconcile. An earlier leader may have released any deletion just before.
	startedAt time.Time
	// byParent is built at most once in a reconcile, and only if a workload with an owner is held.
	byParent map[parent][]workload.Owner
}

// parent is the object that owns a workload, such as an operator's custom resource. Anybody can write an owner reference, so workloads
// in different namespaces never have the same parent.
type parent struct {
	namespace string
	uid       types.UID
}

// parentOf returns false if a workload has no owner, or if its operator deletes each pod itself and so repeats its own checks.
func parentOf(object client.Object) (parent, bool) {
	if object == nil || len(object.GetOwnerReferences()) == 0 || workload.UpdatesOnDelete(object) {
		return parent{}, false
	}
	ref := cmp.Or(metav1.GetControllerOfNoCopy(object), &object.GetOwnerReferences()[0])
	return parent{namespace: object.GetNamespace(), uid: ref.UID}, true
}

// beginReconcile drops what may have changed since the last one.
func (t *siblingTracker) beginReconcile(now time.Time) {
	t.startedAt = cmp.Or(t.startedAt, now)
	t.byParent = nil
}

// restarting returns the siblings of a workload that has been held since some time.
func (t *siblingTracker) restarting(held workload.Owner, since time.Time) (siblings []pullfirst.Sibling) {
	own, hasParent := parentOf(t.workloads.knownWorkload(held).object())
	if !hasParent {
		return nil
	}
	for _, other := range t.childrenOf(own) {
		var s pullfirst.Sibling
		if rollout := t.deletions.rollouts[heldKey{Owner: other}]; rollout != nil {
			s = pullfirst.Sibling{ReleasedAt: rollout.releasedAt, Late: rollout.late}
		}
		if since.Before(t.startedAt) {
			s.ReleasedAt = quota.Later(s.ReleasedAt, t.startedAt)
		}
		if other != held && !s.ReleasedAt.IsZero() && (t.hasReleasedPod(other) || !t.isAvailable(other)) {
			siblings = append(siblings, s)
		}
	}
	return siblings
}

func (t *siblingTracker) childrenOf(p parent) []workload.Owner {
	if t.byParent == nil {
		t.byParent = map[parent][]workload.Owner{}
		for owner, w := range t.workloads.byOwner {
			if its, hasParent := parentOf(w.object()); hasParent {
				t.byParent[its] = append(t.byParent[its], owner)
			}
		}
	}
	return t.byParent[p]
}

// hasReleasedPod includes a release of this reconcile, whose mark is not written yet.
func (t *siblingTracker) hasReleasedPod(owner workload.Owner) bool {
	key := heldKey{Owner: owner}
	for id, p := range t.deletions.marked[key] {
		d := t.deletions.rollouts[key].deletions[id]
		if p.mark.State == v1alpha1.DeletionReleased || d != nil && !d.isHeld() {
			return true
		}
	}
	return false
}

// isAvailable also counts the pods, because the status of a workload may still include one that is gone.
func (t *siblingTracker) isAvailable(owner workload.Owner) bool {
	pods := workload.CountsOf(t.workloads.knownWorkload(owner).object())
	return pods.Available >= pods.Wanted && len(t.groups.runningPods(owner)) >= int(pods.Wanted)
}
