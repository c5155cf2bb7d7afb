package kube

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/intake"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
)

// stepTracker takes in Argo Rollouts, their AnalysisRuns, and who asks our gate.
type stepTracker struct {
	*changes
	groupTracker
}

// Rollout takes in a Rollout that was seen at now.
func (t *stepTracker) Rollout(now time.Time, u *unstructured.Unstructured) []engine.Event {
	owner := Owner{Kind: rollouts.Kind, Namespace: u.GetNamespace(), Name: u.GetName()}
	r, err := rollouts.ReadRollout(u)
	if err != nil {
		return t.RolloutGone(owner.Namespace, owner.Name)
	}
	t.rollouts[owner] = &trackedRollout{Rollout: r, object: u}
	t.keepWorkload(owner).Settled = r.Settled()
	t.checkSteps(now, owner)
	t.takeOrders(owner, u)
	return t.takeEvents()
}

// RolloutGone takes in the end of a Rollout. PodGone comes for each of its pods.
func (t *stepTracker) RolloutGone(namespace, name string) []engine.Event {
	owner := Owner{Kind: rollouts.Kind, Namespace: namespace, Name: name}
	delete(t.rollouts, owner)
	t.checkSteps(time.Time{}, owner)
	w := t.knownWorkload(owner)
	w.paused, w.Settled, w.override, w.resumedAt = false, true, "", time.Time{}
	t.updateGroups(owner)
	return t.takeEvents()
}

// AskStep takes in that somebody has waited at a step since some time, and returns whether the step
// is held. hopeless has the PullBudgets whose demand exceeds their supply. A step that is not held
// is forgotten at once. The Reason is Unverified if the Rollout is not at that step: our cache may
// be older than the question.
func (t *stepTracker) AskStep(now time.Time, s rollouts.Step, since time.Time, hopeless map[string]bool) (Verdict, []engine.Event) {
	if t.steps.Of(s) != nil {
		return Verdict{Hold: true}, nil
	}
	if p := t.stepProgress(s); !p.Underway || !p.Waits {
		return Verdict{Reason: core.Unverified}, nil
	}
	c := &intake.Claim[rollouts.Step]{Step: s, Since: since}
	v := t.rules.JudgeStep(Case{
		Pod: t.stepPod(c, 0), Namespace: t.namespace(s.Namespace).object, Gated: t.gatedIn(s.Namespace), Hopeless: hopeless})
	if !v.Hold {
		return v, nil
	}
	c.Until = since.Add(v.MaxHold)
	if !t.steps.Add(now, c) {
		t.steps.Drop(now, c)
		return Verdict{Reason: core.Warm}, t.takeEvents()
	}
	return v, t.takeEvents()
}

// RestoreStep takes in that an earlier process released a step. Pods of it that exist already do
// not count twice.
func (t *stepTracker) RestoreStep(now time.Time, s rollouts.Step, since, released time.Time) []engine.Event {
	if t.steps.Of(s) == nil {
		t.steps.Add(now, &intake.Claim[rollouts.Step]{Step: s, Since: since, Released: released, Reason: core.Budget})
	}
	return t.takeEvents()
}

// Run takes in an AnalysisRun. When it ends, nobody waits at its step any more. If the run ended
// before this process saw it, and with our permission, an earlier process had released the step.
func (t *stepTracker) Run(now time.Time, r rollouts.Run, gone bool) []engine.Event {
	key := [2]string{r.Step.Namespace, r.Name}
	seen := t.runs[key]
	note(t.runs, key, true, !gone)
	c := t.steps.Of(r.Step)
	delete(t.unsure, r.Step)
	firstSeen := !seen && !gone
	switch {
	case !gone && !r.Completed:
		return nil
	case !gone && r.Unsure && r.Told(rollouts.Wait):
		t.unsure[r.Step] = r // it still waits, until the Rollout asks again
		return nil
	case firstSeen && r.Passed && r.Told(rollouts.Allow):
		return t.RestoreStep(now, r.Step, r.Created, r.At)
	case c != nil && c.Held():
		t.steps.Drop(now, c)
	}
	return t.takeEvents()
}

// Paused returns the runs that ended without a result because we held their step, by Rollout. Argo
// paused these Rollouts. They ask again when they go on.
func (t *stepTracker) Paused() map[Owner][]rollouts.Run {
	out := map[Owner][]rollouts.Run{}
	for s, run := range t.unsure {
		r := t.rollouts[OwnerOfStep(s)]
		switch {
		case r == nil || !r.HasRevisionOf(s) || r.Aborted:
			delete(t.unsure, s)
		case r.Inconclusive && (s.Index == rollouts.StepHealth || r.IsAt(s)):
			out[OwnerOfStep(s)] = append(out[OwnerOfStep(s)], run)
		}
	}
	return out
}

// StepGoes takes in that a step was released.
func (t *stepTracker) StepGoes(now time.Time, s rollouts.Step, mark v1alpha1.ReleaseMark) []engine.Event {
	if c := t.steps.Of(s); c != nil && c.Held() {
		t.steps.Go(now, c, mark.Time, core.Reason(mark.Reason))
	}
	return t.takeEvents()
}

// EndStep takes in that nobody waits at a step any more. A released step no longer blocks others,
// and is counted as its pods come.
func (t *stepTracker) EndStep(now time.Time, s rollouts.Step) []engine.Event {
	if c := t.steps.Of(s); c != nil {
		t.steps.End(now, c)
	}
	return t.takeEvents()
}
