// Package imagelist finds the nodes whose status lists only their largest images. A kubelet cuts that list at
// nodeStatusMaxImages, and reports neither the setting nor the cut.
package imagelist

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/packed"
)

const (
	// DefaultCap is the kubelet's default for nodeStatusMaxImages.
	DefaultCap = 50
	// gkeCap is the setting on GKE, as the flags of its kubelets show up to version 1.34.
	gkeCap   = 25
	gkeLabel = "cloud.google.com/gke-nodepool"

	// listedWithin is how long after a pull a complete list has the image. The kubelet asks its runtime every 30 s.
	listedWithin = 2 * time.Minute
)

// atUsualCap reports whether the list of a node is exactly as long as its kubelet usually allows.
func atUsualCap(n *corev1.Node) bool {
	listed := len(n.Status.Images)
	return listed == DefaultCap || (listed == gkeCap && n.Labels[gkeLabel] != "")
}

// Caps learns the cap of each node from its pods: if a list lacks the image of a running container, its length is the cap.
// The zero value knows nothing. Caps keeps objects and never writes to them. It is not safe for concurrent use.
type Caps struct {
	byNode map[string]*node
}

type node struct {
	object *corev1.Node // nil: only its pods were seen yet
	pods   []packed.Ref
	// isCut stays when the pod that showed it ends, because only then may the kubelet delete the image unseen.
	isCut bool
}

// AtCap reports whether the list of a node is exactly as long as its kubelet allows, by [atUsualCap] or by its pods.
func (c *Caps) AtCap(n *corev1.Node) bool {
	known := c.byNode[n.Name]
	return atUsualCap(n) || (known != nil && known.isCut)
}

// Node takes in a node.
func (c *Caps) Node(n *corev1.Node) {
	known := c.keep(n.Name)
	if last := known.object; last != nil && (last.UID != n.UID || len(last.Status.Images) != len(n.Status.Images)) {
		known.isCut = false // a shorter list is below the cap, and a longer one has another cap
	}
	known.object = n
	known.check(known.pods...)
}

// NodeGone takes in the end of a node.
func (c *Caps) NodeGone(name string) {
	if known := c.byNode[name]; known != nil {
		known.object = nil
		known.isCut = false
		c.dropIfEmpty(name)
	}
}

// Pod takes in a pod.
func (c *Caps) Pod(p *corev1.Pod) { c.PackedPod(packed.Whole(p)) }

// PackedPod is [Caps.Pod] for a pod that may be packed.
func (c *Caps) PackedPod(ref packed.Ref) {
	p := ref.Unpack()
	if p.Spec.NodeName == "" {
		return
	}
	known := c.keep(p.Spec.NodeName)
	known.remove(p)
	known.pods = append(known.pods, ref)
	known.check(ref)
}

// PodGone takes in the end of a pod.
func (c *Caps) PodGone(p *corev1.Pod) {
	if known := c.byNode[p.Spec.NodeName]; known != nil {
		known.remove(p)
		c.dropIfEmpty(p.Spec.NodeName)
	}
}

func (c *Caps) keep(name string) *node {
	if c.byNode == nil {
		c.byNode = map[string]*node{}
	}
	if c.byNode[name] == nil {
		c.byNode[name] = &node{}
	}
	return c.byNode[name]
}

func (c *Caps) dropIfEmpty(name string) {
	if known := c.byNode[name]; known.object == nil && len(known.pods) == 0 {
		delete(c.byNode, name)
	}
}

func (n *node) remove(p *corev1.Pod) {
	n.pods = slices.DeleteFunc(n.pods, func(other packed.Ref) bool {
		return other.GetUID() == p.UID && other.GetName() == p.Name && other.GetNamespace() == p.Namespace
	})
}

// check notes whether one of the pods shows that the list is cut.
func (n *node) check(pods ...packed.Ref) {
	if n.isCut || n.object == nil || atUsualCap(n.object) {
		return
	}
	// Both times come from the node's clock.
	listsUntil := reportedAt(n.object).Add(-listedWithin)
	isMissing := func(s corev1.ContainerStatus) bool {
		running := s.State.Running
		return running != nil && !running.StartedAt.IsZero() && running.StartedAt.Time.Before(listsUntil) && !lists(n.object, &s)
	}
	n.isCut = slices.ContainsFunc(pods, func(ref packed.Ref) bool {
		p := ref.Unpack()
		// The status of a pod that is being deleted may be older than its containers' end.
		return p.DeletionTimestamp == nil &&
			(slices.ContainsFunc(p.Status.ContainerStatuses, isMissing) || slices.ContainsFunc(p.Status.InitContainerStatuses, isMissing))
	})
}

// reportedAt returns when the kubelet last wrote the status of a node. It does so at least every 5 minutes.
func reportedAt(n *corev1.Node) time.Time {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c.LastHeartbeatTime.Time
		}
	}
	return time.Time{}
}

// lists reports whether a node lists the image of a container, by name or by digest. The runtime spells both sides.
func lists(n *corev1.Node, s *corev1.ContainerStatus) bool {
	_, digest, hasDigest := strings.Cut(s.ImageID, "@")
	for _, image := range n.Status.Images {
		for _, name := range image.Names {
			if name == s.Image || (hasDigest && strings.HasSuffix(name, digest)) {
				return true
			}
		}
	}
	return false
}
