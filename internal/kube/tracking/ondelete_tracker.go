package tracking

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
)

// onDeleteTracker marks the outdated pods of OnDelete StatefulSets before their operator asks to delete them. Pace cannot wake an
// operator, and some retry only after minutes, so each denial that this saves counts.
type onDeleteTracker struct {
	pods      *podState
	groups    *groupState
	policies  *policyState
	deletions *deletionState

	sets map[workload.Owner]*onDeleteSet
}

// onDeleteSet is such a StatefulSet while it has outdated pods.
type onDeleteSet struct {
	object  client.Object
	ordered workload.Ordered
	// marked has the pods that have had a mark for the revision. If nobody deletes them, they do not pull again every hour.
	marked map[core.PodID]bool
}

// see takes in a set, which is nil if it is gone.
func (t *onDeleteTracker) see(owner workload.Owner, object client.Object) {
	known := t.sets[owner]
	switch set, isOrdered := workload.As[workload.Ordered](object); {
	case !isOrdered || set.Order() != workload.OnDelete || object.GetDeletionTimestamp() != nil || !set.HasOutdatedPods():
		delete(t.sets, owner)
	case known == nil || known.ordered.NewestRevision() != set.NewestRevision():
		t.sets[owner] = &onDeleteSet{object: object, ordered: set, marked: map[core.PodID]bool{}}
	default:
		known.object = object
		known.ordered = set
	}
}

// advance implements [Tracker.Deletions].
func (t *onDeleteTracker) advance(now time.Time, out *Deletions) {
	for _, owner := range sortedOwners(t.sets) {
		set := t.sets[owner]
		namespace := t.pods.namespace(owner.Namespace).object
		switch when, mode := t.policies.rules.PullFirst(set.object, namespace); {
		case mode != v1alpha1.Enforce, when == v1alpha1.PullFirstNever:
			clear(set.marked)
		case !set.ordered.Counts().Observed: // the status does not tell yet which pods are outdated
		case when == v1alpha1.PullFirstAlways:
			t.markOutdated(now, owner, pullfirst.Always, out)
		case len(t.deletions.marked[heldKey{Owner: owner}]) > 0:
			t.markOutdated(now, owner, pullfirst.OthersHeld, out)
		}
	}
}

func (t *onDeleteTracker) markOutdated(now time.Time, owner workload.Owner, risk pullfirst.Risk, out *Deletions) {
	set := t.sets[owner]
	since := now.UTC().Truncate(time.Second)
	for id, p := range inOrder(t.groups.runningPods(owner)) {
		if set.marked[id] {
			continue
		}
		pod := p.object()
		if !metav1.IsControlledBy(pod, set.object) || !set.ordered.WillUpdate(pod) || !ruleset.MayBeKept(pod, set.object) {
			continue
		}
		next, _ := t.policies.rules.NextPod(set.object, t.pods.namespace(owner.Namespace).object, pod)
		if key, hasMark := t.deletions.keyOf[id]; hasMark {
			set.marked[id] = t.deletions.marked[key][id].mark.Revision == next.Revision
			continue
		}
		mark := v1alpha1.DeletionMark{Revision: next.Revision, Since: since, State: v1alpha1.DeletionQueued, Risk: string(risk)}
		out.Marks = append(out.Marks, MarkChange{Pod: pod, Mark: mark, Until: since.Add(next.MaxHold)})
	}
}
