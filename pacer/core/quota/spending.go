package quota

import (
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// spend records units that a workload spent now. With a declared rate they are also taken from the token bucket.
func (l *Ledger) spend(now time.Time, workload string, units core.Units) {
	if units <= 0 {
		return
	}
	if l.hasRate() {
		l.tokens = l.refilled(now)
		l.tokens.level -= float64(units)
	}
	l.log.add(now, l.logWindow(), workload, units)
}

// refund returns units that were spent when a pull began and were not charged. That happens only with a declared
// rate.
func (l *Ledger) refund(now time.Time, workload string, units core.Units) {
	if units <= 0 || !l.hasRate() {
		return
	}
	l.log.takeBack(workload, units)
	l.tokens = l.refilled(now)
	l.tokens.level = min(float64(l.fixed.Burst), l.tokens.level+float64(units))
}

// spentWithin returns what our log holds for the window that ends now.
func (l *Ledger) spentWithin(now time.Time) core.Units {
	return l.log.spent.after(now.Add(-l.logWindow())).sum()
}

// refilled returns the token bucket as it is now. The bucket starts full, less what is known to be spent, so that the
// first pulls need not wait for it to fill.
func (l *Ledger) refilled(now time.Time) tokenBucket {
	f := l.fixed
	b := l.tokens
	if b.filledAt.IsZero() {
		b = tokenBucket{float64(f.Burst - l.spentWithin(l.probes.since)), l.probes.since}
	}
	if now.After(b.filledAt) {
		b = tokenBucket{min(float64(f.Burst), b.level+f.Rate*now.Sub(b.filledAt).Seconds()), now}
	}
	return b
}

// NextUnit returns when the next unit is returned, if the ledger counts the pulls itself. It is zero if no unit is
// missing, or if the limit is probed.
func (l *Ledger) NextUnit(now time.Time) time.Time {
	f := l.fixed
	switch {
	case l.hasRate():
		level := l.refilled(now).level
		missing := 1 - (level - math.Floor(level))
		return now.Add(time.Duration(math.Ceil(missing / f.Rate * float64(time.Second))))
	case f == nil && !l.limitUnreadable(now):
		return time.Time{}
	}
	window := l.logWindow()
	if inWindow := l.log.spent.after(now.Add(-window)); len(inWindow) > 0 {
		return inWindow[0].End.Add(window)
	}
	return time.Time{}
}

// margin returns what others may take before something that is granted now reaches the registry.
func (l *Ledger) margin(now time.Time) core.Units {
	if l.probes.last == nil {
		return 0
	}
	return l.others.margin(now.Sub(l.probes.last.SentAt), l.Lag(), l.Window())
}

// othersMayTake returns what others may have taken between a time and a probe result, at their usual rate.
func (l *Ledger) othersMayTake(since time.Time, obs Observation) core.Units {
	return l.others.margin(obs.SentAt.Sub(since), 0, obs.Header.Window)
}

// Use returns who spent what in the window that ends now, the largest first. If there are many, the last is the sum
// of those that are not named.
func (l *Ledger) Use(now time.Time) []Use {
	edge := now.Add(-l.logWindow())
	var all []Use
	for i, w := range l.log.used.window.largestFirst(edge) {
		if i < maxNamed {
			all = append(all, Use{Workload: w.workload})
		} else if i == maxNamed {
			all = append(all, Use{})
		}
		sum := &all[len(all)-1]
		sum.Units += w.units
		sum.Again += min(w.units, l.log.repeated.window[w.workload].after(edge).sum())
		sum.Last = Later(sum.Last, w.spent[len(w.spent)-1].End)
	}
	return all
}

// Day returns who spent what in the last 24 hours.
func (l *Ledger) Day(now time.Time) Day {
	edge := dayBefore(now)
	end := hourEnd(now)
	day := Day{Others: addHours(nil, end, l.others.hourly.after(edge))}
	for i, w := range l.log.used.day.largestFirst(edge) {
		if i < maxNamedOfDay {
			day.Users = append(day.Users, DayUse{Workload: w.workload})
		} else if i == maxNamedOfDay {
			day.Users = append(day.Users, DayUse{})
		}
		sum := &day.Users[len(day.Users)-1]
		sum.Hours = addHours(sum.Hours, end, w.spent)
		sum.Again = addHours(sum.Again, end, l.log.repeated.day[w.workload].after(edge))
	}
	if len(day.Others)+len(day.Users) > 0 {
		day.End = end
	}
	return day
}
