package engine

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/hash"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

const maxPreferred = 50 // how many nodes one preferred affinity term names

// Packing is what decides how many pods of a workload may share a node.
type Packing = placement.Packing

// packingOf describes a group that can be placed.
func (c *cluster) packingOf(g *group) placement.Packing {
	return placement.Packing{
		Pods:         g.revision.size(),
		MinNodes:     g.Follow.MinNodes,
		Forbidden:    g.Stateful || g.Owner.NeverPack,
		Transient:    g.Follow.Transient,
		PrefersApart: g.Follow.PrefersApart,
		RollsOut:     c.servesElsewhere(g.revision),
	}
}

// targets describes the nodes of a snapshot to package placement, for the pods of one group.
type targets struct {
	snapshot     *snapshot
	group        *group
	plan         placement.Plan
	withCapacity *spareIndex
	warm         warmNodes
	// cold are the roomiest nodes that would have to pull, as far as they were needed. listed has these, the warm nodes, and
	// those that must not begin a pull.
	cold      []placement.Node
	listed    bitset.Set
	preferred []core.NodeID   // see preferredNodes
	victims   map[*node]Spare // see addVictims

	mostPerNode int // see mayShare
	fewest      int // cache; see fewestOnANode. It is -1 until that is asked
}

// find makes x the targets of that many more pods of a group, and reuses its memory. throttled are the nodes where the HEAD
// of a pod would be throttled.
func (x *targets) find(s *snapshot, g *group, pods int, throttled bitset.Set) {
	c := s.cluster
	*x = targets{
		snapshot:     s,
		group:        g,
		withCapacity: c.nodesWithCapacity(g.Pool, g.Size),
		fewest:       -1,
		cold:         x.cold[:0],
		listed:       c.nodesHavingImages(x.listed[:0], g, c.uses(g), true),
		plan:         placement.Plan{ToPlace: pods, Warm: x.plan.Warm[:0], ColdCapacity: x.plan.ColdCapacity[:0], PodsInZone: make([]int, len(c.nodes.zoneNumbers))},
	}
	packing := c.packingOf(g)
	x.mostPerNode = packing.MostPerNode()
	if pool := c.pools[g.Pool]; pool != nil && !packing.Forbidden { // in a small pool, the scheduler puts as many on each node
		x.mostPerNode = max(x.mostPerNode, placement.PerNode(packing.Pods, len(pool.Nodes)))
	}
	// A pod that has just lost its node should not lose the next one too.
	avoidsLeaving := g.Lane == LaneRepair && s.hasSuccessor(x.withCapacity.all)
	used := x.countPlaced(avoidsLeaving)
	for n := range g.inbound {
		x.listed.Add(n.index) // the pods on their way will pull there
	}
	discouraged := c.discouragedNodes(g)
	failing := c.nodesFailingToPull(g)
	failing.AddAll(throttled)
	foreign := c.foreignCopies(g)
	failing.AddAll(foreign)
	x.warm = newWarmNodes(x.listed.And(x.withCapacity.all).Without(failing), used, x.plan.Placed)
	x.warm.discouraged = discouraged
	x.warm.avoidsLeaving = avoidsLeaving
	x.listWarm()
	x.listed.AddAll(throttled)
	x.listed.AddAll(discouraged)
	x.listed.AddAll(foreign)
	x.findColdCapacity(pods)
	if g.Follow.EachZone {
		var zones bitset.Set
		for n := range c.nodes.each(x.withCapacity.all) {
			zones.Add(n.zoneNumber)
		}
		x.plan.EvenZones = slices.Collect(zones.Each(zones, nil))
		x.plan.OthersInZone = s.neighboursOf(g).inZones()
	}
	x.plan.Begin(min(g.Follow.MinNodes, placement.FewestNodes))
}

// listWarm adds the next sample of warm nodes to the plan. It returns false if all are listed.
func (x *targets) listWarm() bool {
	s := x.snapshot
	w := &x.warm
	if w.listed == w.samples {
		return false
	}
	for index := range w.all.Each(w.all, nil) {
		if w.sampleOf(index) != w.listed {
			continue
		}
		n := s.cluster.nodes.byIndex[index]
		// Only a nomination brings a pod to a discouraged node: the scheduler weighs the taint higher than a preference.
		if s.usable(n) && s.takes(n, x.group.Size) > 0 && (x.group.Follow.Nominate || !w.discouraged.Has(index)) {
			x.addWarm(n, w.discouraged.Has(index) || (w.avoidsLeaving && s.leaves(n)))
		}
	}
	w.listed++
	x.plan.Unlisted = float64(w.samples-w.listed) / float64(w.listed)
	return true
}

func (x *targets) listAllWarm() {
	for x.listWarm() {
	}
}

// findColdCapacity notes the capacity on the roomiest nodes that would have to pull, on one node for each pod at most. Nodes beyond the sample
// are taken to be like its last.
func (x *targets) findColdCapacity(pods int) {
	s := x.snapshot
	capacities := x.plan.ColdCapacity
	for n := range s.cluster.nodes.emptiest(x.withCapacity, x.listed) {
		if len(capacities) == min(pods, mostDescribed) {
			break
		}
		if capacity := s.capacityOn(x.group, n, 0); capacity > 0 {
			capacities = append(capacities, capacity)
		}
	}
	if len(capacities) == mostDescribed {
		for range min(pods, x.withCapacity.all.Count(x.withCapacity.all, x.listed)) - mostDescribed {
			capacities = append(capacities, capacities[mostDescribed-1])
		}
	}
	x.plan.ColdCapacity = capacities
}

// expectNodes plans for pods that get new nodes. The scheduler counts full zones too, so these must get a node before the pods
// exceed their skew.
func (x *targets) expectNodes(minNodes int) {
	g := x.group
	if g.Follow.ZoneSkew > 0 {
		x.plan.EvenZones = x.snapshot.cluster.zonesOf(g.Pool)
		x.plan.ZoneSkew = g.Follow.ZoneSkew
		x.plan.FewestBound = x.fewestBound()
	}
	capacity := g.podsPerNewNode()
	x.plan.ExpectNodes(min(capacity, cmp.Or(g.Follow.PerNode, capacity)), minNodes)
}

// fewestBound returns how many pods are bound in the even zone that has the fewest.
func (x *targets) fewestBound() int {
	bound := slices.Clone(x.plan.PodsInZone)
	for _, member := range x.group.revision.groups {
		for n, pods := range member.inbound {
			bound[n.zoneNumber] -= pods
		}
	}
	fewest := math.MaxInt
	for _, zone := range x.plan.EvenZones {
		fewest = min(fewest, bound[zone]+x.plan.OthersInZone[zone])
	}
	return fewest
}

// addVictims adds the nodes on which the pods have capacity once the scheduler has preempted others. victims is what those request.
func (x *targets) addVictims(victims map[*node]Spare) {
	s := x.snapshot
	x.listAllWarm()
	x.victims = victims
	warm := s.cluster.nodesHavingImages(nil, x.group, s.cluster.uses(x.group), true)
	failing := s.cluster.nodesFailingToPull(x.group)
	failing.AddAll(s.cluster.foreignCopies(x.group))
	for _, n := range slices.SortedFunc(maps.Keys(victims), func(a, b *node) int { return a.index - b.index }) {
		isListed := func(target placement.Node) bool { return target.Index == n.index }
		if i := slices.IndexFunc(x.plan.Warm, isListed); i >= 0 {
			x.plan.Warm[i].Capacity = x.capacityOn(n, x.plan.Warm[i].Pods)
			continue
		}
		x.cold = slices.DeleteFunc(x.cold, isListed)
		switch {
		case !s.usable(n) || failing.Has(n.index):
		case warm.Has(n.index) || x.group.inbound[n] > 0:
			x.addWarm(n, false)
		default:
			x.addCold(n)
		}
	}
}

// capacityOn returns how many more pods of the group fit on a node that has that many of its workload.
func (x *targets) capacityOn(n *node, pods int) int {
	if freed, preempts := x.victims[n]; preempts {
		return x.snapshot.withinRules(x.group, n, pods, x.snapshot.spareOn(n).Plus(freed, 1).Takes(x.group.Size))
	}
	return x.snapshot.capacityOn(x.group, n, pods)
}

// countPlaced finds the pods of the revision that have a node or are on their way to one, and returns those nodes.
func (x *targets) countPlaced(avoidsLeaving bool) (used bitset.Set) {
	r := x.group.revision
	for _, member := range r.groups {
		used.AddAll(member.occupiedNodes())
		x.plan.Placed += member.podsOnNodes() + member.inboundPods()
		for zone, pods := range member.podCounts.perZone {
			x.plan.PodsInZone[zone] += pods
		}
		for n, pods := range member.inbound {
			used.Add(n.index)
			x.plan.PodsInZone[n.zoneNumber] += pods
		}
		for _, p := range member.terminating { // the scheduler does not count them in a zone
			if n := p.node.Get(); n != nil {
				x.plan.PodsInZone[n.zoneNumber]--
			}
		}
	}
	pool := x.snapshot.cluster.poolNodes(x.group.Pool)
	x.plan.NodesUsed = used.Count(pool)
	if !avoidsLeaving {
		return used
	}
	for n := range x.snapshot.cluster.nodes.eachOf(used, pool, nil) {
		if x.snapshot.leaves(n) {
			x.plan.NodesUsed--
		}
	}
	return used
}

func (x *targets) describe(n *node) placement.Node {
	s := x.snapshot
	target := placement.Node{Index: n.index, Zone: n.zoneNumber, Pods: x.group.revision.podsOn(n), Leaving: s.leaves(n)}
	target.Capacity = x.capacityOn(n, target.Pods)
	uses := s.cluster.uses(x.group)
	for i := range uses {
		if uses[i].paced && !uses[i].presentOn(n) {
			target.MissingImages++
		}
	}
	return target
}

func (x *targets) addWarm(n *node, lastResort bool) {
	s := x.snapshot
	target := x.describe(n)
	target.LastResort = lastResort
	if !target.HasImages() {
		target.PullingSince = min(n.pullingSince(x.group), s.prices.now)
		target.JoinCosts = s.prices.joinCosts(x.group, n)
		target.JoinAsks = s.prices.joinAsks(x.group, n)
		target.Throttled = s.pullsWithoutQuota(x.group, n)
	}
	// A repair cannot wait, and had better share a throttled pull than begin another.
	if target.Capacity > 0 && (!target.Throttled || x.group.Lane == LaneRepair) {
		x.plan.Warm = append(x.plan.Warm, target)
	}
}

// listCold lists up to that many more cold nodes. It returns false if there are none.
func (x *targets) listCold(more int) bool {
	s := x.snapshot
	before := len(x.cold)
	for n := range s.cluster.nodes.emptiest(x.withCapacity, x.listed) {
		if len(x.cold) >= before+more {
			break
		}
		x.addCold(n)
	}
	return len(x.cold) > before
}

func (x *targets) addCold(n *node) {
	s := x.snapshot
	x.listed.Add(n.index)
	if target := x.describe(n); target.Capacity > 0 && s.usable(n) {
		target.PullingSince = stamp.Never
		target.MissingImages += s.cluster.privateCopiesOn(x.group, n)
		// Replacements go to the emptiest node, as the scheduler would send them. That is the newest, which is lost last.
		if x.group.Lane != LaneRepair {
			target.Busy = len(n.pulls) + s.podsComingTo(n)
		}
		target.Tiebreak = hash.Word(x.group.nameHash, uint64(n.index))
		x.cold = append(x.cold, target)
	}
}

// chooseWarm returns a node where the next pod causes no new pull, or nil.
func (x *targets) chooseWarm(filters ...placement.Filter) *placement.Node {
	filters = append(filters, x.mayShare)
	for {
		if best := x.choose(x.plan.Warm, filters...); best != nil || !x.listWarm() {
			return best
		}
	}
}

// mayShare passes the nodes that get another pod without exceeding [placement.Packing.MostPerNode]. Beyond that, it passes only the
// nodes that the scheduler would choose too. Every pod that Pace sends to a sibling passes here, whatever the reason.
func (x *targets) mayShare(n *placement.Node) bool {
	return n.Pods < x.mostPerNode || n.Pods <= x.fewestOnANode()
}

// fewestOnANode returns how many pods of the revision the emptiest node has that takes another. That includes nodes which the plan
// leaves out, for example because their pull fails.
func (x *targets) fewestOnANode() int {
	if x.fewest >= 0 {
		return x.fewest
	}
	s := x.snapshot
	x.fewest = math.MaxInt
	var planned bitset.Set
	consider := func(target *placement.Node) {
		if target.Pods < x.fewest && x.plan.KeepsZonesEven(target) && x.capacityOn(x.node(target), target.Pods) > 0 {
			x.fewest = target.Pods
		}
	}
	for i := range x.plan.Warm { // only the plan counts the pods of this cycle
		planned.Add(x.plan.Warm[i].Index)
		consider(&x.plan.Warm[i])
	}
	for n := range s.cluster.nodes.eachOf(x.withCapacity.all, x.withCapacity.all, planned) {
		if x.fewest == 0 {
			break
		}
		if !n.Coming {
			consider(&placement.Node{Index: n.index, Zone: n.zoneNumber, Pods: x.group.revision.podsOn(n)})
		}
	}
	return x.fewest
}

// chooseCold returns a node to pull the images to, or nil.
func (x *targets) chooseCold(filters ...placement.Filter) *placement.Node {
	x.cold = slices.DeleteFunc(x.cold, func(n placement.Node) bool { return n.Capacity <= 0 })
	x.listCold(placement.MaxCompared - len(x.cold))
	for {
		if best := x.choose(x.cold, filters...); best != nil || !x.listCold(placement.MaxCompared) {
			return best
		}
	}
}

// choose asks again if other groups have taken capacity on the best node since it was described.
func (x *targets) choose(nodes []placement.Node, filters ...placement.Filter) *placement.Node {
	for {
		best := x.plan.Choose(nodes, filters...)
		if best == nil {
			return nil
		}
		taken := best.Capacity - x.capacityOn(x.node(best), best.Pods)
		if taken <= 0 {
			return best
		}
		best.Capacity -= taken
		best.Busy += taken
	}
}

func (x *targets) node(target *placement.Node) *node {
	return x.snapshot.cluster.nodes.byIndex[target.Index]
}

// take notes that one more pod goes to a node.
func (x *targets) take(target *placement.Node) {
	x.snapshot.send(x.group, x.node(target))
	x.plan.Take(target, x.snapshot.prices.now)
	x.fewest = -1
}

// preferredNodes lists the warm nodes that may get another pod, as many as one affinity term may name.
func (x *targets) preferredNodes() []core.NodeID {
	if x.preferred != nil {
		return x.preferred
	}
	for i := 0; i < len(x.plan.Warm) && len(x.preferred) < maxPreferred; i++ {
		if n := &x.plan.Warm[i]; (!n.LastResort || n.Pods > 0) && n.Pods < x.mostPerNode && (n.Capacity > 0 || len(x.plan.Warm)-i <= maxPreferred) {
			x.preferred = append(x.preferred, x.node(n).ID)
		}
	}
	return x.preferred
}

// findForSuccessor makes x the targets for the successor of an evicted pod.
func (x *targets) findForSuccessor(s *snapshot, g *group, m *moves) {
	throttled, _ := s.throttledNodes(g)
	x.find(s, g, 1, throttled)
	x.listAllWarm()
	for i := range x.plan.Warm {
		n := &x.plan.Warm[i]
		coming := m.comingTo(s.now, g.revision, x.node(n))
		n.Pods += coming
		x.plan.PodsInZone[n.Zone] += coming
	}
}

// awayFrom passes the other nodes to which a pod may move without making zones less even than its rules allow.
func (x *targets) awayFrom(from *node) placement.Filter {
	return func(to *placement.Node) bool {
		return to.Index != from.index && (to.Zone == from.zoneNumber || !x.group.Follow.EachZone)
	}
}

// hasCachedPlace reports whether any node has the images of a group and capacity. That is cheaper to find out than which.
func (s *snapshot) hasCachedPlace(g *group) bool {
	return s.nodesWithImages(nil, g, false).CountUpTo(1, s.cluster.nodesWithCapacity(g.Pool, g.Size).all, s.cluster.foreignCopies(g)) > 0
}
