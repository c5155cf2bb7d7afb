package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
)

const (
	// evictAgainAfter is how long kubectl drain waits after a 429.
	evictAgainAfter = 5 * time.Second
	// budgetRespectedFor is how long a PodDisruptionBudget can keep a pod on a drained node, as on GKE. A budget that never allows an
	// eviction would otherwise hide the pulls of all later nodes.
	budgetRespectedFor = time.Hour
)

// EvictionGate is a Pacer that may hold the evictions of a drain.
type EvictionGate interface {
	// KeepEvicted returns whether a Ready pod stays on its drained node. It is asked at each attempt, before the PodDisruptionBudget.
	KeepEvicted(pod PodID) bool
}

// drain empties a cordoned node through evictions, and then removes it. DaemonSets run until then.
type drain struct {
	node      *node
	done      func()
	refusedAt map[PodID]kernel.Time // when a PodDisruptionBudget first refused
}

// drain cordons a node. Its evictions begin when the other nodes of the same moment are cordoned too.
func (n *node) drain(w *World, done func()) {
	n.cordoned = true
	n.addFree(-n.free)
	w.observe(Event{Kind: NodeCordoned, Node: n.id, Pod: None})
	d := &drain{node: n, done: done, refusedAt: map[PodID]kernel.Time{}}
	w.queueAction(w.now, func() { d.evictAll(w) })
}

func (d *drain) evictAll(w *World) {
	n := d.node
	for _, id := range slices.Backward(slices.Clone(n.pods)) { // in the same order as when a node is lost
		if p := &w.pods[id]; p.takesCapacity() && p.phase != PodDeleted && d.mayEvict(w, id) {
			id.deletePod(w)
		}
	}
	if slices.ContainsFunc(n.pods, func(id PodID) bool { return w.pods[id].takesCapacity() }) {
		w.queueAction(w.after(evictAgainAfter), func() { d.evictAll(w) })
		return
	}
	if !n.gone {
		n.leave(w)
	}
	d.done()
}

func (d *drain) mayEvict(w *World, id PodID) bool {
	if gate, asked := w.pacer.(EvictionGate); asked && !w.controllerAway && w.pods[id].phase == PodRunning && gate.KeepEvicted(id) {
		return false
	}
	if w.pods[id].mayBeDisrupted(w) {
		return true
	}
	if _, refused := d.refusedAt[id]; !refused {
		d.refusedAt[id] = w.now
	}
	return w.now.Sub(d.refusedAt[id]) >= budgetRespectedFor
}

// KeepEvicted marks a pod whose eviction is held, or marks it anew. No pod pulls for it then.
func (w *World) KeepEvicted(id PodID) {
	since := w.now
	if before := w.kept[id]; before != nil {
		before.end(w)
		since = before.since
	}
	w.kept[id] = &keptPod{since: since, puller: None, evicted: true}
	w.record(recKept, int32(id), 0)
}

// Target is a node on which the scheduler could put the replacement of a pod.
type Target struct {
	Node NodeID
	// Siblings counts the pods of the workload there.
	Siblings int
}

// Separation is the rules of a workload about how many of its pods share a node.
type Separation struct{ OncePerNode, EvenlySpread bool }

// Targets returns the nodes that take the replacement of a pod. With a rule about zones, they are those of the pod's own zone.
func (w *World) Targets(id PodID) (targets []Target, rules Separation) {
	l := w.sets[w.pods[id].set].workload
	limit := l.ceiling(w)
	limit.inZone = anyNumber // the pod itself leaves that zone's count
	for i, g := range w.groups {
		if g.count == 0 || l.rules.isZonal() && g.zone != w.nodes[w.pods[id].node].group.zone {
			continue
		}
		for _, n := range g.nodes {
			if l.fits(n, limit) {
				targets = append(targets, Target{Node: n.id, Siblings: int(l.byGroup[i].pods(n.place))})
			}
		}
	}
	if l.rules != nil {
		rules = Separation{OncePerNode: l.rules.oncePerNode, EvenlySpread: l.rules.nodeSkew > 0}
	}
	return targets, rules
}

// SiblingsOnNode returns how many other pods of its workload share the node of a pod.
func (w *World) SiblingsOnNode(id PodID) int {
	n := w.nodes[w.pods[id].node]
	return int(w.sets[w.pods[id].set].workload.byGroup[n.group.id].pods(n.place)) - 1
}
