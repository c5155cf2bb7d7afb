package differential

import (
	"cmp"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/simulate/model"
)

// deployment follows a simulated Deployment, and keeps its status and its ReplicaSets as the controller manager would.
type deployment struct {
	id      model.WorkloadID
	state   deploymentState
	changed bool          // since the watch last showed it
	sets    []*replicaSet // by revision
	last    int           // the highest number of a ReplicaSet
}

type replicaSet struct {
	state      replicaSetState
	mostServed replicaSetState // since the watch last showed it
	changed    bool
}

// follow takes over what has happened to the simulated workload. live counts its pods by revision.
func (d *deployment) follow(w *model.World, live map[int32]int) {
	simulated := w.Workload(d.id)
	next := deploymentState{revision: simulated.Revision, replicas: simulated.Replicas, complete: d.state.complete}
	if d.last == 0 || next.revision != d.state.revision {
		d.beginRollout(w, next.revision)
		next.complete = false
	}
	next.number = d.last
	// A complete rollout stays so when the Deployment is scaled, or loses a pod.
	next.complete = next.complete || (!simulated.Rolling && w.Ready(d.id, next.revision) >= next.replicas)
	d.changed = d.changed || next != d.state
	d.state = next

	for i, set := range d.sets {
		revision := int32(i)
		state := set.state
		state.live = live[revision]
		state.ready = w.Ready(d.id, revision)
		state.wanted = state.live
		if revision == simulated.Revision && !simulated.Rolling {
			state.wanted = simulated.Replicas
		}
		set.update(state)
	}
}

// beginRollout gives the ReplicaSet of a revision the next number, and creates it if need be.
func (d *deployment) beginRollout(w *model.World, revision int32) {
	if int(revision) == len(d.sets) {
		d.sets = append(d.sets, &replicaSet{state: replicaSetState{created: w.Now()}})
	}
	d.last++
	state := d.sets[revision].state
	state.earlier = cmp.Or(state.earlier, state.number)
	state.number = d.last
	d.sets[revision].update(state)
}

func (r *replicaSet) update(next replicaSetState) {
	if next == r.state {
		return
	}
	if !r.changed || next.ready >= r.mostServed.ready {
		r.mostServed = next
	}
	r.state = next
	r.changed = true
}

// show passes the changed objects to a tracker, or all of them. Like the controller's feed, it also passes the version of a
// ReplicaSet with the most ready pods.
func (d *deployment) show(w *model.World, tracker *tracking.Tracker, all bool) (events []engine.Event) {
	if d.changed || all {
		events = append(events, tracker.Deployment(deploymentObject(w, d.id, d.state))...)
	}
	d.changed = false
	for revision, set := range d.sets {
		if set.changed && !all && set.mostServed != set.state {
			events = append(events, tracker.ReplicaSet(replicaSetObject(w, d.id, int32(revision), set.mostServed))...)
		}
		if set.changed || all {
			events = append(events, tracker.ReplicaSet(replicaSetObject(w, d.id, int32(revision), set.state))...)
		}
		set.changed = false
	}
	return events
}
