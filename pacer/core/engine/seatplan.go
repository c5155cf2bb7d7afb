package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/plan"
)

// scarceRefill is the refill time from which units are saved for the next release. With 10 pulls an hour a unit takes
// 6 minutes, with 100 in six hours less than 4.
const scarceRefill = 5 * time.Minute

// planSeats finds out which pods follow their image, and on how many nodes each of these workloads is to run. Then we know
// how many pulls they need, which is less than what they might need on any node.
func (t *turn) planSeats() {
	for i := range t.snapshot.accounts {
		t.compareDemand(&t.snapshot.accounts[i])
	}
	t.foresee()
	following := make([]*candidate, 0, len(t.candidates))
	for _, c := range t.candidates {
		t.findSeeds(c)
		if t.followsImage(c) {
			t.addDemand(c, -1)
			t.findSeats(c, c.podsWanted())
			following = append(following, c)
		}
	}
	t.narrow(following)
	for _, c := range following {
		if slices.ContainsFunc(c.accounts, (*accountState).isDown) {
			c.seats.useWarmNodesOnly()
		}
		c.seats.useFewestNodes()
		// An autoscaler may want to remove a discouraged node, so pods go there only if they would wait otherwise.
		if len(c.seats.lastResort) > 0 && !t.affordsNewPulls(c) && c.seats.useLastResort() {
			c.seats.useFewestNodes()
		}
		t.addDemand(c, 1)
		if c.seats.nodesWithRoom.nodes == 0 {
			t.neededNodes.AddAll(t.cluster.poolNodes(c.group.Pool))
		}
	}
	t.widen(following)
	for _, g := range t.cluster.sortedGroups() {
		if len(g.unschedulable) > 0 {
			t.neededNodes.AddAll(t.cluster.poolNodes(g.Pool))
			t.moreAt = t.now // such pods are parked after a while, without an event
		}
	}
}

// affordsNewPulls reports whether the accounts of a candidate can pay now for all nodes that have to pull its images.
func (t *turn) affordsNewPulls(c *candidate) bool {
	return !slices.ContainsFunc(c.charges, func(charge charge) bool {
		a := t.snapshot.of(charge.account)
		return !a.unlimited && a.ledger.Available(t.now, c.group.Class, a.demand) < core.Units(c.seats.goal.newPulls)*charge.ask.Price
	})
}

// compareDemand notes whether the limit of an account is near, and whether it is short of units for all that is held.
func (t *turn) compareDemand(a *accountState) {
	a.freeAtStart = a.ledger.Available(t.now, core.ClassNodeCritical, a.demand)
	if a.unlimited {
		a.near = t.lacksCapacity(a)
		return
	}
	missing := a.demand.Held - a.freeAtStart
	a.short = !a.usable || (missing > 0 && !t.snapshot.comeSoon(a, missing))
	a.near = !a.usable || plan.Near(a.freeAtStart, a.demand.Held, a.ledger.Limit())
}

// foresee adds up what pods will cost that still run on nodes which are being replaced, if each goes to a node of its
// own.
func (t *turn) foresee() {
	if t.snapshot.leavesBefore.IsZero() {
		return
	}
	for _, g := range t.cluster.sortedGroups() {
		pods := 0
		for n := range t.cluster.nodes.each(g.occupiedNodes()) {
			if t.snapshot.leaves(n) {
				pods += int(g.podCounts.perNode[n.index])
			}
		}
		if pods == 0 || g.Pinned {
			continue
		}
		for _, u := range t.cluster.uses(g) {
			for _, a := range u.accounts {
				price := min(float64(t.snapshot.prices.price(u.image, a)), t.snapshot.prices.meanPrice(u.image, a))
				t.snapshot.of(a).foreseen += core.Units(float64(pods)*price) / core.Units(len(u.accounts))
			}
		}
	}
}

// followsImage reports whether the pods of a candidate go where their image is: near a limit, and while the registry
// throttles.
func (t *turn) followsImage(c *candidate) bool {
	g := c.group
	if !t.cluster.canPlace(g) || g.Whole {
		return false
	}
	if len(c.seedImages) > 0 || (g.Waves.Size > 0 && !g.Follow.Nominate) { // a wave must know where its pods land
		return false
	}
	if t.paysEverywhere(c) {
		return false
	}
	if len(c.throttledNodes) > 0 && !t.cluster.coversPool(g, c.throttledNodes) {
		return true // only some accounts answer its HEAD
	}
	if c.allPullsFree() {
		return t.avoidsRefusals(g)
	}
	// A registry that reports no limit never shows one as near. Pods still need not wait for its circuit breaker if a node
	// has their image.
	throttled := slices.ContainsFunc(c.accounts, func(a *accountState) bool { return sendsToImages(a.account, &a.breaker) })
	return throttled || t.limitNear(c)
}

// paysEverywhere reports whether each pod of a candidate is charged on any node, as with imagePullPolicy Always on CRI-O.
// Sharing nodes then saves nothing.
func (t *turn) paysEverywhere(c *candidate) bool {
	always := slices.ContainsFunc(c.charges, func(charge charge) bool {
		if !charge.ask.EachPod || charge.ask.Price <= 0 {
			return false
		}
		u := c.group.use(charge.ask.Image)
		return u != nil && u.Always
	})
	return always && t.cluster.coversPool(c.group, t.cluster.nodes.asksByGet)
}

// avoidsRefusals reports whether pods of a group follow their image although none would cause a pull. That is so near a
// limit if every node without the image pulls it already, and is throttled: a pod that joins such a pull waits with it.
func (t *turn) avoidsRefusals(g *group) bool {
	fails := slices.ContainsFunc(g.revision.groups, func(member *group) bool { return member.failing > 0 })
	return fails && slices.ContainsFunc(t.cluster.uses(g), func(u use) bool {
		return slices.ContainsFunc(u.accounts, func(a *account) bool { return t.snapshot.of(a).near })
	})
}

// narrow puts workloads on fewer nodes if an account cannot soon pay for more.
func (t *turn) narrow(following []*candidate) {
	for i := range t.snapshot.accounts {
		a := &t.snapshot.accounts[i]
		if !a.near || !t.lacksPullsForEnoughNodes(a, following) {
			continue
		}
		for _, c := range following {
			if slices.Contains(c.accounts, a) {
				c.seats.goal.minNodes = min(c.seats.goal.minNodes, fewestNodes)
			}
		}
	}
}

// lacksPullsForEnoughNodes reports whether pods would wait for long if each candidate got as many nodes as its policy asks for.
func (t *turn) lacksPullsForEnoughNodes(a *accountState, following []*candidate) bool {
	if a.unlimited {
		// On a narrow link each pull delays all others. 8 pulls in place of 12 end a third sooner.
		return a.learned != nil && a.learned.Strain == feedback.StrainSlow && a.learned.Busy >= learner.WorthSharing
	}
	if !a.usable {
		return false
	}
	short := unitsForEnoughNodes(a.account, following) + a.backlog - a.freeAtStart
	return a.ledger.Refill() >= scarceRefill || (short > 0 && !t.snapshot.comeSoon(a, short))
}

// unitsForEnoughNodes returns what an account would pay to put each candidate on as many nodes as its policy asks
// for.
func unitsForEnoughNodes(a *account, following []*candidate) (units core.Units) {
	for _, c := range following {
		for i := range c.charges {
			if charge := &c.charges[i]; charge.account == a && charge.ask.Pulls() {
				units += core.Units(max(0, c.seats.nodesByPolicy()-c.seats.nodesUsed)) * charge.ask.Price
			}
		}
	}
	return units
}

// widen spreads workloads over more nodes until a limit would come near. Those on the fewest nodes go first. It overwrites
// line.
func (t *turn) widen(line []*candidate) {
	for len(line) > 0 {
		fewest := line[0].seats.goal.targetNodes
		for _, c := range line {
			fewest = min(fewest, c.seats.goal.targetNodes)
		}
		more := line[:0]
		for _, c := range line {
			if c.seats.goal.targetNodes > fewest || t.widenOne(c) {
				more = append(more, c)
			}
		}
		line = more
	}
}

// widenOne gives a workload one more node. It returns false if there are no more pods or nodes, or if a limit would
// come near.
func (t *turn) widenOne(c *candidate) bool {
	s := c.seats
	if s.goal.targetNodes >= min(s.placed+s.toPlace, s.nodesUsed+s.nodesWithRoom.nodes) || t.limitNear(c) {
		return false
	}
	before := s.goal
	t.addDemand(c, -1)
	s.goal.targetNodes++
	s.goal.newPulls = max(s.goal.newPulls, s.goal.targetNodes-s.nodesUsed)
	t.addDemand(c, 1)
	if t.limitNear(c) {
		t.addDemand(c, -1)
		s.goal = before
		t.addDemand(c, 1)
		return false
	}
	return true
}

// limitNear reports whether a limit of the candidate is near with the present demand.
func (t *turn) limitNear(c *candidate) bool {
	return slices.ContainsFunc(c.accounts, func(a *accountState) bool {
		if a.unlimited {
			return a.near && limitApplies(a.learned, c.group)
		}
		if !a.near || !a.usable {
			return a.near
		}
		near := plan.Near(a.freeAtStart, a.demand.Held, a.ledger.Limit())
		pastHalf := plan.PastHalf(a.freeAtStart, a.demand.Held+a.foreseen, a.ledger.Limit())
		if near != pastHalf && (c.group.Lane == LaneRepair || t.seldomCharged(c, a.account)) {
			return pastHalf
		}
		return near
	})
}

// seldomCharged reports whether probes show that an account is not charged for every pull of a candidate's images, as
// behind a mirror. Its reservations then say more than is spent.
func (t *turn) seldomCharged(c *candidate, a *account) bool {
	return !slices.ContainsFunc(c.charges, func(charge charge) bool {
		return charge.account == a && t.snapshot.prices.meanPrice(charge.ask.Image, a) >= 1
	})
}
