package quota

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// A price is trusted after minBatches with minPulls pulls in all, because a single batch may have met a refill. The
// most expensive batch counts. If no two batches fell within one window, farBatches are needed, because each may have
// met the end of a fixed window.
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

const maxCorrections = 5 // how often a wrong price makes the next proof longer

// pullKind is what pulls have in common that cost the same. A registry charges for each manifest or for each pull,
// and a mirror may serve one host of an account and not another.
type pullKind struct {
	host      string
	manifests int
	shared    bool // another node, or a mirror, had the image and should have served it
}

func (c Claim) kind() pullKind { return pullKind{c.Host, c.Manifests, c.Shared} }

// priceTable holds what probe results have shown about the price of each kind of pull.
type priceTable map[pullKind]price

// learn records what a number of pulls of one kind were charged together. current is the price that was assumed so
// far. A higher price is trusted at once, a lower one only after several consecutive batches.
func (t priceTable) learn(kind pullKind, pulls int, charged, current core.Units, obs Observation) {
	known, seen := t[kind]
	if !seen {
		known.trusted = kind.shared
	}
	perPull := min(perPullOf(charged, pulls), core.Units(kind.manifests))
	if kind.shared && charged <= tolerableMisses(pulls) {
		perPull = 0
	}
	switch {
	case perPull > current:
		known.corrections++
		known.proved = evidence{}
		known.proved.add(pulls, charged, perPull)
		known.forgetCheaper()
	case perPull == current:
		known.proved.add(pulls, charged, perPull)
		known.forgetCheaper()
	default:
		known.addCheaper(pulls, charged, perPull, obs)
	}
	t[kind] = known
}

// perPullOf returns the units for each pull, rounded up.
func perPullOf(units core.Units, pulls int) core.Units {
	return (units + core.Units(pulls) - 1) / core.Units(pulls)
}

// tolerableMisses returns how many pulls may reach the registry although other nodes should serve them. A few always
// do, because a node asks a moment too early. If more do, nodes do not serve each other.
func tolerableMisses(pulls int) core.Units { return 1 + core.Units(maxFreeShare*float64(pulls)) }

// Charge is the learned price of pulls from one host that ask for this many manifests.
type Charge struct {
	Host      string  `json:"host,omitempty"`
	Manifests int     `json:"manifests"`
	Mean      float64 `json:"mean"`    // units for each pull
	Samples   int     `json:"samples"` // pulls that were seen
	// Batches is in how many batches they were seen, 0 if they do not prove the price yet. Most is the units for each
	// pull of the most expensive batch.
	Batches int        `json:"batches"`
	Most    core.Units `json:"most"`
	Shared  bool       `json:"shared,omitempty"` // another node had the image and should have served it
}

// charges lists the learned prices, by host, fewest manifests first.
func (t priceTable) charges() []Charge {
	var all []Charge
	for kind, known := range t {
		seen := known.proved
		batches := known.proved.batches
		if seen.pulls == 0 {
			seen = known.cheaper
			batches = 0
		}
		if seen.pulls > 0 {
			all = append(all, Charge{
				Host: kind.host, Manifests: kind.manifests, Mean: float64(seen.units) / float64(seen.pulls), Samples: seen.pulls,
				Batches: batches, Most: seen.highest, Shared: kind.shared,
			})
		}
	}
	slices.SortFunc(all, func(a, b Charge) int {
		return compareKinds(pullKind{a.Host, a.Manifests, a.Shared}, pullKind{b.Host, b.Manifests, b.Shared})
	})
	return all
}

// restore adopts an exported price that was trusted. One observation was enough for a shared pull that cost
// something, so it is enough here too.
func (t priceTable) restore(c Charge) {
	sharedAndCharged := c.Shared && c.Most > 0 && c.Samples > 0
	if !sharedAndCharged && !Certain(c.Batches, c.Samples) {
		return
	}
	if c.Manifests < 1 || c.Most < 0 || !isFinite(c.Mean) {
		return
	}
	t[pullKind{c.Host, c.Manifests, c.Shared}] = price{trusted: true, proved: evidence{
		batches: c.Batches, pulls: c.Samples, units: core.Units(math.Round(c.Mean * float64(c.Samples))), highest: c.Most,
	}}
}

func isFinite(f float64) bool { return !math.IsNaN(f) && !math.IsInf(f, 0) }

// price is what we know about the price of one kind of pull.
type price struct {
	// proved is the price that is trusted and all that has confirmed it since. cheaper are the latest batches in a
	// row that cost less.
	proved, cheaper evidence
	trusted         bool
	closeTogether   bool      // two of the cheaper batches came within a window
	lastCheaper     time.Time // when the latest of them was read
	corrections     int       // how often the price turned out to be too low
}

// isFree reports whether such pulls are assumed to cost nothing.
func (p *price) isFree() bool { return p.trusted && p.proved.highest == 0 }

// addCheaper records a batch that cost less than the price. Each earlier correction doubles the number of batches that
// are needed before the lower price is trusted.
func (p *price) addCheaper(pulls int, charged, perPull core.Units, obs Observation) {
	withinWindow := p.cheaper.batches > 0 && obs.SentAt.Sub(p.lastCheaper) < obs.Header.Window
	p.closeTogether = p.closeTogether || withinWindow
	p.cheaper.add(pulls, charged, perPull)
	p.lastCheaper = obs.SentAt
	batches := p.cheaper.batches >> min(p.corrections, maxCorrections)
	if Certain(batches, p.cheaper.pulls) && (p.closeTogether || batches >= farBatches) {
		p.proved = p.cheaper
		p.trusted = true
		p.forgetCheaper()
	}
}

func (p *price) forgetCheaper() {
	p.cheaper = evidence{}
	p.closeTogether = false
}

type evidence struct {
	batches, pulls int
	units          core.Units
	highest        core.Units // units per pull of the most expensive batch, rounded up
}

func (e *evidence) add(pulls int, units, perPull core.Units) {
	e.batches++
	e.pulls += pulls
	e.units += units
	e.highest = max(e.highest, perPull)
}

// enough reports whether the evidence proves a price.
func (e evidence) enough() bool { return Certain(e.batches, e.pulls) }

// Certain reports whether a price is trusted that was seen in this many batches with this many pulls in all.
func Certain(batches, pulls int) bool { return batches >= minBatches && pulls >= minPulls }

// batch is the pulls that began and ended since a probe result. The next probe result shows what they cost together.
type batch struct {
	from      Observation // no batch has begun if its SentAt is zero
	kinds     map[pullKind]int
	pulls     int
	throttled int  // pulls that were throttled and that other nodes should have served
	ambiguous bool // something else ended too that may have been charged
	guessed   bool // the manifests of an image are not known
}

// newBatch begins a batch at a probe result. With a zero Observation no price is learned until the next result.
func newBatch(from Observation) batch { return batch{from: from, kinds: map[pullKind]int{}} }

// add counts a claim that a probe result has just covered.
func (b *batch) add(c *claim) {
	if c.outcome == Pulled && c.Manifests > 0 && b.beganBefore(c) {
		b.kinds[c.kind()]++
		b.pulls++
		b.guessed = b.guessed || c.Guessed
	} else {
		b.ambiguous = true
	}
}

// beganBefore reports whether the batch had begun when a claim was opened.
func (b *batch) beganBefore(c *claim) bool { return !c.opened.Before(b.from.SentAt) }

// compareKinds orders kinds of pulls by host and manifests, and a shared kind after its twin.
func compareKinds(a, b pullKind) int {
	switch order := cmp.Or(cmp.Compare(a.host, b.host), a.manifests-b.manifests); {
	case order != 0 || a.shared == b.shared:
		return order
	case a.shared:
		return 1
	}
	return -1
}
