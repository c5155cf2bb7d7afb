package quota

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Repeats reports whether a probe result holds no news, because it equals the last one and no closed claim waits to be
// covered.
func (l *Ledger) Repeats(obs Observation) bool {
	sameAnswer := l.probes.last != nil && obs.Header == l.probes.last.Header && obs.Status == l.probes.last.Status
	return sameAnswer && len(l.claims.uncovered) == 0
}

// Read records the outcome of one probe.
func (l *Ledger) Read(now time.Time, obs Observation) {
	obs.SentAt = NoLaterThan(obs.SentAt, now) // a clock that runs ahead must not cover pulls of the future
	throttled := obs.Status == statusTooManyRequests
	secondOfPair := obs.SentAt.Sub(l.probes.lastAttempt) <= pairWithin
	l.probes.lastAttempt = Later(l.probes.lastAttempt, obs.SentAt)
	l.heads.throttled = throttled && secondOfPair
	if throttled {
		retryAfter := min(max(obs.Header.RetryAfter, 0), MaxRetryAfter)
		l.probes.retryAt = now.Add(retryAfter)
		l.probes.pauseAfter429(obs.SentAt, retryAfter)
	}
	if l.isInconclusive(obs) {
		l.probes.unanswered++
		return
	}
	l.probes.unanswered = 0
	l.probes.learnHeadWhenEmpty(obs)
	switch {
	case obs.Header.HasRemaining && obs.Header.HasLimit:
		l.readLimit(obs)
	case !throttled:
		l.readWithoutLimit(obs)
	}
	l.chooseFixed()
}

// isInconclusive reports whether a probe says nothing about the account, because it got no answer, the server failed,
// or the credentials were rejected. One rejection is conclusive. If a registry has never stated a limit and rejects an
// anonymous probe, it is private, and further probes will not tell more.
func (l *Ledger) isInconclusive(obs Observation) bool {
	if obs.Status == 0 || obs.Status >= 500 {
		return true
	}
	rejected := obs.Refused() && !obs.Header.HasLimit
	return rejected && (l.credentials || l.probes.last != nil)
}

// readWithoutLimit records an answer that states no limit. If a limit was known before, it is now lost.
func (l *Ledger) readWithoutLimit(obs Observation) {
	l.probes.lastAnswer = Later(l.probes.lastAnswer, obs.SentAt)
	l.probes.withoutLimit++
	if l.probes.last != nil && l.probes.lostAt.IsZero() {
		l.probes.lostAt = obs.SentAt
		l.probes.usable = false
	}
	l.cover(obs.SentAt)
	l.batch = newBatch(Observation{})
}

// readLimit records a probe result that has a limit. The order matters, because the result is compared with the last
// one and with the claims before it replaces the former and covers the latter.
func (l *Ledger) readLimit(obs Observation) {
	last := l.probes.last
	if last != nil && obs.SentAt.Before(last.SentAt) {
		return // a newer answer arrived first
	}
	l.probes.lastAnswer = Later(l.probes.lastAnswer, obs.SentAt)
	l.probes.withoutLimit = 0
	l.probes.lostAt = time.Time{}
	obs.Header.Remaining = min(obs.Header.Remaining, obs.Header.Limit)
	if obs.SentAt.Sub(l.LastSent()) > l.longGap() {
		l.probes.unseenUntil = obs.SentAt
	}
	if last != nil {
		obs.Header.Window = cmp.Or(obs.Header.Window, last.Header.Window)
		obs.Header.Source = cmp.Or(obs.Header.Source, last.Header.Source)
	}
	obs.Header.Remaining = l.identity.sources.lowest(obs)
	l.testIdle(obs)
	l.explainFall(obs)
	l.checkIdentity(obs)
	l.estimateForeignUsage(obs)
	if last == nil || last.Header.Remaining != obs.Header.Remaining || last.Header.Limit != obs.Header.Limit {
		l.probes.changed = obs.SentAt
	}
	l.probes.last = &obs
	l.probes.usable = !obs.SentAt.Before(l.probes.notBefore)
	l.cover(obs.SentAt)
	if l.evaluateBatch(obs) {
		l.batch = newBatch(obs)
	}
}

// explainFall compares a probe result with the last one. Quota that has disappeared, and that this cluster cannot have
// spent, was used by others. Example: 60 remained, 3 of our pulls are in flight, now 55 remain, so others used 2.
//
// Pulls that were assumed to be free may explain a fall too. If the fall is larger than what others usually use, those
// pulls cost their full price again.
func (l *Ledger) explainFall(obs Observation) {
	window := obs.Header.Window
	if l.probes.last == nil || l.probes.last.Header.Limit != obs.Header.Limit {
		l.others.decay(obs.SentAt, window)
		return
	}
	fall := l.probes.last.Header.Remaining - obs.Header.Remaining
	var unexplained core.Units
	if fall > 0 {
		unexplained = l.claims.explain(fall)
		if l.probes.usable { // otherwise it may come from pulls that only an earlier leader knew
			l.claims.shown += fall - unexplained
		}
	}
	usual := l.othersMayTake(l.probes.last.SentAt, obs)
	if unexplained > usual && l.claims.sums.freePulls > l.claims.sums.sharedPulls {
		l.revokeFreePrices(obs.SentAt, false)
		unexplained = l.claims.explain(unexplained)
	}
	if l.claims.sums.sharedPulls > 0 && unexplained > usual+tolerableMisses(l.claims.sums.sharedPulls) {
		l.revokeFreePrices(obs.SentAt, true)
		unexplained = l.claims.explain(unexplained)
	}
	// Quota that disappears right after a restart may have been used by pulls we released before it.
	watched := obs.SentAt.Sub(l.probes.since) >= min(window, fallbackWindow)
	if watched && unexplained > max(obs.Header.Limit/2, mismatchAfter) {
		l.others.burstAt = obs.SentAt
	}
	l.others.noteFall(obs.SentAt, window, unexplained)
	l.testHead(obs, fall, unexplained)
}

// estimateForeignUsage splits the used quota into our part and that of other users. Example: the limit is 100, 70 remain, and
// our log has 20 pulls in this window, so others used 10.
func (l *Ledger) estimateForeignUsage(obs Observation) {
	gone := obs.Header.Limit - obs.Header.Remaining
	others := gone - l.surelyCharged(obs.SentAt)
	l.others.taken = max(0, others)
	log := l.spentWithin(obs.SentAt)
	// A pull that is about to leave our log may have left the registry's already.
	lasting := l.spentWithin(obs.SentAt.Add(l.Lag() + obs.Header.Window/logBuckets))
	end := bucketEnd(obs.SentAt, l.logWindow())
	l.others.countHours(obs.SentAt, end, obs.Header.Window, gone-log-l.claims.sums.open, gone-lasting)
	if obs.SentAt.Sub(l.probes.since) < obs.Header.Window {
		l.others.surelyTaken = 0 // the quota may have been used before this ledger began, at any rate or by us
		return
	}
	// Two buckets of our log are blurred: what they leave out proves nothing about others.
	blur := 2 * obs.Header.Limit / logBuckets
	// We note a pull when it has ended, but it is charged earlier. So the registry may have forgotten what our log
	// still holds.
	expiring := log - l.spentWithin(obs.SentAt.Add(l.Lag()))
	// While our own units are returned, a probe result proves little for a moment, just when there is most to grant. So
	// what an earlier probe result proved still counts, as far as this one does not contradict it.
	l.others.surelyTaken = max(0, gone-log-l.claims.sums.open-blur, min(l.others.surelyTaken, others+expiring-blur))
}

// surelyCharged returns how many of our own units the result of a probe sent at a time must include. These are all
// units spent by then, except for pulls that ended less than a lag before.
func (l *Ledger) surelyCharged(sentAt time.Time) core.Units {
	units := l.spentWithin(sentAt)
	for c := range l.claims.closed() {
		if sentAt.Before(c.closed.Add(l.Lag())) {
			units -= c.Units
		}
	}
	return max(units, 0)
}

// cover drops every closed claim that a probe result includes, because the probe was sent long enough after the pull.
func (l *Ledger) cover(sentAt time.Time) {
	var unexplained, late core.Units // late is the part from pulls that were booked only when they ended
	for c := range l.claims.closed() {
		if sentAt.Before(c.closed.Add(l.Lag())) {
			continue
		}
		l.batch.add(c)
		l.claims.shown = max(0, l.claims.shown-c.Units)
		l.claims.drop(c)
		if c.outcome != Pulled {
			continue // perhaps it was not charged
		}
		unexplained += c.unexplained
		if c.closed.Equal(c.opened) {
			late += c.unexplained
		}
	}
	l.others.takeBack(min(late, l.claims.restoreExplanations(unexplained)), l.Window())
}
