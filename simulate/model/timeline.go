package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

func (w *World) applyEntry(i int) {
	e := &w.spec.Timeline[i]
	w.record(recEntry, int32(i), 0)
	w.changedAt = w.now
	switch {
	case e.Scale != nil:
		l := w.names.workload[e.Scale.Workload]
		l.noteCrowding(w.now)
		l.replicas = int32(e.Scale.Replicas)
		l.noteChange(w)
	case e.SetImage != nil:
		l := w.names.workload[e.SetImage.Workload]
		l.switchTo(w, l.addSet(w, l.after(w, e.SetImage)))
	case e.Rollback != nil:
		l := w.names.workload[e.Rollback.Workload]
		l.switchTo(w, l.last)
	case e.PrePull != nil:
		w.prePulls = append(w.prePulls, e.PrePull)
		w.observe(Event{Kind: WorkloadChanged, Workload: w.names.workload[e.PrePull.Workload].id, Pod: None, Node: None})
	case e.AddNodes != nil:
		p := w.names.pool[e.AddNodes.Pool]
		for range e.AddNodes.Count {
			p.join(w, nil)
		}
	case e.ReplaceNodes != nil:
		w.replaceNodes(e.ReplaceNodes)
	case e.RemoveNodes != nil:
		nodes := w.names.pool[e.RemoveNodes.Pool].nodes(w)
		for _, n := range nodes[:min(e.RemoveNodes.Count, len(nodes))] {
			n.leave(w)
		}
	}
}

func (l *workload) switchTo(w *World, s *set) {
	if s == l.current {
		return
	}
	l.unkeepAll(w)
	l.last, l.current = l.current, s
	s.toRollOut = l.replicas - s.total()
	if l.canary != nil {
		l.startRevision()
	}
	if l.daemon != nil {
		l.switchDaemons(w, l.last)
	} else {
		l.last.passClocks(w)
	}
	l.noteChange(w)
}

func (l *workload) noteChange(w *World) {
	l.changedAt = w.now
	l.current.updateBacklog(w)
	l.noteAvailability(w.now)
	l.markDirty(w)
	w.observe(Event{Kind: WorkloadChanged, Workload: l.id, Pod: None, Node: None})
}

func (w *World) beginFault(i int) {
	f := &w.spec.Faults[i]
	w.record(recFault, int32(i), 1)
	w.applyFault(f, true)
	if f.CachePurge != nil {
		w.names.pool[f.CachePurge.Pool].purge(w, f.CachePurge.Fraction)
	}
	w.faults = append(w.faults, f)
	if f.For > 0 {
		w.expect(kernel.Time(f.At).Add(f.For), func() { w.endFault(i) })
	}
}

// endFault undoes a fault. The others under way are applied again, so that the latest one counts.
func (w *World) endFault(i int) {
	f := &w.spec.Faults[i]
	w.record(recFault, int32(i), 0)
	w.faults = slices.DeleteFunc(w.faults, func(other *scenario.Fault) bool { return other == f })
	w.applyFault(f, false)
	for _, other := range w.faults {
		w.applyFault(other, true)
	}
}

// applyFault changes what a fault changes, or undoes it.
func (w *World) applyFault(f *scenario.Fault, begins bool) {
	switch {
	case f.Quota != nil:
		l := w.names.registry[f.Quota.Registry].limiters[f.Quota.Limiter]
		limit := l.config.Limit
		if begins {
			limit = f.Quota.Limit
		}
		for _, account := range l.accounts {
			account.SetLimit(w.now, limit)
		}
	case f.Outage != nil:
		r := w.names.registry[f.Outage.Registry]
		if !begins {
			r.outage, r.slow = "", 1
		} else if r.outage = f.Outage.Mode; r.outage == scenario.OutageSlow {
			r.slow = max(f.Outage.Factor, 1)
		}
	case f.ImageFailure != nil:
		im := w.names.image[f.ImageFailure.Image]
		im.refusal = accepted
		if begins {
			im.refusal = map[scenario.ImageFailureMode]verdict{scenario.ImageMissing: answered404, scenario.PullDenied: answered403}[f.ImageFailure.Mode]
		}
	case f.MirrorLoss != nil:
		w.names.mirror[f.MirrorLoss.Mirror].lost = begins
	case f.NATCollapse != nil:
		for _, e := range all(w.names.egress, f.NATCollapse.From) {
			other := e
			if begins {
				other = w.names.egress[f.NATCollapse.To]
			}
			e.routeThrough(w, other)
		}
	case f.HeaderLies != nil:
		r := w.names.registry[f.HeaderLies.Registry]
		r.lie, r.offset = "", f.HeaderLies.By
		if begins {
			r.lie = f.HeaderLies.Mode
		}
	case f.ControllerRestart != nil && begins:
		w.loseController()
	case f.ControllerRestart != nil:
		w.controllerAway = false
		w.observe(Event{Kind: ControllerBack})
	}
}

// purge empties the caches of a fraction of a pool's nodes, spread evenly. Pods keep running.
func (p *pool) purge(w *World, fraction float64) {
	done := 0
	for seen, n := range p.nodes(w) {
		if int(float64(float64(seen+1)*fraction)+1e-9) > done {
			done++
			n.forgetImages(w)
			for i := range n.cache {
				n.cache[i] &= w.purgeMask[i]
			}
			w.observe(Event{Kind: NodePurged, Node: n.id, Pod: None})
		}
	}
}

// loseController begins the time without a controller. If it lasts, the failsafe lets everything go.
func (w *World) loseController() {
	w.observe(Event{Kind: ControllerLost}) // if it was away already, nobody hears this
	w.controllerAway, w.awaySince, w.checkedPods = true, w.now, 0
	w.queueAction(w.after(v1alpha1.FailsafeAfter), w.letGoAnyway)
	for _, l := range w.workloads {
		l.planRetry(w)
	}
}

// letGoAnyway lets go of one held node, pod or deletion, as the failsafe does, and of the next so much later that the last one
// goes in time. Example: 60 pods and 180 s left make one pod every 3 s.
func (w *World) letGoAnyway() {
	away := w.now.Sub(w.awaySince)
	if !w.controllerAway || away < v1alpha1.FailsafeAfter {
		return // the controller came back
	}
	held := w.held + int64(len(w.kept))
	for _, p := range w.pools {
		held += int64(p.held)
	}
	if w.letOneGo() {
		w.queueAction(w.after(max(v1alpha1.FailsafeWithin-away, 0)/time.Duration(held)), w.letGoAnyway)
	}
}

// letOneGo lets go of the next held node, or else the next gated or kept pod. It reports whether there was one.
func (w *World) letOneGo() bool {
	for _, n := range w.nodes {
		if n.held {
			n.unhold(w)
			return true
		}
	}
	for ; int(w.checkedPods) < len(w.pods); w.checkedPods++ {
		if w.pods[w.checkedPods].phase == PodGated {
			w.checkedPods.ungate(w)
			return true
		}
		if marked, released := w.Kept(w.checkedPods); marked && !released {
			w.checkedPods.letDelete(w)
			return true
		}
	}
	return false
}
