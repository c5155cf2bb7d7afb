package policy

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// This file has what the controller can see of autoscalers. Karpenter shows each node as a NodeClaim before it registers, but its
// limits are not read. cluster-autoscaler shows only numbers in its status, and a managed one may show nothing.

// statusPollInterval is how often the controller reads the status of cluster-autoscaler.
const statusPollInterval = 5 * time.Second

// groupStatus is a node group as the status of cluster-autoscaler showed it at the last poll.
type groupStatus struct {
	requested int  // nodes that are ordered and not registered
	grows     bool // it is below its maximum, or nodes are on their way
}

func hasClaims(p *scenario.NodePool) bool {
	return p.Autoscaler != nil && p.Autoscaler.Type == scenario.Karpenter
}

func hasStatus(p *scenario.NodePool) bool {
	return p.Autoscaler != nil && p.Autoscaler.Type == scenario.ClusterAutoscaler && !p.Autoscaler.StatusUnavailable
}

// ordered notes that the autoscaler of a node pool has asked for a node.
func (n *nodes) ordered(id model.PoolID) {
	n.pollSoon(id)
	if hasClaims(&n.spec.NodePools[id]) {
		n.announceClaims(id)
		n.signal()
	}
}

// pollSoon notes that the status of a node group has changed. Polls that would find no change are not simulated.
func (n *nodes) pollSoon(id model.PoolID) {
	if !hasStatus(&n.spec.NodePools[id]) || n.pollAt != never {
		return
	}
	n.pollAt = n.world.Now().Truncate(statusPollInterval) + statusPollInterval
	if !n.signalled && n.pollAt < n.cycleAt {
		n.wakeAt(max(n.pollAt, n.writtenAt))
	}
}

// pollStatus reads the status of cluster-autoscaler, if that is due.
func (n *nodes) pollStatus() {
	if n.world.Now() < n.pollAt {
		return
	}
	n.pollAt = never
	for id := range model.PoolID(len(n.spec.NodePools)) {
		if member := &n.spec.NodePools[id]; member.Cluster != n.cluster || !hasStatus(member) {
			continue
		}
		group := n.world.Pool(id)
		if status := (groupStatus{requested: group.Coming, grows: group.More+group.Coming > 0}); status != n.statuses[id] {
			n.statuses[id] = status
			n.poolChanged(id)
		}
	}
}

// suppliers returns the node pools from which the controller expects new nodes for a pool. Where a NodePool matches, it does not
// look at cluster-autoscaler. The status shows no labels, so a node group without nodes seems to suit all pods.
func (n *nodes) suppliers(p *pool) (ids []model.PoolID) {
	for _, id := range p.members {
		if hasClaims(&n.spec.NodePools[id]) {
			ids = append(ids, id)
		}
	}
	if len(ids) > 0 {
		return ids
	}
	for id := range model.PoolID(len(n.statuses)) {
		if n.statuses[id].grows && (slices.Contains(p.members, id) || n.world.Pool(id).Nodes == 0) {
			ids = append(ids, id)
		}
	}
	return ids
}

// growth returns what autoscalers seem able to add to a pool.
func (n *nodes) growth(p *pool, isEmpty bool) *engine.Growth {
	var kinds []engine.Growth
	for _, id := range p.suppliers {
		member := &n.spec.NodePools[id]
		kind := engine.Growth{
			Egress: n.registries.exitsOf(member.Egress), Bundle: n.registries.uses(n.daemonImages(id)), Held: n.maxHold > 0,
			Announced: hasClaims(member), Counted: hasStatus(member), Requested: n.statuses[id].requested,
		}
		for i := range n.spec.Images { // only a NodePool says what its nodes have from the start
			if hasClaims(member) && slices.Contains(member.Warm, n.spec.Images[i].Name) {
				kind.Images = append(kind.Images, n.registries.images[i])
			}
		}
		kinds = append(kinds, kind)
	}
	return intake.Growth(kinds, isEmpty)
}

// capacity returns how many more pods fit on the nodes of a pool, with those that are held or have a NodeClaim.
func (n *nodes) capacity(p *pool) engine.Capacity {
	capacity := engine.Capacity{PerNode: n.placesOfNewNode(p)}
	for _, id := range p.members {
		member := n.world.Pool(id)
		coming := member.Held + n.claims[id].count()
		capacity.Nodes += member.Open + coming
		capacity.Coming += coming * n.spec.NodePools[id].PodsPerNode
		capacity.Pods += member.Places
	}
	capacity.Pods += capacity.Coming
	return capacity
}

// placesOfNewNode returns how many pods a new node of a pool seems to take, or 0. Only a node or a NodeClaim shows a size: at best
// one that is on its way, else one from the same supplier.
func (n *nodes) placesOfNewNode(p *pool) int {
	arriving := func(id model.PoolID) int { return n.world.Pool(id).Held + n.claims[id].count() }
	existing := func(id model.PoolID) int { return n.world.Pool(id).Nodes }
	if places := cmp.Or(n.medianPlaces(p.members, arriving), n.medianPlaces(p.suppliers, existing)); places > 0 {
		return places
	}
	if len(p.suppliers) > 0 && hasClaims(&n.spec.NodePools[p.suppliers[0]]) {
		return 0
	}
	return n.medianPlaces(p.members, func(id model.PoolID) int {
		if hasStatus(&n.spec.NodePools[id]) {
			return 0
		}
		return existing(id) // it is in no known node group, so it may be like the new ones
	})
}

// medianPlaces returns the median size of some nodes of these node pools, or 0 if there are none. Of two it returns the smaller.
func (n *nodes) medianPlaces(ids []model.PoolID, count func(model.PoolID) int) (median int) {
	for _, id := range ids {
		places, upToThis, all := n.spec.NodePools[id].PodsPerNode, 0, 0
		for _, other := range ids {
			all += count(other)
			if n.spec.NodePools[other].PodsPerNode <= places {
				upToThis += count(other)
			}
		}
		if upToThis > 0 && 2*upToThis >= all {
			median = min(places, cmp.Or(median, places))
		}
	}
	return median
}
