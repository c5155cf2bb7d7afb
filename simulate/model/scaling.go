package model

import (
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

// scaler adds nodes to a pool for pods that find no capacity. Like a real autoscaler it sees gated pods only if they are
// marked as unschedulable.
type scaler struct {
	spec      *scenario.Autoscaler
	bootTimes kernel.Stream
	zoneOrder kernel.Stream
	batching  bool        // a batch has begun, and its end is queued
	rescans   bool        // another look at marked pods is queued
	firstAt   kernel.Time // when the batch began
	latestAt  kernel.Time // when the latest pod joined the batch
}

// rescanAfter is how often both autoscalers look again at pods that stay unschedulable.
const rescanAfter = 10 * time.Second

// askForNodes tells the autoscalers that a pod of a workload found no capacity. Karpenter waits until no more pods come for
// a moment. The cluster autoscaler looks at its next scan.
func (l *workload) askForNodes(w *World) {
	for _, p := range w.pools {
		s := p.scaler
		if s == nil || !l.allows(p) {
			continue
		}
		s.latestAt = w.now
		if s.batching {
			continue
		}
		s.batching, s.firstAt = true, w.now
		due := w.after(s.spec.BatchIdle)
		if s.spec.Type != scenario.Karpenter {
			scan := kernel.Time(max(s.spec.ScanInterval, time.Second))
			due = (w.now + scan - 1) / scan * scan
		}
		w.queueAction(due, func() { p.endBatch(w) })
	}
}

// mark sets whether autoscalers see a gated pod.
func (id PodID) mark(w *World, marked bool) {
	p := &w.pods[id]
	if marked == (p.flags&podMarked != 0) {
		return
	}
	p.flags ^= podMarked
	if l := w.sets[p.set].workload; marked {
		l.marked++
		l.askForNodes(w)
	} else {
		l.marked--
	}
}

// endBatch adds nodes for a batch of pods. It waits longer if a pod came meanwhile.
func (p *pool) endBatch(w *World) {
	s := p.scaler
	if end := min(s.latestAt.Add(s.spec.BatchIdle), s.firstAt.Add(s.spec.BatchMax)); s.spec.Type == scenario.Karpenter && end > w.now {
		w.queueAction(end, func() { p.endBatch(w) })
		return
	}
	s.batching = false
	for _, zone := range p.provision(w) {
		p.request(w, zone, nil)
	}
	for _, l := range w.workloads { // other pods may still take the capacity that was counted for marked ones
		if l.marked > 0 && l.allows(p) && !s.rescans {
			s.rescans = true
			w.queueAction(w.after(rescanAfter), func() {
				s.rescans = false
				l.askForNodes(w)
			})
		}
	}
}

// request has a new node join in a zone. A pool with an autoscaler has to boot it first.
func (p *pool) request(w *World, zone *group, replaces *successor) {
	if p.scaler == nil {
		p.joinIn(w, zone, replaces)
		return
	}
	p.ordered = append(p.ordered, zone)
	w.observe(Event{Kind: NodeComing, Pool: p.id, Pod: None, Node: None})
	w.queueAction(w.after(delay(p.scaler.spec.Boot).Draw(&p.scaler.bootTimes)), func() {
		next := p.ordered[0]
		p.ordered = p.ordered[1:]
		p.joinIn(w, next, replaces)
	})
}

// booting returns how many nodes are on their way.
func (p *pool) booting() int32 { return int32(len(p.ordered)) }

// NodeReplacer is a Pacer that may slow down how nodes of a pool are replaced.
type NodeReplacer interface {
	// MayReplace returns how many nodes of a pool may be replaced at once now.
	MayReplace(pool PoolID) int
}

// askAgainAfter is how long a step waits before it asks the pacer again.
const askAgainAfter = time.Minute

// replacement is nodes of a pool that are replaced by new ones, some at a time.
type replacement struct {
	spec   *scenario.ReplaceNodes
	pool   *pool
	old    []*node     // still to be replaced, the oldest first
	left   int         // nodes of this step that are not replaced yet
	nextAt kernel.Time // when the next step begins at the earliest
}

// successor is a new node and the old one that goes for it.
type successor struct {
	replacement *replacement
	old         *node
}

func (w *World) replaceNodes(spec *scenario.ReplaceNodes) {
	r := &replacement{spec: spec, pool: w.names.pool[spec.Pool]}
	r.old = r.pool.nodes(w)
	r.old = r.old[:spec.Count(len(r.old))]
	for _, n := range r.old {
		n.doomed = true
	}
	w.entriesLeft++
	w.out.Replacing++
	r.step(w)
}

// step replaces the next nodes. It begins later if the pacer does not allow any now.
func (r *replacement) step(w *World) {
	for len(r.old) > 0 && r.old[0].gone {
		r.old = r.old[1:]
	}
	if len(r.old) == 0 {
		w.entriesLeft--
		w.out.Replacing--
		return
	}
	count := min(r.spec.Step, len(r.old))
	if pacer, slows := w.pacer.(NodeReplacer); slows {
		count = min(count, pacer.MayReplace(r.pool.id))
	}
	if count <= 0 {
		w.queueAction(w.after(askAgainAfter), func() { r.step(w) })
		return
	}
	w.changedAt = w.now
	r.nextAt, r.left = w.after(r.spec.Every), count
	now := r.old[:count]
	r.old = r.old[count:]
	for _, old := range now {
		if r.spec.LostFirst {
			old.leave(w)
		}
		r.pool.request(w, r.pool.groupOfNext(r.pool.booting()), &successor{r, old})
	}
}

// succeed drains the node that this one replaces once this one takes pods, or lets it live if this one is gone
// before.
func (n *node) succeed(w *World) {
	s := n.replaces
	if s == nil {
		return
	}
	n.replaces = nil
	if !n.gone && !s.old.gone && !s.old.cordoned {
		s.old.drain(w, func() { s.replacement.nodeDone(w) })
	} else {
		s.replacement.nodeDone(w)
	}
}

// nodeDone lets the next step begin after the last node of this one.
func (r *replacement) nodeDone(w *World) {
	w.out.Replaced = time.Duration(w.now)
	if r.left--; r.left == 0 {
		w.queueAction(max(r.nextAt, w.now), func() { r.step(w) })
	}
}
