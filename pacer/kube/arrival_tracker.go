package kube

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/intake"
)

// arrivalTracker announces the pods that stand for new nodes.
type arrivalTracker struct {
	*changes
	accountTracker
	poolTracker
}

// NodesHoldable notes whether the API server lets us hold nodes.
func (t *arrivalTracker) NodesHoldable(now time.Time, allowed bool) []engine.Event {
	if t.nodesHoldable != allowed {
		t.nodesHoldable = allowed
		t.updateArrivals(now)
	}
	return t.takeEvents()
}

// ExemptNode notes why a new node is not held. Its pulls begin now.
func (t *arrivalTracker) ExemptNode(now time.Time, n *corev1.Node, reason core.Reason) []engine.Event {
	if a := t.arrivals[core.NodeID(n.Name)]; a != nil && a.node.UID == n.UID {
		a.notHeldFor = reason
		t.updateArrival(now, t.nodes[core.NodeID(n.Name)])
	}
	return t.takeEvents()
}

// LeavingNode notes that the release of a node is under way, or failed.
func (t *arrivalTracker) LeavingNode(n *corev1.Node, leaving bool) {
	if a := t.arrivals[core.NodeID(n.Name)]; a != nil {
		a.releasing = leaving
	}
}

// updateArrivals updates every new node, and ends the arrivals that are over.
func (t *arrivalTracker) updateArrivals(now time.Time) {
	for id := range inOrder(t.arrivals) {
		t.updateArrival(now, t.nodes[id])
	}
}

// updateArrival brings what the engine knows of a new node up to date: which images it will pull
// for itself, and whether it is held.
func (t *arrivalTracker) updateArrival(now time.Time, n *trackedNode) {
	id := core.NodeID(n.object.Name)
	t.sparesDirty[id] = true
	if a := t.arrivals[id]; a != nil && a.standIn.ID != "" && a.standIn.ID != NodePodID(n.object) {
		t.endArrival(id) // another node of the same name
	}
	stage := t.stageOf(now, n)
	if stage == stageOver {
		t.endArrival(id)
		return
	}
	a := keep(t.arrivals, id, arrival{})
	a.node = n.object
	a.hadTaint = a.hadTaint || stage == stageHeld
	a.releasing = a.releasing && (stage == stageHeld || stage == stageHoldable)
	var group engine.Group
	group, a.daemonsTake = t.nodeGroup(TemplateOfNode(n.object))
	if stage == stagePulling && t.onlyDaemonsPull(n, group.Images) {
		n.daemonsTell = true
		t.endArrival(id)
		return
	}
	if len(group.Images) == 0 && stage == stagePulling && a.standIn.ID == "" {
		return // no PullBudget paces what it pulls
	}
	next := engine.Pod{ID: NodePodID(n.object), Node: id, Created: n.object.CreationTimestamp.Time}
	if stage == stageHoldable || stage == stageHeld {
		next.Phase, next.HoldUntil = engine.PodGated, t.holdUntil(n.object)
	} else {
		next.Phase, next.ReleasedAt = engine.PodBound, a.releasedAt()
	}
	t.putStandIn(&a.standIn, group, intake.Brings(next, group.Images, t.imagesOn(n).Has))
	if text := n.object.Annotations[v1alpha1.AnnotationOverride]; text != "" && next.Phase == engine.PodGated {
		if o, _ := v1alpha1.ParseOrder(text); a.order.add(o.Now) {
			t.emit(engine.Event{Override: &engine.Override{Pod: next.ID, Now: o.Now}})
		}
	}
}

// endArrival takes back the pod that stands for a node.
func (t *arrivalTracker) endArrival(id core.NodeID) {
	if a := t.arrivals[id]; a != nil {
		t.removeStandIn(&a.standIn)
		delete(t.arrivals, id)
	}
}

// holdUntil returns when the hold of a node must end: at the time written on it, or some time after
// its creation. A node that Karpenter will replace is held for at most half of its lifetime.
func (t *arrivalTracker) holdUntil(n *corev1.Node) time.Time {
	if until := gate.HoldUntil(n); !until.IsZero() {
		return until
	}
	limit := v1alpha1.DefaultNodeHold
	if p := t.nodePolicy(); p != nil {
		limit, _ = p.spec.HoldsNodes()
	}
	if lifetime := t.nodePools[n.Labels[LabelNodePool]].Lasts; lifetime > 0 {
		limit = min(limit, lifetime/2)
	}
	return n.CreationTimestamp.Add(limit)
}

// releasedAt returns when the held node was released. Zero: nobody held it. If somebody else
// released it, the creation counts, since its pulls were expected from then on.
func (a *arrival) releasedAt() time.Time {
	if releasedAt := gate.NodeReleasedAt(a.node); !releasedAt.IsZero() {
		return releasedAt
	}
	if a.hadTaint || a.node.Labels[v1alpha1.LabelHeld] != "" || a.node.Annotations[v1alpha1.AnnotationOverride] != "" {
		return a.node.CreationTimestamp.Time
	}
	return time.Time{}
}

// putStandIn announces a pod that stands for a node, in the group of the nodes that pull the same.
// last is the pod as last announced.
func (t *arrivalTracker) putStandIn(last *engine.Pod, g engine.Group, next engine.Pod) {
	if next.Group = g.ID; last.Group != g.ID {
		t.leaveBundle(last.Group)
		known := t.bundles[g.ID]
		if known == nil {
			// It may use all nodes: those that exist have what new ones pull.
			g.Pool = t.usePool(constraints{Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}}})
			known = &trackedBundle{announced: g}
			t.bundles[g.ID] = known
			t.emit(engine.Event{Group: &g})
			t.notePacedImages(g)
		}
		known.nodes++
	}
	if update(last, next) {
		t.emit(engine.Event{Pod: &next})
	}
}

// removeStandIn takes back a pod that stands for a node.
func (t *arrivalTracker) removeStandIn(last *engine.Pod) {
	if last.ID != "" {
		t.emit(engine.Event{PodGone: last.ID})
		t.leaveBundle(last.Group)
		*last = engine.Pod{}
	}
}

func (t *arrivalTracker) leaveBundle(id core.GroupID) {
	g := t.bundles[id]
	if g == nil {
		return
	}
	if g.nodes--; g.nodes == 0 {
		delete(t.bundles, id)
		t.emit(engine.Event{GroupGone: id})
		t.leavePool(g.announced.Pool)
	}
}

// noteDaemonPod notes that a DaemonSet pod runs on a new node, or does not any more. The images
// that it started from need no pull there.
func (t *arrivalTracker) noteDaemonPod(now time.Time, p *trackedPod, running bool) {
	if p.owner.Kind != daemonKind || p.object.Spec.NodeName == "" {
		return
	}
	n := t.nodes[core.NodeID(p.object.Spec.NodeName)]
	switch {
	case n == nil:
	case !running:
		delete(n.daemonPods, p.id)
	case t.arrivals[n.announced.ID] != nil: // else the node is not new
		if n.daemonPods == nil {
			n.daemonPods = map[core.PodID]bool{}
		}
		n.daemonPods[p.id] = true
		t.updateArrival(now, n)
	}
}

// imagesOn returns the images that a node has: those that it lists, and those that its DaemonSet
// pods started from.
func (t *arrivalTracker) imagesOn(n *trackedNode) sets.Set[core.Image] {
	images := sets.New(n.announced.Images...)
	for id := range n.daemonPods {
		images.Insert(startedImages(t.pods[id].object)...)
	}
	return images
}

// onlyDaemonsPull reports whether a pull of a DaemonSet pod fails on the node, and all that the
// node would pull for itself belongs to pods that are there. These pods then tell what is still to
// be charged. The node itself would wait for an image that may never come.
func (t *arrivalTracker) onlyDaemonsPull(n *trackedNode, pulls []engine.ImageUse) bool {
	fails, pulledByPods := false, map[core.Image]bool{}
	for id := range n.daemonPods {
		p := t.pods[id]
		fails = fails || len(t.failuresIn(p)) > 0
		for _, pull := range Pulls(&p.object.Spec) {
			pulledByPods[pull.Image] = true
		}
	}
	return fails && !slices.ContainsFunc(pulls, func(u engine.ImageUse) bool { return !pulledByPods[u.Image] })
}
