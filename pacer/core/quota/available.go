package quota

import (
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Available returns what a class may spend now: [math.MaxInt64]/2 on an unlimited account, zero or less where nothing
// may be granted.
func (l *Ledger) Available(now time.Time, class core.Class, d Demand) core.Units {
	if !l.Unlimited(now) && !l.limitUnreadable(now) && l.resultExpired(now) {
		return 0
	}
	return l.freeByLastProbe(now, class, d)
}

// AvailableAfterWait returns what a class may spend once it has waited. The margin for others is gone by then.
func (l *Ledger) AvailableAfterWait(now time.Time, class core.Class) core.Units {
	waited := *l
	waited.wait = wait{since: now.Add(-firstBackOff)}
	return waited.Available(now, class, Demand{})
}

// freeByLastProbe returns what a class could spend if the last probe result still held, however old it is.
func (l *Ledger) freeByLastProbe(now time.Time, class core.Class, d Demand) core.Units {
	if l.Unlimited(now) {
		return math.MaxInt64 / 2
	}
	forRollbacks := l.rollbackReserve(class, d)
	percentage := l.settings.Reserve(class, l.Limit())
	free := l.free(now, forRollbacks)
	if percentage == 0 || (d.Held >= 0 && d.Held <= free) {
		return free // everything that waits fits, so a reserve would only delay it by a window
	}
	return l.free(now, forRollbacks+percentage)
}

// free returns what may be spent now if a reserve is kept.
func (l *Ledger) free(now time.Time, reserve core.Units) core.Units {
	open := l.claims.sums.open
	var free core.Units
	switch f := l.settings.Fixed; {
	case !l.hasValidResult(now) && !l.limitUnreadable(now):
		return -reserve
	case f != nil && f.Rate > 0:
		free = core.Units(math.Floor(l.refilled(now).level)) - (open - l.claims.sums.spentAtStart) - l.settings.Guard
	case f != nil:
		free = f.Pulls - l.spentWithin(now) - open - l.settings.Guard
	case l.limitUnreadable(now):
		free = l.Limit() - l.spentWithin(now) - open - l.settings.Guard
		if l.probes.last != nil && now.Sub(l.probes.last.SentAt) < l.Window() {
			free -= l.others.taken // the registry may still count it
		}
	default:
		free = l.freeFromProbe(now, reserve)
	}
	return l.capped(now, free, open) - reserve
}

// freeFromProbe returns what the last probe result leaves to this cluster, before the reserve is subtracted. Example:
// 60 remain, 12 are reserved and 3 ungated, so 45 are free. The reserve comes off before our share is taken, so that
// each cluster that shares the account keeps as much of it.
func (l *Ledger) freeFromProbe(now time.Time, reserve core.Units) core.Units {
	var forOthers core.Units
	if l.keepsMargin(now) {
		forOthers = l.margin(now)
	}
	ours := l.share(l.probes.last.Header.Remaining-forOthers-reserve) + reserve
	beforeUngated := ours - l.claims.sums.reserved - l.heads.mayCost()
	free := beforeUngated - l.claims.sums.ungated
	if l.starved(now) {
		free = max(free, min(beforeUngated, MaxPerPull))
	}
	return free
}

// Expected returns when the missing number of units may be free in addition to those that are free now. It is a range
// because Pace does not know how the registry counts, nor when others used their units. It depends only on probe
// results and pulls, so the answer stands until one of those changes. It is zero if nothing is missing, or nothing is
// known.
func (l *Ledger) Expected(now time.Time, missing core.Units) Range {
	window := l.Window()
	limit := l.Limit()
	if missing <= 0 || window <= 0 || l.notLimited(now) {
		return Range{}
	}
	if f := l.settings.Fixed; f != nil && f.Rate > 0 {
		exact := l.NextUnit(now).Add(time.Duration(missing-1) * l.Refill())
		return Range{From: exact, To: exact}
	}
	// 250 units of a limit of 100 take two whole windows, and then 50 units more.
	windows := time.Duration((missing - 1) / limit)
	rest := missing - core.Units(windows)*limit
	to := l.whenReturned(now, rest).Add(windows * window)
	from := to
	if l.others.taken > 0 {
		from = l.whenReturned(now, rest-l.others.taken).Add(windows * window)
	}
	// The registry may return units at a steady rate, unless probe results stayed the same for longer than one refill.
	if l.probes.last != nil && l.probes.last.SentAt.Sub(l.probes.changed) <= l.Refill() {
		steady := l.probes.changed.Add(time.Duration(missing) * l.Refill())
		from = Earlier(from, steady)
		to = Later(to, steady)
	}
	return Range{From: Later(from, now), To: Later(to, now)}
}

func (l *Ledger) notLimited(now time.Time) bool { return l.Limit() <= 0 || l.Unlimited(now) }

// whenReturned returns when a rolling window will have returned this many units. Our own leave it one by one, as the
// log says. All others do so within one window.
func (l *Ledger) whenReturned(now time.Time, units core.Units) time.Time {
	window := l.Window()
	countedAt := now
	if !l.countedHere(now) {
		countedAt = l.probes.last.SentAt // what was returned since is still missing, until it is read
	}
	if units <= 0 {
		return countedAt
	}
	for _, s := range l.log.spent.after(countedAt.Add(-window)) {
		units -= s.Units
		if units <= 0 {
			return s.End.Add(window)
		}
	}
	if latest := l.probes.changed.Add(window); l.restored+l.claims.sums.open == 0 && latest.After(now) {
		return latest
	}
	return now.Add(window)
}
