package quota

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// A price is believed after minBatches with minPulls pulls in all. A single batch may have met a refill, and the
// dearest batch counts. Where no two batches came within one window it takes farBatches: each may have met the end of
// a fixed window.
const (
	minBatches = 2
	minPulls   = 3
	farBatches = 4
)

// maxRefillShare is how much of a batch a refill may have hidden. Prices are whole units, so half a unit a pull
// cannot turn one price into another. maxFreeShare is the same for a price of nothing: if a mirror answers some
// pulls, the mean is between none and one, and a quarter a pull still counts as none.
const (
	maxRefillShare = 0.5
	maxFreeShare   = 0.25
)

const maxDoubts = 5 // how often a wrong price makes the next proof longer

// pullKind is what pulls have in common that cost the same. A registry charges for each manifest or for each pull,
// and a mirror may serve one host of an account and not another.
type pullKind struct {
	host      string
	manifests int
	shared    bool // another node, or a mirror, had the image and should have served it
}

func (c Claim) kind() pullKind { return pullKind{c.Host, c.Manifests, c.Shared} }

// price is what we know about the price of one kind of pull.
type price struct {
	// proved is the price that is believed and all that has confirmed it since. cheaper are the latest batches in a
	// row that cost less.
	proved, cheaper evidence
	believed        bool
	closeTogether   bool      // two of the cheaper batches came within a window
	lastCheaper     time.Time // when the latest of them was read
	doubts          int       // how often the price turned out to be too low
}

// isFree reports whether such pulls are believed to cost nothing.
func (p *price) isFree() bool { return p.believed && p.proved.dearest == 0 }

type evidence struct {
	batches, pulls int
	units          core.Units
	dearest        core.Units // units per pull of the dearest batch, rounded up
}

func (e *evidence) add(pulls int, units, perPull core.Units) {
	e.batches++
	e.pulls += pulls
	e.units += units
	e.dearest = max(e.dearest, perPull)
}

// enough reports whether the evidence proves a price.
func (e evidence) enough() bool { return Certain(e.batches, e.pulls) }

// Certain reports whether a price is believed that was seen in so many batches with so many pulls in all.
func Certain(batches, pulls int) bool { return batches >= minBatches && pulls >= minPulls }

// prices is the fourth layer of a Ledger: what pulls cost.
type prices struct {
	reservations
	learned map[pullKind]price
	batch   batch
}

// PerPull returns what one cold pull is charged at most. Until readings tell the price, that is one unit for each
// manifest, and one more where the registry charges for HEADs, as runtimes begin with one. A declared limit counts
// pulls: that is all that a person can know about a registry that sends no limit.
func (p *prices) PerPull(host string, manifests int) core.Units {
	return p.priceOf(pullKind{host: host, manifests: manifests})
}

// MeanPerPull returns what such pulls were charged on average. It is far below PerPull where a mirror answers all but
// the first pull of each image.
func (p *prices) MeanPerPull(host string, manifests int) float64 {
	known := p.learned[pullKind{host: host, manifests: manifests}]
	if pulls := known.proved.pulls + known.cheaper.pulls; pulls >= minPulls {
		return float64(known.proved.units+known.cheaper.units) / float64(pulls)
	}
	return float64(p.PerPull(host, manifests))
}

// PerSharedPull is PerPull for an image that another node has. Such a pull costs nothing as long as nodes or a mirror
// serve it.
func (p *prices) PerSharedPull(host string, manifests int) core.Units {
	return p.priceOf(pullKind{host, manifests, p.Shares()})
}

// Shares reports whether only the first pull of an image is expected to cost something: nodes serve each other, or
// there is a declared mirror. Where the limit is read, readings tell what a mirror answers, so a declared one does
// not count.
func (p *prices) Shares() bool {
	return p.settings.Peers || p.settings.Mirrored && p.neverReadAgain()
}

// neverReadAgain reports whether no reading will tell what pulls are charged: the limit is declared, or we have
// stopped asking because HEADs are charged.
func (p *prices) neverReadAgain() bool { return p.settings.Fixed != nil || p.HeadsCharged() }

func (p *prices) priceOf(kind pullKind) core.Units {
	known, seen := p.learned[kind]
	manifests := core.Units(kind.manifests)
	switch {
	case kind.shared && (!seen || known.isFree()):
		return 0
	case kind.shared:
		return p.PerPull(kind.host, kind.manifests)
	case p.settings.Fixed != nil:
		return min(manifests, 1)
	case known.believed:
		return min(known.proved.dearest, manifests)
	case p.HeadsCharged():
		return manifests + 1
	}
	return manifests
}

// Sure reports whether a pull is charged exactly PerPull, and not perhaps less.
func (p *prices) Sure(host string, manifests int) bool {
	known := p.learned[pullKind{host: host, manifests: manifests}]
	return p.settings.Fixed != nil || manifests <= 1 || known.believed
}

// Sharing returns how many pulls are under way that other nodes should serve. proven: readings showed that nodes do
// serve some.
func (p *prices) Sharing() (pulls int, proven bool) {
	for kind, known := range p.learned {
		served := known.isFree() && known.proved.batches > 0
		proven = proven || kind.shared && served
	}
	for _, c := range p.claims {
		if c.Shared && c.closed.IsZero() {
			pulls++
		}
	}
	return pulls, proven
}

// Charges lists the learned prices, by host, fewest manifests first.
func (p *prices) Charges() []Charge {
	var all []Charge
	for kind, known := range p.learned {
		seen, batches := known.proved, known.proved.batches
		if seen.pulls == 0 {
			seen, batches = known.cheaper, 0
		}
		if seen.pulls > 0 {
			all = append(all, Charge{
				Host: kind.host, Manifests: kind.manifests, Mean: float64(seen.units) / float64(seen.pulls), Samples: seen.pulls,
				Batches: batches, Most: seen.dearest, Shared: kind.shared,
			})
		}
	}
	slices.SortFunc(all, func(a, b Charge) int {
		order := cmp.Or(cmp.Compare(a.Host, b.Host), a.Manifests-b.Manifests)
		if order == 0 && a.Shared { // only one of the two is shared
			return 1
		}
		return order
	})
	return all
}

// tolerableMisses returns how many pulls may go to the registry although other nodes should serve them. A few always
// do, as a node asks a moment too early. If more do, nodes do not serve each other.
func tolerableMisses(pulls int) core.Units { return 1 + core.Units(maxFreeShare*float64(pulls)) }

// batch is the pulls that began and ended since a reading. The next reading shows what they cost together.
type batch struct {
	from    Observation // no batch has begun if its SentAt is zero
	kinds   map[pullKind]int
	pulls   int
	refused int  // pulls that were refused and that other nodes should have served
	muddy   bool // something else ended too that may have been charged
	guessed bool // the manifests of an image are not known
}

func (p *prices) beginBatch(obs Observation) { p.batch = batch{from: obs, kinds: map[pullKind]int{}} }

// addToBatch takes in a claim that a reading has just covered.
func (p *prices) addToBatch(c *claim) {
	if c.outcome == Pulled && c.Manifests > 0 && p.beganInBatch(c) {
		p.batch.kinds[c.kind()]++
		p.batch.pulls++
		p.batch.guessed = p.batch.guessed || c.Guessed
	} else {
		p.batch.muddy = true
	}
}

func (p *prices) beganInBatch(c *claim) bool { return !c.opened.Before(p.batch.from.SentAt) }

// onlyShared returns the current batch without the pulls that no node could serve, if it has pulls of both sorts. The
// price of those is known, so the rest of the fall belongs to the shared ones.
func (p *prices) onlyShared() batch {
	b := p.batch
	kinds := maps.Clone(b.kinds)
	maps.DeleteFunc(kinds, func(kind pullKind, _ int) bool { return !kind.shared })
	if len(kinds) == 0 || len(kinds) == len(b.kinds) {
		return b
	}
	for kind, pulls := range b.kinds {
		if !kind.shared {
			b.from.Header.Remaining -= core.Units(pulls) * p.priceOf(kind)
			b.pulls -= pulls
		}
	}
	b.kinds = kinds
	return b
}

// audit learns prices from how far `remaining` fell over a batch, unless a refill may hide a part of the fall. It
// reports whether the batch is over; otherwise more pulls will join it.
//
// An example: 10 pulls ended, and 90 remain of 100. If nothing else was under way, a pull costs 1. If something was,
// it costs 1 at most. That is still worth knowing if we believed in 2.
func (p *prices) audit(obs Observation) (over bool) {
	b := p.onlyShared()
	fall := b.from.Header.Remaining - obs.Header.Remaining
	if fall < 0 || !p.comparable(b.from, obs) {
		return true
	}
	alone := !b.muddy && len(p.claims) == 0
	if alone && b.pulls == 0 {
		return true
	}
	hidden := p.refillPossible(obs, b.pulls, maxRefillShare)
	if !alone && (hidden || b.pulls < minPulls) {
		// Wait for the pulls that are under way, unless a refill may hide even the larger batch.
		return p.refillPossible(obs, max(minPulls, b.pulls+p.pullsUnderWay()), maxRefillShare)
	}
	return hidden || p.learnFrom(b, fall, alone, obs)
}

// comparable reports whether the difference of two readings tells what was charged between them.
func (p *prices) comparable(from, to Observation) bool {
	return !from.SentAt.IsZero() && p.usable && from.Header.Limit == to.Header.Limit
}

// pullsUnderWay counts the pulls that began in this batch and that no reading covers yet.
func (p *prices) pullsUnderWay() (pulls int) {
	for _, c := range p.claims {
		if c.Manifests > 0 && p.beganInBatch(c) {
			pulls++
		}
	}
	return pulls
}

// learnFrom learns what the pulls of a batch cost, given how far `remaining` fell. alone: nothing else can have
// caused the fall.
func (p *prices) learnFrom(b batch, fall core.Units, alone bool, obs Observation) (over bool) {
	usual := fall <= p.othersMayTake(b.from.SentAt, obs) // others take as much at any time
	if !p.settings.Peers && usual && float64(fall) <= maxFreeShare*float64(b.pulls) {
		fall = 0
	}
	perPull := perPullOf(fall, b.pulls)
	if perPull == 0 && p.refillPossible(obs, b.pulls, maxFreeShare) {
		return true
	}
	if len(b.kinds) > 1 && fall > 0 {
		return p.learnFromMixed(b, fall, obs) || alone
	}
	for kind, pulls := range b.kinds {
		if !alone && perPull >= p.priceOf(kind) {
			return false // something else may have been charged, so this says nothing yet
		}
		p.learn(kind, pulls, fall, obs)
	}
	return true
}

// learnFromMixed learns from a batch with pulls of one manifest and of several. A registry charges either for each pull
// or for each manifest. If remaining fell by no more than one for each pull, it does not charge for manifests. Otherwise
// nobody can tell which kind cost what.
//
// 50 pulls have one manifest and 50 have two. If 100 units are gone, each pull costs 1. By manifests it would be 150. This
// proves nothing if the second 50 have perhaps only one.
func (p *prices) learnFromMixed(b batch, fall core.Units, obs Observation) (learned bool) {
	host, dearer := "", 0
	for kind, pulls := range b.kinds {
		if kind.shared || host != "" && kind.host != host {
			return false // a mirror may answer some of them
		}
		host = kind.host
		if kind.manifests > 1 && p.priceOf(kind) > 1 {
			dearer += pulls
		}
	}
	if b.guessed || dearer == 0 || fall > core.Units(b.pulls) || p.refillPossible(obs, dearer, maxRefillShare) {
		return false
	}
	for kind, pulls := range b.kinds {
		if kind.manifests > 1 && p.priceOf(kind) > 1 {
			p.learn(kind, pulls, core.Units(pulls), obs)
		}
	}
	return true
}

// perPullOf returns the units for each pull, rounded up.
func perPullOf(units core.Units, pulls int) core.Units {
	return (units + core.Units(pulls) - 1) / core.Units(pulls)
}

// learn takes in what a number of pulls of one kind were charged together. A higher price is believed at once, a
// lower one only after several batches in a row.
func (p *prices) learn(kind pullKind, pulls int, charged core.Units, obs Observation) {
	known, seen := p.learned[kind]
	if !seen {
		known.believed = kind.shared
	}
	perPull := min(perPullOf(charged, pulls), core.Units(kind.manifests))
	if kind.shared && charged <= tolerableMisses(pulls) {
		perPull = 0
	}
	switch believed := p.priceOf(kind); {
	case perPull > believed:
		known.doubts++
		known.proved, known.cheaper, known.closeTogether = evidence{}, evidence{}, false
		known.proved.add(pulls, charged, perPull)
	case perPull == believed:
		known.proved.add(pulls, charged, perPull)
		known.cheaper, known.closeTogether = evidence{}, false
	default:
		known.addCheaper(pulls, charged, perPull, obs)
	}
	p.learned[kind] = known
}

// addCheaper takes in a batch that cost less than the price. Each earlier mistake doubles the batches that it takes
// until the lower price is believed.
func (p *price) addCheaper(pulls int, charged, perPull core.Units, obs Observation) {
	withinWindow := p.cheaper.batches > 0 && obs.SentAt.Sub(p.lastCheaper) < obs.Header.Window
	p.closeTogether = p.closeTogether || withinWindow
	p.cheaper.add(pulls, charged, perPull)
	p.lastCheaper = obs.SentAt
	batches := p.cheaper.batches >> min(p.doubts, maxDoubts)
	if Certain(batches, p.cheaper.pulls) && (p.closeTogether || batches >= farBatches) {
		p.proved, p.cheaper, p.closeTogether, p.believed = p.cheaper, evidence{}, false, true
	}
}

// disbelieve ends all prices of nothing, for pulls that other nodes should serve or for the others. Such pulls cost
// their full price again, also those under way: the mirror went away, or nodes no longer serve each other.
func (p *prices) disbelieve(now time.Time, shared bool) {
	for kind, known := range p.learned {
		if kind.shared == shared && known.isFree() {
			p.learned[kind] = price{doubts: known.doubts + 1, proved: p.provedByRefusals(kind)}
		}
	}
	if p.sums.freePulls == 0 { // the usual case in a storm of 429s
		return
	}
	for _, c := range p.claims {
		if c.isFree() && c.Shared == shared {
			if _, seen := p.learned[c.kind()]; shared && !seen {
				p.learned[c.kind()] = price{doubts: 1, proved: p.provedByRefusals(c.kind())}
			}
			p.change(c, func() { c.Units = p.priceOf(c.kind()) })
			c.unexplained = c.Units
			if !c.closed.IsZero() {
				p.spend(now, c.By, c.Units)
			}
		}
	}
}

// provedByRefusals returns what refused pulls prove about a kind that other nodes should have served: each of them
// went to the registry. This survives a restart, so that not as many have to be refused again.
func (p *prices) provedByRefusals(kind pullKind) (e evidence) {
	if kind.shared {
		perPull := p.PerPull(kind.host, kind.manifests)
		e.add(p.batch.refused, core.Units(p.batch.refused)*perPull, perPull)
	}
	return e
}

// trustSharingAgain believes that nodes or a mirror serve images again, if no reading will ever tell and the registry
// has refused nothing for the longest time that it may make anybody wait.
func (p *prices) trustSharingAgain(now time.Time) {
	if p.neverReadAgain() && now.Sub(p.throttledAt) >= MaxRetryAfter {
		p.batch.refused = 0
		maps.DeleteFunc(p.learned, func(kind pullKind, _ price) bool { return kind.shared })
	}
}

// priceToLearn reports whether a pull waits for its reading whose price is not proved yet.
func (p *prices) priceToLearn() bool {
	for c := range p.closed() {
		if c.Manifests > 0 && !p.learned[c.kind()].proved.enough() {
			return true
		}
	}
	return false
}

// refillPossible reports whether units may have come back between the beginning of the batch and a reading, so that
// the fall is too small: units of our own that left a rolling window, or by a steady refill more than a share of the
// pulls.
func (p *prices) refillPossible(obs Observation, pulls int, share float64) bool {
	window, from := obs.Header.Window, p.batch.from.SentAt
	if window <= 0 {
		return true
	}
	elapsed := obs.SentAt.Sub(from)
	returned := elapsed.Seconds()/window.Seconds()*float64(obs.Header.Limit) + float64(p.others.mayHaveReturned(from, obs.SentAt, window))
	if returned > share*float64(pulls) {
		return true
	}
	width := window / logBuckets
	return slices.ContainsFunc(p.spent, func(s Spent) bool {
		latest := s.End.Add(window)
		return latest.After(from) && latest.Add(-2*width-elapsed).Before(obs.SentAt)
	})
}
