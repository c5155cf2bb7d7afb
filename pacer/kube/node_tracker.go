package kube

import (
	"maps"
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// nodeTracker takes in nodes, and what tells of those to come: DaemonSets, and Karpenter's NodePools and NodeClaims.
type nodeTracker struct {
	*changes
	poolTracker
	failureTracker
	arrivalTracker
}

// Node takes in a node that was seen at now.
func (t *nodeTracker) Node(now time.Time, n *corev1.Node) []engine.Event {
	id := core.NodeID(n.Name)
	known := keep(t.nodes, id, trackedNode{})
	last := known.object
	known.object = n
	known.noteBoot(last)
	relabelled := last == nil || !maps.Equal(last.Labels, n.Labels)
	t.nodesDirty = t.nodesDirty || relabelled
	t.roomsDirty = t.roomsDirty || last == nil || !sameRoom(last, n)
	t.announceNode(known, engineNode(n, nodeEgress(t.rules.budgets, n)))
	note(t.untold, id, true, !hasCondition(n, v1alpha1.ConditionPullBudgetGranted))
	if relabelled || last.Spec.Unschedulable != n.Spec.Unschedulable || !reflect.DeepEqual(last.Spec.Taints, n.Spec.Taints) {
		t.refitPools(id, n)
	}
	if last != nil && notReady(last) && !notReady(n) { // failures were not announced meanwhile
		for pod := range inOrder(t.failing[id]) {
			t.announceFailures(now, t.pods[pod])
		}
	}
	t.seenAt = now
	t.notePreloaded(now, known, last)
	t.updateArrival(now, known)
	for claim, c := range inOrder(t.claims) {
		if c.isFor(n) { // the node stands for itself now
			t.removeClaim(claim)
		}
	}
	return t.takeEvents()
}

// sameRoom reports whether a node takes pods as before, and as many.
func sameRoom(last, n *corev1.Node) bool {
	return TakesPods(last) == TakesPods(n) && capacity(last.Status.Allocatable) == capacity(n.Status.Allocatable)
}

// NodeGone takes in the end of a node.
func (t *nodeTracker) NodeGone(name string) []engine.Event {
	id := core.NodeID(name)
	if t.nodes[id] == nil {
		return nil
	}
	t.endArrival(id)
	delete(t.nodes, id)
	delete(t.untold, id)
	t.roomsDirty, t.nodesDirty = true, true
	t.refitPools(id, nil)
	t.emit(engine.Event{NodeGone: id})
	return t.takeEvents()
}

func (t *nodeTracker) announceNode(known *trackedNode, next engine.Node) {
	if update(&known.announced, next) {
		t.emit(engine.Event{Node: &next})
	}
}

// DaemonSet takes in a DaemonSet.
func (t *nodeTracker) DaemonSet(now time.Time, d *appsv1.DaemonSet) []engine.Event {
	id := d.Namespace + "/" + d.Name
	known := t.daemonSets[id]
	t.daemonSets[id] = d
	if known == nil || !runsSamePods(known, d) {
		t.updateNewNodes(now)
	}
	return t.takeEvents()
}

// runsSamePods reports whether nothing that matters to nodes changed in a DaemonSet.
func runsSamePods(a, b *appsv1.DaemonSet) bool {
	return a.UID == b.UID && a.DeletionTimestamp == b.DeletionTimestamp && reflect.DeepEqual(a.Spec.Template.Spec, b.Spec.Template.Spec)
}

// DaemonSetGone takes in the end of a DaemonSet.
func (t *nodeTracker) DaemonSetGone(now time.Time, namespace, name string) []engine.Event {
	delete(t.daemonSets, namespace+"/"+name)
	t.updateNewNodes(now)
	return t.takeEvents()
}

// updateNewNodes computes again what new nodes pull for themselves, after DaemonSets, NodePools or
// rules changed.
func (t *nodeTracker) updateNewNodes(now time.Time) {
	t.roomsDirty, t.nodesDirty = true, true
	t.updateArrivals(now)
	for id := range inOrder(t.claims) {
		t.updateClaim(id)
	}
	t.updateAllGrowth()
}

// NodePool takes in a Karpenter NodePool.
func (t *nodeTracker) NodePool(now time.Time, u *unstructured.Unstructured) []engine.Event {
	t.seenAt = now
	template, err := NodePoolTemplate(u)
	if err != nil {
		return t.NodePoolGone(now, u.GetName()) // we cannot read it, so we hold none of its nodes
	}
	if known, ok := t.nodePools[u.GetName()]; ok && reflect.DeepEqual(known, template) {
		return nil // only its status changed, as with each new node
	}
	t.nodePools[u.GetName()] = template
	t.updateNewNodes(now)
	return t.takeEvents()
}

// NodePoolGone takes in the end of a NodePool.
func (t *nodeTracker) NodePoolGone(now time.Time, name string) []engine.Event {
	delete(t.nodePools, name)
	t.updateNewNodes(now)
	return t.takeEvents()
}

// notePreloaded remembers the first list of images of a new Karpenter node, for learnPreloaded.
func (t *nodeTracker) notePreloaded(now time.Time, n *trackedNode, last *corev1.Node) {
	listedBefore := last != nil && len(last.Status.Images) > 0
	listsFirst := len(n.announced.Images) > 0 && !listedBefore
	if n.object.Labels[LabelNodePool] != "" && listsFirst && n.isNew(now) {
		t.firstLists = append(t.firstLists, n.object)
	}
}

// learnPreloaded learns which images nodes of a NodePool have from the start: those that a new node
// listed first, without those that pods there may have pulled by then. It runs once a turn, when
// the pods of the turn are known.
//
// A new node lists base:1 and web:1, and a pod there uses web:1: nodes of the pool start with base:1.
func (t *nodeTracker) learnPreloaded() {
	for _, first := range t.firstLists {
		pulled := map[core.Image]bool{}
		for _, p := range t.pods {
			if p.object.Spec.NodeName == first.Name {
				for _, pull := range Pulls(&p.object.Spec) {
					pulled[pull.Image] = true
				}
			}
		}
		node := *first
		node.Status.Images = slices.DeleteFunc(slices.Clone(node.Status.Images), func(listed corev1.ContainerImage) bool {
			return slices.ContainsFunc(listed.Names, func(name string) bool { image, _, _ := NormalImage(name); return pulled[image] })
		})
		if pool, images := first.Labels[LabelNodePool], nodeImages(&node); !slices.Equal(t.preloaded[pool], images) {
			t.preloaded[pool] = images
			t.updateAllGrowth()
		}
	}
	t.firstLists = nil
}

// NodeClaim takes in a NodeClaim. Until its node exists, the claim counts as demand.
func (t *nodeTracker) NodeClaim(now time.Time, u *unstructured.Unstructured) []engine.Event {
	t.seenAt = now
	id := claimNode(u.GetName())
	template, err := NodeClaimTemplate(u)
	if err != nil || u.GetDeletionTimestamp() != nil {
		t.removeClaim(id)
		return t.takeEvents()
	}
	if known := t.claims[id]; known != nil && known.object.GetUID() != u.GetUID() {
		t.removeClaim(id)
	}
	c := keep(t.claims, id, trackedClaim{})
	c.object, c.template = u, template
	t.updateClaim(id)
	return t.takeEvents()
}

// NodeClaimGone takes in the end of a NodeClaim.
func (t *nodeTracker) NodeClaimGone(name string) []engine.Event {
	t.removeClaim(claimNode(name))
	return t.takeEvents()
}

// updateClaim brings what the engine knows of a coming node up to date. Its pulls are demand from
// now on, whether it will be held or not. Somebody released the pods that it comes for, and that
// paid for its pulls too. So it can be released as it arrives.
func (t *nodeTracker) updateClaim(id core.NodeID) {
	c := t.claims[id]
	for _, n := range t.nodes {
		if c.isFor(n.object) {
			t.removeClaim(id)
			return
		}
	}
	c.future = c.template.ready()
	c.future.Name = string(id)
	coming := engine.Node{ID: id, Coming: true, Zone: c.future.Labels[corev1.LabelTopologyZone], Egress: nodeEgress(t.rules.budgets, c.future)}
	if update(&c.announcedNode, coming) {
		t.emit(engine.Event{Node: &coming})
	}
	t.refitPools(id, c.future)
	t.roomsDirty = true
	var group engine.Group
	if group, c.daemonsTake = t.nodeGroup(c.template); len(group.Images) == 0 {
		t.removeStandIn(&c.standIn)
		return
	}
	t.putStandIn(&c.standIn, group, engine.Pod{ID: core.PodID("/" + id), Phase: engine.PodBound, Node: id, Created: c.object.GetCreationTimestamp().Time})
}

// removeClaim forgets a NodeClaim and the node that it stood for.
func (t *nodeTracker) removeClaim(id core.NodeID) {
	c := t.claims[id]
	if c == nil {
		return
	}
	t.removeStandIn(&c.standIn)
	delete(t.claims, id)
	if c.future != nil {
		t.refitPools(id, nil)
		t.emit(engine.Event{NodeGone: id})
		t.roomsDirty = true
	}
}
