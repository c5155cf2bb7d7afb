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
	created kernel.Time
	heldFor time.Duration // how long the gate held it
	// explained is the part of its wait that has another cause than images.
	explained time.Duration
	timer     kernel.Ticket
	set       int32 // its ReplicaSet; None for the node pool's own DaemonSets
	// ordinal is its number in its workload, the image for the node pool's own DaemonSets, or the set that it pulls first for.
	ordinal    int32
	node       NodeID
	wanted     moment // when the wait for it began, or for the pod that it replaces
	neighbours links  // in its set
	failures   uint16
	flags      podFlags
	phase      PodPhase
	// deletionCost is its annotation pod-deletion-cost.
	deletionCost int8
	firstState   int32 // in World.containerStates
	step         int32 // the container that the kubelet works on
}

type podFlags uint16

const (
	podDaemon      podFlags = 1 << iota // belongs to a DaemonSet, or only brings an image
	podAhead                            // only brings an image before pods need it; counts in no figure
	podReleasing                        // its gate is about to come off
	podBegan                            // has tried to pull
	podSurge                            // of a DaemonSet: it starts beside the old pod of its node
	podBackingOff                       // the kubelet does nothing for it until a back-off ends or an image comes
	podChanged                          // its sandbox or a container has started since its last back-off
	podOverQPS                          // its kubelet has refused one of its pulls
	podTerminating                      // it was deleted, and is still on its node
	podCompleted                        // of a CronJob: it has done its work
	podReplacement                      // it replaces a pod that was evicted, or lost with its node
	podMarked                           // it is gated, and marked as unschedulable
	podRolledOut                        // it replaces a pod of another revision
	podNominated                        // it has preempted a pod, and waits for its place
	podPullsFirst                       // it pulls for the replacement of a kept pod; it also has podDaemon and podAhead
)

// counted reports whether a pod counts in the figures of the outcome.
func (p *pod) counted() bool { return p.created >= 0 && p.flags&podAhead == 0 }

// heldWithNode returns how long the pod of a DaemonSet was not created because its node was held.
func (p *pod) heldWithNode(w *World) time.Duration {
	if p.flags&podDaemon != 0 && p.node != None && p.created == w.nodes[p.node].letGo {
		return p.created.Sub(w.nodes[p.node].joined)
	}
	return 0
}

// workload returns the workload that a pod pulls for, or nil if it brings a single image to its node.
func (p *pod) workload(w *World) *workload {
	switch {
	case p.set != None:
		return w.sets[p.set].workload
	case p.flags&podPullsFirst != 0:
		return w.sets[p.ordinal].workload
	}
	return nil
}

// name returns the name of a pod's workload, or of the image that a node pool's own DaemonSet runs.
func (p *pod) name(w *World) string {
	if l := p.workload(w); l != nil {
		return l.spec.Name
	}
	return w.spec.Images[p.ordinal].Name
}

// plane returns the control plane of a pod's cluster.
func (p *pod) plane(w *World) *plane {
	if p.set == None {
		return w.nodes[p.node].pool.plane
	}
	return w.sets[p.set].workload.plane
}

// lastChange returns when the timeline last changed a pod's workload before the pod was created. For a node pool's own
// DaemonSets any change counts.
func (p *pod) lastChange(w *World) kernel.Time {
	since := w.changedAt
	if l := p.workload(w); l != nil {
		since = l.changedAt
	}
	return max(0, min(since, p.created))
}

// tell has the pacer observe an event of a pod. For pods of DaemonSets it hears only of pulls.
func (id PodID) tell(w *World, e Event) {
	if w.pods[id].flags&podDaemon == 0 || e.Kind >= PullBegan && e.Kind <= PullFinished {
		w.observe(id.about(w, e))
	}
}

// about returns an event with the pod and its node filled in.
func (id PodID) about(w *World, e Event) Event {
	e.Pod, e.Puller, e.Node = id, id, w.pods[id].node
	if w.pods[id].flags&podDaemon != 0 {
		e.Pod = None
	}
	return e
}

// key identifies a pod for random numbers, by its number in its workload or by its node. Its PodID would not do:
// policies create pods in different orders.
func (p *pod) key(w *World) uint64 {
	if p.flags&podPullsFirst != 0 {
		return 3<<62 | uint64(p.node)<<32 | uint64(p.ordinal)
	}
	if p.set == None {
		return 1<<63 | uint64(p.node)<<16 | uint64(p.ordinal)
	}
	return uint64(w.sets[p.set].workload.id)<<32 | uint64(p.ordinal)
}

func newPod(w *World, s *set, wanted moment) PodID {
	l := s.workload
	id := addPod(w, pod{created: w.now, wanted: wanted, set: s.id, ordinal: l.made, node: None, phase: PodPending, flags: l.flags})
	l.made++
	s.pending.add(w, id)
	return id
}

// addPod adds a pod none of whose containers has started.
func addPod(w *World, p pod) PodID {
	p.firstState = int32(len(w.containerStates))
	for range p.containers(&w.parts) {
		w.containerStates = append(w.containerStates, containerState{})
	}
	w.pods = append(w.pods, p)
	w.notReady++
	return PodID(len(w.pods) - 1)
}

func (id PodID) placeOn(w *World, n *node) {
	w.pods[id].node, w.pods[id].phase = n.id, PodBinding
	n.pods = append(n.pods, id)
}

// startOn binds a pod to a node, whose kubelet starts it.
func (id PodID) startOn(w *World, n *node) { id.startAfter(w, n, 0) }

// startAfter is startOn for a pod that first waits for its predecessor to exit. Then come its volumes and its sandbox.
func (id PodID) startAfter(w *World, n *node, wait time.Duration) {
	id.placeOn(w, n)
	w.record(recBound, int32(id), int64(n.id))
	id.tell(w, Event{Kind: PodBound})
	p := &w.pods[id]
	if p.set != None {
		wait += p.drawTime(w, w.sets[p.set].workload.volumeWait, "volumes")
	}
	p.waited(w, report.ForStart, wait)
	p.flags |= podChanged
	id.continueAfter(w, wait+p.drawTime(w, n.pool.sandbox, "sandbox"))
}

// continueAfter has a pod take its next step after a delay: look for its images, become Ready if it has them, or exit.
func (id PodID) continueAfter(w *World, after time.Duration) {
	p := &w.pods[id]
	switch {
	case after > 0:
		p.timer = w.queue.Push(w.after(after), duePod, int(id))
	case p.phase == PodBinding:
		p.step = 0
		id.ensure(w)
	case p.phase == PodPulled:
		id.becomeReady(w)
	case p.flags&podTerminating != 0:
		id.exit(w)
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
		if p.flags&podSurge != 0 {
			s.workload.relieve(w, id)
		}
		if s.workload.cron != nil {
			s.workload.planCompletion(w, id)
		}
		s.workload.noteAvailability(w.now)
		s.workload.markDirty(w)
	}
	if p.counted() {
		w.out.Waits[report.ForImages] += p.unexplained(w.now).Seconds()
		w.out.Waits[report.ForLimit] += p.heldWithNode(w).Seconds()
	}
	if p.isAwaited() {
		p.endWait(w)
	}
	switch n := w.nodes[p.node]; {
	case p.flags&podPullsFirst != 0:
	case p.flags&podAhead != 0:
		w.out.Brought = time.Duration(w.now)
	case p.flags&podDaemon == 0:
		n.stopIdle(w)
	case p.counted() && n.missing > 0:
		if n.missing--; n.missing == 0 {
			w.series.unreadyNodes--
			w.out.NodesReady = time.Duration(w.now)
		}
	}
	id.tell(w, Event{Kind: PodReady})
}

// deletePod deletes a pod. Its workload notices at once that one is missing, but the pod keeps its place until it has exited.
func (id PodID) deletePod(w *World) {
	p := &w.pods[id]
	phase := p.phase
	if phase == PodDeleted {
		return
	}
	if len(w.kept) > 0 {
		id.unkeep(w)
	}
	if len(w.pullersAhead) > 0 {
		id.deletePullersAhead(w, func(PodID) bool { return true })
	}
	switch {
	case p.set != None:
		w.sets[p.set].remove(w, id)
	case phase != PodRunning && p.isAwaited():
		w.withdraw(p.name(w), batch{p.wanted, 1})
	}
	p.phase = PodDeleted
	p.timer = kernel.NoTicket
	if phase != PodRunning {
		w.notReady--
	}
	if phase == PodGated {
		w.held--
		id.mark(w, false)
	}
	if p.takesCapacity() {
		w.sets[p.set].workload.uncount(w, w.nodes[p.node], false)
	}
	grace := p.gracePeriod(w)
	if grace == 0 {
		id.exit(w)
		return
	}
	p.flags |= podTerminating
	id.tell(w, Event{Kind: PodTerminating})
	id.continueAfter(w, grace)
}

// gracePeriod returns how long a pod takes to exit.
func (p *pod) gracePeriod(w *World) time.Duration {
	if p.set == None || p.node == None || w.nodes[p.node].gone || p.flags&podCompleted != 0 || p.startedContainers(&w.parts) == 0 {
		return 0
	}
	return w.sets[p.set].workload.spec.TerminationGracePeriod
}

func (p *pod) takesCapacity() bool { return p.node != None && p.flags&podDaemon == 0 }

// exit takes a deleted pod off its node.
func (id PodID) exit(w *World) {
	p := &w.pods[id]
	p.flags &^= podTerminating
	p.timer = kernel.NoTicket
	if p.node != None {
		n := w.nodes[p.node]
		i := slices.Index(n.pods, id)
		n.pods = slices.Delete(n.pods, i, i+1)
	}
	if p.takesCapacity() {
		n := w.nodes[p.node]
		w.sets[p.set].workload.uncount(w, n, true)
		if !n.gone && !n.cordoned {
			n.addFree(1)
		}
		if n.free == 1 { // it was full before
			n.offerCapacity(w)
		}
		if c := n.pool.plane; c.hasPriorities {
			c.handOver(w, id)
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
