package deletions

import (
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// surplusGoesWithin is [releasedFor] for the surplus of a scale-down. A ReplicaSet may have turned to another pod since it asked for
// this one, and that is then released instead.
const surplusGoesWithin = 10 * time.Second

// advanceRollouts tells for each held deletion whether its rollout still wants it and what replaces the pod, and then advances its hold.
func (t *Tracker) advanceRollouts(now time.Time, out *Result) {
	for _, key := range t.listKeys(false) {
		rollout := t.rollouts[key]
		revision, digested := t.heldRevision(key.Owner, rollout)
		if revision != rollout.revision {
			for _, d := range inspect.InOrder(rollout.deletions) {
				t.cancelPrePull(d)
			}
			t.cancelAheadPulls(rollout)
			*rollout = heldRollout{revision: revision, revisedAt: now, deletions: map[core.PodID]*heldDeletion{}}
		}
		rollout.digested = digested
		t.advanceRollout(now, key, rollout, out)
		if len(rollout.deletions)+len(t.marked[key]) == 0 && now.Sub(rollout.activeAt) > releasedFor {
			t.cancelAheadPulls(rollout) // its marks go in the next reconcile
			delete(t.rollouts, key)
		}
	}
}

// heldRevision returns the revision for which deletions of a workload may be held and the object that has it, or nothing.
func (t *Tracker) heldRevision(owner workload.Owner, rollout *heldRollout) (string, client.Object) {
	w := t.cluster.Workload(owner)
	object := workload.AsRolledOut(w.Object, w.ReplicaSets)
	if object == nil || object.GetDeletionTimestamp() != nil || !ruleset.HoldsDeletions(t.cluster.Rules(), object, t.cluster.Namespace(owner.Namespace)) {
		return "", nil
	}
	template, pods := workload.TemplateOf(object)
	switch {
	case pods == 0:
		return "", nil
	case object == rollout.digested:
		return rollout.revision, object
	}
	return inspect.Digest(template), object
}

func (t *Tracker) advanceRollout(now time.Time, key heldKey, rollout *heldRollout, out *Result) {
	w := t.cluster.Workload(key.Owner)
	marked := t.marked[key]
	t.syncAheadPulls(now, rollout, out)
	var held []core.PodID
	for id, p := range inspect.InOrder(marked) {
		rollout.activeAt = now
		switch {
		case p.terminating, t.awaitsRollback(now, w, rollout, p, out):
		case !t.markApplies(now, w, rollout, p), t.hasLostImages(rollout.deletions[id]):
			out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack()})
			t.forgetHold(rollout, id)
		case t.syncDeletion(now, key, id, out):
			held = append(held, id)
		}
	}
	surplus := 0
	if len(held) > 0 {
		surplus = t.countSurplusPods(key)
		out.Rollouts = append(out.Rollouts, key.Owner)
	}
	t.updateAwaitedSince(now, key)
	rollout.endangersOthers = len(held) > 0 && t.deletesUnreadyPods(key)
	t.advanceHolds(now, key, held, surplus, out)
	t.advanceDaemonSet(now, key, out)
	t.markOutdatedPods(now, key, out)
	t.pullAhead(now, key, held, out)
}

// countSurplusPods returns [pullfirst.Rollout.Surplus], without the pods that are released already.
func (t *Tracker) countSurplusPods(key heldKey) int {
	w, isReplicated := workload.As[workload.Replicated](t.cluster.Workload(key.Owner).Object)
	if !isReplicated {
		return 0
	}
	running := map[*workload.SetState]int{}
	leaving := 0
	for id, p := range t.runningPods(key.Owner) {
		running[t.cluster.ReplicaSet(p.ReplicaSet())]++
		if d := t.rollouts[key].deletions[id]; d != nil && !d.isHeld() {
			leaving++
		}
	}
	return max(0, w.CountServingPods(running)-leaving-int(w.Counts().Wanted))
}

// syncDeletion updates the facts of a marked pod, and reports whether it still has a hold of its own.
func (t *Tracker) syncDeletion(now time.Time, key heldKey, id core.PodID, out *Result) bool {
	kept := t.cluster.Pod(id)
	if kept == nil {
		return false
	}
	w := t.cluster.Workload(key.Owner)
	rollout := t.rollouts[key]
	d := t.ensureHold(key, id)
	d.waitingDrain = t.findWaitingDrain(w, t.marked[key][id])
	rollout.overridden = rollout.overridden || ordersNow(w.Override, d.hold.Terms.Since)
	if d.isSpared() {
		return false
	}
	if d.isHeld() && d.hold.Facts.EndedAs == "" {
		request := func() ruleset.PreviewRequest {
			return ruleset.PreviewRequest{Kept: kept.Object(), Written: ruleset.DryRunPod(workload.AsRolledOut(w.Object, w.ReplicaSets), kept.Object()), Selector: workload.SelectorOf(w.Object)}
		}
		d.replacement = t.previewReplacement(now, ruleset.ReplacementKey{Owner: key.Owner, Revision: rollout.revision}, request, out)
		t.prepareNode(now, key, d, kept)
	}
	return d.isHeld()
}

// hasLostImages reports whether the node of a released deletion no longer lists the images. On a full disk, a kubelet removes unused
// images first, and a slow DaemonSet may reach the node long after its pre-pull.
func (t *Tracker) hasLostImages(d *heldDeletion) bool {
	if d == nil || d.hold.Reason() != core.Warm || d.replacement == nil {
		return false
	}
	listed := t.nodeLists(d.target.node, d.replacement.images)
	d.wasListed = d.wasListed || listed
	return d.wasListed && !listed
}

// awaitsRollback reports whether a pod stays kept after a rollback, because its controller may still want to delete it. Removing the
// mark would wake that controller.
func (t *Tracker) awaitsRollback(now time.Time, w Workload, rollout *heldRollout, p *markedPod, out *Result) bool {
	until := rollout.revisedAt.Add(pullfirst.AskedWithin)
	if !p.kept || rollout.revision == "" || p.mark.Revision == rollout.revision || !now.Before(until) {
		return false
	}
	pod := p.ref.Unpack()
	var own workload.SetRevision
	if set := t.cluster.ReplicaSet(workload.ReplicaSetOf(pod)); set != nil {
		if set.Live <= set.Wanted && !set.Unobserved {
			return false // its ReplicaSet deletes no pod any more
		}
		own = set.SetRevision
	}
	rolling, isRolling := workload.As[workload.Rolling](w.Object)
	waits := isRolling && rolling.MayRetainPod(pod, own)
	if waits {
		out.RecheckAt = quota.Earlier(out.RecheckAt, until)
	}
	return waits
}

// markApplies reports whether the mark of a pod is about the rollout that is under way.
func (t *Tracker) markApplies(now time.Time, w Workload, rollout *heldRollout, p *markedPod) bool {
	if rollout.revision == "" || p.mark.Revision != rollout.revision {
		return false
	}
	// A change of the mark wakes the pod's controller, so that must have seen the higher partition or the scale-down.
	if set, isOrdered := workload.As[workload.Ordered](w.Object); isOrdered && set.Counts().Observed && !set.WillUpdate(p.ref.Unpack()) {
		return false
	}
	if p.mark.State == v1alpha1.DeletionReleased && p.mark.Reason == string(pullfirst.ScaledDown) {
		return now.Sub(p.mark.WokenAt) < surplusGoesWithin
	}
	if p.mark.State == v1alpha1.DeletionReleased {
		return now.Sub(p.mark.WokenAt) < releasedFor
	}
	if set, isPerNode := workload.As[workload.PerNode](w.Object); isPerNode {
		template, _ := set.Template()
		if node := t.cluster.Node(core.NodeID(p.ref.Unpack().Spec.NodeName)); node != nil && !inspect.SelectsNode(&template.Spec, node.Object()) {
			return false // the pod is not replaced
		}
	}
	if _, isReplicated := workload.As[workload.Replicated](w.Object); isReplicated {
		set := t.cluster.ReplicaSet(workload.ReplicaSetOf(p.ref.Unpack()))
		if set == nil || set.Live <= set.Wanted && !set.Unobserved { // it wants the pod again
			return false
		}
	}
	return p.kept && !p.until.IsZero()
}

// findWaitingDrain returns the drain that the webhook has noted in a mark, with the deadline that applies now. It is zero once that drain is over.
func (t *Tracker) findWaitingDrain(w Workload, p *markedPod) v1alpha1.WaitingDrain {
	drain := p.mark.Drain
	node := t.cluster.Node(core.NodeID(drain.Node))
	if node == nil {
		return v1alpha1.WaitingDrain{}
	}
	pod := p.ref.Unpack() // it tolerates the same taints as the sibling that is evicted
	if !inspect.Drains(node.Object(), pod) || !inspect.EvictionMayWait(node.Object()) {
		return v1alpha1.WaitingDrain{}
	}
	if policy := ruleset.PolicyForEviction(t.cluster.Rules(), pod, t.cluster.Namespace(pod.Namespace), w.Object.GetAnnotations()); policy != nil {
		_, maxHold := policy.Spec.DrainsFor(nil)
		drain.Until = drain.Since.Add(maxHold)
	}
	return drain
}
