package tracking

import (
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/nodegroups"
)

// nodeGroupState stores the status of cluster-autoscaler, and which nodes belong to its groups.
type nodeGroupState struct {
	nodes *nodeState

	status inspect.AutoscalerStatus
	index  nodegroups.Index
	// members has the nodes by the ID of their group. Those whose group is not known are under the empty ID.
	members inspect.Index[string, core.NodeID, *trackedNode]
	// unseen has, for each group, how many nodes the status already counts as registered while our watch is behind.
	unseen map[string]int
}

// setStatus stores the status, and reports whether it changed.
func (s *nodeGroupState) setStatus(next inspect.AutoscalerStatus) bool {
	if s.status.Equal(next) {
		return false
	}
	before := map[string]nodegroups.Group{}
	for _, g := range inspect.NodeGroupsOf(s.status) {
		before[g.ID] = g
	}
	for _, g := range inspect.NodeGroupsOf(next) {
		s.unseen[g.ID] += max(0, min(before[g.ID].Pending, g.Registered-before[g.ID].Registered))
	}
	s.status = next
	s.forgetUnseen()
	if index := nodegroups.NewIndex(inspect.NodeGroupsOf(next)); !maps.Equal(index, s.index) {
		s.index = index
		for _, n := range s.nodes.byID {
			s.noteNode(n)
		}
	}
	return true
}

// noteNode finds the group of a node that is new, or has other labels.
func (s *nodeGroupState) noteNode(n *trackedNode) {
	s.forgetNode(n)
	s.forgetUnseen()
	n.nodeGroup = ""
	if n.settled.Labels[inspect.LabelNodePool] == "" {
		n.nodeGroup = s.index.GroupOf(n.object.Name, n.poolLabel)
		s.members.Note(n.nodeGroup, core.NodeID(n.object.Name), n, true)
	}
}

func (s *nodeGroupState) forgetNode(n *trackedNode) {
	s.members.Note(n.nodeGroup, core.NodeID(n.object.Name), n, false)
}

// behind returns how many more nodes cluster-autoscaler has seen than we have.
func (s *nodeGroupState) behind() int {
	if inspect.ParsedStatus(s.status) == nil {
		return 0
	}
	return max(0, inspect.ParsedStatus(s.status).Nodes-len(s.nodes.byID))
}

func (s *nodeGroupState) forgetUnseen() {
	if s.behind() == 0 {
		clear(s.unseen)
	}
}

// serving returns the groups that may add nodes to a pool. In doubt a group may.
func (s *nodeGroupState) serving(now time.Time, c inspect.Constraints, pool map[core.NodeID]bool) []estimate.ServingGroup {
	var out []estimate.ServingGroup
	for _, g := range inspect.NodeGroupsOf(s.status) {
		unseen := min(s.unseen[g.ID], s.behind())
		if !g.CanGrow() && unseen == 0 {
			continue
		}
		members := s.members[g.ID]
		if g.Registered == 0 && g.Pending == 0 {
			members = nil // their names only look like those of the group
		}
		sample := firstIn(pool, members)
		if sample == nil && showsOtherNodes(now, c, g, members) {
			continue
		}
		if len(members) == 0 {
			members = s.members[""]
		}
		out = append(out, estimate.ServingGroup{Group: g, Sample: sample, Requested: g.Pending + unseen + startingOutside(now, c, g, pool, members)})
	}
	return out
}

// firstIn returns the first node by name that is in the pool, or nil.
func firstIn(pool map[core.NodeID]bool, nodes map[core.NodeID]*trackedNode) *corev1.Node {
	var first *corev1.Node
	for id, n := range nodes {
		if (first == nil || string(id) < first.Name) && pool[id] {
			first = n.settled
		}
	}
	return first
}

// showsOtherNodes reports whether the members of a group, none of which is in the pool, show that its next nodes will not
// be there either. Nodes that still start show nothing, and neither do those that are outside only because they leave.
func showsOtherNodes(now time.Time, c inspect.Constraints, g nodegroups.Group, members map[core.NodeID]*trackedNode) bool {
	mayJoin := mayJoinLater(now, c)
	fits := c.Matcher()
	shows := false
	for _, n := range members {
		if g.HasNodesOnTheirWay() && mayJoin(n) {
			continue
		}
		if inspect.HasPassingTaint(n.settled) && fits(inspect.WithoutPassingTaints(n.settled)) {
			return false
		}
		shows = true
	}
	return shows
}

// startingOutside counts the nodes of a group that have registered, and may join the pool once they have started. A node
// with a taint that only cluster-autoscaler knows as a startup taint would otherwise be counted nowhere.
func startingOutside(now time.Time, c inspect.Constraints, g nodegroups.Group, pool map[core.NodeID]bool, members map[core.NodeID]*trackedNode) int {
	if g.Starting == 0 {
		return 0
	}
	mayJoin := mayJoinLater(now, c)
	starting := 0
	for id, n := range members {
		if !pool[id] && mayJoin(n) {
			starting++
		}
	}
	return min(starting, g.Starting)
}

// mayJoinLater returns whether a node is young, and either has the labels that the pods select or may still get them.
func mayJoinLater(now time.Time, c inspect.Constraints) func(*trackedNode) bool {
	c.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	hasLabels := c.Matcher()
	return func(n *trackedNode) bool {
		return isYoung(now, n.object) && (inspect.AwaitsCloudLabels(n.object) || hasLabels(n.settled))
	}
}
