package deletions

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// Held deletions and held evictions share the steps in this file.

// ensureHold returns the hold of a marked pod, and notes if somebody else has ended it.
func (t *Tracker) ensureHold(key heldKey, id core.PodID) *heldDeletion {
	rollout := t.rollouts[key]
	p := t.marked[key][id]
	d := rollout.deletions[id]
	if d == nil || !d.hold.Terms.Since.Equal(p.mark.Since) { // the mark was removed, and the webhook has made a new one
		t.forgetHold(rollout, id)
		d = newHeldDeletion(p)
		rollout.deletions[id] = d
	}
	isReleased := p.mark.State == v1alpha1.DeletionReleased
	d.heldAgain = d.heldAgain && isReleased
	switch {
	case isReleased && !d.heldAgain:
		d.hold.Facts.EndedAs = cmp.Or(core.Reason(p.mark.Reason), core.Budget)
	case rollout.overridden, ordersNow(p.override, p.mark.Since), ordersNow(t.cluster.Workload(key.Owner).Override, p.mark.Since):
		d.hold.Facts.EndedAs = core.Override
	}
	return d
}

// prepareNode sees to it that a node which can take the replacement has its images, or pulls them.
func (t *Tracker) prepareNode(now time.Time, key heldKey, d *heldDeletion, kept Pod) {
	t.syncPrePull(t.rollouts[key], d, kept)
	d.hold.Facts.Rejected = d.replacement.rejection != "" && !key.drain
	if !d.replacement.resolved {
		return
	}
	next, movesOn := t.alternativeFor(now, kept, d)
	if !movesOn {
		next = t.targetFor(kept, d)
	}
	// A guess does not overrule the pre-pull pod of an earlier leader.
	isOutdated := d.pulls != d.replacement.pulls && !d.replacement.preview.Guessed
	if next.node != d.target.node || isOutdated {
		t.resetPrePull(d)
	}
	d.target = next
	d.pulls = d.replacement.pulls
	facts := &d.hold.Facts
	switch ahead := t.rollouts[key].ahead.progressFor(d); {
	case next.node == "":
		facts.PrePull = pullfirst.NoNode
	case (facts.PrePull == pullfirst.Unresolved || key.drain) && t.isWarm(kept, d):
		t.cancelPrePull(d)
		facts.PrePull = pullfirst.Succeeded
	case movesOn:
		t.retryPrePull(now, d, kept, t.marked[key][kept.ID()].mark)
	case facts.PrePull == pullfirst.Unresolved && ahead != pullfirst.Unresolved:
		facts.PrePull = ahead // the hold has no pod of its own, so it looks again in each reconcile
	case facts.PrePull == pullfirst.Unresolved:
		t.queuePrePull(now, d, kept, t.marked[key][kept.ID()].mark)
	}
}

// advanceHolds takes the holds of a workload to their next states. surplus is [pullfirst.Rollout.Surplus].
func (t *Tracker) advanceHolds(now time.Time, key heldKey, held []core.PodID, surplus int, out *Result) {
	rollout := t.rollouts[key]
	marked := t.marked[key]
	rollout.together = !key.drain && workload.HoldsEndTogether(t.cluster.Workload(key.Owner).Object)
	rule := pullfirst.Rollout{
		Together: rollout.together, Proven: rollout.proven, Stalled: rollout.stalled,
		Surplus: surplus, AwaitedSince: rollout.awaitedSince,
	}
	for _, id := range held {
		d := rollout.deletions[id]
		if d.replacement != nil {
			d.replacement.applyProbe(now, d)
		}
		rule.Holds = append(rule.Holds, d.hold)
		rollout.late = rollout.late || d.hold.IsLate(now)
	}
	if len(held) > 0 && !key.drain {
		rule.Late = rollout.late
		rule.Siblings = t.listRestartingSiblings(key.Owner, rule.Holds[0].Terms.Since)
	}
	if rule.Together && len(held) > 0 {
		rule.Unasked = t.countUnaskedDeletions(key)
	}
	holds, recheckAt := rule.Next(now)
	out.RecheckAt = quota.Earlier(out.RecheckAt, recheckAt)
	for i, id := range held {
		d := rollout.deletions[id]
		d.hold = holds[i]
		switch kept := t.cluster.Pod(id); {
		case !d.isHeld():
			t.recordRelease(now, rollout, d, kept)
		case d.hold.State() == pullfirst.Retrying:
			d.search = pullfirst.Search[core.NodeID]{} // the nodes that have failed may succeed now
			t.retryPrePull(now, d, kept, marked[id].mark)
		case d.hold.WantsProbe() && (d.replacement.resolved || d.hold.State() == pullfirst.Unproven):
			t.requestProbe(now, d.replacement, kept, func() []inspect.Pull { return t.requestedImages(kept, d) }, out)
		}
	}
	t.listMarks(now, key, out)
	t.forgetDeletedPods(now, marked, rollout, out)
}

func (t *Tracker) recordRelease(now time.Time, rollout *heldRollout, d *heldDeletion, kept Pod) {
	rollout.releasedAt = now
	rollout.stalled = rollout.stalled || d.hold.Reason() == pullfirst.NotStarted
	rollout.proven = rollout.proven || d.hold.Reason() == core.Warm
	if !d.hold.Reserves() {
		t.cancelPrePull(d)
	}
	if d.hold.PreparedNode() && d.target.node != "" && !d.target.onlyProves && !workload.IsPerNode(kept.Owner()) {
		rollout.prepared = append(rollout.prepared, newPreparedNode(kept, d.target))
	}
}

// ordersNow reports whether an order releases at once what was held at some time.
func ordersNow(text string, since time.Time) bool {
	if text == "" {
		return false
	}
	order, err := v1alpha1.ParseOrder(text)
	return err == nil && order.Now && !order.At.Before(since.Truncate(time.Second))
}

// forgetDeletedPods drops the deletions whose pods have been deleted, or have lost their mark.
func (t *Tracker) forgetDeletedPods(now time.Time, marked map[core.PodID]*markedPod, rollout *heldRollout, out *Result) {
	for id, d := range inspect.InOrder(rollout.deletions) {
		p := marked[id]
		switch {
		case p != nil && !p.terminating:
		case !d.hold.Reserves():
			t.cancelPrePull(d)
			if p == nil || d.isHeld() {
				delete(rollout.deletions, id)
			}
		case p != nil: // the unit stays reserved while the pod exits
		case !d.goneAt.IsZero() && now.Sub(d.goneAt) >= pullfirst.ReplacedWithin:
			t.cancelPrePull(d)
			delete(rollout.deletions, id)
		default:
			d.goneAt = cmp.Or(d.goneAt, now)
			out.RecheckAt = quota.Earlier(out.RecheckAt, d.goneAt.Add(pullfirst.ReplacedWithin))
		}
	}
}

// forgetHold drops a deletion whose pod stays, together with the node that was prepared for its replacement.
func (t *Tracker) forgetHold(rollout *heldRollout, id core.PodID) {
	if d := rollout.deletions[id]; d != nil {
		t.cancelPrePull(d)
		delete(rollout.deletions, id)
	}
	rollout.prepared = slices.DeleteFunc(rollout.prepared, func(n *preparedNode) bool { return n.predecessor == id })
}
