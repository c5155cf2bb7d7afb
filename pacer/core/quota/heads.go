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
// again for a window. While a test runs, Pace keeps back the units that its HEADs may cost, because on an empty
// account nothing falls. An account that is empty from the start, and refuses HEADs, is left alone until some units
// came back.
//
// How sure is that? Say that others pull at some steady pace, independently of each other. Before a pair, s seconds
// passed since the last reading, and the account fell by f in that time. Units that came back may have hidden r =
// limit * s / window more. Let X be what others took in s, and m its mean. The chance that X is at most f + r, and
// that one of them also meets the d seconds between the two HEADs, is
//
//	P(X <= f+r) * m*d/s  =  d/s * sum over k <= f+r of (k+1) * P(X = k+1)  <=  (f+r+1) * d/s
//
// for every m. Pairs do not overlap, so their chances multiply, and a test ends at the first pair that did not fall.
// With answers after 100 ms and a reading every 20 s it is 1 % for a pair. Three pairs, after a first one that has
// nothing to compare with, leave a chance of 1 in a million. If others come in bursts, or answers are slow for so
// short a window, it takes more pairs, or no number of them is enough.
const (
	// pairWithin is how close two readings of a pair are. Others are further apart.
	pairWithin = 900 * time.Millisecond
	// maxChance is the chance of a mistake that we accept before we believe that HEADs cost something.
	maxChance = 1e-5
	minPairs  = 3  // it takes at least so many pairs
	maxPairs  = 12 // after so many a test is given up
	// refills is how many units must come back before an empty account is asked again.
	refills = 3
	// retestHeads is when HEADs that cost something are tried again, as registries change.
	retestHeads = 24 * time.Hour
)

// heads is what we know about the price of a HEAD.
type heads struct {
	suspect bool // a reading fell and nothing here explains it
	// pairs is how many pairs the current test has sent. alike is how many of them fell by cost, and chance is how
	// likely others caused all of those falls.
	pairs, alike int
	cost         core.Units
	chance       float64
	// gap is the time before the first HEAD of the current pair, gapFall how far the account fell in it.
	gap     time.Duration
	gapFall core.Units
	refused bool // the last HEAD was the second of a pair, and was refused
	// testedAt is when the last test ended, unless it found that HEADs are charged; then chargedSince is set.
	testedAt     time.Time
	chargedSince time.Time
}

// mayCost returns what the HEADs of the current test may still cost. It is zero until a pair has fallen.
func (h *heads) mayCost() core.Units { return 2 * h.cost * core.Units(maxPairs-h.pairs) }

// WantsPair reports whether the next probe should be two HEADs in a row.
func (l *learner) WantsPair() bool {
	switch {
	case l.settings.Fixed != nil || l.withoutLimit > 0:
		return false
	case l.last != nil && (l.Window() <= 0 || len(l.sources.names()) > 0):
		return false // with several sources the two HEADs may be about two accounts
	case l.heads.testedAt.IsZero():
		return true
	}
	return l.heads.suspect && l.lastAttempt.Sub(l.heads.testedAt) >= max(l.Window(), fallbackWindow)
}

// testHead takes in how far a reading fell below the last one, and how much of that nothing here explains.
func (l *learner) testHead(obs Observation, fall, unexplained core.Units) {
	h, apart := &l.heads, obs.SentAt.Sub(l.last.SentAt)
	if apart > pairWithin || obs.Header.Source != l.last.Header.Source {
		h.gap, h.gapFall = apart, unexplained
		h.suspect = h.suspect || unexplained > 0
		return
	}
	switch {
	case l.last.Header.Remaining <= 0:
		return // an empty account cannot fall
	case fall <= 0:
		*h = heads{testedAt: obs.SentAt}
	case h.chargedSince.IsZero():
		l.pairFell(obs, apart, unexplained)
	}
}

// pairFell takes in a pair whose second HEAD showed less left.
func (l *learner) pairFell(obs Observation, apart time.Duration, fall core.Units) {
	h := &l.heads
	h.pairs++
	if fall > 0 && (h.cost == 0 || fall < h.cost) {
		h.cost, h.chance, h.alike = fall, 1, 0 // in pairs that fell further, others took something too
	}
	if fall > 0 && fall == h.cost {
		h.alike++
		if h.gap > 0 { // the chance that others caused this fall too
			hidden := float64(l.Limit()) * h.gap.Seconds() / l.Window().Seconds()
			h.chance *= min(1, (float64(max(h.gapFall, 0))+hidden+1)*apart.Seconds()/h.gap.Seconds())
		}
	}
	h.gap = 0 // the next pair has a gap of its own before it
	switch {
	case h.alike >= minPairs && h.chance <= maxChance:
		*h = heads{chargedSince: obs.SentAt}
		l.others = others{decayedAt: l.others.decayedAt, taken: l.others.taken} // our HEADs caused those falls
	case h.pairs >= maxPairs:
		*h = heads{testedAt: obs.SentAt}
	}
}

// Anew forgets what was found out about HEADs, because they are now sent in another way.
func (l *learner) Anew() { l.heads = heads{} }
