package model

import (
	"cmp"
	"slices"
)

// The scheduler serves pods of higher priority first. A pod that fits nowhere has one pod of lower priority deleted, and is
// nominated for its node. All pods have the same size, so one victim is enough. A gated pod is in no queue, and never preempts.

func (p *pod) priority(w *World) int32 { return w.sets[p.set].workload.spec.Priority }

// enqueue adds a pod to those that the scheduler is to bind, behind all that have its priority or a higher one.
func (c *plane) enqueue(w *World, id PodID) {
	at := len(c.queue)
	for c.hasPriorities && at > 0 && w.pods[c.queue[at-1]].priority(w) < w.pods[id].priority(w) {
		at--
	}
	c.queue = slices.Insert(c.queue, at, id)
}

// preempt finds victims for the waiting pods of a workload.
func (c *plane) preempt(w *World, l *workload) {
	for i := 0; c.hasPriorities && !l.hasNoVictim && i < len(l.waiting); i++ {
		id := l.waiting[i]
		if w.pods[id].phase != PodPending || w.pods[id].flags&podNominated != 0 {
			continue
		}
		victim := l.findVictim(w)
		if victim == None {
			l.hasNoVictim = true
			return
		}
		w.pods[id].flags |= podNominated
		c.preemptors[victim] = id
		victim.deletePod(w)
		if w.pods[victim].flags&podTerminating == 0 {
			return // the pod is bound next, which may change where the others can go
		}
	}
}

// findVictim returns the pod that the scheduler deletes for a pod of the workload, or None. It spares PodDisruptionBudgets if it
// can. Then it takes the lowest priority, and then the youngest pod.
func (l *workload) findVictim(w *World) PodID {
	best, ceiling := PodID(None), l.ceiling(w)
	for _, s := range w.sets {
		if other := s.workload; other.plane != l.plane || other.daemon != nil || other.spec.Priority >= l.spec.Priority {
			continue
		}
		for _, id := range [...]PodID{s.pending.last, s.ready.last} {
			for id != None && !l.couldReplace(w, id, ceiling) {
				id = w.pods[id].neighbours.before
			}
			if id != None && (best == None || id.isBetterVictim(w, best)) {
				best = id
			}
		}
	}
	return best
}

func (id PodID) isBetterVictim(w *World, other PodID) bool {
	p, q := &w.pods[id], &w.pods[other]
	if allowed := p.mayBeDisrupted(w); allowed != q.mayBeDisrupted(w) {
		return allowed
	}
	return cmp.Or(cmp.Compare(p.priority(w), q.priority(w)), cmp.Compare(other, id)) < 0
}

// couldReplace reports whether a pod of the workload may take the place of another pod. Its rules also count the pods that
// are nominated for that node.
func (l *workload) couldReplace(w *World, victim PodID, c ceiling) bool {
	if w.pods[victim].node == None {
		return false
	}
	n := w.nodes[w.pods[victim].node]
	if l.rules != nil {
		for _, id := range n.pods {
			if next, has := l.plane.preemptors[id]; has && w.pods[next].phase == PodPending && w.sets[w.pods[next].set].workload == l {
				c.onNode--
				c.inZone--
			}
		}
	}
	return l.mayRunOn(n, c)
}

// handOver offers the place of a victim that has exited to the pod that preempted it, ahead of all pods of the same priority.
func (c *plane) handOver(w *World, victim PodID) {
	id, has := c.preemptors[victim]
	delete(c.preemptors, victim)
	if !has || w.pods[id].phase != PodPending {
		return
	}
	l := w.sets[w.pods[id].set].workload
	at := slices.Index(l.waiting, id)
	if l.waiting = slices.Delete(l.waiting, at, at+1); len(l.waiting) == 0 {
		c.crowdedOut = slices.DeleteFunc(c.crowdedOut, func(other *workload) bool { return other == l })
	}
	c.destinations[id] = destination{prefer: []NodeID{w.pods[victim].node}, nominated: true}
	ahead := 0
	for ahead < len(c.queue) && w.pods[c.queue[ahead]].priority(w) > l.spec.Priority {
		ahead++
	}
	c.queue = slices.Insert(c.queue, ahead, id)
}
