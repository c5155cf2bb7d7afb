package tracking

import (
	"math"
	"slices"
	"time"
	"unique"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// podTracker stores each change of a pod, and passes it to the parts that depend on pods.
type podTracker struct {
	events         *eventQueue
	pods           *podState
	groups         *groupState
	workloads      *workloadState
	steps          *stepState
	accounts       *accountTracker
	capacity       *capacityTracker
	failures       *failureTracker
	ungated        *ungatedTracker
	groupTracker   *groupTracker
	arrivalTracker *arrivalTracker
	nodeTracker    *nodeTracker
}

// updatePod takes in a pod. With a step it is one that stands in for a pod of that step.
func (t *podTracker) updatePod(now time.Time, ref packed.Ref, step *rollouts.Step) {
	t.accounts.refreshAccounts()
	p := ref.Unpack()
	id := core.PodID(ref.Key())
	if inspect.Finished(p) {
		if known := t.pods.byID[id]; known != nil && inspect.Started(p) { // it may have pulled since we last saw it
			known.setObject(ref)
			t.groupTracker.translate(known)
		}
		t.removePod(id)
		return
	}
	known := t.pods.byID[id]
	if known == nil {
		known = &trackedPod{id: id, ref: ref, owners: ownersOf(p), step: step}
		if inspect.PullsFirst(p) && !inspect.ChecksImage(p) {
			t.notePullsFor(known, t.pods.byID[inspect.KeptPodOf(p)])
		}
		t.pods.byID[id] = known
		t.pods.keepNamespace(p.Namespace).pods[id] = known
		known.shadowUntil = t.ungated.wouldHold(known)
		known.requests = inspect.PodTakes(p)
		if step == nil {
			known.stepReleasedAt = t.stepReleasedAt(known)
		}
	}
	t.noteOwner(known, p)
	t.noteResize(known, p)
	before := known.object()
	known.setObject(ref)
	t.failures.noteRestarts(before, known.running())
	note(t.pods.namespace(p.Namespace).gated, id, true, gate.Gated(p))
	note(t.pods.askForNodes, id, true, inspect.Unschedulable(p) || gate.RequestsNode(p))
	note(t.pods.autoscalers, id, p, inspect.RunsAutoscaler(p))
	t.countLive(known, p.DeletionTimestamp == nil)
	if !gate.Gated(p) {
		known.releasing = false
	}
	t.decideLane(known)
	t.groupTracker.translate(known)
	t.failures.noteFailures(now, known)
	t.groupTracker.noteOverride(known)
	t.capacity.countOnNode(known, core.NodeID(p.Spec.NodeName))
	t.arrivalTracker.noteDaemonPod(now, known, true)
	t.nodeTracker.notePod(ref)
	if known.owner().Kind == rollouts.Kind && step == nil {
		t.steps.check(now, known.owner())
	}
}

// notePullsFor counts a pod that pulls first to the workload of the kept pod, so that it obeys the orders for that workload.
func (t *podTracker) notePullsFor(prePullPod, kept *trackedPod) {
	if kept != nil && !inspect.OnlyPulls(kept.object()) {
		prePullPod.pullsFor = kept
		prePullPod.owners = unique.Make(podOwners{workload: kept.owner()})
	}
}

// noteOwner moves a pod to another workload if a controller has adopted or orphaned it.
func (t *podTracker) noteOwner(known *trackedPod, next *corev1.Pod) {
	if owners := ownersOf(next); owners != known.owners && known.pullsFor == nil {
		t.countLive(known, false)
		known.owners = owners
	}
}

// noteResize counts the requests of a pod anew if it was resized in place.
func (t *podTracker) noteResize(known *trackedPod, next *corev1.Pod) {
	if known.object().Generation == next.Generation && !inspect.IsResizing(known.object()) && !inspect.IsResizing(next) {
		return
	}
	if requests := inspect.PodTakes(next); requests != known.requests {
		t.capacity.countOnNode(known, "")
		known.requests = requests
	}
}

func (t *podTracker) removePod(id core.PodID) {
	p := t.pods.byID[id]
	if p == nil {
		return
	}
	delete(t.pods.byID, id)
	delete(t.pods.askForNodes, id)
	delete(t.pods.autoscalers, id)
	delete(t.pods.namespace(p.object().Namespace).pods, id)
	delete(t.pods.namespace(p.object().Namespace).gated, id)
	t.ungated.forget(id)
	t.countLive(p, false)
	t.capacity.countOnNode(p, "")
	t.arrivalTracker.noteDaemonPod(time.Time{}, p, false)
	t.nodeTracker.forgetPod(p.object())
	t.failures.forget(p)
	t.events.emit(engine.Event{PodGone: id})
	t.groupTracker.leaveGroup(p.group, id)
}

// countLive counts a pod among the live pods of its ReplicaSet, or no longer. A pod that is being
// deleted is not live, since its ReplicaSet has already replaced it.
func (t *podTracker) countLive(p *trackedPod, live bool) {
	if p.countedLive == live || p.set() == (workload.Owner{}) || p.step != nil {
		return
	}
	p.countedLive = live
	r := keep(t.workloads.sets, p.set(), replicaSet{SetState: workload.SetState{Owner: p.owner()}})
	if live {
		r.Live++
	} else {
		r.Live--
	}
	if r.deleted && r.Live <= 0 {
		delete(t.workloads.sets, p.set())
	}
	if slices.Contains(t.workloads.knownWorkload(p.owner()).Revisions, &r.SetRevision) {
		t.groupTracker.updateGroups(p.owner())
	}
}

// decideLane decides once what a pod is for: a rollout, a rollback or a repair.
func (t *podTracker) decideLane(p *trackedPod) {
	if p.step == nil && gate.Gated(p.object()) && t.groupTracker.policies.neverWaits(p.object()) {
		p.lane = engine.LaneRepair // such pods never wait, whatever they are for
		p.laneKnown = true
	}
	if p.pullsFor != nil && !p.laneKnown {
		p.laneKnown = true
		if t.workloads.knownWorkload(p.owner()).rollsBack() {
			p.lane = engine.LaneRollback
		}
	}
	if p.laneKnown || p.set() == (workload.Owner{}) {
		return
	}
	p.laneKnown = true
	switch r := t.workloads.sets[p.set()]; {
	case r == nil, inspect.PodPhase(p.object()) == engine.PodPulled: // it may have served before we saw it
	case p.step != nil: // it is never a repair, however few pods live
		p.lane = t.workloads.knownWorkload(p.owner()).laneOf(r, math.MaxInt)
	case gate.Gated(p.object()) || !p.shadowUntil.IsZero():
		p.lane = t.workloads.knownWorkload(p.owner()).laneOf(r, r.Live)
	}
}

// updateStandIn updates the pod that stands for pod i of a step, or removes it.
func (t *podTracker) updateStandIn(now time.Time, c *stepClaim, i int, _, exists bool) {
	if exists {
		t.updatePod(now, packed.Whole(t.withServiceAccountSecrets(t.workloads.stepPod(c, i))), &c.Step)
	} else {
		t.removePod(inspect.PodID(standInPod(c.Step, i)))
	}
}

// withServiceAccountSecrets adds to a stand-in the pull secrets that the real pod will get from its ServiceAccount.
// They decide which account the step waits for.
func (t *podTracker) withServiceAccountSecrets(standIn *corev1.Pod) *corev1.Pod {
	for _, g := range inspect.InOrder(t.groups.byOwner[workload.OwnerOf(standIn)]) {
		sibling := g.anyPod()
		if secrets := ruleset.ServiceAccountSecrets(&standIn.Spec, sibling.object()); sibling.step == nil && len(secrets) > 0 {
			standIn.Spec.ImagePullSecrets = secrets
		}
	}
	return standIn
}

// stepReleasedAt returns when the step that a pod belongs to was released. Zero: it belongs to
// none.
func (t *podTracker) stepReleasedAt(p *trackedPod) time.Time {
	// Creation times are whole seconds, so the pod may have been made up to a second later.
	created := p.object().CreationTimestamp.Add(time.Second - 1)
	return t.steps.releaseOf(p.set(), created)
}
