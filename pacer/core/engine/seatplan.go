package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
)

// planSeats finds out which pods follow their image, and on how many nodes each of these workloads is to run. Then we know
// how many pulls they need, which is less than what they might need on any node.
func (t *turn) planSeats() {
	for i := range t.snapshot.accounts {
		a := &t.snapshot.accounts[i]
		a.freeAtStart = a.ledger.Available(t.now, core.ClassNodeCritical, a.demand)
		a.short = t.snapshot.isShort(a, a.demand.Held)
	}
	t.foresee()
	for _, c := range t.candidates {
		c.gainIfSpread = t.gain(c)
		for _, charge := range c.charges {
			if charge.ask.Pulls() && t.isGuess(charge) {
				t.snapshot.of(charge.account).guessed = true
			}
		}
	}
	following := make([]*candidate, 0, len(t.candidates))
	for _, c := range t.candidates {
		t.findSeeds(c)
		if !t.followsImage(c) {
			continue
		}
		t.addDemand(c, -1)
		t.findSeats(c, c.podsWanted())
		t.planFewestNodes(c)
		t.addDemand(c, 1)
		following = append(following, c)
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

// planFewestNodes aims for the fewest nodes that a workload gets however short its accounts are.
func (t *turn) planFewestNodes(c *candidate) {
	s := c.seats
	nodes := min(s.nodesByPolicy(), fewestNodes)
	if c.group.Owner.NeverPack {
		nodes = s.mostNodes()
	}
	s.aimFor(nodes)
	// An autoscaler may want to remove a discouraged node, so pods go there only if they would wait otherwise.
	isDown := slices.ContainsFunc(c.accounts, (*accountState).isDown)
	if len(s.lastResort) > 0 && (isDown || !t.affordsNewPulls(c)) && s.useLastResort() {
		s.aimFor(nodes)
	}
}

// affordsNewPulls reports whether the accounts of a candidate can pay now for all nodes that have to pull its images.
func (t *turn) affordsNewPulls(c *candidate) bool {
	return !slices.ContainsFunc(c.charges, func(charge charge) bool {
		a := t.snapshot.of(charge.account)
		return !a.unlimited && a.ledger.Available(t.now, c.group.Class, a.demand) < core.Units(c.seats.goal.newPulls)*charge.ask.Price
	})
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

// followsImage reports whether the pods of a candidate go where their image is. They do if the wait is worth the least
// packing that saves a pull.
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
	if g.Lane == LaneRollback { // it is held for units only on seats, and a 429 would cost more than that wait
		return c.gainIfSpread > 0
	}
	if c.gainIfSpread <= priceOfWideSpread {
		return g.Follow.Transient && c.gainIfSpread > priceOfTransient
	}
	p := t.cluster.packingOf(g, t.cannotEvict)
	return p.pods == 1 || c.gainIfSpread > p.price(2) || t.hasUnusedWarmNode(g)
}

// hasUnusedWarmNode reports whether a node has the images of a group, capacity, and no pod of it. Such a node costs nothing.
func (t *turn) hasUnusedWarmNode(g *group) bool {
	warm := t.snapshot.nodesWithImages(nil, g, false)
	return warm.CountUpTo(1, t.cluster.nodesWithRoom(g.Pool, g.Size).all, g.occupiedNodes()) > 0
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

// avoidsRefusals reports whether pods of a group follow their image although none would cause a pull. That is so during a
// shortage if every node without the image pulls it already, and is throttled: a pod that joins such a pull waits with it.
func (t *turn) avoidsRefusals(g *group) bool {
	fails := slices.ContainsFunc(g.revision.groups, func(member *group) bool { return member.failing > 0 })
	return fails && slices.ContainsFunc(t.cluster.uses(g), func(u use) bool {
		return slices.ContainsFunc(u.accounts, func(a *account) bool {
			return t.snapshot.expectedWait(t.snapshot.of(a), g, need{units: 1, pulls: 1}) > 0
		})
	})
}

// widen spreads workloads over more nodes for as long as the wait for these pulls is below the price of doing without. Those on
// the fewest nodes go first. It overwrites line.
//
// Example: a registry serves a pull a second, and 20 rollouts have 8 pods each. On 2 nodes each they wait 40 s, and on 3 nodes
// 60 s. A fourth node is not worth the wait.
func (t *turn) widen(line []*candidate) {
	for len(line) > 0 {
		fewest := line[0].seats.goal.nodes
		for _, c := range line {
			fewest = min(fewest, c.seats.goal.nodes)
		}
		more := line[:0]
		for _, c := range line {
			if c.seats.goal.nodes > fewest || t.widenOne(c) {
				more = append(more, c)
			}
		}
		line = more
	}
}

// widenOne gives a workload one more node. It returns false if there are no more pods or nodes, or if the wait is not worth it.
func (t *turn) widenOne(c *candidate) bool {
	s := c.seats
	before := s.goal
	if before.nodes >= s.mostNodes() {
		return false
	}
	price := c.packing.price(perNode(s.placed+s.toPlace, before.nodes))
	if before.nodes < s.nodesByPolicy() {
		price = max(price, soonEnough)
	}
	t.addDemand(c, -1)
	s.addNode()
	t.addDemand(c, 1)
	if s.goal.newPulls == before.newPulls || t.gain(c) <= price {
		return true
	}
	t.addDemand(c, -1)
	s.setGoal(before)
	t.addDemand(c, 1)
	return false
}
