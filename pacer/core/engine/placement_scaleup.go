package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
)

// podQueue is the pods of a candidate that wait for capacity.
type podQueue struct {
	candidate *candidate
	created   []stamp.Time // sorted
	// continues says that earlier cycles have begun to fill nodes with these pods. They go first, to find their places again.
	continues bool
}

// nextInLine returns the queue that gets the next capacity. As in the scheduler's queue, that is the oldest pod of the highest priority.
// Pods with a zone constraint go before others, because the autoscaler has chosen the zones of the nodes for them. If others took
// that capacity, they would wait for another node to boot.
func nextInLine(queues []*podQueue) *podQueue {
	if i := slices.IndexFunc(queues, func(q *podQueue) bool { return q.continues }); i >= 0 {
		return queues[i]
	}
	pods := 0
	for _, q := range queues {
		pods += len(q.created)
	}
	return slices.MinFunc(queues, func(a, b *podQueue) int {
		return cmp.Or(
			cmp.Compare(b.candidate.group.Priority, a.candidate.group.Priority),
			cmp.Compare(min(b.candidate.targets.plan.ZoneSkew, 1), min(a.candidate.targets.plan.ZoneSkew, 1)),
			core.TrueFirst(a.candidate.awaitsFirstPod(), b.candidate.awaitsFirstPod()),
			cmp.Compare(b.podsForLastNode(pods), a.podsForLastNode(pods)),
			smallestFirst(a.candidate, b.candidate),
			cmp.Compare(a.created[0], b.created[0]),
		)
	})
}

// podsForLastNode returns the pods of a queue if they might get the last node to themselves, and are most of their workload. Such a
// queue goes first once all waiting pods fit on two nodes.
//
// Example: two workloads of 18 each need 15 pods, on nodes for 15. They place 9 and 6 on the first node, and the rest on the second.
func (q *podQueue) podsForLastNode(allPods int) int {
	perNode := q.candidate.group.podsPerNewNode()
	if allPods > 2*perNode || 2*len(q.created) <= max(perNode, q.candidate.packing.Pods) {
		return 0
	}
	return len(q.created)
}

// fillNewNodes serves the candidates that lack capacity and not quota. The pod that is next takes its share of siblings along.
func (p *placer) fillNewNodes(line []*candidate, grant func(*candidate) (core.Units, bool)) {
	cy := p.cycle
	var queues []*podQueue
	for _, c := range line {
		hasCapacity := c.targets != nil && (c.targets.withCapacity.nodes > 0 || len(c.targets.victims) > 0)
		if c.awaitsNodes() && hasCapacity && cy.mayStart(c) > 0 && cy.gain(c) <= supply.LongestForecast {
			q := &podQueue{candidate: c, continues: c.group.keepsPlaces}
			for _, held := range c.group.held.pods {
				q.created = append(q.created, held.created)
			}
			slices.Sort(q.created)
			q.created = q.created[c.granted:][:cy.mayStart(c)]
			queues = append(queues, q)
		}
	}
	for len(queues) > 0 {
		q := nextInLine(queues)
		q.continues = false
		c := q.candidate
		before := c.targets.plan.ToPlace
		if _, ok := grant(c); !ok && c.noColdNode {
			p.joinSiblings(c)
		}
		if placed := before - c.targets.plan.ToPlace; placed > 0 && placed < len(q.created) {
			q.created = q.created[placed:]
		} else {
			p.reserveZones(c)
			queues = slices.DeleteFunc(queues, func(other *podQueue) bool { return other == q })
		}
	}
}

// claimKeptPlaces gives a candidate the places that the last decision kept for it, before other workloads pull there.
func (p *placer) claimKeptPlaces(c *candidate) {
	if !c.group.keepsPlaces || !c.awaitsNodes() || c.targets == nil || c.targets.plan.ZoneSkew > 0 || c.group.Paused {
		return
	}
	if p.constraints.allow(Request{cycle: p.cycle, candidate: c}).Pods > 0 {
		p.claimShares(c, p.cycle.takesPodNow)
	}
}

// joinSiblings puts a pod where the scheduler would: on the only nodes with capacity. If the kubelet there takes no more pods yet, the
// place is kept, or other workloads would each pull for a part of it.
func (p *placer) joinSiblings(c *candidate) {
	cy := p.cycle
	switch n := c.targets.chooseWarm(c.leavesMostElsewhere, c.targets.plan.KeepsZonesEven); {
	case n == nil:
	case n.OpensAt(cy.snapshot.prices.now) > cy.snapshot.prices.now:
		cy.wakeAt(n.OpensAt(cy.snapshot.prices.now).Time())
		cy.justOpened.Add(n.Index)
		c.targets.take(n)
	default:
		p.releaseTo(c, n)
	}
}

// leavesMostElsewhere passes the nodes that may exceed their share of a scale-up. While more are coming, none gets most of a workload.
func (c *candidate) leavesMostElsewhere(n *placement.Node) bool {
	return 2*(n.Pods+1) <= c.packing.Pods || !c.expectsNodes()
}

// useCapacityLeft lets pods that wait for new nodes exceed their share, once all workloads have had their turn. An autoscaler adds no
// node while it sees capacity.
func (p *placer) useCapacityLeft(c *candidate) {
	takesMore := func(n *placement.Node) bool { return p.cycle.takesPodNow(n) && c.leavesMostElsewhere(n) }
	for c.awaitsNodes() && c.targets != nil && p.cycle.mayStart(c) > 0 {
		if !p.exceedShare(c, takesMore) {
			return
		}
	}
}

// awaitsZone reports whether the pods of a candidate wait until each zone that must get some has capacity. A pull before that would start
// a single pod.
func (cy *cycle) awaitsZone(c *candidate) bool {
	plan := &c.targets.plan
	if plan.ZoneSkew == 0 || !c.expectsNodes() {
		return false
	}
	withCapacity := cy.snapshot.zonesWithCapacity(c.group, cy.justOpened)
	fewest, _ := plan.PerZone()
	return slices.ContainsFunc(plan.EvenZones, func(zone int) bool { return plan.PodsInZone[zone] < fewest && !withCapacity.Has(zone) })
}

// reserveZones keeps capacity in the other zones for pods that wait for a zone. Otherwise pods without a constraint would fill each node
// as it comes, and the zones would never have capacity at the same time.
func (p *placer) reserveZones(c *candidate) {
	cy := p.cycle
	if !cy.awaitsZone(c) {
		return
	}
	_, most := c.targets.plan.PerZone()
	pods := slices.Clone(c.targets.plan.PodsInZone)
	for n := range cy.cluster.nodes.emptiest(c.targets.withCapacity, nil) {
		for pods[n.zoneNumber] < most && cy.snapshot.takes(n, c.group.Size) > 0 {
			cy.snapshot.promise(n, c.group.Size)
			pods[n.zoneNumber]++
		}
	}
}

// keepQuotaForZones keeps the units of pods whose zones must stay even, and of the nodes that were requested for them. If one zone
// lacked its pull, the pods could not start in the others either.
//
// Example: 6 pulls are left. 11 pods need 3 of them, and the DaemonSets of two more nodes need 2. A newcomer must not take 2.
func (cy *cycle) keepQuotaForZones() {
	if len(cy.growing) == 0 {
		return
	}
	bill := newNodeBill()
	for _, c := range cy.candidates {
		if c.awaitsNodes() && c.targets != nil && c.targets.plan.ZoneSkew > 0 && c.group.marked > 0 {
			bill.addPods(cy, c, c.group.marked, min(c.group.marked, c.targets.plan.Pulls))
		}
	}
	for a, units := range bill.units {
		a.keptForZones = core.Units(units)
	}
}

// fillZones places the pods of a candidate whose zones must stay even. It fills one node of each zone together, because no zone can
// get ahead of the others.
//
// Example: 12 pods have a skew of 1, and only zone a has a new node. They wait for nodes in b and c, and then 4 go to each.
func (p *placer) fillZones(c *candidate) (units core.Units, placed bool) {
	cy := p.cycle
	if cy.hasFirstNodes(c) {
		return 0, false
	}
	plan := &c.targets.plan
	mayPull := !cy.awaitsZone(c)
	for cy.mayStart(c) > 0 {
		if p.releaseTo(c, c.targets.chooseWarm(plan.BelowShare, plan.KeepsZonesEven, cy.takesPodNow)) {
			placed = true
			continue
		}
		warm := c.targets.chooseWarm(plan.KeepsZonesEven)
		if mayPull && (plan.Pulls > 0 || warm == nil) {
			if cost, ok := p.pull(c); ok {
				units += cost
				placed = true
				continue
			}
			if !c.noColdNode {
				break
			}
		}
		if warm == nil || !cy.takesPodNow(warm) || !c.leavesMostElsewhere(warm) || !p.releaseTo(c, warm) {
			break
		}
		placed = true
	}
	return units, placed
}

// preempt sends pods that fit nowhere to the nodes of pods with a lower priority, the highest priority first. The scheduler preempts
// only for a pod that has no other place, so this comes after all capacity was given away.
func (p *placer) preempt(line []*candidate, grant func(*candidate) (core.Units, bool)) {
	cy := p.cycle
	type kind struct {
		pods     podKind
		priority int32
	}
	victims := map[kind]map[*node]Spare{}
	var preempting []*candidate
	scattered := map[core.PoolID]int{}
	for _, c := range line {
		g := c.group
		if !c.awaitsNodes() || cy.mayStart(c) <= 0 || cy.hasJustOpened(g.Pool) {
			continue
		}
		key := kind{pods: podKind{g.Pool, g.Size}, priority: g.Priority}
		if _, known := victims[key]; !known {
			victims[key] = cy.snapshot.victimsOf(g)
		}
		switch {
		case len(victims[key]) == 0 || c.targets == nil || !cy.fitsNowhere(c):
		case cy.snapshot.preemptsPredictably(g, victims[key]):
			c.targets.addVictims(victims[key])
			preempting = append(preempting, c)
		default:
			scattered[g.Pool] += p.preemptAnywhere(c, cy.snapshot.placesOfVictims(g, victims[key])-scattered[g.Pool])
		}
	}
	slices.SortStableFunc(preempting, func(a, b *candidate) int { return cmp.Compare(b.group.Priority, a.group.Priority) })
	for _, c := range preempting { // a victim's place is often too small to be worth a pull
		p.useCapacityLeft(c)
	}
	p.fillNewNodes(preempting, grant)
	for _, c := range preempting {
		for granted := true; granted && cy.mayStart(c) > 0; {
			_, granted = grant(c)
		}
		p.useCapacityLeft(c)
	}
}

// preemptAnywhere releases pods whose victims may be on any node, and returns how many of the places they will take. Each pays for
// a pull of its own. If that would make pods wait for quota, they wait for new nodes instead.
//
// Example: 12 pods can preempt on 12 nodes, and 3 pulls are left. Three would start that way, and all 12 on three new nodes.
func (p *placer) preemptAnywhere(c *candidate, places int) int {
	cy := p.cycle
	pods := min(places, cy.mayStart(c))
	if pods <= 0 {
		return 0
	}
	makesWait := func(cost Cost) bool {
		a := cy.snapshot.named(cost.Account)
		return a.waitOf(c.group, supply.Demand{Units: a.ofPods.Units + a.scattered + cost.Units, Pulls: a.ofPods.Pulls + pods}) > soonEnough
	}
	if slices.ContainsFunc(c.costOf(pods), makesWait) && !cy.snapshot.mustPreempt(c.group) {
		return 0
	}
	for c.toPreempt = pods; c.toPreempt > 0; c.toPreempt-- {
		costs := slices.Clone(c.costOf(1))
		if _, ok := p.constraints.release(cy, c, 1); !ok {
			break
		}
		for _, cost := range costs {
			cy.snapshot.named(cost.Account).scattered += cost.Units
		}
	}
	return pods
}
