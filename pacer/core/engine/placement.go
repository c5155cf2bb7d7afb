package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
)

// placer chooses the nodes for pods that the constraints allow. A pod on a node that has its images needs no pull. For any
// other node the constraints are asked again.
type placer struct {
	cycle       *cycle
	constraints constraints
	moves       *moves // only read
}

// rollbackFollows reports whether pods of a rollback follow their image. They do not if an account has no usable
// probe result: then nobody knows whether a pull would be served, and a throttled one waits longer.
func (p *placer) rollbackFollows(c *candidate) bool {
	return c.targets != nil && !slices.ContainsFunc(c.accounts, func(a *accountState) bool {
		return !a.unlimited && !a.usable && !a.ledger.Refused(p.cycle.now)
	})
}

// place releases the next pods of a candidate to the nodes of its plan, and returns what they may cost. Pods that the plan has no
// place for now join their siblings if the wait is worth that.
//
// Example: 10 pods, and one node has the image and capacity for all. 5 pods go there, and 5 wait for the pull of a second node. They
// join the first if that wait is above their price.
func (p *placer) place(c *candidate) (core.Units, bool) {
	cy := p.cycle
	plan := &c.targets.plan
	if cy.hasFirstNodes(c) {
		return 0, false
	}
	now := cy.snapshot.prices.now
	opensAt := stamp.Never
	isOpen := func(n *placement.Node) bool {
		until := max(n.OpensAt(now), cy.awaitsPriceUntil(c, n))
		if until > now {
			opensAt = min(opensAt, until)
			cy.wakeAt(until.Time())
		}
		return until <= now
	}
	if plan.UnusedWarm > 0 && p.releaseTo(c, c.targets.chooseWarm(placement.Unused, plan.KeepsZonesEven, isOpen)) {
		return 0, true
	}
	if plan.Pulls > 0 {
		if units, ok := p.pull(c); ok || cy.firstNodesOnly {
			if ok && c.awaitsNodes() { // before other workloads take the capacity
				p.claimShares(c, isOpen)
			}
			return units, ok
		}
	}
	if p.fillShares(c, isOpen) {
		return 0, true
	}
	if plan.Pulls == 0 && opensAt != stamp.Never {
		c.reason = core.Seeding
		return 0, false
	}
	if plan.Pulls == 0 { // other groups have taken the capacity that the plan counted on
		if units, ok := p.pull(c); ok {
			return units, true
		}
	}
	if c.awaitsNodes() {
		return 0, false // see useCapacityLeft
	}
	if p.exceedShare(c, isOpen) {
		return 0, true
	}
	if !c.noColdNode {
		return 0, false
	}
	if opensAt != stamp.Never {
		c.reason = core.Seeding
		return 0, false
	}
	c.noTargets = true // we know no node with capacity, but the scheduler may find one
	return p.constraints.releaseAnywhere(cy, c)
}

// hasFirstNodes reports whether a candidate has to let other workloads get their first nodes before it gets more. A small
// one need not, because the last new nodes of a window may all go to those.
func (cy *cycle) hasFirstNodes(c *candidate) bool {
	plan := &c.targets.plan
	return cy.firstNodesOnly && !c.small && plan.NodesUsed >= min(plan.Nodes(), placement.FewestNodes)
}

// placeWithoutPull releases pods to nodes that have their images, while pulls fail.
func (p *placer) placeWithoutPull(c *candidate) bool {
	hasImages := (*placement.Node).HasImages
	return c.targets != nil && p.cycle.mayStart(c) > 0 && (p.fillShares(c, hasImages) || p.exceedShare(c, hasImages))
}

// pull releases one pod to a node that will pull its images, if the constraints allow that.
func (p *placer) pull(c *candidate) (core.Units, bool) {
	cy := p.cycle
	if len(c.accounts) == 1 && c.accounts[0].blocked { // no node would change that
		c.hold(cy.whyShort(c, c.accounts[0], 1), c.accounts[0].account.ID)
		return 0, false
	}
	next := c.targets.chooseCold(c.targets.plan.KeepsZonesEven)
	c.noColdNode = next == nil || cy.awaitsEmptierNode(c, next)
	if c.noColdNode {
		if !c.awaitsNodes() {
			c.targets.plan.Pulls = 0
		}
		return 0, false
	}
	if p.keepPlace(c, next) {
		c.pullsKept++
		return 0, true
	}
	cy.aimAt(c, next)
	defer func() { c.next = nil }()
	if a := p.keptFrom(c); a != nil {
		c.hold(core.WaitingForBudget, a.account.ID)
		return 0, false
	}
	return p.constraints.release(cy, c, 1)
}

// keptFrom returns an account whose units for the next pull are kept for others, or nil. They are kept only from pods for which no
// nodes were requested; see [cycle.keepQuotaForZones].
func (p *placer) keptFrom(c *candidate) *accountState {
	if !c.awaitsNodes() || c.group.marked > 0 || len(c.firstInLine) > 0 {
		return nil
	}
	s := &p.cycle.snapshot
	for _, cost := range c.costOf(1) {
		if a := s.named(cost.Account); a.keptForZones > 0 && !a.unlimited && s.free(a, c.group.Class)-a.keptForZones < cost.Units {
			return a
		}
	}
	return nil
}

// fillShares releases pods to warm nodes up to their share. It keeps one pod back for each pull that is still planned.
func (p *placer) fillShares(c *candidate, filter placement.Filter) (placed bool) {
	plan := &c.targets.plan
	for p.cycle.mayStart(c) > 0 && plan.ToPlace > plan.Pulls && p.releaseTo(c, c.targets.chooseWarm(plan.BelowShare, plan.KeepsZonesEven, filter)) {
		placed = true
	}
	return placed
}

// claimShares fills the shares of a candidate on the nodes that have or pull its images. Where pods may join only after the pull, as on
// CRI-O, it keeps their places.
//
// Example: 5 workloads need 15 places each, on 5 nodes for 15. That takes 5 pulls, and 25 if each node gets one pod of each first.
func (p *placer) claimShares(c *candidate, isOpen placement.Filter) {
	p.fillShares(c, isOpen)
	plan := &c.targets.plan
	joinsLater := func(n *placement.Node) bool { return (n.JoinCosts || n.JoinAsks) && !p.cycle.takesPodNow(n) }
	for p.cycle.mayStart(c) > 0 && plan.ToPlace > plan.Pulls {
		n := c.targets.chooseWarm(plan.BelowShare, plan.KeepsZonesEven, joinsLater)
		if n == nil {
			return
		}
		c.targets.take(n)
		c.placesKept++
	}
}

// takesPodNow passes the nodes whose kubelet would begin the pulls of one more pod. It asks for a decision when another does.
func (cy *cycle) takesPodNow(n *placement.Node) bool {
	now := cy.snapshot.prices.now
	opensAt := n.OpensAt(now)
	if opensAt > now {
		cy.wakeAt(opensAt.Time())
	}
	return opensAt <= now
}

// exceedShare releases one more pod to a warm node, if its wait for a pull is above the price or no other node has capacity. The
// time that it has waited counts too, in case the estimate is wrong.
func (p *placer) exceedShare(c *candidate, filter placement.Filter) bool {
	cy := p.cycle
	plan := &c.targets.plan
	next := c.targets.chooseWarm(plan.KeepsZonesEven, filter)
	if next == nil || (c.noColdNode && !c.expectsNodes()) {
		return p.releaseTo(c, next)
	}
	together := next.Pods + 1
	if next.Pods > 0 && plan.NodesUsed < placement.FewestNodes {
		together = next.Pods + plan.ToPlace // the others would follow
	}
	price := c.packing.Price(together)
	if price == placement.NeverWorthIt || c.reason == core.WaveFull || c.reason == core.Canary || c.reason == core.Paused {
		return false
	}
	if until := c.group.heldSince.Add(price); cy.now.Before(until) && cy.gain(c) <= price {
		cy.wakeAt(until)
		return false
	}
	c.unpacked = c.unpacked && c.noColdNode
	return p.releaseTo(c, next)
}

// releaseTo releases one pod to a node where it causes no pull. It returns false if there is no such node, or the pod has to wait.
func (p *placer) releaseTo(c *candidate, to *placement.Node) bool {
	if to == nil || !p.mayGuess(c) {
		return false
	}
	if a := p.cycle.headThrottledOn(c, to, nil); a != nil {
		v := p.cycle.awaitHead(c, a)
		c.hold(v.Reason, v.Account)
		return false
	}
	if p.keepPlace(c, to) {
		return true
	}
	c.next = to
	c.nextPulls = nil
	defer func() { c.next = nil }()
	if c.group.Lane == LaneNormal && c.hasStarts(1) {
		_, released := startConstraints().release(p.cycle, c, 1)
		return released
	}
	p.cycle.release(c, 1, c.freeReason())
	return true
}

// keepPlace keeps a place for a pod that the scheduler would not accept there yet, so that no other workload pulls for it. It returns
// false if the pod can go now.
func (p *placer) keepPlace(c *candidate, n *placement.Node) bool {
	if c.targets.plan.AcceptedNow(n) {
		return false
	}
	c.targets.take(n)
	c.placesKept++
	return true
}

// mayGuess reports whether one more pod may go to a node that the scheduler may reject, which would cost a pull. That is so if the
// quota covers all open guesses. Otherwise one pod tries, and the next follows only if that needed no pull.
//
// Example: no quota is left, and the node with the image has 2 GPUs for 10 pods. Two start, one is throttled, and 7 stay gated.
func (p *placer) mayGuess(c *candidate) bool {
	g := c.group
	if !g.Follow.Unsure || g.Lane == LaneRepair {
		return true
	}
	open := g.inboundPods() + c.placed
	if open == 0 && !slices.ContainsFunc(g.bound.pods, func(bound *pod) bool { return len(bound.pulls) > 0 }) {
		return true
	}
	var costs []Cost
	for _, charge := range c.charges {
		costs = addCost(costs, Cost{charge.ask.Account, core.Units(open+1) * charge.ask.Price})
	}
	return !slices.ContainsFunc(costs, func(cost Cost) bool {
		a := p.cycle.snapshot.named(cost.Account)
		return a.blocked || !a.supply.Serves() || p.cycle.snapshot.free(a, g.Class) < cost.Units
	})
}

// preferWarm names nodes that have the images in the releases, if pods would wait for pulls and there are enough of them.
func (p *placer) preferWarm() {
	for _, c := range p.cycle.candidates {
		for _, i := range c.releases {
			r := &p.cycle.decision.Releases[i]
			switch {
			case len(r.Nodes) > 0, c.group.Pinned:
			case r.Node != "" && (c.targets == nil || c.group.keepsApart()): // pods that keep apart must not share a second choice
				r.Nodes = []core.NodeID{r.Node}
			case r.Node != "":
				r.Nodes = c.targets.preferredNodes()
				if len(r.Nodes) == 0 {
					r.Nodes = []core.NodeID{r.Node}
				}
			case c.gainIfSpread > 0 && (c.group.Whole || !p.cycle.cluster.canPlace(c.group)):
				// Other pods get such nodes from a plan, or not at all. Releases in quick succession may prefer the same node, and
				// would be packed without paying the price.
				if warm := p.unusedWarmNodes(c.group); len(warm) >= r.Count && (r.Count == 1 || !c.group.Stateful) {
					r.Nodes = warm
				}
			}
		}
	}
}

// unusedWarmNodes lists nodes that have all images of a group and no pod of its revision.
func (p *placer) unusedWarmNodes(g *group) []core.NodeID {
	var out []core.NodeID
	s := &p.cycle.snapshot
	warm := s.nodesWithImages(nil, g, false)
	for n := range s.cluster.nodes.eachOf(warm, warm.Without(s.cluster.foreignCopies(g)), g.occupiedNodes()) {
		if s.usable(n) && !s.leaves(n) && g.revision.podsOn(n) == 0 && len(out) < maxPreferred && s.withinRules(g, n, 0, 1) > 0 {
			out = append(out, n.ID)
		}
	}
	return out
}

// awaitsEmptierNode reports whether a scarce pull is better kept for a node that is coming. That node was requested for a whole share, and
// would stand idle for a window if a node with a few places left got its pull.
func (cy *cycle) awaitsEmptierNode(c *candidate, n *placement.Node) bool {
	return c.expectsNodes() && 2*n.Capacity < min(c.targets.plan.Share, c.targets.plan.ToPlace) && cy.gain(c) > supply.LongestForecast
}
