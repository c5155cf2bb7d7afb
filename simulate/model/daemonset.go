package model

import "slices"

// daemonSet is the state of a DaemonSet's controller. Source: rollingUpdate in pkg/controller/daemon/update.go of
// Kubernetes.
//
// The wait of a node begins when it joins, or when the revision of its pod stops being the current one.
type daemonSet struct {
	nodes    int32   // that have a pod of it
	switched bool    // the revision has changed since the last sync
	outdated []PodID // Ready pods of other revisions, in the order in which they are replaced
	surging  int32   // nodes that have a new pod beside the old one
	relieved []PodID // old pods whose successor on the same node is Ready
}

// startDaemon creates the pod of a DaemonSet on a node that has none.
func (l *workload) startDaemon(w *World, n *node) {
	l.daemon.nodes++
	newPod(w, l.current, n.wanted).startOn(w, n)
}

// switchDaemons begins to replace the pods of a revision that was the current one until now.
func (l *workload) switchDaemons(w *World, old *set) {
	old.outdatedSince = w.thisMoment()
	l.daemon.switched = true
	w.withdraw(l.spec.Name, batch{l.current.outdatedSince, l.current.ready.count}) // a rollback needs nothing of these nodes
}

// syncDaemonSet replaces as many pods of other revisions as the strategy allows. Percentages are rounded up.
func (l *workload) syncDaemonSet(w *World) {
	d := l.daemon
	for len(d.relieved) > 0 {
		old := d.relieved[0]
		d.relieved = d.relieved[1:]
		d.surging--
		old.deletePod(w)
	}
	if d.switched {
		d.switched = false
		l.findOutdated(w)
	}
	surge := int32(l.spec.Strategy.MaxSurge.OfUp(int(d.nodes)))
	unavailable := l.daemonsAtOnce()
	for l.current.pending.count < unavailable {
		old := l.nextDeletable(w)
		if old == None {
			break
		}
		l.replaceDaemon(w, old, w.sets[w.pods[old].set].outdatedSince)
	}
	for len(d.outdated) > 0 {
		old := d.outdated[0]
		p := w.pods[old]
		since := w.sets[p.set].outdatedSince
		switch {
		case p.phase == PodDeleted: // with its node
		case surge > 0 && d.surging < surge:
			d.surging++
			fresh := newPod(w, l.current, since)
			w.pods[fresh].flags |= podSurge
			fresh.startOn(w, w.nodes[p.node])
		case surge == 0 && l.current.pending.count < unavailable:
			if !l.keeps(w, old) { // after a denial, the controller picks another node
				l.replaceDaemon(w, old, since)
			}
		default:
			return
		}
		d.outdated = d.outdated[1:]
	}
}

// daemonsAtOnce returns how many nodes may lack their pod during a rollout without surge.
func (l *workload) daemonsAtOnce() int32 {
	return int32(max(l.spec.Strategy.MaxUnavailable.OfUp(int(l.daemon.nodes)), 1))
}

// DaemonsAtOnce returns how many pods a DaemonSet without surge replaces at a time, or 0 for another workload.
func (w *parts) DaemonsAtOnce(id WorkloadID) int {
	if l := w.workloads[id]; l.daemon != nil {
		return int(l.daemonsAtOnce())
	}
	return 0
}

// findOutdated lists the Ready pods of other revisions. Those that are not Ready serve nobody, and go at once.
func (l *workload) findOutdated(w *World) {
	d := l.daemon
	d.outdated = nil
	for _, s := range l.sets {
		if s == l.current {
			continue
		}
		for s.pending.first != None {
			id := s.pending.first
			if w.pods[id].flags&podSurge == 0 {
				l.replaceDaemon(w, id, w.pods[id].wanted)
				continue
			}
			d.surging--
			id.deletePod(w) // the Ready pod beside it keeps the node's clock
		}
		for id := s.ready.first; id != None; id = w.pods[id].neighbours.after {
			d.outdated = append(d.outdated, id)
		}
	}
}

// replaceDaemon deletes the pod of a node. The next one starts when that pod has exited.
func (l *workload) replaceDaemon(w *World, old PodID, since moment) {
	n, grace := w.nodes[w.pods[old].node], w.pods[old].gracePeriod(w)
	old.deletePod(w)
	newPod(w, l.current, since).startAfter(w, n, grace)
}

// relieve has the old pod of a node deleted, because the new one beside it is Ready.
func (l *workload) relieve(w *World, fresh PodID) {
	w.pods[fresh].flags &^= podSurge
	pods := w.nodes[w.pods[fresh].node].pods
	old := slices.IndexFunc(pods, func(id PodID) bool {
		set := w.pods[id].set
		return id != fresh && w.pods[id].phase != PodDeleted && set != None && w.sets[set].workload == l
	})
	l.daemon.relieved = append(l.daemon.relieved, pods[old])
}

// daemonLeaves takes in that the pod of a DaemonSet is about to go with its node.
func (l *workload) daemonLeaves(w *World, p *pod) {
	if p.flags&podSurge != 0 {
		l.daemon.surging--
		return // the old pod stands for the node
	}
	l.daemon.nodes--
	switch s := w.sets[p.set]; {
	case p.phase != PodRunning:
		w.withdraw(l.spec.Name, batch{p.wanted, 1})
		return
	case s != l.current:
		w.withdraw(l.spec.Name, batch{s.outdatedSince, 1})
	}
	l.availability.reached-- // a node that is gone lacks nothing
}

// countOutdated counts the nodes that a rollout has not reached when the run ends.
func (l *workload) countOutdated(w *World) {
	for _, id := range slices.Concat(l.daemon.outdated, l.kept.all) {
		if p := &w.pods[id]; p.phase != PodDeleted {
			l.countUncreated(w, batch{w.sets[p.set].outdatedSince, 1})
		}
	}
}
