package quota

import (
	"cmp"
	"slices"
	"time"
)

// The pace of probes. While a pod waits, a sixtieth of the window keeps short limits from idling between readings.
// While none waits, units that come back are read too, but a twelfth of the window apart: somebody may be waiting for
// that reading.
const (
	probeWaiting    = 20 * time.Second
	probeIdle       = 5 * time.Minute
	probeFloor      = time.Second // no two probes are closer than this, except for a pair
	probesPerWindow = 60
	idlePerWindow   = 12
)

// probeInterval returns the regular time between two probes.
func (r *readings) probeInterval(waiting bool) time.Duration {
	if !waiting {
		return max(cmp.Or(max(r.settings.ProbeIdle, 0), probeIdle), probeFloor)
	}
	interval := cmp.Or(max(r.settings.ProbeInterval, 0), probeWaiting)
	if window := r.Window(); window > 0 {
		interval = min(interval, window/probesPerWindow)
	}
	return max(interval, probeFloor)
}

// NextProbe returns when the registry should be asked next. waiting says that pods wait for the answer. jitter, from
// -0.1 to 0.1, spreads the regular interval. Zero: never, because the limit is declared.
func (l *Ledger) NextProbe(waiting bool, jitter float64) time.Time {
	switch {
	case l.settings.Fixed != nil:
		return time.Time{}
	case l.HeadsCharged():
		return Later(Later(l.lastAttempt, l.heads.chargedSince).Add(retestHeads), l.retryAt)
	case l.lastAttempt.IsZero():
		return l.notBefore
	}
	// A reading is the first to show that free pulls cost something again.
	waiting = waiting || l.sums.freePulls > 0 || l.firstAnswerMissing()
	next, soon := l.regularProbe(waiting, jitter), l.lastAttempt.Add(probeFloor)
	switch {
	case waiting:
		next = l.afterNextReturn(Earlier(next, l.nextNews(soon)))
	case l.priceToLearn():
		next = Earlier(next, l.nextCovered(soon)) // before a refill hides the price
	case l.usable: // a registry that refuses probes is not asked more often
		if news := l.nextNews(soon); !news.IsZero() {
			next = Earlier(next, Later(news, l.lastAttempt.Add(max(probeWaiting, l.Window()/idlePerWindow))))
		}
	}
	if l.heads.refused && l.last != nil && l.heads.testedAt.IsZero() {
		// The account is empty, and HEADs may be charged: each unit that comes back could go to the next HEAD.
		next = Later(next, l.lastAttempt.Add(min(refills*l.Refill(), l.Window())))
	}
	return Later(next, l.retryAt)
}

// firstAnswerMissing reports whether the first probes got no answer. Then we ask again soon, and give up after a few.
func (l *Ledger) firstAnswerMissing() bool {
	return l.last == nil && l.unanswered > 0 && l.unanswered < staleIntervals
}

// regularProbe returns when the next probe is due if nothing in particular is expected from it.
func (l *Ledger) regularProbe(waiting bool, jitter float64) time.Time {
	interval := l.probeInterval(waiting)
	next := l.lastAttempt.Add(interval + time.Duration(jitter*float64(interval)))
	soon := l.lastAttempt.Add(probeFloor)
	if l.withoutLimit > 0 && l.withoutLimit < neverAfter {
		next = soon
	}
	needed := !l.usable && (waiting || l.last == nil)
	if needed && l.notBefore.After(l.lastAttempt) {
		next = Earlier(next, Later(soon, l.notBefore))
	}
	return next
}

// afterNextReturn delays a probe by up to a second if units of ours leave a rolling window just after it. Otherwise
// only the probe after that one would show them.
func (l *Ledger) afterNextReturn(next time.Time) time.Time {
	for _, spentAt := range l.lastSpent {
		if returnsAt := spentAt.Add(l.Window()); returnsAt.After(next) && returnsAt.Before(next.Add(probeFloor)) {
			return returnsAt
		}
	}
	return next
}

// nextCovered returns when a reading can first cover another closed claim, and not before soon. Zero: none waits for
// that.
func (l *Ledger) nextCovered(soon time.Time) time.Time {
	var first time.Time
	for c := range l.closed() {
		if coveredAt := c.closed.Add(l.Lag()); coveredAt.After(l.lastAttempt) {
			first = Earlier(first, Later(coveredAt, soon))
		}
	}
	return first
}

// nextNews returns when a reading is likely to say something new, and not before soon: it covers a closed claim, or
// units of ours have left a rolling window.
func (l *Ledger) nextNews(soon time.Time) time.Time {
	window, spentAt := l.Window(), slices.Clone(l.lastSpent)
	for _, s := range l.spent {
		spentAt = append(spentAt, s.End, s.End.Add(-window/logBuckets))
	}
	first := l.nextCovered(soon)
	for _, t := range spentAt {
		if returnsAt := t.Add(window); returnsAt.After(l.lastAttempt) {
			first = Earlier(first, Later(returnsAt, soon))
		}
	}
	return first
}
