package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/report"
)

// pod stays in memory when it is deleted. There may be millions: a pod fills one cache line, and has no pointers that
// the garbage collector would follow.
type pod struct {
	created  kernel.Time
	failedAt kernel.Time   // when its last pull failed
	heldFor  time.Duration // how long the gate held it
	timer    kernel.Ticket
	set      int32 // its ReplicaSet; None for the node pool's own DaemonSets
	// ordinal is its number in its workload, or the image for the node pool's own DaemonSets.
	ordinal      int32
	node         NodeID
	neighbours   links // in its set
	failures     uint16
	flags        podFlags
	phase        PodPhase
	step         uint8 // images that are ready
	backoffLevel uint8 // failed pulls in a row
	failed       Cause // why the last one did
}

type podFlags uint16

const (
	podAlways    podFlags = 1 << iota // imagePullPolicy: Always
	podDaemon                         // belongs to a DaemonSet, or only brings an image
	podAhead                          // only brings an image before pods need it; counts in no figure
	podReleasing                      // its gate is about to come off
	podBegan                          // has tried to pull
	podMoved                          // takes the place of an evicted one, which nobody waited for
)

// counted reports whether a pod counts in the figures of the outcome.
func (p *pod) counted() bool { return p.created >= 0 && p.flags&podAhead == 0 }

// missingSince returns since when a pod is missing. A node that joins lacks the pods of its DaemonSets at once, and a
// held node gets them only when it is let go.
func (p *pod) missingSince(w *World) kernel.Time {
	if p.flags&podDaemon != 0 && p.node != None && p.created == w.nodes[p.node].letGo {
		return w.nodes[p.node].joined
	}
	return p.created
}

// name returns the name of a pod's workload, or of the image that a node pool's own DaemonSet runs.
func (p *pod) name(w *World) string {
	if p.set == None {
		return w.spec.Images[p.ordinal].Name
	}
	return w.sets[p.set].workload.spec.Name
}

// plane returns the control plane of a pod's cluster.
func (p *pod) plane(w *World) *plane {
	if p.set == None {
		return w.nodes[p.node].pool.plane
	}
	return w.sets[p.set].workload.plane
}

// wantedSince returns since when a pod was wanted. That is the last change of its workload by the timeline, because pods
// are created some time later. For a node pool's own DaemonSets any change counts.
func (p *pod) wantedSince(w *World) kernel.Time {
	since := w.changedAt
	if p.set != None {
		since = w.sets[p.set].workload.changedAt
	}
	return max(0, min(since, p.created))
}

// tell has the pacer observe an event of a pod. For pods of DaemonSets it hears only of pulls.
func (id PodID) tell(w *World, e Event) {
	e.Pod, e.Node = id, w.pods[id].node
	if w.pods[id].flags&podDaemon != 0 {
		if e.Kind < PullBegan || e.Kind > PullFinished {
			return
		}
		e.Pod = None
	}
	w.observe(e)
}

// key identifies a pod for random numbers, by its number in its workload or by its node. Its PodID would not do:
// policies create pods in different orders.
func (p *pod) key(w *World) uint64 {
	if p.set == None {
		return 1<<63 | uint64(p.node)<<16 | uint64(p.ordinal)
	}
	return uint64(w.sets[p.set].workload.id)<<32 | uint64(p.ordinal)
}

func newPod(w *World, s *set) PodID {
	id, l := PodID(len(w.pods)), s.workload
	w.pods = append(w.pods, pod{created: w.now, set: s.id, ordinal: l.made, node: None, phase: PodPending, flags: l.flags})
	l.made++
	if l.evicted > 0 {
		l.evicted--
		w.pods[id].flags |= podMoved
	}
	w.notReady++
	s.pending.add(w, id)
	return id
}

func (id PodID) placeOn(w *World, n *node) {
	w.pods[id].node, w.pods[id].phase = n.id, PodBinding
	n.pods = append(n.pods, id)
}

// startOn binds a pod to a node, whose kubelet starts it.
func (id PodID) startOn(w *World, n *node) {
	id.placeOn(w, n)
	w.record(recBound, int32(id), int64(n.id))
	id.tell(w, Event{Kind: PodBound})
	id.continueAfter(w, w.pods[id].drawTime(w, n.pool.sandbox, "sandbox"))
}

// continueAfter has a pod look for its images after a delay, or become Ready if it has them.
func (id PodID) continueAfter(w *World, after time.Duration) {
	p := &w.pods[id]
	switch {
	case after > 0:
		p.timer = w.queue.Push(w.after(after), duePod, int(id))
	case p.phase == PodBinding:
		id.ensure(w)
	case p.phase == PodPulled:
		id.becomeReady(w)
	}
}

func (id PodID) becomeReady(w *World) {
	p := &w.pods[id]
	p.phase = PodRunning
	w.notReady--
	w.record(recReady, int32(id), 0)
	if p.set != None {
		s := w.sets[p.set]
		s.pending.remove(w, id)
		s.ready.add(w, id)
		s.workload.markDirty(w)
	}
	if p.counted() && p.flags&podMoved == 0 {
		if p.set != None {
			w.sets[p.set].workload.readyAt = w.now
		}
		waited := w.now.Sub(p.missingSince(w))
		w.out.Waits[report.ForImages] += waited.Seconds()
		p.waited(w, report.ForLimit, p.created.Sub(p.missingSince(w))) // while its node was held
		w.out.ReadyAfter = append(w.out.ReadyAfter, waited)
		w.out.ReadyAt = append(w.out.ReadyAt, time.Duration(w.now))
		p.noteWait(w)
	}
	switch n := w.nodes[p.node]; {
	case p.flags&podAhead != 0:
		w.out.Brought = time.Duration(w.now)
	case p.flags&podDaemon == 0:
		n.stopIdle(w)
	case p.counted() && n.missing > 0:
		if n.missing--; n.missing == 0 {
			w.out.NodesReady = time.Duration(w.now)
		}
	}
	id.tell(w, Event{Kind: PodReady})
}

// deletePod deletes a pod. Its workload notices that one is missing.
func (id PodID) deletePod(w *World) {
	p := &w.pods[id]
	phase := p.phase
	if phase == PodDeleted {
		return
	}
	p.phase = PodDeleted
	p.timer = kernel.NoTicket
	if phase != PodRunning {
		w.notReady--
	}
	if phase == PodGated {
		w.held--
	}
	if p.set != None {
		s := w.sets[p.set]
		if phase == PodRunning {
			s.noteLoss(w.nodes[p.node])
			s.ready.remove(w, id)
		} else {
			s.pending.remove(w, id)
		}
		s.workload.markDirty(w)
	}
	if p.node != None {
		n := w.nodes[p.node]
		i := slices.Index(n.pods, id)
		n.pods = slices.Delete(n.pods, i, i+1)
		if p.flags&podDaemon == 0 {
			w.sets[p.set].workload.add(w, n, -1)
			if !n.gone {
				n.makeRoom(1)
			}
			if n.room == 1 { // it was full before
				n.offerRoom(w)
			}
		}
	}
	w.record(recGone, int32(id), 1)
	id.tell(w, Event{Kind: PodGone})
}

// podList is the pods of a set in the order in which they were added.
type podList struct {
	first, last PodID
	count       int32
}

type links struct{ before, after PodID }

func (l *podList) add(w *World, id PodID) {
	w.pods[id].neighbours = links{l.last, None}
	if l.last == None {
		l.first = id
	} else {
		w.pods[l.last].neighbours.after = id
	}
	l.last = id
	l.count++
}

func (l *podList) remove(w *World, id PodID) {
	p := w.pods[id].neighbours
	if p.before == None {
		l.first = p.after
	} else {
		w.pods[p.before].neighbours.after = p.after
	}
	if p.after == None {
		l.last = p.before
	} else {
		w.pods[p.after].neighbours.before = p.before
	}
	l.count--
}
