package quota

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Repeats reports whether an answer tells nothing new: it says what the last one said, and no pull waits to be seen
// in it.
func (l *learner) Repeats(obs Observation) bool {
	sameAnswer := l.usable && obs.Header == l.last.Header && obs.Status == l.last.Status
	return sameAnswer && l.sums.closedClaims == 0
}

// Read takes in the outcome of one probe.
func (l *learner) Read(now time.Time, obs Observation) {
	obs.SentAt = NoLaterThan(obs.SentAt, now) // a clock that runs ahead must not cover pulls of the future
	refused, secondOfPair := obs.Status == statusTooManyRequests, obs.SentAt.Sub(l.lastAttempt) <= pairWithin
	l.lastAttempt = Later(l.lastAttempt, obs.SentAt)
	l.heads.refused = refused && secondOfPair
	if refused {
		retryAfter := min(max(obs.Header.RetryAfter, 0), MaxRetryAfter)
		l.retryAt = now.Add(retryAfter)
		l.pauseAfter429(obs.SentAt, retryAfter)
	}
	if l.tellsNothing(obs) {
		l.unanswered++
		return
	}
	l.unanswered = 0
	l.learnHeadWhenEmpty(obs)
	switch {
	case obs.Header.HasRemaining && obs.Header.HasLimit:
		l.readLimit(obs)
	case !refused:
		l.readWithoutLimit(obs)
	}
}

// tellsNothing reports whether an answer says nothing about the account: there was none, or the server failed, or it
// refused our login. One refusal does say something: a registry that never stated a limit and refuses a probe without
// a login is private, and we will never know more.
func (l *learner) tellsNothing(obs Observation) bool {
	if obs.Status == 0 || obs.Status >= 500 {
		return true
	}
	refused := obs.Refused() && !obs.Header.HasLimit
	return refused && (l.credentials || l.last != nil)
}

func (l *learner) readWithoutLimit(obs Observation) {
	l.lastAnswer = Later(l.lastAnswer, obs.SentAt)
	l.withoutLimit++
	if l.last != nil && l.lostAt.IsZero() {
		l.lostAt = obs.SentAt
		l.usable = false
	}
	l.cover(obs.SentAt)
	l.beginBatch(Observation{})
}

func (l *learner) readLimit(obs Observation) {
	if l.last != nil && obs.SentAt.Before(l.last.SentAt) {
		return // a newer answer came first
	}
	l.lastAnswer = Later(l.lastAnswer, obs.SentAt)
	l.withoutLimit, l.lostAt = 0, time.Time{}
	obs.Header.Remaining = min(obs.Header.Remaining, obs.Header.Limit)
	if obs.SentAt.Sub(l.LastSent()) > l.longGap() {
		l.unseenUntil = obs.SentAt
	}
	if l.last != nil {
		obs.Header.Window = cmp.Or(obs.Header.Window, l.last.Header.Window)
		obs.Header.Source = cmp.Or(obs.Header.Source, l.last.Header.Source)
	}
	obs.Header.Remaining = l.sources.lowest(obs)
	l.explainFall(obs)
	l.checkIdentity(obs)
	l.countOthers(obs)
	if l.last == nil || l.last.Header.Remaining != obs.Header.Remaining || l.last.Header.Limit != obs.Header.Limit {
		l.changed = obs.SentAt
	}
	l.last = &obs
	l.usable = !obs.SentAt.Before(l.notBefore)
	l.cover(obs.SentAt)
	if l.audit(obs) {
		l.beginBatch(obs)
	}
}

// explainFall compares a reading with the last one. What is missing now and nobody here can have spent, others took.
// An example: 60 remained, we have 3 pulls under way, now 55 remain, so others took 2.
//
// Pulls that were believed to be free may explain a fall too: if it is larger than what others usually take, those
// pulls cost their full price again.
func (l *learner) explainFall(obs Observation) {
	window := obs.Header.Window
	if l.last == nil || l.last.Header.Limit != obs.Header.Limit {
		l.others.decay(obs.SentAt, window)
		return
	}
	fall := l.last.Header.Remaining - obs.Header.Remaining
	var unexplained core.Units
	if fall > 0 {
		unexplained = l.explain(fall)
	}
	usual := l.othersMayTake(l.last.SentAt, obs)
	if unexplained > usual && l.sums.freePulls > l.sums.sharedPulls {
		l.disbelieve(obs.SentAt, false)
		unexplained = l.explain(unexplained)
	}
	if l.sums.sharedPulls > 0 && unexplained > usual+tolerableMisses(l.sums.sharedPulls) {
		l.disbelieve(obs.SentAt, true)
		unexplained = l.explain(unexplained)
	}
	// What is gone soon after a start, our own pulls from before it may have taken.
	if watched := obs.SentAt.Sub(l.since) >= min(window, fallbackWindow); watched && unexplained > max(obs.Header.Limit/2, mismatchAfter) {
		l.others.leaptAt = obs.SentAt
	}
	l.others.noteFall(obs.SentAt, window, unexplained)
	l.testHead(obs, fall, unexplained)
}

// countOthers splits what is gone from the limit into our part and that of others. An example: the limit is 100, 70
// remain, our log has 20 pulls of this window, so others took 10.
func (l *learner) countOthers(obs Observation) {
	gone := obs.Header.Limit - obs.Header.Remaining
	others := gone - l.surelyCharged(obs.SentAt)
	l.others.taken = max(0, others)
	log := l.spentWithin(obs.SentAt)
	// A pull that is about to leave our log may have left the registry's already.
	lasting := l.spentWithin(obs.SentAt.Add(l.Lag() + obs.Header.Window/logBuckets))
	l.others.countHours(obs.SentAt, l.bucketEnd(obs.SentAt), obs.Header.Window, gone-log-l.sums.open, gone-lasting)
	if obs.SentAt.Sub(l.since) < obs.Header.Window {
		l.others.surelyTaken = 0 // it may have been taken before we watched, at any pace or by us
		return
	}
	// Two buckets of our log are blurred: what they leave out proves nothing about others.
	blur := 2 * obs.Header.Limit / logBuckets
	// We note a pull when it has ended, but it is charged earlier. So the registry may have forgotten what our log
	// still holds.
	expiring := log - l.spentWithin(obs.SentAt.Add(l.Lag()))
	// While our own units come back, a reading proves little for a moment, just when there is most to grant. So what
	// an earlier reading proved still counts, as far as this one does not contradict it.
	l.others.surelyTaken = max(0, gone-log-l.sums.open-blur, min(l.others.surelyTaken, others+expiring-blur))
}

// surelyCharged returns how many of our own units a reading sent at a time must contain: all that were spent by then,
// except for pulls that ended less than a lag before.
func (l *learner) surelyCharged(sentAt time.Time) core.Units {
	units := l.spentWithin(sentAt)
	for c := range l.closed() {
		if sentAt.Before(c.closed.Add(l.Lag())) {
			units -= c.Units
		}
	}
	return max(units, 0)
}

// cover drops every closed claim that a reading contains, because it was sent long enough after the pull.
func (l *learner) cover(sentAt time.Time) {
	var unexplained, late core.Units // late: of pulls that were booked only when they ended
	for c := range l.closed() {
		if sentAt.Before(c.closed.Add(l.Lag())) {
			continue
		}
		l.addToBatch(c)
		l.drop(c)
		if c.outcome != Pulled {
			continue // perhaps it was not charged
		}
		unexplained += c.unexplained
		if c.closed.Equal(c.opened) {
			late += c.unexplained
		}
	}
	l.others.takeBack(min(late, l.restoreExplanations(unexplained)), l.Window())
}
