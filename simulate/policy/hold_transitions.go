package policy

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// advanceHolds takes the holds of a rollout to their next states. While all goes well, it looks only at the pulls that have changed,
// because a workload may have thousands under way.
func (d *deletions) advanceHolds(r *heldRollout) {
	if !r.probeAt.IsZero() && r.workload.spec.Kind != scenario.DaemonSet {
		d.moveFailingPulls(r)
	}
	now := d.now()
	due := !r.recheckAt.IsZero() && !now.Before(r.recheckAt)
	if len(r.changed) == 0 && !due {
		return
	}
	holds := r.takeHoldsToAdvance(due)
	probes := !r.probeAt.IsZero() && !now.Before(r.probeAt)
	for _, h := range holds {
		if probes && h.hold.WantsProbe() {
			h.hold.Facts.Probe = d.probes.probe(d.requested(h), nil)
			h.hold.Facts.Probed = true
		}
	}
	for _, h := range d.transition(r, holds) {
		d.writtenAt = max(d.writtenAt, d.world.AllowDeletion(h.pod))
	}
	if r.endsTogether() {
		r.blocker = blockerAmong(holds, now)
	}
	switch {
	case !slices.ContainsFunc(holds, func(h *heldDeletion) bool { return h.hold.WantsProbe() }):
		r.probeAt = time.Time{}
	case probes:
		r.probeAt = now.Add(pullfirst.ProbeEvery)
	case r.probeAt.IsZero():
		r.probeAt = now
	}
	r.recheckAt = quota.Earlier(r.recheckAt, r.probeAt)
}

// takeHoldsToAdvance returns the holds that a transition must look at. If they stand for all, it clears recheckAt, which they set anew.
func (r *heldRollout) takeHoldsToAdvance(due bool) []*heldDeletion {
	changed := slices.DeleteFunc(r.changed, (*heldDeletion).isOver)
	r.changed = nil
	switch {
	case due, !r.probeAt.IsZero(), r.endsTogether() && !r.staysBlocked(changed):
		r.active = slices.DeleteFunc(r.active, (*heldDeletion).isOver)
		r.recheckAt = time.Time{}
		return r.active
	case r.endsTogether():
		r.recheckAt = time.Time{}
		return slices.Insert(changed, 0, r.blocker)
	}
	return changed
}

// transition applies [pullfirst.Rollout.Next] to some holds, and returns those that it has released.
func (d *deletions) transition(r *heldRollout, holds []*heldDeletion) (released []*heldDeletion) {
	rule := pullfirst.Rollout{Together: r.endsTogether(), Proven: r.proven, Holds: make([]pullfirst.Hold, 0, len(holds)+1)}
	for _, h := range holds {
		rule.Holds = append(rule.Holds, h.hold)
	}
	if rule.Together && len(holds) < r.held { // one stands for all that are queued
		rule.Holds = append(rule.Holds, pullfirst.Hold{Facts: pullfirst.Facts{PrePull: pullfirst.InQueue}})
	}
	next, recheckAt := rule.Next(d.now())
	r.recheckAt = quota.Earlier(r.recheckAt, recheckAt)
	for i, h := range holds {
		if h.isOver() { // it was listed twice
			continue
		}
		h.hold = next[i]
		switch h.hold.State() {
		case pullfirst.Released:
			released = append(released, h)
			r.held--
			r.proven = r.proven || h.hold.Reason() == core.Warm
			d.noteVacated(h)
			if !h.hold.Reserves() {
				d.dropStandIn(h)
			}
		case pullfirst.Retrying:
			h.search = pullfirst.Search[model.NodeID]{} // the nodes that have failed may succeed now
			d.retryOn(h, h.node)
		}
	}
	return released
}

// moveFailingPulls lets other nodes try the pulls that fail.
func (d *deletions) moveFailingPulls(r *heldRollout) {
	for _, h := range r.active {
		if h.isOver() {
			continue
		}
		if node := d.alternativeFor(h); node != h.node {
			d.retryOn(h, node)
			r.changed = append(r.changed, h)
		}
	}
}

// retryOn replaces a pre-pull pod that has failed. The new one does not wait in the queue.
func (d *deletions) retryOn(h *heldDeletion, node model.NodeID) {
	d.dropStandIn(h)
	d.world.DeletePrePull(h.pod)
	isOther := node != h.node
	h.node = node
	h.failures = nil
	h.retries = true
	if isOther && len(d.requested(h)) == 0 {
		h.hold.Facts.PrePull = pullfirst.Succeeded
		return
	}
	d.queue(h)
}
