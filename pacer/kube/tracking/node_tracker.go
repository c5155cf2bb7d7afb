package tracking

import (
	"maps"
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// nodeTracker stores each change of a node, a DaemonSet, a NodePool or a NodeClaim, and passes it to the parts that
// depend on nodes.
type nodeTracker struct {
	events         *eventQueue
	nodes          *nodeState
	nodeGroups     *nodeGroupState
	arrivals       *arrivalState
	pods           *podState
	policies       *policyState
	accounts       *accountTracker
	templates      *templateState
	pools          *poolTracker
	capacity       *capacityTracker
	failures       *failureTracker
	arrivalTracker *arrivalTracker

	firstLists []*corev1.Node // new nodes when they first listed images, since the last Advance
}

// updateNode implements [Tracker.Node].
func (t *nodeTracker) updateNode(now time.Time, n *corev1.Node) {
	id := core.NodeID(n.Name)
	known := keep(t.nodes.byID, id, trackedNode{})
	last := known.object
	known.object = n
	t.nodes.seenAt = now
	moved := t.settle(now, known)
	known.noteBoot(last)
	if last == nil || !maps.Equal(last.Labels, n.Labels) {
		t.accounts.invalidate()
	}
	if last == nil || moved || !sameCapacity(last, n) {
		t.capacity.invalidateGroups()
	}
	t.nodes.imageCaps.Node(n)
	next := inspect.EngineNode(n, ruleset.NodeEgress(t.policies.rules, n), &t.nodes.imageCaps)
	if !slices.Equal(next.Images, known.announced.Images) {
		t.nodes.noteImageSizes(n)
	}
	t.announceNode(known, next)
	note(t.nodes.untold, id, true, !inspect.HasCondition(n, v1alpha1.ConditionPullBudgetGranted))
	requestedAt := gate.PreparationRequestedAt(n)
	note(t.nodes.requests, id, requestedAt.Add(pullfirst.RequestLasts), !requestedAt.IsZero() && inspect.DrainMayWait(n))
	if moved {
		t.pools.refitPools(id, known.settled)
	}
	if last != nil && inspect.IsNotReady(last) && !inspect.IsNotReady(n) { // failures were not announced meanwhile
		for pod := range inspect.InOrder(t.failures.failing[id]) {
			t.failures.announceFailures(now, t.pods.byID[pod])
		}
	}
	t.notePreloaded(now, known, last)
	t.arrivalTracker.updateArrival(now, known)
	for claim, c := range inspect.InOrder(t.arrivals.claims) {
		if c.isFor(n) { // the node stands for itself now
			t.removeClaim(claim)
		}
	}
}

// settle notes what a node will be once it has started, and reports whether that may change its pools.
func (t *nodeTracker) settle(now time.Time, n *trackedNode) (moved bool) {
	last := n.settled
	settled, starting := t.templates.settled(now, n.object)
	n.settled = settled
	if update(&n.starting, starting) {
		note(t.nodes.starting, core.NodeID(settled.Name), true, starting)
		t.capacity.invalidateGroups()
	}
	if last == nil || !maps.Equal(last.Labels, settled.Labels) {
		n.poolLabel = inspect.PoolLabel(settled.Labels)
		t.nodeGroups.noteNode(n)
		return true
	}
	return last.Spec.Unschedulable != settled.Spec.Unschedulable || !equality.Semantic.DeepEqual(last.Spec.Taints, settled.Spec.Taints)
}

// resettle looks at a node again after its NodePool, its NodeClaim or the time changed.
func (t *nodeTracker) resettle(now time.Time, n *trackedNode) {
	wasStarting := n.starting
	if t.settle(now, n) || wasStarting != n.starting {
		t.capacity.invalidateGroups()
		t.pools.refitPools(n.announced.ID, n.settled)
		t.arrivalTracker.updateArrival(now, n)
	}
}

// expireStartups stops counting on nodes that have kept a startup taint for too long.
func (t *nodeTracker) expireStartups(now time.Time) {
	for id := range inspect.InOrder(t.nodes.starting) {
		if n := t.nodes.byID[id]; !isYoung(now, n.object) {
			t.resettle(now, n)
		}
	}
}

// sameCapacity reports whether a node takes pods as before, and as many.
func sameCapacity(last, n *corev1.Node) bool {
	return inspect.TakesPods(last) == inspect.TakesPods(n) && inspect.AmountOf(last.Status.Allocatable) == inspect.AmountOf(n.Status.Allocatable)
}

// removeNode implements [Tracker.NodeGone].
func (t *nodeTracker) removeNode(name string) {
	id := core.NodeID(name)
	if t.nodes.byID[id] == nil {
		return
	}
	t.arrivalTracker.endArrival(id)
	t.nodeGroups.forgetNode(t.nodes.byID[id])
	delete(t.nodes.byID, id)
	delete(t.nodes.starting, id)
	delete(t.nodes.untold, id)
	delete(t.nodes.requests, id)
	t.nodes.imageCaps.NodeGone(name)
	t.capacity.invalidateGroups()
	t.accounts.invalidate()
	t.pools.refitPools(id, nil)
	t.events.emit(engine.Event{NodeGone: id})
}

func (t *nodeTracker) announceNode(known *trackedNode, next engine.Node) {
	if update(&known.announced, next) {
		t.events.emit(engine.Event{Node: &next})
	}
}

// notePod takes in a pod, which may show that its node lists only some of its images.
func (t *nodeTracker) notePod(p packed.Ref) {
	t.nodes.imageCaps.PackedPod(p)
	known := t.nodes.byID[core.NodeID(p.Unpack().Spec.NodeName)]
	if known != nil && !known.announced.Truncated && t.nodes.imageCaps.AtCap(known.object) {
		next := known.announced
		next.Truncated = true
		t.announceNode(known, next)
	}
}

// forgetPod takes in the end of a pod.
func (t *nodeTracker) forgetPod(p *corev1.Pod) { t.nodes.imageCaps.PodGone(p) }

// updateDaemonSet implements [Tracker.DaemonSet].
func (t *nodeTracker) updateDaemonSet(now time.Time, d *appsv1.DaemonSet) {
	id := d.Namespace + "/" + d.Name
	known := t.nodes.daemonSets[id]
	t.nodes.daemonSets[id] = d
	if known == nil || !runsSamePods(known, d) {
		t.updateNewNodes(now)
	} else if inspect.IsSpegel(known) != inspect.IsSpegel(d) {
		t.accounts.invalidate()
	}
}

// runsSamePods reports whether nothing that matters to nodes changed in a DaemonSet.
func runsSamePods(a, b *appsv1.DaemonSet) bool {
	return a.UID == b.UID && a.DeletionTimestamp == b.DeletionTimestamp && reflect.DeepEqual(a.Spec.Template.Spec, b.Spec.Template.Spec)
}

// removeDaemonSet implements [Tracker.DaemonSetGone].
func (t *nodeTracker) removeDaemonSet(now time.Time, namespace, name string) {
	delete(t.nodes.daemonSets, namespace+"/"+name)
	t.updateNewNodes(now)
}

// updateNewNodes computes again what new nodes pull for themselves, after DaemonSets, NodePools or
// rules changed.
func (t *nodeTracker) updateNewNodes(now time.Time) {
	t.capacity.invalidateGroups()
	t.accounts.invalidate()
	t.arrivalTracker.updateArrivals(now)
	for id := range inspect.InOrder(t.arrivals.claims) {
		t.updateClaim(id)
	}
	t.pools.updateAllGrowth()
}

// updateNodePool implements [Tracker.NodePool].
func (t *nodeTracker) updateNodePool(now time.Time, u *unstructured.Unstructured) {
	t.nodes.seenAt = now
	template, offer, err := inspect.ReadNodePool(u)
	if err != nil {
		t.removeNodePool(now, u.GetName()) // we cannot read it, so we hold none of its nodes
		return
	}
	known, ok := t.templates.nodePools[u.GetName()]
	if ok && reflect.DeepEqual(known, template) && reflect.DeepEqual(t.templates.offers[u.GetName()], offer) {
		return // only its status changed, as with each new node
	}
	t.templates.nodePools[u.GetName()] = template
	t.templates.offers[u.GetName()] = offer
	for _, n := range inspect.InOrder(t.nodes.byID) {
		if n.poolLabel == u.GetName() {
			t.resettle(now, n)
		}
	}
	t.updateNewNodes(now)
}

// removeNodePool implements [Tracker.NodePoolGone].
func (t *nodeTracker) removeNodePool(now time.Time, name string) {
	delete(t.templates.nodePools, name)
	delete(t.templates.offers, name)
	t.updateNewNodes(now)
}

// notePreloaded remembers the first list of images of a new Karpenter node, for learnPreloaded.
func (t *nodeTracker) notePreloaded(now time.Time, n *trackedNode, last *corev1.Node) {
	listedBefore := last != nil && len(last.Status.Images) > 0
	listsFirst := len(n.announced.Images) > 0 && !listedBefore
	if n.object.Labels[inspect.LabelNodePool] != "" && listsFirst && n.isNew(now) {
		t.firstLists = append(t.firstLists, n.object)
	}
}

// learnPreloaded learns which images nodes of a NodePool have from the start: those that a new node
// listed first, without those that pods there may have pulled by then. It runs once per reconcile, when
// the pods of the reconcile are known.
//
// A new node lists base:1 and web:1, and a pod there uses web:1: nodes of the pool start with base:1.
func (t *nodeTracker) learnPreloaded() {
	for _, first := range t.firstLists {
		pulled := map[core.Image]bool{}
		for _, p := range t.pods.byID {
			if string(p.announced.Node) == first.Name && p.object().Spec.NodeName == first.Name {
				for _, pull := range inspect.Pulls(&p.object().Spec) {
					pulled[pull.Image] = true
				}
			}
		}
		node := *first
		node.Status.Images = slices.DeleteFunc(slices.Clone(node.Status.Images), func(listed corev1.ContainerImage) bool {
			return slices.ContainsFunc(listed.Names, func(name string) bool { image, _, _ := inspect.NormalImage(name); return pulled[image] })
		})
		pool := first.Labels[inspect.LabelNodePool]
		images := inspect.NodeImages(&node)
		if !slices.Equal(t.templates.preloaded[pool], images) {
			t.templates.preloaded[pool] = images
			t.pools.updateAllGrowth()
		}
	}
	t.firstLists = nil
}

// updateNodeClaim implements [Tracker.NodeClaim].
func (t *nodeTracker) updateNodeClaim(now time.Time, u *unstructured.Unstructured) {
	t.nodes.seenAt = now
	id := claimNode(u.GetName())
	template, err := inspect.NodeClaimTemplate(u)
	if err != nil || u.GetDeletionTimestamp() != nil {
		t.removeNodeClaim(u.GetName())
		return
	}
	t.templates.noteLaunched(id, template)
	t.noteUnlaunched(id, !inspect.IsLaunched(template))
	if !inspect.IsLaunched(template) {
		t.removeClaim(id)
		return
	}
	if known := t.arrivals.claims[id]; known != nil && known.object.GetUID() != u.GetUID() {
		t.removeClaim(id)
	}
	c := keep(t.arrivals.claims, id, trackedClaim{})
	c.object = u
	c.template = template
	t.updateClaim(id)
}

// removeNodeClaim implements [Tracker.NodeClaimGone].
func (t *nodeTracker) removeNodeClaim(name string) {
	id := claimNode(name)
	t.templates.noteLaunched(id, inspect.NodeTemplate{})
	t.noteUnlaunched(id, false)
	t.removeClaim(id)
}

// noteUnlaunched notes whether a NodeClaim waits for its machine. Until then it is only a request, and no coming node.
func (t *nodeTracker) noteUnlaunched(id core.NodeID, unlaunched bool) {
	if t.arrivals.unlaunched[id] != unlaunched {
		note(t.arrivals.unlaunched, id, true, unlaunched)
		t.pools.invalidatePools()
	}
}

// updateClaim brings what the engine knows of a coming node up to date. Its pulls are demand from
// now on, whether it will be held or not. Somebody released the pods that it comes for, and that
// paid for its pulls too. So it can be released as it arrives.
func (t *nodeTracker) updateClaim(id core.NodeID) {
	c := t.arrivals.claims[id]
	for _, n := range t.nodes.byID {
		if c.isFor(n.object) {
			t.resettle(t.nodes.seenAt, n)
			t.removeClaim(id)
			return
		}
	}
	c.future = inspect.ReadyNode(c.template)
	c.future.Name = string(id)
	coming := engine.Node{ID: id, Coming: true, Zone: c.future.Labels[corev1.LabelTopologyZone], Egress: ruleset.NodeEgress(t.policies.rules, c.future)}
	if update(&c.announcedNode, coming) {
		t.events.emit(engine.Event{Node: &coming})
	}
	t.pools.refitPools(id, c.future)
	t.capacity.invalidateGroups()
	group, daemonsTake := t.templates.nodeGroup(c.template)
	c.daemonsTake = daemonsTake
	if len(group.Images) == 0 {
		t.arrivalTracker.removeStandIn(&c.standIn)
		return
	}
	t.arrivalTracker.putStandIn(&c.standIn, group, engine.Pod{ID: core.PodID("/" + id), Phase: engine.PodBound, Node: id, Created: c.object.GetCreationTimestamp().Time})
}

// removeClaim forgets a NodeClaim and the node that it stood for.
func (t *nodeTracker) removeClaim(id core.NodeID) {
	c := t.arrivals.claims[id]
	if c == nil {
		return
	}
	t.arrivalTracker.removeStandIn(&c.standIn)
	delete(t.arrivals.claims, id)
	if c.future != nil {
		t.pools.refitPools(id, nil)
		t.events.emit(engine.Event{NodeGone: id})
		t.capacity.invalidateGroups()
	}
}

// setAutoscaler implements [Tracker.AutoscalerStatus].
func (t *nodeTracker) setAutoscaler(now time.Time, status inspect.AutoscalerStatus) {
	t.nodes.seenAt = now
	if t.nodeGroups.setStatus(status) {
		t.pools.updateAllGrowth()
	}
}

// noteTime keeps the time for changes that come without one, such as new rules.
func (t *nodeTracker) noteTime(now time.Time) { t.nodes.seenAt = now }
