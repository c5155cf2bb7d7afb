package kube

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/gate"
)

// ungatedTracker notes pods that would be held and have no gate: the webhook never saw them, or their policy only watches.
type ungatedTracker struct{ *changes }

// slipMargin is how long after a namespace was opted in, or its rules were made, a pod may still
// miss the webhook. Times are whole seconds, and the API server learns of a label a moment later.
const slipMargin = 2 * time.Second

// noteSlipped updates the list of slipped pods: those that the webhook should have held, and never
// saw.
func (t *ungatedTracker) noteSlipped(p *trackedPod) {
	policy := t.slippedBy(p)
	note(t.slipped, p.id, policy, policy != "")
}

// recheckSlipped checks the pods of a workload again after we learned how it replaces them. That
// decides whether they would have been held.
func (t *ungatedTracker) recheckSlipped(owner Owner) {
	for _, g := range t.byOwner[owner] {
		for _, p := range g.pods {
			t.noteSlipped(p)
		}
	}
}

// slippedBy returns the PacePolicy that would have held a pod that the webhook never saw. Empty:
// the webhook saw it, or no policy would have held it.
func (t *ungatedTracker) slippedBy(p *trackedPod) string {
	a := p.object.Annotations
	if a[v1alpha1.AnnotationSeen] != "" || a[v1alpha1.AnnotationRelease] != "" || p.object.DeletionTimestamp != nil {
		return ""
	}
	ns := t.namespace(p.object.Namespace)
	created := p.object.CreationTimestamp.Time
	if !ns.paced || ns.since.IsZero() || !created.After(ns.since.Add(slipMargin)) {
		return ""
	}
	if pace := t.namespace(v1alpha1.Namespace).object; pace != nil && !created.After(pace.CreationTimestamp.Add(slipMargin)) {
		return "" // the pod is older than this installation of Pace. An earlier one took its marks with it
	}
	if c, known := t.caseAsCreated(p); known {
		return t.rules.slippedBy(c, created)
	}
	return ""
}

// caseAsCreated returns a pod as admission saw it, before the scheduler chose a node. It returns
// false if we cannot tell who chose the node: the webhook does not see pods that are created with
// one, and only the template of a Job or a Deployment tells.
func (t *ungatedTracker) caseAsCreated(p *trackedPod) (Case, bool) {
	created, w, set := *p.object, t.knownWorkload(p.owner), t.sets[p.set]
	switch created.Spec.NodeName = ""; {
	case w.job != nil:
		created.Spec.NodeName = w.job.Spec.Template.Spec.NodeName
	case set != nil && set.Template != nil:
		created.Spec.NodeName = set.Template.Spec.NodeName
	}
	c := Case{Pod: &created, Namespace: t.namespace(created.Namespace).object, Deployment: w.deployment, Job: w.job}
	return c, w.job != nil || p.owner.Kind == deploymentKind
}

// slippedBy returns the PacePolicy that would have held a pod created at that time, or nothing.
func (r *Rules) slippedBy(c Case, created time.Time) string {
	if !r.Judge(c).Hold {
		return ""
	}
	policy := policyFor(r.policies, c.Namespace.Labels, c.Pod.Labels)
	if policy == nil || !created.After(policy.created.Add(slipMargin)) {
		return ""
	}
	for _, budgets := range r.budgetsPerImage(&c.Pod.Spec, c.Namespace.Labels) {
		if slices.ContainsFunc(budgets, func(b *budget) bool { return created.After(b.created.Add(slipMargin)) }) {
			return policy.name
		}
	}
	return ""
}

// wouldHold returns until when mode Enforce would hold a pod that mode Shadow let pass. Zero: it
// would not, or admission never saw the pod. It is asked when the pod is first seen, and judges the
// pod as it was created.
func (t *ungatedTracker) wouldHold(known *trackedPod) (until time.Time) {
	p, ns := known.object, t.namespace(known.object.Namespace)
	wasHeld := gate.Gated(p) || gate.ReleasedAt(p) != (time.Time{})
	if ns.object == nil || p.Annotations[v1alpha1.AnnotationSeen] == "" || wasHeld {
		return until
	}
	c, _ := t.caseAsCreated(known)
	c.Gated = t.inShadow[p.Namespace]
	if v := t.rules.Judge(c); v.Reason == core.Shadow {
		until = p.CreationTimestamp.Add(v.MaxHold)
	}
	return until
}

// InShadow notes how many pods of each namespace are held in the books of mode Shadow. They count
// against the number of pods that may be held there.
func (t *ungatedTracker) InShadow(byNamespace map[string]int) { t.inShadow = byNamespace }
