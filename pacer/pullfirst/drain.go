package pullfirst

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// A held eviction is a held deletion whose replacement goes to another node, and whose deadline always applies.

// NoCapacity ends a hold because no node could take the replacement. An autoscaler adds a node only for a pod that
// is pending, so waiting would keep that node from coming.
const NoCapacity core.Reason = "NoCapacity"

// RequestLasts is how long the request to prepare the pods of a node counts, since whoever made it may have given up. It is the
// default --timeout of `kubectl pace drain`.
const RequestLasts = 24 * time.Hour

// Eviction is what is known when a Ready pod is evicted from a node that is being drained, and pullFirst.drains is on.
type Eviction struct {
	// Targets is how many nodes could take the replacement, and Lacks says that one of them lacks an image.
	Targets int
	Lacks   bool
	// Asks, Always, Probe and Covered are as in [Deletion].
	Asks, Always bool
	Probe        func() Risk
	Covered      func() bool
	// NodeFails says that one of those nodes fails to pull from a registry of the images.
	NodeFails bool
}

// Judge returns why the replacement needs a node that has its images, or nothing. It names a risk even with Always, because
// [Move.Choose] then saves pulls.
func (e Eviction) Judge() Risk {
	if e.Targets == 0 {
		return ""
	}
	if e.NodeFails && (e.Lacks || e.Asks) {
		return NodeFails
	}
	risk := Deletion{Lacks: e.Lacks, Asks: e.Asks, Probe: e.Probe, Covered: e.Covered}.Judge()
	if risk == "" && e.Always && (e.Lacks || e.Asks) {
		return Always
	}
	return risk
}

// ForOthers returns the risk of the other pods on a node where an eviction is held for this risk. They are all prepared at once, so
// that the drain takes one download longer, and not one for each pod.
func (r Risk) ForOthers() Risk {
	if r == Always {
		return Always
	}
	return NodeWaits
}
