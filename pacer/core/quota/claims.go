package quota

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Claim is units set aside for one thing that may be charged.
type Claim struct {
	Units   core.Units
	Ungated bool // the pod was not held by us
	// Manifests is how many manifests the pull asks for, 0 if the claim is not for one pull. Host is the registry
	// host of the image.
	Manifests int
	Guessed   bool // the manifests of the image were not looked up, so Manifests is an upper bound
	Host      string
	Shared    bool   // another node, or a mirror, had the image when the pull began, and serves it
	By        string // the workload that pulls, for people; empty if several workloads share the pull
	Again     bool   // the node has the image and asks the registry all the same
	Start     bool   // the claim is for the requests of one start that downloads nothing; see [Ledger.PerStart]
}

// Outcome says how a claim ended.
type Outcome string

// The outcomes of a claim.
const (
	Pulled  Outcome = "pulled"  // the image arrived, and was charged as far as we know
	Present Outcome = "present" // the image was there already, so nothing was charged
	Failed  Outcome = "failed"  // given up after attempts that may have been charged
	Gone    Outcome = "gone"    // its pod or node is gone, perhaps in the middle of a pull
)

type claim struct {
	Claim
	id           string
	opened       time.Time
	raised       time.Time // when its units last rose
	closed       time.Time // when it was known to need no more pulls; zero while it is open
	outcome      Outcome
	unexplained  core.Units // how much of a falling `remaining` it can still explain
	spentAtStart core.Units // what was spent when the pull began; see spendAtStart
}

// isFree reports whether it is a pull that is assumed to cost nothing.
func (c *claim) isFree() bool { return c.Manifests > 0 && c.Units == 0 }

// sums are totals over all claims. They are kept up to date as claims come and go.
type sums struct {
	reserved, ungated, open core.Units
	spentAtStart            core.Units // the part of open that was spent when pulls began
	freePulls               int        // pulls that are assumed to cost nothing
	sharedPulls             int        // those of freePulls that other nodes should serve
}

// count adds a claim to the sums, or removes it if sign is -1.
func (s *sums) count(c *claim, sign int) {
	units := core.Units(sign) * max(c.Units, 0)
	if c.Ungated {
		s.ungated += units
	} else {
		s.reserved += units
	}
	if c.closed.IsZero() {
		s.open += units
		s.spentAtStart += core.Units(sign) * c.spentAtStart
	}
	if c.isFree() {
		s.freePulls += sign
		if c.Shared {
			s.sharedPulls += sign
		}
	}
}

// claimSet holds the units that are set aside and that no probe result shows yet. A claim is open while its pull may
// still happen. It is then closed, and dropped once a probe result covers it.
type claimSet struct {
	byID      map[string]*claim
	uncovered map[*claim]struct{} // the closed ones; thousands may be open
	sums      sums
	// shown is how many of the units of the claims a probe result shows already, if nobody else uses the account.
	shown core.Units
	// hasExplained says that a claim has ever explained a fall. None does on a registry without a limit, where thousands may be open.
	hasExplained bool
}

func newClaimSet() claimSet {
	return claimSet{byID: map[string]*claim{}, uncovered: map[*claim]struct{}{}}
}

// fork returns an independent set with copies of the closed claims.
func (s *claimSet) fork() claimSet {
	forked := newClaimSet()
	forked.hasExplained = s.hasExplained
	for c := range s.closed() {
		copied := new(*c)
		forked.byID[c.id] = copied
		forked.uncovered[copied] = struct{}{}
		forked.sums.count(c, 1)
	}
	return forked
}

func (s *claimSet) reset() {
	clear(s.byID)
	clear(s.uncovered)
	s.sums = sums{}
	s.shown = 0
}

// change edits a claim and keeps the sums up to date.
func (s *claimSet) change(c *claim, edit func()) {
	s.sums.count(c, -1)
	edit()
	s.sums.count(c, 1)
	if c.closed.IsZero() {
		delete(s.uncovered, c)
	} else {
		s.uncovered[c] = struct{}{}
	}
}

func (s *claimSet) drop(c *claim) {
	s.sums.count(c, -1)
	delete(s.byID, c.id)
	delete(s.uncovered, c)
	s.shown = min(s.shown, s.sums.reserved+s.sums.ungated)
}

// closed lists the claims that wait for a probe result to cover them.
func (s *claimSet) closed() iter.Seq[*claim] { return maps.Keys(s.uncovered) }

// oldest lists up to n claims that match, the oldest first, and those of the same age by id. A probe result concerns a few of
// thousands, so the others are not sorted.
func (s *claimSet) oldest(n core.Units, match func(*claim) bool) (claims []*claim) {
	if n <= 0 {
		return nil
	}
	for _, c := range s.byID {
		isFull := core.Units(len(claims)) >= n
		if !match(c) || (isFull && olderFirst(c, claims[len(claims)-1]) > 0) {
			continue
		}
		i, _ := slices.BinarySearchFunc(claims, c, olderFirst)
		claims = slices.Insert(claims, i, c)
		if isFull {
			claims = claims[:n]
		}
	}
	return claims
}

func olderFirst(a, b *claim) int {
	if order := a.opened.Compare(b.opened); order != 0 {
		return order
	}
	return cmp.Compare(a.id, b.id)
}

// explain attributes a fall of `remaining` to the claims, oldest first, and returns the part that no claim explains.
func (s *claimSet) explain(fall core.Units) core.Units {
	for _, c := range s.oldest(fall, func(c *claim) bool { return c.unexplained > 0 }) {
		explained := min(fall, c.unexplained)
		c.unexplained -= explained
		s.hasExplained = true
		fall -= explained
	}
	return fall
}

// restoreExplanations corrects claims that explained a fall which finished pulls had caused. It returns the units that
// no claim had explained.
//
// A probe result does not tell which pull caused a fall, so the oldest claim explains it. A pull that keeps failing is
// old. Without this correction, other pulls would use it up as an explanation, and when it finally succeeded its own
// unit would be attributed to other users.
func (s *claimSet) restoreExplanations(units core.Units) core.Units {
	if units <= 0 || !s.hasExplained {
		return max(units, 0)
	}
	for _, c := range s.oldest(units, func(c *claim) bool { return c.unexplained < c.Units }) {
		restored := min(units, c.Units-c.unexplained)
		c.unexplained += restored
		units -= restored
	}
	return units
}
