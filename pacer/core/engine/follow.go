package engine

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/plan"
)

// fewestNodes is how many nodes a workload gets when units are scarce: if one fails, the other still serves.
const fewestNodes = 2

// planSeats finds nodes for the pods that follow their image. Then we know how many pulls they need, which is less
// than what they might need on any node.
func (t *placements) planSeats() {
	for _, a := range t.engine.listAccounts() {
		t.compareDemand(a)
	}
	t.foresee()
	for _, c := range t.candidates {
		t.findSeeds(c)
		if !t.followsImage(c) {
			continue
		}
		t.addDemand(c, -1)
		c.seats = t.seatsFor(c.group, c.stillHeld+max(c.More, 0))
	}
	following := slices.DeleteFunc(slices.Clone(t.candidates), func(c *candidate) bool { return c.seats == nil })
	t.narrow(following)
	for _, c := range following {
		c.seats.useFewestNodes()
		// An autoscaler may want to remove a discouraged node, so pods go there only if they would wait otherwise.
		if len(c.seats.lastResort) > 0 && !t.affordsNewPulls(c) && c.seats.useLastResort() {
			c.seats.useFewestNodes()
		}
		t.addDemand(c, 1)
	}
	t.widen(following)
	for _, g := range t.engine.sortedGroups() {
		if g.lacksRoom() {
			t.neededNodes.addAll(t.engine.poolNodes(g.Pool))
		}
		if len(g.unschedulable) > 0 {
			t.moreAt = t.now // such pods are parked after a while, without an event
		}
	}
}

// affordsNewPulls reports whether the accounts of a candidate can pay now for all nodes that have to pull its images.
func (t *placements) affordsNewPulls(c *candidate) bool {
	return !slices.ContainsFunc(c.charges, func(charge charge) bool {
		tally := &charge.account.tally
		return !tally.unlimited && tally.ledger.Available(t.now, c.Class, tally.demand) < core.Units(c.seats.newPulls)*charge.Price
	})
}

// compareDemand notes whether the limit of an account is near, and whether it is short of units for all that is held.
func (t *placements) compareDemand(a *account) {
	a.tally.freeAtStart = a.tally.ledger.Available(t.now, core.ClassNodeCritical, a.tally.demand)
	if a.tally.unlimited {
		return
	}
	missing := a.tally.demand.Held - a.tally.freeAtStart
	a.tally.short = !a.tally.usable || missing > 0 && !t.comeSoon(a, missing)
	a.tally.near = !a.tally.usable || plan.Near(a.tally.freeAtStart, a.tally.demand.Held, a.tally.ledger.Limit())
}

// foresee adds up what pods will cost that still stand on nodes which are being replaced, if each goes to a node of its
// own.
func (t *placements) foresee() {
	fleet := &t.engine.nodes
	if fleet.leavesBefore.IsZero() {
		return
	}
	for _, g := range t.engine.sortedGroups() {
		pods := 0
		for n := range fleet.each(g.occupiedNodes()) {
			if fleet.leaves(n) {
				pods += int(g.podCounts.perNode[n.index])
			}
		}
		if pods == 0 || g.Pinned {
			continue
		}
		for i := range t.engine.uses(g) {
			use := &t.engine.uses(g)[i]
			for _, a := range use.accounts {
				price := min(float64(t.engine.price(use.image, a)), a.ledger.MeanPerPull(use.image.Host(), t.engine.manifests(use.image)))
				a.tally.foreseen += core.Units(float64(pods)*price) / core.Units(len(use.accounts))
			}
		}
	}
}

// followsImage reports whether the pods of a candidate go where their image is: near a limit, while the registry
// throttles, and where an image was brought ahead for a pod that moves.
func (t *placements) followsImage(c *candidate) bool {
	if !t.engine.canPlace(c.group) || c.Whole {
		return false
	}
	if len(c.seedImages) > 0 || c.Waves.Size > 0 {
		return false
	}
	if t.paysEverywhere(c) {
		return false
	}
	if len(c.throttledNodes) > 0 && !t.engine.coversPool(c.group, c.throttledNodes) {
		return true // only some accounts answer its HEAD
	}
	if c.allPullsFree() {
		return t.engine.avoidsRefusals(c.group)
	}
	// A registry that reports no limit never shows one as near. Pods still need not wait for its circuit breaker if a node
	// has their image.
	throttled := slices.ContainsFunc(c.accounts, func(a *account) bool { return openForThrottling(&a.tally.breaker) })
	return c.moved > 0 || throttled || t.limitNear(c)
}

// allScoredUpTo is the number of feasible nodes up to which the scheduler scores all of them. Beyond that it scores a
// rotating sample, and may never see a preferred node. Source: minFeasibleNodesToFind in pkg/scheduler/schedule_one.go of
// Kubernetes 1.37.
const allScoredUpTo = 100

// canPlace reports whether the scheduler binds pods of a group to the nodes that a release names. If it may not, each pod is
// priced as if it pulled.
func (c *cluster) canPlace(g *group) bool {
	if g.Follow == nil || g.Pinned {
		return false
	}
	pool := c.pools[g.Pool]
	return g.Follow.Nominate || pool == nil || len(pool.Nodes) <= allScoredUpTo
}

// paysEverywhere reports whether each pod of a candidate is charged on any node, as with imagePullPolicy Always on CRI-O.
// Sharing nodes then saves nothing.
func (t *placements) paysEverywhere(c *candidate) bool {
	always := slices.ContainsFunc(c.charges, func(charge charge) bool {
		use := c.use(charge.Image)
		return charge.EachPod && charge.Price > 0 && use != nil && use.Always
	})
	return always && t.engine.coversPool(c.group, t.engine.nodes.asksByGet)
}

// avoidsRefusals reports whether pods of a group follow their image although none would cause a pull. That is so if every
// node without the image pulls it already, and is refused: a pod that joins such a pull waits with it.
func (e *Engine) avoidsRefusals(g *group) bool {
	for _, member := range g.revision.groups {
		if slices.ContainsFunc(member.bound.pods, func(p *pod) bool { return len(p.failures) > 0 }) {
			return e.followsNow(g)
		}
	}
	return false
}

// followsNow reports whether pods of a group are sent to nodes with their images now: near a limit, unless waves send
// them.
func (e *Engine) followsNow(g *group) bool {
	return e.canPlace(g) && g.Waves.Size == 0 && slices.ContainsFunc(e.uses(g), func(u use) bool {
		return slices.ContainsFunc(u.accounts, func(a *account) bool { return a.tally.near })
	})
}

// lacksRoom reports whether pods of the group find no node with room.
func (g *group) lacksRoom() bool {
	if len(g.unschedulable) > 0 {
		return true
	}
	seats := g.candidate.seats
	return len(g.held.pods) > 0 && seats != nil && seats.nodesWithRoom.nodes == 0
}

// scarceRefill is the refill time from which units are saved for the next release. With 10 pulls an hour a unit takes
// 6 minutes, with 100 in six hours less than 4.
const scarceRefill = 5 * time.Minute

// soonEnough is how long pods wait at most so that their workload stands on one more node.
const soonEnough = time.Minute

// narrow puts workloads on fewer nodes if an account cannot soon pay for more.
func (t *placements) narrow(following []*candidate) {
	for _, a := range t.engine.listAccounts() {
		if !a.tally.near || !a.tally.usable {
			continue
		}
		short := unitsForEnoughNodes(a, following) - a.tally.freeAtStart
		if a.tally.ledger.Refill() < scarceRefill && (short <= 0 || t.comeSoon(a, short)) {
			continue
		}
		for _, c := range following {
			if slices.Contains(c.accounts, a) {
				c.seats.minNodes = min(c.seats.minNodes, fewestNodes)
			}
		}
	}
}

// unitsForEnoughNodes returns what an account would pay to put each candidate on as many nodes as its policy asks
// for.
func unitsForEnoughNodes(a *account, line []*candidate) (units core.Units) {
	for _, c := range line {
		for i := range c.charges {
			if charge := &c.charges[i]; charge.account == a && charge.Pulls() {
				units += core.Units(max(0, c.seats.nodesByPolicy()-c.seats.nodesUsed)) * charge.Price
			}
		}
	}
	return units
}

// widen spreads workloads over more nodes until a limit would come near. Those on the fewest nodes go first.
func (t *placements) widen(line []*candidate) {
	for len(line) > 0 {
		fewest := slices.MinFunc(line, func(a, b *candidate) int { return a.seats.targetNodes - b.seats.targetNodes }).seats.targetNodes
		more := line[:0]
		for _, c := range line {
			if c.seats.targetNodes > fewest || t.widenOne(c) {
				more = append(more, c)
			}
		}
		line = more
	}
}

// widenOne gives a workload one more node. It returns false if there are no more pods or nodes, or if a limit would
// come near.
func (t *placements) widenOne(c *candidate) bool {
	s := c.seats
	if s.targetNodes >= min(s.placed+s.toPlace, s.nodesUsed+s.nodesWithRoom.nodes) || t.limitNear(c) {
		return false
	}
	before := s.nodeGoal
	t.addDemand(c, -1)
	s.targetNodes++
	s.newPulls = max(s.newPulls, s.targetNodes-s.nodesUsed)
	t.addDemand(c, 1)
	if t.limitNear(c) {
		t.addDemand(c, -1)
		s.nodeGoal = before
		t.addDemand(c, 1)
		return false
	}
	return true
}

// limitNear reports whether a limit of the candidate is near with the present demand.
func (t *placements) limitNear(c *candidate) bool {
	return slices.ContainsFunc(c.accounts, func(a *account) bool {
		free, limit := a.tally.freeAtStart, a.tally.ledger.Limit()
		switch {
		case !a.tally.near || !a.tally.usable:
			return a.tally.near
		case c.Lane == LaneRepair || t.seldomCharged(c, a):
			return plan.PastHalf(free, a.tally.demand.Held+a.tally.foreseen, limit)
		}
		return plan.Near(free, a.tally.demand.Held, limit)
	})
}

// seldomCharged reports whether readings show that an account is not charged for every pull of a candidate's images, as
// behind a mirror. Its reservations then say more than is spent.
func (t *placements) seldomCharged(c *candidate, a *account) bool {
	return !slices.ContainsFunc(c.charges, func(charge charge) bool {
		return charge.account == a && a.ledger.MeanPerPull(charge.Image.Host(), t.engine.manifests(charge.Image)) >= 1
	})
}

// rollbackFollows reports whether pods of a rollback follow their image. They do not if an account has no usable
// reading: then nobody knows whether a pull would be served, and a refused one waits longer.
func (t *placements) rollbackFollows(c *candidate) bool {
	return c.seats != nil && !slices.ContainsFunc(c.accounts, func(a *account) bool {
		return a.tally.near && !a.tally.usable && !a.tally.ledger.Refused(t.now)
	})
}

// grantSeat releases pods of a candidate to nodes with their image, or one pod to a node that pulls it for those
// after it. As long as the workload stands on too few nodes, its last pods wait for more nodes.
//
// Example: 10 pods, 2 nodes wanted, one node has the image and room for all. 5 pods go there, and 5 wait until the
// units pay for a second node, ten minutes at most.
func (t *placements) grantSeat(c *candidate) (core.Units, bool) {
	s := c.seats
	missingNodes := s.minNodes - s.nodesUsed
	if s.full {
		missingNodes = 0
	}
	if t.firstNodesOnly && missingNodes <= 0 {
		return 0, false
	}
	now := stampOf(t.now)
	if fresh, _ := s.warmSeat(true, now); s.nodesUsed < s.targetNodes && t.releaseTo(c, fresh) {
		return 0, true
	}
	if missingNodes > 0 || t.paysForSpread(c) {
		units, ok := t.grantPullingSeat(c)
		if ok || t.firstNodesOnly {
			return units, ok
		}
		if s.full {
			missingNodes = 0
		}
	}
	placed, opensAt := false, notYet
	for seat := (*seat)(nil); t.mayGo(c) > 0 && s.toPlace > missingNodes; placed = true {
		if seat, opensAt = s.warmSeat(false, now); !t.releaseTo(c, seat) {
			break
		}
	}
	if opensAt != notYet {
		t.wakeAt(opensAt.time())
	}
	switch {
	case placed:
		return 0, true
	case opensAt != notYet && s.newPulls == 0:
		c.reason = core.Seeding
		return 0, false
	case s.maxPerNode < math.MaxInt && s.nodesUsed < fewestNodes && !t.mayWaitForAnother(c):
		s.maxPerNode = math.MaxInt
		return t.grantSeat(c)
	case missingNodes > 0:
		return 0, false
	}
	units, ok := t.grantPullingSeat(c)
	switch {
	case ok || !s.full:
		return units, ok
	case s.maxPerNode < math.MaxInt: // no other node has room
		s.maxPerNode = math.MaxInt
		return t.grantSeat(c)
	}
	c.noSeats = true // we know no node with room, but the scheduler may find one
	return t.pay(c, t.podsAtOnce(c))
}

// paysForSpread reports whether units are left to put a workload on more nodes than it needs.
func (t *placements) paysForSpread(c *candidate) bool {
	return c.seats.nodesUsed < c.seats.targetNodes && !c.seats.full && t.affordsPull(c)
}

// secondNodeWithin is how long half of a workload waits for a second node after the first one has the image.
const secondNodeWithin = 10 * time.Minute

// mayWaitForAnother reports whether the workload may still wait for its second node.
func (t *placements) mayWaitForAnother(c *candidate) bool {
	since := noTime
	for i := range c.uses {
		if !c.uses[i].paced {
			continue
		}
		arrivedAt, arrived := t.engine.nodes.firstSeen[c.uses[i].image]
		if !arrived {
			return true
		}
		since = max(since, arrivedAt)
	}
	until := since + stamp(secondNodeWithin)
	if until <= stampOf(t.now) {
		return false
	}
	t.wakeAt(until.time())
	return true
}

// releaseTo releases one pod to a node where it causes no pull. It returns false if there is no such node.
func (t *placements) releaseTo(c *candidate, seat *seat) bool {
	if seat == nil || t.waitsForHeadOn(c, seat) {
		return false
	}
	c.nextSeat, c.nextCost = seat, c.nextCost[:0]
	t.release(c, 1, c.freeReason())
	c.nextSeat = nil
	return true
}

// grantPullingSeat releases one pod to a node that will pull its images, if there are units for that.
func (t *placements) grantPullingSeat(c *candidate) (core.Units, bool) {
	if len(c.accounts) == 1 && c.accounts[0].tally.blocked { // no node would change that
		c.blockedOn, c.reason = c.accounts[0].ID, t.whyShort(c, c.accounts[0], 1)
		return 0, false
	}
	next := c.seats.coldSeat()
	if next == nil {
		c.seats.full = true
		return 0, false
	}
	t.priceSeat(c, next)
	units, ok := t.pay(c, 1)
	c.nextSeat = nil
	return units, ok
}

// grantWarmSeat releases one pod to a node that has its images, even while pulls fail. It returns false if no such
// node has room.
func (t *placements) grantWarmSeat(c *candidate) bool {
	s := c.seats
	if s == nil || t.mayGo(c) <= 0 {
		return false
	}
	var best *seat
	limit := s.zoneLimit()
	newNodesOnly := s.toPlace <= s.minNodes-s.nodesUsed // the last pods wait for more nodes
	for i := range s.warm {
		seat := &s.warm[i]
		if seat.pullingSince != noTime || s.room(seat) <= 0 || s.podsInZone[seat.node.zoneNumber] > limit {
			continue
		}
		if newNodesOnly && seat.pods > 0 {
			continue
		}
		if best == nil || seat.pods < best.pods {
			best = seat
		}
	}
	return t.releaseTo(c, best)
}

// priceSeat sets the node that the next pod goes to, and what its pulls cost there.
func (t *placements) priceSeat(c *candidate, seat *seat) {
	c.nextSeat, c.nextCost = seat, t.engine.addPulls(c.nextCost[:0], c.group, seat.node)
	seat.joinCosts = t.engine.joinCosts(c.group, seat.node)
}

// crowdedNode is the number of pods of a workload on a node from which older traces nominated; see [Follow.Firm].
const crowdedNode = 3

// nominatesNext reports whether the scheduler is told the node of the next pod.
func (c *candidate) nominatesNext() bool {
	return c.Follow.Nominate || c.Follow.Stray || (c.Follow.Firm && c.nextSeat.pods >= crowdedNode)
}
