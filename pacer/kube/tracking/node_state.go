package tracking

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/imagelist"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// nodeState stores the nodes, and the DaemonSets that run on them.
type nodeState struct {
	byID       map[core.NodeID]*trackedNode
	untold     map[core.NodeID]bool         // nodes whose status does not say yet that they were released
	starting   map[core.NodeID]bool         // nodes that still have a startup taint that Karpenter declares
	requests   map[core.NodeID]time.Time    // nodes whose pods somebody wants prepared for a drain, and when that ends
	daemonSets map[string]*appsv1.DaemonSet // by namespace/name
	// imageSizes has the size in bytes of the images that nodes list, or listed a while ago.
	imageSizes map[core.Image]int64
	keptSizes  int // how many it had when it was last built anew
	imageCaps  imagelist.Caps

	seenAt time.Time // when something was last seen, for changes that come without a time
}

// noteImageSizes takes in the images that a node lists. It forgets those that no node lists whenever their number has doubled.
func (s *nodeState) noteImageSizes(n *corev1.Node) {
	if len(s.imageSizes) > 2*s.keptSizes+inspect.ListedImages {
		s.imageSizes = map[core.Image]int64{}
		for _, other := range s.byID {
			addImageSizes(s.imageSizes, other.object)
		}
		s.keptSizes = len(s.imageSizes)
	}
	addImageSizes(s.imageSizes, n)
}

func addImageSizes(sizes map[core.Image]int64, n *corev1.Node) {
	for _, listed := range n.Status.Images {
		for _, name := range listed.Names {
			if image, _, ok := inspect.NormalImage(name); ok {
				sizes[image] = listed.SizeBytes
			}
		}
	}
}

// trackedNode is a node with what was last announced of it.
type trackedNode struct {
	object    *corev1.Node
	announced engine.Node
	spare     engine.Spare

	// settled is object as it will be once Karpenter has initialized it. It decides which pools have the node.
	settled   *corev1.Node
	starting  bool   // it still has a startup taint that its NodePool or NodeClaim declares
	poolLabel string // see PoolLabel
	nodeGroup string // the ID of its group in cluster-autoscaler. Empty: not known

	wasReady    bool                // it took pods once
	rebooted    bool                // its boot ID changed
	daemonsTell bool                // its DaemonSet pods tell of all its pulls, so nothing stands in for it
	daemonPods  map[core.PodID]bool // DaemonSet pods that came while it was new
}

// noteBoot remembers what the object of the node will not tell later.
func (n *trackedNode) noteBoot(last *corev1.Node) {
	if last != nil && last.UID != n.object.UID { // another node with the same name
		n.wasReady = false
		n.rebooted = false
		n.daemonsTell = false
		last = nil
	}
	n.wasReady = n.wasReady || (n.takesPods() && !gate.NodeHeld(n.object))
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
	tookPods := n.wasReady || n.rebooted || n.takesPods()
	return isYoung(now, n.object) && !tookPods
}

func isYoung(now time.Time, n *corev1.Node) bool {
	return !n.CreationTimestamp.IsZero() && now.Sub(n.CreationTimestamp.Time) < maxNewAge
}

// takesPods is [inspect.TakesPods] with the startup taints that Karpenter declares.
func (n *trackedNode) takesPods() bool { return inspect.TakesPods(n.object) && !n.starting }

// IsOpen reports whether a new pod may go to the node now.
func (n *trackedNode) isOpen() bool { return inspect.IsOpen(n.object) && !n.starting }

// unreachable reports whether the node of a pod is not ready.
func (s *nodeState) unreachable(p *trackedPod) bool {
	n := s.byID[core.NodeID(p.object().Spec.NodeName)]
	return n != nil && inspect.IsNotReady(n.object)
}
