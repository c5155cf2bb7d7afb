package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// ignoresBreaker reports whether a candidate goes although a breaker stops others. A rollback does. So does a pod that
// a person put first, if only its own revision is paused.
func (c *candidate) ignoresBreaker(reason core.Reason) bool {
	return c.Lane == LaneRollback || len(c.firstInLine) > 0 && reason == core.ImageFailing
}

// pay releases n pods if all their accounts have the units.
func (t *payments) pay(c *candidate, n int) (core.Units, bool) {
	if t.waitsForHead(c, n) {
		return 0, false
	}
	var sum core.Units
	short := false
	reason, class := core.Budget, t.unitClass(c)
	for _, cost := range c.costOf(n) {
		a := t.engine.accounts[cost.Account]
		switch why, ok := t.payFrom(c, a, class, cost.Units); {
		case !ok:
			if !short {
				c.blockedOn, c.reason = a.ID, t.whyShort(c, a, cost.Units)
			}
			short, a.tally.blocked = true, true
			a.tally.blockedByNode = a.tally.blockedByNode || c.Pinned
		case why != core.Budget:
			reason = why
		}
		if a.tally.ceiling < cost.Units { // the price is above the limit: no wait helps
			reason = core.Hopeless
		}
		sum += cost.Units
	}
	if short {
		return 0, false
	}
	for _, cost := range c.costs {
		if a := t.engine.accounts[cost.Account]; a.tally.opened || a.tally.contested || a.tally.unexplained {
			a.tally.dripped = true
		}
	}
	if sum > 0 {
		c.paid += n
	}
	t.noteTrial(c)
	t.notePulls(c, n)
	t.release(c, n, reason)
	return sum, true
}

// payFrom reports whether one account lets a candidate go for that many units, and the Reason for it.
func (t *payments) payFrom(c *candidate, a *account, class core.Class, units core.Units) (core.Reason, bool) {
	switch {
	case a.Paused:
		return "", false
	case a.tally.unlimited:
		switch a.tally.ledger.Grade(t.now) {
		case quota.GradeLost, quota.GradeStale, quota.GradeMismatch:
			return core.FailOpen, true
		}
		return core.Budget, true
	case a.tally.blocked:
		return "", false
	case a.tally.opened:
		return core.FailOpen, t.mayDrip(a, units)
	case (a.tally.contested || a.tally.unexplained) && t.triesWithoutUnits(a, class, units):
		return core.Hopeless, true
	}
	enough := t.freeFor(a, class, units) >= min(t.leastFree(c, a, units), a.tally.ceiling)
	return core.Budget, enough && !t.keepsLastUnit(a, units)
}

// triesWithoutUnits reports whether a pod goes to an account where only trying tells whether there is a unit.
func (t *payments) triesWithoutUnits(a *account, class core.Class, units core.Units) bool {
	return a.tally.used == 0 && t.freeFor(a, class, units) < units && t.mayDrip(a, units)
}

// whyShort is the Reason of a hold on an account without enough units.
func (t *payments) whyShort(c *candidate, a *account, units core.Units) core.Reason {
	grade := a.tally.ledger.Grade(t.now)
	switch {
	case a.Paused:
		return core.Paused
	case grade == quota.GradeLost || grade == quota.GradeStale:
		return core.ReadingLost
	case !a.tally.usable && a.tally.ledger.Refused(t.now):
		return core.BreakerOpen
	case !a.tally.usable:
		return core.WaitingForReading
	case a.tally.blockedByNode && !c.Pinned:
		return core.NodeHeld
	case t.free(a, core.ClassNodeCritical) >= units && !t.keepsLastUnit(a, units):
		return core.Reserve
	}
	return core.WaitingForBudget
}

// podsAtOnce returns how many pods to release together: all if they cost nothing, else one.
func (t *payments) podsAtOnce(c *candidate) int {
	n := min(t.mayGo(c), t.podsFromPeers(c))
	if t.breakerOpen || !c.revision.breakerNow.Closed() || c.grows() {
		return 1
	}
	if len(c.costOf(n)) > 0 {
		return 1
	}
	return n
}

// leastFree returns how many units must be free before a candidate may go: normally its price.
//
// Example: an image may cost 1 or 2 units, and others take each unit as soon as it comes back. There are never 2 at
// once. Once 2 are overdue, 1 is enough.
func (t *payments) leastFree(c *candidate, a *account, units core.Units) core.Units {
	var least core.Units
	for _, charge := range c.charges {
		switch {
		case charge.account != a || !charge.Pulls():
		case a.ledger.Sure(charge.Image.Host(), t.engine.manifests(charge.Image)):
			least += charge.Price
		default:
			least += min(charge.Price, 1)
		}
	}
	if least >= units || t.free(a, c.Class) < least {
		return units
	}
	switch overdue := a.tally.ledger.Overdue(units); {
	case overdue.IsZero():
		return units
	case overdue.After(t.now):
		t.wakeAt(overdue)
		return units
	}
	return least
}

// affordsPull reports whether a candidate may have one more pull without taking units from others.
func (t *payments) affordsPull(c *candidate) bool {
	return !slices.ContainsFunc(c.charges, func(a charge) bool {
		return a.account.tally.blocked || !a.account.tally.unlimited && t.free(a.account, t.unitClass(c)) < a.Price
	})
}

// releaseThese releases the given pods, and names them in the decision.
func (t *payments) releaseThese(c *candidate, pods []*pod, reason core.Reason) {
	if len(pods) == 0 {
		return
	}
	if c.Pinned {
		t.priceNodes(c, pods)
	}
	t.release(c, len(pods), reason)
	if !c.Pinned {
		t.decision.Releases[len(t.decision.Releases)-1].Pods = ids(pods)
	}
}

func ids(pods []*pod) []core.PodID {
	out := make([]core.PodID, len(pods))
	for i, p := range pods {
		out[i] = p.ID
	}
	return out
}

// stoppedBy returns why a breaker stops a candidate, and the account that the breaker belongs to. An empty Reason
// means that none does. A breaker that tries one pod lets a single release pass.
func (t *payments) stoppedBy(c *candidate) (core.Reason, core.AccountID) {
	if t.revisionStops(c.revision) {
		return core.ImageFailing, ""
	}
	if !t.breakerOpen {
		return "", ""
	}
	for a := range t.engine.payers(c.group, t.accountStops) {
		return core.BreakerOpen, a.ID
	}
	return "", ""
}

// revisionStops reports whether the breaker of a revision lets no pod of it go now.
func (t *payments) revisionStops(r *revision) bool {
	if r.breakerNow.Closed() {
		return false
	}
	if !r.breakerNow.MayTry(t.now, false) || r.failingPods > 0 {
		return true
	}
	return t.triedRevisions[r.name] || t.engine.trialRuns(t.now, r.trial)
}

// accountStops reports whether the breaker of an account lets no pod go now. On a contested account throttling is
// normal, and stops nobody.
func (t *payments) accountStops(a *account) bool {
	breaker := &a.tally.breaker
	if breaker.Closed() || a.tally.contested && breaker.Cause.Class == feedback.Throttled {
		return false
	}
	if !breaker.MayTry(t.now, t.engine.headTells(a, t.now)) || a.tally.trialGoes {
		return true
	}
	return !a.tally.trialServed && t.engine.trialRuns(t.now, a.trial)
}

// noteTrial notes that the released pod is the one that open breakers try.
func (t *payments) noteTrial(c *candidate) {
	if !c.revision.breakerNow.Closed() {
		t.triedRevisions[c.revision.name] = true
	}
	for a := range t.engine.payers(c.group, func(a *account) bool { return !a.tally.breaker.Closed() }) {
		a.tally.trialGoes = true
	}
}

// outOfReach reports whether a breaker stops a candidate for another reason than the limit. Then even pods that
// cannot wait for units must wait.
func (t *payments) outOfReach(c *candidate) bool {
	reason, account := t.stoppedBy(c)
	return reason == core.ImageFailing || reason != "" && t.engine.accounts[account].tally.breaker.Cause.Class != feedback.Throttled
}

// releaseExpired releases what is held for too long: all such nodes, and as many such pods as may go without units. A
// node may run other things than what the limit keeps from it.
func (t *payments) releaseExpired(c *candidate) {
	if !c.holdsEnded(t.now) || t.releasable(c) <= 0 {
		return
	}
	ended := c.held.matching(func(p *pod) bool { return p.holdEnded(t.now) && !p.ForeignGate && !p.goNow })
	slices.SortStableFunc(ended, func(p, q *pod) int {
		return cmp.Or(cmp.Compare(p.holdUntil, q.holdUntil), cmp.Compare(p.created, q.created))
	})
	if c.Pinned { // an autoscaler gives up on a node that has not started after 15 min
		t.releaseThese(c, ended, core.HoldExpired)
		return
	}
	var pulls []Pull
	for _, charge := range c.charges {
		if charge.Pulls() {
			pulls = append(pulls, Pull{Account: charge.Account, Units: charge.Price})
		}
	}
	n := 0
	for n < min(len(ended), t.releasable(c)) && t.drip(pulls) {
		n++
	}
	t.releaseThese(c, c.together(ended[:n]), core.HoldExpired)
}

// releaseHopeless releases pods that wait for hopeless accounts, which never catch up with demand. They go one by
// one, as units refill.
func (t *payments) releaseHopeless(c *candidate) {
	if !t.waitsInVain(c) {
		return
	}
	for _, a := range c.accounts {
		if t.now.Before(a.nextDrip) {
			t.wakeAt(a.nextDrip)
			return
		}
	}
	n := 1
	if c.Whole {
		n = t.releasable(c)
	}
	for _, a := range c.accounts {
		a.tally.dripped = true
	}
	t.release(c, n, core.Hopeless)
}

// waitsInVain reports whether all accounts of a candidate are hopeless, and each may let one more pod go.
func (t *payments) waitsInVain(c *candidate) bool {
	if c.Paused || c.Pinned || len(c.accounts) == 0 {
		return false
	}
	if t.releasable(c) <= 0 || t.outOfReach(c) {
		return false
	}
	return !slices.ContainsFunc(c.accounts, func(a *account) bool {
		return !a.tally.ledger.Hopeless() || a.Paused || a.tally.dripped
	})
}

// mayDrip reports whether a pod may go without units. If the registry refused the last one that did, the next waits
// until there are units, or for a whole window. On a contested account it does not wait for that.
func (t *payments) mayDrip(a *account, units core.Units) bool {
	if a.tally.dripped || t.now.Before(a.nextDrip) {
		return false
	}
	refused := a.tally.ledger.ThrottledAt()
	if a.tally.contested || a.lastDrip.IsZero() || refused.Before(a.lastDrip) {
		return true
	}
	window := a.tally.ledger.Refill() * time.Duration(max(a.tally.ledger.Limit(), 1))
	return t.free(a, core.ClassNodeCritical) >= units || t.now.Sub(refused) >= window
}

// drip marks the accounts of some pulls as dripped. It returns false if one of them cannot let a pod or node go without
// units now.
func (t *payments) drip(pulls []Pull) bool {
	for _, pull := range pulls {
		if a := t.engine.accounts[pull.Account]; !a.tally.unlimited && !t.mayDrip(a, pull.Units) {
			return false
		}
	}
	for _, pull := range pulls {
		t.engine.accounts[pull.Account].tally.dripped = true
	}
	return true
}

// unitClass returns the class in which a candidate gets its units.
func (t *payments) unitClass(c *candidate) core.Class {
	switch {
	case len(c.firstInLine) > 0:
		return core.ClassNodeCritical
	case c.Pinned && !slices.ContainsFunc(c.held.pods, t.onNeededNode):
		return classIdle
	case c.Lane == LaneRollback:
		return min(c.Class, core.ClassRollback)
	}
	return c.Class
}

// onNeededNode reports whether pods wait for room in the pool of a held node.
func (t *payments) onNeededNode(p *pod) bool {
	n := p.node.get()
	return n != nil && t.neededNodes.has(n.index)
}

// comeSoon reports whether an account gets that many more units soon.
func (t *payments) comeSoon(a *account, units core.Units) bool {
	return !a.tally.ledger.Expected(t.now, units).To.After(t.now.Add(soonEnough))
}

// priceNodes sets the held nodes that go next, and what they may cost.
func (t *payments) priceNodes(c *candidate, nodes []*pod) {
	c.heldNodes.next, c.nextCost = nodes, c.nextCost[:0]
	for _, p := range nodes {
		c.nextCost = t.engine.addPulls(c.nextCost, c.group, p.node.get())
	}
}
