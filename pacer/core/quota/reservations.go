package quota

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Set opens a claim or changes an open one. A claim of zero units is removed as if it had never existed, unless it is
// for a pull, whose price of zero may still be revoked.
//
// The caller must not reuse the id of a closed claim, which still waits for a probe result to cover it.
func (l *Ledger) Set(now time.Time, id string, c Claim) {
	if c.Units <= 0 && c.Manifests == 0 {
		l.end(now, id, Present)
		return
	}
	own := l.claims.byID[id]
	if own == nil {
		own = &claim{id: id, opened: now} // it adds nothing to the sums yet
		l.claims.byID[id] = own
	}
	c.By = cmp.Or(c.By, own.By) // it is still the same pull
	if c.Units > own.Units {
		own.raised = now
	}
	l.claims.change(own, func() {
		own.unexplained = max(0, own.unexplained+c.Units-own.Units)
		own.Claim = c
		own.closed = time.Time{}
		l.spendAtStart(now, own)
	})
}

// spendAtStart spends the units of a pull when it begins, under a rate or a brief window of requests. The registry charges the pull then
// and refills from then on, however long the image takes. If it were spent at the end, a pull of a minute would block
// its unit for a minute.
func (l *Ledger) spendAtStart(now time.Time, c *claim) {
	if !l.spendsAtStart() || (c.Manifests == 0 && !c.Start) {
		return
	}
	if more := c.Units - c.spentAtStart; more > 0 {
		l.spendOn(now, c, more)
	} else {
		l.refund(now, c.By, -more)
	}
	c.spentAtStart = c.Units
}

// spendOn records units that were spent on a claim.
func (l *Ledger) spendOn(now time.Time, c *claim, units core.Units) {
	l.spend(now, c.By, units)
	if c.Again && units > 0 {
		l.log.markRepeated(now, l.logWindow(), c.By, units)
	}
}

// end closes a claim. Units that may have been charged stay subtracted until a probe result covers them. Only the
// outcome Present frees them at once.
func (l *Ledger) end(now time.Time, id string, outcome Outcome) {
	c, ok := l.claims.byID[id]
	if !ok || !c.closed.IsZero() {
		return
	}
	if outcome == Present {
		l.refund(now, c.By, c.spentAtStart)
		l.claims.drop(c)
		return
	}
	l.claims.change(c, func() {
		c.closed = now
		c.outcome = outcome
	})
	l.spendOn(now, c, c.Units-c.spentAtStart)
	if l.fixed != nil {
		l.claims.drop(c) // it is in our log, and no probe result will ever cover it
	}
}

// Spent returns what was spent since this ledger began, and whether a claim is open that may have been charged too.
func (l *Ledger) Spent() (units core.Units, open bool) {
	return l.log.total, l.claims.sums.open > 0
}

// Reset drops all claims, before they are set again from what the cluster shows.
func (l *Ledger) Reset() {
	l.claims.reset()
	l.batch = newBatch(Observation{})
}
