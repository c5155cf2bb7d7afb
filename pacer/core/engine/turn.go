package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// turn is everything that one decision works on: a snapshot of the engine, the groups that wait, and the decision as it is
// written. Nothing in it is shared with the engine or with another turn.
type turn struct {
	now      time.Time
	cluster  *cluster // only read
	snapshot snapshot
	unbound  estimate

	candidates []*candidate // the groups with held pods that may be served, sorted by id
	ordered    []*candidate // the same, as releaseOrder sorted them last
	backlog    []backlogged // the groups with held pods that are too far behind to be served, by rank
	fair       plan.Fair    // how much each namespace got, this turn included

	triedRevisions map[*revision]bool // the paused revisions of which this turn released one pod
	rescued        map[*revision]int  // how many successors of moved pods this turn placed
	firstPulls     map[core.Image]*firstPulls
	neededNodes    bitset.Set // the nodes of pools where pods find no capacity
	firstNodesOnly bool       // each workload gets the nodes that it needs now, before any spreads over more

	evictedFrom []string // the workload of each eviction in the decision
	rules       evictionRules
	stallSearch stallSearch

	growing    map[core.PoolID]*growingPool // the pools in a scale-up
	justOpened bitset.Set                   // new nodes whose room pods will get in a moment; see settlesWithin
	unguarded  []*pod                       // the pods that this turn has counted as unguarded

	markedReleases map[core.GroupID]markedRelease // see releaseMarked

	decision  Decision
	dueAt     time.Time // see wakeAt; zero: never
	expiresAt time.Time // see expireAt; zero: never
}

// firstPulls is how far an image is that nodes will serve each other.
type firstPulls struct {
	nodes int        // how many pull it or will, and were not refused
	since stamp.Time // when the first of them began
}

// begin makes t a new turn. It reuses the memory of the turn that t was: a simulation takes millions of them.
func (t *turn) begin(c *cluster, b *breakers, now time.Time) {
	*t = turn{
		now:        now,
		cluster:    c,
		snapshot:   t.snapshot,
		unbound:    t.unbound,
		candidates: t.candidates[:0],
		ordered:    t.ordered[:0],
		backlog:    t.backlog[:0],
	}
	t.unbound.update(c, now)
	t.snapshot.take(c, b, now, &t.unbound)
}

// addCandidate adds a group with held pods. Call it in the order of the groups' ids.
func (t *turn) addCandidate(g *group) *candidate {
	index := len(t.candidates)
	t.candidates = slices.Grow(t.candidates, 1)[:index+1]
	if t.candidates[index] == nil {
		t.candidates[index] = &candidate{}
	}
	c := t.candidates[index]
	released, ungated := t.cluster.unbound(g, t.now)
	*c = candidate{
		group:        g,
		index:        index,
		charges:      t.snapshot.prices.appendCharges(c.charges[:0], g, &t.unbound.pending),
		unboundPods:  released + ungated - g.inboundPods(),
		stillHeld:    len(g.held.pods),
		lacksPod:     g.lacksPod(),
		accounts:     c.accounts[:0],
		releases:     c.releases[:0],
		costs:        c.costs[:0],
		targetMemory: c.targetMemory,
	}
	for i := range c.charges {
		a := t.snapshot.of(c.charges[i].account)
		if (c.charges[i].ask.Pulls() || c.charges[i].start.counts()) && !slices.Contains(c.accounts, a) {
			c.accounts = append(c.accounts, a)
		}
	}
	if g.Pinned {
		c.heldNodes = heldNodesOf(g)
		return c
	}
	throttled, accounts := t.snapshot.throttledNodes(g)
	c.throttledNodes = throttled
	for _, a := range accounts {
		a.awaited = true
	}
	return c
}

// candidateOf returns the candidate of a group, or nil if it had no held pods when the turn began, or is in the backlog.
func (t *turn) candidateOf(id core.GroupID) *candidate {
	i, found := slices.BinarySearchFunc(t.candidates, id, func(c *candidate, id core.GroupID) int { return cmp.Compare(c.group.ID, id) })
	if !found {
		return nil
	}
	return t.candidates[i]
}

// growingPool returns the scale-up of a pool in this turn, and adds it if need be.
func (t *turn) growingPool(id core.PoolID) *growingPool {
	if t.growing == nil {
		t.growing = map[core.PoolID]*growingPool{}
	}
	if t.growing[id] == nil {
		t.growing[id] = &growingPool{record: t.cluster.scaleUpOf(id)}
	}
	return t.growing[id]
}

// findTargets gives a candidate its targets for that many pods.
func (t *turn) findTargets(c *candidate, pods int) {
	if c.targetMemory == nil {
		c.targetMemory = &targets{}
	}
	c.targets = c.targetMemory
	c.packing = t.cluster.packingOf(c.group)
	throttled := c.throttledNodes
	if len(throttled) > 0 && t.cluster.coversPool(c.group, throttled) {
		throttled = nil // the plan is for when the quota is back
	}
	if c.awaitsNodes() && len(t.justOpened) > 0 {
		throttled = slices.Clone(throttled)
		throttled.AddAll(t.justOpened)
	}
	c.targets.find(&t.snapshot, c.group, pods, throttled)
	if c.awaitsNodes() {
		c.targets.expectNodes(min(c.packing.MinNodes, placement.FewestNodes))
	}
}

// releasable returns how many pods may be released at all. Pods with another owner's gate may not, and none may right after
// the API server refused a release.
func (t *turn) releasable(c *candidate) int {
	if c.awaitsReading || t.now.Before(c.group.refusedUntil) {
		return 0
	}
	return c.stillHeld - c.group.foreignGated
}

// mayGo is releasable within the wave, without the pods that have a place already.
func (t *turn) mayGo(c *candidate) int {
	return min(t.releasable(c), c.wave.places-c.granted) - c.placesKept
}

// addDemand adds the cost of a candidate to the demand of its accounts, or takes it off again if times is -1.
func (t *turn) addDemand(c *candidate, times core.Units) {
	for i := range c.charges {
		charge := &c.charges[i]
		a := t.snapshot.of(charge.account)
		units := times * c.need(charge, c.podsWanted())
		a.demand.Held += units
		if !c.group.prePulls() {
			a.ofPods.Units += units
			a.ofPods.Pulls += int(units / max(charge.ask.Price, 1))
			if charge.start.counts() && charge.start.use.always {
				starts := c.podsWanted() + charge.start.repeatsOf(c.podsWanted())
				a.ofStarts += times * core.Units(starts) * charge.start.price
			}
		}
		switch before := c.podsAnywhere(); {
		case c.awaitsNodes():
			a.onNewNodes += units
		case c.targets == nil:
			a.onNewNodes += times * (charge.ask.OnNewNodes(before+c.podsWanted()) - charge.ask.OnNewNodes(before))
		}
	}
}

// classIdle is the class of new nodes that no pod needs yet. It comes last: their pulls start no pod sooner.
const classIdle = core.ClassCI + 1

// unitClass returns the class in which a candidate gets its units.
func (t *turn) unitClass(c *candidate) core.Class {
	g := c.group
	switch {
	case len(c.firstInLine) > 0:
		return core.ClassNodeCritical
	case g.Pinned && !g.PullsFirst && !slices.ContainsFunc(g.held.pods, t.onNeededNode):
		return classIdle
	case g.Lane == LaneRollback:
		return min(g.Class, core.ClassRollback)
	}
	return g.Class
}

// onNeededNode reports whether pods wait for capacity in the pool of a held node.
func (t *turn) onNeededNode(p *pod) bool {
	n := p.node.Get()
	return n != nil && t.neededNodes.Has(n.index)
}

// eachPullOf tells how many pulls n more pods of a candidate may begin on which account. An account may come several times.
func (t *turn) eachPullOf(c *candidate, n int, do func(a *accountState, pulls int)) {
	if c.hasNextNodes() {
		for _, next := range c.nextPulls {
			do(t.snapshot.named(next.Account), 1)
		}
		return
	}
	for i := range c.charges {
		if pulls := c.charges[i].pullsFor(c.podsAnywhere(), n); pulls > 0 {
			do(t.snapshot.of(c.charges[i].account), pulls)
		}
	}
}

// release writes into the decision that n pods of a candidate start, and what they may cost. It asks no constraint.
func (t *turn) release(c *candidate, n int, reason core.Reason) {
	if n <= 0 {
		return
	}
	index := t.releaseIndex(c, reason)
	r := &t.decision.Releases[index]
	for _, cost := range c.costOf(n) {
		t.snapshot.named(cost.Account).used += cost.Units
		r.Cost = addCost(r.Cost, cost)
	}
	t.eachPullOf(c, n, func(a *accountState, pulls int) { a.pullsToStart += pulls })
	for i := range c.charges {
		if charge := &c.charges[i]; charge.start.measured {
			t.snapshot.of(charge.account).startsToCome += c.startsOf(charge, n)
		}
	}
	r.Count += n
	if named := min(n, len(c.firstInLine)); named > 0 {
		if !c.group.Pinned {
			r.Pods = append(r.Pods, ids(c.firstInLine[:named])...)
		}
		c.firstInLine = c.firstInLine[named:]
	}
	t.unbound.pending.add(c.group, n)
	c.granted += n
	c.stillHeld -= n
	switch {
	case c.next != nil:
		if c.releaseTo == nil {
			c.releaseTo = map[int]int{}
		}
		c.releaseTo[c.next.Index] = index
		c.placed++
		c.targets.take(c.next)
		r.Unpacked = c.unpacked
		r.Concentrates = r.Concentrates || (!c.unpacked && c.packing.Concentrates(c.next.Pods))
	case c.group.Pinned:
		r.Pods = append(r.Pods, ids(c.heldNodes.next)...)
		c.heldNodes.removeNext()
	}
}

// releaseThese releases the given pods, and names them in the decision.
func (t *turn) releaseThese(c *candidate, pods []*pod, reason core.Reason) {
	if len(pods) == 0 {
		return
	}
	if c.group.Pinned {
		t.chooseNodes(c, pods)
	}
	t.release(c, len(pods), reason)
	if !c.group.Pinned {
		t.decision.Releases[len(t.decision.Releases)-1].Pods = ids(pods)
	}
}

// chooseNodes sets the held nodes that are released next, and what they pull.
func (t *turn) chooseNodes(c *candidate, nodes []*pod) {
	c.heldNodes.next = nodes
	c.nextPulls = nil
	for _, p := range nodes {
		c.nextPulls = append(c.nextPulls, t.snapshot.prices.newPulls(c.group, p.node.Get())...)
	}
}

// aimAt sets the node that the next pod goes to, and what it pulls there.
func (t *turn) aimAt(c *candidate, to *placement.Node) {
	c.next = to
	c.nextPulls = t.snapshot.prices.newPulls(c.group, c.targets.node(to))
	to.JoinCosts = t.snapshot.prices.joinCosts(c.group, c.targets.node(to))
	to.JoinAsks = t.snapshot.prices.joinAsks(c.group, c.targets.node(to))
}

// releaseIndex returns the index of the Release that the next pods of a candidate belong to, and adds one if needed.
// Pods with the same Reason share a Release, unless they are named or have a place on another node. Held nodes
// are always named.
func (t *turn) releaseIndex(c *candidate, reason core.Reason) int {
	named := len(c.firstInLine) > 0
	if named {
		reason = core.Override
	}
	sameNaming := func(r *Release) bool { return (len(r.Pods) > 0) == named }
	next := Release{Group: c.group.ID, Reason: reason, Nodes: c.wave.nodes, Early: c.early}
	if c.next == nil {
		next.ReservesOnly = reason == core.Budget && c.group.PullsFirst && len(c.heldNodes.next) == 1 && t.snapshot.wastesPrePull(c.heldNodes.next[0])
		for _, i := range c.releases {
			r := &t.decision.Releases[i]
			if r.Reason == reason && r.Node == "" && r.ReservesOnly == next.ReservesOnly && (c.group.Pinned || sameNaming(r)) {
				return i
			}
		}
		return t.addRelease(c, next)
	}
	next.Node = c.targets.node(c.next).ID
	next.Only = c.group.Follow.Nominate
	next.Rank = c.group.rankBeside(c.next.Pods)
	if i, known := c.releaseTo[c.next.Index]; known && sameNaming(&t.decision.Releases[i]) && t.decision.Releases[i].Only == next.Only {
		return i
	}
	switch c.group.Lane {
	case LaneRollback:
		next.Reason = core.Rollback
	case LaneRepair:
		next.Reason = core.Repair
	}
	return t.addRelease(c, next)
}

func (t *turn) addRelease(c *candidate, r Release) int {
	index := len(t.decision.Releases)
	c.releases = append(c.releases, index)
	t.decision.Releases = append(t.decision.Releases, r)
	return index
}

// updateRoom takes the pods that this turn released off the capacity that is left for a candidate.
func (t *turn) updateRoom(c *candidate) {
	if !c.grows() {
		return
	}
	var room int
	if t.cluster.addsNodes(c.group) {
		room = t.unbound.pending.roomFor(c.group)
	} else {
		room = max(0, t.cluster.topologyOf(c.group).roomUntilNodesOpen(c.group)-c.placed)
	}
	for i := range c.charges {
		c.charges[i].ask.Room = room
	}
}

// maxSleep bounds the wake while something is held, so that a lost event costs little. minSleep keeps a wake that is
// due already from repeating at once.
const (
	maxSleep = 20 * time.Second
	minSleep = time.Second
)

// wakeAt asks for a decision at a time when more pods may be released.
func (t *turn) wakeAt(when time.Time) {
	t.dueAt = quota.Earlier(t.dueAt, when)
	t.lookAgain(when)
}

// expireAt says that the decision does not stand beyond some time. The usual pace of turns is soon enough for the next.
func (t *turn) expireAt(when time.Time) { t.expiresAt = quota.Earlier(t.expiresAt, when) }

// firstDeadline returns until when the decision stands at most, or zero.
func (t *turn) firstDeadline() time.Time { return quota.Earlier(t.dueAt, t.expiresAt) }

// lookAgain asks for a decision at a time when more may be known.
func (t *turn) lookAgain(when time.Time) {
	t.decision.Wake = quota.Earlier(t.decision.Wake, quota.Later(t.now.Add(minSleep), when))
}

const probeJitter = 0.1 // accounts and clusters differ by so much of the interval, so that they do not all ask at once

// readingWithin is how long a repair or a held deletion waits for a probe result at most. A pull takes longer than that.
const readingWithin = 2 * time.Second

// waitsForProbe reports whether a probe is due within readingWithin, and none was sent since the candidate's pods were created. An
// idle account is probed every 5 minutes, and others may have taken the last units since.
func (t *turn) waitsForProbe(c *candidate, a *accountState) bool {
	until := c.group.heldSince.Add(readingWithin)
	due := a.ledger.NextProbe(true, probeJitter)
	waits := !a.unlimited && !due.IsZero() && due.Before(until) && t.now.Before(until) && a.ledger.LastAttempt().Before(c.group.heldSince)
	if waits {
		t.wakeAt(until)
		t.expireAt(t.now) // any probe result ends the wait
	}
	return waits
}
