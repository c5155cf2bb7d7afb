package quota

import "time"

// Grade says how far a probe result can be trusted.
type Grade string

// The grades; docs/reference/accounting.md says what follows from each.
const (
	GradeNone     Grade = ""         // nothing read yet
	GradeOK       Grade = "OK"       // limit and remaining are known
	GradeNever    Grade = "Never"    // the registry sends no limit, so nothing is held
	GradeLost     Grade = "Lost"     // the limit was sent before and is absent now
	GradeStale    Grade = "Stale"    // no answer for too long
	GradeMismatch Grade = "Mismatch" // the probe result belongs to another identity
)

// Grade returns how far the last probe result can be trusted now.
func (l *Ledger) Grade(now time.Time) Grade {
	switch {
	case l.settings.Fixed != nil:
		return GradeOK
	case l.identity.mismatch != DoubtNone:
		return GradeMismatch
	case l.HeadsCharged():
		return GradeStale // probing has stopped
	case !l.probes.lostAt.IsZero():
		return GradeLost
	case !now.Before(l.staleAt()):
		return GradeStale
	case l.probes.last == nil && l.probes.withoutLimit >= neverAfter:
		return GradeNever
	case l.probes.last == nil:
		return GradeNone
	}
	return GradeOK
}

// staleAt returns when the probe result becomes stale unless an answer arrives. That is sooner after several unanswered
// probes than while no probe has been sent.
func (l *Ledger) staleAt() time.Time {
	if l.HeadsCharged() {
		return l.heads.chargedSince
	}
	answered := Later(l.probes.lastAnswer, l.probes.since)
	if l.probes.last == nil && l.probes.unanswered > 0 {
		return answered.Add(firstWithin)
	}
	if l.probes.unanswered >= staleIntervals {
		return answered.Add(staleAfter)
	}
	return answered.Add(max(staleAfter, staleIntervals*l.probeInterval(false)))
}

// Unlimited reports whether nothing is held for the account now: the registry states no limit, or the one that it
// states is not ours.
func (l *Ledger) Unlimited(now time.Time) bool {
	if g := l.Grade(now); g == GradeNever || g == GradeMismatch {
		return true
	}
	return l.Limit() <= 0 && l.lostForAWindow(now)
}

// Opened reports whether a known limit has been missing for a whole window. Pods then start without a probe result, one
// at each Refill of the limit that was known.
func (l *Ledger) Opened(now time.Time) bool {
	return l.fixed == nil && l.Limit() > 0 && l.lostForAWindow(now)
}

// lostForAWindow reports whether the limit has been missing for its whole window. If none was ever known, there is no
// window to wait for.
func (l *Ledger) lostForAWindow(now time.Time) bool {
	window := max(l.Window(), fallbackWindow)
	switch l.Grade(now) {
	case GradeLost:
		return now.Sub(l.probes.lostAt) >= window
	case GradeStale:
		return l.probes.last == nil || now.Sub(l.staleAt()) >= window
	}
	return false
}

// limitUnreadable reports whether probes no longer report the limit, so that the ledger counts the pulls itself.
func (l *Ledger) limitUnreadable(now time.Time) bool {
	g := l.Grade(now)
	return l.fixed == nil && (g == GradeLost || g == GradeStale)
}

// Usable reports whether pulls may be granted on the last probe result now. A declared limit needs no probe, and pauses
// after a 429.
func (l *Ledger) Usable(now time.Time) bool { return l.hasValidResult(now) && !l.resultExpired(now) }

// hasValidResult reports whether there is a probe result that nothing has invalidated, or none is needed.
func (l *Ledger) hasValidResult(now time.Time) bool {
	if l.fixed != nil {
		return !l.Refused(now)
	}
	return l.probes.usable && l.probes.last != nil
}

// hasTrustedResult reports whether the limit is probed, and the last result is usable and has the grade OK.
func (l *Ledger) hasTrustedResult(now time.Time) bool {
	return l.fixed == nil && l.probes.usable && l.Grade(now) == GradeOK
}

// resultExpired reports whether the last probe result is older than its window. Every unit that it counted has been
// returned since, and may have been used again. The result may still be shown, but no pulls are granted on it.
func (l *Ledger) resultExpired(now time.Time) bool {
	return l.fixed == nil && l.probes.last != nil && TooOld(now, l.probes.last.SentAt, l.Window())
}

// TooOld reports whether a probe result says nothing about the remaining quota any more, because it is older than its
// window. Every pull that it counted has been returned since, and others may have used the quota again.
//
// Example: the limit is 12 pulls in 90 s, and a probe found 0 left five minutes ago. Now 0 to 12 are left.
//
// Pace grants no pulls on such a result, and does not call a quota exhausted or name a time because of it.
func TooOld(now, sentAt time.Time, window time.Duration) bool {
	return window > 0 && now.Sub(sentAt) > max(window, staleIntervals*probeFloor)
}

// TooOld reports whether the account depends on a probe result that is [TooOld]. It is false while Pace counts the
// pulls itself, because the limit is declared or cannot be read.
func (l *Ledger) TooOld(now time.Time) bool { return l.resultExpired(now) && !l.limitUnreadable(now) }

// Refused reports whether nothing may be granted because of a 429.
func (l *Ledger) Refused(now time.Time) bool {
	if l.fixed != nil {
		return !l.probes.throttledAt.IsZero() && now.Before(l.probes.notBefore)
	}
	return l.probes.throttledAt.After(l.LastSent())
}

// Exhausted reports whether the registry's last word was that no quota remains. Reservations do not count.
func (l *Ledger) Exhausted(now time.Time) bool {
	last := l.probes.last
	return l.fixed == nil && last != nil && last.Header.HasRemaining && last.Header.Remaining <= 0 && !l.resultExpired(now)
}

// Distrust invalidates the results of all probes sent before now plus the lag. After a start, pulls may be in flight
// that the ledger was not told about.
func (l *Ledger) Distrust(now time.Time) {
	l.probes.notBefore = now.Add(l.Lag())
	l.probes.usable = false
}

// Excuse ends the pauses that the registry asked for, at the request of an operator. Pulls may be granted on the next
// probe result.
func (l *Ledger) Excuse(now time.Time) {
	l.probes.notBefore = Earlier(l.probes.notBefore, now)
	l.probes.retryAt = Earlier(l.probes.retryAt, now)
}

// HeadsCharged reports whether we know that the registry charges for a HEAD. Probing then stops.
func (l *Ledger) HeadsCharged() bool { return !l.heads.chargedSince.IsZero() }

// NotBefore returns the earliest time at which a probe may be sent for pulls to be granted on its result.
func (l *Ledger) NotBefore() time.Time { return l.probes.notBefore }

// ThrottledAt returns when a pull was last throttled.
func (l *Ledger) ThrottledAt() time.Time { return l.probes.throttledAt }

// Unanswered reports whether the last probe got no answer.
func (l *Ledger) Unanswered() bool { return l.probes.unanswered > 0 }

// LastAttempt returns when the last probe was sent, zero before the first.
func (l *Ledger) LastAttempt() time.Time { return l.probes.lastAttempt }

// LastSent returns when the last probe was sent whose result had a limit, zero before the first.
func (l *Ledger) LastSent() time.Time { return l.probes.lastSent() }
