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

// cycle is everything that one decision works on: a snapshot of the engine, the groups that wait, and the decision as it is
// written. Nothing in it is shared with the engine or with another cycle.
type cycle struct {
	now      time.Time
	cluster  *cluster // only read
	snapshot snapshot
	unbound  estimate

	candidates []*candidate // the groups with held pods that may be served, sorted by id
	ordered    []*candidate // the same, as releaseOrder sorted them last
	backlog    []backlogged // the groups with held pods that are too far behind to be served, by rank
	fair       plan.Fair    // how much each namespace got, this cycle included

	triedRevisions map[*revision]bool // the paused revisions of which this cycle released one pod
	rescued        map[*revision]int  // how many successors of moved pods this cycle placed
	firstPulls     map[core.Image]*firstPulls
	neededNodes    bitset.Set // the nodes of pools where pods find no capacity
	firstNodesOnly bool       // each workload gets the nodes that it needs now, before any spreads over more

	evictedFrom []string // the workload of each eviction in the decision
	rules       evictionRules
	stallSearch stallSearch

	growing    map[core.PoolID]*growingPool // the pools in a scale-up
	justOpened bitset.Set                   // new nodes whose capacity pods will get in a moment; see settlesWithin
	unguarded  []*pod                       // the pods that this cycle has counted as unguarded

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

// begin makes t a new cycle. It reuses the memory of the cycle that t was: a simulation takes millions of them.
func (cy *cycle) begin(c *cluster, b *breakers, now time.Time) {
	*cy = cycle{
		now:        now,
		cluster:    c,
		snapshot:   cy.snapshot,
		unbound:    cy.unbound,
		candidates: cy.candidates[:0],
		ordered:    cy.ordered[:0],
		backlog:    cy.backlog[:0],
	}
	cy.unbound.update(c, now)
	cy.snapshot.take(c, b, now, &cy.unbound)
}

// addCandidate adds a group with held pods. Call it in the order of the groups' ids.
func (cy *cycle) addCandidate(g *group) *candidate {
	index := len(cy.candidates)
	cy.candidates = slices.Grow(cy.candidates, 1)[:index+1]
	if cy.candidates[index] == nil {
		cy.candidates[index] = &candidate{}
	}
	c := cy.candidates[index]
	released, ungated := cy.cluster.unbound(g, cy.now)
	*c = candidate{
		group:        g,
		index:        index,
		charges:      cy.snapshot.prices.appendCharges(c.charges[:0], g, &cy.unbound.pending),
		unboundPods:  released + ungated - g.inboundPods(),
		stillHeld:    len(g.held.pods),
		lacksPod:     g.lacksPod(),
		accounts:     c.accounts[:0],
		releases:     c.releases[:0],
		costs:        c.costs[:0],
		targetMemory: c.targetMemory,
	}
	for i := range c.charges {
		a := cy.snapshot.of(c.charges[i].account)
		if (c.charges[i].ask.Pulls() || c.charges[i].start.counts()) && !slices.Contains(c.accounts, a) {
			c.accounts = append(c.accounts, a)
		}
	}
	if g.Pinned {
		c.heldNodes = heldNodesOf(g)
		return c
	}
	throttled, accounts := cy.snapshot.throttledNodes(g)
	c.throttledNodes = throttled
	for _, a := range accounts {
		a.awaited = true
	}
	return c
}

// candidateOf returns the candidate of a group, or nil if it had no held pods when the cycle began, or is in the backlog.
func (cy *cycle) candidateOf(id core.GroupID) *candidate {
	i, found := slices.BinarySearchFunc(cy.candidates, id, func(c *candidate, id core.GroupID) int { return cmp.Compare(c.group.ID, id) })
	if !found {
		return nil
	}
	return cy.candidates[i]
}

// growingPool returns the scale-up of a pool in this cycle, and adds it if need be.
func (cy *cycle) growingPool(id core.PoolID) *growingPool {
	if cy.growing == nil {
		cy.growing = map[core.PoolID]*growingPool{}
	}
	if cy.growing[id] == nil {
		cy.growing[id] = &growingPool{record: cy.cluster.scaleUpOf(id)}
	}
	return cy.growing[id]
}

// findTargets gives a candidate its targets for that many pods.
func (cy *cycle) findTargets(c *candidate, pods int) {
	if c.targetMemory == nil {
		c.targetMemory = &targets{}
	}
	c.targets = c.targetMemory
	c.packing = cy.cluster.packingOf(c.group)
	throttled := c.throttledNodes
	if len(throttled) > 0 && cy.cluster.coversPool(c.group, throttled) {
		throttled = nil // the plan is for when the quota is back
	}
	if c.awaitsNodes() && len(cy.justOpened) > 0 {
		throttled = slices.Clone(throttled)
		throttled.AddAll(cy.justOpened)
	}
	c.targets.find(&cy.snapshot, c.group, pods, throttled)
	if c.awaitsNodes() {
		c.targets.expectNodes(min(c.packing.MinNodes, placement.FewestNodes))
	}
}

// releasable returns how many pods may be released at all. Pods with another owner's gate may not, and none may right after
// the API server refused a release.
func (cy *cycle) releasable(c *candidate) int {
	if c.awaitsReading || cy.now.Before(c.group.refusedUntil) {
		return 0
	}
	return c.stillHeld - c.group.foreignGated
}

// mayStart is releasable within the wave, without the pods that have a place already.
func (cy *cycle) mayStart(c *candidate) int {
	return min(cy.releasable(c), c.wave.places-c.granted) - c.placesKept
}

// addDemand adds the cost of a candidate to the demand of its accounts, or takes it off again if times is -1.
func (cy *cycle) addDemand(c *candidate, times core.Units) {
	for i := range c.charges {
		charge := &c.charges[i]
		a := cy.snapshot.of(charge.account)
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
func (cy *cycle) unitClass(c *candidate) core.Class {
	g := c.group
	switch {
	case len(c.firstInLine) > 0:
		return core.ClassNodeCritical
	case g.Pinned && !g.PullsFirst && !slices.ContainsFunc(g.held.pods, cy.onNeededNode):
		return classIdle
	case g.Lane == LaneRollback:
		return min(g.Class, core.ClassRollback)
	}
	return g.Class
}

// onNeededNode reports whether pods wait for capacity in the pool of a held node.
func (cy *cycle) onNeededNode(p *pod) bool {
	n := p.node.Get()
	return n != nil && cy.neededNodes.Has(n.index)
}

// eachPullOf tells how many pulls n more pods of a candidate may begin on which account. An account may come several times.
func (cy *cycle) eachPullOf(c *candidate, n int, do func(a *accountState, pulls int)) {
	if c.hasNextNodes() {
		for _, next := range c.nextPulls {
			do(cy.snapshot.named(next.Account), 1)
		}
		return
	}
	for i := range c.charges {
		if pulls := c.charges[i].pullsFor(c.podsAnywhere(), n); pulls > 0 {
			do(cy.snapshot.of(c.charges[i].account), pulls)
		}
	}
}

// release writes into the decision that n pods of a candidate start, and what they may cost. It asks no constraint.
func (cy *cycle) release(c *candidate, n int, reason core.Reason) {
	if n <= 0 {
		return
	}
	index := cy.releaseIndex(c, reason)
	r := &cy.decision.Releases[index]
	for _, cost := range c.costOf(n) {
		cy.snapshot.named(cost.Account).used += cost.Units
		r.Cost = addCost(r.Cost, cost)
	}
	cy.eachPullOf(c, n, func(a *accountState, pulls int) { a.pullsToStart += pulls })
	for i := range c.charges {
		if charge := &c.charges[i]; charge.start.measured {
			cy.snapshot.of(charge.account).startsToCome += c.startsOf(charge, n)
		}
	}
	r.Count += n
	if named := min(n, len(c.firstInLine)); named > 0 {
		if !c.group.Pinned {
			r.Pods = append(r.Pods, ids(c.firstInLine[:named])...)
		}
		c.firstInLine = c.firstInLine[named:]
	}
	cy.unbound.pending.add(c.group, n)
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
func (cy *cycle) releaseThese(c *candidate, pods []*pod, reason core.Reason) {
	if len(pods) == 0 {
		return
	}
	if c.group.Pinned {
		cy.chooseNodes(c, pods)
	}
	cy.release(c, len(pods), reason)
	if !c.group.Pinned {
		cy.decision.Releases[len(cy.decision.Releases)-1].Pods = ids(pods)
	}
}

// chooseNodes sets the held nodes that are released next, and what they pull.
func (cy *cycle) chooseNodes(c *candidate, nodes []*pod) {
	c.heldNodes.next = nodes
	c.nextPulls = nil
	for _, p := range nodes {
		c.nextPulls = append(c.nextPulls, cy.snapshot.prices.newPulls(c.group, p.node.Get())...)
	}
}

// aimAt sets the node that the next pod goes to, and what it pulls there.
func (cy *cycle) aimAt(c *candidate, to *placement.Node) {
	c.next = to
	c.nextPulls = cy.snapshot.prices.newPulls(c.group, c.targets.node(to))
	to.JoinCosts = cy.snapshot.prices.joinCosts(c.group, c.targets.node(to))
	to.JoinAsks = cy.snapshot.prices.joinAsks(c.group, c.targets.node(to))
}

// releaseIndex returns the index of the Release that the next pods of a candidate belong to, and adds one if needed.
// Pods with the same Reason share a Release, unless they are named or have a place on another node. Held nodes
// are always named.
func (cy *cycle) releaseIndex(c *candidate, reason core.Reason) int {
	named := len(c.firstInLine) > 0
	if named {
		reason = core.Override
	}
	sameNaming := func(r *Release) bool { return (len(r.Pods) > 0) == named }
	next := Release{Group: c.group.ID, Reason: reason, Nodes: c.wave.nodes, Early: c.early}
	if c.next == nil {
		next.ReservesOnly = reason == core.Budget && c.group.PullsFirst && len(c.heldNodes.next) == 1 && cy.snapshot.wastesPrePull(c.heldNodes.next[0])
		for _, i := range c.releases {
			r := &cy.decision.Releases[i]
			if r.Reason == reason && r.Node == "" && r.ReservesOnly == next.ReservesOnly && (c.group.Pinned || sameNaming(r)) {
				return i
			}
		}
		return cy.addRelease(c, next)
	}
	next.Node = c.targets.node(c.next).ID
	next.Nominate = c.group.Follow.Nominate
	next.Rank = c.group.rankBeside(c.next.Pods)
	if i, known := c.releaseTo[c.next.Index]; known && sameNaming(&cy.decision.Releases[i]) && cy.decision.Releases[i].Nominate == next.Nominate {
		return i
	}
	switch c.group.Lane {
	case LaneRollback:
		next.Reason = core.Rollback
	case LaneRepair:
		next.Reason = core.Repair
	}
	return cy.addRelease(c, next)
}

func (cy *cycle) addRelease(c *candidate, r Release) int {
	index := len(cy.decision.Releases)
	c.releases = append(c.releases, index)
	cy.decision.Releases = append(cy.decision.Releases, r)
	return index
}

// updateCapacity takes the pods that this cycle released off the capacity that is left for a candidate.
func (cy *cycle) updateCapacity(c *candidate) {
	if !c.grows() {
		return
	}
	var capacity int
	if cy.cluster.addsNodes(c.group) {
		capacity = cy.unbound.pending.capacityFor(c.group)
	} else {
		capacity = max(0, cy.cluster.topologyOf(c.group).capacityUntilNodesOpen(c.group)-c.placed)
	}
	for i := range c.charges {
		c.charges[i].ask.Capacity = capacity
	}
}

// maxSleep bounds the wake while something is held, so that a lost event costs little. minSleep keeps a wake that is
// due already from repeating at once.
const (
	maxSleep = 20 * time.Second
	minSleep = time.Second
)

// wakeAt asks for a decision at a time when more pods may be released.
func (cy *cycle) wakeAt(when time.Time) {
	cy.dueAt = quota.Earlier(cy.dueAt, when)
	cy.lookAgain(when)
}

// expireAt says that the decision does not stand beyond some time. The usual pace of cycles is soon enough for the next.
func (cy *cycle) expireAt(when time.Time) { cy.expiresAt = quota.Earlier(cy.expiresAt, when) }

// firstDeadline returns until when the decision stands at most, or zero.
func (cy *cycle) firstDeadline() time.Time { return quota.Earlier(cy.dueAt, cy.expiresAt) }

// lookAgain asks for a decision at a time when more may be known.
func (cy *cycle) lookAgain(when time.Time) {
	cy.decision.Wake = quota.Earlier(cy.decision.Wake, quota.Later(cy.now.Add(minSleep), when))
}

const probeJitter = 0.1 // accounts and clusters differ by so much of the interval, so that they do not all ask at once

// readingWithin is how long a repair or a held deletion waits for a probe result at most. A pull takes longer than that.
const readingWithin = 2 * time.Second

// waitsForProbe reports whether a probe is due within readingWithin, and none was sent since the candidate's pods were created. An
// idle account is probed every 5 minutes, and others may have taken the last units since.
func (cy *cycle) waitsForProbe(c *candidate, a *accountState) bool {
	until := c.group.heldSince.Add(readingWithin)
	due := a.ledger.NextProbe(true, probeJitter)
	waits := !a.unlimited && !due.IsZero() && due.Before(until) && cy.now.Before(until) && a.ledger.LastAttempt().Before(c.group.heldSince)
	if waits {
		cy.wakeAt(until)
		cy.expireAt(cy.now) // any probe result ends the wait
	}
	return waits
}
