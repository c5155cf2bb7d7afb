package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// StepSize returns how many pods a StatefulSet or a Deployment deletes before their replacements run. It is 0 if the workload surges,
// deletes all pods at once, or is of another kind.
func (w *parts) StepSize(id WorkloadID) int {
	switch l := w.workloads[id]; {
	case l.stateful != nil:
		return 1
	case l.spec.Kind != scenario.Deployment || !l.deletesFirst() || l.recreates():
		return 0
	default:
		_, lower := l.bounds()
		return int(l.replicas - lower)
	}
}

// OutdatedPods returns the first Ready pods of a workload's other revisions, in the order in which its rollout would delete them now. It
// leaves out those whose hold has ended.
func (w *World) OutdatedPods(id WorkloadID, most int) (pods []PodID) {
	l := w.workloads[id]
	stays := func(id PodID) bool { return !id.isKeptForRollout(w) || !w.kept[id].released }
	for _, s := range l.sets {
		if s != l.current {
			pods = append(pods, s.nextToDelete(w, most-len(pods), stays)...)
		}
	}
	return pods
}

// PullAhead creates a pod that only pulls the images of a workload's current revision to a node, as one write, and returns when that is
// done. It belongs to an outdated pod of that workload, which need not be kept, and is deleted with it.
func (w *World) PullAhead(owner PodID, node NodeID) time.Duration {
	if w.controllerAway {
		return w.Now()
	}
	next := w.sets[w.pods[owner].set].workload.current
	return w.pods[owner].plane(w).write(w, func() {
		if n := w.nodes[node]; w.pods[owner].phase != PodDeleted && !n.gone {
			puller := owner.addPuller(w, next, 0)
			w.pullersAhead[owner] = append(w.pullersAhead[owner], puller)
			puller.startOn(w, n)
		}
	})
}

// EndPullAhead deletes such a pod, as one write.
func (w *World) EndPullAhead(owner PodID, node NodeID) {
	if w.controllerAway {
		return
	}
	w.pods[owner].plane(w).write(w, func() {
		owner.deletePullersAhead(w, func(puller PodID) bool { return w.pods[puller].node == node })
	})
}

// PullerAhead returns the pod that World.PullAhead has created, or None.
func (w *parts) PullerAhead(owner PodID, node NodeID) PodID {
	for _, puller := range w.pullersAhead[owner] {
		if w.pods[puller].node == node {
			return puller
		}
	}
	return None
}

func (id PodID) deletePullersAhead(w *World, match func(puller PodID) bool) {
	for _, puller := range w.pullersAhead[id] {
		if match(puller) {
			puller.deletePod(w)
		}
	}
	if w.pullersAhead[id] = slices.DeleteFunc(w.pullersAhead[id], match); len(w.pullersAhead[id]) == 0 {
		delete(w.pullersAhead, id)
	}
}
