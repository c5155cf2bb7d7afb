package engine

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// nodeBill adds up the least that new nodes and their pods will cost.
//
// Example: 30 pods go in fives onto nodes for 15 that run 2 DaemonSets. That is 6 pulls for the pods and 4 for the nodes.
type nodeBill struct {
	units   map[*accountState]float64
	filled  map[core.PoolID]float64    // how many nodes the pods fill
	nodes   map[core.PoolID]int        // how many new nodes are on the bill
	perNode map[core.PoolID][]meanCost // cache of what the DaemonSets of one node cost
	charged map[*accountState]bool     // it pays for more than the DaemonSets of new nodes
	short   *accountState              // the last account that could not pay
}

func newNodeBill() nodeBill {
	return nodeBill{
		units:   map[*accountState]float64{},
		charged: map[*accountState]bool{},
		filled:  map[core.PoolID]float64{},
		nodes:   map[core.PoolID]int{},
		perNode: map[core.PoolID][]meanCost{},
	}
}

func (b *nodeBill) add(cy *cycle, a *accountState, image core.Image, pulls int) {
	b.charged[a] = b.charged[a] || pulls > 0
	b.units[a] += float64(core.Units(pulls) * cy.snapshot.prices.leastPrice(image, a.account))
}

// addHeldNodes adds the DaemonSets of nodes that are tainted, which no ledger counts yet.
func (b *nodeBill) addHeldNodes(cy *cycle) {
	for _, c := range cy.candidates {
		if c.group.Pinned && !c.group.prePulls() {
			for _, charge := range c.charges {
				b.add(cy, cy.snapshot.of(charge.account), charge.ask.Image, min(charge.ask.Cold, c.stillHeld))
			}
		}
	}
}

// addPods adds pods of a candidate, their pulls, and the nodes that they need. It reports whether the quota covers that in
// time. The DaemonSets of a node pull first, so a node that only they can pay for would start no pod.
func (b *nodeBill) addPods(cy *cycle, c *candidate, pods, pulls int) bool {
	b.addNodes(cy, c.group, pods)
	for i := range c.group.Images {
		image := c.group.Images[i].Image
		a := b.payerOnNewNode(cy, c, image)
		if a == nil {
			continue
		}
		isFirst := !b.charged[a]
		b.add(cy, a, image, pulls)
		if cy.snapshot.prices.price(image, a.account) == 0 || b.isCovered(cy, c, a, isFirst) {
			continue
		}
		// If only a pull can show whether there is quota, one node is needed to try it.
		if !isFirst || !a.needsTrying() || !cy.mayForceRelease(a, core.Units(b.units[a])) {
			b.short = a
			return false
		}
	}
	return true
}

// payerOnNewNode returns the account that a new node charges for an image, or nil. If the node may be in one of several egress
// groups, these take turns. If its egress group does not exist yet, it has a quota of its own.
func (b *nodeBill) payerOnNewNode(cy *cycle, c *candidate, image core.Image) (payer *accountState) {
	growth := cy.cluster.pools[c.group.Pool].Growth
	for i := range c.charges {
		charge := &c.charges[i]
		if charge.ask.Image != image || !charge.ask.Grows || (charge.account.Egress != "" && len(growth.Egress) == 0) {
			continue
		}
		if a := cy.snapshot.of(charge.account); payer == nil || b.left(cy, c, a) > b.left(cy, c, payer) {
			payer = a
		}
	}
	return payer
}

func (b *nodeBill) left(cy *cycle, c *candidate, a *accountState) core.Units {
	return cy.snapshot.free(a, c.group.Class) - core.Units(b.units[a])
}

// isCovered reports whether an account pays the bill by the time that the nodes arrive, without the reserve that the candidate's
// class may not spend. The first pods wait for three quarters of the limit at most, because their nodes may cost more than the account
// ever has.
func (b *nodeBill) isCovered(cy *cycle, c *candidate, a *accountState, isFirst bool) bool {
	bill := core.Units(b.units[a])
	if isFirst {
		bill = min(bill, a.ledger.Limit()-a.ledger.Limit()/4)
	}
	reserve := cy.snapshot.free(a, core.ClassNodeCritical) - cy.snapshot.free(a, c.group.Class)
	units := a.used + reserve + bill
	lead := cy.leadTime(c.group, a)
	if a.supply.Covers(units, lead) {
		return true
	}
	switch { // the quota comes closer without an event
	case lead == 0:
	case a.supply.Covers(units, lead+time.Minute):
		cy.expireAt(cy.now)
	default:
		cy.expireAt(cy.now.Add(time.Minute))
	}
	return false
}

// leadTime returns how long before their quota the pods of a group ask for nodes.
func (cy *cycle) leadTime(g *group, a *accountState) time.Duration {
	growth := cy.cluster.pools[g.Pool].Growth
	isCharged := func(u ImageUse) bool { return slices.Contains(cy.cluster.accountsOfNewNode(growth, &u), a.account.ID) }
	return LeadTime(cy.cluster.bootTimeOf(g.Pool), a.ledger.Window(), slices.ContainsFunc(growth.Bundle, isCharged))
}

// addNodes adds the DaemonSets of the nodes that some pods need. The ledgers already count those of nodes that exist or are coming.
func (b *nodeBill) addNodes(cy *cycle, g *group, pods int) {
	perNode := float64(g.podsPerNewNode())
	b.filled[g.Pool] += float64(pods) / perNode
	// The tolerance keeps three thirds of a node from being two.
	needed := int(math.Ceil(b.filled[g.Pool] - float64(g.Capacity.Pods)/perNode - 1e-9))
	if g.Follow != nil && g.Follow.ZoneSkew > 0 {
		needed = max(needed, min(pods, cy.zonesLackingCapacity(g)))
	}
	more := max(0, needed-b.nodes[g.Pool])
	b.nodes[g.Pool] += more
	for _, cost := range b.costOfNode(cy, g.Pool) {
		b.units[cost.account] += float64(float64(more) * cost.units)
	}
}

// zonesLackingCapacity counts the zones in which a pod of a group has no place, and no node is known to come.
func (cy *cycle) zonesLackingCapacity(g *group) (zones int) {
	withCapacity := cy.snapshot.zonesWithCapacity(g, nil)
	for n := range cy.cluster.nodes.each(cy.cluster.poolNodes(g.Pool)) {
		if n.Coming {
			withCapacity.Add(n.zoneNumber)
		}
	}
	for _, zone := range cy.cluster.zonesOf(g.Pool) {
		if !withCapacity.Has(zone) {
			zones++
		}
	}
	return zones
}

// addSplits adds the pulls that a plan does not foresee. The last pods that a node takes are seldom a whole share, and the rest of
// that share needs another pull. That is up to one pull for each node.
func (b *nodeBill) addSplits(cy *cycle, c *candidate) {
	nodes := float64(c.podsWanted()) / float64(c.group.podsPerNewNode())
	for i := range c.group.Images {
		image := c.group.Images[i].Image
		if a := b.payerOnNewNode(cy, c, image); a != nil {
			b.units[a] += float64(nodes * float64(cy.snapshot.prices.leastPrice(image, a.account)))
		}
	}
}

// costOfNode returns what the DaemonSets of a new node cost on average. Each of its possible egress groups is as likely.
func (b *nodeBill) costOfNode(cy *cycle, pool core.PoolID) []meanCost {
	costs, known := b.perNode[pool]
	if known {
		return costs
	}
	growth := cy.cluster.pools[pool].Growth
	for i := range growth.Bundle {
		payers := cy.cluster.accountsOfNewNode(growth, &growth.Bundle[i])
		for _, id := range payers {
			a := cy.snapshot.named(id)
			price := cy.snapshot.prices.leastPrice(growth.Bundle[i].Image, a.account)
			costs = append(costs, meanCost{account: a, units: float64(price) / float64(len(payers))})
		}
	}
	b.perNode[pool] = costs
	return costs
}

type meanCost struct {
	account *accountState
	units   float64
}
