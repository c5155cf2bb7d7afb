package model

import (
	"time"

	"github.com/pullpace/pace/simulate/kernel"
)

// A kubelet writes the status of a pod at the beginning of a sync, so what happens in one sync shows only at the next. If a
// sandbox or container has started, that comes within a second or two. After a failed pull alone it comes 10 to 15 s later.
// The status then says ErrImagePull, and ImagePullBackOff one sync later. Source: SyncPod in pkg/kubelet/kubelet.go.

// WatchStatuses has the pacer observe FailureShown and StartShown from now on, so that it can learn of pulls as a real
// controller does. Other runs save these events.
func (w *World) WatchStatuses() { w.statusesWatched = true }

// WatchPullEvents has the pacer observe PullQueued and PullReported from now on.
func (w *World) WatchPullEvents() { w.pullEventsWatched = true }

// writeEvent has the kubelet write an Event about a pull.
func (id PodID) writeEvent(w *World, e Event) {
	if w.pullEventsWatched {
		w.observe(id.about(w, e))
	}
}

// planStatus has the kubelet write the status of a pod at a time.
func (id PodID) planStatus(w *World, at kernel.Time) {
	w.statusesDue++
	w.queue.Push(at, dueStatus, int(id))
}

// planStatusAfterStart plans the status that follows when the runtime reports a container.
func (id PodID) planStatusAfterStart(w *World) {
	if w.statusesWatched {
		id.planStatus(w, onTick(w.now, w.pods[id].tickPhase(w)))
	}
}

// planStatusAfterFailure plans the status of a pod that has just gone into back-off.
func (id PodID) planStatusAfterFailure(w *World) {
	if w.statusesWatched {
		id.planStatus(w, w.pods[id].lookAt(w, w.now))
	}
}

// writeStatus shows what has happened to the containers of a pod since its last status.
func (id PodID) writeStatus(w *World) {
	w.statusesDue--
	p := &w.pods[id]
	states := p.states(&w.parts)
	for i, c := range p.containers(&w.parts) {
		state := &states[i]
		if !state.unreported {
			continue
		}
		state.unreported = false
		e := Event{Kind: StartShown, Image: c.image.id}
		if !state.started {
			e = Event{Kind: FailureShown, Image: c.image.id, Cause: state.failed, Fetched: state.fetched, BackOffAt: time.Duration(p.lookAt(w, w.now+1))}
		}
		// Pacers hear of no deletion of a DaemonSet's pod, and would wait for its image for ever.
		visible := p.phase != PodDeleted || p.flags&podTerminating != 0 || p.flags&podDaemon != 0 && state.started
		if visible && !w.nodes[p.node].gone {
			w.observe(id.about(w, e))
		}
	}
}
