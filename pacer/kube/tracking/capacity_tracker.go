package tracking

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// capacityTracker announces the free capacity of nodes, and how many more pods of each group fit. It computes
// both once per reconcile, in Advance.
type capacityTracker struct {
	events    *eventQueue
	nodes     *nodeState
	arrivals  *arrivalState
	groups    *groupState
	templates *templateState
	pools     *poolTracker

	podsTake    map[core.NodeID]engine.Spare // the requests of the pods on each node
	groupsDirty bool                         // the capacity for groups may have changed since it was announced
	dirtyNodes  map[core.NodeID]bool         // nodes whose free capacity may have changed since it was announced
	// addedSize has the empty capacity of the nodes that were added to each pool. Unlike free capacity, it does not change
	// with each pod.
	addedSize map[core.PoolID]engine.Spare
}

// countOnNode counts the requests of a pod on its node, and no longer on the node before. Empty: on
// none.
func (t *capacityTracker) countOnNode(p *trackedPod, node core.NodeID) {
	if p.countedOn == node {
		return
	}
	for id, times := range map[core.NodeID]int{p.countedOn: -1, node: 1} {
		t.dirtyNodes[id] = true
		t.podsTake[id] = t.podsTake[id].Plus(p.requests, times)
		if t.podsTake[id].Pods == 0 || id == "" {
			delete(t.podsTake, id)
		}
	}
	p.countedOn = node
	t.groupsDirty = true
}

// announceGroupCapacity emits how many more pods of each group fit on nodes that exist or are coming. It
// matters only where nodes may be added for the rest, and for groups with pods that have no node
// yet.
func (t *capacityTracker) announceGroupCapacity() {
	poolsChanged := t.pools.takeChanged()
	if !poolsChanged && !t.groupsDirty {
		return
	}
	t.groupsDirty = false
	if poolsChanged {
		clear(t.addedSize)
	}
	capacities := map[core.PoolID]poolCapacity{}
	for _, g := range inspect.InOrder(t.groups.byID) {
		next := g.announced
		next.Capacity = nil
		p := t.pools.byID[g.announced.Pool]
		grows := p != nil && p.growth != nil
		if grows && (len(g.gated) > 0 || g.hasUnplaced()) {
			left, ok := capacities[g.announced.Pool]
			if !ok {
				left = t.capacityOf(p)
				capacities[g.announced.Pool] = left
			}
			next.Capacity = intake.CapacitySoon(left.open, left.coming, g.announced.Size)
			next.Capacity.PerNode = left.newNode.Takes(g.announced.Size)
		}
		if update(&g.announced.Capacity, next.Capacity) {
			t.events.emit(engine.Event{Group: &next})
		}
	}
}

// poolCapacity is what the nodes of a pool have left.
type poolCapacity struct {
	open, coming []engine.Spare
	// NodeShape is what a node that the autoscaler adds has left after its DaemonSets. Zero: not known.
	newNode engine.Spare
}

func (t *capacityTracker) capacityOf(p *trackedPool) poolCapacity {
	var out poolCapacity
	var arriving []core.NodeID
	for id := range p.nodes {
		n := t.nodes.byID[id]
		if n != nil && n.isOpen() {
			out.open = append(out.open, t.spareOn(id))
			continue
		}
		out.coming = append(out.coming, t.spareOn(id))
		if n == nil || t.arrivals.byNode[id] != nil {
			arriving = append(arriving, id)
		}
	}
	if len(arriving) > 0 {
		out.newNode = t.emptyCapacity(t.typical(arriving))
		return out
	}
	if _, known := t.addedSize[p.id]; !known {
		t.addedSize[p.id] = t.emptyCapacity(t.typical(t.addedBefore(p)))
	}
	out.newNode = t.addedSize[p.id]
	return out
}

// addedBefore returns the existing nodes that show best what the autoscaler of a pool adds.
func (t *capacityTracker) addedBefore(p *trackedPool) []core.NodeID {
	var inPool, elsewhere, unidentified []core.NodeID
	nodeGroups := sets.New(p.nodeGroups...)
	for id, n := range t.nodes.byID {
		nodePool := n.settled.Labels[inspect.LabelNodePool]
		added := slices.Contains(p.nodePools, nodePool) || nodeGroups.Has(n.nodeGroup)
		switch {
		case added && p.nodes[id]:
			inPool = append(inPool, id)
		case added:
			elsewhere = append(elsewhere, id)
		case p.nodes[id] && nodePool == "" && n.nodeGroup == "":
			unidentified = append(unidentified, id)
		}
	}
	switch {
	case len(inPool) > 0:
		return inPool
	case len(elsewhere) > 0 || len(p.nodePools) > 0:
		return elsewhere
	}
	return unidentified // cluster-autoscaler may have added any of them
}

// typical returns a node of the median size, or nothing. Of two it returns the smaller: small nodes need more pulls for
// their DaemonSets.
func (t *capacityTracker) typical(nodes []core.NodeID) core.NodeID {
	counts := map[engine.Spare]int{}
	first := map[engine.Spare]core.NodeID{}
	total := 0
	for _, id := range nodes {
		if size := t.allocatable(id); size.Pods > 0 { // else its kubelet has not reported yet
			total++
			counts[size]++
			first[size] = min(id, cmp.Or(first[size], id))
		}
	}
	sizes := slices.SortedFunc(maps.Keys(counts), func(a, b engine.Spare) int {
		return cmp.Or(cmp.Compare(a.MilliCPU, b.MilliCPU), cmp.Compare(a.Memory, b.Memory), cmp.Compare(a.Pods, b.Pods))
	})
	passed := 0
	for _, size := range sizes {
		passed += counts[size]
		if 2*passed >= total {
			return first[size]
		}
	}
	return ""
}

// emptyCapacity returns what a node, or one that is coming, has left with only its DaemonSet pods.
func (t *capacityTracker) emptyCapacity(id core.NodeID) engine.Spare {
	n := t.nodes.byID[id]
	if n == nil {
		return t.spareOn(id)
	}
	_, daemonsTake := t.templates.nodeGroup(inspect.TemplateOfNode(n.settled))
	return t.allocatable(id).Plus(daemonsTake, -1)
}

// announceNodeCapacity emits the free capacity of nodes where it changed.
func (t *capacityTracker) announceNodeCapacity() {
	for id := range inspect.InOrder(t.dirtyNodes) {
		n := t.nodes.byID[id]
		if n == nil {
			continue // the node is gone, or was not seen yet
		}
		next := engine.Spare{Node: id}
		if n.isOpen() {
			next = inspect.SpareOf(n.object, t.spareOn(id))
		}
		if update(&n.spare, next) {
			t.events.emit(engine.Event{Spare: &next})
		}
	}
	clear(t.dirtyNodes)
}

// spareOn returns what is left on a node, or on one that is coming, once its DaemonSet pods run
// there. A node that is neither ready nor new has nothing.
func (t *capacityTracker) spareOn(id core.NodeID) engine.Spare {
	if n := t.nodes.byID[id]; n != nil {
		a := t.arrivals.byNode[id]
		if !inspect.TakesPods(n.object) && a == nil {
			return engine.Spare{}
		}
		if n.starting && a != nil { // only the DaemonSet pods that tolerate its startup taint are there yet
			return inspect.AmountOf(n.object.Status.Allocatable).Plus(a.daemonsTake, -1)
		}
		left := inspect.AmountOf(n.object.Status.Allocatable).Plus(t.podsTake[id], -1)
		if a != nil && len(n.daemonPods) == 0 { // DaemonSet pods all come at once
			left = left.Plus(a.daemonsTake, -1)
		}
		return left
	}
	if c := t.arrivals.claims[id]; c != nil {
		return c.template.Capacity.Plus(c.daemonsTake, -1)
	}
	return engine.Spare{}
}

// allocatable returns what a node, or one that is coming, has without any pod.
func (t *capacityTracker) allocatable(id core.NodeID) engine.Spare {
	if n := t.nodes.byID[id]; n != nil {
		return inspect.AmountOf(n.object.Status.Allocatable)
	}
	return t.arrivals.claims[id].template.Capacity
}

// invalidateGroups notes that the capacity for any group may have changed.
func (t *capacityTracker) invalidateGroups() {
	t.groupsDirty = true
	clear(t.addedSize)
}

// invalidateNode notes that the free capacity of a node may have changed.
func (t *capacityTracker) invalidateNode(id core.NodeID) { t.dirtyNodes[id] = true }
