package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Outlook is what a ledger knows at one time about the return of its units. It answers for many waiting workloads faster than
// the ledger does, and is valid until the ledger changes.
type Outlook struct {
	// TooOld is the result of [Ledger.TooOld].
	TooOld bool

	now    time.Time
	limit  core.Units // 0: nothing is known
	window time.Duration
	refill time.Duration // the time in which one unit is returned

	// A token bucket returns its next unit at nextToken. The other fields are for rolling windows.
	isBucket  bool
	nextToken time.Time

	countedAt     time.Time // when the free units were counted
	spent         buckets   // our own pulls that counted then
	takenByOthers core.Units
	allBackAt     time.Time

	// The registry may return units at a steady rate, unless probe results stayed the same for longer than one refill.
	mayBeSteady bool
	steadySince time.Time
}

// Expected is [Outlook.Expected] for a single question.
func (l *Ledger) Expected(now time.Time, missing core.Units) Range {
	outlook := l.Outlook(now)
	return outlook.Expected(missing)
}

// Outlook returns what is known now about the return of units.
func (l *Ledger) Outlook(now time.Time) Outlook {
	if l.Window() <= 0 || l.notLimited(now) {
		return Outlook{}
	}
	o := Outlook{TooOld: l.TooOld(now), now: now, limit: l.Limit(), window: l.Window(), refill: l.Refill()}
	if f := l.fixed; f != nil && f.Rate > 0 {
		o.isBucket = true
		o.nextToken = l.NextUnit(now)
		return o
	}
	o.countedAt = now
	if !l.countedHere(now) {
		o.countedAt = l.probes.last.SentAt // what was returned since is still missing, until it is read
	}
	o.spent = l.log.spent.after(o.countedAt.Add(-o.window))
	o.takenByOthers = l.others.taken
	o.allBackAt = now.Add(o.window)
	if latest := l.probes.changed.Add(o.window); l.restored+l.claims.sums.open == 0 && latest.After(now) {
		o.allBackAt = latest
	}
	o.mayBeSteady = l.probes.last != nil && l.probes.last.SentAt.Sub(l.probes.changed) <= o.refill
	o.steadySince = l.probes.changed
	return o
}

// Expected returns when the missing number of units may be free in addition to those that are free now. It is a range
// because Pace does not know how the registry counts, nor when others used their units. It depends only on probe
// results and pulls, so the answer stands until one of those changes. It is zero if nothing is missing, or nothing is
// known.
func (o *Outlook) Expected(missing core.Units) Range {
	if missing <= 0 || o.limit == 0 {
		return Range{}
	}
	if o.isBucket {
		exact := o.nextToken.Add(time.Duration(missing-1) * o.refill)
		return Range{From: exact, To: exact}
	}
	// 250 units of a limit of 100 take two whole windows, and then 50 units more.
	windows := time.Duration((missing - 1) / o.limit)
	rest := missing - core.Units(windows)*o.limit
	to := o.whenReturned(rest).Add(windows * o.window)
	from := to
	if o.takenByOthers > 0 {
		from = o.whenReturned(rest - o.takenByOthers).Add(windows * o.window)
	}
	if o.mayBeSteady {
		steady := o.steadySince.Add(time.Duration(missing) * o.refill)
		from = Earlier(from, steady)
		to = Later(to, steady)
	}
	return Range{From: Later(from, o.now), To: Later(to, o.now)}
}

// whenReturned returns when a rolling window will have returned this many units. Our own leave it one by one, as the
// log says. All others do so within one window.
func (o *Outlook) whenReturned(units core.Units) time.Time {
	if units <= 0 {
		return o.countedAt
	}
	for i := range o.spent {
		units -= o.spent[i].Units
		if units <= 0 {
			return o.spent[i].End.Add(o.window)
		}
	}
	return o.allBackAt
}
