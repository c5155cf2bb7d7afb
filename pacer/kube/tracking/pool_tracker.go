package tracking

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/nodegroups"
)

// poolTracker announces which nodes the pods of a group may use, and which nodes may be added for them.
type poolTracker struct {
	events     *eventQueue
	nodes      *nodeState
	nodeGroups *nodeGroupState
	arrivals   *arrivalState
	policies   *policyState
	accounts   *accountTracker
	templates  *templateState

	byID    map[core.PoolID]*trackedPool
	changed bool // a pool was added, or who adds its nodes changed, since takeChanged was called
}

// trackedPool is the nodes that pods with the same constraints may use.
type trackedPool struct {
	id          core.PoolID
	constraints inspect.Constraints
	name        string // what people call its nodes
	groups      int    // how many groups use it
	nodes       map[core.NodeID]bool
	discouraged map[core.NodeID]bool // those of nodes with a PreferNoSchedule taint that the pods do not tolerate
	closed      map[core.NodeID]bool // see [engine.Pool.Closed]
	growth      *engine.Growth       // what an autoscaler would add; nil: nothing
	// NodePools and nodeGroups would add it. They are the names of NodePools, and the IDs of node groups.
	nodePools, nodeGroups []string
	stale                 bool // its growth or name may have changed. refreshPools computes them once per reconcile
}

// refitPools checks for every pool whether it has the node. nil: the node is gone.
func (t *poolTracker) refitPools(id core.NodeID, n *corev1.Node) {
	for _, p := range inspect.InOrder(t.byID) {
		access := engine.NodeNotSelected
		if n != nil {
			access = p.constraints.Access()(n)
		}
		fits := access == engine.NodeOpen
		closed := access == engine.NodeClosed
		discouraged := fits && p.constraints.Discourages(n)
		// A node outside the pool can show that its node group does not serve the pool.
		p.stale = p.stale || fits || p.nodes[id] || inspect.ParsedStatus(t.nodeGroups.status) != nil
		if fits == p.nodes[id] && discouraged == p.discouraged[id] && closed == p.closed[id] {
			continue
		}
		note(p.discouraged, id, true, discouraged)
		note(p.closed, id, true, closed)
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
		ID: p.id, Name: p.name, Nodes: slices.Sorted(maps.Keys(p.nodes)), Discouraged: slices.Sorted(maps.Keys(p.discouraged)),
		Closed: slices.Sorted(maps.Keys(p.closed)), Growth: p.growth,
	}})
}

// usePool returns the pool of some constraints, and counts one more group that uses it.
func (t *poolTracker) usePool(c inspect.Constraints) core.PoolID {
	id := core.PoolID(inspect.Digest(c))
	p := t.byID[id]
	if p == nil {
		p = &trackedPool{id: id, constraints: c, nodes: map[core.NodeID]bool{}, discouraged: map[core.NodeID]bool{}, closed: map[core.NodeID]bool{}}
		accessTo := c.Access()
		for nodeID, n := range t.nodes.byID {
			access := accessTo(n.settled)
			fits := access == engine.NodeOpen
			note(p.closed, nodeID, true, access == engine.NodeClosed)
			note(p.nodes, nodeID, true, fits)
			note(p.discouraged, nodeID, true, fits && c.Discourages(n.settled))
		}
		for nodeID, claim := range t.arrivals.claims {
			note(p.nodes, nodeID, true, c.Fits(claim.future))
		}
		t.updateGrowth(p)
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
	for _, p := range inspect.InOrder(t.byID) {
		if t.updateGrowth(p) {
			t.announcePool(p)
		}
	}
}

// invalidatePools notes that the growth of any pool may have changed.
func (t *poolTracker) invalidatePools() {
	for _, p := range t.byID {
		p.stale = true
	}
}

// refreshPools announces the stale pools whose growth or name changed.
func (t *poolTracker) refreshPools() {
	for _, p := range inspect.InOrder(t.byID) {
		if p.stale && t.updateGrowth(p) {
			t.announcePool(p)
		}
	}
}

// updateGrowth computes again what would be added to a pool for pods that find no capacity, and what the pool is called.
// It reports whether either changed. An empty pool always grows before its pods pull: by an autoscaler whose objects were
// not seen yet, or by a person.
func (t *poolTracker) updateGrowth(p *trackedPool) bool {
	additions := t.templates.additions()
	added := estimate.FromKarpenter(additions, p.constraints)
	// Karpenter provisions nothing while any NodeClaim is not launched (Synced in its pkg/controllers/state/cluster.go).
	added.Requested = len(t.arrivals.unlaunched)
	var groups []estimate.ServingGroup
	if len(added.Kinds) == 0 {
		groups = t.nodeGroups.serving(t.nodes.seenAt, p.constraints, p.nodes)
		added = estimate.FromAutoscaler(additions, p.constraints, t.anyNodeIfNeeded(p, groups), groups)
	}
	var groupIDs []string
	for _, g := range groups {
		groupIDs = append(groupIDs, g.ID)
	}
	p.stale = false
	otherPools := update(&p.nodePools, added.NodePools)
	otherGroups := update(&p.nodeGroups, groupIDs)
	renamed := update(&p.name, joinNames(t.namesOf(p, groups)))
	grewBefore := p.growth != nil
	grows := update(&p.growth, estimate.GrowthOf(additions, added, len(p.nodes) == 0, t.policies.rules, t.accounts.accountsFor))
	t.changed = t.changed || grewBefore != (p.growth != nil) || otherPools || otherGroups
	return grows || renamed
}

// anyNodeIfNeeded returns a node of the pool to stand for those that cluster-autoscaler adds, or nil. It spares the search
// where every group has a node of its own to show.
func (t *poolTracker) anyNodeIfNeeded(p *trackedPool, groups []estimate.ServingGroup) *corev1.Node {
	status := t.nodeGroups.status
	groupsUnknown := status.Runs && inspect.ParsedStatus(status) == nil
	if groupsUnknown || slices.ContainsFunc(groups, func(g estimate.ServingGroup) bool { return g.Sample == nil }) {
		return firstIn(p.nodes, t.nodes.byID)
	}
	return nil
}

// namesOf returns what people call the nodes of a pool: their NodePools, else the pools or node groups of its nodes, else
// the node groups that may serve it.
func (t *poolTracker) namesOf(p *trackedPool, serving []estimate.ServingGroup) sets.Set[string] {
	names := sets.New(p.nodePools...)
	if len(names) > 0 {
		return names
	}
	groupIDs := sets.New[string]()
	for id := range p.nodes {
		switch n := t.nodes.byID[id]; {
		case n == nil: // it is a NodeClaim
		case n.poolLabel == "" && n.nodeGroup != "":
			groupIDs.Insert(n.nodeGroup)
		default:
			names.Insert(cmp.Or(n.poolLabel, inspect.UnnamedPool))
		}
	}
	for id := range groupIDs {
		names.Insert(nodegroups.Group{ID: id}.Name())
	}
	if len(names) == 0 {
		for _, g := range serving {
			names.Insert(g.Name())
		}
	}
	return names
}

// maxPoolName is how many bytes the name of a pool has at most. It appears in messages and in labels of metrics.
const maxPoolName = 100

// joinNames returns names in order, separated by commas. It cuts off what is too long.
func joinNames(names sets.Set[string]) string {
	const more = "..."
	joined := strings.Join(sets.List(names), ",")
	if len(joined) <= maxPoolName {
		return joined
	}
	return strings.ToValidUTF8(joined[:maxPoolName-len(more)], "") + more
}

// takeChanged reports whether a pool was added, or who adds its nodes changed, since the last call.
func (t *poolTracker) takeChanged() bool {
	changed := t.changed
	t.changed = false
	return changed
}
