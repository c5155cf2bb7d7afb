package tracking

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
)

// drainTracker follows each eviction that the webhook has held, or that whoever drains a node has announced with a request. It tells
// whether the hold still applies and what replaces the pod, and leaves the rest to the holdTracker.
type drainTracker struct {
	nodes     *nodeState
	pods      *podState
	workloads *workloadState
	policies  *policyState
	deletions *deletionState
	targets   *targetTracker
	prePulls  *prePullTracker
	previews  *previewTracker
	holds     *holdTracker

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
		t.holds.advance(now, key, held, 0, out)
		for _, id := range held {
			if d := rollout.deletions[id]; d.isHeld() {
				risks[d.drained] = cmp.Or(risks[d.drained], d.hold.Terms.Risk.ForOthers())
			}
		}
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
	policy ruleset.DrainTerms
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
	pod := p.object()
	if node == nil || !inspect.Drains(node.object, pod) || !inspect.EvictionMayWait(node.object) {
		return terms, false
	}
	var annotations map[string]string
	if workload := t.workloads.knownWorkload(p.owner()).object(); workload != nil {
		annotations = workload.GetAnnotations()
	}
	namespace := t.pods.namespace(pod.Namespace).object
	terms.policy, holds = t.policies.rules.DrainTermsOf(pod, namespace, annotations)
	if until := t.nodes.requests[p.announced.Node]; now.Before(until) {
		terms.requestedUntil = until
		holds = ruleset.PolicyForMove(t.policies.rules, pod, namespace, annotations) != nil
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
		t.holds.forget(rollout, id)
		return false
	}
	d := t.holds.holdOf(key, id)
	d.drained = kept.announced.Node
	d.target.requests = cmp.Or(d.target.requests, kept.requests)
	// A person may change the limit during the hold. A stand-in has the old deadline then.
	if update(&d.hold.Terms.Until, terms.until(p.mark.Since)) && d.hold.State() == pullfirst.Queued {
		t.prePulls.reset(d)
	}
	reason := cmp.Or(d.hold.Reason(), d.hold.Facts.EndedAs)
	endedForGood := !slices.Contains([]core.Reason{"", core.Warm, core.Budget, pullfirst.NoCapacity}, reason)
	if endedForGood || !now.Before(d.hold.Terms.Until) {
		return d.isHeld()
	}
	d.replacement = t.replacementOf(now, kept, out)
	// A PodDisruptionBudget may delay a released eviction until its node is drained too, or until a node is added.
	if !d.isHeld() && d.replacement.resolved && t.targets.targetFor(kept, d).node != d.target.node {
		t.holds.forget(rollout, id)
		d = &heldDeletion{hold: pullfirst.Begin(d.hold.Terms), replacement: d.replacement, attempts: d.attempts, drained: d.drained, heldAgain: released}
		rollout.deletions[id] = d
	}
	if d.isHeld() && d.hold.Facts.EndedAs == "" {
		t.holds.prepare(now, key, d, kept)
	}
	return d.isHeld()
}

// replacementOf returns what follows an evicted pod. A ReplicaSet keeps its template, but a StatefulSet may have a newer one.
func (t *drainTracker) replacementOf(now time.Time, kept *trackedPod, out *Deletions) *trackedReplacement {
	pod := kept.object()
	object := t.workloads.knownWorkload(kept.owner()).object()
	key := ruleset.ReplacementKey{Owner: kept.owner(), Revision: v1alpha1.DrainRevision + "/" + workload.RevisionOf(pod)}
	set, isOrdered := workload.As[workload.Ordered](object)
	usesSetTemplate := isOrdered && set.ReturnsFromNewestTemplate(nil, pod)
	if usesSetTemplate {
		key.Revision += "/" + set.NewestRevision()
	}
	return t.previews.replacementOf(now, key, func() ruleset.PreviewRequest {
		request := ruleset.PreviewRequest{Kept: pod, SameTemplate: !workload.ReturnsUpdated(object, pod), Selector: workload.SelectorOf(object)}
		if usesSetTemplate {
			request.Written = ruleset.DryRunPod(object, pod)
		} else if set := t.workloads.sets[kept.set()]; set != nil && set.Template != nil {
			request.Written = ruleset.PodFromTemplate(set.Template, pod)
		}
		return request
	}, out)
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
