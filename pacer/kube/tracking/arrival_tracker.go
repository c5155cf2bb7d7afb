package tracking

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// arrivalTracker decides which stage a new node is in, and announces the pod that stands in for it.
type arrivalTracker struct {
	events     *eventQueue
	nodes      *nodeState
	arrivals   *arrivalState
	pods       *podState
	policies   *policyState
	accounts   *accountTracker
	templates  *templateState
	pools      *poolTracker
	capacity   *capacityTracker
	failures   *failureTracker
	nodeGroups *nodeGroupState

	nodesHoldable bool // the API server lets us hold nodes
	// taintUnknown says why cluster-autoscaler keeps us from holding nodes. Empty: it does not.
	taintUnknown string
}

// checkAutoscaler stops node holds while a cluster-autoscaler may not know our taint, and resumes them afterwards.
func (t *arrivalTracker) checkAutoscaler(now time.Time) {
	why := ""
	if p := t.policies.nodePolicy(); p != nil && !p.Spec.Nodes.AutoscalerKnowsTaint {
		var pods []*corev1.Pod
		for _, pod := range inspect.InOrder(t.pods.autoscalers) {
			pods = append(pods, pod)
		}
		why = inspect.WhyTaintUnknown(pods, t.nodeGroups.status)
	}
	if t.taintUnknown != why {
		t.taintUnknown = why
		t.updateArrivals(now)
	}
}

// whyNoHolds returns why no node may be held now. It is empty if nodes may be held.
func (t *arrivalTracker) whyNoHolds() core.Reason {
	switch {
	case t.policies.nodePolicy() == nil:
		return core.NotOptedIn
	case t.taintUnknown != "":
		return core.TaintUnknown
	}
	return ""
}

// setNodesHoldable implements [Tracker.NodesHoldable].
func (t *arrivalTracker) setNodesHoldable(now time.Time, allowed bool) {
	if t.nodesHoldable != allowed {
		t.nodesHoldable = allowed
		t.updateArrivals(now)
	}
}

// exemptNode implements [Tracker.ExemptNode].
func (t *arrivalTracker) exemptNode(now time.Time, n *corev1.Node, reason core.Reason) {
	if a := t.arrivals.byNode[core.NodeID(n.Name)]; a != nil && a.node.UID == n.UID {
		a.notHeldFor = reason
		t.updateArrival(now, t.nodes.byID[core.NodeID(n.Name)])
	}
}

// setReleasing implements [Tracker.MarkNodeReleasing].
func (t *arrivalTracker) setReleasing(n *corev1.Node, leaving bool) {
	if a := t.arrivals.byNode[core.NodeID(n.Name)]; a != nil {
		a.releasing = leaving
	}
}

// updateArrivals updates every new node, and ends the arrivals that are over.
func (t *arrivalTracker) updateArrivals(now time.Time) {
	for id := range inspect.InOrder(t.arrivals.byNode) {
		t.updateArrival(now, t.nodes.byID[id])
	}
}

// updateArrival brings what the engine knows of a new node up to date: which images it will pull
// for itself, and whether it is held.
func (t *arrivalTracker) updateArrival(now time.Time, n *trackedNode) {
	id := core.NodeID(n.object.Name)
	t.capacity.invalidateNode(id)
	if a := t.arrivals.byNode[id]; a != nil && a.standIn.ID != "" && a.standIn.ID != inspect.NodePodID(n.object) {
		t.endArrival(id) // another node of the same name
	}
	stage := t.stageOf(now, n)
	if stage == stageOver {
		t.endArrival(id)
		return
	}
	a := keep(t.arrivals.byNode, id, arrival{})
	a.node = n.object
	a.hadTaint = a.hadTaint || stage == stageHeld
	a.releasing = a.releasing && (stage == stageHeld || stage == stageHoldable)
	var group engine.Group
	group, a.daemonsTake = t.templates.nodeGroup(inspect.TemplateOfNode(n.settled))
	if stage == stagePulling && t.onlyDaemonsPull(n, group.Images) {
		n.daemonsTell = true
		t.endArrival(id)
		return
	}
	if len(group.Images) == 0 && stage == stagePulling && a.standIn.ID == "" {
		return // no PullBudget paces what it pulls
	}
	next := engine.Pod{ID: inspect.NodePodID(n.object), Node: id, Created: n.object.CreationTimestamp.Time}
	if stage == stageHoldable || stage == stageHeld {
		next.Phase = engine.PodGated
		next.HoldUntil = t.holdUntil(n.object)
	} else {
		next.Phase = engine.PodBound
		next.ReleasedAt = a.releasedAt()
	}
	t.putStandIn(&a.standIn, group, intake.Brings(next, group.Images, t.imagesOn(n).Has))
	if text := n.object.Annotations[v1alpha1.AnnotationOverride]; text != "" && next.Phase == engine.PodGated {
		if o, _ := v1alpha1.ParseOrder(text); a.order.Add(o.Now) {
			t.events.emit(engine.Event{Override: &engine.Override{Pod: next.ID, Now: o.Now}})
		}
	}
}

// endArrival takes back the pod that stands for a node.
func (t *arrivalTracker) endArrival(id core.NodeID) {
	if a := t.arrivals.byNode[id]; a != nil {
		t.removeStandIn(&a.standIn)
		delete(t.arrivals.byNode, id)
	}
}

// holdUntil returns when the hold of a node must end: at the time written on it, or some time after
// its creation. A node that Karpenter will replace is held for at most half of its lifetime.
func (t *arrivalTracker) holdUntil(n *corev1.Node) time.Time {
	if until := gate.HoldUntil(n); !until.IsZero() {
		return until
	}
	limit := v1alpha1.DefaultNodeHold
	if p := t.policies.nodePolicy(); p != nil {
		limit, _ = p.Spec.HoldsNodes()
	}
	if lifetime := t.templates.nodePools[n.Labels[inspect.LabelNodePool]].Lasts; lifetime > 0 {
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
	next.Group = g.ID
	if last.Group != g.ID {
		t.leaveBundle(last.Group)
		known := t.arrivals.bundles[g.ID]
		if known == nil {
			// It may use all nodes: those that exist have what new ones pull.
			g.Pool = t.pools.usePool(inspect.Constraints{Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}}})
			known = &trackedBundle{announced: g}
			t.arrivals.bundles[g.ID] = known
			t.events.emit(engine.Event{Group: &g})
			t.accounts.notePacedImages(g)
		}
		known.nodes++
	}
	if update(last, next) {
		t.events.emit(engine.Event{Pod: &next})
	}
}

// removeStandIn takes back a pod that stands for a node.
func (t *arrivalTracker) removeStandIn(last *engine.Pod) {
	if last.ID != "" {
		t.events.emit(engine.Event{PodGone: last.ID})
		t.leaveBundle(last.Group)
		*last = engine.Pod{}
	}
}

func (t *arrivalTracker) leaveBundle(id core.GroupID) {
	g := t.arrivals.bundles[id]
	if g == nil {
		return
	}
	g.nodes--
	if g.nodes == 0 {
		delete(t.arrivals.bundles, id)
		t.events.emit(engine.Event{GroupGone: id})
		t.pools.leavePool(g.announced.Pool)
	}
}

// noteDaemonPod notes that a DaemonSet pod runs on a new node, or does not any more. The images
// that it started from need no pull there.
func (t *arrivalTracker) noteDaemonPod(now time.Time, p *trackedPod, running bool) {
	if !workload.IsPerNode(p.owner()) || p.pullsFor != nil || p.object().Spec.NodeName == "" {
		return
	}
	n := t.nodes.byID[core.NodeID(p.object().Spec.NodeName)]
	switch {
	case n == nil:
	case !running:
		delete(n.daemonPods, p.id)
	case t.arrivals.byNode[n.announced.ID] != nil: // else the node is not new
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
		images.Insert(inspect.StartedImages(t.pods.byID[id].running())...)
	}
	return images
}

// onlyDaemonsPull reports whether a pull of a DaemonSet pod fails on the node, and all that the
// node would pull for itself belongs to pods that are there. These pods then tell what is still to
// be charged. The node itself would wait for an image that may never come.
func (t *arrivalTracker) onlyDaemonsPull(n *trackedNode, pulls []engine.ImageUse) bool {
	fails := false
	pulledByPods := map[core.Image]bool{}
	for id := range n.daemonPods {
		p := t.pods.byID[id]
		fails = fails || len(t.failures.failuresIn(p)) > 0
		for _, pull := range inspect.Pulls(&p.object().Spec) {
			pulledByPods[pull.Image] = true
		}
	}
	return fails && !slices.ContainsFunc(pulls, func(u engine.ImageUse) bool { return !pulledByPods[u.Image] })
}

// stageOf returns how far a node is. It goes by what the object says, so that it is the same after
// a restart. Only that a node was ready or rebooted has to be remembered.
func (t *arrivalTracker) stageOf(now time.Time, n *trackedNode) arrivalStage {
	object := n.object
	a := t.arrivals.byNode[n.announced.ID]
	released := gate.NodeReleasedAt(object)
	switch {
	case object.DeletionTimestamp != nil:
		return stageOver
	case gate.NodeHeld(object) && !released.IsZero():
		return stageFreed // the taint came back after we released the node, for example as it registered late
	case gate.NodeHeld(object):
		return stageHeld
	case object.Labels[v1alpha1.LabelHeld] != "":
		return stageFreed
	case n.daemonsTell:
		return stageOver
	case !released.IsZero():
		if now.Sub(released) < maxPullTime {
			return stagePulling
		}
		return stageOver
	case a != nil && a.hadTaint:
		return stageFreed
	case !n.isNew(now):
		if a != nil && a.standIn.ID != "" && now.Sub(object.CreationTimestamp.Time) < maxPullTime {
			return stagePulling
		}
		return stageOver
	case object.Annotations[v1alpha1.AnnotationOverride] != "":
		return stageFreed
	case a != nil && a.notHeldFor != "", !t.mayHoldNode(object):
		return stagePulling
	}
	return stageHoldable
}

// mayHoldNode reports whether a node can still be held. On Karpenter's nodes only Karpenter itself
// puts our taint, if their NodePool declares it. If we added a taint that is not declared,
// Karpenter would take the node for full and make another one.
func (t *arrivalTracker) mayHoldNode(n *corev1.Node) bool {
	if t.whyNoHolds() != "" || !t.nodesHoldable {
		return false
	}
	pool, ofKarpenter := n.Labels[inspect.LabelNodePool]
	return !ofKarpenter || (t.templates.nodePools[pool].DeclaresHold() && inspect.IsUnregistered(n))
}
