package policy

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/intake"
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
		n.tellClaims(id)
		n.signal()
	}
}

// pollSoon notes that the status of a node group has changed. Polls that would find no change are not simulated.
func (n *nodes) pollSoon(id model.PoolID) {
	if !hasStatus(&n.spec.NodePools[id]) || n.pollAt != never {
		return
	}
	n.pollAt = n.world.Now().Truncate(statusPollInterval) + statusPollInterval
	if !n.signalled && n.pollAt < n.turnAt {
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

// seemsToGrow reports whether the controller expects an autoscaler to add nodes to a node pool.
func (n *nodes) seemsToGrow(id model.PoolID) bool {
	return hasClaims(&n.spec.NodePools[id]) || n.statuses[id].grows
}

// growth returns what autoscalers seem able to add to a pool.
func (n *nodes) growth(p *pool, isEmpty bool) *engine.Growth {
	var kinds []engine.Growth
	for _, id := range p.members {
		if !n.seemsToGrow(id) {
			continue
		}
		member := &n.spec.NodePools[id]
		kind := engine.Growth{
			Egress: n.registries.exitsOf(member.Egress), Bundle: n.registries.uses(n.daemonImages(id)), Held: n.policyHolds(id),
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

// room returns how many more pods fit on the nodes of a pool, with those that are held or have a NodeClaim.
func (n *nodes) room(p *pool) engine.Room {
	room, nodes := engine.Room{}, 0
	for _, id := range p.members {
		member, perNode := n.world.Pool(id), n.spec.NodePools[id].PodsPerNode
		claims := n.claims[id].next - n.claims[id].first
		nodes += member.Nodes + claims
		room.Nodes += member.Open + member.Held + claims
		room.Coming += (member.Held + claims) * perNode
		room.Pods += member.Places
		if n.seemsToGrow(id) {
			room.PerNode = max(room.PerNode, perNode)
		}
	}
	room.Pods += room.Coming
	if nodes == 0 {
		room.PerNode = 0 // only a node or a NodeClaim shows the size
	}
	return room
}
