package tracking

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// NodesHoldable notes whether the API server lets us hold nodes.
func (t *Tracker) NodesHoldable(now time.Time, allowed bool) []engine.Event {
	t.arrivalTracker.setNodesHoldable(now, allowed)
	return t.events.take()
}

// ExemptNode notes why a new node is not held. Its pulls begin now.
func (t *Tracker) ExemptNode(now time.Time, n *corev1.Node, reason core.Reason) []engine.Event {
	t.arrivalTracker.exemptNode(now, n, reason)
	return t.events.take()
}

// MarkNodeReleasing notes that the release of a node is under way, or failed.
func (t *Tracker) MarkNodeReleasing(n *corev1.Node, leaving bool) {
	t.arrivalTracker.setReleasing(n, leaving)
}

// Node takes in a node that was seen at now.
func (t *Tracker) Node(now time.Time, n *corev1.Node) []engine.Event {
	t.nodeTracker.updateNode(now, n)
	return t.events.take()
}

// NodeGone takes in the end of a node.
func (t *Tracker) NodeGone(name string) []engine.Event {
	t.nodeTracker.removeNode(name)
	return t.events.take()
}

// DaemonSet takes in a DaemonSet.
func (t *Tracker) DaemonSet(now time.Time, d *appsv1.DaemonSet) []engine.Event {
	t.nodeTracker.updateDaemonSet(now, d)
	return ObserveSet(t, d)
}

// DaemonSetGone takes in the end of a DaemonSet.
func (t *Tracker) DaemonSetGone(now time.Time, namespace, name string) []engine.Event {
	t.nodeTracker.removeDaemonSet(now, namespace, name)
	delete(t.workloads.byOwner, workload.Owner{Kind: workload.DaemonSetKind, Namespace: namespace, Name: name})
	return t.events.take()
}

// NodePool takes in a Karpenter NodePool.
func (t *Tracker) NodePool(now time.Time, u *unstructured.Unstructured) []engine.Event {
	t.nodeTracker.updateNodePool(now, u)
	return t.events.take()
}

// NodePoolGone takes in the end of a NodePool.
func (t *Tracker) NodePoolGone(now time.Time, name string) []engine.Event {
	t.nodeTracker.removeNodePool(now, name)
	return t.events.take()
}

// NodeClaim takes in a NodeClaim. Until its node exists, the claim counts as demand.
func (t *Tracker) NodeClaim(now time.Time, u *unstructured.Unstructured) []engine.Event {
	t.nodeTracker.updateNodeClaim(now, u)
	return t.events.take()
}

// NodeClaimGone takes in the end of a NodeClaim.
func (t *Tracker) NodeClaimGone(name string) []engine.Event {
	t.nodeTracker.removeNodeClaim(name)
	return t.events.take()
}

// AutoscalerStatus takes in the status of cluster-autoscaler. One that says the same as the last costs nothing.
// It also decides, by the pods and policies seen so far, whether nodes may be held beside that autoscaler.
func (t *Tracker) AutoscalerStatus(now time.Time, status inspect.AutoscalerStatus) []engine.Event {
	t.nodeTracker.setAutoscaler(now, status)
	t.arrivalTracker.checkAutoscaler(now)
	return t.events.take()
}
