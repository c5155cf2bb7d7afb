package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// quotaConstraint holds pods until their accounts have the units for their pulls. A group that lacks units blocks its
// account for the rest of the cycle, so that cheaper groups cannot overtake it for ever.
type quotaConstraint struct{}

func (quotaConstraint) Allow(r Request) Verdict {
	cy := r.cycle
	c := r.candidate
	if r.pods == 0 {
		// Pulls that cost nothing need no units, but a person may have paused their account.
		if i := slices.IndexFunc(c.accounts, func(a *accountState) bool { return a.account.Paused }); i >= 0 && c.hasFreePull() {
			return Verdict{Reason: core.Paused, Account: c.accounts[i].account.ID}
		}
		return Verdict{Pods: Unbounded}
	}
	if a := cy.headThrottledBy(c, r.pods); a != nil {
		return cy.awaitHead(c, a)
	}
	var refusal Verdict
	var reason core.Reason
	class := cy.unitClass(c)
	for _, cost := range c.costOf(r.pods) {
		a := cy.snapshot.named(cost.Account)
		if c.group.PullsFirst && cy.prePullWaitsForProbe(c, a) {
			return Verdict{Reason: core.WaitingForReading, Account: cost.Account}
		}
		switch why, ok := cy.payFrom(c, a, class, cost.Units); {
		case !ok:
			if refusal.Reason == "" {
				refusal = Verdict{Reason: cy.whyShort(c, a, cost.Units), Account: cost.Account}
			}
			a.blocked = true
			a.blockedByNode = a.blockedByNode || (c.group.Pinned && !c.group.PullsFirst)
		case why != core.Budget:
			reason = why
		}
		if a.ceiling < cost.Units { // the price is above the limit: no wait helps
			reason = core.Hopeless
		}
	}
	if refusal.Reason != "" {
		return refusal
	}
	return Verdict{Pods: r.pods, Reason: reason}
}

func (quotaConstraint) Reserve(r Request) {
	costs := r.candidate.costOf(r.pods)
	for _, cost := range costs {
		if a := r.cycle.snapshot.named(cost.Account); a.needsTrying() {
			a.forced = true
		}
	}
	if len(costs) > 0 {
		r.candidate.paid += r.pods
	}
}

// Headroom is what may be spent until the limit is near, and nothing while pods wait.
func (quotaConstraint) Headroom(u Usage) core.Units {
	a := u.state
	switch free := u.cycle.snapshot.free(a, core.ClassNodeCritical); {
	case a.account.Paused || a.podsAhead > u.ignoredPods || a.opened:
		return 0
	case a.unlimited:
		return free
	case a.usable:
		return a.ledger.AsPullUnits(max(0, plan.Headroom(free, a.ledger.Limit())))
	}
	return 0
}

func (quotaConstraint) Gates(*Group) bool { return false }

// payFrom reports whether one account lets a candidate start for that many units, and the Reason for it.
func (cy *cycle) payFrom(c *candidate, a *accountState, class core.Class, units core.Units) (core.Reason, bool) {
	switch {
	case a.account.Paused:
		return "", false
	case a.unlimited:
		switch a.ledger.Grade(cy.now) {
		case quota.GradeLost, quota.GradeStale, quota.GradeMismatch:
			return core.FailOpen, true
		}
		return core.Budget, true
	case a.blocked:
		return "", false
	case a.opened:
		return core.FailOpen, cy.mayForceRelease(a, units)
	case a.needsTrying() && a.used == 0 && cy.freeFor(a, class, units) < units && cy.mayForceRelease(a, units):
		return core.Hopeless, true
	}
	enough := cy.freeFor(a, class, units) >= min(cy.leastFree(c, a, units), a.ceiling)
	return core.Budget, enough && !cy.keepsLastUnit(a, units)
}

// freeFor returns what a class may spend on a pull of that price. A pull that could never fit beside the reserve may use
// the reserve.
func (cy *cycle) freeFor(a *accountState, class core.Class, units core.Units) core.Units {
	if a.usable && units > cy.snapshot.allowed(a, class).ceiling {
		class = core.ClassNodeCritical
	}
	return cy.snapshot.free(a, class)
}

// leastFree returns how many units must be free before a candidate may start: normally its price.
//
// Example: an image may cost 1 or 2 units, and others take each unit as soon as it comes back. There are never 2 at
// once. Once 2 are overdue, 1 is enough. It also is if the pulls so far have cost 1, although that is not proven yet.
func (cy *cycle) leastFree(c *candidate, a *accountState, units core.Units) core.Units {
	var least core.Units
	observed := true
	for i := range c.charges {
		charge := &c.charges[i]
		if charge.account != a.account {
			continue
		}
		least += core.Units(c.startsOf(charge, 1)) * charge.start.price
		switch ask := &charge.ask; {
		case !ask.Pulls():
		case cy.snapshot.prices.isSure(ask.Image, a.account):
			least += ask.Price
		default:
			least += min(ask.Price, 1)
			observed = observed && cy.snapshot.prices.meanPrice(ask.Image, a.account) <= 1
		}
	}
	if least >= units || cy.snapshot.free(a, c.group.Class) < least {
		return units
	}
	switch overdue := a.ledger.Overdue(units); {
	case observed && !c.group.Whole:
	case overdue.IsZero():
		return units
	case overdue.After(cy.now):
		cy.wakeAt(overdue)
		return units
	}
	return least
}

// whyShort is the Reason of a hold on an account without enough units.
func (cy *cycle) whyShort(c *candidate, a *accountState, units core.Units) core.Reason {
	grade := a.ledger.Grade(cy.now)
	switch {
	case a.account.Paused:
		return core.Paused
	case !a.ledger.IsFixed() && (grade == quota.GradeLost || grade == quota.GradeStale):
		return core.ReadingLost
	case !a.usable && a.ledger.Refused(cy.now):
		return core.BreakerOpen
	case !a.usable:
		return core.WaitingForReading
	case a.blockedByNode && (!c.group.Pinned || c.group.PullsFirst):
		return core.NodeHeld
	case cy.snapshot.free(a, core.ClassNodeCritical) >= units && !cy.keepsLastUnit(a, units):
		return core.Reserve
	}
	return core.WaitingForBudget
}

// headThrottledBy returns the account that would throttle the HEAD of n pods, so that they must wait although they may have
// their units, or nil. If it would on some nodes only, the pods prefer the others.
func (cy *cycle) headThrottledBy(c *candidate, n int) *accountState {
	if c.group.Pinned {
		return nil // a node runs other pods too
	}
	if c.next != nil {
		return cy.headThrottledOn(c, c.next, c.costOf(1))
	}
	throttled, accounts := cy.snapshot.throttledNodes(c.group)
	isThrottled := func(id core.NodeID) bool { return throttled.Has(cy.cluster.nodes.find(id).index) }
	for _, a := range accounts {
		if paysTo(c.costOf(n), a.account.ID) {
			continue // the pods wait for a unit of it anyway
		}
		if len(c.wave.nodes) == 0 && cy.preferOthers(c, throttled) {
			return nil
		}
		if len(c.wave.nodes) == 0 || slices.ContainsFunc(c.wave.nodes, isThrottled) {
			return a
		}
	}
	return nil
}

// headThrottledOn returns the account that would throttle the HEAD of a pod on a node, or nil. An account on which the pod
// has costs does not count: if the pod gets a unit, the account is not empty.
//
// A pod with imagePullPolicy IfNotPresent sends a HEAD too if it joins a running pull. It waits only for the end of that
// pull, and only if the registry is proven to throttle.
func (cy *cycle) headThrottledOn(c *candidate, to *placement.Node, costs []Cost) *accountState {
	uses := cy.cluster.uses(c.group)
	for i := range uses {
		u := &uses[i]
		if !u.always && to.HasImages() {
			continue
		}
		account := u.accountOn(c.targets.node(to))
		if account == nil {
			continue
		}
		a := cy.snapshot.of(account)
		if !cy.snapshot.throttlesHead(u.image, a) || paysTo(costs, account.ID) {
			continue
		}
		if u.always || (cy.snapshot.headOutlook(a).Proven && !u.presentOn(c.targets.node(to))) {
			return a
		}
	}
	return nil
}

// preferOthers lets the pods of a candidate prefer nodes with capacity that are not in a set. It returns false if there
// are none.
func (cy *cycle) preferOthers(c *candidate, avoided bitset.Set) bool {
	pool := cy.cluster.poolNodes(c.group.Pool)
	for n := range cy.cluster.nodes.eachOf(pool, pool, avoided) {
		if cy.snapshot.usable(n) && cy.snapshot.takes(n, c.group.Size) > 0 && len(c.wave.nodes) < maxPreferred {
			c.wave.nodes = append(c.wave.nodes, n.ID)
		}
	}
	return len(c.wave.nodes) > 0
}

// awaitHead is the verdict for a candidate that waits until an account is no longer empty. That has the account probed often.
func (cy *cycle) awaitHead(c *candidate, a *accountState) Verdict {
	if !slices.Contains(c.accounts, a) {
		c.accounts = append(c.accounts, a)
	}
	reason := cy.whyShort(c, a, 1)
	if reason == core.Reserve {
		reason = core.WaitingForBudget
	}
	return Verdict{Reason: reason, Account: a.account.ID}
}
