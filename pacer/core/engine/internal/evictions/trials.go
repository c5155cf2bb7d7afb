package evictions

import (
	"time"

	"github.com/pullpace/pace/pacer/core/feedback"
)

const (
	// successorPullsAfter is how long a new pod takes to ask the registry, measured on a real kubelet. Until then its pull may not count
	// as in flight.
	successorPullsAfter = 4 * time.Second
	// longestTrialPause is the longest back-off of a kubelet.
	longestTrialPause = 5 * time.Minute
)

// Trials paces the retries on a registry that reports no quota, where only a pull shows whether there is room. A successor may get no
// gate, so the measured limit must apply to the eviction. The zero value is ready to use.
//
// Example: a registry serves one pull a second. Of 100 DaemonSet pods that are replaced at once, 99 are throttled again, and their
// back-off begins anew at 10 s.
type Trials struct {
	lastAt time.Time
	// pause is how long the next retry waits unless a pull closes the circuit breaker. It doubles with each retry that does not.
	pause time.Duration
}

// Allowed returns how many pods may be replaced now, while so many pulls are in flight. With a half-open circuit breaker it is at
// most one, whose successor shows whether the registry serves again.
func (t Trials) Allowed(now time.Time, limit feedback.LearnedLimit, inFlight int, breaker feedback.State) int {
	wait := max(successorPullsAfter, limit.Interval)
	slots := limit.InFlight - inFlight
	if breaker != feedback.OK {
		wait = max(wait, t.pause)
		slots = min(slots, 1)
	}
	if now.Sub(t.lastAt) < wait {
		return 0
	}
	return slots
}

// After returns the state after a pod was replaced.
func (t Trials) After(now time.Time, breaker feedback.State) Trials {
	switch {
	case now.Sub(t.lastAt) < successorPullsAfter: // both are of one decision
		return t
	case breaker != feedback.OK:
		return Trials{lastAt: now, pause: min(2*max(t.pause, successorPullsAfter), longestTrialPause)}
	}
	return Trials{lastAt: now, pause: 2 * successorPullsAfter}
}
