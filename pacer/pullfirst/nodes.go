package pullfirst

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// Target is a node that could take the replacement of a pod, by the rules that the scheduler enforces.
type Target struct {
	// Own says that the old pod runs there.
	Own bool
	// Blocked says that the replacement could start there only after the old pod has exited, although it is created before.
	Blocked bool
	// Preference is how much the replacement prefers it, for example by node affinity.
	Preference int
	// Has says that it has the images, or pulls them for another pod of the workload.
	Has bool
	// Siblings counts the workload's other pods that run there, or will.
	Siblings int
	// Newer says that it [Succeeds] the drained node.
	Newer bool
	// Capacity is how many such pods it takes.
	Capacity int
}

// Succeeds reports whether a node is of a later generation than the drained one, by when each was created. An upgrade drains the
// nodes of the same generation next, so a pod that went there would pull twice.
func Succeeds(created, drainedCreated time.Time) bool {
	return created.Sub(drainedCreated) > time.Minute
}

// Move is the choice of a node for the replacement of a deleted or evicted pod.
type Move struct {
	Risk Risk
	// Siblings counts the workload's other pods, wherever they are.
	Siblings int
	// Spreads says that the scheduler enforces an even spread of the pods over nodes.
	Spreads bool
	// Relocates says that the release changes where the pods prefer to run.
	Relocates bool
	// Drain says that the pod is evicted. Otherwise its rollout replaces it.
	Drain bool
	// Stateful says that the pods may hold data or a quorum.
	Stateful bool
	// Tied says that a volume or a device may tie the replacement to the old pod's node.
	Tied bool
	// NeedsImages says that no node could pull, so that the caller lists only targets that have the images.
	NeedsImages bool
}

// Stays reports whether a target is chosen whatever the others are, so that a caller need not list those. On the old pod's node,
// the volumes and the spread of the workload stay as they are. A stateful pod leaves a sibling if it can.
func (m Move) Stays(t Target) bool {
	return t.Own && !t.Blocked && !m.Relocates && (!m.Stateful || m.Tied || t.Siblings == 0)
}

// packs reports whether the replacement may not go to a target for the sake of its images.
func (m Move) packs(t Target) bool {
	return t.Siblings >= engine.Packing{Pods: m.Siblings + 1, Forbidden: m.Stateful, RollsOut: !m.Drain}.MostPerNode()
}

// Choose returns the index of the best target, or -1 if there is none. If the pod moves while pulls are at risk, a node that has the
// images comes first, as far as the workload may be packed. Otherwise the pods are spread as the scheduler would spread them.
//
// Example: a service has one pod on each of the nodes a and b, and the quota is spent. The pod of a waits for a pull on a third
// node. On b it could start now, but the drain of b would then take both pods at once.
func (m Move) Choose(targets []Target) int {
	savesPulls := !slices.Contains([]Risk{Always, Requested, OtherNodesLack}, m.Risk) && !m.Spreads
	gathers := func(t Target) bool { return m.Siblings > 0 && t.Siblings >= m.Siblings }
	savesPull := func(t Target) bool { return savesPulls && t.Has && !m.packs(t) }
	best := -1
	for i, t := range targets {
		if m.NeedsImages && !t.Own && m.packs(t) {
			continue
		}
		if best < 0 {
			best = i
			continue
		}
		b := targets[best]
		order := cmp.Or(
			core.TrueFirst(m.Stays(t), m.Stays(b)),
			core.TrueFirst(!t.Blocked, !b.Blocked),
			core.TrueFirst(!gathers(t), !gathers(b)),
			core.TrueFirst(savesPull(t), savesPull(b)),
			cmp.Compare(b.Preference, t.Preference),
			cmp.Compare(t.Siblings, b.Siblings),
			core.TrueFirst(m.Stateful && t.Own, m.Stateful && b.Own),
			core.TrueFirst(t.Has, b.Has),
			core.TrueFirst(t.Own, b.Own),
			core.TrueFirst(t.Newer, b.Newer),
			cmp.Compare(b.Capacity, t.Capacity),
		)
		if order < 0 {
			best = i
		}
	}
	return best
}
