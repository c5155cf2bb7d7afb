package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
	"github.com/pullpace/pace/pacer/core/quota"
)

// planPlacement finds out which pods follow their image, and on how many nodes each of these workloads is to run. Then we know
// how many pulls they need, which is less than what they might need on any node.
func (cy *cycle) planPlacement() {
	for i := range cy.snapshot.accounts {
		a := &cy.snapshot.accounts[i]
		a.freeAtStart = a.ledger.Available(cy.now, core.ClassNodeCritical, a.demand)
		a.short = !a.unlimited && (!a.usable || a.supply.Wait(supply.Demand{Units: a.demand.Held}) > soonEnough)
	}
	for _, c := range cy.candidates {
		c.gainIfSpread = cy.gain(c)
		for _, charge := range c.charges {
			if charge.ask.Pulls() && charge.ask.Price > 1 && !cy.snapshot.prices.isSure(charge.ask.Image, charge.account) {
				cy.snapshot.of(charge.account).guessed = true
			}
		}
	}
	following := make([]*candidate, 0, len(cy.candidates))
	for _, c := range cy.candidates {
		cy.findSeeds(c)
		if !cy.followsImage(c) {
			// Pods that pay on any node save nothing by sharing one, but each must still wait for its quota.
			if c.awaitsNodes() && (!cy.paysEverywhere(c) || c.gainIfSpread <= placement.PriceOfSoundSpread) {
				cy.addDemand(c, -1)
				c.scaleUp = nil
				cy.addDemand(c, 1)
			}
			continue
		}
		cy.addDemand(c, -1)
		cy.findTargets(c, c.podsWanted())
		cy.addDemand(c, 1)
		following = append(following, c)
		if c.targets.withCapacity.nodes == 0 {
			cy.neededNodes.AddAll(cy.cluster.poolNodes(c.group.Pool))
		}
	}
	cy.narrow(following)
	cy.widen(slices.Clone(following))
	for _, c := range following {
		cy.trim(c)
	}
	for _, c := range following {
		c.unpacked = cy.plansNoPacking(c)
	}
	for _, g := range cy.cluster.groupsThatAre(withoutNodes) {
		if len(g.unschedulable) > 0 {
			cy.neededNodes.AddAll(cy.cluster.poolNodes(g.Pool))
		}
		if cy.hasPodsOnTheirWay(g) { // what they may cost changes without an event
			cy.expireAt(cy.now)
		}
	}
}

// hasPodsOnTheirWay reports whether pods of a group without a node still count for the quota, or may again; see [cluster.parked].
func (cy *cycle) hasPodsOnTheirWay(g *group) bool {
	mayCount := func(p *pod) bool { return !cy.cluster.parkedForGood(p, cy.snapshot.prices.now) }
	return len(g.unbound.pods) > len(g.unschedulable) || slices.ContainsFunc(g.unschedulable, mayCount)
}

// negligibleWait is the longest wait for pulls that is no shortage.
const negligibleWait = 30 * time.Second

// plansNoPacking reports whether nothing is short for the plan of a candidate, so that its pods share nodes only for lack of others.
// Pods follow their image by the most that they may cost, which is often much more than their plan.
//
// Example: 60 pods may cost 60 pulls while their nodes boot, and 90 are left. Two nodes come, and each gets 30 pods, as without Pace.
func (cy *cycle) plansNoPacking(c *candidate) bool {
	plan := &c.targets.plan
	usesAllNodes := !plan.CanWiden() && cy.snapshot.leavesBefore.IsZero()
	if c.awaitsNodes() { // the plan counts on any number of nodes
		usesAllNodes = !c.packing.Concentrates(plan.Share)
	}
	return usesAllNodes && cy.gain(c) <= negligibleWait
}

// followsImage reports whether the pods of a candidate go where their image is. They do if the wait is worth the least
// packing that saves a pull.
func (cy *cycle) followsImage(c *candidate) bool {
	g := c.group
	if !cy.cluster.canPlace(g) || g.Whole {
		return false
	}
	if len(c.seedImages) > 0 || (g.WaveSize() > 0 && !g.Follow.Nominate) { // a wave must know where its pods land
		return false
	}
	if cy.paysEverywhere(c) {
		return false
	}
	if len(c.throttledNodes) > 0 && !cy.cluster.coversPool(g, c.throttledNodes) {
		return true // only some accounts answer its HEAD
	}
	if c.awaitsNodes() && c.scaleUp.record.Marked > 0 {
		return true // released pods would take the new nodes from older ones that are still gated
	}
	if c.allPullsFree() {
		return cy.avoidsRefusals(g)
	}
	if g.Lane == LaneRollback { // it is held for units only if it is placed, and a 429 would cost more than that wait
		return c.gainIfSpread > 0
	}
	if c.gainIfSpread <= placement.PriceOfSoundSpread {
		return g.Follow.Transient && c.gainIfSpread > placement.PriceOfTransient
	}
	p := cy.cluster.packingOf(g)
	return c.awaitsNodes() || p.Pods == 1 || c.gainIfSpread > p.Price(2) || cy.hasUnusedNodeWithAnImage(g)
}

// hasUnusedNodeWithAnImage reports whether a node has an image of a group, capacity, and no pod of it. Such a node saves a pull without
// any packing.
func (cy *cycle) hasUnusedNodeWithAnImage(g *group) bool {
	withCapacity := cy.cluster.nodesWithCapacity(g.Pool, g.Size).all
	foreign := cy.cluster.foreignCopies(g)
	return slices.ContainsFunc(cy.cluster.uses(g), func(u use) bool {
		return u.paced && cy.cluster.nodes.having(&u).CountUpTo(1, withCapacity, g.occupiedNodes(), foreign) > 0
	})
}

// paysEverywhere reports whether each pod of a candidate is charged on any node, as with imagePullPolicy Always on CRI-O.
// Sharing nodes then saves nothing.
func (cy *cycle) paysEverywhere(c *candidate) bool {
	always := slices.ContainsFunc(c.charges, func(charge charge) bool {
		if !charge.ask.EachPod || charge.ask.Price <= 0 {
			return false
		}
		u := c.group.use(charge.ask.Image)
		return u != nil && u.Always
	})
	if !always {
		return false
	}
	nodes := &cy.cluster.nodes
	for n := range nodes.eachOf(cy.cluster.poolNodes(c.group.Pool), nodes.alive, nodes.asksByGet) {
		if !n.Coming { // the runtime of a node is known only once it registers
			return false
		}
	}
	return true
}

// avoidsRefusals reports whether pods of a group follow their image although none would cause a pull. That is so during a
// shortage if every node without the image pulls it already, and is throttled: a pod that joins such a pull waits with it.
func (cy *cycle) avoidsRefusals(g *group) bool {
	fails := slices.ContainsFunc(g.revision.groups, func(member *group) bool { return member.failing > 0 })
	return fails && slices.ContainsFunc(cy.cluster.uses(g), func(u use) bool {
		return slices.ContainsFunc(u.accounts, func(a *account) bool {
			return cy.snapshot.of(a).waitOf(g, supply.Demand{Units: 1, Pulls: 1}) > 0
		})
	})
}

// narrow plans no pull for spreading a scale-up over new nodes, for as long as the quota does not cover the plans. The scheduler fills
// one new node after the other too, so those pulls could make pods wait that would not without Pace. [targets.mayShare] still keeps
// the pods from a node that the scheduler would not choose.
//
// Example: a workload with a sidecar grows from 1 to 4 pods, beside another that needs the last 8 of 10 pulls. It takes 2 pulls, not 4.
func (cy *cycle) narrow(line []*candidate) {
	for _, c := range line {
		plan := &c.targets.plan
		if !c.awaitsNodes() || c.packing.RollsOut || plan.NodesUsed == 0 || plan.ZoneSkew > 0 || plan.Pulls == 0 {
			continue
		}
		if cy.gain(c) > placement.PriceOfConcentration {
			c.narrowed = true
			cy.addDemand(c, -1)
			c.targets.expectNodes(1)
			cy.addDemand(c, 1)
		}
	}
}

// widen spreads workloads over more nodes for as long as the wait for these pulls is below the price of doing without. Those on
// the fewest nodes go first. It overwrites line.
//
// Example: a registry serves a pull a second, and 20 rollouts have 8 pods each. On 2 nodes each they wait 40 s, and on 3 nodes
// 60 s. A fourth node is not worth the wait.
func (cy *cycle) widen(line []*candidate) {
	for len(line) > 0 {
		fewest := line[0].targets.plan.Nodes()
		for _, c := range line {
			fewest = min(fewest, c.targets.plan.Nodes())
		}
		more := line[:0]
		for _, c := range line {
			if c.targets.plan.Nodes() > fewest || cy.widenOne(c) {
				more = append(more, c)
			}
		}
		line = more
	}
}

// widenOne gives a workload one more node. It returns false if there are no more pods or nodes, or if the wait is not worth it.
func (cy *cycle) widenOne(c *candidate) bool {
	plan := &c.targets.plan
	if !plan.CanWiden() {
		return false
	}
	price := c.packing.Price(plan.Share)
	if c.narrowed {
		price = min(price, placement.PriceOfConcentration)
	}
	if plan.Nodes() < c.packing.MinNodes {
		price = max(price, soonEnough)
	}
	before := *plan
	cy.addDemand(c, -1)
	plan.Widen()
	cy.addDemand(c, 1)
	if cy.gain(c) <= price {
		return true
	}
	cy.addDemand(c, -1)
	*plan = before
	cy.addDemand(c, 1)
	return false
}

// trim leaves to later releases the pulls that would make a sound spread wider, and relieve no node. It does so only on a short window,
// in which a release that begins seconds later would wait for most of it. Zones that must stay even may need those nodes.
//
// Example: 8 pods would take 8 of 12 pulls, and the forecast stops them at 6. The fullest node has 2 pods on 4 nodes too. The
// other 8 pulls then give two more such rollouts a sound spread.
func (cy *cycle) trim(c *candidate) {
	plan := &c.targets.plan
	if !plan.CanWiden() || c.packing.Concentrates(plan.Share) || len(plan.EvenZones) > 0 || c.awaitsNodes() {
		return
	}
	hasShortWindow := func(a *accountState) bool { return c.pullsFrom(a.account) && quota.IsShort(a.ledger.Window()) }
	if slices.ContainsFunc(c.accounts, hasShortWindow) {
		cy.addDemand(c, -1)
		plan.Trim(max(c.packing.MinNodes, placement.FewestNodes))
		cy.addDemand(c, 1)
	}
}
