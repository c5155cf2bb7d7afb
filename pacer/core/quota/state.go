package quota

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// State is what a ledger needs to go on after a restart. Reservations are not in it: they live on the pods.
type State struct {
	// Last is the last observation with a limit. Nil: there was none.
	Last    *Observation `json:"last,omitempty"`
	Changed time.Time    `json:"changed,omitzero"` // since when readings say what Last says
	Never   bool         `json:"never,omitempty"`  // the registry states no limit, and nothing is held
	// Spent are units that we spent, for limits that are counted here. There are at most 64.
	Spent          []Spent    `json:"spent,omitempty"`
	Use            []Use      `json:"use,omitempty"` // who spent them, the largest first
	Day            Day        `json:"day,omitzero"`
	Open           core.Units `json:"open,omitempty"`           // what was set aside for pulls that had not ended
	ForeignPerHour float64    `json:"foreignPerHour,omitempty"` // what others on the account take in an hour
	// ForeignTaken is what was gone at the last reading and not ours.
	ForeignTaken core.Units `json:"foreignTaken,omitempty"`
	Charges      []Charge   `json:"charges,omitempty"` // the learned prices
	// Hopeless is since when more is asked for than waiting can bring. Zero: it is not.
	Hopeless time.Time `json:"hopeless,omitzero"`
	// HeadsCharged is since when we know that the registry charges for a HEAD. Zero: it does not.
	HeadsCharged time.Time `json:"headsCharged,omitzero"`
	// HeadWhenEmpty is how the registry was seen to answer a HEAD while the account was empty.
	HeadWhenEmpty HeadWhenEmpty `json:"headWhenEmpty,omitempty"`
}

// Spent is units spent in the span of time that ends at End.
type Spent struct {
	End   time.Time  `json:"end"`
	Units core.Units `json:"units"`
}

// Charge is the learned price of pulls from one host that ask for so many manifests.
type Charge struct {
	Host      string  `json:"host,omitempty"`
	Manifests int     `json:"manifests"`
	Mean      float64 `json:"mean"`    // units for each pull
	Samples   int     `json:"samples"` // pulls that were seen
	// Batches is in how many batches they were seen, 0 if they do not prove the price yet. Most is the units for each
	// pull of the dearest batch.
	Batches int        `json:"batches"`
	Most    core.Units `json:"most"`
	Shared  bool       `json:"shared,omitempty"` // another node had the image and should have served it
}

// Export returns what must survive a restart. What is open counts as spent until it is seen again on its pod.
func (l *Ledger) Export(now time.Time) State {
	s := State{
		Never:          l.last == nil && l.Unlimited(now),
		Spent:          slices.Clone(l.spent),
		Use:            l.Use(now),
		Day:            l.Day(now),
		Open:           l.sums.open,
		Charges:        l.Charges(),
		Hopeless:       l.flow.hopelessSince,
		HeadsCharged:   l.heads.chargedSince,
		HeadWhenEmpty:  l.headWhenEmpty,
		ForeignTaken:   l.others.taken,
		ForeignPerHour: hundredths(l.others.perSecond(l.Window()) * 3600),
	}
	if l.last != nil {
		s.Last, s.Changed = new(*l.last), l.changed
	}
	return s
}

// Restore takes an exported state into a new ledger. Nothing is granted on the old reading. The state may be forged
// or come from a clock that ran ahead, so no time in it counts as later than now.
func (l *Ledger) Restore(now time.Time, s State) {
	l.restoreReading(now, s)
	l.restoreSpending(now, s)
	l.restored = max(s.Open, 0)
	for _, c := range s.Charges {
		l.restorePrice(c)
	}
	l.flow = flow{hopelessSince: NoLaterThan(s.Hopeless, now)}
	l.restoreOthers(now, s)
	l.restoreDay(now, s.Day)
	l.heads = heads{chargedSince: NoLaterThan(s.HeadsCharged, now)}
	l.headWhenEmpty = s.HeadWhenEmpty
	l.Distrust(now)
}

func (l *Ledger) restoreReading(now time.Time, s State) {
	l.last, l.usable = nil, false
	if s.Last != nil {
		last := *s.Last
		last.SentAt = Earlier(last.SentAt, now)
		l.last, l.changed = &last, Earlier(cmp.Or(s.Changed, last.SentAt), last.SentAt)
	} else if s.Never {
		l.withoutLimit = neverAfter
	}
}

func (l *Ledger) restoreSpending(now time.Time, s State) {
	l.spent, l.lastSpent, l.used, l.repeated = slices.Clone(s.Spent), nil, newRecord(), newRecord()
	latest := now.Add(l.logWindow() / logBuckets)
	for i := range l.spent {
		l.spent[i].End = Earlier(l.spent[i].End, latest)
	}
	// All units of a workload count as spent when it spent last, so they are forgotten late and never early. Nothing
	// is forgotten here: the window of a declared limit is not known before Configure.
	for _, u := range s.Use {
		if u.Units > 0 {
			l.used.window.add(Earlier(u.Last, latest), time.Time{}, u.Workload, u.Units)
		}
		if u.Again > 0 {
			l.repeated.window.add(Earlier(u.Last, latest), time.Time{}, u.Workload, u.Again)
		}
	}
	slices.SortFunc(l.spent, func(a, b Spent) int { return cmp.Or(a.End.Compare(b.End), cmp.Compare(a.Units, b.Units)) })
}

// restorePrice takes back a price that was believed. One observation was enough for a shared pull that cost
// something, so it is enough here too.
func (l *Ledger) restorePrice(c Charge) {
	sharedAndCharged := c.Shared && c.Most > 0 && c.Samples > 0
	if !sharedAndCharged && !Certain(c.Batches, c.Samples) {
		return
	}
	if c.Manifests < 1 || c.Most < 0 || !isFinite(c.Mean) {
		return
	}
	l.learned[pullKind{c.Host, c.Manifests, c.Shared}] = price{believed: true, proved: evidence{
		batches: c.Batches, pulls: c.Samples, units: core.Units(math.Round(c.Mean * float64(c.Samples))), dearest: c.Most,
	}}
}

func (l *Ledger) restoreOthers(now time.Time, s State) {
	if window := l.Window(); window > 0 && s.ForeignPerHour > 0 && isFinite(s.ForeignPerHour) {
		slow, _ := memories(window)
		l.others = others{slow: s.ForeignPerHour / 3600 * slow.Seconds(), decayedAt: now}
	}
	l.others.taken = max(s.ForeignTaken, 0)
	if l.last != nil && l.others.taken > 0 {
		l.others.stillGone = buckets{{End: l.last.SentAt, Units: l.others.taken}}
	}
}

func isFinite(f float64) bool { return !math.IsNaN(f) && !math.IsInf(f, 0) }

// Reset drops all claims, before they are set again from what the cluster shows.
func (l *Ledger) Reset() {
	clear(l.claims)
	l.sums = sums{}
	l.beginBatch(Observation{})
}

// Reopened ends a restart. Claims that were open at the export and are not open now have ended in between, and were
// charged as far as we know. An example: 4 units were open, 1 is open again, so 3 were spent.
//
// Only reserved claims count. We release nothing before the export is restored, so they were open then. Ungated pods
// may be new, and say nothing about claims that ended.
func (l *Ledger) Reopened(now time.Time) {
	var open core.Units
	for _, c := range l.claims {
		if !c.Ungated && c.closed.IsZero() {
			open += c.Units
		}
	}
	l.spend(now, "", l.restored-open)
	l.restored = 0
}

// Fork returns a ledger that knows what this one knows and then goes its own way. It learns what the registry says
// later by
// [Ledger.Follow]. Open claims are not copied: their owner sets them again.
func (l *Ledger) Fork() *Ledger {
	f := *l
	f.spent, f.lastSpent, f.used, f.repeated = slices.Clone(l.spent), slices.Clone(l.lastSpent), newRecord(), newRecord()
	f.claims, f.sums = map[string]*claim{}, sums{}
	for c := range l.closed() {
		f.claims[c.id] = new(*c)
		f.sums.count(c, 1)
	}
	f.beginBatch(Observation{})
	f.learned, f.others = maps.Clone(l.learned), l.others.clone()
	return &f
}

// With returns a copy that has so many units more set aside, reserved and ungated. It is for reading: of the methods
// that change a ledger only Watch may be called, as the others would change the original too.
func (l *Ledger) With(reserved, ungated core.Units) Ledger {
	copied := *l
	copied.sums.reserved += reserved
	copied.sums.ungated += ungated
	copied.sums.open += reserved + ungated
	return copied
}

// CatchUp takes over what another ledger knows about the same account: readings with their grade, prices, and the pace
// of others. What is set aside and spent stays this ledger's own, and so do the 429s that count for it.
//
// moved corrects the reading for pulls that this ledger would have made at another time: it is how many units more
// would remain.
func (l *Ledger) CatchUp(from *Ledger, moved core.Units) {
	own := *l
	*l = *from
	l.claims, l.sums, l.spent, l.lastSpent, l.used, l.repeated, l.tokens = own.claims, own.sums, own.spent, own.lastSpent, own.used, own.repeated, own.tokens
	l.spentTotal, l.flow, l.others = own.spentTotal, own.flow, own.others
	l.learned = maps.Clone(from.learned)
	l.beginBatch(Observation{}) // prices are learned only from pulls that happened
	l.restored, l.throttledAt, l.notBefore = own.restored, own.throttledAt, own.notBefore
	l.cover(from.lastAnswer)
	l.others = from.others.clone() // cover must not correct it: this ledger's pulls did not happen
	if from.last == nil {
		return
	}
	last := *from.last
	last.Header.Remaining = min(last.Header.Remaining+moved, last.Header.Limit)
	l.last = &last
	l.usable = from.lostAt.IsZero() && !last.SentAt.Before(l.notBefore)
}

// Follow is another name for CatchUp.
func (l *Ledger) Follow(from *Ledger, moved core.Units) { l.CatchUp(from, moved) }
