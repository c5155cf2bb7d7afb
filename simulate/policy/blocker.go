package policy

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/pullfirst"
)

// The holds of a Deployment end together. While all its pulls go well, one that cannot end yet keeps every other waiting, so a cycle
// need only look at this blocker and at the pulls that have changed.

// blockerAmong returns the hold whose deadline comes first, so that it also says when the rollout is due. It returns nil if none has
// a deadline ahead, or if a pull does not go well. Of equal ones it takes the last, whose pull is likely to end last.
func blockerAmong(holds []*heldDeletion, now time.Time) (blocker *heldDeletion) {
	var first time.Time
	for _, h := range holds {
		if h.isOver() || !h.goesWell() {
			return nil
		}
		if at := h.hold.ExpiresAt(); at.After(now) && (blocker == nil || !at.After(first)) {
			blocker = h
			first = at
		}
	}
	return blocker
}

// goesWell reports whether a node pulls for the hold or has the images, and no failure affects the other holds.
func (h *heldDeletion) goesWell() bool {
	switch h.hold.Facts.PrePull {
	case pullfirst.Running, pullfirst.RateLimited, pullfirst.Succeeded:
		return !h.hold.HasFailed() && !h.hold.Blocked()
	}
	return false
}

// staysBlocked reports whether the blocker still stands for the holds that have not changed.
func (r *heldRollout) staysBlocked(changed []*heldDeletion) bool {
	mayAffectOthers := func(h *heldDeletion) bool { return h == r.blocker || !h.goesWell() }
	return r.blocker != nil && !r.blocker.isOver() && !slices.ContainsFunc(changed, mayAffectOthers)
}
