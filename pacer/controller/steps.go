package controller

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/argo"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// rolloutSteps answers steps of Argo Rollouts. The pods that a step will make count as waiting, and when all of them
// may start, the answer is to go on. Only the cycle uses it.
type rolloutSteps struct {
	client    client.Client
	events    recorder.EventRecorder
	questions *argo.Questions
	objects   *objects
	engines   *engines
	explainer *status.Explainer
	// patchedAt is when each patch of a Rollout was last tried.
	patchedAt map[rolloutPatch]time.Time
}

// analysisRun returns the changed AnalysisRun. It returns false for other objects, and for runs that belong to no step
// of a Rollout.
func analysisRun(c change) (workload.Run, bool) {
	object, ok := c.object.(*unstructured.Unstructured)
	if !ok || object.GetKind() != workload.NewRun().GetKind() {
		return workload.Run{}, false
	}
	return workload.ReadRun(object)
}

// observe finds out which steps wait, and tells the engine of the pods that they will make. It learns of a step from
// its AnalysisRun, not only from who asks, so a new leader knows at once.
func (s *rolloutSteps) observe(now time.Time, changes []change) {
	tracker := s.objects.tracker
	for _, c := range changes {
		run, isRun := analysisRun(c)
		switch {
		case !isRun:
		case c.gone || run.Completed && !asksAgain(run):
			s.questions.End(run.Step)
		case run.Ours:
			s.questions.Note(run.Step, run.Created)
		}
	}
	for _, runs := range tracker.Paused() {
		for _, run := range runs {
			s.questions.Note(run.Step, run.Created)
		}
	}
	waiting, lost := s.questions.Pending(now)
	for _, step := range append(lost, tracker.QuietSteps(now, intake.QuestionTTL)...) {
		s.engines.observe(now, tracker.EndStep(now, step)...)
	}
	hopeless := map[string]bool{}
	for name, budget := range s.objects.budgets {
		hopeless[name] = budget.Hopeless()
	}
	for _, waiter := range waiting {
		if _, claimed := tracker.ClaimOf(waiter.Step); claimed || waiter.Step.Index == workload.StepHealth {
			continue
		}
		verdict, events := tracker.AskStep(now, waiter.Step, waiter.Since, hopeless)
		s.engines.observe(now, events...)
		switch {
		case verdict.Hold:
		case verdict.Reason == core.Unverified:
			s.questions.Doubt(waiter.Step, argo.Hold(core.Unverified, argo.RetryLeader).Saying("Pace has not yet seen this rollout at this step"))
		default:
			s.questions.Answer(waiter.Step, argo.Allow(verdict.Reason).Saying(wording.Reason(verdict.Reason)))
		}
	}
}

// asksAgain reports whether Argo will repeat a completed run: it ended without a result because we held its step, and
// Argo paused the Rollout.
func asksAgain(run workload.Run) bool {
	return run.Unsure && run.Told(workload.Wait)
}

// answer answers the steps that wait, from a decision.
func (s *rolloutSteps) answer(now time.Time, d engine.Decision) {
	waiting, _ := s.questions.Pending(now)
	if len(waiting) == 0 {
		return
	}
	holds := map[core.GroupID]engine.Hold{} // the largest of each group
	for _, hold := range d.Holds {
		if largest, ok := holds[hold.Group]; !ok || hold.Count > largest.Count {
			holds[hold.Group] = hold
		}
	}
	for _, waiter := range waiting {
		claim, claimed := s.objects.tracker.ClaimOf(waiter.Step)
		hold, held := holds[claim.Group]
		switch {
		case waiter.Step.Index == workload.StepHealth:
			s.questions.Answer(waiter.Step, s.health(waiter.Step, d))
		case claimed && claim.Released:
			s.questions.Answer(waiter.Step, argo.Allow(claim.Reason).Saying(wording.Reason(claim.Reason)))
		case claimed && held:
			s.questions.Answer(waiter.Step, s.holdAnswer(now, waiter.Step, hold, d))
		}
	}
}

// holdAnswer returns the answer for a held step: wait, or abort if an image of it cannot be pulled anyway.
func (s *rolloutSteps) holdAnswer(now time.Time, step workload.Step, hold engine.Hold, d engine.Decision) argo.Answer {
	answer := argo.Answer{Decision: workload.Wait, Reason: hold.Reason, RetryAfterSeconds: argo.RetryDefault, Need: hold.Need, Free: hold.Free, Expected: hold.Expected}
	if left := hold.Expected.From.Sub(now); left > 0 && left < argo.RetryDefault*time.Second {
		answer.RetryAfterSeconds = int(left/time.Second) + 1
	}
	causes, _ := s.explainer.Causes(s.objects.tracker, d, []engine.Hold{hold})
	if hold.Reason == core.Paused {
		causes[0] = s.pausedBy(step, hold)
	}
	answer.Message = prose.Cut(wording.Hold("pod", hold, causes[0]), status.MaxQuote)
	if why, bad := s.whyHopeless(step, d); bad {
		answer.Decision, answer.Reason, answer.Message = workload.Abort, core.ImageFailing, why
	}
	return answer
}

// pausedBy says who paused a step and why. The order is on the PullBudget that the step draws on, or on its Rollout.
func (s *rolloutSteps) pausedBy(step workload.Step, hold engine.Hold) string {
	var annotations map[string]string
	if budget := s.objects.budgetOf(hold.Account); budget != nil {
		annotations = budget.Annotations
	} else if rollout := s.objects.tracker.RolloutOf(workload.OwnerOfStep(step)); rollout != nil {
		annotations = rollout.GetAnnotations()
	}
	if annotations[v1alpha1.AnnotationPaused] == "" {
		return ""
	}
	order := status.OrderOf(annotations[v1alpha1.AnnotationPaused])
	return fmt.Sprintf("%s: %s (%s)", wording.Reason(hold.Reason), order.Reason, order.By)
}

// whyHopeless reports whether the rollout of a step is given up because of its pulls, and what the kubelet says.
func (s *rolloutSteps) whyHopeless(step workload.Step, d engine.Decision) (string, bool) {
	owner := workload.OwnerOfStep(step).String()
	for _, failing := range d.Rollouts {
		if failing.Hopeless && failing.Workload == owner && failing.Revision == step.Hash {
			return s.describe(failing), true
		}
	}
	return "", false
}

func (s *rolloutSteps) describe(failing engine.FailingRollout) string {
	return prose.Cut(status.FailingRollout(s.objects.tracker, failing), argo.MaxSaid)
}

// health answers how the pulls of a revision do: abort if they are hopeless, wait while a registry throttles them, and
// allow otherwise. A mere pause is no reason to wait, because Argo then stops scaling the stable revision too.
func (s *rolloutSteps) health(step workload.Step, d engine.Decision) argo.Answer {
	tracker, owner := s.objects.tracker, workload.OwnerOfStep(step)
	if rollout := tracker.RolloutOf(owner); rollout == nil || rollout.GetUID() != step.UID {
		return argo.Hold(core.Unverified, argo.RetryLeader).Saying("Pace has not yet seen this rollout")
	}
	if why, bad := s.whyHopeless(step, d); bad {
		return argo.Answer{Decision: workload.Abort, Reason: core.ImageFailing}.Saying(why)
	}
	throttled := func(pull tracking.FailingPull) bool { return pull.Class == feedback.Throttled }
	if pull := status.Newest(tracker.FailuresOf(owner, step.Hash), throttled); pull != nil {
		return argo.Hold(core.BreakerOpen, argo.RetryDefault).Saying(fmt.Sprintf("a pull of %s is throttled%s", cmp.Or(string(pull.Image), "an image"), status.Quote(pull)))
	}
	accounts := tracker.AccountsOf(owner, step.Hash)
	for _, account := range d.Accounts {
		breaker := account.Breaker
		pausedByThrottle := breaker.State == feedback.Paused && breaker.Cause.Class == feedback.Throttled
		if pausedByThrottle && slices.Contains(accounts, account.Account) {
			answer := argo.Hold(core.BreakerOpen, argo.RetryDefault).Saying(string(account.Account) + " is paused: " + status.PausedBy(breaker))
			answer.Free = max(0, account.Available[core.ClassRollout])
			return answer
		}
	}
	return argo.Allow(core.Budget)
}

// patchAgain is how long we leave Argo to act on a patch before we send the same one again.
const patchAgain = 15 * time.Second

// rolloutPatch is a patch of the status of a Rollout.
type rolloutPatch struct {
	workload.Owner
	patch string
}

const (
	// resumeRollout clears why a Rollout pauses, and leaves the mark that Argo itself paused it: by that mark Argo knows
	// to run the analysis of the same step again. Moving the step on would skip the gate.
	// Source: needsNewAnalysisRun in rollout/analysis.go of 1.10.1.
	resumeRollout = `{"status":{"pauseConditions":null}}`
	// abortRollout makes Argo go back, whatever its analyses say. Argo does not look at them while it waits for pods
	// that cannot come, as with subset routing of Istio.
	abortRollout = `{"metadata":{"resourceVersion":%q},"status":{"abort":true}}`
)

// resumePaused resumes Rollouts that Argo paused because the analysis of a held step ended without a result. It does
// so once our answer is another one.
func (s *rolloutSteps) resumePaused(ctx context.Context, now time.Time) {
	paused := s.objects.tracker.Paused()
	maps.DeleteFunc(s.patchedAt, func(p rolloutPatch, patchedAt time.Time) bool {
		resumed := p.patch == resumeRollout && paused[p.Owner] == nil
		return resumed || now.Sub(patchedAt) >= patchAgain
	})
	for owner, runs := range paused {
		if s.answerChanged(runs) && s.patch(ctx, now, rolloutPatch{owner, resumeRollout}) {
			s.events.Eventf(s.objects.tracker.RolloutOf(owner), nil, corev1.EventTypeNormal, string(core.Budget), "Resume", "%s", "resumed, because Pace can now answer the analysis step, which Argo Rollouts retries")
		}
	}
}

// answerChanged reports whether we would abort one of the held runs now, or allow all of them.
func (s *rolloutSteps) answerChanged(runs []workload.Run) bool {
	allowed := 0
	for _, run := range runs {
		switch s.questions.Decision(run.Step) {
		case workload.Abort:
			return true
		case workload.Allow:
			allowed++
		}
	}
	return allowed == len(runs)
}

// abortFailing aborts Rollouts whose pulls are hopeless, if a policy says so.
func (s *rolloutSteps) abortFailing(ctx context.Context, now time.Time, d engine.Decision) {
	tracker := s.objects.tracker
	for _, failing := range d.Rollouts {
		owner, ok := workload.ParseOwner(failing.Workload)
		if !ok || !failing.Hopeless || owner.Kind != workload.RolloutKind || !tracker.ToAbort(owner, failing.Revision) {
			continue
		}
		// The patch fails if the Rollout has changed since, so that it never aborts the revision that corrects the image.
		rollout := tracker.RolloutOf(owner)
		if s.patch(ctx, now, rolloutPatch{owner, fmt.Sprintf(abortRollout, rollout.GetResourceVersion())}) {
			s.events.Eventf(rollout, nil, corev1.EventTypeWarning, string(core.ImageFailing), "Abort", "%s", wording.Event("aborted: "+s.describe(failing)))
		}
	}
}

// patch reports whether it patched a Rollout. It does not if it tried the same a moment ago.
func (s *rolloutSteps) patch(ctx context.Context, now time.Time, p rolloutPatch) bool {
	if _, tried := s.patchedAt[p]; tried {
		return false
	}
	s.patchedAt[p] = now
	rollout := workload.NewRollout()
	rollout.SetNamespace(p.Namespace)
	rollout.SetName(p.Name)
	err := s.client.Status().Patch(ctx, rollout, client.RawPatch(types.MergePatchType, []byte(p.patch)), client.FieldOwner(v1alpha1.FieldManager))
	if err != nil && !apierrors.IsConflict(err) {
		log.FromContext(ctx).Error(err, "Rollout not updated; check that the ClusterRole pacer-rollouts-act exists", "rollout", p.String())
	}
	return err == nil
}
