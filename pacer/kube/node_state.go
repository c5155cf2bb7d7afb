package kube

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
)

// nodeState is what is known of nodes, and of the pods that may use them.
type nodeState struct {
	nodes      map[core.NodeID]*trackedNode
	untold     map[core.NodeID]bool // nodes whose status does not say yet that they were released
	pools      map[core.PoolID]*trackedPool
	podsTake   map[core.NodeID]engine.Spare // the requests of the pods on each node
	autoscaler bool                         // a cluster-autoscaler runs

	roomsDirty  bool                 // the room of groups may have changed since it was announced
	sparesDirty map[core.NodeID]bool // nodes whose spare room may have changed since it was announced
}

// trackedNode is a node with what was last announced of it.
type trackedNode struct {
	object    *corev1.Node
	announced engine.Node
	spare     engine.Spare

	wasReady    bool                // it took pods once
	rebooted    bool                // its boot ID changed
	daemonsTell bool                // its DaemonSet pods tell of all its pulls, so nothing stands in for it
	daemonPods  map[core.PodID]bool // DaemonSet pods that came while it was new
}

// trackedPool is the nodes that pods with the same constraints may use.
type trackedPool struct {
	id          core.PoolID
	constraints constraints
	groups      int // how many groups use it
	nodes       map[core.NodeID]bool
	discouraged map[core.NodeID]bool // those of nodes with a PreferNoSchedule taint that the pods do not tolerate
	growth      *engine.Growth       // what an autoscaler would add; nil: nothing
}

// noteBoot remembers what the object of the node will not tell later.
func (n *trackedNode) noteBoot(last *corev1.Node) {
	if last != nil && last.UID != n.object.UID { // another node with the same name
		n.wasReady, n.rebooted, n.daemonsTell = false, false, false
		last = nil
	}
	n.wasReady = n.wasReady || TakesPods(n.object) && !gate.NodeHeld(n.object)
	if last != nil {
		n.rebooted = n.rebooted || isOtherBoot(last.Status.NodeInfo.BootID, n.object.Status.NodeInfo.BootID)
	}
}

// isOtherBoot compares two boot IDs. An empty one is not known yet.
func isOtherBoot(before, after string) bool { return before != "" && after != "" && before != after }

// maxNewAge is how long a node is new that was never ready.
const maxNewAge = 10 * time.Minute

// isNew reports whether the node has yet to become ready for the first time. A node that reboots
// is not new: its object is old, it was seen ready, or its boot ID changed.
func (n *trackedNode) isNew(now time.Time) bool {
	created := n.object.CreationTimestamp
	young := !created.IsZero() && now.Sub(created.Time) < maxNewAge
	tookPods := n.wasReady || n.rebooted || TakesPods(n.object)
	return young && !tookPods
}

// KnownNode reports whether the node that a pod stands for exists.
func (s *nodeState) KnownNode(id core.PodID) bool {
	parts := strings.Split(string(id), "/")
	n := s.nodes[core.NodeID(parts[min(1, len(parts)-1)])]
	return n != nil && NodePodID(n.object) == id
}

// Hostnames returns the hostname labels of nodes, which node affinity can name. There are at most
// as many as fit into one term.
func (s *nodeState) Hostnames(nodes []core.NodeID) []string {
	var names []string
	for _, id := range nodes {
		if n := s.nodes[id]; n != nil && n.object.Labels[corev1.LabelHostname] != "" && len(names) < gate.MaxHostnames {
			names = append(names, n.object.Labels[corev1.LabelHostname])
		}
	}
	return names
}
