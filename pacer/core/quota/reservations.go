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
	// Deprecated: Parent has no effect. Each claim counts with its own units.
	Parent string
	// Manifests is how many manifests the pull asks for, 0 if the claim is not for one pull. Host is the registry
	// host of the image.
	Manifests int
	Guessed   bool // nobody has looked how many manifests the image has, so Manifests is the most
	Host      string
	Shared    bool   // another node, or a mirror, had the image when the pull began, and serves it
	By        string // the workload that pulls, for people; empty if it is nobody's alone
	Again     bool   // the node has the image and asks the registry all the same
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

// isFree reports whether it is a pull that is believed to cost nothing.
func (c *claim) isFree() bool { return c.Manifests > 0 && c.Units == 0 }

// reservations is the third layer of a Ledger: units set aside that no reading shows yet.
type reservations struct {
	spending
	claims map[string]*claim
	sums   sums
}

// sums are totals over all claims. They are kept up to date as claims come and go.
type sums struct {
	reserved, ungated, open core.Units
	spentAtStart            core.Units // the part of open that was spent when pulls began
	closedClaims            int        // claims that wait for a reading
	freePulls               int        // pulls that are believed to cost nothing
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
	} else {
		s.closedClaims += sign
	}
	if c.isFree() {
		s.freePulls += sign
		if c.Shared {
			s.sharedPulls += sign
		}
	}
}

// Set opens a claim or changes an open one. Zero units remove it as if it had never been. A pull stays even then: it
// costs nothing only as long as we believe so.
//
// The caller must not reuse the id of a closed claim, which still waits for its reading.
func (r *reservations) Set(now time.Time, id string, c Claim) {
	if c.Units <= 0 && c.Manifests == 0 {
		r.end(now, id, Present)
		return
	}
	own := r.claims[id]
	if own == nil {
		own = &claim{id: id, opened: now} // it adds nothing to the sums yet
		r.claims[id] = own
	}
	c.By = cmp.Or(c.By, own.By) // it is still the same pull
	if c.Units > own.Units {
		own.raised = now
	}
	r.change(own, func() {
		own.unexplained = max(0, own.unexplained+c.Units-own.Units)
		own.Claim = c
		own.closed = time.Time{}
		r.spendAtStart(now, own)
	})
}

// spendAtStart spends the units of a pull when it begins, if a rate is declared. The registry charges the pull then
// and refills from then on, however long the image takes. If it were spent at the end, a pull of a minute would block
// its unit for a minute.
func (r *reservations) spendAtStart(now time.Time, c *claim) {
	if !r.settings.hasRate() || c.Manifests == 0 {
		return
	}
	if more := c.Units - c.spentAtStart; more > 0 {
		r.spendOn(now, c, more)
	} else {
		r.unspend(now, c.By, -more)
	}
	c.spentAtStart = c.Units
}

func (r *reservations) spendOn(now time.Time, c *claim, units core.Units) {
	r.spend(now, c.By, units)
	if c.Again && units > 0 {
		r.repeated.add(now, r.bucketEnd(now), now.Add(-r.logWindow()), c.By, units)
	}
}

func (r *reservations) change(c *claim, do func()) {
	r.sums.count(c, -1)
	do()
	r.sums.count(c, 1)
}

func (r *reservations) drop(c *claim) {
	r.sums.count(c, -1)
	delete(r.claims, c.id)
}

// end closes a claim. Units that may have been charged stay subtracted until a reading covers them. Only the outcome
// Present frees them at once.
func (r *reservations) end(now time.Time, id string, outcome Outcome) {
	c, ok := r.claims[id]
	if !ok || !c.closed.IsZero() {
		return
	}
	if outcome == Present {
		r.unspend(now, c.By, c.spentAtStart)
		r.drop(c)
		return
	}
	r.change(c, func() { c.closed, c.outcome = now, outcome })
	r.spendOn(now, c, c.Units-c.spentAtStart)
	if r.settings.Fixed != nil {
		r.drop(c) // it is in our log, and no reading will ever cover it
	}
}

// closed lists the claims that wait for a reading to cover them.
func (r *reservations) closed() iter.Seq[*claim] {
	return func(yield func(*claim) bool) {
		if r.sums.closedClaims == 0 {
			return
		}
		for _, c := range r.claims {
			if !c.closed.IsZero() && !yield(c) {
				return
			}
		}
	}
}

// Spent returns what was spent since this ledger began, and whether a claim is open that may have been charged too.
func (r *reservations) Spent() (units core.Units, open bool) {
	return r.spentTotal, r.sums.open > 0
}

// claimsByAge lists the claims, oldest first, and those of the same age by id.
func (r *reservations) claimsByAge() []*claim {
	return slices.SortedFunc(maps.Values(r.claims), func(a, b *claim) int {
		return cmp.Or(a.opened.Compare(b.opened), cmp.Compare(a.id, b.id))
	})
}

// explain attributes a fall of `remaining` to the claims, oldest first, and returns the part that no claim explains.
func (r *reservations) explain(fall core.Units) core.Units {
	for _, c := range r.claimsByAge() {
		explained := min(fall, c.unexplained)
		c.unexplained -= explained
		fall -= explained
	}
	return fall
}

// restoreExplanations corrects claims that explained a fall which pulls that are over had caused. It returns the
// units that no claim had explained.
//
// Nobody can tell whose pull caused a fall, so the oldest claim explains it. A pull that keeps failing is old: other
// pulls would use it up as an explanation, and when it succeeds at last, its own unit would look like that of others.
func (r *reservations) restoreExplanations(units core.Units) core.Units {
	if units <= 0 {
		return 0
	}
	for _, c := range r.claimsByAge() {
		restored := min(units, c.Units-c.unexplained)
		c.unexplained += restored
		units -= restored
	}
	return units
}
