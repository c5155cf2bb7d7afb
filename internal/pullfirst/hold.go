package pullfirst

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	// AskedWithin is how long a ReplicaSet's controller may take to ask for the deletion of all its pods: 500 of them at its default
	// of 20 requests a second.
	AskedWithin = 30 * time.Second
	// TriesWithin is how long a node gets to show whether it can pull, even if the deadline of the hold has passed. A registry that
	// does not answer fails a pull after about 90 s.
	TriesWithin = 2 * time.Minute
	// ReplacedWithin is how long the unit of a pull that was not made in advance stays reserved after the old pod is gone. The
	// replacement has its own reservation by then.
	ReplacedWithin = 10 * time.Second
)

// Pull is how far the pull for a held deletion is.
type Pull int

const (
	// Queued says that the engine has not released the pull.
	Queued Pull = iota
	// Starting says that the pre-pull pod exists, and its kubelet has not begun to pull.
	Starting
	// Running says that the node pulls.
	Running
	// Throttled says that the node's last attempt met a rate limit.
	Throttled
	// Failing says that the node's last attempt failed for another reason.
	Failing
	// Done says that the node has the images.
	Done
	// Skipped says that the engine has released the pull, and that Pace does not pre-pull: it lacks the permission, the namespace
	// rejects the pod, the node is full, or the replacement would pay again. The replacement pulls for itself, with the quota that is
	// reserved for it.
	Skipped
)

// After returns the state of a pull if one more of its images has failed. It is Running until then.
func (p Pull) After(failure feedback.Class) Pull {
	if p != Failing && (failure == feedback.Throttled || failure == feedback.KubeletQPS) {
		return Throttled
	}
	return Failing
}

// Hold is a held deletion.
type Hold struct {
	Pull Pull
	Risk Risk
	// Since is when the hold began, and Until is when maxHold ends.
	Since, Until time.Time
	// ReleasedAt is when the engine released the pull.
	ReleasedAt time.Time
	// Drain says that it is an eviction. It passes at Until whatever the pull does, because whoever runs the nodes set that limit.
	Drain bool
}

// End returns why the hold ends now. If it goes on, recheckAt is when it may end without an event, or zero.
func (h Hold) End(now time.Time) (reason core.Reason, recheckAt time.Time) {
	reason, recheckAt = h.endByPull(now)
	switch {
	case reason != "" || !h.Drain:
		return reason, recheckAt
	case now.Before(h.Until):
		return "", quota.Earlier(recheckAt, h.Until)
	}
	return core.HoldExpired, time.Time{}
}

func (h Hold) endByPull(now time.Time) (reason core.Reason, recheckAt time.Time) {
	switch h.Pull {
	case Done:
		return core.Warm, time.Time{}
	case Skipped:
		if h.ReleasedAt.Before(h.Until) {
			return core.Budget, time.Time{}
		}
		return core.HoldExpired, time.Time{}
	case Starting: // the pod may wait for what the old one holds, such as the node's last IP address
		return endsAt(now, h.ReleasedAt.Add(TriesWithin), core.Budget)
	case Running:
		return endsAt(now, quota.Later(h.Until, h.ReleasedAt.Add(TriesWithin)), core.HoldExpired)
	case Throttled:
		return endsAt(now, h.Until, core.HoldExpired)
	}
	// The engine releases a queued pull at the deadline, unless another node of the rollout is failing. A failing pull has no
	// deadline, because an outage a day later helps nobody.
	return "", time.Time{}
}

// doubtsImage reports whether quota alone may not be enough for the replacement to pull. No probe precedes a requested pull, so its
// image may be gone.
func (h Hold) doubtsImage() bool {
	return h.Pull == Failing || h.Pull != Done && slices.Contains([]Risk{ImageMissing, RegistryFails, NodeFails, Requested}, h.Risk)
}

func endsAt(now, deadline time.Time, reason core.Reason) (core.Reason, time.Time) {
	if now.Before(deadline) {
		return "", deadline
	}
	return reason, time.Time{}
}

// Rollout is the held deletions of one workload.
type Rollout struct {
	Holds []Hold
	// Together says that they end all at once, as those of a Deployment do: it starts no new pod while an old one is kept.
	Together bool
	// Unasked is how many more deletions its controller is about to ask for.
	Unasked int
}

// NeedsProof reports whether only a node's own pull can show that a replacement gets its images.
func (r Rollout) NeedsProof() bool { return slices.ContainsFunc(r.Holds, Hold.doubtsImage) }

// Ends returns for each hold why it ends now, or nothing. recheckAt is when the answer may change without an event, or zero.
func (r Rollout) Ends(now time.Time) (reasons []core.Reason, recheckAt time.Time) {
	reasons = make([]core.Reason, len(r.Holds))
	allEnd := true
	var newest time.Time
	needsProof := r.NeedsProof()
	for i, h := range r.Holds {
		if needsProof && h.Pull == Starting {
			h.Pull = Running // a slow node must not lose its pod for an image that is not there
		}
		var due time.Time
		reasons[i], due = h.End(now)
		recheckAt = quota.Earlier(recheckAt, due)
		allEnd = allEnd && reasons[i] != ""
		newest = quota.Later(newest, h.Since)
	}
	if askedBy := newest.Add(AskedWithin); r.Together && r.Unasked > 0 && now.Before(askedBy) {
		allEnd = false
		recheckAt = quota.Earlier(recheckAt, askedBy)
	}
	if r.Together && !allEnd {
		clear(reasons)
	}
	return reasons, recheckAt
}
