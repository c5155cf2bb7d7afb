package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// A pod on a node may wait for a volume, its sandbox or an init container, and no field of the pod tells that from a pull.
// Only the kubelet's Events do. For each pod and image, a pull is therefore in one of these states:
//
//	expected   the node lacks the image. The quota is reserved, and the pull takes a slot for expectedFor
//	delayed    no announcement was seen. Until delayedFor or inheritedFor, only the pod's own namespace leaves it a slot
//	queued     the kubelet has announced the pull, and an earlier one on that node has not ended
//	running    the pull is the first on its node. Only such a pull can show that a registry is slow
//	over       the kubelet has reported its end, or a container has started from the image

// expectedFor is how long a pull takes a slot although no kubelet has announced it. Volumes and a sandbox normally take a few
// seconds. If Events are unavailable, every pull takes its slot for that long at most.
const expectedFor = 20 * time.Second

// delayedFor is how long a pull is still expected to begin. A pod that has waited longer is stuck, or waits for its siblings.
const delayedFor = 5 * time.Minute

// inheritedFor is how long after its binding a pod may still be pulling, for a new leader that has not seen the earlier Events.
// The pod may as well be stuck, so its pull counts as delayed, and no other namespace waits for it.
const inheritedFor = 15 * time.Minute

// announce notes that the kubelet has queued a pull. a is nil if no account pays for it: it takes the node's time all the same.
func (t *nodeTable) announce(now time.Time, n *node, p *pod, image core.Image, a *account, bytes int64) {
	if n.announcedBy(p, image) != nil {
		return
	}
	announced := announcedPull{pod: p, image: image, account: a, bytes: bytes, since: stamp.Of(now), runsSince: stamp.Of(now)}
	if a != nil {
		announced.endedBefore = a.endedPulls
		if !n.pullsFrom(a) {
			a.pullingNodes++
		}
	}
	n.announced = append(n.announced, announced)
	n.touchPulls()
	p.announced++
	images := int32(n.announcedImages())
	for i := range n.announced {
		n.announced[i].onNode = max(n.announced[i].onNode, images)
	}
}

// endAnnounced drops the announced pull of an image for a pod, or all of the pod's ("").
func (t *nodeTable) endAnnounced(now time.Time, n *node, p *pod, image core.Image) {
	for i := len(n.announced) - 1; i >= 0; i-- {
		ended := n.announced[i]
		if ended.pod != p || (image != "" && ended.image != image) {
			continue
		}
		n.announced = slices.Delete(n.announced, i, i+1)
		n.touchPulls()
		p.announced--
		if a := ended.account; a != nil && !n.pullsFrom(a) {
			a.lowerLoad(now)
		}
		if i == 0 && len(n.announced) > 0 {
			n.announced[0].runsSince = stamp.Of(now)
		}
	}
}

// lowerLoad notes that one node has stopped pulling from an account.
func (a *account) lowerLoad(now time.Time) {
	last := len(a.peaks)
	for last > 0 && a.peaks[last-1].nodes <= a.pullingNodes {
		last--
	}
	a.peaks = append(a.peaks[:last], loadPeak{a.pullingNodes, stamp.Of(now)})
	a.pullingNodes--
}

// peakLoadSince returns the most nodes that pulled from an account at once since a time. Pulls that share a link end together,
// and the last of them was no faster for being alone at its end.
func (a *account) peakLoadSince(since stamp.Time) int {
	i, _ := slices.BinarySearchFunc(a.peaks, since+1, func(p loadPeak, t stamp.Time) int { return cmp.Compare(p.until, t) })
	if i < len(a.peaks) {
		return max(a.peaks[i].nodes, a.pullingNodes)
	}
	return a.pullingNodes
}

func (n *node) announcedBy(p *pod, image core.Image) *announcedPull {
	for i := range n.announced {
		if n.announced[i].pod == p && n.announced[i].image == image {
			return &n.announced[i]
		}
	}
	return nil
}

func (n *node) pullsFrom(a *account) bool {
	return slices.ContainsFunc(n.announced, func(p announcedPull) bool { return p.account == a })
}

// announcedImages counts the images that are being pulled. The runtime fetches an image once for all pods.
func (n *node) announcedImages() (images int) {
	for i := range n.announced {
		isSame := func(earlier announcedPull) bool { return earlier.image == n.announced[i].image }
		if !slices.ContainsFunc(n.announced[:i], isSame) {
			images++
		}
	}
	return images
}

// takesSlot reports whether a pull counts as in flight. An announced one does for longest at most: its end may have been lost,
// or the Event forged. The later images of a pod count while the kubelet pulls an earlier one.
func (p *pull) takesSlot(now stamp.Time, longest time.Duration) bool {
	return p.takesSlotUntil(now, longest) > now
}

// takesSlotUntil returns until when a pull takes a slot at least, unless an event comes. That is not after now if it takes none.
func (p *pull) takesSlotUntil(now stamp.Time, longest time.Duration) stamp.Time {
	if p.over || p.key.node.Coming {
		return now
	}
	for i := range p.key.node.announced {
		announced := &p.key.node.announced[i]
		if now.Sub(announced.since) < longest && (slices.Contains(p.pods, announced.pod) || announced.image == p.key.image) {
			return announced.since.Add(longest)
		}
	}
	if p.failedOnce && p.hasFailed() { // in back-off
		return now
	}
	return p.expectedAt.Add(expectedFor)
}

// isDelayed reports whether a pull has lost its slot without being announced, and may begin at any moment or run unseen.
func (p *pull) isDelayed(now stamp.Time) bool {
	if p.over || p.failedOnce || p.key.node.Coming {
		return false
	}
	if p.inherited && !p.pods[0].ran && now.Sub(p.pods[0].boundSince()) < inheritedFor {
		return !p.takesSlot(now, inheritedFor)
	}
	return now.Sub(p.expectedAt) < delayedFor && !p.takesSlot(now, delayedFor)
}
