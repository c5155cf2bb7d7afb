package engine

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/scaleup"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/quota"
)

// This file describes pools to package scaleup, and marks or releases their pods as its state says.

// settlesWithin is how long a new node is left to the scheduler, for its DaemonSets and for older pods that have no gate.
const settlesWithin = 1500 * time.Millisecond

// findGrowth finds the candidates that may wait for new nodes behind their gate.
func (cy *cycle) findGrowth() {
	if !cy.unbound.pending.growing {
		return
	}
	taking := cy.unbound.pending.takingCapacity()
	for i := range taking { // a pod that the scheduler could not place takes none of the capacity that is open
		taking[i].pods = max(0, taking[i].pods-len(taking[i].group.unschedulable))
	}
	taking = sumByKind(append(taking, cy.heldPodsTakingCapacity()...))
	for _, c := range cy.candidates {
		g := c.group
		if !cy.mayGuard(c) {
			continue
		}
		c.lacksCapacity = cy.lacksOpenCapacity(g, taking)
		if !c.lacksCapacity && !cy.cluster.scaleUpOf(g.Pool).AwaitsNodes() { // the last nodes are filled like the first
			continue
		}
		cy.addDemand(c, -1)
		c.scaleUp = cy.growingPool(g.Pool)
		c.small = cy.isSmall(c)
		// The DaemonSets of a node pull once, not for each pod; see nodeBill.
		c.charges = slices.DeleteFunc(c.charges, func(charge charge) bool { return g.use(charge.ask.Image) == nil })
		cy.addDemand(c, 1)
	}
	if len(cy.growing) == 0 {
		return
	}
	for n := range cy.cluster.nodes.each(cy.cluster.nodes.alive) {
		if until := n.openedAt.Add(settlesWithin); cy.now.Before(until) && cy.now.Sub(n.Created) < replacingFor {
			cy.justOpened.Add(n.index)
			cy.wakeAt(until)
		}
	}
	bill := newNodeBill()
	for _, c := range cy.candidates {
		if c.awaitsNodes() {
			bill.addNodes(cy, c.group, c.podsWanted())
			bill.addSplits(cy, c)
			c.scaleUp.seen.Coming = c.scaleUp.seen.Coming || cy.cluster.nodesComing(c.group) || cy.hasJustOpened(c.group.Pool)
		}
	}
	for a, units := range bill.units {
		a.ofPods.Units += core.Units(units)
		a.onNewNodes += core.Units(units)
	}
}

// mayGuard reports whether the pods of a candidate can wait for nodes behind their gate, and whether that may save pulls.
func (cy *cycle) mayGuard(c *candidate) bool {
	g := c.group
	last := cy.cluster.scaleUpOf(g.Pool)
	if !cy.mayAskForNodes(c) || cy.cluster.whyUnguarded(g) != "" || last.IsPaused(cy.now) {
		return false
	}
	// Replacements have no gate. Many of them would fill the new nodes, and use the quota that these pods would share without Pace.
	if last.Waiting == 0 && cy.unbound.pending.replacementsFillANode(g) {
		return false
	}
	return slices.ContainsFunc(c.accounts, (*accountState).limitsNewNodes)
}

// lacksOpenCapacity reports whether some of the pods that compete with a group need a new node.
func (cy *cycle) lacksOpenCapacity(g *group, taking []groupPods) bool {
	if g.Follow.ZoneSkew > 0 {
		withCapacity := cy.snapshot.zonesWithCapacity(g, nil)
		if slices.ContainsFunc(cy.cluster.zonesOf(g.Pool), func(zone int) bool { return !withCapacity.Has(zone) }) {
			return true
		}
	}
	return cy.unbound.pending.placesTaken(g, taking, nil) > g.Capacity.Pods-g.Capacity.Coming
}

// hasOpenCapacity reports whether the scheduler would find a node for one more pod of a candidate.
func (cy *cycle) hasOpenCapacity(c *candidate) bool {
	g := c.group
	return cy.unbound.pending.placesTaken(g, cy.unbound.pending.takingCapacity(), nil) < g.Capacity.Pods-g.Capacity.Coming
}

func (cy *cycle) hasJustOpened(pool core.PoolID) bool {
	return cy.justOpened.CountUpTo(1, cy.cluster.poolNodes(pool)) > 0
}

// heldPodsTakingCapacity lists the held pods that may ask for nodes.
func (cy *cycle) heldPodsTakingCapacity() (taking []groupPods) {
	for _, c := range cy.candidates {
		if cy.mayAskForNodes(c) {
			taking = append(taking, groupPods{c.group, c.stillHeld})
		}
	}
	return taking
}

// mayAskForNodes reports whether pods of a candidate get new nodes: not while a person or a failing image stops them.
func (cy *cycle) mayAskForNodes(c *candidate) bool {
	g := c.group
	if g.Pinned || g.Whole || cy.releasable(c) <= 0 || !cy.cluster.addsNodes(g) {
		return false
	}
	paused := g.Paused || slices.ContainsFunc(c.accounts, func(a *accountState) bool { return a.account.Paused })
	return !paused && !cy.outOfReach(c)
}

// askForNodes lets autoscalers see the held pods of pools that lack capacity, or nodes would come later than without Pace.
func (cy *cycle) askForNodes() {
	if cy.unbound.pending.growing {
		taking := sumByKind(append(cy.unbound.pending.takingCapacity(), cy.heldPodsTakingCapacity()...))
		bill := newNodeBill()
		bill.addHeldNodes(cy)
		line := cy.releaseOrder()
		cy.requestFirstNodes(line, &bill)
		for _, c := range markedFirst(line) {
			if c.awaitsNodes() {
				c.scaleUp.waiting = append(c.scaleUp.waiting, c)
			}
			switch g := c.group; {
			case !cy.mayAskForNodes(c):
			case c.awaitsNodes():
				cy.requestNodes(c, &bill)
			case cy.awaitsFirstProbe(c):
			case cy.unbound.pending.placesTaken(g, taking, nil) > g.Capacity.Pods:
				cy.release(c, min(cy.mayStart(c), c.wave.pulls), core.Budget)
			}
		}
	}
	for _, last := range cy.cluster.scaleUps {
		cy.growingPool(last.Pool)
	}
	passed := cy.findUnguarded()
	for _, id := range slices.Sorted(maps.Keys(cy.growing)) {
		cy.advanceScaleUp(id, passed[id])
	}
}

// awaitsFirstProbe reports whether the pods of a candidate could be guarded, but no probe has told yet whether they need it. That is
// how a cluster begins that has never pulled from their registry.
func (cy *cycle) awaitsFirstProbe(c *candidate) bool {
	unread := func(a *accountState) bool { return a.ledger.Grade(cy.now) == quota.GradeNone && !a.ledger.Shares() }
	return slices.ContainsFunc(c.accounts, unread) && cy.cluster.whyUnguarded(c.group) == ""
}

// requestFirstNodes puts the first pod of a service without any on the bill before the pods of others. Each namespace gets that for one
// service at a time, so that none takes more than its share.
func (cy *cycle) requestFirstNodes(line []*candidate, bill *nodeBill) {
	served := map[string]bool{}
	for _, c := range line {
		if c.awaitsFirstPod() && c.awaitsNodes() && !served[c.group.Namespace] && cy.mayAskForNodes(c) {
			served[c.group.Namespace] = true
			cy.coverPods(c, bill, 1)
		}
	}
}

// markedFirst sorts the candidates whose nodes were requested before the others. A newcomer that took over their quota would ask for
// other nodes, and the DaemonSets of both would use it up. A small one does so all the same, as it would otherwise wait for all of them.
func markedFirst(line []*candidate) []*candidate {
	return slices.SortedStableFunc(slices.Values(line), func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(b.group.expedited, a.group.expedited), core.TrueFirst(a.group.marked > 0 || a.small, b.group.marked > 0 || b.small))
	})
}

// requestNodes marks the pods of a candidate whose pulls the quota will cover, because idle nodes cost money.
func (cy *cycle) requestNodes(c *candidate, bill *nodeBill) {
	g := c.group
	if c.pullsKept > 0 {
		bill.addPods(cy, c, 0, c.pullsKept)
	}
	cy.coverPods(c, bill, cy.mayStart(c))
	switch {
	case c.nodesFor+c.placesKept == 0 && c.reason == "" && bill.short != nil:
		c.hold(core.WaitingForBudget, bill.short.account.ID)
	case c.nodesFor > 0 && cy.fitsNowhere(c):
		c.scaleUp.seen.NeedsNode = true
		c.hold(core.WaitingForNode, g.firstAccount())
	case c.placesKept > 0, c.nodesFor > 0 && c.reason == "" && c.expectsNodes():
		c.hold(core.WaitingForNode, g.firstAccount())
	}
	if c.placesKept > 0 { // they stay marked, or the autoscaler would count their places for other pods
		c.nodesFor += c.placesKept
		c.scaleUp.seen.Coming = true
	}
}

// coverPods puts pods of a candidate on the bill while the quota covers them, until at least that many are. Pods that share a pull go
// together.
func (cy *cycle) coverPods(c *candidate, bill *nodeBill, enough int) {
	podsPerPull := 1
	nodesAtOnce := 1
	if c.targets != nil {
		podsPerPull = max(c.targets.plan.Share, 1)
		if c.targets.plan.ZoneSkew > 0 { // no zone can get ahead of the others, so each full one needs its node
			nodesAtOnce = max(cy.zonesLackingCapacity(c.group), 1)
		}
	}
	for lackNodes := cy.mayStart(c) - c.toPreempt; c.nodesFor < min(lackNodes, enough); {
		pods := min(nodesAtOnce*podsPerPull, lackNodes-c.nodesFor)
		if !bill.addPods(cy, c, pods, min(nodesAtOnce, pods)) {
			break
		}
		c.nodesFor += pods
	}
}

func (cy *cycle) fitsNowhere(c *candidate) bool {
	if c.targets == nil {
		return !cy.hasOpenCapacity(c)
	}
	keepsZonesEven := c.targets.plan.KeepsZonesEven
	return c.targets.chooseWarm(keepsZonesEven) == nil && c.targets.chooseCold(keepsZonesEven) == nil
}

// advanceScaleUp takes the scale-up of a pool to its next state, and writes it into the decision. passed are the pods that have
// asked for nodes without the guard since the last one.
func (cy *cycle) advanceScaleUp(id core.PoolID, passed []UnguardedPods) {
	pool := cy.growing[id]
	pool.record.Pool = id
	cy.observePool(pool)
	next := scaleup.Next(pool.record, pool.seen)
	if next.State == "" {
		return
	}
	for _, pods := range passed {
		next = next.WithUnguarded(pods)
	}
	if next.ReleasesMarked() {
		for _, c := range pool.waiting {
			next.Waiting -= cy.releaseMarked(c)
		}
		next.Marked = 0
		cy.decision.IgnoredRequests = append(cy.decision.IgnoredRequests,
			IgnoredRequest{Pool: id, Workload: next.Workload, Account: next.Account, Until: next.Deadline})
	} else {
		next.Marked, next.CoveredAt = cy.keepMarks(pool)
	}
	if pool.seen.Waiting > 0 {
		cy.wakeAt(next.Deadline)
	}
	cy.expireAt(next.Deadline)
	if next.Marked > 0 || next.ReleasesMarked() { // see keepMarks
		cy.expireAt(cy.now)
	}
	cy.decision.ScaleUps = append(cy.decision.ScaleUps, next)
}

// releaseMarked releases the pods of a candidate that ask for nodes, and returns how many. These include the ones that the last cycle
// had no time to write, although the quota may no longer cover them.
//
// Example: 20 units cover 40 pods that share their pulls. A cycle releases 16, which are booked at a pull each, because the
// scheduler now chooses their nodes. The other 24 would lose their mark, and ask for no node until that booking ends.
func (cy *cycle) releaseMarked(c *candidate) int {
	last := cy.cluster.markedReleases[c.group.ID]
	unwritten := min(last.released, c.stillHeld-last.kept, cy.mayStart(c))
	marked := max(c.nodesFor, unwritten)
	pods := max(0, min(marked, c.wave.pulls))
	cy.release(c, pods, core.Budget)
	c.nodesFor = 0
	if cy.markedReleases == nil {
		cy.markedReleases = map[core.GroupID]markedRelease{}
	}
	cy.markedReleases[c.group.ID] = markedRelease{released: pods, kept: c.stillHeld}
	return pods
}

// observePool completes what the cycle has seen of a pool.
func (cy *cycle) observePool(pool *growingPool) {
	id := pool.record.Pool
	seen := &pool.seen
	seen.Now = cy.now
	seen.LastJoined = quota.NoLaterThan(cy.cluster.lastJoined(id), cy.now)
	seen.AnswerWithin = cy.answerWithin(id)
	for _, c := range slices.Backward(pool.waiting) {
		if !cy.mayAskForNodes(c) {
			continue
		}
		g := c.group
		seen.Waiting += cy.releasable(c)
		if g.firstHoldEnd != stamp.None {
			seen.HoldEnds = quota.Earlier(seen.HoldEnds, g.firstHoldEnd.Time())
		}
		pool.record.Workload = g.Workload
		if i := slices.IndexFunc(c.accounts, (*accountState).limitsNewNodes); i >= 0 {
			pool.record.Account = c.accounts[i].account.ID
		}
	}
	if known := cy.cluster.pools[id]; known != nil {
		pool.record.Name = cmp.Or(known.Name, pool.record.Name)
	}
}

// answerWithin returns how soon a request for nodes of a pool shows. If the autoscaler does not tell, that is when a node registers.
func (cy *cycle) answerWithin(id core.PoolID) time.Duration {
	switch pool := cy.cluster.pools[id]; {
	case pool == nil || pool.Growth == nil:
	case pool.Growth.Announced:
		return scaleup.ClaimWithin
	case pool.Growth.Counted:
		return scaleup.StatusWithin
	}
	return ParkAfter
}

// keepMarks lets marks outlast a dip of the quota, or the autoscaler would remove the empty nodes. The quota dips while nodes start,
// because running pulls are booked at their highest price. It returns how many pods are marked, and when the quota last covered them.
//
// Example: 150 pods were marked, 10 are released now, and the quota seems to cover 50. Another 90 keep their mark.
func (cy *cycle) keepMarks(pool *growingPool) (marked int, coveredAt time.Time) {
	kept := pool.record.Marked
	for _, c := range pool.waiting {
		kept -= c.granted
		marked += c.nodesFor
	}
	if marked >= kept || cy.now.Sub(pool.record.CoveredAt) >= longestBoot {
		return marked, cy.now
	}
	for _, c := range pool.waiting {
		if cy.mayAskForNodes(c) {
			capacity := c.group.Capacity.Pods + cy.cluster.pools[c.group.Pool].Growth.Requested*c.group.podsPerNewNode()
			more := max(0, min(min(kept, capacity)-marked, cy.mayStart(c)+c.placesKept-c.nodesFor))
			c.nodesFor += more
			marked += more
		}
	}
	return marked, pool.record.CoveredAt
}
