package intake

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// RolloutQuietTime is how long nothing may be held or progress before a Deployment's fields are restored in the middle of a
// rollout. Pods that are about to be made may be held, and the fields must not go back and forth.
const RolloutQuietTime = 5 * time.Second

// Workload is what we need to know about a workload to tell what its pods are for.
type Workload[T any] struct {
	Replicas  int  // how many pods it wants at once; 0 if the steps of a Rollout announce them
	Settled   bool // its last rollout is complete
	Revisions []*Revision[T]
}

// Revision is a Template that pods of a workload run, or ran.
type Revision[T any] struct {
	Template T
	// Number is higher than those of all revisions that were current before. A revision that becomes current again
	// gets a new number, and has Returned. First is the lowest number that it has had.
	Number   int
	First    int
	Returned bool
	Created  time.Time
	// Wanted is how many pods of it there should be, Live how many there are. Served is the most that served at once
	// since fewer were wanted.
	Wanted, Live, Served int
}

// Current reports whether the workload wants this revision.
func (w *Workload[T]) Current(r *Revision[T]) bool {
	return !slices.ContainsFunc(w.Revisions, func(other *Revision[T]) bool { return other.Number > r.Number })
}

// GoesBack reports whether pods of a revision belong to a rollback, until that is complete. A rollback returns to what ran before.
//
// Kubernetes does not record whether the pods of a ReplicaSet ever ran, but the order of the revisions tells, even after a restart.
// Say that v1 runs, v2 times out, and Helm returns to v1: that is a rollback. The next attempt reuses the ReplicaSet of v2, but it
// leaves the older v1, so it is a rollout. So is a return from v3 to v2 while v1 has pods, because v2 never replaced them.
func (w *Workload[T]) GoesBack(r *Revision[T]) bool {
	left := w.previous(r)
	if left == nil || left.Number >= r.Number || !r.predates(left) {
		return false
	}
	underWay := !w.Settled
	for _, other := range w.Revisions {
		if other == r || other.Wanted == 0 {
			continue
		}
		if !r.predates(other) {
			return false
		}
		underWay = true
	}
	return underWay
}

// RollsOut is [engine.Group.RollsOut].
func (w *Workload[T]) RollsOut(r *Revision[T]) bool {
	return !w.Settled && w.Current(r) && !w.GoesBack(r)
}

// KeepsOldPods reports whether a rollout to a revision must keep its old pods while the new ones may wait. A rollback need not, as
// its pods go to nodes that have their images. imagesGone reports whether no node does: then it waits like any other rollout.
func (w *Workload[T]) KeepsOldPods(r *Revision[T], imagesGone func() bool) bool {
	return !w.GoesBack(r) || imagesGone()
}

// previous returns the revision other than r that was current last, or nil.
func (w *Workload[T]) previous(r *Revision[T]) (last *Revision[T]) {
	for _, other := range w.Revisions {
		if other != r && (last == nil || other.Number > last.Number) {
			last = other
		}
	}
	return last
}

// predates reports whether the current revision existed before another. Times of creation are whole seconds, so numbers count too.
func (r *Revision[T]) predates(other *Revision[T]) bool {
	return r.Created.Before(other.Created) || r.Returned && r.First <= other.First
}

// Ahead returns what is still to come after the pods of a revision in a lane: how many more pods, and the revision
// that a rollback would go to. Nil: nobody reserves units for a rollback.
func (w *Workload[T]) Ahead(r *Revision[T], lane engine.Lane) (more int, back *Revision[T]) {
	if lane == engine.LaneRepair || !w.Current(r) {
		return 0, nil
	}
	more = max(0, w.Replicas-r.Live)
	if lane != engine.LaneNormal || w.Settled {
		return more, nil
	}
	return more, w.previous(r)
}

// Brings returns how far a pod is that only brings images to its node, such as those of a new node's DaemonSets. It
// is held, or pulling with some images there, or done. onNode tells which images are there.
func Brings(p engine.Pod, images []engine.ImageUse, onNode func(core.Image) bool) engine.Pod {
	if p.Started = nil; p.Phase == engine.PodGated {
		return p
	}
	for _, use := range images {
		if onNode(use.Image) {
			p.Started = append(p.Started, use.Image)
		}
	}
	slices.Sort(p.Started)
	if p.Phase = engine.PodBound; len(p.Started) == len(images) {
		p.Phase, p.Started = engine.PodPulled, nil
	}
	return p
}

// Back returns the images that a rollback to an earlier revision would pull: those that the current one does not
// have.
func Back(current, earlier []engine.ImageUse) []engine.ImageUse {
	var pulled []engine.ImageUse
	for _, use := range earlier {
		sameImage := func(other engine.ImageUse) bool { return other.Image == use.Image }
		if len(use.Accounts) > 0 && !slices.ContainsFunc(current, sameImage) {
			pulled = append(pulled, use)
		}
	}
	return pulled
}

// Growth returns the node that an autoscaler may add for pods, which is of one of some kinds. Nil: nothing is added.
// If there is no node that the pods may use, somebody must add one before they can pull.
func Growth(kinds []engine.Growth, noNodes bool) *engine.Growth {
	if len(kinds) == 0 && !noNodes {
		return nil
	}
	return engine.EitherOf(kinds)
}

// Capacity returns how many more pods of a size fit on nodes that have so much to spare.
func Capacity(nodes []engine.Spare, size engine.Size) *engine.Capacity {
	return CapacitySoon(nodes, nil, size)
}

// CapacitySoon is Capacity with nodes that are coming and take no pods yet.
func CapacitySoon(open, coming []engine.Spare, size engine.Size) *engine.Capacity {
	capacity := &engine.Capacity{}
	for _, spares := range [][]engine.Spare{coming, open} {
		capacity.Coming = capacity.Pods
		for _, spare := range spares {
			if pods := spare.Takes(size); pods > 0 {
				capacity.Pods += pods
				capacity.Nodes++
			}
		}
	}
	return capacity
}
