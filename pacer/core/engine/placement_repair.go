package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
)

// repair releases all pods of a candidate, which replace lost ones. During a shortage they go where their image is. If no
// such node has capacity, a few nodes pull for all: 8 pods then need 2 pulls instead of 8.
func (p *placer) repair(c *candidate) {
	cy := p.cycle
	for c.targets != nil && cy.releasable(c) > 0 {
		plan := &c.targets.plan
		warm := c.targets.chooseWarm(plan.KeepsZonesEven)
		next := warm
		if warm == nil || p.repairPulls(c, warm) {
			next = cmp.Or(c.targets.chooseCold(plan.KeepsZonesEven), warm)
		}
		if next == nil {
			break
		}
		if warm != nil && next != warm && p.awaitsProbe(c) {
			return
		}
		cy.aimAt(c, next)
		if next == warm && !next.JoinCosts {
			c.nextPulls = nil // the first pod there has paid
		}
		cy.release(c, 1, core.Repair)
		c.next = nil
	}
	cy.release(c, cy.releasable(c), core.Repair)
}

// repairPulls reports whether the next repair should go to a cold node rather than to the best warm one. It does if the wait is
// below the price, or for a second node while the registry serves that one pull.
func (p *placer) repairPulls(c *candidate, warm *placement.Node) bool {
	plan := &c.targets.plan
	if plan.Pulls == 0 || placement.Unused(warm) {
		return false
	}
	refuses := func(a *accountState) bool {
		return !a.supply.Serves() || a.ledger.Exhausted(p.cycle.now) || p.cycle.repairsBlindly(c, a)
	}
	if plan.NodesUsed < placement.FewestNodes && !slices.ContainsFunc(c.accounts, refuses) {
		return true
	}
	return p.cycle.gain(c) <= c.packing.Price(max(warm.Pods+1, plan.Share))
}

// awaitsProbe holds repairs for the probes that are about to be sent.
func (p *placer) awaitsProbe(c *candidate) bool {
	for _, a := range c.accounts {
		if p.cycle.waitsForProbe(c, a) {
			c.hold(core.WaitingForReading, a.account.ID)
			c.awaitsReading = true
		}
	}
	return c.awaitsReading
}

// placeSuccessors releases the successors of moved pods to nodes that have their images. They need no pull there, so no
// constraint holds them. While an image is lost, all other held pods follow it too, because they would fail on any other node.
func (p *placer) placeSuccessors(c *candidate) {
	cy := p.cycle
	g := c.group
	kept := p.moves.successorNodes(cy.now, g)
	kept = kept[min(cy.rescued[g.revision], len(kept)):]
	kept = kept[:min(len(kept), cy.releasable(c))]
	successors := len(kept)
	lostFor := cy.cluster.waitForLostImage(cy.now, g)
	if lostFor > 0 && !g.Pinned && cy.snapshot.hasCachedPlace(g) {
		kept = append(kept, make([]core.NodeID, max(0, cy.mayStart(c)-successors))...)
	}
	paused := g.Paused && g.Lane != LaneRepair
	isStep := g.Whole && g.Lane != LaneRepair // its pods do not exist yet
	if len(kept) == 0 || paused || isStep || !cy.cluster.canPlace(g) {
		return
	}
	if c.targets == nil {
		cy.findTargets(c, len(kept))
		defer func() { c.targets = nil }() // the scheduler chooses for the other pods of the group
	}
	if cy.rescued == nil {
		cy.rescued = map[*revision]int{}
	}
	c.unpacked = false // a successor gets a node with its images, whatever the plan says
	for i, id := range kept {
		hasImages := (*placement.Node).HasImages
		next := c.targets.chooseWarm(hasImages, func(n *placement.Node) bool { return c.targets.node(n).ID == id })
		if next == nil {
			// A pod that was evicted to pull again was promised no place, so it shares a node only if that is worth the price.
			isWorthIt := func(n *placement.Node) bool {
				return id != "" || max(c.gainIfSpread, lostFor) >= c.packing.Price(n.Pods+1)
			}
			next = c.targets.chooseWarm(hasImages, c.targets.plan.KeepsZonesEven, isWorthIt)
		}
		if !p.releaseTo(c, next) {
			return
		}
		if i < successors {
			cy.rescued[g.revision]++
		}
	}
}
