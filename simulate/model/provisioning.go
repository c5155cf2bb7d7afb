package model

import (
	"math"
	"slices"

	"github.com/pullpace/pace/simulate/scenario"
)

// provisioning is what an autoscaler computes before it orders nodes for a pool. It schedules the pods that ask for a node on
// paper, with their rules: first on the nodes that exist or are on their way, then on new ones.
type provisioning struct {
	pool    *pool
	byZone  [][]*paperNode // those with capacity, the oldest first
	ordered []*group       // where the new nodes are
	isZonal bool           // a rule about zones has chosen one of them
}

// paperNode is a node as the autoscaler imagines it.
type paperNode struct {
	pool     *pool
	node     *node // nil: it does not exist yet
	capacity int32
	// pods counts those of one workload. Workloads are scheduled one after the other.
	pods int32
	of   *workload
}

// provision returns the zones of the nodes that the autoscaler orders now, in the order in which they will join.
func (p *pool) provision(w *World) []*group {
	if p.size+p.booting() >= int32(p.scaler.spec.Max) {
		return nil
	}
	demands := p.demands(w)
	if len(demands) == 0 {
		return nil
	}
	plan := provisioning{pool: p, byZone: make([][]*paperNode, len(w.names.zones))}
	expendable := p.scaler.expendablePods(w)
	for _, other := range w.pools {
		if other.plane == p.plane {
			plan.addNodesOf(other, expendable)
		}
	}
	for _, d := range demands {
		plan.schedule(w, d.workload, d.pods)
	}
	if plan.isZonal { // boot times differ, so the zones do not take turns
		for i := range plan.ordered {
			j := p.scaler.zoneOrder.Uint64() % uint64(i+1)
			plan.ordered[i], plan.ordered[j] = plan.ordered[j], plan.ordered[i]
		}
	}
	return plan.ordered
}

// demand is the pods of a workload that ask for a node.
type demand struct {
	workload *workload
	pods     int32
}

// demands returns the pods of the cluster that the autoscaler sees, which nominated pods are not. Those with the fewest choices
// come first, so that others do not take their capacity: pods that cannot use this pool, then pods with rules.
func (p *pool) demands(w *World) (all []demand) {
	pods, anyMarked := make([]int32, len(w.workloads)), false
	count := func(ids []PodID) {
		for _, id := range ids {
			if pod := &w.pods[id]; pod.phase == PodPending && pod.flags&podNominated == 0 {
				pods[w.sets[pod.set].workload.id]++
			}
		}
	}
	for _, l := range w.workloads {
		if l.plane != p.plane {
			continue
		}
		count(l.waiting)
		if l.marked > 0 && !p.scaler.spec.IgnoresGatedPods {
			pods[l.id] += l.marked
			anyMarked = true
		}
	}
	if anyMarked {
		count(p.plane.queue) // they are about to take some of the capacity on which marked pods are expected
	}
	for _, l := range w.workloads {
		if pods[l.id] > 0 && !p.scaler.findsExpendable(l) {
			all = append(all, demand{workload: l, pods: pods[l.id]})
		}
	}
	choices := func(d demand) int {
		switch {
		case !d.workload.allows(p):
			return 0
		case d.workload.rules != nil:
			return 1
		}
		return 2
	}
	slices.SortStableFunc(all, func(a, b demand) int { return choices(a) - choices(b) })
	return all
}

// expendableBelow is the default of cluster-autoscaler's --expendable-pods-priority-cutoff. Karpenter has no such limit.
const expendableBelow = -10

// findsExpendable reports whether the autoscaler adds no node for the pods of a workload, and regards their places as free.
func (s *scaler) findsExpendable(l *workload) bool {
	return s.spec.Type == scenario.ClusterAutoscaler && l.spec.Priority < expendableBelow
}

// expendablePods counts such pods by node.
func (s *scaler) expendablePods(w *World) map[NodeID]int32 {
	pods := map[NodeID]int32{}
	for _, set := range w.sets {
		if !s.findsExpendable(set.workload) {
			continue
		}
		for _, id := range [...]PodID{set.pending.first, set.ready.first} {
			for ; id != None; id = w.pods[id].neighbours.after {
				pods[w.pods[id].node]++
			}
		}
	}
	return pods
}

// addNodesOf adds the nodes of a pool that have capacity or will have. Held nodes count, because autoscalers are told that their
// taint goes away.
func (plan *provisioning) addNodesOf(p *pool, expendable map[NodeID]int32) {
	for _, g := range p.groups {
		if g.count == 0 && p.held == 0 && len(expendable) == 0 {
			continue
		}
		for _, n := range g.nodes {
			capacity := n.free + expendable[n.id]
			if n.held {
				capacity = p.capacity
			}
			if capacity > 0 && !n.cordoned {
				plan.add(g, n, capacity)
			}
		}
	}
	for _, g := range p.ordered {
		plan.add(g, nil, p.capacity)
	}
}

func (plan *provisioning) add(g *group, n *node, capacity int32) {
	plan.byZone[g.zone] = append(plan.byZone[g.zone], &paperNode{pool: g.pool, node: n, capacity: capacity})
}

// schedule finds or orders capacity for some pods of a workload, as far as the pool may grow.
func (plan *provisioning) schedule(w *World, l *workload, pods int32) {
	inZone, zones := slices.Clone(l.byZone), plan.zonesOf(w, l)
	tried := make([]int, len(plan.byZone)) // by zone: so many nodes take no more of these pods
	for pods > 0 {
		ceiling := l.zoneCeiling(inZone, zones)
		best := int32(None)
		for _, zone := range zones {
			nodes := plan.byZone[zone]
			for tried[zone] < len(nodes) && !nodes[tried[zone]].takes(l) {
				tried[zone]++
			}
			if tried[zone] < len(nodes) && inZone[zone] <= ceiling && (best == None || inZone[zone] < inZone[best]) {
				best = zone
			}
		}
		if best == None {
			if !plan.order(l, inZone, ceiling) {
				break
			}
			continue
		}
		n := plan.byZone[best][tried[best]]
		n.capacity--
		n.pods++
		inZone[best]++
		pods--
	}
	for _, zone := range zones {
		for nodes := &plan.byZone[zone]; len(*nodes) > 0 && (*nodes)[0].capacity == 0; {
			*nodes = (*nodes)[1:]
		}
	}
}

// zonesOf returns the zones that count for the skew of a workload. Unlike the scheduler, the autoscaler also counts those in
// which it could add the first node.
func (plan *provisioning) zonesOf(w *World, l *workload) (zones []int32) {
	for _, g := range w.groups {
		if l.allows(g.pool) && (g.pool == plan.pool || int(g.gone) < len(g.nodes) || slices.Contains(g.pool.ordered, g)) {
			zones = append(zones, g.zone)
		}
	}
	slices.Sort(zones)
	return slices.Compact(zones)
}

// zoneCeiling returns how many pods of the workload a zone may have, and still take one more.
func (l *workload) zoneCeiling(inZone, zones []int32) int32 {
	switch r := l.rules; {
	case !r.isZonal():
		return anyNumber
	case r.oncePerZone:
		return 0
	}
	fewest := int32(math.MaxInt32 - l.rules.zoneSkew)
	for _, zone := range zones {
		fewest = min(fewest, inZone[zone])
	}
	return fewest + l.rules.zoneSkew - 1
}

// takes reports whether one more pod of a workload fits. For the skew over nodes, autoscalers assume that an empty node can
// always be added.
func (n *paperNode) takes(l *workload) bool {
	switch r := l.rules; {
	case n.capacity == 0 || !l.allows(n.pool):
		return false
	case r == nil || !r.oncePerNode && r.nodeSkew == 0:
		return true
	}
	if n.of != l {
		n.of, n.pods = l, 0
		if n.node != nil {
			counts := &l.byGroup[n.node.group.id]
			counts.addNewNodes(n.node.group)
			n.pods = counts.pods(n.node.place)
		}
	}
	return n.pods == 0 || !l.rules.oncePerNode && n.pods < l.rules.nodeSkew
}

// order adds a node for a pod of a workload: in the next zone, or in the one with the fewest of its pods if a rule is about
// zones. It returns false if the pool has no such node to give.
func (plan *provisioning) order(l *workload, inZone []int32, ceiling int32) bool {
	p, more := plan.pool, int32(len(plan.ordered))
	if !l.allows(p) || p.size+p.booting()+more >= int32(p.scaler.spec.Max) {
		return false
	}
	g := p.groupOfNext(p.booting() + more)
	if l.rules.isZonal() {
		g = slices.MinFunc(p.groups, func(a, b *group) int { return int(inZone[a.zone] - inZone[b.zone]) })
		if inZone[g.zone] > ceiling {
			return false
		}
		plan.isZonal = true
	}
	plan.ordered = append(plan.ordered, g)
	plan.add(g, nil, p.capacity)
	return true
}
