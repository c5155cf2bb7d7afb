package deletions

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// advanceDrains follows each eviction that the webhook has held, or that whoever drains a node has announced with a request.
func (t *Tracker) advanceDrains(now time.Time, out *Result) {
	risks := map[core.NodeID]pullfirst.Risk{}
	for _, key := range t.listKeys(true) {
		rollout := t.rollouts[key]
		rollout.revision = v1alpha1.DrainRevision
		marked := t.marked[key]
		var held []core.PodID
		for id, p := range inspect.InOrder(marked) {
			if t.syncEviction(now, key, id, p, out) {
				held = append(held, id)
			}
		}
		t.advanceHolds(now, key, held, 0, out)
		for _, id := range held {
			if d := rollout.deletions[id]; d.isHeld() {
				risks[d.drained] = cmp.Or(risks[d.drained], d.hold.Terms.Risk.ForOthers())
			}
		}
		if len(marked)+len(rollout.deletions)+len(rollout.prepared) == 0 {
			delete(t.rollouts, key)
		}
	}
	for node, until := range t.cluster.DrainRequests() {
		if now.Before(until) {
			risks[node] = pullfirst.Requested
		}
	}
	maps.DeleteFunc(t.waitingNodes, func(node core.NodeID, _ *waitingNode) bool {
		_, waits := risks[node]
		return !waits
	})
	for node, risk := range inspect.InOrder(risks) {
		t.markPodsOnNode(now, node, risk, out)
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

// evictionTermsOf returns the terms for the eviction of a pod, or false if it is not held, for example because the drain was given up.
func (t *Tracker) evictionTermsOf(now time.Time, p Pod) (terms moveTerms, holds bool) {
	node := t.cluster.Node(p.Announced().Node)
	pod := p.Object()
	if node == nil || !inspect.Drains(node.Object(), pod) || !inspect.EvictionMayWait(node.Object()) {
		return terms, false
	}
	var annotations map[string]string
	if workload := t.cluster.Workload(p.Owner()).Object; workload != nil {
		annotations = workload.GetAnnotations()
	}
	namespace := t.cluster.Namespace(pod.Namespace)
	terms.policy, holds = t.cluster.Rules().DrainTermsOf(pod, namespace, annotations)
	if until := t.cluster.DrainRequests()[p.Announced().Node]; now.Before(until) {
		terms.requestedUntil = until
		holds = ruleset.PolicyForMove(t.cluster.Rules(), pod, namespace, annotations) != nil
	}
	return terms, holds
}

// syncEviction takes the eviction of a marked pod one step further, and reports whether it is still held.
func (t *Tracker) syncEviction(now time.Time, key heldKey, id core.PodID, p *markedPod, out *Result) bool {
	rollout := t.rollouts[key]
	kept := t.cluster.Pod(id)
	if p.terminating || kept == nil {
		return false
	}
	terms, holds := t.evictionTermsOf(now, kept)
	released := p.mark.State == v1alpha1.DeletionReleased
	lapsed := released && terms.requestedUntil.IsZero() && !p.mark.WokenAt.IsZero() && now.Sub(p.mark.WokenAt) >= releasedFor
	if !holds || lapsed || !released && !p.kept {
		out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack()})
		t.forgetHold(rollout, id)
		return false
	}
	d := t.ensureHold(key, id)
	d.drained = kept.Announced().Node
	d.target.requests = cmp.Or(d.target.requests, kept.Requests())
	// A person may change the limit during the hold. A stand-in has the old deadline then.
	until := terms.until(p.mark.Since)
	if !until.Equal(d.hold.Terms.Until) && d.hold.State() == pullfirst.Queued {
		t.resetPrePull(d)
	}
	d.hold.Terms.Until = until
	reason := cmp.Or(d.hold.Reason(), d.hold.Facts.EndedAs)
	endedForGood := !slices.Contains([]core.Reason{"", core.Warm, core.Budget, pullfirst.NoCapacity}, reason)
	if endedForGood || !now.Before(d.hold.Terms.Until) {
		return d.isHeld()
	}
	d.replacement = t.previewAfterEviction(now, kept, out)
	// A PodDisruptionBudget may delay a released eviction until its node is drained too, or until a node is added.
	if !d.isHeld() && d.replacement.resolved && t.targetFor(kept, d).node != d.target.node {
		t.forgetHold(rollout, id)
		d = &heldDeletion{hold: pullfirst.Begin(d.hold.Terms), replacement: d.replacement, attempts: d.attempts, drained: d.drained, heldAgain: released}
		rollout.deletions[id] = d
	}
	if d.isHeld() && d.hold.Facts.EndedAs == "" {
		t.prepareNode(now, key, d, kept)
	}
	return d.isHeld()
}

// previewAfterEviction returns what follows an evicted pod. A ReplicaSet keeps its template, but a StatefulSet may have a newer one.
func (t *Tracker) previewAfterEviction(now time.Time, kept Pod, out *Result) *trackedReplacement {
	pod := kept.Object()
	object := t.cluster.Workload(kept.Owner()).Object
	key := ruleset.ReplacementKey{Owner: kept.Owner(), Revision: v1alpha1.DrainRevision + "/" + workload.RevisionOf(pod)}
	set, isOrdered := workload.As[workload.Ordered](object)
	usesSetTemplate := isOrdered && set.ReturnsFromNewestTemplate(nil, pod)
	if usesSetTemplate {
		key.Revision += "/" + set.NewestRevision()
	}
	return t.previewReplacement(now, key, func() ruleset.PreviewRequest {
		request := ruleset.PreviewRequest{Kept: pod, SameTemplate: !workload.ReturnsUpdated(object, pod), Selector: workload.SelectorOf(object)}
		if usesSetTemplate {
			request.Written = ruleset.DryRunPod(object, pod)
		} else if set := t.cluster.ReplicaSet(kept.ReplicaSet()); set != nil && set.Template != nil {
			request.Written = ruleset.PodFromTemplate(set.Template, pod)
		}
		return request
	}, out)
}

// markPodsOnNode marks the pods of a node whose drain waits, before anybody asks for their eviction.
func (t *Tracker) markPodsOnNode(now time.Time, node core.NodeID, risk pullfirst.Risk, out *Result) {
	n := t.waitingNodes[node]
	if n == nil {
		n = &waitingNode{since: now.UTC().Truncate(time.Second), risk: risk}
		for p := range t.cluster.Pods() {
			if p.Announced().Node == node && p.Announced().Phase == engine.PodPulled {
				n.unmarked = append(n.unmarked, p.ID())
			}
		}
		slices.Sort(n.unmarked)
		t.waitingNodes[node] = n
	}
	n.unmarked = slices.DeleteFunc(n.unmarked, func(id core.PodID) bool {
		p := t.cluster.Pod(id)
		if _, marked := t.keyOf[id]; marked || p == nil || p.Announced().Terminating {
			return true
		}
		terms, holds := t.evictionTermsOf(now, p)
		if !holds || n.risk == pullfirst.Always && terms.policy.When != v1alpha1.PullFirstAlways {
			return true
		}
		mark := v1alpha1.DeletionMark{Revision: v1alpha1.DrainRevision, Since: n.since, State: v1alpha1.DeletionQueued, Risk: string(n.risk)}
		out.Marks = append(out.Marks, MarkChange{Pod: p.Object(), Mark: mark, Until: terms.until(n.since)})
		return false
	})
}
