package quota

import "time"

// NextProbe returns when the registry should be asked next. waiting says that pods wait for the answer. jitter, from
// -0.1 to 0.1, spreads the regular interval. Zero: never, because the limit is declared.
func (l *Ledger) NextProbe(waiting bool, jitter float64) time.Time {
	switch {
	case l.settings.Fixed != nil:
		return time.Time{}
	case l.HeadsCharged():
		return Later(Later(l.probes.lastAttempt, l.heads.chargedSince).Add(retestHeads), l.probes.retryAt)
	case l.probes.lastAttempt.IsZero():
		return l.probes.notBefore
	case l.heads.neverFull > 0 && !waiting:
		return Later(l.probes.lastAttempt.Add(l.Window()+probeFloor), l.probes.retryAt)
	}
	// A probe result is the first to show that free pulls cost something again.
	waiting = waiting || l.claims.sums.freePulls > 0 || l.probes.firstAnswerMissing()
	next := l.regularProbe(waiting, jitter)
	soon := l.probes.lastAttempt.Add(probeFloor)
	switch {
	case waiting:
		next = l.afterNextReturn(Earlier(next, l.nextChange(soon)))
	case l.priceToLearn():
		next = Earlier(next, l.nextCovered(soon)) // before a refill hides the price
	case l.probes.usable: // a registry that throttles probes is not asked more often
		if change := l.nextChange(soon); !change.IsZero() {
			next = Earlier(next, Later(change, l.probes.lastAttempt.Add(max(probeWaiting, l.Window()/idlePerWindow))))
		}
	}
	if l.heads.throttled && l.probes.last != nil && l.heads.testedAt.IsZero() {
		// The account is empty, and HEADs may be charged: each unit that is returned could go to the next HEAD.
		next = Later(next, l.probes.lastAttempt.Add(min(refillsBeforeRetry*l.Refill(), l.Window())))
	}
	return Later(next, l.probes.retryAt)
}

// regularProbe returns when the next probe is due if nothing in particular is expected from it.
func (l *Ledger) regularProbe(waiting bool, jitter float64) time.Time {
	interval := l.probeInterval(waiting)
	next := l.probes.lastAttempt.Add(interval + time.Duration(jitter*float64(interval)))
	soon := l.probes.lastAttempt.Add(probeFloor)
	if l.probes.withoutLimit > 0 && l.probes.withoutLimit < neverAfter {
		next = soon
	}
	needed := !l.probes.usable && (waiting || l.probes.last == nil)
	if needed && l.probes.notBefore.After(l.probes.lastAttempt) {
		next = Earlier(next, Later(soon, l.probes.notBefore))
	}
	return next
}

// afterNextReturn delays a probe by up to a second if units of ours leave a rolling window just after it. Otherwise
// only the probe after that one would show them.
func (l *Ledger) afterNextReturn(next time.Time) time.Time {
	for _, spentAt := range l.log.lastSpent {
		if returnsAt := spentAt.Add(l.Window()); returnsAt.After(next) && returnsAt.Before(next.Add(probeFloor)) {
			return returnsAt
		}
	}
	return next
}

// nextCovered returns when a probe result can first cover another closed claim, and not before soon. Zero: none waits
// for that.
func (l *Ledger) nextCovered(soon time.Time) time.Time {
	var first time.Time
	for c := range l.claims.closed() {
		if coveredAt := c.closed.Add(l.Lag()); coveredAt.After(l.probes.lastAttempt) {
			if !coveredAt.After(soon) {
				return soon
			}
			first = Earlier(first, coveredAt)
		}
	}
	return first
}

// nextChange returns when a probe result is likely to differ from the last one, but no earlier than soon. That is when
// it covers a closed claim, or when units of ours have left a rolling window.
func (l *Ledger) nextChange(soon time.Time) time.Time {
	window := l.Window()
	seenUpTo := l.probes.lastAttempt.Add(-window) // units that were spent by then had returned before the last probe
	var oldest time.Time
	note := func(spentAt time.Time) {
		if spentAt.After(seenUpTo) {
			oldest = Earlier(oldest, spentAt)
		}
	}
	for _, spentAt := range l.log.lastSpent {
		note(spentAt)
	}
	for _, s := range l.log.spent {
		note(s.End)
		note(s.End.Add(-window / logBuckets))
	}
	if oldest.IsZero() {
		return l.nextCovered(soon)
	}
	return Earlier(l.nextCovered(soon), Later(oldest.Add(window), soon))
}
