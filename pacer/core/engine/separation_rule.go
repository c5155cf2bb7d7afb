package engine

import "math"

// These methods are the scheduler's filters InterPodAffinity, NodePorts and PodTopologySpread. They judge both the pods that the engine
// places and the replacements of kept pods.

// NodeAccess is what the selectors and tolerations of a pod make of a node.
type NodeAccess int

const (
	// NodeNotSelected does not match the pod's node selector or required node affinity. A cordoned or tainted node without a hostname
	// label is treated alike, because it is no domain of a spread over nodes.
	NodeNotSelected NodeAccess = iota
	// NodeClosed is selected, but is cordoned or has a taint that the pod does not tolerate.
	NodeClosed
	// NodeOpen is in the pod's pool.
	NodeOpen
)

// CountsOn reports whether the rule counts a node and its pods. By default, a cordoned node still counts for the skew.
func (r Separation) CountsOn(node NodeAccess) bool {
	return r.MaxSkew == 0 || node == NodeOpen || node == NodeClosed && !r.HonorsTaints
}

// SpreadsOverClosedNodes reports whether the rule can keep a pod Pending until a closed node opens.
func (r Separation) SpreadsOverClosedNodes() bool { return r.MaxSkew > 0 && r.CountsOn(NodeClosed) }

// CountsTerminating reports whether the rule counts a deleted pod until it has exited.
func (r Separation) CountsTerminating() bool { return r.MaxSkew == 0 }

// Capacity returns how many more pods the rule allows on a node or in a zone with that many counted pods. fewest is how many the emptiest
// one has.
//
// Example: maxSkew is 2, the emptiest node has 1 pod, and this one has 2. It takes 1 more.
func (r Separation) Capacity(pods, fewest int) int {
	switch {
	case r.MaxSkew > 0:
		return max(0, fewest+r.MaxSkew-pods)
	case pods > 0:
		return 0
	}
	return math.MaxInt
}
