package tracking

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// stepTracker tracks Argo Rollouts, their AnalysisRuns, and the steps that wait at our gate.
type stepTracker struct {
	pods         *podState
	workloads    *workloadState
	steps        *stepState
	policies     *policyState
	groupTracker *groupTracker

	runs   map[[2]string]bool             // the AnalysisRuns that were seen, by namespace and name
	unsure map[rollouts.Step]rollouts.Run // runs that ended without a result because we held the step. Argo pauses the Rollout then
}

// updateRollout implements [Tracker.Rollout].
func (t *stepTracker) updateRollout(now time.Time, u *unstructured.Unstructured) {
	owner := workload.Owner{Kind: rollouts.Kind, Namespace: u.GetNamespace(), Name: u.GetName()}
	r, err := rollouts.ReadRollout(u)
	if err != nil {
		t.removeRollout(owner.Namespace, owner.Name)
		return
	}
	t.workloads.rollouts[owner] = &trackedRollout{Rollout: r, object: u}
	t.workloads.keepWorkload(owner).Settled = r.Settled()
	t.steps.check(now, owner)
	t.groupTracker.takeOrders(owner, u)
}

// removeRollout implements [Tracker.RolloutGone].
func (t *stepTracker) removeRollout(namespace, name string) {
	owner := workload.Owner{Kind: rollouts.Kind, Namespace: namespace, Name: name}
	delete(t.workloads.rollouts, owner)
	t.steps.check(time.Time{}, owner)
	w := t.workloads.knownWorkload(owner)
	w.paused = false
	w.Settled = true
	w.override = ""
	w.resumedAt = time.Time{}
	t.groupTracker.updateGroups(owner)
}

// askStep implements [Tracker.AskStep].
func (t *stepTracker) askStep(now time.Time, s rollouts.Step, since time.Time, hopeless map[string]bool) ruleset.Verdict {
	if t.steps.claimOf(s) != nil {
		return ruleset.Verdict{Hold: true}
	}
	if p := t.workloads.stepProgress(s); !p.Underway || !p.Waits {
		return ruleset.Verdict{Reason: core.Unverified}
	}
	c := &stepClaim{Step: s, Since: since}
	v := t.policies.rules.JudgeStep(ruleset.Case{
		Pod: t.workloads.stepPod(c, 0), Namespace: t.pods.namespace(s.Namespace).object, Gated: t.pods.gatedIn(s.Namespace), Hopeless: hopeless})
	if !v.Hold {
		return v
	}
	c.Until = since.Add(v.MaxHold)
	if !t.steps.add(now, c) {
		t.steps.drop(now, c)
		return ruleset.Verdict{Reason: core.Warm}
	}
	return v
}

// restoreStep takes in that an earlier process released a step. Pods of it that exist already do not count twice.
func (t *stepTracker) restoreStep(now time.Time, s rollouts.Step, since, released time.Time) {
	if t.steps.claimOf(s) == nil {
		t.steps.add(now, &stepClaim{Step: s, Since: since, Released: released, Reason: core.Budget})
	}
}

// updateRun implements [Tracker.Run].
func (t *stepTracker) updateRun(now time.Time, r rollouts.Run, gone bool) {
	key := [2]string{r.Step.Namespace, r.Name}
	seen := t.runs[key]
	note(t.runs, key, true, !gone)
	c := t.steps.claimOf(r.Step)
	delete(t.unsure, r.Step)
	firstSeen := !seen && !gone
	switch {
	case !gone && !r.Completed:
		return
	case !gone && r.Unsure && r.Told(rollouts.Wait):
		t.unsure[r.Step] = r // it still waits, until the Rollout asks again
		return
	case firstSeen && r.Passed && r.Told(rollouts.Allow):
		t.restoreStep(now, r.Step, r.Created, r.At)
		return
	case c != nil && c.Held():
		t.steps.drop(now, c)
	}
}

// paused implements [Tracker.Paused].
func (t *stepTracker) paused() map[workload.Owner][]rollouts.Run {
	out := map[workload.Owner][]rollouts.Run{}
	for s, run := range t.unsure {
		r := t.workloads.rollouts[workload.OwnerOfStep(s)]
		switch {
		case r == nil || !r.HasRevisionOf(s) || r.Aborted:
			delete(t.unsure, s)
		case r.Inconclusive && (s.Index == rollouts.StepHealth || r.IsAt(s)):
			out[workload.OwnerOfStep(s)] = append(out[workload.OwnerOfStep(s)], run)
		}
	}
	return out
}

// releaseStep implements [Tracker.StepReleased].
func (t *stepTracker) releaseStep(now time.Time, s rollouts.Step, mark v1alpha1.ReleaseMark) {
	if c := t.steps.claimOf(s); c != nil && c.Held() {
		t.steps.release(now, c, mark.Time, core.Reason(mark.Reason))
	}
}

// endStep implements [Tracker.EndStep].
func (t *stepTracker) endStep(now time.Time, s rollouts.Step) {
	if c := t.steps.claimOf(s); c != nil {
		t.steps.end(now, c)
	}
}
