package tracking

import (
	"time"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// deletionTracker tells for each deletion that the webhook has held whether its rollout still wants it, and what replaces the pod.
// It leaves the rest to the holdTracker.
type deletionTracker struct {
	nodes     *nodeState
	groups    *groupState
	pods      *podState
	workloads *workloadState
	policies  *policyState
	deletions *deletionState
	prePulls  *prePullTracker
	previews  *previewTracker
	targets   *targetTracker
	holds     *holdTracker
	daemons   *daemonTracker
	outdated  *outdatedTracker
}

const (
	// releasedFor is how long a release counts for a pod that is not deleted, because its rollout stands still. The webhook then
	// judges the deletion anew, since the node may have lost the images.
	releasedFor = time.Hour
	// surplusGoesWithin is the same for the surplus of a scale-down. A ReplicaSet may have turned to another pod since it asked for
	// this one, and that is then released instead.
	surplusGoesWithin = 10 * time.Second
)

// advance implements [Tracker.Deletions].
func (t *deletionTracker) advance(now time.Time, out *Deletions) {
	for _, key := range t.deletions.keys(false) {
		rollout := t.deletions.rollouts[key]
		revision := t.heldRevision(key.Owner)
		if revision != rollout.revision {
			for _, d := range inOrder(rollout.deletions) {
				t.prePulls.drop(d)
			}
			*rollout = heldRollout{revision: revision, revisedAt: now, deletions: map[core.PodID]*heldDeletion{}}
		}
		t.advanceRollout(now, key, rollout, out)
		if len(rollout.deletions)+len(t.deletions.marked[key]) == 0 && now.Sub(rollout.activeAt) > releasedFor {
			delete(t.deletions.rollouts, key)
		}
	}
}

// heldRevision returns the revision for which deletions of a workload may be held, or nothing.
func (t *deletionTracker) heldRevision(owner workload.Owner) string {
	w := t.workloads.knownWorkload(owner)
	object := w.rolledOut()
	if object == nil || object.GetDeletionTimestamp() != nil || !ruleset.HoldsDeletions(t.policies.rules, object, t.pods.namespace(owner.Namespace).object) {
		return ""
	}
	template, pods := workload.TemplateOf(object)
	if pods == 0 {
		return ""
	}
	if w.digested != object {
		w.digested = object
		w.digest = inspect.Digest(template)
	}
	return w.digest
}

func (t *deletionTracker) advanceRollout(now time.Time, key heldKey, rollout *heldRollout, out *Deletions) {
	w := t.workloads.knownWorkload(key.Owner)
	marked := t.deletions.marked[key]
	var held []core.PodID
	for id, p := range inOrder(marked) {
		rollout.activeAt = now
		switch {
		case p.terminating, t.awaitsRollback(now, w, rollout, p, out):
		case !t.stillApplies(now, w, rollout, p), t.hasLostImages(rollout.deletions[id]):
			out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack()})
			t.holds.forget(rollout, id)
		case t.follow(now, key, id, out):
			held = append(held, id)
		}
	}
	surplus := 0
	if len(held) > 0 {
		surplus = t.surplus(key)
		out.Rollouts = append(out.Rollouts, key.Owner)
	}
	t.daemons.noteAwaited(now, key)
	rollout.endangersOthers = len(held) > 0 && t.outdated.areEndangered(key)
	t.holds.advance(now, key, held, surplus, out)
	t.daemons.advance(now, key, out)
	t.outdated.advance(now, key, out)
}

// surplus returns how many more pods of a Deployment serve than it wants, without those that are released already. The cache does not
// know which pods are Ready, and a ReplicaSet's status lags behind deletions, so the lower of both counts applies.
func (t *deletionTracker) surplus(key heldKey) int {
	w := t.workloads.knownWorkload(key.Owner)
	if w.deployment == nil {
		return 0
	}
	running := map[*replicaSet]int{}
	leaving := 0
	for id, p := range t.groups.runningPods(key.Owner) {
		running[t.workloads.sets[p.set()]]++
		if d := t.deletions.rollouts[key].deletions[id]; d != nil && !d.isHeld() {
			leaving++
		}
	}
	serving := 0
	for set, pods := range running {
		if set == nil || set.Template == nil {
			continue
		}
		if workload.SameTemplate(w.deployment, set.Template) { // nothing keeps the pods that it does not want
			pods = min(pods, set.Wanted)
		}
		serving += min(pods, set.availablePods)
	}
	_, wanted := workload.TemplateOf(w.deployment)
	return max(0, serving-leaving-wanted)
}

// follow updates the facts of a marked pod, and reports whether it still has a hold of its own.
func (t *deletionTracker) follow(now time.Time, key heldKey, id core.PodID, out *Deletions) bool {
	kept := t.pods.byID[id]
	if kept == nil {
		return false
	}
	w := t.workloads.knownWorkload(key.Owner)
	rollout := t.deletions.rollouts[key]
	d := t.holds.holdOf(key, id)
	d.waitingDrain = t.waitingDrain(w, t.deletions.marked[key][id])
	rollout.overridden = rollout.overridden || ordersNow(w.override, d.hold.Terms.Since)
	d.undoTo = 0
	if set := t.workloads.sets[kept.set()]; set != nil && workload.UndoNeedsRevision(w.object()) {
		d.undoTo = set.Number
	}
	if d.isSpared() {
		return false
	}
	if d.isHeld() && d.hold.Facts.EndedAs == "" {
		request := func() ruleset.PreviewRequest {
			return ruleset.PreviewRequest{Kept: kept.object(), Written: ruleset.DryRunPod(w.rolledOut(), kept.object()), Selector: workload.SelectorOf(w.object())}
		}
		d.replacement = t.previews.replacementOf(now, ruleset.ReplacementKey{Owner: key.Owner, Revision: rollout.revision}, request, out)
		t.holds.prepare(now, key, d, kept)
	}
	return d.isHeld()
}

// hasLostImages reports whether the node of a released deletion no longer lists the images. On a full disk, a kubelet removes unused
// images first, and a slow DaemonSet may reach the node long after its pre-pull.
func (t *deletionTracker) hasLostImages(d *heldDeletion) bool {
	if d == nil || d.hold.Reason() != core.Warm || d.replacement == nil {
		return false
	}
	listed := t.targets.lists(d.target.node, d.replacement.images)
	d.wasListed = d.wasListed || listed
	return d.wasListed && !listed
}

// awaitsRollback reports whether a pod stays kept after a rollback, because its controller may still want to delete it. Removing the
// mark would wake that controller.
func (t *deletionTracker) awaitsRollback(now time.Time, w *trackedWorkload, rollout *heldRollout, p *markedPod, out *Deletions) bool {
	until := rollout.revisedAt.Add(pullfirst.AskedWithin)
	if !p.kept || rollout.revision == "" || p.mark.Revision == rollout.revision || !now.Before(until) {
		return false
	}
	pod := p.ref.Unpack()
	var own workload.SetRevision
	if set := t.workloads.sets[workload.ReplicaSetOf(pod)]; set != nil {
		if set.Live <= set.Wanted && !set.unobserved {
			return false // its ReplicaSet deletes no pod any more
		}
		own = set.SetRevision
	}
	rolling, isRolling := workload.As[workload.Rolling](w.object())
	waits := isRolling && rolling.MayWantBack(pod, own)
	if waits {
		out.RecheckAt = quota.Earlier(out.RecheckAt, until)
	}
	return waits
}

// stillApplies reports whether the mark of a pod is about the rollout that is under way.
func (t *deletionTracker) stillApplies(now time.Time, w *trackedWorkload, rollout *heldRollout, p *markedPod) bool {
	if rollout.revision == "" || p.mark.Revision != rollout.revision {
		return false
	}
	// A change of the mark wakes the pod's controller, so that must have seen the higher partition or the scale-down.
	if set, isOrdered := workload.As[workload.Ordered](w.set); isOrdered && set.Counts().Observed && !set.WillUpdate(p.ref.Unpack()) {
		return false
	}
	if p.mark.State == v1alpha1.DeletionReleased && p.mark.Reason == string(pullfirst.ScaledDown) {
		return now.Sub(p.mark.WokenAt) < surplusGoesWithin
	}
	if p.mark.State == v1alpha1.DeletionReleased {
		return now.Sub(p.mark.WokenAt) < releasedFor
	}
	if set, isPerNode := workload.As[workload.PerNode](w.set); isPerNode {
		template, _ := set.Template()
		if node := t.nodes.byID[core.NodeID(p.ref.Unpack().Spec.NodeName)]; node != nil && !inspect.SelectsNode(&template.Spec, node.object) {
			return false // the pod is not replaced
		}
	}
	if w.deployment != nil {
		set := t.workloads.sets[workload.ReplicaSetOf(p.ref.Unpack())]
		if set == nil || set.Live <= set.Wanted && !set.unobserved { // it wants the pod again
			return false
		}
	}
	return p.kept && !p.until.IsZero()
}

// waitingDrain returns the drain that the webhook has noted in a mark, with the deadline that applies now. It is zero once that drain is over.
func (t *deletionTracker) waitingDrain(w *trackedWorkload, p *markedPod) v1alpha1.WaitingDrain {
	drain := p.mark.Drain
	node := t.nodes.byID[core.NodeID(drain.Node)]
	if node == nil {
		return v1alpha1.WaitingDrain{}
	}
	pod := p.ref.Unpack() // it tolerates the same taints as the sibling that is evicted
	if !inspect.Drains(node.object, pod) || !inspect.EvictionMayWait(node.object) {
		return v1alpha1.WaitingDrain{}
	}
	if policy := ruleset.PolicyForEviction(t.policies.rules, pod, t.pods.namespace(pod.Namespace).object, w.object().GetAnnotations()); policy != nil {
		_, maxHold := policy.Spec.DrainsFor(nil)
		drain.Until = drain.Since.Add(maxHold)
	}
	return drain
}
