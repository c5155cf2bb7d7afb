package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/quota"
)

func (n *node) lists(image core.Image) bool {
	_, found := slices.BinarySearch(n.listed, image)
	return found
}

// abandoned returns how a pull ends that no pod waits for any more. It may have been charged, unless the node never
// existed.
func (n *node) abandoned() quota.Outcome {
	if n.Coming {
		return quota.Present
	}
	return quota.Gone
}

// pullingSince returns when the node began to pull an image of the group, or [stamp.Never].
func (n *node) pullingSince(g *group) stamp.Time {
	since := stamp.Never
	for _, p := range n.pulls {
		if g.use(p.key.image) != nil {
			since = min(since, p.startedAt)
		}
	}
	return since
}

// explained notes that we know how an image came to the node.
func (n *node) explained(image core.Image) { delete(n.unexplained, image) }

// unexplainedSince reports whether the image came after a time without a pull that we saw.
func (n *node) unexplainedSince(image core.Image, since stamp.Time) bool {
	cameAt, came := n.unexplained[image]
	return came && cameAt > since
}
