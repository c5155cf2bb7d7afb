package deletions

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// NewTracker returns a tracker that knows no hold.
func NewTracker(cluster Cluster, queue Queue) *Tracker {
	return &Tracker{
		cluster:      cluster,
		queue:        queue,
		marked:       inspect.Index[heldKey, core.PodID, *markedPod]{},
		keyOf:        map[core.PodID]heldKey{},
		prePullPods:  inspect.Index[core.PodID, core.PodID, packed.Ref]{},
		keptFor:      map[core.PodID]core.PodID{},
		pulled:       inspect.Index[workload.Owner, core.PodID, *markedPod]{},
		pulledOwner:  map[core.PodID]workload.Owner{},
		aheadPods:    map[core.PodID]packed.Ref{},
		gated:        inspect.Index[workload.Owner, core.PodID, bool]{},
		gatedOwner:   map[core.PodID]workload.Owner{},
		awaiting:     map[workload.Owner]bool{},
		rollouts:     map[heldKey]*heldRollout{},
		previews:     map[ruleset.ReplacementKey]*trackedReplacement{},
		onDeleteSets: map[workload.Owner]*onDeleteSet{},
		waitingNodes: map[core.NodeID]*waitingNode{},
		wakes:        map[workload.Owner]*wakeSchedule{},
	}
}

// Advance takes every hold one step further. Call it once per reconcile, before the engine decides.
func (t *Tracker) Advance(now time.Time) Result {
	out := Result{Held: map[v1alpha1.DeletionState]int{}}
	t.startedAt = cmp.Or(t.startedAt, now)
	t.byParent = nil
	t.advanceRollouts(now, &out)
	t.advanceOnDeleteSets(now, &out)
	t.advanceDrains(now, &out)
	t.forgetUnwantedPreviews()
	out.Spent = append(t.listSpentPods(), t.listSpentAheadPods()...)
	t.advanceReplacements(now, &out)
	t.wakeReplicaSets(now, &out)
	return out
}

// ObserveAccounts records the accounts as a decision has left them.
func (t *Tracker) ObserveAccounts(accounts []engine.View) { t.accounts = accounts }

// ObservePod records a pod that has a mark, pulls for a kept pod or may be a replacement.
func (t *Tracker) ObservePod(ref packed.Ref) {
	id := core.PodID(ref.Key())
	t.ForgetPod(id)
	switch p := ref.Unpack(); {
	case inspect.ChecksImage(p): // the check that created it also deletes it
	case inspect.PullsAhead(p):
		t.aheadPods[id] = ref
	case inspect.PullsFirst(p):
		t.keptFor[id] = inspect.KeptPodOf(p)
		t.prePullPods.Note(inspect.KeptPodOf(p), id, ref, true)
	case p.Annotations[v1alpha1.AnnotationDeletion] != "":
		marked := markedPodOf(ref, p)
		if marked.mark.State == v1alpha1.DeletionPulled && !marked.terminating { // once it exits, it is in the way of its replacement like a released pod
			t.pulledOwner[id] = workload.OwnerOf(p)
			t.pulled.Note(t.pulledOwner[id], id, marked, true)
			return
		}
		t.keyOf[id] = heldKey{Owner: workload.OwnerOf(p), drain: marked.mark.Drains()}
		t.marked.Note(t.keyOf[id], id, marked, true)
	case gate.Gated(p):
		if owner := workload.OwnerOf(p); ruleset.IsReplacedElsewhere(p) {
			t.gatedOwner[id] = owner
			t.gated.Note(owner, id, true, true)
		}
	}
}

func markedPodOf(ref packed.Ref, p *corev1.Pod) *markedPod {
	mark, _ := gate.DeletionOf(p)
	return &markedPod{
		ref:         ref,
		mark:        mark,
		until:       gate.HoldUntil(p),
		kept:        gate.Kept(p),
		byPolicy:    gate.KeptByPolicy(p),
		terminating: p.DeletionTimestamp != nil || inspect.Finished(p),
		finished:    inspect.Finished(p),
		override:    p.Annotations[v1alpha1.AnnotationOverride],
	}
}

// ForgetPod drops a pod that is gone.
func (t *Tracker) ForgetPod(id core.PodID) {
	if key, known := t.keyOf[id]; known {
		t.marked.Note(key, id, nil, false)
		delete(t.keyOf, id)
	}
	if owner, known := t.pulledOwner[id]; known {
		t.pulled.Note(owner, id, nil, false)
		delete(t.pulledOwner, id)
	}
	delete(t.aheadPods, id)
	if kept, known := t.keptFor[id]; known {
		t.prePullPods.Note(kept, id, nil, false)
		delete(t.keptFor, id)
	}
	if owner, known := t.gatedOwner[id]; known {
		t.gated.Note(owner, id, false, false)
		delete(t.gatedOwner, id)
	}
}
