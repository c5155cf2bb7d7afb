package quota

import (
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Demand is what the free units depend on besides the ledger.
type Demand struct {
	Rollback core.Units // what a rollback of every live rollout would have to pull now
	// Held is what all held pods, and those still to come, may cost. If that fits into what is free, the percentage
	// reserve is dropped. Negative: no end is known.
	Held core.Units
}

// Available returns what a class may spend now: [math.MaxInt64]/2 on an unlimited account, zero or less where nothing
// may be granted.
func (l *supply) Available(now time.Time, class core.Class, d Demand) core.Units {
	if !l.Unlimited(now) && !l.readingLost(now) && l.outlived(now) {
		return 0
	}
	return l.freeByLastReading(now, class, d)
}

// AvailableAfterWait returns what a class may spend once it has waited. The margin for others is gone by then.
func (l *supply) AvailableAfterWait(now time.Time, class core.Class) core.Units {
	waited := *l
	waited.wait = wait{since: now.Add(-firstRefusal)}
	return waited.Available(now, class, Demand{})
}

// freeByLastReading returns what a class could spend if the last reading still held, however old it is.
func (l *supply) freeByLastReading(now time.Time, class core.Class, d Demand) core.Units {
	if l.Unlimited(now) {
		return math.MaxInt64 / 2
	}
	forRollbacks, percentage := l.rollbackReserve(class, d), l.settings.Reserve(class, l.Limit())
	free := l.free(now, forRollbacks)
	if percentage == 0 || d.Held >= 0 && d.Held <= free {
		return free // all that waits fits: a reserve would only add another window
	}
	return l.free(now, forRollbacks+percentage)
}

// leavesReserve reports whether a class leaves the reserves to more urgent ones.
func leavesReserve(class core.Class) bool { return class > core.ClassRollout }

// rollbackReserve returns what a class leaves for rollbacks: at most half of the limit, so that the class can go on.
func (l *supply) rollbackReserve(class core.Class, d Demand) core.Units {
	if !l.settings.RollbackReserve || !leavesReserve(class) {
		return 0
	}
	return min(max(d.Rollback, 0), l.Limit()/2)
}

// Reserve returns what a class leaves of a limit, apart from what it leaves for rollbacks.
func (s Settings) Reserve(class core.Class, limit core.Units) core.Units {
	if !leavesReserve(class) {
		return 0
	}
	return limit * 3 * core.Units(s.ReservePercent) / 100
}

// free returns what may be spent now if a reserve is kept.
func (l *supply) free(now time.Time, reserve core.Units) core.Units {
	open := l.sums.open
	var free core.Units
	switch f := l.settings.Fixed; {
	case !l.readable(now) && !l.readingLost(now):
		return -reserve
	case f != nil && f.Rate > 0:
		free = core.Units(math.Floor(l.refilled(now).level)) - (open - l.sums.spentAtStart) - l.settings.Guard
	case f != nil:
		free = f.Pulls - l.spentWithin(now) - open - l.settings.Guard
	case l.readingLost(now):
		free = l.Limit() - l.spentWithin(now) - open - l.settings.Guard
		if l.last != nil && now.Sub(l.last.SentAt) < l.Window() {
			free -= l.others.taken // the registry may still count it
		}
	default:
		free = l.freeOfReading(now, reserve)
	}
	return l.capped(now, free, open) - reserve
}

// freeOfReading returns what the last reading leaves to this cluster, before the reserve is subtracted. An example:
// 60 remain, 12 are reserved and 3 ungated, so 45 are free. The reserve comes off before our share is taken, so that
// each cluster that shares the account keeps as much of it.
func (l *supply) freeOfReading(now time.Time, reserve core.Units) core.Units {
	var forOthers core.Units
	if l.patient(now) {
		forOthers = l.margin(now)
	}
	beforeUngated := l.share(l.last.Header.Remaining-forOthers-reserve) + reserve - l.sums.reserved - l.heads.mayCost()
	free := beforeUngated - l.sums.ungated
	if l.waitedForLong(now) {
		free = max(free, min(beforeUngated, MaxPerPull))
	}
	return free
}

// fractional reports whether this cluster may take only a part of the account.
func (l *supply) fractional() bool { return l.settings.Fraction > 0 && l.settings.Fraction < 1 }

// countedHere reports whether the limit is counted here and not read. Our fraction is then one of the limit, because
// nobody says what remains.
func (l *supply) countedHere(now time.Time) bool {
	return l.settings.Fixed != nil || l.readingLost(now)
}

// share returns the part of the remaining units that this cluster may take at a reading. What the other clusters do
// not take of theirs is there again at the next reading.
func (l *supply) share(remaining core.Units) core.Units {
	remaining -= l.settings.Guard
	if l.fractional() && remaining > 0 {
		return fraction(l.settings.Fraction, remaining)
	}
	return remaining
}

// Ceiling returns the most that this cluster can ever be given at once.
func (l *supply) Ceiling() core.Units { return max(1, l.ceiling(0)) }

// Most returns the most that a class can ever be given at once: the ceiling less the reserves that it leaves.
func (l *supply) Most(class core.Class, d Demand) core.Units {
	return l.ceiling(l.rollbackReserve(class, d) + l.settings.Reserve(class, l.Limit()))
}

func (l *supply) ceiling(reserve core.Units) core.Units {
	if l.settings.Fixed != nil {
		return l.perWindow(true) - reserve
	}
	return min(l.share(l.Limit()-reserve), l.perWindow(false)-reserve)
}

// perWindow returns what this cluster can be given in a window.
func (l *supply) perWindow(countedHere bool) core.Units {
	units := l.Limit()
	if l.fractional() && countedHere {
		units = fraction(l.settings.Fraction, units)
	}
	if top := l.settings.MaxPerWindow; top > 0 {
		units = min(units, top)
	}
	return units
}

// capped bounds the free units by what this cluster may take in a window. Clusters that share an account do not see
// each other's grants, and may grant on old readings. If their caps add up to the limit they stay within it all the
// same, because none takes more than its cap in any window.
func (l *supply) capped(now time.Time, free, open core.Units) core.Units {
	countedHere := l.countedHere(now)
	if l.settings.MaxPerWindow <= 0 && !(l.fractional() && countedHere) {
		return free
	}
	return min(free, l.perWindow(countedHere)-l.spentWithin(now)-(open-l.sums.spentAtStart))
}

// fraction returns a part of some units, rounded down but never below one: a small part would otherwise be nothing
// for ever. The tiny addition makes 0.29 of 100 come out as 29 and not as 28.
func fraction(part float64, units core.Units) core.Units {
	return min(units, max(1, core.Units(math.Floor(part*float64(units)+1e-9))))
}

// Range is a span of time within which something is expected.
type Range struct {
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
}

// Minutes returns the range widened to whole minutes. People are told nothing finer, so that two messages about the
// same moment agree although they were written seconds apart.
func (r Range) Minutes() Range {
	return Range{From: r.From.Truncate(time.Minute), To: r.To.Add(time.Minute - 1).Truncate(time.Minute)}
}

// IsZero reports whether nothing is expected.
func (r Range) IsZero() bool { return r.From.IsZero() && r.To.IsZero() }

// Expected returns when so many more units than now may be free. It is a range because we do not know how the
// registry counts, nor when others took their units. It depends on readings and pulls only, so the answer stands
// until one of them brings something new. Zero: nothing is missing, or nothing is known.
func (l *supply) Expected(now time.Time, missing core.Units) Range {
	window, limit := l.Window(), l.Limit()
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
	from, to := l.whenReturned(now, rest-l.others.taken).Add(windows*window), l.whenReturned(now, rest).Add(windows*window)
	// Perhaps units come back one by one. If none did in the time that one takes, they do not.
	if l.last != nil && l.last.SentAt.Sub(l.changed) <= l.Refill() {
		steady := l.changed.Add(time.Duration(missing) * l.Refill())
		from, to = Earlier(from, steady), Later(to, steady)
	}
	return Range{From: Later(from, now), To: Later(to, now)}
}

func (l *supply) notLimited(now time.Time) bool { return l.Limit() <= 0 || l.Unlimited(now) }

// whenReturned returns when a rolling window will have given back so many units. Our own leave it one by one, as the
// log says. All others do so within one window.
func (l *supply) whenReturned(now time.Time, units core.Units) time.Time {
	window, countedAt := l.Window(), now
	if !l.countedHere(now) {
		countedAt = l.last.SentAt // what came back since is still missing, until it is read
	}
	if units <= 0 {
		return countedAt
	}
	for _, s := range l.spent.after(countedAt.Add(-window)) {
		if units -= s.Units; units <= 0 {
			return s.End.Add(window)
		}
	}
	if latest := l.changed.Add(window); l.restored+l.sums.open == 0 && latest.After(now) {
		return latest
	}
	return now.Add(window)
}
