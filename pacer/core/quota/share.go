package quota

import (
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// fractional reports whether this cluster may take only a part of the account.
func (l *Ledger) fractional() bool { return l.settings.Fraction > 0 && l.settings.Fraction < 1 }

// countedHere reports whether the ledger counts the pulls itself instead of probing. Our fraction is then a fraction of
// the limit, because the remaining quota is not known.
func (l *Ledger) countedHere(now time.Time) bool {
	return l.fixed != nil || l.limitUnreadable(now)
}

// share returns the part of the remaining units that this cluster may take at a probe result. What the other clusters
// do not take of theirs is there again at the next probe result.
func (l *Ledger) share(remaining core.Units) core.Units {
	remaining -= l.settings.Guard
	if l.fractional() && remaining > 0 {
		return fraction(l.settings.Fraction, remaining)
	}
	return remaining
}

// Ceiling returns the most that this cluster can ever be given at once.
func (l *Ledger) Ceiling() core.Units { return max(1, l.ceiling(0)) }

// Most returns the most that a class can ever be given at once: the ceiling less the reserves that it leaves.
func (l *Ledger) Most(class core.Class, d Demand) core.Units {
	return l.ceiling(l.rollbackReserve(class, d) + l.settings.Reserve(class, l.Limit()))
}

func (l *Ledger) ceiling(reserve core.Units) core.Units {
	if l.fixed != nil {
		return l.perWindow(true) - reserve
	}
	return min(l.share(l.Limit()-reserve), l.perWindow(false)-reserve)
}

// perWindow returns what this cluster can be given in a window.
func (l *Ledger) perWindow(countedHere bool) core.Units {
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
// each other's grants, and may grant on old probe results. If their caps add up to the limit they stay within it all
// the same, because none takes more than its cap in any window.
func (l *Ledger) capped(now time.Time, free, open core.Units) core.Units {
	countedHere := l.countedHere(now)
	if l.settings.MaxPerWindow <= 0 && !(l.fractional() && countedHere) {
		return free
	}
	return min(free, l.perWindow(countedHere)-l.spentWithin(now)-(open-l.claims.sums.spentAtStart))
}

// fraction returns a part of some units, rounded down but never below one: a small part would otherwise be nothing
// for ever. The tiny addition makes 0.29 of 100 come out as 29 and not as 28.
func fraction(part float64, units core.Units) core.Units {
	return min(units, max(1, core.Units(math.Floor(part*float64(units)+1e-9))))
}

// Demand is what the free units depend on besides the ledger.
type Demand struct {
	Rollback core.Units // what a rollback of every live rollout would have to pull now
	// Held is what all held pods, and those still to come, may cost. If that fits into what is free, the percentage
	// reserve is dropped. Negative: no end is known.
	Held core.Units
}

// rollbackReserve returns what a class leaves for rollbacks: at most half of the limit, so that the class can go on.
func (l *Ledger) rollbackReserve(class core.Class, d Demand) core.Units {
	if !l.settings.RollbackReserve || !leavesReserve(class) {
		return 0
	}
	return min(max(d.Rollback, 0), l.Limit()/2)
}
