package quota

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// State is what a ledger needs to go on after a restart. Reservations are not in it: they live on the pods.
type State struct {
	// Last is the last observation with a limit. Nil: there was none.
	Last    *Observation `json:"last,omitempty"`
	Changed time.Time    `json:"changed,omitzero"` // since when probe results say what Last says
	Never   bool         `json:"never,omitempty"`  // the registry states no limit, and nothing is held
	// Spent are units that we spent, for limits that are counted here. There are at most 64.
	Spent          []Spent    `json:"spent,omitempty"`
	Use            []Use      `json:"use,omitempty"` // who spent them, the largest first
	Day            Day        `json:"day,omitzero"`
	Open           core.Units `json:"open,omitempty"`           // what was set aside for pulls that had not ended
	ForeignPerHour float64    `json:"foreignPerHour,omitempty"` // what others on the account take in an hour
	// ForeignTaken is what was gone at the last probe result and not ours.
	ForeignTaken core.Units `json:"foreignTaken,omitempty"`
	Charges      []Charge   `json:"charges,omitempty"` // the learned prices
	// Hopeless is since when more is asked for than waiting can bring. Zero: it is not.
	Hopeless time.Time `json:"hopeless,omitzero"`
	// HeadsCharged is since when we know that the registry charges for a HEAD. Zero: it does not.
	HeadsCharged time.Time `json:"headsCharged,omitzero"`
	// HeadWhenEmpty is how the registry was seen to answer a HEAD while the account was empty.
	HeadWhenEmpty HeadWhenEmpty `json:"headWhenEmpty,omitempty"`
}

// Export returns what must survive a restart. What is open counts as spent until it is seen again on its pod.
func (l *Ledger) Export(now time.Time) State {
	s := State{
		Never:          l.probes.last == nil && l.Unlimited(now),
		Spent:          slices.Clone(l.log.spent),
		Use:            l.Use(now),
		Day:            l.Day(now),
		Open:           l.claims.sums.open,
		Charges:        l.Charges(),
		Hopeless:       l.flow.hopelessSince,
		HeadsCharged:   l.heads.chargedSince,
		HeadWhenEmpty:  l.probes.headWhenEmpty,
		ForeignTaken:   l.others.taken,
		ForeignPerHour: hundredths(l.others.perSecond(l.Window()) * 3600),
	}
	if l.probes.last != nil {
		s.Last = new(*l.probes.last)
		s.Changed = l.probes.changed
	}
	return s
}

// Restore takes an exported state into a new ledger. Nothing is granted on the old probe result. The state may be
// forged or come from a clock that ran ahead, so no time in it counts as later than now.
func (l *Ledger) Restore(now time.Time, s State) {
	l.restoreProbeResult(now, s)
	l.heads = headCost{chargedSince: NoLaterThan(s.HeadsCharged, now)}
	l.chooseFixed()
	l.restoreSpending(now, s)
	l.restored = max(s.Open, 0)
	for _, c := range s.Charges {
		l.prices.restore(c)
	}
	l.flow = flow{hopelessSince: NoLaterThan(s.Hopeless, now)}
	l.restoreOthers(now, s)
	l.restoreDay(now, s.Day)
	l.probes.headWhenEmpty = s.HeadWhenEmpty
	l.Distrust(now)
}

func (l *Ledger) restoreProbeResult(now time.Time, s State) {
	l.probes.last = nil
	l.probes.usable = false
	if s.Last != nil {
		last := *s.Last
		last.SentAt = Earlier(last.SentAt, now)
		l.probes.last = &last
		l.probes.changed = Earlier(cmp.Or(s.Changed, last.SentAt), last.SentAt)
	} else if s.Never {
		l.probes.withoutLimit = neverAfter
	}
}

func (l *Ledger) restoreSpending(now time.Time, s State) {
	l.log.spent = slices.Clone(s.Spent)
	l.log.lastSpent = nil
	l.log.used = newRecord()
	l.log.repeated = newRecord()
	latest := now.Add(l.logWindow() / logBuckets)
	for i := range l.log.spent {
		l.log.spent[i].End = Earlier(l.log.spent[i].End, latest)
	}
	// All units of a workload count as spent when it spent last, so they are forgotten late and never early. Nothing
	// is forgotten here: the window of a declared limit is not known before Configure.
	for _, u := range s.Use {
		if u.Units > 0 {
			l.log.used.window.add(Earlier(u.Last, latest), time.Time{}, u.Workload, u.Units)
		}
		if u.Again > 0 {
			l.log.repeated.window.add(Earlier(u.Last, latest), time.Time{}, u.Workload, u.Again)
		}
	}
	slices.SortFunc(l.log.spent, func(a, b Spent) int { return cmp.Or(a.End.Compare(b.End), cmp.Compare(a.Units, b.Units)) })
}

func (l *Ledger) restoreOthers(now time.Time, s State) {
	if window := l.Window(); window > 0 && s.ForeignPerHour > 0 && isFinite(s.ForeignPerHour) {
		slow, _ := memories(window)
		l.others = otherUsers{slow: s.ForeignPerHour / 3600 * slow.Seconds(), decayedAt: now}
	}
	l.others.taken = max(s.ForeignTaken, 0)
	if l.probes.last != nil && l.others.taken > 0 {
		l.others.stillGone = buckets{{End: l.probes.last.SentAt, Units: l.others.taken}}
	}
}

// Reopened ends a restart. Claims that were open at the export and are not open now have ended in between, and were
// charged as far as we know. Example: 4 units were open, 1 is open again, so 3 were spent.
//
// Only reserved claims count. We release nothing before the export is restored, so they were open then. Ungated pods
// may be new, and say nothing about claims that ended.
func (l *Ledger) Reopened(now time.Time) {
	var open core.Units
	for _, c := range l.claims.byID {
		if !c.Ungated && c.closed.IsZero() {
			open += c.Units
		}
	}
	l.spend(now, "", l.restored-open)
	l.restored = 0
}

// Fork returns an independent ledger that knows what this one knows. [Ledger.CatchUp] gives it what the registry
// reports later. Open claims are not copied, because their owner sets them again.
func (l *Ledger) Fork() *Ledger {
	f := *l
	f.claims = l.claims.fork()
	f.log = l.log.fork()
	f.others = l.others.clone()
	f.prices = maps.Clone(l.prices)
	f.batch = newBatch(Observation{})
	return &f
}

// With returns a shallow copy in which these reserved and ungated units are set aside in addition. Of the methods that
// change a ledger only Asked and Watch may be called on the copy. The others may change the original too.
func (l *Ledger) With(reserved, ungated core.Units) Ledger {
	copied := *l
	copied.claims.sums.reserved += reserved
	copied.claims.sums.ungated += ungated
	copied.claims.sums.open += reserved + ungated
	return copied
}

// CatchUp adopts what another ledger knows about the same account: probe results with their grade, prices, and the
// rate of other users. This ledger keeps its own claims, its own spending, and the 429s that count for it.
//
// moved corrects the probe result for pulls that this ledger would have made at another time. It is how many more
// units would remain.
func (l *Ledger) CatchUp(from *Ledger, moved core.Units) {
	own := *l
	*l = *from
	l.claims = own.claims
	l.log = own.log
	l.tokens = own.tokens
	l.restored = own.restored
	l.flow = own.flow
	l.probes.throttledAt = own.probes.throttledAt
	l.probes.notBefore = own.probes.notBefore
	l.prices = maps.Clone(from.prices)
	l.batch = newBatch(Observation{}) // prices are learned only from pulls that happened

	// cover corrects the estimate of other users. This ledger's pulls did not happen, so the correction is discarded.
	l.others = own.others
	l.cover(from.probes.lastAnswer)
	l.others = from.others.clone()

	if from.probes.last == nil {
		return
	}
	last := *from.probes.last
	last.Header.Remaining = min(last.Header.Remaining+moved, last.Header.Limit)
	l.probes.last = &last
	l.probes.usable = from.probes.lostAt.IsZero() && !last.SentAt.Before(l.probes.notBefore)
}

// restoreDay adopts an exported Day.
func (l *Ledger) restoreDay(now time.Time, d Day) {
	end := Earlier(d.End, hourEnd(now))
	forEach := func(hours []core.Units, add func(end time.Time, units core.Units)) {
		for i := min(len(hours), dayHours) - 1; i >= 0; i-- {
			if hours[i] > 0 {
				add(end.Add(-time.Duration(i)*time.Hour), hours[i])
			}
		}
	}
	forEach(d.Others, l.others.hourly.add)
	for _, u := range d.Users {
		forEach(u.Hours, func(end time.Time, units core.Units) { l.log.used.day.add(end, time.Time{}, u.Workload, units) })
		forEach(u.Again, func(end time.Time, units core.Units) { l.log.repeated.day.add(end, time.Time{}, u.Workload, units) })
	}
}
