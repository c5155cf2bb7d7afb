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

// LeftByLastProbe returns what the last probe result leaves after this cluster's pulls, even if nothing may be granted on it.
// A restart drops the claims of pulls that have ended, but the spend log still has their units. Both count the same pulls, so
// the larger sum applies. The log's bucket that contains the probe is left out, because the result may include its pulls.
//
// Example: 2 remained, and two pulls ended in later buckets. A new leader has no claim for them, but none is left.
func (l *Ledger) LeftByLastProbe() core.Units {
	claimed := l.claims.sums.reserved + l.claims.sums.ungated
	if l.probes.last == nil {
		return -claimed
	}
	answered := Later(l.probes.last.SentAt, l.probes.lastAnswer)
	spentSince := l.log.spent.after(bucketEnd(answered, l.logWindow())).sum()
	return l.probes.last.Header.Remaining - max(claimed, l.claims.sums.open+spentSince)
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
	open := l.claims.sums.open - l.overdueStarts(now)
	var free core.Units
	switch f := l.fixed; {
	case !l.hasValidResult(now) && !l.limitUnreadable(now):
		return -reserve
	case f != nil && f.Rate > 0:
		free = core.Units(math.Floor(l.refilled(now).level)) - (open - l.claims.sums.spentAtStart) - l.settings.Guard
	case f != nil:
		free = f.Pulls - l.spentWithin(now) - (open - l.claims.sums.spentAtStart) - l.settings.Guard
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

// overdueStarts returns the units of starts that were reserved more than a window ago. Their pods wait for something else, such as a
// volume, and must cost other pods no more than if they had started at once. Each counts again when it is sent.
func (l *Ledger) overdueStarts(now time.Time) (units core.Units) {
	if l.PerStart() == 0 {
		return 0
	}
	edge := now.Add(-l.logWindow())
	for _, c := range l.claims.byID {
		if c.Start && c.closed.IsZero() && c.opened.Before(edge) {
			units += c.Units - c.spentAtStart
		}
	}
	return units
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
	beforeUngated := ours - l.claims.sums.reserved + l.countedTwice(now) - l.heads.mayCost()
	free := beforeUngated - l.claims.sums.ungated
	if l.starved(now) {
		free = max(free, min(beforeUngated, MaxPerPull))
	}
	return free
}

// countedTwice returns the units that are still set aside for pulls although the last probe result shows them. A registry
// charges a pull when it begins, and the pull may then take minutes. Where others use the account, a fall may be theirs.
//
// Example: 100 remained, 40 pulls began, and now 70 remain. 30 of the 40 are counted twice, so 60 are free.
func (l *Ledger) countedTwice(now time.Time) core.Units {
	if l.claims.shown == 0 || l.fractional() || l.margin(now) > 0 {
		return 0
	}
	return min(l.claims.shown, l.claims.sums.reserved+l.claims.sums.ungated)
}

func (l *Ledger) notLimited(now time.Time) bool { return l.Limit() <= 0 || l.Unlimited(now) }
