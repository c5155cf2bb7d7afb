package kube

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/intake"
)

// poolTracker announces which nodes the pods of a group may use, which may be added, and how much room they have.
type poolTracker struct{ *changes }

// refitPools checks for every pool whether it has the node. nil: the node is gone.
func (t *poolTracker) refitPools(id core.NodeID, n *corev1.Node) {
	for _, p := range inOrder(t.pools) {
		fits := n != nil && p.constraints.fits(n)
		discouraged := fits && p.constraints.discourages(n)
		if fits == p.nodes[id] && discouraged == p.discouraged[id] {
			continue
		}
		note(p.discouraged, id, true, discouraged)
		empty := len(p.nodes) == 0
		note(p.nodes, id, true, fits)
		if empty != (len(p.nodes) == 0) {
			t.updateGrowth(p)
		}
		t.announcePool(p)
	}
}

func (t *poolTracker) announcePool(p *trackedPool) {
	t.emit(engine.Event{Pool: &engine.Pool{
		ID: p.id, Nodes: slices.Sorted(maps.Keys(p.nodes)), Discouraged: slices.Sorted(maps.Keys(p.discouraged)), Growth: p.growth,
	}})
}

// usePool returns the pool of some constraints, and counts one more group that uses it.
func (t *poolTracker) usePool(c constraints) core.PoolID {
	id := core.PoolID(Digest(c))
	p := t.pools[id]
	if p == nil {
		p = &trackedPool{id: id, constraints: c, nodes: map[core.NodeID]bool{}, discouraged: map[core.NodeID]bool{}}
		for nodeID, n := range t.nodes {
			fits := c.fits(n.object)
			note(p.nodes, nodeID, true, fits)
			note(p.discouraged, nodeID, true, fits && c.discourages(n.object))
		}
		for nodeID, claim := range t.claims {
			note(p.nodes, nodeID, true, c.fits(claim.future))
		}
		p.growth = t.growthFor(p)
		t.roomsDirty = true
		t.pools[id] = p
		t.announcePool(p)
	}
	p.groups++
	return id
}

// leavePool counts one group less. A pool without groups is gone.
func (t *poolTracker) leavePool(id core.PoolID) {
	p := t.pools[id]
	if p.groups--; p.groups == 0 {
		delete(t.pools, id)
		t.emit(engine.Event{PoolGone: id})
	}
}

// ClusterAutoscaler notes whether a cluster-autoscaler runs.
func (t *poolTracker) ClusterAutoscaler(now time.Time, runs bool) []engine.Event {
	t.seenAt = now
	if t.autoscaler != runs {
		t.autoscaler = runs
		t.updateAllGrowth()
	}
	return t.takeEvents()
}

func (t *poolTracker) updateAllGrowth() {
	for _, p := range inOrder(t.pools) {
		if t.updateGrowth(p) {
			t.announcePool(p)
		}
	}
}

// updateGrowth computes again what would be added to a pool, and reports whether that changed.
func (t *poolTracker) updateGrowth(p *trackedPool) bool {
	grows := update(&p.growth, t.growthFor(p))
	t.roomsDirty = t.roomsDirty || grows
	return grows
}

// growthFor returns what would be added to a pool for pods that find no room, or nil. An empty pool
// always grows before its pods pull: by an autoscaler whose objects were not seen yet, or by a
// person.
func (t *poolTracker) growthFor(p *trackedPool) *engine.Growth {
	var present []*corev1.Node
	for id := range inOrder(p.nodes) {
		if n := t.nodes[id]; n != nil {
			present = append(present, n.object)
			break
		}
	}
	additions := t.additions()
	for name, template := range inOrder(t.nodePools) {
		template.Images = t.preloaded[name]
		additions.NodePools = append(additions.NodePools, template)
	}
	return additions.growth(p.constraints, present, len(p.nodes) == 0, t.rules, t.accountsFor)
}

// countOnNode counts the requests of a pod on its node, and no longer on the node before. Empty: on
// none.
func (t *poolTracker) countOnNode(p *trackedPod, node core.NodeID) {
	if p.countedOn == node {
		return
	}
	for id, times := range map[core.NodeID]int{p.countedOn: -1, node: 1} {
		t.sparesDirty[id] = true
		if t.podsTake[id] = t.podsTake[id].Plus(p.requests, times); t.podsTake[id].Pods == 0 || id == "" {
			delete(t.podsTake, id)
		}
	}
	p.countedOn, t.roomsDirty = node, true
}

// announceRooms emits how many more pods of each group fit on nodes that exist or are coming. It
// matters only where nodes may be added for the rest, and for groups with pods that have no node
// yet.
func (t *poolTracker) announceRooms() {
	if !t.roomsDirty {
		return
	}
	t.roomsDirty = false
	type spares struct{ open, coming []engine.Spare }
	rooms := map[core.PoolID]spares{}
	for _, g := range inOrder(t.groups) {
		next := g.announced
		next.Room = nil
		p := t.pools[g.announced.Pool]
		grows := p != nil && p.growth != nil
		if grows && (len(g.held) > 0 || g.hasUnplaced()) {
			left, ok := rooms[g.announced.Pool]
			if !ok {
				for id := range p.nodes {
					if n := t.nodes[id]; n != nil && isOpen(n.object) {
						left.open = append(left.open, t.spareOn(id))
					} else {
						left.coming = append(left.coming, t.spareOn(id))
					}
				}
				rooms[g.announced.Pool] = left
			}
			next.Room = intake.RoomSoon(left.open, left.coming, g.announced.Size)
		}
		if update(&g.announced.Room, next.Room) {
			t.emit(engine.Event{Group: &next})
		}
	}
}

// announceSpares emits the spare room of nodes where it changed.
func (t *poolTracker) announceSpares() {
	for id := range inOrder(t.sparesDirty) {
		n := t.nodes[id]
		if n == nil {
			continue // the node is gone, or was not seen yet
		}
		if next := spareOf(n.object, t.spareOn(id)); update(&n.spare, next) {
			t.emit(engine.Event{Spare: &next})
		}
	}
	clear(t.sparesDirty)
}

// spareOn returns what is left on a node, or on one that is coming, once its DaemonSet pods run
// there. A node that is neither ready nor new has nothing.
func (t *poolTracker) spareOn(id core.NodeID) engine.Spare {
	if n, a := t.nodes[id], t.arrivals[id]; n != nil {
		if !TakesPods(n.object) && a == nil {
			return engine.Spare{}
		}
		left := capacity(n.object.Status.Allocatable).Plus(t.podsTake[id], -1)
		if a != nil && len(n.daemonPods) == 0 { // DaemonSet pods all come at once
			left = left.Plus(a.daemonsTake, -1)
		}
		return left
	}
	if c := t.claims[id]; c != nil {
		return c.template.Capacity.Plus(c.daemonsTake, -1)
	}
	return engine.Spare{}
}
