package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Decision is the answer of one turn. It changes nothing by itself: for each pod that it releases, the caller
// observes a Booking first, and then writes.
type Decision struct {
	ID       string    `json:"id"` // names the decision in release marks, Events and traces
	At       time.Time `json:"at"`
	Releases []Release `json:"releases,omitempty"` // sorted by the order of release, as are Holds
	Holds    []Hold    `json:"holds,omitempty"`
	// Probes are the readings wanted, sorted by the time when each is due.
	Probes []Probe `json:"probes,omitempty"`
	// Wake is when to decide again if nothing is observed before. It is never zero while something is held.
	Wake     time.Time `json:"wake,omitzero"`
	Accounts []View    `json:"accounts,omitempty"`
	// Failing lists the workload revisions and nodes that are to blame for failing pulls, sorted.
	Failing []Failing `json:"failing,omitempty"`
}

// Failing is a workload revision or a node whose pulls fail. A revision is held until its breaker closes. A node is
// reported, and pods prefer others.
type Failing struct {
	// Workload and Revision are set for a revision, Node for a node.
	Workload string      `json:"workload,omitempty"`
	Revision string      `json:"revision,omitempty"`
	Node     core.NodeID `json:"node,omitempty"`
	feedback.View
}

// Release lets Count pods of a group go.
type Release struct {
	Group  core.GroupID `json:"group"`
	Count  int          `json:"count"`
	Reason core.Reason  `json:"reason"`
	// Pods names the pods if it matters which ones go (override, expired hold, held nodes). Otherwise the
	// caller chooses, oldest first.
	Pods []core.PodID `json:"pods,omitempty"`
	// Node has a place for all Count pods, and Cost is what they pull there. Empty: no place is kept.
	Node core.NodeID `json:"node,omitempty"`
	// Nodes are preferred after Node, best first.
	Nodes []core.NodeID `json:"nodes,omitempty"`
	// Only says that the pods are nominated for Node: a preference alone may not bring them there.
	Only bool `json:"only,omitempty"`
	// Cost is the most that the release may cost, sorted by account.
	Cost []Cost `json:"cost,omitempty"`
	// Rest says that pods of the group that are still to be created could go now too. Its rollout may then
	// replace as many pods at a time as its user wants. It is in no trace.
	Rest bool `json:"-"`
}

// Booking returns the Booking for one pod of the release.
func (r Release) Booking(pod core.PodID, decision string) Booking {
	return Booking{Pod: pod, Decision: decision, Node: r.Node, Served: &Served{r.Reason, r.Count, r.Cost}}
}

// Cost is a number of units on one account.
type Cost struct {
	Account core.AccountID `json:"account"`
	Units   core.Units     `json:"units"`
}

// Hold keeps Count pods of a group.
type Hold struct {
	Group  core.GroupID `json:"group"`
	Count  int          `json:"count"`
	Reason core.Reason  `json:"reason"`
	// Account is what the group waits for; empty: not for an account.
	Account core.AccountID `json:"account,omitempty"`
	// Need is what all Count pods may cost on Account, Free what their class may spend there now.
	Need  core.Units `json:"need"`
	Free  core.Units `json:"free"`
	Ahead int        `json:"ahead"`           // how many held pods go before this group on Account
	First bool       `json:"first,omitempty"` // a person put it first in line
	// Expected is when the last of them may go, with those that are still to be created. Zero: not known.
	Expected quota.Range `json:"expected,omitzero"`
	// NotPlaced says that the scheduler alone chooses the nodes of the pods, so that each is priced as if it pulled. It is
	// in no trace.
	NotPlaced bool `json:"-"`
}

// Probe asks for a reading of an account, not before At.
type Probe struct {
	Account core.AccountID `json:"account"`
	At      time.Time      `json:"at"`
	// Twice asks for a second reading right after the first, both to be observed before the next decision.
	// Together they tell whether the registry charges for them.
	Twice bool `json:"twice,omitempty"`
}

// View is what status and people see of one account.
type View struct {
	Account core.AccountID `json:"account"`
	quota.Books
	Held   int        `json:"held"`             // how many pods wait for this account
	Demand core.Units `json:"demand"`           // what they may cost
	Paused bool       `json:"paused,omitempty"` // a person paused it
	// Headroom is how many units new pods may cost that start without a turn, because the limit is far. Zero while
	// anything waits for the account, or pulls fail. It is in no trace.
	Headroom core.Units `json:"-"`
	// Breaker says whether failing pulls paused it, why and until when.
	Breaker feedback.View `json:"breaker"`
}

// explain tells why pods are held, how the accounts are, and when to decide again.
func (t *turn) explain() {
	t.markRest()
	t.tellHolds()
	t.tellAccounts()
	t.decision.Failing = t.tellFailing()
	if len(t.decision.Holds) > 0 {
		t.lookAgain(t.now.Add(maxSleep))
	}
	t.moreAt = quota.Earlier(t.now.Add(fullTurnEvery), t.moreAt)
}

// tellAccounts describes the accounts and says when to probe each next.
func (t *turn) tellAccounts() {
	accounts := t.engine.listAccounts()
	t.decision.Accounts, t.decision.Probes = make([]View, 0, len(accounts)), make([]Probe, 0, len(accounts))
	for _, a := range accounts {
		demand, ledger := a.tally.demand, &a.tally.ledger
		view := View{Account: a.ID, Books: ledger.Books(t.now, demand), Held: a.tally.podsAhead, Demand: demand.Held, Paused: a.Paused}
		view.Forecast, view.Headroom = a.tally.forecast, t.headroom(a)
		// Refused pods wait too, although nothing holds them: their kubelets ask ever less often.
		refused := !a.tally.breaker.Closed() && view.Ungated+view.Reserved > 0
		waiting, next := a.tally.podsAhead > 0 || refused, ledger.NotBefore()
		if nextUnit := ledger.NextUnit(t.now); waiting && !nextUnit.IsZero() {
			t.wakeAt(nextUnit)
		}
		if probeAt := t.probeAt(a, waiting); !probeAt.IsZero() {
			t.decision.Probes = append(t.decision.Probes, Probe{Account: a.ID, At: probeAt, Twice: ledger.WantsPair()})
			if waiting {
				t.lookAgain(probeAt)
			}
			next = probeAt
		}
		if a.tally.trialServedAt.After(t.now) {
			t.wakeAt(a.tally.trialServedAt)
		}
		view.Breaker = t.breakerOf(a, next)
		if waiting && a.tally.breaker.Until.After(t.now) {
			t.wakeAt(a.tally.breaker.Until)
		}
		t.decision.Accounts = append(t.decision.Accounts, view)
	}
	slices.SortStableFunc(t.decision.Probes, func(a, b Probe) int { return a.At.Compare(b.At) })
}

// headroom returns how many units of an account new pods may cost that start without a turn.
func (t *turn) headroom(a *account) core.Units {
	switch free := t.free(a, core.ClassNodeCritical); {
	case a.Paused || a.tally.podsAhead > 0 || !a.tally.breaker.Closed() || a.tally.opened:
		return 0
	case a.tally.unlimited:
		return free
	case a.tally.usable:
		return max(0, plan.Headroom(free, a.tally.ledger.Limit()))
	}
	return 0
}

const probeJitter = 0.1 // accounts and clusters differ by so much of the interval, so that they do not all ask at once

// probeAt returns when to probe an account next; zero: never. The same reading always gives the same time.
func (t *turn) probeAt(a *account, waiting bool) time.Time {
	ledger := &a.tally.ledger
	draw := float64(hashWord(a.nameHash, uint64(ledger.LastAttempt().UnixNano()))>>11) / (1 << 53)
	next := ledger.NextProbe(waiting, (2*draw-1)*probeJitter)
	afterBackOff := a.tally.breaker.WantsHead()
	dueSooner := afterBackOff.After(ledger.LastAttempt()) && afterBackOff.Before(next)
	if dueSooner && !ledger.Refused(afterBackOff) {
		return afterBackOff
	}
	return next
}

// preferWarm names nodes that have the images, if a limit is near and there are enough of them.
func (t *turn) preferWarm() {
	for i := range t.decision.Releases {
		r := &t.decision.Releases[i]
		c := &t.engine.groups[r.Group].candidate
		switch {
		case len(r.Nodes) > 0, c.Pinned:
		case r.Node != "" && c.seats == nil: // see rescue
			r.Nodes = []core.NodeID{r.Node}
		case r.Node != "":
			r.Nodes = c.seats.preferredNodes()
		case slices.ContainsFunc(c.accounts, func(a *account) bool { return a.tally.near }):
			if warm := t.engine.warmNodes(c.group); len(warm) >= r.Count {
				r.Nodes = warm
			}
		}
	}
}

// markRest sets Rest on releases whose group could send its remaining pods now too.
func (t *turn) markRest() {
	for _, c := range t.candidates {
		if len(c.releases) == 0 || c.Pinned || !t.paysForRest(c) {
			continue
		}
		for _, i := range c.releases {
			t.decision.Releases[i].Rest = true
		}
	}
}

// paysForRest reports whether all pods of a candidate go and its accounts can pay for those that are still to come.
// It keeps these units from other groups that ask the same.
func (t *turn) paysForRest(c *candidate) bool {
	if reason, _ := t.stoppedBy(c); reason != "" || c.stillHeld > 0 {
		return false
	}
	if len(c.seedImages) > 0 || c.wave.places-c.granted < c.More {
		return false
	}
	var more []Cost
	for i := range c.charges {
		if need := c.need(&c.charges[i], max(c.More, 0)); need > 0 {
			more = addCost(more, Cost{c.charges[i].Account, need})
		}
	}
	for _, m := range more {
		if !t.canSpare(t.engine.accounts[m.Account], t.unitClass(c), m.Units) {
			return false
		}
	}
	for _, m := range more {
		t.engine.accounts[m.Account].tally.keptForRest += m.Units
	}
	return true
}

// canSpare reports whether an account has that many units for pods that are still to come.
func (t *turn) canSpare(a *account, class core.Class, units core.Units) bool {
	switch {
	case a.Paused:
		return false
	case a.tally.unlimited:
		return true
	case !a.tally.usable || a.tally.blocked:
		return false
	}
	return t.free(a, class) >= a.tally.keptForRest+units
}

// tellHolds explains what is still held, in the order of release.
func (t *turn) tellHolds() {
	line := t.releaseOrder()
	for i, c := range line {
		if c.stillHeld <= 0 {
			continue
		}
		t.settleReason(c)
		t.updateRoom(c)
		h := Hold{Group: c.ID, Count: c.stillHeld, Reason: c.reason, Account: c.blockedOn, First: c.goFirst > 0}
		h.NotPlaced = !c.Pinned && !t.engine.canPlace(c.group)
		for i := range c.charges {
			charge := &c.charges[i]
			charge.account.tally.unitsAhead += c.need(charge, c.stillHeld+max(c.More, 0))
			if charge.Account == c.blockedOn {
				h.Need += c.need(charge, c.stillHeld)
			}
		}
		if a := t.engine.accounts[c.blockedOn]; a != nil {
			if h.Need == 0 && len(c.throttledNodes) > 0 {
				h.Need = 1 // it must be there for their HEAD requests, although they do not spend it
			}
			h.Free = max(0, t.free(a, c.Class))
			h.Ahead = a.tally.podsAhead
			h.Expected = a.expected(t.now, c.reason, a.tally.unitsAhead-h.Free)
			if h.Expected.To.After(a.tally.forecast.To) {
				a.tally.forecast = h.Expected
			}
		}
		// Some holds end without an event.
		if c.firstHoldEnd != noTime {
			t.wakeAt(c.firstHoldEnd.time())
		}
		for _, a := range c.accounts {
			a.tally.podsAhead += c.stillHeld
			if a.nextDrip.After(t.now) && t.mayGoWithoutUnits(c, a) {
				t.wakeAt(a.nextDrip)
			}
		}
		if t.now.Before(c.refusedUntil) {
			t.wakeAt(c.refusedUntil)
		}
		t.decision.Holds = append(slices.Grow(t.decision.Holds, len(line)-i), h)
	}
}

// expected returns when pods that are held for a reason may go, if that many units are missing. It is not before the
// breaker's back-off ends. For a pause by a person nobody knows.
func (a *account) expected(now time.Time, reason core.Reason, short core.Units) quota.Range {
	switch reason {
	case core.Paused:
		return quota.Range{}
	case core.Seeding:
		return quota.Range{From: now.Add(ServedAfter), To: now.Add(seedPatience)}
	}
	if reason == core.WaitingForReading && a.tally.ledger.TooOld(now) {
		return quota.Range{} // the next probe may find the whole quota free
	}
	r := a.tally.ledger.Expected(now, max(1, short))
	if until := a.tally.breaker.Until; reason == core.BreakerOpen && until.After(r.From) {
		r.From, r.To = until, quota.Later(until, r.To)
	}
	return r
}

// settleReason finds the Reason of a hold that does not depend on units.
func (t *turn) settleReason(c *candidate) {
	switch {
	case t.now.Before(c.refusedUntil):
		c.reason, c.blockedOn = core.ReleaseRefused, ""
	case c.foreignGated == c.stillHeld:
		c.reason, c.blockedOn = core.ForeignGate, ""
	case c.Paused && c.goFirst == 0:
		c.reason, c.blockedOn = core.Paused, ""
	}
	if c.reason == "" {
		reason, account := t.stoppedBy(c)
		c.reason, c.blockedOn = cmp.Or(reason, core.WaitingForBudget), cmp.Or(account, c.blockedOn)
	}
}

// mayGoWithoutUnits reports whether a candidate could go without units of an account once it is time for another.
func (t *turn) mayGoWithoutUnits(c *candidate, a *account) bool {
	if a.tally.opened || a.tally.contested || a.tally.unexplained {
		return true
	}
	return c.Pinned || c.holdsEnded(t.now)
}

// breakerOf returns the breaker of an account as people see it. A refused HEAD pauses the account too, until the next
// one is answered. next is when that is due.
func (t *turn) breakerOf(a *account, next time.Time) feedback.View {
	v := a.tally.breaker.View()
	if a.tally.breaker.Closed() && !a.tally.unlimited && a.tally.ledger.Refused(t.now) {
		v = feedback.View{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.Throttled, Head: true}, Since: a.tally.ledger.ThrottledAt(), Opened: v.Opened}
	}
	if v.State == feedback.Paused && !v.Until.After(t.now) {
		v.Until = next
	}
	return v
}

// tellFailing lists the revisions and nodes whose pulls fail.
func (t *turn) tellFailing() []Failing {
	var out []Failing
	for _, r := range t.engine.openRevisions {
		if !r.breakerNow.Closed() {
			out = append(out, Failing{Workload: r.workload, Revision: r.revision, View: r.breakerNow.View()})
		}
	}
	for _, n := range t.engine.failingNodes {
		if n.avoided {
			out = append(out, Failing{Node: n.ID, View: n.breaker.View()})
		}
	}
	return out
}
