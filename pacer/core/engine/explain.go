package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/hash"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// explainer completes the decision of a cycle: why pods are held, how the accounts are, and when to decide again.
type explainer struct {
	cycle       *cycle
	constraints constraints
}

func (x explainer) explain(b *breakers) {
	x.markRest()
	x.tellHolds()
	x.tellAccounts()
	x.reportFailing(b)
	x.boundSleep()
}

// explainAgain renews what a standing decision says of the accounts and of the next cycle.
func (x explainer) explainAgain() {
	cy := x.cycle
	cy.decision.Wake = time.Time{}
	if !cy.dueAt.IsZero() {
		cy.lookAgain(cy.dueAt)
	}
	x.tellAccounts()
	x.boundSleep()
}

func (x explainer) boundSleep() {
	if cy := x.cycle; len(cy.decision.Holds) > 0 {
		cy.lookAgain(cy.now.Add(maxSleep))
	}
}

// tellAccounts describes the accounts and says when to probe each next.
func (x explainer) tellAccounts() {
	cy := x.cycle
	cy.decision.Accounts = make([]View, 0, len(cy.snapshot.accounts))
	cy.decision.Probes = make([]Probe, 0, len(cy.snapshot.accounts))
	for i := range cy.snapshot.accounts {
		a := &cy.snapshot.accounts[i]
		view := View{
			Account:  a.account.ID,
			Books:    a.ledger.Books(cy.now, a.demand),
			Held:     a.podsAhead,
			Demand:   a.demand.Held,
			Paused:   a.account.Paused,
			Learned:  a.learned,
			Headroom: x.constraints.headroom(Usage{cycle: cy, state: a}),
		}
		view.Unclaimed = view.Headroom
		if a.prePullsInWaves > 0 {
			view.Unclaimed = x.constraints.headroom(Usage{cycle: cy, state: a, ignoredPods: a.prePullsInWaves})
		}
		view.StartRate = a.account.measuredStartRate(cy.now)
		view.Forecast = a.forecast
		view.InFlight = cy.snapshot.pullsInFlight(a)
		if a.stalled {
			cy.lookAgain(cy.now.Add(CycleIdle)) // stalled pods may move after a while
		} else if !a.stallsAt.IsZero() {
			cy.lookAgain(a.stallsAt)
		}
		// Throttled pods wait too, although nothing holds them: their kubelets ask ever less often.
		throttled := !a.breaker.Closed() && view.Ungated+view.Reserved > 0
		waiting := a.podsAhead > 0 || throttled
		if nextUnit := a.ledger.NextUnit(cy.now); waiting && !nextUnit.IsZero() {
			cy.lookAgain(nextUnit)
		}
		next := a.ledger.NotBefore()
		// A probe tells nothing of a measured limit, and such a limit may count it.
		measured := (a.learned != nil || view.StartRate != nil) && a.supply.State != supply.Down
		if probeAt := probeTime(a, waiting && !measured); !probeAt.IsZero() {
			cy.decision.Probes = append(cy.decision.Probes, Probe{Account: a.account.ID, At: probeAt, Twice: a.ledger.WantsPair()})
			if waiting {
				cy.lookAgain(probeAt)
			}
			next = probeAt
		}
		if a.trialServedAt.After(cy.now) {
			cy.lookAgain(a.trialServedAt)
		}
		view.Breaker = breakerView(cy.now, a, next)
		if waiting && a.breaker.Until.After(cy.now) {
			cy.lookAgain(a.breaker.Until)
		}
		cy.decision.Accounts = append(cy.decision.Accounts, view)
	}
	slices.SortStableFunc(cy.decision.Probes, func(a, b Probe) int { return a.At.Compare(b.At) })
}

// probeTime returns when to probe an account next; zero: never. The same probe result always gives the same time.
func probeTime(a *accountState, waiting bool) time.Time {
	draw := hash.Fraction(hash.Word(a.account.nameHash, uint64(a.ledger.LastAttempt().UnixNano())))
	next := a.ledger.NextProbe(waiting, (2*draw-1)*probeJitter)
	afterBackOff := a.breaker.WantsHead()
	dueSooner := afterBackOff.After(a.ledger.LastAttempt()) && afterBackOff.Before(next)
	if dueSooner && !a.ledger.Refused(afterBackOff) {
		return afterBackOff
	}
	return next
}

// breakerView returns the circuit breaker of an account as people see it. A throttled HEAD pauses the account too, until the
// next one is answered. next is when that is due.
func breakerView(now time.Time, a *accountState, next time.Time) feedback.View {
	v := a.breaker.View()
	if a.breaker.Closed() && !a.unlimited && a.ledger.Refused(now) {
		cause := feedback.Cause{Class: feedback.Throttled, Head: true}
		v = feedback.View{State: feedback.Paused, Cause: cause, Since: a.ledger.ThrottledAt(), Opened: v.Opened}
	}
	if v.State == feedback.Paused && !v.Until.After(now) {
		v.Until = next
	}
	return v
}

// markRest finds the groups whose remaining pods the quota covers; see [Release.Rest] and [Hold.Rest].
func (x explainer) markRest() {
	cy := x.cycle
	for _, c := range cy.candidates {
		if c.stillHeld > 0 {
			c.needsOnlyCapacity = x.awaitsCapacity(c) && x.paysForRest(c)
			continue
		}
		if len(c.releases) == 0 || c.group.Pinned || !x.paysForRest(c) {
			continue
		}
		for _, i := range c.releases {
			cy.decision.Releases[i].Rest = true
		}
	}
}

// awaitsCapacity reports whether all held pods of a rollout wait for new nodes. It is false for the first SparedAfter of the rollout,
// so that rollouts which begin together all get to ask for quota.
func (x explainer) awaitsCapacity(c *candidate) bool {
	cy := x.cycle
	if c.reason != core.WaitingForNode || c.nodesFor < c.stillHeld || !cy.cluster.servesElsewhere(c.group.revision) {
		return false
	}
	if due := c.group.revision.burstAt.Add(SparedAfter).Time(); cy.now.Before(due) {
		cy.wakeAt(due)
		return false
	}
	return true
}

// paysForRest reports whether the accounts of a candidate can pay for its pods that are held or still to come.
// It keeps these units from other groups that ask the same.
func (x explainer) paysForRest(c *candidate) bool {
	cy := x.cycle
	if reason, _ := cy.stoppedBy(c); reason != "" {
		return false
	}
	if slices.ContainsFunc(c.charges, func(charge charge) bool { return charge.start.measured }) {
		return false
	}
	if len(c.seedImages) > 0 || c.wave.places-c.granted < c.group.More {
		return false
	}
	if c.targets != nil && c.wave.pulls < c.targets.plan.Pulls {
		return false
	}
	var more []Cost
	for i := range c.charges {
		if need := c.need(&c.charges[i], c.podsWanted()); need > 0 {
			more = addCost(more, Cost{c.charges[i].ask.Account, need})
		}
	}
	for _, cost := range more {
		if !x.canSpare(cy.snapshot.named(cost.Account), cy.unitClass(c), cost.Units) {
			return false
		}
	}
	for _, cost := range more {
		cy.snapshot.named(cost.Account).keptForRest += cost.Units
	}
	return true
}

// canSpare reports whether an account serves that many units to pods that are still to come, at once or nearly so. Only a
// declared limit tells for sure when more units come.
func (x explainer) canSpare(a *accountState, class core.Class, units core.Units) bool {
	switch {
	case a.account.Paused, a.account.MaxInFlight > 0:
		return false
	case a.supply.MaxInFlight > 0: // each pod that waits for a slot is then missing
		return a.unlimited && a.supply.Wait(supply.Demand{Pulls: int(units + a.keptForRest)}) <= negligibleWait
	case a.unlimited:
		return true
	case !a.usable || a.blocked:
		return false
	}
	missing := a.keptForRest + units - x.cycle.snapshot.free(a, class)
	return missing <= 0 || (a.ledger.IsFixed() && x.cycle.snapshot.comeWithin(a, missing, negligibleWait))
}

// tellHolds explains what is still held, in the order of release.
func (x explainer) tellHolds() {
	cy := x.cycle
	line := cy.releaseOrder()
	if len(line) > 0 {
		for i := range cy.snapshot.accounts {
			a := &cy.snapshot.accounts[i]
			a.outlook = a.ledger.Outlook(cy.now)
		}
	}
	firstHoldEnd := stamp.Never
	for i, c := range line {
		if c.stillHeld <= 0 {
			continue
		}
		cy.decision.Holds = append(slices.Grow(cy.decision.Holds, len(line)-i+len(cy.backlog)), x.holdOf(c))
		// Some holds end without an event.
		if c.group.firstHoldEnd != stamp.None {
			firstHoldEnd = min(firstHoldEnd, c.group.firstHoldEnd)
		}
		for _, a := range c.accounts {
			a.podsAhead += c.stillHeld
			if c.group.PullsFirst && (c.reason == core.WaveFull || c.reason == core.Canary) {
				a.prePullsInWaves += c.stillHeld
			}
			mayForceRelease := a.needsTrying() || c.group.Pinned || c.group.holdsEnded(cy.now)
			if mayForceRelease && a.account.nextForcedAt.After(cy.now) {
				cy.wakeAt(a.account.nextForcedAt)
			}
		}
		if cy.now.Before(c.group.refusedUntil) {
			cy.wakeAt(c.group.refusedUntil)
		}
	}
	if firstHoldEnd = min(firstHoldEnd, x.tellBacklog()); firstHoldEnd != stamp.Never {
		cy.wakeAt(firstHoldEnd.Time())
	}
}

// tellBacklog explains the holds of the backlog, and returns when the first of them ends. Each group waits for the same
// reason as the last planned one that waits for its account.
func (x explainer) tellBacklog() (firstHoldEnd stamp.Time) {
	cy := x.cycle
	firstHoldEnd = stamp.Never
	if len(cy.backlog) == 0 {
		return firstHoldEnd
	}
	reasons := make([]core.Reason, len(cy.snapshot.accounts))
	for i := range cy.decision.Holds {
		h := &cy.decision.Holds[i]
		if a := cy.snapshot.named(h.Account); a != nil {
			reasons[a.account.index] = h.Reason
		}
	}
	cy.decision.Holds = slices.Grow(cy.decision.Holds, len(cy.backlog))
	for i := range cy.backlog {
		b := &cy.backlog[i]
		a := b.account
		g := b.group
		pods := len(g.held.pods)
		a.unitsAhead += b.need(pods + g.podsToCome())
		h := Hold{
			Group:   g.ID,
			Count:   pods,
			Reason:  cmp.Or(reasons[a.account.index], core.WaitingForBudget),
			Account: a.account.ID,
			Need:    b.need(pods),
		}
		x.placeInLine(&h, a, g.Class)
		cy.decision.Holds = append(cy.decision.Holds, h)
		a.podsAhead += pods
		if g.firstHoldEnd != stamp.None {
			firstHoldEnd = min(firstHoldEnd, g.firstHoldEnd)
		}
	}
	return firstHoldEnd
}

// holdOf explains why the pods of a candidate wait, and counts them as ahead of those that follow.
func (x explainer) holdOf(c *candidate) Hold {
	cy := x.cycle
	g := c.group
	x.settleReason(c)
	cy.updateCapacity(c)
	h := Hold{
		Group:     g.ID,
		Count:     c.stillHeld,
		Reason:    c.reason,
		Account:   c.blockedOn,
		NodesFor:  c.nodesFor,
		First:     g.expedited > 0,
		NotPlaced: !g.Pinned && !cy.cluster.canPlace(g),
		Rest:      c.needsOnlyCapacity,
		StartRate: c.reason == core.RegistryBusy && c.awaitsStartRate,
	}
	for i := range c.charges {
		charge := &c.charges[i]
		cy.snapshot.of(charge.account).unitsAhead += c.need(charge, c.podsWanted())
		if charge.ask.Account == c.blockedOn {
			h.Need += c.need(charge, c.stillHeld)
		}
	}
	a := cy.snapshot.named(c.blockedOn)
	if a == nil {
		return h
	}
	if h.Need == 0 && len(c.throttledNodes) > 0 {
		h.Need = 1 // it must be there for their HEAD requests, although they do not spend it
	}
	x.placeInLine(&h, a, g.Class)
	return h
}

// placeInLine fills in what is free for a hold on an account, how many pods are ahead of it, and when it is expected to end.
func (x explainer) placeInLine(h *Hold, a *accountState, class core.Class) {
	h.Free = max(0, x.cycle.snapshot.free(a, class))
	h.Requests = a.ledger.CountsRequests()
	h.Ahead = a.podsAhead
	h.Expected = expectedStart(x.cycle.now, &a.outlook, &a.breaker, h.Reason, a.unitsAhead-h.Free)
	if h.Expected.To.After(a.forecast.To) {
		a.forecast = h.Expected
	}
}

// expectedStart returns when pods that are held for a reason may start, if that many units are missing. It is not before the
// circuit breaker's back-off ends. For a pause by a person, the end of other pulls or a new node, nobody knows.
func expectedStart(now time.Time, outlook *quota.Outlook, breaker *feedback.Breaker, reason core.Reason, missing core.Units) quota.Range {
	switch {
	case reason == core.Paused, reason == core.RegistryBusy, reason == core.WaitingForNode:
		return quota.Range{}
	case reason == core.Seeding:
		return quota.Range{From: now.Add(servedAfter), To: now.Add(seedPatience)}
	case reason == core.WaitingForReading && outlook.TooOld:
		return quota.Range{} // the next probe may find the whole quota free
	}
	r := outlook.Expected(max(1, missing))
	if reason == core.BreakerOpen && breaker.Until.After(r.From) {
		r.From = breaker.Until
		r.To = quota.Later(breaker.Until, r.To)
	}
	return r
}

// settleReason finds the Reason of a hold that no constraint gave.
func (x explainer) settleReason(c *candidate) {
	g := c.group
	switch {
	case x.cycle.now.Before(g.refusedUntil):
		c.hold(core.ReleaseRefused, "")
	case g.foreignGated == c.stillHeld:
		c.hold(core.ForeignGate, "")
	case g.Paused && g.expedited == 0:
		c.hold(core.Paused, "")
	case c.reason == "":
		reason, account := x.cycle.stoppedBy(c)
		c.hold(cmp.Or(reason, core.WaitingForBudget), cmp.Or(account, c.blockedOn))
	}
}

// reportFailing lists the revisions and nodes whose pulls fail.
func (x explainer) reportFailing(b *breakers) {
	cy := x.cycle
	for _, r := range b.openRevisions {
		if breaker := cy.snapshot.openBreakerOf(r); breaker != nil {
			cy.decision.Failing = append(cy.decision.Failing, Failing{Workload: r.workload, Revision: r.revision, Proven: !r.unproven, View: breaker.View()})
		}
	}
	cy.tellRollouts(b)
	for _, n := range b.failingNodes {
		if cy.snapshot.avoids(n) {
			cy.decision.Failing = append(cy.decision.Failing, Failing{Node: n.ID, View: n.breaker.View()})
		}
	}
}
