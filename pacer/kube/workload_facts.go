package kube

import (
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
)

// workloadFacts answers which Deployments and Jobs must be changed for their held pods, and how far steps of Rollouts are.
type workloadFacts struct{ *facts }

// Altered returns the Deployments with fields that Pace changed, sorted.
func (f *workloadFacts) Altered() []Altered {
	var out []Altered
	for _, owner := range sortedOwners(f.altered) {
		w := f.workloads[owner]
		a := Altered{Deployment: w.deployment, May: f.mayHold(w)}
		for _, id := range sortedOwners(f.copies) {
			if r := f.sets[id]; r != nil && r.owner == owner {
				a.Sets = append(a.Sets, f.copies[id])
			}
		}
		for _, g := range f.byOwner[owner] {
			a.Held = a.Held || len(g.held) > 0
		}
		if !a.Held {
			a = f.Unheld(a)
		}
		out = append(out, a)
	}
	return out
}

// Unprepared returns the Deployments with a rollout under way whose new pods are held, and whose fields
// Pace has not changed: the limit was far when the rollout began.
func (f *workloadFacts) Unprepared() []*appsv1.Deployment {
	held := map[Owner]bool{}
	for id, g := range f.groups {
		w := f.knownWorkload(g.owner)
		if len(g.held) == 0 || w.deployment == nil || w.Settled || f.altered[g.owner] || g.announced.Lane != engine.LaneNormal {
			continue
		}
		if !held[g.owner] && len(f.HeldPods(id)) > 0 && f.mayHold(w) {
			held[g.owner] = true
		}
	}
	var out []*appsv1.Deployment
	for _, owner := range sortedOwners(held) {
		out = append(out, f.workloads[owner].deployment)
	}
	return out
}

// Unheld completes a Deployment whose pods are not held with how far its rollout is. Pods that wait
// for an image that cannot be pulled count as not held, since the progress deadline must report
// them.
func (f *workloadFacts) Unheld(a Altered) Altered {
	a.Held = false
	owner := a.Owner()
	for _, g := range f.byOwner[owner] {
		for _, p := range g.pods {
			a.NoRoom = a.NoRoom || p.announced.Phase == engine.PodUnschedulable
			a.Released = quota.Later(a.Released, p.announced.ReleasedAt)
		}
	}
	w := f.knownWorkload(owner)
	if r := w.newest(); r != nil {
		a.Seen, a.Began, a.Coming, a.NoRoom = true, r.Created, r.Live < w.Replicas, a.NoRoom || r.Live < r.Wanted
	}
	return a
}

// mayHold reports whether pods of the Deployment may still be held. It is true while its namespace
// was not seen yet.
func (f *workloadFacts) mayHold(w *trackedWorkload) bool {
	next := judged{deployment: w.deployment, namespace: f.namespace(w.deployment.Namespace).object, rules: f.rules, mayHold: w.judged.mayHold}
	if next != w.judged {
		written := w.deployment.DeepCopy()
		gate.Restore(written)
		next.mayHold = next.namespace == nil || f.rules.JudgeRollout(written, next.namespace).Hold
		w.judged = next
	}
	return next.mayHold
}

// DueJobs returns Jobs whose deadline would end before the holds of their pods do, and Jobs with
// marks of holds that are over. They are sorted.
func (f *workloadFacts) DueJobs(now time.Time) []DueJob {
	var due []DueJob
	for _, owner := range sortedOwners(f.timedJobs) {
		job := f.workloads[owner].job
		d := DueJob{Job: job}
		for _, g := range f.byOwner[owner] {
			for _, p := range g.held {
				if !p.releasing {
					d.Since = quota.Earlier(d.Since, p.object.CreationTimestamp.Time)
					d.Until = quota.Later(d.Until, gate.HoldUntil(p.object))
				}
			}
		}
		d.Until = quota.Later(d.Until, now) // an expired hold ends only when the limit refills
		saved, changed := gate.SavedOf(job)
		outdated := jobEnded(job) || !saved.HeldSince.IsZero() || saved.ActiveDeadlineSeconds == nil
		isDue := changed && outdated
		if held := !d.Since.IsZero(); held {
			isDue = !gate.Outlasts(job, d.Since, d.Until)
		}
		if isDue {
			due = append(due, d)
		}
	}
	return due
}

// RunningPod returns a pod if its owner surely makes another once it is evicted, and no rollout replaces it anyway. Else
// it returns nil.
func (f *workloadFacts) RunningPod(id core.PodID) *corev1.Pod {
	p := f.pods[id]
	if p == nil || !isMadeAgain(p.object) || p.object.DeletionTimestamp != nil || !f.knownWorkload(p.owner).Settled {
		return nil
	}
	return p.object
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
func (f *workloadFacts) ClaimOf(s rollouts.Step) (Claim, bool) {
	c := f.asked.Of(s)
	if c == nil {
		return Claim{}, false
	}
	claim := Claim{Released: !c.Held(), Reason: c.Reason}
	if p := f.pods[PodID(standInPod(s, 0))]; p != nil {
		claim.Group = p.group
	}
	return claim, true
}

// StepOf returns the step that a pod stands for, and all pods that stand for it. It is false for a
// real pod.
func (f *workloadFacts) StepOf(id core.PodID) (rollouts.Step, []core.PodID, bool) {
	p := f.pods[id]
	if p == nil || p.step == nil {
		return rollouts.Step{}, nil, false
	}
	ids := make([]core.PodID, f.asked.Of(*p.step).StandIns)
	for i := range ids {
		ids[i] = PodID(standInPod(*p.step, i))
	}
	return *p.step, ids, true
}

// QuietSteps returns released steps that nothing was heard of for a while, sorted. Whoever asked
// may be gone.
func (f *workloadFacts) QuietSteps(now time.Time, after time.Duration) []rollouts.Step {
	var out []rollouts.Step
	for _, c := range f.asked.Quiet(now, after) {
		out = append(out, c.Step)
	}
	slices.SortFunc(out, func(a, b rollouts.Step) int { return strings.Compare(a.String(), b.String()) })
	return out
}

// ToAbort reports whether a Rollout must be aborted if an image of this revision is bad: the
// revision is not stable yet, and a policy in mode Enforce says so.
func (f *workloadFacts) ToAbort(owner Owner, revision string) bool {
	r := f.rollouts[owner]
	if r == nil || r.Hash != revision || r.Stable == "" {
		return false
	}
	if r.Aborted || r.Settled() {
		return false
	}
	for _, g := range f.byOwner[owner] {
		if g.announced.Revision == revision && f.groupPolicy(g).abortsBadImages() {
			return true
		}
	}
	return false
}
