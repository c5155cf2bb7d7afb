package scaleup

import (
	"slices"
	"strings"
	"time"
)

// These are the times within which an autoscaler shows that it acts on a mark.
const (
	// ClaimWithin is for Karpenter, which collects pods for up to 10 s, and looks again every 10 s.
	ClaimWithin = 25 * time.Second
	// StatusWithin is for cluster-autoscaler, which grows one node group in a scan, and may show that only after the next. Scans
	// are 10 s apart by default, and more on a busy machine, so this leaves time for several other groups to go first.
	StatusWithin = 2 * time.Minute
)

// NodeWithin is how long pods wait for the next node that is on its way. By default both autoscalers give up on a node then.
const NodeWithin = 15 * time.Minute

// An autoscaler that seems to ignore marks may only have been at its limit, so the first pause is short. Each further one in a row
// is four times as long.
const (
	firstPause   = 10 * time.Minute
	longestPause = 12 * time.Hour
)

const (
	// reportedFor is how long people can read which pods were not guarded.
	reportedFor = time.Hour
	// continuesWithin is the longest gap between two steps of one scale-up.
	continuesWithin = 10 * time.Minute
)

// Observation is what one scheduling cycle sees of a pool.
type Observation struct {
	Now time.Time

	Waiting int // the gated pods that lack capacity
	// NeedsNode says that some of them are marked and fit nowhere, so that the autoscaler should answer.
	NeedsNode bool
	// HoldEnds is when the first of their holds expires.
	HoldEnds time.Time
	// Ungated says that pods without a gate wait for a node.
	Ungated bool

	Coming       bool          // nodes are on their way
	LastJoined   time.Time     // when the newest node registered
	AnswerWithin time.Duration // how soon the autoscaler shows that nodes are on their way
}

// Next returns the record of a pool after an observation. It is the zero Record once there is nothing left to remember.
func Next(r Record, o Observation) Record {
	if r.State == Finished && o.Now.Sub(r.Since) > continuesWithin && (o.Waiting > 0 || o.Ungated) {
		r.Unguarded = nil
	}
	r.Waiting = o.Waiting
	switch {
	case r.State == Unanswered && r.answeredByRelease(o):
		r.TimesIgnored++
		return r.enter(MarksIgnored, o.Now, pause(r.TimesIgnored))
	case (r.State == Unanswered || r.State == MarksIgnored) && o.Now.Before(r.Deadline):
		return r
	case o.Waiting > 0 && (o.Coming || o.NeedsNode):
		return r.awaitNode(o)
	}
	r.AwaitedSince = time.Time{}
	switch {
	case o.Waiting > 0:
		return r.stayOrEnter(WaitingForQuota, o.Now, max(o.HoldEnds.Sub(o.Now), NodeWithin))
	case o.Ungated:
		return r.stayOrEnter(Unguarded, o.Now, NodeWithin)
	case r.State == Finished && o.Now.Before(r.Deadline):
		return r
	case r.State != Finished && r.TimesIgnored > 0:
		return r.enter(Finished, o.Now, longestPause)
	case r.State != Finished && len(r.Unguarded) > 0:
		return r.enter(Finished, o.Now, reportedFor)
	}
	return Record{}
}

// awaitNode returns the next record while gated pods wait for the autoscaler.
//
// Example: pods are marked at 0 s. A NodeClaim appears at 5 s and fails at 10 s, and so on. Each new request has 25 s for its answer,
// but the pods are released at 15 min unless a node has registered.
func (r Record) awaitNode(o Observation) Record {
	switch {
	case !r.AwaitsNodes():
		r.AwaitedSince = o.Now
	case o.LastJoined.After(r.AwaitedSince):
		r.AwaitedSince = o.LastJoined
		if r.State == NodesRequested { // the node was the answer, and these pods need another
			r.Since = o.LastJoined
		}
	}
	if r.State == NodesRequested && o.Coming && !o.Ungated {
		r.TimesIgnored = 0
	}
	next := NodesRequested
	if o.Coming {
		next = NodesComing
	}
	if r.State != next {
		r.State = next
		r.Since = o.Now
	}
	r.Deadline = r.AwaitedSince.Add(NodeWithin)
	if answerBy := r.Since.Add(o.AnswerWithin); next == NodesRequested && answerBy.Before(r.Deadline) {
		r.Deadline = answerBy
	}
	if o.Now.Before(r.Deadline) {
		return r
	}
	return r.enter(Unanswered, o.Now, o.AnswerWithin)
}

// answeredByRelease reports whether the autoscaler has acted only now that the pods have no gate. If it does not act now either, the
// pool is at its limit or the pods fit no node, and the guard is not at fault. Nor is it if a node was overdue.
func (r Record) answeredByRelease(o Observation) bool {
	wasOverdue := r.Since.Sub(r.AwaitedSince) >= NodeWithin
	return !wasOverdue && !o.Now.After(r.Deadline.Add(o.AnswerWithin)) && (o.Coming || o.LastJoined.After(r.Since))
}

func pause(timesIgnored int) time.Duration {
	length := firstPause
	for i := 1; i < timesIgnored && length < longestPause; i++ {
		length *= 4
	}
	return min(length, longestPause)
}

func (r Record) enter(state State, now time.Time, lasts time.Duration) Record {
	r.State = state
	r.Since = now
	r.Deadline = now.Add(lasts)
	return r
}

func (r Record) stayOrEnter(state State, now time.Time, lasts time.Duration) Record {
	if r.State == state && now.Before(r.Deadline) {
		return r
	}
	return r.enter(state, now, lasts)
}

// AwaitsNodes reports whether gated pods wait for the autoscaler.
func (r Record) AwaitsNodes() bool { return r.State == NodesRequested || r.State == NodesComing }

// IsPaused reports whether no pod of the pool may wait behind its gate.
func (r Record) IsPaused(now time.Time) bool {
	return r.State == MarksIgnored && now.Before(r.Deadline)
}

// ReleasesMarked reports whether pods must lose their gate to ask for a node.
func (r Record) ReleasesMarked() bool { return r.State == Unanswered || r.State == MarksIgnored }

// WithUnguarded returns the record with more pods that asked for nodes without the guard. It does not change the list of r.
func (r Record) WithUnguarded(more UnguardedPods) Record {
	r.Unguarded = slices.Clone(r.Unguarded)
	i, found := slices.BinarySearchFunc(r.Unguarded, more, func(a, b UnguardedPods) int {
		return strings.Compare(string(a.Reason), string(b.Reason))
	})
	if found {
		r.Unguarded[i].Pods += more.Pods
	} else {
		r.Unguarded = slices.Insert(r.Unguarded, i, more)
	}
	return r
}

// Restored returns a record that another leader has stored. That leader's clock may be ahead of ours, which must lengthen no wait.
func (r Record) Restored(now time.Time) Record {
	if ahead := r.Since.Sub(now); ahead > 0 {
		r.Since = now
		r.Deadline = r.Deadline.Add(-ahead)
	}
	if r.AwaitedSince.After(now) {
		r.AwaitedSince = now
	}
	r.CoveredAt = now
	return r
}
