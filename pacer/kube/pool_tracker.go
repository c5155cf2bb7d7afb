package kube

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// poolTracker announces which nodes the pods of a group may use, and which nodes may be added for them.
type poolTracker struct {
	events    *eventQueue
	nodes     *nodeState
	arrivals  *arrivalState
	policies  *policyState
	accounts  *accountTracker
	templates *templateState

	byID    map[core.PoolID]*trackedPool
	changed bool // a pool was added, or its growth changed, since takeChanged was called
}

// trackedPool is the nodes that pods with the same constraints may use.
type trackedPool struct {
	id          core.PoolID
	constraints constraints
	name        string // what people call its nodes
	groups      int    // how many groups use it
	nodes       map[core.NodeID]bool
	discouraged map[core.NodeID]bool // those of nodes with a PreferNoSchedule taint that the pods do not tolerate
	growth      *engine.Growth       // what an autoscaler would add; nil: nothing
}

// refitPools checks for every pool whether it has the node. nil: the node is gone.
func (t *poolTracker) refitPools(id core.NodeID, n *corev1.Node) {
	for _, p := range inOrder(t.byID) {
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
	t.events.emit(engine.Event{Pool: &engine.Pool{
		ID: p.id, Nodes: slices.Sorted(maps.Keys(p.nodes)), Discouraged: slices.Sorted(maps.Keys(p.discouraged)), Growth: p.growth,
	}})
}

// usePool returns the pool of some constraints, and counts one more group that uses it.
func (t *poolTracker) usePool(c constraints) core.PoolID {
	id := core.PoolID(Digest(c))
	p := t.byID[id]
	if p == nil {
		p = &trackedPool{id: id, constraints: c, nodes: map[core.NodeID]bool{}, discouraged: map[core.NodeID]bool{}}
		for nodeID, n := range t.nodes.byID {
			fits := c.fits(n.object)
			note(p.nodes, nodeID, true, fits)
			note(p.discouraged, nodeID, true, fits && c.discourages(n.object))
		}
		for nodeID, claim := range t.arrivals.claims {
			note(p.nodes, nodeID, true, c.fits(claim.future))
		}
		p.growth = t.growthFor(p)
		t.changed = true
		t.byID[id] = p
		t.announcePool(p)
	}
	p.groups++
	return id
}

// leavePool counts one group less. A pool without groups is gone.
func (t *poolTracker) leavePool(id core.PoolID) {
	p := t.byID[id]
	p.groups--
	if p.groups == 0 {
		delete(t.byID, id)
		t.events.emit(engine.Event{PoolGone: id})
	}
}

func (t *poolTracker) updateAllGrowth() {
	for _, p := range inOrder(t.byID) {
		if t.updateGrowth(p) {
			t.announcePool(p)
		}
	}
}

// updateGrowth computes again what would be added to a pool, and reports whether that changed.
func (t *poolTracker) updateGrowth(p *trackedPool) bool {
	grows := update(&p.growth, t.growthFor(p))
	t.changed = t.changed || grows
	return grows
}

// growthFor returns what would be added to a pool for pods that find no capacity, or nil. An empty pool
// always grows before its pods pull: by an autoscaler whose objects were not seen yet, or by a
// person.
func (t *poolTracker) growthFor(p *trackedPool) *engine.Growth {
	var present []*corev1.Node
	for id := range inOrder(p.nodes) {
		if n := t.nodes.byID[id]; n != nil {
			present = append(present, n.object)
			break
		}
	}
	additions := t.templates.additions()
	for name, template := range inOrder(t.templates.nodePools) {
		template.Images = t.templates.preloaded[name]
		additions.NodePools = append(additions.NodePools, template)
	}
	return additions.growth(p.constraints, present, len(p.nodes) == 0, t.policies.rules, t.accounts.accountsFor)
}

// takeChanged reports whether a pool was added, or its growth changed, since the last call.
func (t *poolTracker) takeChanged() bool {
	changed := t.changed
	t.changed = false
	return changed
}
