package deletions

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// listMarks lists the pods of a workload whose marks are out of date, and its failure if it has one.
func (t *Tracker) listMarks(now time.Time, key heldKey, out *Result) {
	rollout := t.rollouts[key]
	marked := t.marked[key]
	var failure FailingReplacement
	failing := rollout.firstFailing()
	if failing != nil {
		failure = failing.failing(key.Owner)
		out.addFailing(failure)
	}
	for _, p := range inspect.InOrder(marked) {
		if p.lingers() {
			out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack()})
		}
	}
	for id, d := range inspect.InOrder(rollout.deletions) {
		p := marked[id]
		if p == nil || p.terminating {
			continue
		}
		var next MarkChange
		switch {
		case !d.isSpared():
			next = MarkChange{Mark: rollout.nextMark(now, d, p.mark), Failure: failure, Until: d.hold.Terms.Until, ByPolicy: d.needsPolicy()}
		case failing != nil && rollout.endangersOthers:
			next = rollout.sparedFor(now, key, failing, p.mark)
			next.Mark.Drain = d.waitingDrain
		default:
			out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack()})
			continue
		}
		next.HasGatedReplacement = d.hold.PreparedNode() && !key.drain && workload.Is[workload.Replicated](key.Kind) && len(t.gated[key.Owner]) > 0
		if d.fails() {
			next.Failure = d.failing(key.Owner)
		}
		if d.isHeld() {
			out.Held[next.Mark.State]++
		}
		if drain := next.Mark.Drain; failing != nil && now.Before(drain.Until) {
			waiting := failure
			waiting.Drained = core.NodeID(drain.Node)
			waiting.Until = drain.Until
			waiting.OfRollout = true
			out.addFailing(waiting)
		}
		if next.differsFrom(p) {
			next.Pod = p.ref.Unpack()
			out.Marks = append(out.Marks, next)
		}
	}
}

// addFailing lists a failure, unless one is listed for the same workload and drain.
func (r *Result) addFailing(failure FailingReplacement) {
	if !slices.ContainsFunc(r.Failing, failure.IsAbout) {
		r.Failing = append(r.Failing, failure)
	}
}

// IsAbout reports whether another failure concerns the same workload and the same drain, if any.
func (f FailingReplacement) IsAbout(other FailingReplacement) bool {
	return f.Owner == other.Owner && f.Drained == other.Drained
}

// nextMark returns the stored form of a hold. It has fewer states, because each change is a write and wakes the pod's controller.
func (r *heldRollout) nextMark(now time.Time, d *heldDeletion, mark v1alpha1.DeletionMark) v1alpha1.DeletionMark {
	mark.Node = string(d.target.node)
	mark.Failure = v1alpha1.FailedPull{}
	mark.Reason = ""
	mark.Drain = d.waitingDrain
	switch h := d.hold; {
	case !d.isHeld():
		mark.State = v1alpha1.DeletionReleased
		mark.Reason = string(h.Reason())
		mark.WokenAt = now.UTC()
	case h.State() == pullfirst.AwaitsSibling:
		mark.State = v1alpha1.DeletionPulling
		mark.Reason = v1alpha1.AwaitsSibling
	case d.isRejected():
		mark.State = v1alpha1.DeletionFailing
		mark.Reason = v1alpha1.ReplacementRejected
	case d.fails():
		mark.State = v1alpha1.DeletionFailing
		mark.Failure = v1alpha1.FailedPull{Image: string(d.failure.Image), Class: string(d.failure.Class)}
		if !h.Blocked() && !h.Terms.Drain {
			mark.Reason = v1alpha1.NotPrePulled
		}
	case h.Blocked() && (r.together || !now.Before(h.Terms.Until)):
		mark.State = v1alpha1.DeletionFailing // it waits for the node that fails, and so has no deadline either
	case slices.Contains([]pullfirst.State{pullfirst.Resolving, pullfirst.Queued, pullfirst.Unproven}, h.State()):
		mark.State = v1alpha1.DeletionQueued
	default:
		mark.State = v1alpha1.DeletionPulling
	}
	return mark
}

// sparedFor returns the next mark of a pod that is spared for a failing hold. It has the state and the deadline of that hold, but not its
// node, so that a search for another node writes to only one pod.
func (r *heldRollout) sparedFor(now time.Time, key heldKey, failing *heldDeletion, mark v1alpha1.DeletionMark) MarkChange {
	followed := r.nextMark(now, failing, mark)
	mark.State = followed.State
	mark.Reason = followed.Reason
	return MarkChange{Mark: mark, Failure: failing.failing(key.Owner), Until: failing.hold.Terms.Until, ByPolicy: failing.needsPolicy()}
}

// differsFrom reports whether the change is worth a write.
func (c MarkChange) differsFrom(p *markedPod) bool {
	if c.Mark.State != p.mark.State || c.Mark.State == v1alpha1.DeletionReleased {
		return c.Mark.State != p.mark.State
	}
	showsNode := c.Mark.Drains() || c.Mark.State != v1alpha1.DeletionQueued
	return showsNode && c.Mark.Node != p.mark.Node || c.Mark.Failure != p.mark.Failure || c.Mark.Reason != p.mark.Reason ||
		!c.Until.Truncate(time.Second).Equal(p.until) || c.ByPolicy != p.byPolicy || !c.Mark.Drain.Until.Equal(p.mark.Drain.Until)
}
