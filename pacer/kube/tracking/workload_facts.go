package tracking

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Altered returns the Deployments with fields that Pace changed, sorted.
func (t *Tracker) Altered() []workload.Altered {
	copiesOf := map[workload.Owner][]*appsv1.ReplicaSet{}
	for _, id := range workload.SortedOwners(t.workloads.copies) {
		if r := t.workloads.sets[id]; r != nil {
			copiesOf[r.Owner] = append(copiesOf[r.Owner], t.workloads.copies[id])
		}
	}
	var out []workload.Altered
	for _, owner := range workload.SortedOwners(t.workloads.altered) {
		w := t.workloads.byOwner[owner]
		a := workload.Altered{Deployment: w.deployment, Sets: copiesOf[owner], May: t.mayHold(w)}
		for _, g := range t.groups.byOwner[owner] {
			a.Held = a.Held || len(g.gated) > 0
		}
		if !a.Held {
			a = t.Unheld(a)
		}
		out = append(out, a)
	}
	return out
}

// Unprepared returns the Deployments with a rollout under way whose new pods are held, and whose fields
// Pace has not changed: the limit was far when the rollout began.
func (t *Tracker) Unprepared() []*appsv1.Deployment {
	held := map[workload.Owner]bool{}
	for id, g := range t.groups.byID {
		w := t.workloads.knownWorkload(g.owner)
		if len(g.gated) == 0 || w.deployment == nil || w.Settled || t.workloads.altered[g.owner] || g.announced.Lane != engine.LaneNormal {
			continue
		}
		if !held[g.owner] && len(t.HeldPods(id)) > 0 && t.mayHold(w) {
			held[g.owner] = true
		}
	}
	var out []*appsv1.Deployment
	for _, owner := range workload.SortedOwners(held) {
		out = append(out, t.workloads.byOwner[owner].deployment)
	}
	return out
}

// Unheld completes a Deployment whose pods are not held with how far its rollout is. Pods that wait
// for an image that cannot be pulled count as not held, since the progress deadline must report
// them.
func (t *Tracker) Unheld(a workload.Altered) workload.Altered {
	a.Held = false
	owner := a.Owner()
	for _, g := range t.groups.byOwner[owner] {
		for _, p := range g.pods {
			a.NoCapacity = a.NoCapacity || p.announced.Phase == engine.PodUnschedulable
			a.Released = quota.Later(a.Released, p.announced.ReleasedAt)
		}
	}
	w := t.workloads.knownWorkload(owner)
	if r := w.newest(); r != nil {
		a.Seen = true
		a.Began = r.Created
		if r.Returned {
			a.Reused = r.Number
		}
		a.Coming = r.Live < w.Replicas
		a.NoCapacity = a.NoCapacity || r.Live < r.Wanted
	}
	return a
}

// mayHold reports whether pods of the Deployment may still be held. It is true while its namespace
// was not seen yet.
func (t *Tracker) mayHold(w *trackedWorkload) bool {
	next := judged{deployment: w.deployment, namespace: t.pods.namespace(w.deployment.Namespace).object, rules: t.policies.rules, mayHold: w.judged.mayHold}
	if next != w.judged {
		written := w.deployment.DeepCopy()
		gate.Restore(written)
		next.mayHold = next.namespace == nil || t.policies.rules.JudgeRollout(written, next.namespace).Hold
		w.judged = next
	}
	return next.mayHold
}

// PodObject returns a pod as it was last seen, or nil.
func (t *Tracker) PodObject(id core.PodID) *corev1.Pod {
	if p := t.pods.byID[id]; p != nil {
		return p.object()
	}
	return nil
}

// Claim is the state of a step that asked our gate.
type Claim struct {
	// Group is the group of the pods that it waits with. Empty: all its pods exist.
	Group core.GroupID
	// Released says that the step was released, for that Reason.
	Released bool
	Reason   core.Reason
}

// ClaimOf returns the state of a step. It is false if the step did not ask.
func (t *Tracker) ClaimOf(s rollouts.Step) (Claim, bool) {
	c := t.steps.claimOf(s)
	if c == nil {
		return Claim{}, false
	}
	claim := Claim{Released: !c.Held(), Reason: c.Reason}
	if p := t.pods.byID[inspect.PodID(standInPod(s, 0))]; p != nil {
		claim.Group = p.group
	}
	return claim, true
}

// StepOf returns the step that a pod stands for, and all pods that stand for it. It is false for a
// real pod.
func (t *Tracker) StepOf(id core.PodID) (rollouts.Step, []core.PodID, bool) {
	p := t.pods.byID[id]
	if p == nil || p.step == nil {
		return rollouts.Step{}, nil, false
	}
	ids := make([]core.PodID, t.steps.claimOf(*p.step).StandIns)
	for i := range ids {
		ids[i] = inspect.PodID(standInPod(*p.step, i))
	}
	return *p.step, ids, true
}

// QuietSteps returns released steps that nothing was heard of for a while, sorted. Whoever asked
// may be gone.
func (t *Tracker) QuietSteps(now time.Time, after time.Duration) []rollouts.Step {
	return t.steps.quiet(now, after)
}

// ToAbort reports whether a Rollout must be aborted if an image of this revision is bad: the
// revision is not stable yet, and a policy in Enforce mode says so.
func (t *Tracker) ToAbort(owner workload.Owner, revision string) bool {
	r := t.workloads.rollouts[owner]
	if r == nil || r.Hash != revision || r.Stable == "" {
		return false
	}
	if r.Aborted || r.Settled() {
		return false
	}
	for _, g := range t.groups.byOwner[owner] {
		if g.announced.Revision == revision && t.policies.groupPolicy(g).AbortsBadImages() {
			return true
		}
	}
	return false
}

// OwnerResumedSince reports whether a person resumed a workload at that time or later.
func (t *Tracker) OwnerResumedSince(owner workload.Owner, since time.Time) bool {
	resumedAt := t.workloads.knownWorkload(owner).resumedAt
	return !resumedAt.IsZero() && !resumedAt.Before(since)
}

// RolloutOf returns a Rollout as last seen, or nil.
func (t *Tracker) RolloutOf(owner workload.Owner) *unstructured.Unstructured {
	if known := t.workloads.rollouts[owner]; known != nil {
		return known.object
	}
	return nil
}

// Copies returns ReplicaSets that still have a copy of the annotation, although their Deployment
// has none any more, sorted. `kubectl rollout undo` would copy it back.
func (t *Tracker) Copies() []*appsv1.ReplicaSet {
	var out []*appsv1.ReplicaSet
	for _, id := range workload.SortedOwners(t.workloads.copies) {
		if r := t.workloads.sets[id]; r == nil || !t.workloads.altered[r.Owner] {
			out = append(out, t.workloads.copies[id])
		}
	}
	return out
}
