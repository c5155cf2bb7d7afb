package supply

import (
	"time"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// incidentEndsAfter is the pause after which a failure begins a new incident: twice a kubelet's longest back-off.
const incidentEndsAfter = 10 * time.Minute

// History records the outcome of every pull and probe of an account. The zero value has seen none.
type History struct {
	// failingSince is the first failure after the last served pull, or zero if there is none.
	failingSince time.Time
	failedAt     time.Time
	servedAt     time.Time
	probeFailed  bool
	// excessErrors is by how many the recent 5xx errors and timeouts outnumber the served pulls.
	excessErrors int
}

// Throttled records an attempt that got a 429.
func (h *History) Throttled(at time.Time) { h.fail(at) }

// Unanswered records an attempt that got a 5xx error or no answer.
func (h *History) Unanswered(at time.Time) {
	h.fail(at)
	h.excessErrors++
}

func (h *History) fail(at time.Time) {
	if at.Sub(h.failedAt) > incidentEndsAfter {
		*h = History{servedAt: h.servedAt, probeFailed: h.probeFailed}
	}
	h.failingSince = quota.Earlier(h.failingSince, at)
	h.failedAt = quota.Later(h.failedAt, at)
}

// Served records a pull that succeeded while that many others ran.
func (h *History) Served(now time.Time, inFlight int) {
	h.failingSince = time.Time{}
	h.servedAt = now
	// Without the cap, the thousands of errors of an outage would outweigh the pulls after it.
	h.excessErrors = max(0, min(h.excessErrors, inFlight+feedback.DefaultMinPods)-1)
}

// Probed records a probe. A failed one only prolongs an incident, because Pace alone may be unable to reach the registry. A good
// one ends an incident only if probes failed too: a registry may answer HEAD requests and still serve no layers.
func (h *History) Probed(sentAt time.Time, failed bool) {
	switch {
	case failed && h.probeFailed && h.isFailing(sentAt):
		h.failedAt = quota.Later(h.failedAt, sentAt)
	case !failed && h.probeFailed:
		h.failingSince = time.Time{}
	}
	h.probeFailed = failed
}

// FailsAtRandom reports whether the registry serves at least as many pulls as end in 5xx errors or timeouts. Holding pods then only
// delays them, because a later pull is as likely to fail.
//
// Example: a tenth of all pulls fail. Of 7 pods, 2 often do, but 5 almost never. If 50 pulls begin at once, the first 5 that end
// have all failed, but 45 still run.
func (h *History) FailsAtRandom(inFlight int) bool {
	return h.excessErrors < feedback.DefaultMinPods || h.excessErrors <= inFlight
}

func (h *History) isFailing(now time.Time) bool {
	return !h.failingSince.IsZero() && now.Sub(h.failedAt) <= incidentEndsAfter
}

// The bounds of a wait whose end nobody knows. The shortest justifies no more than a sound spread.
const (
	shortestUnknownWait = 3 * time.Minute
	longestUnknownWait  = time.Hour
)

// unknownWait guesses how long an incident goes on: four times as long as failures have shown it to last. The time since the last
// failure does not count, because the registry may be back.
//
// Example: pulls fail after 0, 10, 30, 70 and 150 s. The guess is 3 minutes at first, then 280 s, then 10 minutes.
func (h *History) unknownWait() time.Duration {
	if h.failingSince.IsZero() {
		return shortestUnknownWait
	}
	return min(max(4*h.failedAt.Sub(h.failingSince), shortestUnknownWait), longestUnknownWait)
}
