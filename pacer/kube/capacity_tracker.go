package kube

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/intake"
)

// capacityTracker announces the free capacity of nodes, and how many more pods of each group fit. It computes
// both once per reconcile, in Advance.
type capacityTracker struct {
	events   *eventQueue
	nodes    *nodeState
	arrivals *arrivalState
	groups   *groupState
	pools    *poolTracker

	podsTake    map[core.NodeID]engine.Spare // the requests of the pods on each node
	groupsDirty bool                         // the capacity for groups may have changed since it was announced
	dirtyNodes  map[core.NodeID]bool         // nodes whose free capacity may have changed since it was announced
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
	type spares struct{ open, coming, empty []engine.Spare }
	rooms := map[core.PoolID]spares{}
	for _, g := range inOrder(t.groups.byID) {
		next := g.announced
		next.Room = nil
		p := t.pools.byID[g.announced.Pool]
		grows := p != nil && p.growth != nil
		if grows && (len(g.held) > 0 || g.hasUnplaced()) {
			left, ok := rooms[g.announced.Pool]
			if !ok {
				for id := range p.nodes {
					if whole := t.allocatable(id); !slices.Contains(left.empty, whole) {
						left.empty = append(left.empty, whole)
					}
					if n := t.nodes.byID[id]; n != nil && isOpen(n.object) {
						left.open = append(left.open, t.spareOn(id))
					} else {
						left.coming = append(left.coming, t.spareOn(id))
					}
				}
				rooms[g.announced.Pool] = left
			}
			next.Room = intake.RoomSoon(left.open, left.coming, g.announced.Size)
			for _, whole := range left.empty {
				next.Room.PerNode = max(next.Room.PerNode, whole.Takes(g.announced.Size))
			}
		}
		if update(&g.announced.Room, next.Room) {
			t.events.emit(engine.Event{Group: &next})
		}
	}
}

// announceNodeCapacity emits the free capacity of nodes where it changed.
func (t *capacityTracker) announceNodeCapacity() {
	for id := range inOrder(t.dirtyNodes) {
		n := t.nodes.byID[id]
		if n == nil {
			continue // the node is gone, or was not seen yet
		}
		if next := spareOf(n.object, t.spareOn(id)); update(&n.spare, next) {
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
		if !TakesPods(n.object) && a == nil {
			return engine.Spare{}
		}
		left := capacity(n.object.Status.Allocatable).Plus(t.podsTake[id], -1)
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
		return capacity(n.object.Status.Allocatable)
	}
	return t.spareOn(id)
}

// invalidateGroups notes that the capacity for any group may have changed.
func (t *capacityTracker) invalidateGroups() { t.groupsDirty = true }

// invalidateNode notes that the free capacity of a node may have changed.
func (t *capacityTracker) invalidateNode(id core.NodeID) { t.dirtyNodes[id] = true }
