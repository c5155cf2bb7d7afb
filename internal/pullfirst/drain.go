package pullfirst

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// A held eviction is a held deletion whose replacement goes to another node, and whose deadline always applies.

// NoCapacity ends the hold of an eviction because no node could take the replacement. An autoscaler adds a node only for a pod that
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
	if risk == "" && e.Always && e.Lacks {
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

// Target is a node that could take the replacement of an evicted pod.
type Target struct {
	// Has says that it has the images, or pulls them for another pod of the workload.
	Has bool
	// Siblings counts the workload's other pods that run there, or will.
	Siblings int
	// Newer says that it [Succeeds] the drained node.
	Newer bool
	// Room is how many such pods it takes.
	Room int
}

// Succeeds reports whether a node is of a later generation than the drained one, by when each was created. An upgrade drains the
// nodes of the same generation next, so a pod that went there would pull twice.
func Succeeds(created, drainedCreated time.Time) bool {
	return created.Sub(drainedCreated) > time.Minute
}

// Move is the choice of a node for the replacement of an evicted pod.
type Move struct {
	Risk Risk
	// Siblings counts the workload's other pods, wherever they are.
	Siblings int
	// Spreads says that the scheduler enforces an even spread of the pods over nodes.
	Spreads bool
}

// Choose returns the index of the best target, or -1 if there is none. While pulls are at risk, a node that has the images comes
// first, unless it would then run the whole workload. Otherwise the pods are spread as the scheduler would spread them.
//
// Example: a service has one pod on each of the nodes a and b, and the quota is spent. The pod of a waits for a pull on a third
// node. On b it could start now, but the drain of b would then take both pods at once.
func (m Move) Choose(targets []Target) int {
	savesPulls := m.Risk != Always && m.Risk != Requested && !m.Spreads
	gathers := func(t Target) bool { return m.Siblings > 0 && t.Siblings >= m.Siblings }
	best := -1
	for i, t := range targets {
		if best < 0 {
			best = i
			continue
		}
		b := targets[best]
		order := cmp.Or(
			trueFirst(!gathers(t), !gathers(b)),
			trueFirst(savesPulls && t.Has, savesPulls && b.Has),
			cmp.Compare(t.Siblings, b.Siblings),
			trueFirst(t.Has, b.Has),
			trueFirst(t.Newer, b.Newer),
			cmp.Compare(b.Room, t.Room),
		)
		if order < 0 {
			best = i
		}
	}
	return best
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
