package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Close ends a claim. What may have been charged stays subtracted until a probe result covers it.
func (l *Ledger) Close(now time.Time, id string, outcome Outcome) {
	c := l.claims.byID[id]
	l.end(now, id, outcome)
	if c != nil && c.Shared && outcome == Pulled {
		l.trustSharingAgain(now)
	}
}

// fixedPause is how long a declared limit pauses after a 429, unless its window is shorter. It is as long as the first
// back-off of the circuit breaker.
const fixedPause = 30 * time.Second

// Throttled records that the registry answered a pull with 429. Nothing is granted until a probe has been answered that
// was sent after the 429 and after the time that the registry asked for. A declared limit is not probed, so it pauses
// for a while, and the token bucket of a declared rate is emptied. Pulls that were assumed to be free cost their full
// price again, because a working mirror sends no 429.
func (l *Ledger) Throttled(throttledAt time.Time, retryAfter time.Duration) {
	if f := l.fixed; f != nil {
		retryAfter = max(retryAfter, min(fixedPause, l.Window()))
		if f.Rate > 0 {
			l.tokens = tokenBucket{min(0, l.refilled(throttledAt).level), throttledAt}
		}
	}
	l.revokeFreePrices(throttledAt, false)
	l.claims.shown = 0 // a throttled pull was not charged, so the fall that it seemed to explain came from others
	l.identity.confirmEmpty()
	l.probes.pauseAfter429(throttledAt, retryAfter)
}

// Missed notes that the registry throttled a pull that another node should have served.
func (l *Ledger) Missed(throttledAt time.Time) {
	l.batch.throttled++
	if core.Units(l.batch.throttled) > tolerableMisses(l.claims.sums.sharedPulls) {
		l.revokeFreePrices(throttledAt, true)
	}
}
