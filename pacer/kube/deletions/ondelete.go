package deletions

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// The outdated pods of OnDelete StatefulSets are marked before their operator asks to delete them. Pace cannot wake an
// operator, and some retry only after minutes, so each denial that this saves counts.

// ObserveSet records a [workload.Set], which is nil if it is gone.
func (t *Tracker) ObserveSet(owner workload.Owner, object client.Object) {
	known := t.onDeleteSets[owner]
	switch set, isOrdered := workload.As[workload.Ordered](object); {
	case !isOrdered || set.Order() != workload.OnDelete || object.GetDeletionTimestamp() != nil || !set.HasOutdatedPods():
		delete(t.onDeleteSets, owner)
	case known == nil || known.ordered.NewestRevision() != set.NewestRevision():
		t.onDeleteSets[owner] = &onDeleteSet{object: object, ordered: set, marked: map[core.PodID]bool{}}
	default:
		known.object = object
		known.ordered = set
	}
}

func (t *Tracker) advanceOnDeleteSets(now time.Time, out *Result) {
	for _, owner := range workload.SortedOwners(t.onDeleteSets) {
		set := t.onDeleteSets[owner]
		namespace := t.cluster.Namespace(owner.Namespace)
		switch when, mode := t.cluster.Rules().PullFirst(set.object, namespace); {
		case mode != v1alpha1.Enforce, when == v1alpha1.PullFirstNever:
			clear(set.marked)
		case !set.ordered.Counts().Observed: // the status does not tell yet which pods are outdated
		case when == v1alpha1.PullFirstAlways:
			t.markOnDeletePods(now, owner, pullfirst.Always, out)
		case len(t.marked[heldKey{Owner: owner}]) > 0:
			t.markOnDeletePods(now, owner, pullfirst.OthersHeld, out)
		}
	}
}

func (t *Tracker) markOnDeletePods(now time.Time, owner workload.Owner, risk pullfirst.Risk, out *Result) {
	set := t.onDeleteSets[owner]
	since := now.UTC().Truncate(time.Second)
	for id, p := range inspect.InOrder(t.runningPods(owner)) {
		if set.marked[id] {
			continue
		}
		pod := p.Object()
		if !metav1.IsControlledBy(pod, set.object) || !set.ordered.WillUpdate(pod) || !ruleset.MayBeKept(pod, set.object) {
			continue
		}
		next, _ := t.cluster.Rules().NextPod(set.object, t.cluster.Namespace(owner.Namespace), pod)
		if key, hasMark := t.keyOf[id]; hasMark {
			set.marked[id] = t.marked[key][id].mark.Revision == next.Revision
			continue
		}
		mark := v1alpha1.DeletionMark{Revision: next.Revision, Since: since, State: v1alpha1.DeletionQueued, Risk: string(risk)}
		out.Marks = append(out.Marks, MarkChange{Pod: pod, Mark: mark, Until: since.Add(next.MaxHold)})
	}
}
