package kube

import (
	"cmp"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/intake"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
)

// groupTracker puts pods into groups, and announces both. Namespaces and orders of people change them.
type groupTracker struct {
	*changes
	accountTracker
	poolTracker
	ungatedTracker
}

// Namespace takes in a namespace.
func (t *groupTracker) Namespace(n *corev1.Namespace) []engine.Event {
	ns := t.keepNamespace(n.Name)
	paced, since := optedIn(n) && !switchedOff(n), optedInAt(n)
	sameRules := ns.paced == paced && ns.since.Equal(since)
	same := ns.object != nil && maps.Equal(ns.labels, n.Labels) && sameRules
	ns.object, ns.labels, ns.paced, ns.since = n, n.Labels, paced, since
	if !same {
		for _, p := range inOrder(ns.pods) {
			t.translate(p)
		}
	}
	return t.takeEvents()
}

// NamespaceGone takes in the end of a namespace. PodGone comes for each of its pods.
func (t *groupTracker) NamespaceGone(name string) []engine.Event {
	if ns := t.namespaces[name]; ns != nil && len(ns.pods) == 0 {
		delete(t.namespaces, name)
	}
	return nil
}

// keepNamespace returns what is known of a namespace, and keeps it from now on.
func (t *groupTracker) keepNamespace(name string) *trackedNamespace {
	return keep(t.namespaces, name, trackedNamespace{pods: map[core.PodID]*trackedPod{}})
}

func (t *groupTracker) translateAll() {
	t.egressDirty = false
	for _, p := range inOrder(t.pods) {
		t.translate(p)
	}
}

// translate announces a pod, and moves it to another group if it differs from its group now.
func (t *groupTracker) translate(p *trackedPod) {
	t.noteSlipped(p)
	spec := p.object.Spec
	spec.Affinity = gate.Affinity(p.object) // without what a release added, so that the pod stays in its group
	c, target := podConstraints(&spec)
	g, identity := t.groupOf(p, &spec)
	groupID := core.GroupID(Digest(struct {
		Group       engine.Group
		Constraints constraints
	}{identity, c}))
	previous := p.group
	if previous != groupID {
		t.joinGroup(groupID, g, c, p)
	}
	t.announcePod(p, target)
	if previous != groupID {
		t.leaveGroup(previous, p.id)
	}
}

// groupOf returns the group of a pod, without what can change while the group exists. identity is
// the same with short lists of accounts, for the name of the group.
func (t *groupTracker) groupOf(p *trackedPod, spec *corev1.PodSpec) (g, identity engine.Group) {
	ns, policy := t.namespace(p.object.Namespace), t.podPolicy(p.object)
	g = engine.Group{
		Namespace: p.object.Namespace, Workload: p.owner.String(), Revision: revisionOf(p.object),
		Class: policy.classOf(p.object), Lane: p.lane, Whole: p.belongsToStep(), Pinned: OnlyPulls(p.object), Size: p.requests.Size,
	}
	if policy != nil {
		g.Waves, g.Weight, g.PauseOn = policy.spec.EngineWaves(), policy.spec.WeightOf(p.object.Namespace), policy.spec.EnginePauseOn()
		g.Follow = t.followFor(p, policy, spec.Affinity)
	}
	identity = g
	g.Login = LoginOf(p.object)
	g.Images, identity.Images = t.imageUses(spec, ns.labels)
	return g, identity
}

// followFor returns how a pod and others like it go to nodes that have their image. nil: they do
// not.
func (t *groupTracker) followFor(p *trackedPod, policy *policy, affinity *corev1.Affinity) *engine.Follow {
	ns := t.namespace(p.object.Namespace)
	if !ns.paced || neverHeld(p.object) || KindOf(p.owner.Kind).Hold == NeverHeld {
		return nil
	}
	return spreadRulesOf(p.object, affinity, ns.labels).followWishes(policy.spec.EngineFollow(), p.owner.Kind)
}

func (t *groupTracker) joinGroup(id core.GroupID, g engine.Group, c constraints, p *trackedPod) {
	known := t.groups[id]
	if known == nil {
		g.ID, g.Pool = id, t.usePool(c)
		known = &trackedGroup{owner: p.owner, set: p.set, announced: g, pods: map[core.PodID]*trackedPod{},
			held: map[core.PodID]*trackedPod{}}
		t.groups[id] = known
		t.roomsDirty = true
		t.byOwner.Note(p.owner, id, known, true)
		known.announced = t.currentGroup(known)
		t.emit(engine.Event{Group: new(known.announced)})
		t.notePacedImages(g)
	}
	known.pods[p.id], p.group = p, id
}

func (t *groupTracker) leaveGroup(id core.GroupID, pod core.PodID) {
	g := t.groups[id]
	if g == nil {
		return
	}
	delete(g.pods, pod)
	delete(g.held, pod)
	if len(g.pods) == 0 {
		delete(t.groups, id)
		t.byOwner.Note(g.owner, id, g, false)
		t.emit(engine.Event{GroupGone: id})
		t.leavePool(g.announced.Pool)
	}
}

func (t *groupTracker) announcePod(p *trackedPod, target core.NodeID) {
	next := engine.Pod{
		ID: p.id, Group: p.group, Phase: podPhase(p.object), Created: p.object.CreationTimestamp.Time,
		Node: cmp.Or(core.NodeID(p.object.Spec.NodeName), target), ReleasedAt: cmp.Or(gate.ReleasedAt(p.object), p.stepReleasedAt),
		Placed: gate.Placed(p.object), Moved: !gate.MovingSince(p.object).IsZero(), Terminating: p.object.DeletionTimestamp != nil,
		Protected: Protection(p.object) != "",
	}
	note(t.groups[p.group].held, p.id, p, next.Phase == engine.PodGated)
	switch next.Phase {
	case engine.PodGated:
		next.HoldUntil, next.ForeignGate = t.holdEnd(p), gate.ForeignGate(p.object)
	case engine.PodBound:
		next.Started = startedImages(p.object)
	}
	if update(&p.announced, next) {
		t.emit(engine.Event{Pod: &next})
	}
}

// holdEnd returns when the hold of a pod must end. Zero: it need not.
//
// A Job started at 10:00, and its deadline of 60 s cannot be lengthened: the hold ends at 10:00:30.
func (t *groupTracker) holdEnd(p *trackedPod) time.Time {
	if OnlyPulls(p.object) {
		return time.Time{} // it may wait for ever, so that it never takes units that others need
	}
	until, w := gate.HoldUntil(p.object), t.knownWorkload(p.owner)
	job := w.job
	if !w.deadlineFixed || !HasDeadline(job) {
		return until
	}
	started := cmp.Or(job.Status.StartTime, &job.CreationTimestamp)
	return quota.NoLaterThan(until, started.Add(time.Duration(*job.Spec.ActiveDeadlineSeconds)*time.Second/2))
}

// updateGroups announces the groups of a workload that changed.
func (t *groupTracker) updateGroups(owner Owner) {
	for _, g := range inOrder(t.byOwner[owner]) {
		if next := t.currentGroup(g); update(&g.announced, next) {
			t.emit(engine.Event{Group: &next})
		}
	}
}

// currentGroup returns a group with everything that can change while it exists.
func (t *groupTracker) currentGroup(g *trackedGroup) engine.Group {
	next := g.announced
	next.More, next.Back = 0, nil
	w := t.knownWorkload(g.owner)
	next.Paused, next.Resumed = w.paused, w.resumedAt
	if r := t.sets[g.set]; r != nil {
		more, last := w.Ahead(&r.setRevision, next.Lane)
		if next.More = more; last != nil {
			earlier, _ := t.imageUses(&last.Template.Spec, t.namespace(next.Namespace).labels)
			next.Back = intake.Back(next.Images, earlier)
		}
	}
	return next
}

// PlacementRefused notes that the API server refuses the way in which pods of a group are sent to their node. After a refused
// nomination they only prefer the node. After a refused node affinity the scheduler alone chooses, and each pod is priced
// as if it pulled. That lasts as long as the group does.
func (t *groupTracker) PlacementRefused(id core.GroupID, nomination bool) []engine.Event {
	g := t.groups[id]
	if g == nil || g.announced.Follow == nil {
		return nil
	}
	g.placementRefused = true
	if nomination && !spreadRulesOf(g.anyPod().object, gate.Affinity(g.anyPod().object), nil).hasPreference {
		follow := *g.announced.Follow
		follow.Nominate = false
		g.announced.Follow = &follow
	} else {
		g.announced.Follow = nil
	}
	t.emit(engine.Event{Group: new(g.announced)})
	return t.takeEvents()
}

// findRollback moves waiting pods to the lane of rollbacks if their revision turns out to go back.
// Pods, ReplicaSets and Deployments are watched apart, so a pod may be seen before the change that
// explains it.
func (t *groupTracker) findRollback(owner Owner) {
	w := t.knownWorkload(owner)
	for _, g := range inOrder(t.byOwner[owner]) {
		if g == nil || g.announced.Lane != engine.LaneNormal { // nil: its pods have just moved to another group
			continue
		}
		if r := t.sets[g.set]; r == nil || !w.GoesBack(&r.setRevision) {
			continue
		}
		for id, p := range inOrder(g.pods) {
			waitsInShadow := !p.shadowUntil.IsZero() && p.announced.Phase != engine.PodPulled
			if g.held[id] != nil || waitsInShadow {
				p.lane = engine.LaneRollback
				t.translate(p)
			}
		}
	}
}

// keepWorkload returns what is known of a workload, and keeps it from now on.
func (t *groupTracker) keepWorkload(owner Owner) *trackedWorkload {
	return keep(t.workloads, owner, trackedWorkload{Workload: intake.Workload[*corev1.PodTemplateSpec]{Settled: true}})
}

// takeOrders takes in a person's orders for a workload, which are annotations of its object.
func (t *groupTracker) takeOrders(owner Owner, o metav1.Object) {
	w, override := t.keepWorkload(owner), o.GetAnnotations()[v1alpha1.AnnotationOverride]
	ordered := override != "" && override != w.override
	w.paused, w.resumedAt, w.override = o.GetAnnotations()[v1alpha1.AnnotationPaused] != "", resumedAt(o), override
	t.findRollback(owner)
	t.updateGroups(owner)
	if ordered {
		t.announceOrder(owner, override)
	}
}

// announceOrder emits a person's order to release the pods of a workload. It is for pods that are
// held now and were created before the order. An order without a time is for all of them.
func (t *groupTracker) announceOrder(owner Owner, text string) {
	o, err := v1alpha1.ParseOrder(text)
	for _, g := range inOrder(t.byOwner[owner]) {
		for _, p := range inOrder(g.held) {
			if err != nil || o.At.IsZero() || !p.object.CreationTimestamp.After(o.At) {
				t.announceOverride(p, o.Now)
			}
		}
	}
}

// noteOverride emits a person's order to release the pod. An order on the pod itself applies at
// once. One on its workload counts if it is newer than the pod.
func (t *groupTracker) noteOverride(p *trackedPod) {
	if p.object.Annotations[v1alpha1.AnnotationOverride] != "" {
		t.announceOverride(p, true)
	} else if override := t.knownWorkload(p.owner).override; override != "" {
		if o, err := v1alpha1.ParseOrder(override); err == nil && o.At.After(p.object.CreationTimestamp.Time) {
			t.announceOverride(p, o.Now)
		}
	}
}

func (t *groupTracker) announceOverride(p *trackedPod, atOnce bool) {
	if gate.Gated(p.object) && p.order.add(atOnce) {
		t.emit(engine.Event{Override: &engine.Override{Pod: p.id, Now: atOnce}})
	}
}

// checkSteps updates the steps of a Rollout after the Rollout or its pods changed.
func (t *groupTracker) checkSteps(now time.Time, owner Owner) {
	t.steps.Check(now, func(s rollouts.Step) bool { return OwnerOfStep(s) == owner })
}
