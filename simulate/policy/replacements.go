package policy

import (
	"slices"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// replacements is the new pods of a StatefulSet or Deployment whose deletions were held. They get the gate, so that the engine can
// send them to the nodes that have pulled first.
type replacements struct {
	predecessors int            // pods that are kept, or that block their replacements while they exit
	prepared     []model.NodeID // nodes that have pulled for a pod that is out of the way, the oldest first
	unplaced     []model.PodID  // gated pods that have no such node yet, the oldest first
}

// waitsForOldPods reports whether a workload creates a pod as soon as it has asked for the deletion of another.
func (r *heldRollout) waitsForOldPods() bool {
	w := r.workload.spec
	return !r.drain && w.Kind == scenario.Deployment && w.Strategy.Type != scenario.Recreate
}

// adopt reports whether a new pod replaces a kept one, and so needs the gate.
func (d *deletions) adopt(id model.PodID) bool {
	if len(d.rollouts)+len(d.drains) == 0 {
		return false
	}
	pod := d.world.Pod(id)
	w := d.workloads.all[pod.Workload]
	d.touchOwnerOf(id)
	return d.rolloutOf(w).adopt(id) || d.findDrain(w, pod.Revision).adopt(id)
}

// adopt takes a new pod if there is a place for it. r may be nil.
func (r *heldRollout) adopt(id model.PodID) bool {
	if r == nil {
		return false
	}
	places := len(r.prepared)
	if r.waitsForOldPods() {
		places += r.predecessors
	}
	if len(r.unplaced) >= places {
		return false
	}
	r.unplaced = append(r.unplaced, id)
	return true
}

// placeReplacements gives the oldest gated pods their nodes. The newest wait, one for each old pod that is still there.
func (d *deletions) placeReplacements(r *heldRollout) {
	if len(r.unplaced) == 0 {
		return
	}
	r.unplaced = slices.DeleteFunc(r.unplaced, func(id model.PodID) bool { return d.world.Pod(id).Phase != model.PodGated })
	awaiting := 0
	if r.waitsForOldPods() {
		awaiting = min(r.predecessors, len(r.unplaced))
	}
	for len(r.unplaced) > awaiting {
		node := model.NodeID(model.None)
		if len(r.prepared) > 0 {
			node, r.prepared = r.prepared[0], r.prepared[1:]
		}
		d.pods.prepare(r.unplaced[0], node)
		r.unplaced = r.unplaced[1:]
	}
}
