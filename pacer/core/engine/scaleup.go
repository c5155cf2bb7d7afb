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
func (t *turn) findGrowth() {
	if !t.unbound.pending.growing {
		return
	}
	taking := t.unbound.pending.takingRoom()
	for i := range taking { // a pod that the scheduler could not place takes none of the room that is open
		taking[i].pods = max(0, taking[i].pods-len(taking[i].group.unschedulable))
	}
	taking = sumByKind(append(taking, t.heldPodsTakingRoom()...))
	for _, c := range t.candidates {
		g := c.group
		if !t.mayGuard(c) {
			continue
		}
		c.lacksRoom = t.lacksOpenRoom(g, taking)
		if !c.lacksRoom && !t.cluster.scaleUpOf(g.Pool).AwaitsNodes() { // the last nodes are filled like the first
			continue
		}
		t.addDemand(c, -1)
		c.scaleUp = t.growingPool(g.Pool)
		c.small = t.isSmall(c)
		// The DaemonSets of a node pull once, not for each pod; see nodeBill.
		c.charges = slices.DeleteFunc(c.charges, func(charge charge) bool { return g.use(charge.ask.Image) == nil })
		t.addDemand(c, 1)
	}
	if len(t.growing) == 0 {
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
		if c.awaitsNodes() {
			bill.addNodes(t, c.group, c.podsWanted())
			bill.addSplits(t, c)
			c.scaleUp.seen.Coming = c.scaleUp.seen.Coming || t.cluster.nodesComing(c.group) || t.hasJustOpened(c.group.Pool)
		}
	}
	for a, units := range bill.units {
		a.ofPods.Units += core.Units(units)
		a.onNewNodes += core.Units(units)
	}
}

// mayGuard reports whether the pods of a candidate can wait for nodes behind their gate, and whether that may save pulls.
func (t *turn) mayGuard(c *candidate) bool {
	g := c.group
	last := t.cluster.scaleUpOf(g.Pool)
	if !t.mayAskForNodes(c) || t.cluster.whyUnguarded(g) != "" || last.IsPaused(t.now) {
		return false
	}
	// Replacements have no gate. Many of them would fill the new nodes, and use the quota that these pods would share without Pace.
	if last.Waiting == 0 && t.unbound.pending.replacementsFillANode(g) {
		return false
	}
	return slices.ContainsFunc(c.accounts, (*accountState).limitsNewNodes)
}

// lacksOpenRoom reports whether some of the pods that compete with a group need a new node.
func (t *turn) lacksOpenRoom(g *group, taking []groupPods) bool {
	if g.Follow.ZoneSkew > 0 {
		withRoom := t.snapshot.zonesWithRoom(g, nil)
		if slices.ContainsFunc(t.cluster.zonesOf(g.Pool), func(zone int) bool { return !withRoom.Has(zone) }) {
			return true
		}
	}
	return t.unbound.pending.placesTaken(g, taking, nil) > g.Room.Pods-g.Room.Coming
}

// hasOpenRoom reports whether the scheduler would find a node for one more pod of a candidate.
func (t *turn) hasOpenRoom(c *candidate) bool {
	g := c.group
	return t.unbound.pending.placesTaken(g, t.unbound.pending.takingRoom(), nil) < g.Room.Pods-g.Room.Coming
}

func (t *turn) hasJustOpened(pool core.PoolID) bool {
	return t.justOpened.CountUpTo(1, t.cluster.poolNodes(pool)) > 0
}

// heldPodsTakingRoom lists the held pods that may ask for nodes.
func (t *turn) heldPodsTakingRoom() (taking []groupPods) {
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
		taking := sumByKind(append(t.unbound.pending.takingRoom(), t.heldPodsTakingRoom()...))
		bill := newNodeBill()
		bill.addHeldNodes(t)
		line := t.releaseOrder()
		t.requestFirstNodes(line, &bill)
		for _, c := range markedFirst(line) {
			if c.awaitsNodes() {
				c.scaleUp.waiting = append(c.scaleUp.waiting, c)
			}
			switch g := c.group; {
			case !t.mayAskForNodes(c):
			case c.awaitsNodes():
				t.requestNodes(c, &bill)
			case t.awaitsFirstProbe(c):
			case t.unbound.pending.placesTaken(g, taking, nil) > g.Room.Pods:
				t.release(c, min(t.mayGo(c), c.wave.pulls), core.Budget)
			}
		}
	}
	for _, last := range t.cluster.scaleUps {
		t.growingPool(last.Pool)
	}
	passed := t.findUnguarded()
	for _, id := range slices.Sorted(maps.Keys(t.growing)) {
		t.advanceScaleUp(id, passed[id])
	}
}

// awaitsFirstProbe reports whether the pods of a candidate could be guarded, but no probe has told yet whether they need it. That is
// how a cluster begins that has never pulled from their registry.
func (t *turn) awaitsFirstProbe(c *candidate) bool {
	unread := func(a *accountState) bool { return a.ledger.Grade(t.now) == quota.GradeNone && !a.ledger.Shares() }
	return slices.ContainsFunc(c.accounts, unread) && t.cluster.whyUnguarded(c.group) == ""
}

// requestFirstNodes puts the first pod of a service without any on the bill before the pods of others. Each namespace gets that for one
// service at a time, so that none takes more than its share.
func (t *turn) requestFirstNodes(line []*candidate, bill *nodeBill) {
	served := map[string]bool{}
	for _, c := range line {
		if c.awaitsFirstPod() && c.awaitsNodes() && !served[c.group.Namespace] && t.mayAskForNodes(c) {
			served[c.group.Namespace] = true
			t.coverPods(c, bill, 1)
		}
	}
}

// markedFirst sorts the candidates whose nodes were requested before the others. A newcomer that took over their quota would ask for
// other nodes, and the DaemonSets of both would use it up. A small one does so all the same, as it would otherwise wait for all of them.
func markedFirst(line []*candidate) []*candidate {
	return slices.SortedStableFunc(slices.Values(line), func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(b.group.goFirst, a.group.goFirst), core.TrueFirst(a.group.marked > 0 || a.small, b.group.marked > 0 || b.small))
	})
}

// requestNodes marks the pods of a candidate whose pulls the quota will cover, because idle nodes cost money.
func (t *turn) requestNodes(c *candidate, bill *nodeBill) {
	g := c.group
	if c.pullsKept > 0 {
		bill.addPods(t, c, 0, c.pullsKept)
	}
	t.coverPods(c, bill, t.mayGo(c))
	switch {
	case c.nodesFor+c.placesKept == 0 && c.reason == "" && bill.short != nil:
		c.hold(core.WaitingForBudget, bill.short.account.ID)
	case c.nodesFor > 0 && t.fitsNowhere(c):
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
func (t *turn) coverPods(c *candidate, bill *nodeBill, enough int) {
	podsPerPull := 1
	nodesAtOnce := 1
	if c.targets != nil {
		podsPerPull = max(c.targets.plan.Share, 1)
		if c.targets.plan.ZoneSkew > 0 { // no zone can get ahead of the others, so each full one needs its node
			nodesAtOnce = max(t.zonesLackingRoom(c.group), 1)
		}
	}
	for lackNodes := t.mayGo(c) - c.toPreempt; c.nodesFor < min(lackNodes, enough); {
		pods := min(nodesAtOnce*podsPerPull, lackNodes-c.nodesFor)
		if !bill.addPods(t, c, pods, min(nodesAtOnce, pods)) {
			break
		}
		c.nodesFor += pods
	}
}

func (t *turn) fitsNowhere(c *candidate) bool {
	if c.targets == nil {
		return !t.hasOpenRoom(c)
	}
	keepsZonesEven := c.targets.plan.KeepsZonesEven
	return c.targets.chooseWarm(keepsZonesEven) == nil && c.targets.chooseCold(keepsZonesEven) == nil
}

// advanceScaleUp takes the scale-up of a pool to its next state, and writes it into the decision. passed are the pods that have
// asked for nodes without the guard since the last one.
func (t *turn) advanceScaleUp(id core.PoolID, passed []UnguardedPods) {
	pool := t.growing[id]
	pool.record.Pool = id
	t.observePool(pool)
	next := scaleup.Next(pool.record, pool.seen)
	if next.State == "" {
		return
	}
	for _, pods := range passed {
		next = next.WithUnguarded(pods)
	}
	if next.ReleasesMarked() {
		for _, c := range pool.waiting {
			next.Waiting -= t.releaseMarked(c)
		}
		next.Marked = 0
		t.decision.IgnoredRequests = append(t.decision.IgnoredRequests,
			IgnoredRequest{Pool: id, Workload: next.Workload, Account: next.Account, Until: next.Deadline})
	} else {
		next.Marked, next.CoveredAt = t.keepMarks(pool)
	}
	if pool.seen.Waiting > 0 {
		t.wakeAt(next.Deadline)
	}
	t.expireAt(next.Deadline)
	if next.Marked > 0 || next.ReleasesMarked() { // see keepMarks
		t.expireAt(t.now)
	}
	t.decision.ScaleUps = append(t.decision.ScaleUps, next)
}

// releaseMarked releases the pods of a candidate that ask for nodes, and returns how many. These include the ones that the last turn
// had no time to write, although the quota may no longer cover them.
//
// Example: 20 units cover 40 pods that share their pulls. A turn releases 16, which are booked at a pull each, because the
// scheduler now chooses their nodes. The other 24 would lose their mark, and ask for no node until that booking ends.
func (t *turn) releaseMarked(c *candidate) int {
	last := t.cluster.markedReleases[c.group.ID]
	unwritten := min(last.released, c.stillHeld-last.kept, t.mayGo(c))
	marked := max(c.nodesFor, unwritten)
	pods := max(0, min(marked, c.wave.pulls))
	t.release(c, pods, core.Budget)
	c.nodesFor = 0
	if t.markedReleases == nil {
		t.markedReleases = map[core.GroupID]markedRelease{}
	}
	t.markedReleases[c.group.ID] = markedRelease{released: pods, kept: c.stillHeld}
	return pods
}

// observePool completes what the turn has seen of a pool.
func (t *turn) observePool(pool *growingPool) {
	id := pool.record.Pool
	seen := &pool.seen
	seen.Now = t.now
	seen.LastJoined = quota.NoLaterThan(t.cluster.lastJoined(id), t.now)
	seen.AnswerWithin = t.answerWithin(id)
	for _, c := range slices.Backward(pool.waiting) {
		if !t.mayAskForNodes(c) {
			continue
		}
		g := c.group
		seen.Waiting += t.releasable(c)
		if g.firstHoldEnd != stamp.None {
			seen.HoldEnds = quota.Earlier(seen.HoldEnds, g.firstHoldEnd.Time())
		}
		pool.record.Workload = g.Workload
		if i := slices.IndexFunc(c.accounts, (*accountState).limitsNewNodes); i >= 0 {
			pool.record.Account = c.accounts[i].account.ID
		}
	}
	if known := t.cluster.pools[id]; known != nil {
		pool.record.Name = cmp.Or(known.Name, pool.record.Name)
	}
}

// answerWithin returns how soon a request for nodes of a pool shows. If the autoscaler does not tell, that is when a node registers.
func (t *turn) answerWithin(id core.PoolID) time.Duration {
	switch pool := t.cluster.pools[id]; {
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
func (t *turn) keepMarks(pool *growingPool) (marked int, coveredAt time.Time) {
	kept := pool.record.Marked
	for _, c := range pool.waiting {
		kept -= c.granted
		marked += c.nodesFor
	}
	if marked >= kept || t.now.Sub(pool.record.CoveredAt) >= longestBoot {
		return marked, t.now
	}
	for _, c := range pool.waiting {
		if t.mayAskForNodes(c) {
			room := c.group.Room.Pods + t.cluster.pools[c.group.Pool].Growth.Requested*c.group.podsPerNewNode()
			more := max(0, min(min(kept, room)-marked, t.mayGo(c)+c.placesKept-c.nodesFor))
			c.nodesFor += more
			marked += more
		}
	}
	return marked, pool.record.CoveredAt
}
