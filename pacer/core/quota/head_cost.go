package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Pace reads a limit with HEAD requests. Most registries do not charge for them, some do. Pace finds out by pairs:
// two HEADs so close together that others hardly ever pull in between. If HEADs cost something, the second one shows
// less left, in every pair. The first pair without such a fall shows that they are free.
//
// The first HEADs of an account are a pair. Later Pace sends another pair if a fall has no other explanation, but not
// again for a window. While a test runs, Pace keeps back the units that its HEADs may cost, because on an empty account
// nothing falls. An account that is empty from the start, and throttles HEADs, is left alone until some units were
// returned.
//
// How sure is that? Say that others pull at some steady rate, independently of each other. Before a pair, s seconds
// passed since the last probe result, and the account fell by f in that time. Units that were returned may have hidden
// r = limit * s / window more. Let X be what others took in s, and m its mean. The chance that X is at most f + r, and
// that one of them also meets the d seconds between the two HEADs, is
//
//	P(X <= f+r) * m*d/s  =  d/s * sum over k <= f+r of (k+1) * P(X = k+1)  <=  (f+r+1) * d/s
//
// for every m. Pairs do not overlap, so their chances multiply, and a test ends at the first pair that did not fall.
// With answers after 100 ms and a probe every 20 s it is 1 % for a pair. Three pairs, after a first one that has
// nothing to compare with, leave a chance of 1 in a million. If others come in bursts, or answers are slow for so short
// a window, it takes more pairs, or no number of them is enough.
const (
	// pairWithin is how close the two probes of a pair are. Others are further apart.
	pairWithin = 900 * time.Millisecond
	// maxChance is the chance of a mistake that we accept before we conclude that HEADs cost something.
	maxChance = 1e-5
	minPairs  = 3  // a test needs at least this many pairs
	maxPairs  = 12 // after this many pairs a test is given up
	// minIdleProbes is how many probes in a row must find an idle account not quite full; see [Ledger.testIdle].
	minIdleProbes = 3
	// refillsBeforeRetry is how many units must be returned before an empty account is asked again.
	refillsBeforeRetry = 3
	// retestHeads is when HEADs that cost something are tried again, as registries change.
	retestHeads = 24 * time.Hour
)

// headCost is what is known about whether the registry charges for a HEAD.
type headCost struct {
	suspect bool // a probe result fell and nothing here explains it
	// pairs is how many pairs the current test has sent. alike is how many of them fell by cost, and chance is how
	// likely others caused all of those falls.
	pairs, alike int
	cost         core.Units
	chance       float64
	// gap is the time before the first HEAD of the current pair, gapFall how far the account fell in it.
	gap       time.Duration
	gapFall   core.Units
	throttled bool // the last HEAD was the second of a pair, and was throttled
	// neverFull is how many probes in a row found the idle account not quite full. provedFree says that a pair did not fall.
	neverFull  int
	provedFree bool
	// testedAt is when the last test ended, unless it found that HEADs are charged; then chargedSince is set.
	testedAt     time.Time
	chargedSince time.Time
}

// mayCost returns what the HEADs of the current test may still cost. It is zero until a pair has fallen.
func (h *headCost) mayCost() core.Units { return 2 * h.cost * core.Units(maxPairs-h.pairs) }

// pairFell records a pair whose second HEAD, sent at sentAt, showed less remaining quota. It reports whether this pair
// completes the proof that HEADs are charged.
func (h *headCost) pairFell(sentAt time.Time, apart, window time.Duration, fall, limit core.Units) (charged bool) {
	h.pairs++
	if fall > 0 && (h.cost == 0 || fall < h.cost) {
		// In the earlier pairs, which fell further, other users pulled too.
		h.cost = fall
		h.chance = 1
		h.alike = 0
	}
	if fall > 0 && fall == h.cost {
		h.alike++
		if h.gap > 0 { // the chance that other users caused this fall too
			hidden := float64(limit) * h.gap.Seconds() / window.Seconds()
			h.chance *= min(1, (float64(max(h.gapFall, 0))+hidden+1)*apart.Seconds()/h.gap.Seconds())
		}
	}
	h.gap = 0 // the next pair has a gap of its own before it
	switch {
	case h.alike >= minPairs && h.chance <= maxChance:
		*h = headCost{chargedSince: sentAt}
		return true
	case h.pairs >= maxPairs:
		*h = headCost{testedAt: sentAt}
	}
	return false
}
