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
	t := p.turn
	for c.targets != nil && t.releasable(c) > 0 {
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
		t.aimAt(c, next)
		if next == warm && !next.JoinCosts {
			c.nextPulls = nil // the first pod there has paid
		}
		t.release(c, 1, core.Repair)
		c.next = nil
	}
	t.release(c, t.releasable(c), core.Repair)
}

// repairPulls reports whether the next repair should go to a cold node rather than to the best warm one. It does if the wait is
// below the price, or for a second node while the registry serves that one pull.
func (p *placer) repairPulls(c *candidate, warm *placement.Node) bool {
	plan := &c.targets.plan
	if plan.Pulls == 0 || placement.Unused(warm) {
		return false
	}
	refuses := func(a *accountState) bool {
		return !a.supply.Serves() || a.ledger.Exhausted(p.turn.now) || p.turn.repairsBlindly(c, a)
	}
	if plan.NodesUsed < placement.FewestNodes && !slices.ContainsFunc(c.accounts, refuses) {
		return true
	}
	return p.turn.gain(c) <= c.packing.Price(max(warm.Pods+1, plan.Share))
}

// awaitsProbe holds repairs for the probes that are about to be sent.
func (p *placer) awaitsProbe(c *candidate) bool {
	for _, a := range c.accounts {
		if p.turn.waitsForProbe(c, a) {
			c.hold(core.WaitingForReading, a.account.ID)
			c.awaitsReading = true
		}
	}
	return c.awaitsReading
}

// placeSuccessors releases the successors of moved pods to nodes that have their images. They need no pull there, so no
// constraint holds them. While an image is lost, all other held pods follow it too, because they would fail on any other node.
func (p *placer) placeSuccessors(c *candidate) {
	t := p.turn
	g := c.group
	kept := p.moves.successorNodes(t.now, g)
	kept = kept[min(t.rescued[g.revision], len(kept)):]
	kept = kept[:min(len(kept), t.releasable(c))]
	successors := len(kept)
	lostFor := t.cluster.waitForLostImage(t.now, g)
	if lostFor > 0 && !g.Pinned && t.snapshot.hasCachedPlace(g) {
		kept = append(kept, make([]core.NodeID, max(0, t.mayGo(c)-successors))...)
	}
	paused := g.Paused && g.Lane != LaneRepair
	isStep := g.Whole && g.Lane != LaneRepair // its pods do not exist yet
	if len(kept) == 0 || paused || isStep || !t.cluster.canPlace(g) {
		return
	}
	if c.targets == nil {
		t.findTargets(c, len(kept))
		defer func() { c.targets = nil }() // the scheduler chooses for the other pods of the group
	}
	if t.rescued == nil {
		t.rescued = map[*revision]int{}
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
			t.rescued[g.revision]++
		}
	}
}
