package tracking

import (
	"cmp"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// groupTracker assigns pods to groups, and announces both. It is the only part that adds or removes groups.
type groupTracker struct {
	events    *eventQueue
	pods      *podState
	groups    *groupState
	workloads *workloadState
	policies  *policyState
	accounts  *accountTracker
	pools     *poolTracker
	capacity  *capacityTracker
	ungated   *ungatedTracker

	separations *separationState
}

// updateNamespace implements [Tracker.Namespace].
func (t *groupTracker) updateNamespace(n *corev1.Namespace) {
	ns := t.pods.keepNamespace(n.Name)
	paced := inspect.IsOptedIn(n) && !inspect.IsSwitchedOff(n)
	since := inspect.OptedInAt(n)
	sameRules := ns.paced == paced && ns.since.Equal(since)
	same := ns.object != nil && maps.Equal(ns.labels, n.Labels) && sameRules
	ns.object = n
	ns.labels = n.Labels
	ns.paced = paced
	ns.since = since
	if !same {
		for _, p := range inspect.InOrder(ns.pods) {
			t.translate(p)
		}
		for _, g := range inspect.InOrder(t.groups.byNamespace[n.Name]) {
			t.recount(g)
			t.updateGroup(g)
		}
	}
}

// removeNamespace implements [Tracker.NamespaceGone].
func (t *groupTracker) removeNamespace(name string) {
	if ns := t.pods.namespaces[name]; ns != nil && len(ns.pods) == 0 {
		delete(t.pods.namespaces, name)
	}
}

func (t *groupTracker) translateAll() {
	t.accounts.noteTranslated()
	for _, p := range inspect.InOrder(t.pods.byID) {
		t.translate(p)
	}
	for _, g := range inspect.InOrder(t.groups.byID) {
		t.updateGroup(g)
	}
}

// translate announces a pod, and moves it to another group if it differs from its group now.
func (t *groupTracker) translate(p *trackedPod) {
	t.ungated.noteSlipped(p)
	spec := p.running().Spec
	spec.Affinity = gate.Affinity(p.object()) // without what a release added, so that the pod stays in its group
	c, target := inspect.ConstraintsOf(&spec)
	if p.pullsFor != nil {
		c = inspect.Constraints{} // what admission adds to the real pod must not move it out of its stand-in's group
	}
	g, identity := t.groupOf(p, &spec)
	groupID := core.GroupID(inspect.Digest(struct {
		Group       engine.Group
		Constraints inspect.Constraints
	}{identity, c}))
	previous := p.group
	if previous != groupID {
		t.joinGroup(groupID, g, c, p)
	}
	if known := t.groups.byID[groupID]; known.announced.Mode != g.Mode {
		known.announced.Mode = g.Mode
		known.announced = t.currentGroup(known)
		t.events.emit(engine.Event{Group: new(known.announced)})
	}
	t.announcePod(p, target)
	if previous != groupID {
		t.leaveGroup(previous, p.id)
	}
}

// groupOf returns the group of a pod, without what can change while the group exists. identity is
// the same with short lists of accounts, for the name of the group.
func (t *groupTracker) groupOf(p *trackedPod, spec *corev1.PodSpec) (g, identity engine.Group) {
	ns := t.pods.namespace(p.object().Namespace)
	policy := t.policies.podPolicy(p.subject())
	g = engine.Group{
		Namespace: p.object().Namespace, Workload: p.owner().String(), Revision: workload.RevisionOf(p.object()),
		Class: policy.ClassOf(p.subject()), Lane: p.lane, Whole: p.belongsToStep(), Pinned: inspect.OnlyPulls(p.object()), Size: p.requests.Size,
		Priority: ptr.Deref(spec.Priority, 0),
	}
	if p.pullsFor != nil {
		g.PullsFirst = true
		g.Size = engine.Size{}
		g.Priority = 0
		if inspect.KeepsClusterAlive(p.subject()) {
			g.Class = core.ClassNodeCritical
		}
	}
	if policy != nil {
		policy.Spec.ApplyTo(&g, groupKindOf(p, ns))
		if g.Follow != nil {
			g.Follow = workload.FollowOf(inspect.SpreadOf(p.object(), spec.Affinity, ns.labels), g.Follow, p.object())
		}
	}
	if !ns.paced {
		g.Mode = ""
	}
	g.Owner = engine.Owner{Replaces: workload.IsMadeAgain(p.object()), System: inspect.IsNeverHeld(p.object())}
	identity = g
	identity.Mode = "" // pods keep their group when a policy goes from Shadow to Enforce
	g.Owner.Ordered = workload.Is[workload.Ordered](p.owner().Kind) && p.pullsFor == nil
	g.Stateful = !g.Pinned && workload.IsStateful(p.owner(), p.object())
	g.LaterImages = inspect.LaterImages(spec)
	g.Login = inspect.LoginOf(p.object())
	g.Images, identity.Images = t.accounts.imageUses(spec, ns.labels)
	return g, identity
}

// groupKindOf returns whether image-aware placement may choose nodes for a pod and others like it.
func groupKindOf(p *trackedPod, ns *trackedNamespace) v1alpha1.GroupKind {
	if !ns.paced || inspect.IsNeverHeld(p.object()) || p.pullsFor != nil || (workload.KindOf(p.owner().Kind).Hold == workload.NeverHeld && !ruleset.HasUnknownDeadline(p.object())) {
		return v1alpha1.UnplaceablePods
	}
	return v1alpha1.PlaceablePods
}

func (t *groupTracker) joinGroup(id core.GroupID, g engine.Group, c inspect.Constraints, p *trackedPod) {
	known := t.groups.byID[id]
	if known == nil {
		g.ID = id
		g.Pool = t.pools.usePool(c)
		known = &trackedGroup{owner: p.owner(), set: p.set(), announced: g, pods: map[core.PodID]*trackedPod{p.id: p},
			gated: map[core.PodID]*trackedPod{}, marked: map[core.PodID]bool{}}
		t.separate(known, p)
		t.groups.byID[id] = known
		t.groups.byNamespace.Note(g.Namespace, id, known, true)
		t.groups.byOwner.Note(p.owner(), id, known, true)
		known.announced = t.currentGroup(known)
		t.events.emit(engine.Event{Group: new(known.announced)})
		t.accounts.notePacedImages(g)
	}
	t.capacity.invalidateGroups() // a group whose pods all have a node has no Capacity until now
	known.pods[p.id] = p
	p.group = id
}

func (t *groupTracker) leaveGroup(id core.GroupID, pod core.PodID) {
	g := t.groups.byID[id]
	if g == nil {
		return
	}
	delete(g.pods, pod)
	delete(g.gated, pod)
	delete(g.marked, pod)
	if len(g.pods) == 0 {
		delete(t.groups.byID, id)
		t.groups.byOwner.Note(g.owner, id, g, false)
		t.events.emit(engine.Event{GroupGone: id})
		t.groups.byNamespace.Note(g.announced.Namespace, id, g, false)
		t.pools.leavePool(g.announced.Pool)
		t.useSelectors(g, -1)
	}
}

// separate relates a new group to the others, by the rules of its pods and theirs.
func (t *groupTracker) separate(g *trackedGroup, first *trackedPod) {
	if g.announced.Pinned { // such pods are gone within seconds
		return
	}
	g.separated = inspect.SeparatedPodsOf(first.object())
	t.useSelectors(g, 1)
	g.announced.Separations = g.separated.Separations()
	g.announced.CountedAs = t.separations.countedAs(g.separated, t.pods.namespace(g.announced.Namespace).labels)
}

// useSelectors counts the selectors of a group, or no longer if delta is -1. It announces the groups for which that changes something.
func (t *groupTracker) useSelectors(g *trackedGroup, delta int) {
	if g.separated == nil {
		return
	}
	for _, selector := range t.separations.use(g.separated, delta) {
		groups := t.groups.byNamespace[selector.Namespace]
		if selector.IsWide() {
			groups = t.groups.byID
		}
		selected := map[core.GroupID]*trackedGroup{}
		for id, other := range groups {
			if other.separated != nil && selector.Selects(other.separated, t.pods.namespace(other.announced.Namespace).labels) {
				selected[id] = other
			}
		}
		for _, other := range inspect.InOrder(selected) {
			t.recount(other)
		}
	}
}

// recount announces a group if other rules count its pods than before.
func (t *groupTracker) recount(g *trackedGroup) {
	if g.separated != nil && update(&g.announced.CountedAs, t.separations.countedAs(g.separated, t.pods.namespace(g.announced.Namespace).labels)) {
		t.events.emit(engine.Event{Group: new(g.announced)})
	}
}

func (t *groupTracker) announcePod(p *trackedPod, target core.NodeID) {
	next := engine.Pod{
		ID: p.id, Group: p.group, Phase: inspect.PodPhase(p.object()), Created: p.object().CreationTimestamp.Time,
		Node: cmp.Or(core.NodeID(p.object().Spec.NodeName), target), ReleasedAt: cmp.Or(gate.ReleasedAt(p.object()), p.stepReleasedAt),
		Placed: gate.Packed(p.object()), Terminating: p.object().DeletionTimestamp != nil,
		Protected: inspect.ProtectionUnder(t.policies.podPolicy(p.object()).Settings(), p.object()) != "",
	}
	note(t.groups.byID[p.group].gated, p.id, p, next.Phase == engine.PodGated)
	note(t.groups.byID[p.group].marked, p.id, true, next.Phase == engine.PodGated && gate.RequestsNode(p.object()))
	switch next.Phase {
	case engine.PodGated:
		next.HoldUntil = holdEnd(p)
		next.ForeignGate = gate.ForeignGate(p.object())
		next.AwaitsPredecessor = p.awaitsPredecessor
		if !t.groups.byID[p.group].placementRefused {
			next.Prepared = p.prepared
		}
	case engine.PodBound:
		next.Started = inspect.StartedImages(p.running())
		next.Ran = inspect.HasWorkInProgress(p.object())
		next.Retrying = inspect.ShowsFailedAttempt(p.object())
	case engine.PodUnschedulable:
	case engine.PodPulled:
		next.Ran = true
	}
	if update(&p.announced, next) {
		t.events.emit(engine.Event{Pod: &next})
	}
}

// holdEnd returns when the hold of a pod must end. Zero: it need not.
func holdEnd(p *trackedPod) time.Time {
	if inspect.OnlyPulls(p.object()) && p.pullsFor == nil {
		return time.Time{} // it may wait for ever, so that it never takes units that others need
	}
	return gate.HoldUntil(p.object())
}

// updateGroups announces the groups of a workload that changed.
func (t *groupTracker) updateGroups(owner workload.Owner) {
	for _, g := range inspect.InOrder(t.groups.byOwner[owner]) {
		t.updateGroup(g)
	}
}

func (t *groupTracker) updateGroup(g *trackedGroup) {
	if next := t.currentGroup(g); update(&g.announced, next) {
		t.events.emit(engine.Event{Group: &next})
	}
}

// currentGroup returns a group with everything that can change while it exists.
func (t *groupTracker) currentGroup(g *trackedGroup) engine.Group {
	next := g.announced
	next.More = 0
	next.Back = nil
	w := t.workloads.knownWorkload(g.owner)
	next.Paused = w.paused
	next.Resumed = w.resumedAt
	next.Owner.Gated = t.isGated(g, w)
	next.Owner.Superseded = false
	next.Owner.NeverPack = w.neverPack || inspect.ForbidsPacking(g.anyPod().object().Annotations)
	if set, isPerNode := workload.As[workload.PerNode](w.set); isPerNode && next.PullsFirst {
		next.AtOnce = max(set.AtOnce(), w.prePullsAtOnce)
	}
	if set, isOrdered := workload.As[workload.Ordered](w.set); isOrdered && !next.PullsFirst {
		next.Owner.Superseded = set.HasLeftRevision(g.anyPod().object()) && ruleset.HoldsDeletions(t.policies.rules, w.set, t.pods.namespace(w.set.GetNamespace()).object)
	}
	next.OwnWaves = w.waves
	if next.PullsFirst {
		next.RollsOut = w.replacesPods()
		next.Together = workload.HoldsEndTogether(w.object())
	} else {
		next.RollsOut = workload.KindOf(g.owner.Kind).HashLabel != "" && w.rollsOut(t.workloads.sets[g.set])
	}
	if r := t.workloads.sets[g.set]; r != nil {
		more, last := w.Ahead(&r.SetRevision, next.Lane)
		next.More = more
		if last != nil {
			earlier, _ := t.accounts.imageUses(&last.Template.Spec, t.pods.namespace(next.Namespace).labels)
			next.Back = intake.Back(next.Images, earlier)
		}
	}
	return next
}

// isGated reports whether admission in Enforce mode can put the gate on the next pod of a group.
func (t *groupTracker) isGated(g *trackedGroup, w *trackedWorkload) bool {
	policy := t.policies.groupPolicy(g)
	return workload.KindOf(g.owner.Kind).Hold != workload.NeverHeld && policy != nil && policy.Refuses(w.deployment) == ""
}

// notePlacementRefused implements [Tracker.PlacementRefused].
func (t *groupTracker) notePlacementRefused(id core.GroupID, nomination bool) {
	g := t.groups.byID[id]
	if g == nil {
		return
	}
	g.placementRefused = true
	for _, p := range inspect.InOrder(g.gated) {
		if p.prepared != "" {
			t.translate(p)
		}
	}
	if g.announced.Follow == nil {
		return
	}
	if nomination && !inspect.SpreadOf(g.anyPod().object(), gate.Affinity(g.anyPod().object()), nil).HasPreference {
		follow := *g.announced.Follow
		follow.Nominate = false
		g.announced.Follow = &follow
	} else {
		g.announced.Follow = nil
	}
	t.events.emit(engine.Event{Group: new(g.announced)})
}

// findRollback moves waiting pods to the lane of rollbacks if their revision turns out to go back.
// Pods, ReplicaSets and Deployments are watched apart, so a pod may be seen before the change that
// explains it.
func (t *groupTracker) findRollback(owner workload.Owner) {
	w := t.workloads.knownWorkload(owner)
	for _, g := range inspect.InOrder(t.groups.byOwner[owner]) {
		if g == nil || g.announced.Lane != engine.LaneNormal { // nil: its pods have just moved to another group
			continue
		}
		if r := t.workloads.sets[g.set]; r == nil || !w.GoesBack(&r.SetRevision) {
			continue
		}
		for id, p := range inspect.InOrder(g.pods) {
			waitsInShadow := !p.shadowUntil.IsZero() && p.announced.Phase != engine.PodPulled
			if g.gated[id] != nil || waitsInShadow {
				p.lane = engine.LaneRollback
				t.translate(p)
			}
		}
	}
}

// stopWaiting moves the held pods of a Job with a deadline to the lane of repairs. A pod may be seen before its Job, and a Job may
// get a deadline while its pods are held.
func (t *groupTracker) stopWaiting(job workload.Owner) {
	for _, g := range inspect.InOrder(t.groups.byOwner[job]) {
		if g == nil || g.announced.Lane == engine.LaneRepair { // nil: its pods have just moved to another group
			continue
		}
		for _, p := range inspect.InOrder(g.gated) {
			p.lane = engine.LaneRepair
			t.translate(p)
		}
	}
}

// takeOrders takes in a person's orders for a workload, which are annotations of its object.
func (t *groupTracker) takeOrders(owner workload.Owner, o metav1.Object) {
	w := t.workloads.keepWorkload(owner)
	override := o.GetAnnotations()[v1alpha1.AnnotationOverride]
	ordered := override != "" && override != w.override
	w.paused = o.GetAnnotations()[v1alpha1.AnnotationPaused] != ""
	w.neverPack = inspect.ForbidsPacking(o.GetAnnotations())
	if owner.Kind != workload.RolloutKind { // its steps are its waves
		w.waves, _ = v1alpha1.OwnWaves(o.GetAnnotations())
	}
	w.resumedAt = ruleset.ResumedAt(o)
	w.override = override
	t.findRollback(owner)
	t.updateGroups(owner)
	if ordered {
		t.announceOrder(owner, override)
	}
}

// announceOrder emits a person's order to release the pods of a workload. It is for pods that are
// held now and were created before the order. An order without a time is for all of them.
func (t *groupTracker) announceOrder(owner workload.Owner, text string) {
	o, err := v1alpha1.ParseOrder(text)
	for _, g := range inspect.InOrder(t.groups.byOwner[owner]) {
		for _, p := range inspect.InOrder(g.gated) {
			if err != nil || o.At.IsZero() || !p.object().CreationTimestamp.After(o.At) {
				t.announceOverride(p, o.Now)
			}
		}
	}
}

// noteOverride emits a person's order to release the pod. An order on the pod itself applies at
// once. One on its workload counts if it is newer than the pod.
func (t *groupTracker) noteOverride(p *trackedPod) {
	if p.object().Annotations[v1alpha1.AnnotationOverride] != "" {
		t.announceOverride(p, true)
	} else if override := t.workloads.knownWorkload(p.owner()).override; override != "" {
		if o, err := v1alpha1.ParseOrder(override); err == nil && o.At.After(p.object().CreationTimestamp.Time) {
			t.announceOverride(p, o.Now)
		}
	}
}

func (t *groupTracker) announceOverride(p *trackedPod, atOnce bool) {
	if gate.Gated(p.object()) && p.order.Add(atOnce) {
		t.events.emit(engine.Event{Override: &engine.Override{Pod: p.id, Now: atOnce}})
	}
}
