package deletions

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// parentOf returns false if a workload has no owner, or if its operator deletes each pod itself and so repeats its own checks.
func parentOf(object client.Object) (parent, bool) {
	if object == nil || len(object.GetOwnerReferences()) == 0 || workload.UpdatesOnDelete(object) {
		return parent{}, false
	}
	ref := cmp.Or(metav1.GetControllerOfNoCopy(object), &object.GetOwnerReferences()[0])
	return parent{namespace: object.GetNamespace(), uid: ref.UID}, true
}

// listRestartingSiblings returns the workloads that are restarting, and have the same owner as one that has been held since some time.
func (t *Tracker) listRestartingSiblings(held workload.Owner, since time.Time) (siblings []pullfirst.Sibling) {
	own, hasParent := parentOf(t.cluster.Workload(held).Object)
	if !hasParent {
		return nil
	}
	for _, other := range t.childrenOf(own) {
		var s pullfirst.Sibling
		if rollout := t.rollouts[heldKey{Owner: other}]; rollout != nil {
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

// takesTurns reports whether the deletions of a workload may have to wait for another workload of its owner. Only a hold can do that.
func (t *Tracker) takesTurns(key heldKey) bool {
	own, hasParent := parentOf(t.cluster.Workload(key.Owner).Object)
	if !hasParent || t.rollouts[key].ahead.replacement == nil {
		return false
	}
	children := t.childrenOf(own)
	return len(children) > 1 && slices.ContainsFunc(children, func(child workload.Owner) bool {
		rollout := t.rollouts[heldKey{Owner: child}]
		return rollout != nil && rollout.late
	})
}

func (t *Tracker) childrenOf(p parent) []workload.Owner {
	if t.byParent == nil {
		t.byParent = map[parent][]workload.Owner{}
		for owner := range t.cluster.Workloads() {
			if its, hasParent := parentOf(t.cluster.Workload(owner).Object); hasParent {
				t.byParent[its] = append(t.byParent[its], owner)
			}
		}
	}
	return t.byParent[p]
}

// hasReleasedPod includes a release of this reconcile, whose mark is not written yet.
func (t *Tracker) hasReleasedPod(owner workload.Owner) bool {
	key := heldKey{Owner: owner}
	for id, p := range t.marked[key] {
		d := t.rollouts[key].deletions[id]
		if p.mark.State == v1alpha1.DeletionReleased || d != nil && !d.isHeld() {
			return true
		}
	}
	return false
}

// isAvailable also counts the pods, because the status of a workload may still include one that is gone.
func (t *Tracker) isAvailable(owner workload.Owner) bool {
	pods := workload.CountsOf(t.cluster.Workload(owner).Object)
	return pods.Available >= pods.Wanted && len(t.runningPods(owner)) >= int(pods.Wanted)
}
