package engine

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
)

// Autoscalers add nodes for pods that are unschedulable, and do not read scheduling gates. While pulls are short, pods that fit
// nowhere therefore stay gated and are marked, and each new node is filled with few images. Otherwise they are released.
const (
	// nodesAhead is how long before their quota pods ask for nodes. Nearly all nodes boot in less.
	nodesAhead = 5 * time.Minute
	// claimWithin is how long marked pods wait for a node to be announced. Karpenter collects pods for up to 10 s, and looks again
	// every 10 s. Other nodes are seen only once they have booted, so pods wait for ParkAfter there.
	claimWithin = 25 * time.Second
	// settlesWithin is how long a new node is left to the scheduler, for its DaemonSets and for older pods that have no gate.
	settlesWithin = 1500 * time.Millisecond
	// ignoredFor is how long a pool is not asked again. It may only have been at its limit, so the next day's peak tries anew.
	ignoredFor = 12 * time.Hour
)

// findGrowth finds the candidates that may wait for new nodes behind their gate.
func (t *turn) findGrowth() {
	t.nodeRequests.ignored = slices.DeleteFunc(slices.Clone(t.cluster.nodeRequests.ignored), func(r IgnoredRequest) bool { return !t.now.Before(r.Until) })
	if !t.unbound.pending.growing {
		return
	}
	taking := t.podsTakingRoom()
	lowest := map[core.PoolID]int32{}
	for _, c := range t.candidates {
		g := c.group
		if g.Follow == nil || !g.Follow.NewNodes || !g.Follow.Nominate || g.Mode == Shadow || g.Lane != LaneNormal || g.Owner.NeverPack || !t.mayAskForNodes(c) || t.ignoresMarks(g.Pool) {
			continue
		}
		if !slices.ContainsFunc(c.accounts, func(a *accountState) bool { return a.supply.State != supply.Healthy && !a.ledger.Shares() }) {
			continue // behind a mirror it does not matter how many nodes pull an image
		}
		if g.Room.PerNode == 0 && !t.cluster.pools[g.Pool].Growth.Announced {
			continue // the pool is empty, and nothing shows that an autoscaler serves it
		}
		isRepair := func(other groupPods) bool { return other.group.Pool == g.Pool && other.group.Lane == LaneRepair }
		if _, begun := t.cluster.nodeRequests.marks[g.Pool]; !begun && slices.ContainsFunc(taking, isRepair) {
			continue // replacements have no gate, so they would spread over the new nodes, and use the quota that these were to have
		}
		if _, known := lowest[g.Pool]; !known {
			lowest[g.Pool] = t.cluster.lowestPriority(g.Pool)
		}
		// A gated pod cannot preempt.
		c.awaitsNodes = g.Priority <= lowest[g.Pool] && (g.Room.Coming > 0 || roomAfter(g, g.Room.Pods, taking) < 0)
		if c.awaitsNodes { // the DaemonSets of a node pull once, not for each pod; see requestNodes
			t.addDemand(c, -1)
			c.charges = slices.DeleteFunc(c.charges, func(charge charge) bool { return g.use(charge.ask.Image) == nil })
			t.addDemand(c, 1)
		}
	}
	if !slices.ContainsFunc(t.candidates, func(c *candidate) bool { return c.awaitsNodes }) {
		return
	}
	for n := range t.cluster.nodes.each(t.cluster.nodes.alive) {
		if until := n.openedAt.Add(settlesWithin); t.now.Before(until) && t.now.Sub(n.Created) < replacingFor {
			t.justOpened.Add(n.index)
			t.wakeAt(until)
		}
	}
	bill := newNodeBill()
	for _, c := range t.candidates {
		if c.awaitsNodes {
			bill.addNodes(t, c.group, c.podsWanted())
		}
	}
	for a, units := range bill.units {
		a.ofPods.Units += core.Units(units)
	}
}

func (t *turn) ignoresMarks(pool core.PoolID) bool {
	return slices.ContainsFunc(t.nodeRequests.ignored, func(r IgnoredRequest) bool { return r.Pool == pool })
}

// lowestPriority returns that of the pods on the nodes of a pool.
func (c *cluster) lowestPriority(pool core.PoolID) int32 {
	lowest := int32(math.MaxInt32)
	for _, g := range c.sortedGroups() {
		if g.Priority < lowest && !g.Pinned && g.occupiedNodes().CountUpTo(1, c.poolNodes(pool)) > 0 {
			lowest = g.Priority
		}
	}
	return lowest
}

// podsTakingRoom lists the pods without a node in pools that grow, with the held ones that may ask for nodes.
func (t *turn) podsTakingRoom() []groupPods {
	taking := t.unbound.pending.takingRoom(t.cluster)
	for _, c := range t.candidates {
		if t.mayAskForNodes(c) {
			taking = append(taking, groupPods{c.group, c.stillHeld})
		}
	}
	return taking
}

// mayAskForNodes reports whether pods of a candidate get new nodes: not while a person or a failing image stops them.
func (t *turn) mayAskForNodes(c *candidate) bool {
	g := c.group
	if g.Pinned || g.Whole || t.releasable(c) <= 0 || !t.cluster.addsNodes(g) {
		return false
	}
	paused := g.Paused || slices.ContainsFunc(c.accounts, func(a *accountState) bool { return a.account.Paused })
	return !paused && !t.outOfReach(c)
}

// askForNodes lets autoscalers see the held pods of pools that lack room, or nodes would come later than without Pace.
func (t *turn) askForNodes() {
	if t.unbound.pending.growing {
		taking := t.podsTakingRoom()
		bill := newNodeBill()
		bill.addHeldNodes(t)
		waiting := map[core.PoolID][]*candidate{}
		for _, c := range t.releaseOrder() {
			if c.awaitsNodes {
				waiting[c.group.Pool] = append(waiting[c.group.Pool], c)
			}
			switch {
			case !t.mayAskForNodes(c):
			case c.awaitsNodes && t.requestNodes(c, &bill):
			case c.awaitsNodes || roomAfter(c.group, c.group.Room.Pods, taking) < 0:
				t.release(c, min(t.mayGo(c), c.wave.pulls), core.Budget)
			}
		}
		t.nodeRequests.marks = map[core.PoolID]marks{}
		for pool, candidates := range waiting {
			t.nodeRequests.marks[pool] = t.keepMarks(pool, candidates)
		}
	}
	t.decision.IgnoredRequests = t.nodeRequests.ignored
}

// requestNodes marks the pods of a candidate whose pulls the quota will cover, because idle nodes cost money. It returns false if
// the autoscaler does not answer.
func (t *turn) requestNodes(c *candidate, bill *nodeBill) bool {
	g := c.group
	covered := 0
	for covered < t.mayGo(c) && bill.addPull(t, c) {
		pods := min(max(c.targets.plan.Share, 1), t.mayGo(c)-covered)
		bill.addNodes(t, g, pods)
		covered += pods
	}
	fitsNowhere := c.targets.chooseWarm() == nil && c.targets.chooseCold() == nil
	if covered < t.mayGo(c) {
		t.wakeAt(t.now.Add(time.Minute)) // the quota comes closer without an event
	}
	switch {
	case covered == 0 && c.reason == "" && bill.short != nil:
		c.hold(core.WaitingForBudget, bill.short.account.ID)
	case covered > 0 && fitsNowhere:
		if g.Room.Coming == 0 && t.justOpened.CountUpTo(1, t.cluster.poolNodes(g.Pool)) == 0 && !t.awaitAnswer(g) {
			return false
		}
		c.hold(core.WaitingForNode, g.firstAccount())
	}
	c.nodesFor = covered
	return true
}

// keepMarks lets marks outlast a dip of the quota, or the autoscaler would remove the empty nodes. The quota dips while nodes start,
// because running pulls are booked at their highest price.
//
// Example: 150 pods were marked, 10 are released now, and the quota seems to cover 50. Another 90 keep their mark.
func (t *turn) keepMarks(pool core.PoolID, waiting []*candidate) marks {
	kept := t.cluster.nodeRequests.marks[pool]
	covered := 0
	for _, c := range waiting {
		kept.pods -= c.granted
		covered += c.nodesFor
	}
	if covered >= kept.pods || t.now.Sub(kept.coveredAt) >= nodesAhead {
		return marks{pods: covered, coveredAt: t.now}
	}
	for _, c := range waiting {
		if t.mayAskForNodes(c) {
			more := max(0, min(min(kept.pods, c.group.Room.Pods)-covered, t.mayGo(c)-c.nodesFor))
			c.nodesFor += more
			covered += more
		}
	}
	return marks{pods: covered, coveredAt: kept.coveredAt}
}

// awaitAnswer reports whether a node may still be announced for the marked pods of a group.
func (t *turn) awaitAnswer(g *group) bool {
	since := cmp.Or(t.cluster.nodeRequests.unansweredSince[g.Pool], t.now)
	until := since.Add(ParkAfter)
	if t.cluster.pools[g.Pool].Growth.Announced && !t.mayJoinSoon(g.Pool) {
		until = since.Add(claimWithin)
	}
	if t.now.Before(until) {
		if t.nodeRequests.unansweredSince == nil {
			t.nodeRequests.unansweredSince = map[core.PoolID]time.Time{}
		}
		t.nodeRequests.unansweredSince[g.Pool] = since
		t.wakeAt(until)
		return true
	}
	if !t.ignoresMarks(g.Pool) {
		t.nodeRequests.ignored = append(t.nodeRequests.ignored, IgnoredRequest{Pool: g.Pool, Workload: g.Workload, Account: g.firstAccount(), Until: t.now.Add(ignoredFor)})
	}
	return false
}

// mayJoinSoon reports whether a node outside a pool has just registered. A startup taint, as Cilium sets one, may keep it out.
func (t *turn) mayJoinSoon(pool core.PoolID) bool {
	nodes := &t.cluster.nodes
	for n := range nodes.eachOf(nodes.alive, nodes.alive, t.cluster.poolNodes(pool)) {
		if t.now.Sub(n.Created) < time.Minute {
			t.wakeAt(n.Created.Add(time.Minute))
			return true
		}
	}
	return false
}

// nodeBill adds up the least that new nodes and their pods will cost.
//
// Example: 30 pods go in fives onto nodes for 15 that run 2 DaemonSets. That is 6 pulls for the pods and 4 for the nodes.
type nodeBill struct {
	units   map[*accountState]float64
	nodes   map[core.PoolID]float64 // how many the pods fill
	perNode map[core.PoolID][]Cost  // cache of what the DaemonSets of one node cost
	short   *accountState           // the last account that could not pay
}

func newNodeBill() nodeBill {
	return nodeBill{units: map[*accountState]float64{}, nodes: map[core.PoolID]float64{}, perNode: map[core.PoolID][]Cost{}}
}

func (b *nodeBill) add(t *turn, a *accountState, image core.Image, pulls int) {
	b.units[a] += float64(core.Units(pulls) * t.snapshot.prices.leastPrice(image, a.account))
}

// addHeldNodes adds the DaemonSets of nodes that are tainted, which no ledger counts yet.
func (b *nodeBill) addHeldNodes(t *turn) {
	for _, c := range t.candidates {
		if c.group.Pinned && !c.group.prePulls() {
			for _, charge := range c.charges {
				b.add(t, t.snapshot.of(charge.account), charge.ask.Image, min(charge.ask.Cold, c.stillHeld))
			}
		}
	}
}

// addPull adds the images of a candidate on one more node, and reports whether the quota covers that in time. Accounts of single
// egress groups are left out, because new nodes may use another.
func (b *nodeBill) addPull(t *turn, c *candidate) bool {
	for _, charge := range c.charges {
		if a := t.snapshot.of(charge.account); a.account.Egress == "" {
			b.add(t, a, charge.ask.Image, 1)
			if charge.ask.Price > 0 && !a.supply.Covers(a.used+core.Units(b.units[a]), t.leadTime(c.group, a)) {
				b.short = a
				return false
			}
		}
	}
	return true
}

// leadTime returns how long before their quota the pods of a group ask for nodes. DaemonSets that start ahead of it are throttled,
// which is worth it only if the window is so short that booting would take much of it.
func (t *turn) leadTime(g *group, a *accountState) time.Duration {
	growth := t.cluster.pools[g.Pool].Growth
	isCharged := func(u ImageUse) bool { return slices.Contains(t.cluster.accountsOfNewNode(growth, &u), a.account.ID) }
	if a.ledger.Window() >= 10*nodesAhead && slices.ContainsFunc(growth.Bundle, isCharged) {
		return 0
	}
	return nodesAhead
}

// addNodes adds the DaemonSets of the nodes that some pods need. The ledgers already count those of nodes that exist or are coming.
func (b *nodeBill) addNodes(t *turn, g *group, pods int) {
	if g.Room.PerNode == 0 {
		return
	}
	filled := float64(pods) / float64(g.Room.PerNode)
	b.nodes[g.Pool] += filled
	more := min(filled, b.nodes[g.Pool]-float64(g.Room.Pods)/float64(g.Room.PerNode))
	for _, cost := range b.costOfNode(t, g.Pool) {
		b.units[t.snapshot.named(cost.Account)] += float64(max(more, 0) * float64(cost.Units))
	}
}

func (b *nodeBill) costOfNode(t *turn, pool core.PoolID) []Cost {
	costs, known := b.perNode[pool]
	if !known {
		growth := t.cluster.pools[pool].Growth
		for i := range growth.Bundle {
			for _, id := range t.cluster.accountsOfNewNode(growth, &growth.Bundle[i]) {
				costs = addCost(costs, Cost{Account: id, Units: t.snapshot.prices.leastPrice(growth.Bundle[i].Image, t.cluster.accounts[id])})
			}
		}
		b.perNode[pool] = costs
	}
	return costs
}
