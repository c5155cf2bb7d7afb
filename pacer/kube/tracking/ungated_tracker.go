package tracking

import (
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// ungatedTracker finds pods that would be held but have no gate, because they bypassed the admission webhook
// or their policy is in Shadow mode.
type ungatedTracker struct {
	pods      *podState
	groups    *groupState
	workloads *workloadState
	policies  *policyState

	slipped  map[core.PodID]string // pods that the webhook never saw, with the PacePolicy that would have held them
	inShadow map[string]int        // how many pods of each namespace Shadow mode counts as held
}

// noteSlipped updates the list of slipped pods: those that the webhook should have held, and never
// saw.
func (t *ungatedTracker) noteSlipped(p *trackedPod) {
	policy := t.slippedBy(p)
	note(t.slipped, p.id, policy, policy != "")
}

// recheckSlipped checks the pods of a workload again after we learned how it replaces them. That
// decides whether they would have been held.
func (t *ungatedTracker) recheckSlipped(owner workload.Owner) {
	for _, g := range t.groups.byOwner[owner] {
		for _, p := range g.pods {
			t.noteSlipped(p)
		}
	}
}

// SlippedBy returns the PacePolicy that would have held a pod that the webhook never saw. Empty:
// the webhook saw it, or no policy would have held it.
func (t *ungatedTracker) slippedBy(p *trackedPod) string {
	a := p.object().Annotations
	if a[v1alpha1.AnnotationSeen] != "" || a[v1alpha1.AnnotationRelease] != "" || p.object().DeletionTimestamp != nil || p.pullsFor != nil {
		return ""
	}
	ns := t.pods.namespace(p.object().Namespace)
	created := p.object().CreationTimestamp.Time
	if !ns.paced || ns.since.IsZero() || !created.After(ns.since.Add(ruleset.SlipMargin)) {
		return ""
	}
	if pace := t.pods.namespace(v1alpha1.Namespace).object; pace != nil && !created.After(pace.CreationTimestamp.Add(ruleset.SlipMargin)) {
		return "" // the pod is older than this installation of Pace. An earlier one took its marks with it
	}
	if c, known := t.caseAsCreated(p); known {
		return ruleset.SlippedBy(t.policies.rules, c, created)
	}
	return ""
}

// caseAsCreated returns a pod as admission saw it, before the scheduler chose a node. It returns
// false if we cannot tell who chose the node: the webhook does not see pods that are created with
// one, and only the template of a Job or a Deployment tells.
func (t *ungatedTracker) caseAsCreated(p *trackedPod) (ruleset.Case, bool) {
	created := *p.object()
	w := t.workloads.knownWorkload(p.owner())
	set := t.workloads.sets[p.set()]
	created.Spec.NodeName = ""
	switch {
	case w.job != nil:
		created.Spec.NodeName = w.job.Spec.Template.Spec.NodeName
	case set != nil && set.Template != nil:
		created.Spec.NodeName = set.Template.Spec.NodeName
	}
	c := ruleset.Case{Pod: &created, Namespace: t.pods.namespace(created.Namespace).object, Deployment: w.deployment, Job: w.job}
	return c, w.job != nil || p.owner().Kind == workload.DeploymentKind
}

// wouldHold returns until when Enforce mode would hold a pod that Shadow mode let pass. Zero: it
// would not, or admission never saw the pod. It is asked when the pod is first seen, and judges the
// pod as it was created.
func (t *ungatedTracker) wouldHold(known *trackedPod) (until time.Time) {
	p := known.object()
	ns := t.pods.namespace(known.object().Namespace)
	wasHeld := gate.Gated(p) || gate.ReleasedAt(p) != (time.Time{})
	if ns.object == nil || p.Annotations[v1alpha1.AnnotationSeen] == "" || wasHeld {
		return until
	}
	c, _ := t.caseAsCreated(known)
	c.Gated = t.inShadow[p.Namespace]
	if v := t.policies.rules.Judge(c); v.Reason == core.Shadow {
		until = p.CreationTimestamp.Add(v.MaxHold)
	}
	return until
}

// setInShadow implements [Tracker.InShadow].
func (t *ungatedTracker) setInShadow(byNamespace map[string]int) { t.inShadow = byNamespace }

// forget drops a pod that is gone.
func (t *ungatedTracker) forget(id core.PodID) { delete(t.slipped, id) }
