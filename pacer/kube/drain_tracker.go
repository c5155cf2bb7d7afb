package kube

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
)

// drainTracker follows each eviction that the webhook has held, or that whoever drains a node has announced with a request. It tells
// whether the hold still applies and which node pulls, and leaves the rest to the deletionTracker.
type drainTracker struct {
	nodes           *nodeState
	pods            *podState
	workloads       *workloadState
	policies        *policyState
	deletions       *deletionState
	targets         *targetTracker
	pullers         *pullerTracker
	deletionTracker *deletionTracker

	waiting map[core.NodeID]*waitingNode
}

// waitingNode is a node whose drain waits for a pull.
type waitingNode struct {
	// since is when this process first saw that. The time in a mark would let the owner of one pod end the holds of all others.
	since    time.Time
	risk     pullfirst.Risk
	unmarked []core.PodID
}

// advance implements [Tracker.Deletions].
func (t *drainTracker) advance(now time.Time, out *Deletions) {
	risks := map[core.NodeID]pullfirst.Risk{}
	for _, key := range t.deletions.keys(true) {
		rollout := t.deletions.rollouts[key]
		rollout.revision = v1alpha1.DrainRevision
		marked := t.deletions.marked[key]
		var held []core.PodID
		for id, p := range inOrder(marked) {
			if t.follow(now, key, id, p, out) {
				held = append(held, id)
			}
		}
		t.deletionTracker.endHolds(now, key, rollout, held, out)
		for _, id := range held {
			if d := rollout.deletions[id]; d.ended == "" {
				risks[d.drained] = cmp.Or(risks[d.drained], d.hold.Risk.ForOthers())
			}
		}
		t.deletionTracker.mark(now, key, rollout, out)
		t.deletionTracker.forgetDeleted(now, marked, rollout, out)
		if len(marked)+len(rollout.deletions)+len(rollout.prepared) == 0 {
			delete(t.deletions.rollouts, key)
		}
	}
	for node, until := range t.nodes.requests {
		if now.Before(until) {
			risks[node] = pullfirst.Requested
		}
	}
	maps.DeleteFunc(t.waiting, func(node core.NodeID, _ *waitingNode) bool {
		_, waits := risks[node]
		return !waits
	})
	for node, risk := range inOrder(risks) {
		t.markOthers(now, node, risk, out)
	}
}

// moveTerms is what the policy and the node say about the move of a pod.
type moveTerms struct {
	policy DrainTerms
	// requestedUntil is when the request on the node ends. Zero: there is none.
	requestedUntil time.Time
}

// until returns the deadline of a hold that began at some time.
func (m moveTerms) until(since time.Time) time.Time {
	return quota.Later(since.Add(m.policy.MaxHold), m.requestedUntil)
}

// termsOf returns the terms for the eviction of a pod, or false if it is not held, for example because the drain was given up.
func (t *drainTracker) termsOf(now time.Time, p *trackedPod) (terms moveTerms, holds bool) {
	node := t.nodes.byID[p.announced.Node]
	if node == nil || !DrainMayWait(node.object) {
		return terms, false
	}
	var annotations map[string]string
	if workload := t.workloads.knownWorkload(p.owner()).object(); workload != nil {
		annotations = workload.GetAnnotations()
	}
	pod := p.object()
	namespace := t.pods.namespace(pod.Namespace).object
	terms.policy, holds = t.policies.rules.DrainTermsOf(pod, namespace, annotations)
	if until := t.nodes.requests[p.announced.Node]; now.Before(until) {
		terms.requestedUntil = until
		holds = t.policies.rules.policyForMove(pod, namespace, annotations) != nil
	}
	return terms, holds
}

// follow takes the eviction of a marked pod one step further, and reports whether it is still held.
func (t *drainTracker) follow(now time.Time, key heldKey, id core.PodID, p *markedPod, out *Deletions) bool {
	rollout := t.deletions.rollouts[key]
	kept := t.pods.byID[id]
	if p.terminating || kept == nil {
		return false
	}
	terms, holds := t.termsOf(now, kept)
	released := p.mark.State == v1alpha1.DeletionReleased
	lapsed := released && terms.requestedUntil.IsZero() && !p.mark.WokenAt.IsZero() && now.Sub(p.mark.WokenAt) >= releasedFor
	if !holds || lapsed || !released && !p.kept {
		out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack()})
		t.deletionTracker.forget(rollout, id)
		return false
	}
	d := t.evictionOf(rollout, kept, p)
	// A person may change the limit during the hold. A stand-in has the old deadline then.
	if update(&d.hold.Until, terms.until(p.mark.Since)) && d.hold.Pull == pullfirst.Queued {
		t.pullers.drop(d)
	}
	endedForGood := !slices.Contains([]core.Reason{"", core.Warm, core.Budget, pullfirst.NoCapacity}, d.ended)
	if endedForGood || !now.Before(d.hold.Until) {
		return d.ended == ""
	}
	m := t.targets.moveOf(kept)
	if !t.targets.stillTakes(m, d) {
		d = t.retarget(rollout, m, d, p)
	}
	if d.ended != "" {
		return false
	}
	if t.targets.has(m, d.node) && !slices.ContainsFunc(m.pulls, func(p Pull) bool { return p.Always }) {
		d.hold.Pull = pullfirst.Done
	}
	t.pullers.follow(now, rollout, d, kept, p.mark, func() (*corev1.PodSpec, core.NodeID) { return m.spec, d.node })
	return true
}

// evictionOf returns the hold of a marked pod. It takes over what an earlier leader chose, and what a person or that leader released.
func (t *drainTracker) evictionOf(rollout *heldRollout, kept *trackedPod, p *markedPod) *heldDeletion {
	d := rollout.deletions[kept.id]
	if d == nil || !d.hold.Since.Equal(p.mark.Since) {
		t.deletionTracker.forget(rollout, kept.id)
		d = &heldDeletion{
			hold: pullfirst.Hold{Risk: pullfirst.KnownRisk(p.mark.Risk), Since: p.mark.Since, Drain: true},
			node: core.NodeID(p.mark.Node), drained: kept.announced.Node, requests: kept.requests,
		}
		rollout.deletions[kept.id] = d
	}
	if p.mark.State != v1alpha1.DeletionReleased {
		d.heldAgain = false
	} else if d.ended == "" && !d.heldAgain {
		t.deletionTracker.end(rollout, kept.id, p, cmp.Or(core.Reason(p.mark.Reason), core.Budget))
	}
	return d
}

// retarget chooses a node for a replacement that has none, or has lost it. An eviction that was released is held again: a
// PodDisruptionBudget may have delayed it until its node was drained too, or until a node was added.
func (t *drainTracker) retarget(rollout *heldRollout, m move, before *heldDeletion, p *markedPod) *heldDeletion {
	node := t.targets.choose(m, before.hold.Risk)
	if node == "" && before.ended == pullfirst.NoCapacity {
		return before
	}
	t.deletionTracker.forget(rollout, m.pod.id)
	d := &heldDeletion{hold: before.hold, node: node, drained: before.drained, requests: before.requests}
	d.hold.Pull = pullfirst.Queued
	d.heldAgain = p.mark.State == v1alpha1.DeletionReleased
	rollout.deletions[m.pod.id] = d
	if node == "" {
		t.deletionTracker.end(rollout, m.pod.id, p, pullfirst.NoCapacity)
	}
	return d
}

// markOthers marks the pods of a node whose drain waits, before anybody asks for their eviction.
func (t *drainTracker) markOthers(now time.Time, node core.NodeID, risk pullfirst.Risk, out *Deletions) {
	n := t.waiting[node]
	if n == nil {
		n = &waitingNode{since: now.UTC().Truncate(time.Second), risk: risk}
		for id, p := range t.pods.byID {
			if p.announced.Node == node && p.announced.Phase == engine.PodPulled {
				n.unmarked = append(n.unmarked, id)
			}
		}
		slices.Sort(n.unmarked)
		t.waiting[node] = n
	}
	n.unmarked = slices.DeleteFunc(n.unmarked, func(id core.PodID) bool {
		p := t.pods.byID[id]
		if _, marked := t.deletions.keyOf[id]; marked || p == nil || p.announced.Terminating {
			return true
		}
		terms, holds := t.termsOf(now, p)
		if !holds || n.risk == pullfirst.Always && terms.policy.When != v1alpha1.PullFirstAlways {
			return true
		}
		mark := v1alpha1.DeletionMark{Revision: v1alpha1.DrainRevision, Since: n.since, State: v1alpha1.DeletionQueued, Risk: string(n.risk)}
		out.Marks = append(out.Marks, MarkChange{Pod: p.object(), Mark: mark, Until: terms.until(n.since)})
		return false
	})
}
