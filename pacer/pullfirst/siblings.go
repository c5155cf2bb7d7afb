package pullfirst

import (
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

// An operator may check that a workload can restart, update it, wait, and after a timeout go on to the next one. Rook does. The kept
// pods look healthy, so each check passes, and all workloads would restart together when the image appears.

const (
	// LateAfter is how long a hold may last before its workload's owner may have given up waiting. Until then, workloads that the
	// owner updates together also restart together.
	LateAfter = 30 * time.Second
	// RestartsWithin is how long others wait for a workload to become available again. It is the default progress deadline of a
	// Deployment.
	RestartsWithin = 10 * time.Minute
)

// IsLate reports whether the hold has delayed its rollout by more than a sound pull takes, or is about to.
func (h Hold) IsLate(now time.Time) bool {
	return h.hasFailed || h.Doubted() || now.Sub(h.Terms.Since) >= LateAfter
}

// Sibling is another workload of the same owner that is about to lose a pod, or is not fully available.
type Sibling struct {
	// ReleasedAt is when the deletion of one of its pods was last released. Zero: its restart is not Pace's doing.
	ReleasedAt time.Time
	// Late says that a hold of its rollout was late.
	Late bool
}

// cycleAt returns until when a hold must wait for the siblings at the longest.
func (r Rollout) turnAt(h Hold) (until time.Time) {
	if h.Facts.EndedAs != "" || h.Terms.NetworkAgent {
		return until
	}
	for _, s := range r.Siblings {
		if s.Late || r.Late {
			until = quota.Later(until, s.ReleasedAt.Add(RestartsWithin))
		}
	}
	return until
}
