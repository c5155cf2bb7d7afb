package pullfirst

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Rollout is the holds of one workload that are not released.
type Rollout struct {
	Holds []Hold
	// Together says that they end all at once, as those of a Deployment do: it starts no new pod while an old one is kept.
	Together bool
	// Unasked is how many more deletions its controller is about to ask for.
	Unasked int
	// Proven says that a node has pulled the images for an earlier hold.
	Proven bool
	// Stalled says that an earlier hold has ended as [NotStarted].
	Stalled bool
	// Late says that one of its holds was late; see [Hold.IsLate].
	Late     bool
	Siblings []Sibling
	// Surplus is how many more pods serve than the workload wants, including the kept ones.
	Surplus int
	// AwaitedSince is since when [Daemons.MayAwaitOldPods] is true. Zero: it is not.
	AwaitedSince time.Time
}

// Next is the transition function of holds. It returns each hold in its next state. recheckAt is when a state may change without
// new facts, or zero.
func (r Rollout) Next(now time.Time) (holds []Hold, recheckAt time.Time) {
	holds = make([]Hold, len(r.Holds))
	shown := evidence{proven: r.Proven, stalled: r.Stalled}
	for i, h := range r.Holds {
		holds[i] = h.observe(now)
		shown.add(now, holds[i])
	}
	endSurplus(holds, r.Surplus)
	// The queue may stand still because Pace cannot reach the registry. One node then shows whether pods start at all.
	if i := slices.IndexFunc(holds, Hold.isStuckInQueue); i >= 0 && !shown.tried {
		holds[i].state = Retrying
	}
	recheck := func(at time.Time) {
		if at.After(now) {
			recheckAt = quota.Earlier(recheckAt, at)
		}
	}
	if !r.AwaitedSince.IsZero() {
		shown.awaited = !now.Before(r.AwaitedSince.Add(awaitedFor))
		recheck(r.AwaitedSince.Add(awaitedFor))
	}
	allEnd := true
	var newest time.Time
	for i := range holds {
		h := holds[i].withDeadline(now, shown)
		holds[i] = h
		allEnd = allEnd && h.reasonToEnd(now, shown) != ""
		newest = quota.Later(newest, h.Terms.Since)
	}
	if askedBy := newest.Add(AskedWithin); r.Together && r.Unasked > 0 && now.Before(askedBy) {
		allEnd = false
		recheck(askedBy)
	}
	for i, h := range holds {
		reason := h.reasonToEnd(now, shown)
		switch turnAt := r.turnAt(h); {
		case reason == "", r.Together && !allEnd && h.Facts.EndedAs == "":
			recheck(h.ExpiresAt())
			recheck(h.timeoutAt())
		case now.Before(turnAt):
			holds[i].state = AwaitsSibling
			holds[i].Terms.Until = quota.Later(h.Terms.Until, turnAt)
			recheck(turnAt)
		default:
			holds[i].state = Released
			holds[i].reason = reason
		}
	}
	return holds, recheckAt
}

// endSurplus ends the holds of the pods that a scale-down removes. A ReplicaSet asks for these deletions together with those of the
// rollout, and nothing in a request tells them apart. Holds that have failed stay if they can, because they show that the rollout fails.
//
// Example: a Deployment is scaled from 3 to 1 while its rollout fails. Its old ReplicaSet wants no pod, and 2 of the 3 holds end.
func endSurplus(holds []Hold, surplus int) {
	for _, h := range holds {
		if h.Facts.EndedAs != "" {
			surplus--
		}
	}
	for _, failed := range []bool{false, true} {
		for i, h := range holds {
			if surplus > 0 && h.Facts.EndedAs == "" && h.hasFailed == failed {
				holds[i].Facts.EndedAs = ScaledDown
				surplus--
			}
		}
	}
}

// NeedsProof reports whether only a node's own pull can show that a replacement gets its images. No probe precedes a requested
// pull, so its image may be gone.
func (r Rollout) NeedsProof() bool {
	return slices.ContainsFunc(r.Holds, func(h Hold) bool {
		return h.seen != Succeeded && (h.hasFailed || h.doubt != "" || h.Terms.Risk == NodeFails || h.Terms.Risk == Requested)
	})
}

// evidence is what the pre-pulls of a rollout show about its images.
type evidence struct {
	proven, failing, underWay bool
	// tried says that some hold has a pre-pull pod that is not done.
	tried bool
	// stalled says that a pre-pull pod of a network agent could not start, although no probe misses the images.
	stalled bool
	// awaited says that the new pods seem to wait until the kept ones have gone.
	awaited bool
}

func (e *evidence) add(now time.Time, h Hold) {
	e.proven = e.proven || h.state == Pulled
	e.failing = e.failing || h.hasFailed && h.unprovenAt.IsZero()
	e.underWay = e.underWay || h.state == Starting || h.state == Pulling
	e.tried = e.tried || h.seen.HasPod()
	didNotStart := h.state == Unproven && (h.seen == Created || h.seen == Unresolved)
	e.stalled = e.stalled || h.Terms.NetworkAgent && didNotStart && !h.Doubted() && !h.awaitsProbe(now)
}

func (h Hold) isStuckInQueue() bool {
	return h.state == Queued && h.mayBeCutOff() && h.Terms.Risk != Paused
}

func (h Hold) awaitsProbe(now time.Time) bool { return !h.Facts.Probed && now.Before(h.timeoutAt()) }

// startsWithin returns how long the hold waits for its dry run, and for the kubelet to begin the pull.
func (h Hold) startsWithin() time.Duration {
	if h.Terms.NetworkAgent {
		return agentStartsWithin
	}
	return TriesWithin
}

// observe returns the hold in the state that its own facts lead to.
func (h Hold) observe(now time.Time) Hold {
	if h.Facts.PrePull != h.seen || h.seenAt.IsZero() || h.state == Retrying {
		h.hasRecovered = h.hasRecovered && h.Facts.PrePull != Failed
		h.seen = h.Facts.PrePull
		h.seenAt = now
	}
	recovered := false
	if h.Facts.Probed && h.Facts.Probe != QuotaShort { // a 429 says nothing about the image
		recovered = h.doubt != "" && h.Facts.Probe == ""
		h.doubt = h.Facts.Probe
	}
	h.hasRecovered = recovered || h.hasRecovered && h.doubt == ""
	// Example: a node fails to pull a missing tag, and is then drained. Once the tag is pushed, only the probe can tell.
	isCured := h.hasRecovered && (h.seen == Skipped || h.seen == NoNode)
	h.hasFailed = h.seen == Failed || h.hasFailed && h.seen != Succeeded && !isCured
	switch next := h.stateAfter(now.Sub(h.seenAt), recovered); {
	case h.Facts.Rejected && (next == Unproven || next == Pulled):
		h.state = Rejected
	case h.state == Rejected && h.seen == Skipped: // its pre-pull pod may have been rejected for the same cause
		h.state = Retrying
	default:
		h.state = next
	}

	// After a failure, attempts to create another pod must not postpone the deadline. Only one that pulls suspends it again.
	nodeTries := slices.Contains([]PrePull{Running, RateLimited, Failed}, h.seen)
	if h.state == Unproven || h.state == Rejected {
		h.unprovenAt = quota.Earlier(h.unprovenAt, now)
	} else if nodeTries || !h.hasFailed {
		h.unprovenAt = time.Time{}
	}
	return h
}

// stateAfter returns the state of a hold whose pre-pull has not changed for some time. recovered says that the registry has just
// begun to serve the images.
func (h Hold) stateAfter(unchanged time.Duration, recovered bool) State {
	switch {
	case h.seen == Unresolved && unchanged < h.startsWithin():
		return Resolving
	case h.seen == InQueue:
		return Queued
	case h.seen == Created && unchanged < h.startsWithin(): // it may wait for what the old pod has, such as the node's last IP address
		return Starting
	case h.seen == Running:
		return Pulling
	case h.seen == RateLimited:
		return Throttled
	case h.seen == Failed && recovered:
		return Retrying
	case h.seen == Failed:
		return Failing
	case h.seen == Succeeded:
		return Pulled
	case h.seen == Skipped && h.hasFailed && unchanged >= ProbeEvery: // a ResourceQuota may still have counted the last pod
		return Retrying
	}
	return Unproven
}

// withDeadline suspends the deadline while a pre-pull of the rollout fails. Afterwards, the hold has time for another attempt.
//
// Example: maxHold ended at 10:00, and the missing image is pushed at 15:00. A DaemonSet's other nodes then pull before their pods go.
func (h Hold) withDeadline(now time.Time, shown evidence) Hold {
	if h.blocked && !shown.failing && !h.Terms.Drain {
		h.Terms.Until = quota.Later(h.Terms.Until, now.Add(TriesWithin))
	}
	h.blocked = shown.failing && !h.Terms.Drain
	return h
}

// reasonToEnd returns why the hold could end now if it were alone, or nothing.
func (h Hold) reasonToEnd(now time.Time, shown evidence) core.Reason {
	expiresAt := h.ExpiresAt()
	switch {
	case h.Facts.EndedAs != "":
		return h.Facts.EndedAs
	case h.state == Pulled:
		return core.Warm
	case !expiresAt.IsZero() && !now.Before(expiresAt):
		return core.HoldExpired
	case shown.awaited && h.Terms.Risk != Paused:
		return BlocksNewPods
	case h.state == Rejected:
		return ""
	case shown.stalled && !shown.failing && h.state != Pulling && h.state != Throttled && h.Terms.Risk != Paused:
		return NotStarted
	case h.seen == NoNode && (h.Terms.Drain || !h.mayFail(now, shown)):
		return NoCapacity
	case h.state == Unproven && !h.mayFail(now, shown):
		return core.Budget
	}
	return ""
}

// mayFail reports whether something speaks against the images of an unproven hold, or may do so in a moment.
func (h Hold) mayFail(now time.Time, shown evidence) bool {
	awaitsOtherNode := shown.underWay && !shown.proven
	nodeIsSuspect := h.Terms.Risk == NodeFails && h.seen == Created
	return h.hasFailed || shown.failing || h.Doubted() || nodeIsSuspect || h.awaitsProbe(now) || awaitsOtherNode
}

// ExpiresAt returns when the hold expires in its state. It is zero if the hold is blocked, or must reach another state first.
func (h Hold) ExpiresAt() time.Time {
	switch {
	case h.blocked:
		return time.Time{}
	case h.Terms.Drain, h.state == Throttled, !h.unprovenAt.IsZero():
		return h.Terms.Until
	case h.state == Pulling:
		return quota.Later(h.Terms.Until, h.seenAt.Add(TriesWithin))
	}
	return time.Time{}
}

// timeoutAt returns when the hold stops waiting for its next fact, or zero.
func (h Hold) timeoutAt() time.Time {
	switch h.state {
	case Resolving, Starting:
		return h.seenAt.Add(h.startsWithin())
	case Unproven:
		return quota.Later(h.seenAt, h.unprovenAt).Add(ProbeEvery)
	}
	return time.Time{}
}
