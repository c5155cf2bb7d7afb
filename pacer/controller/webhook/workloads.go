package webhook

import (
	"cmp"
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// deployment makes a Deployment keep its old pods while new ones may wait. It does so in the write that changes the
// template, and in all later writes, until the controller puts the fields back. A dry run gets the same answer, so
// that tools which compare the two see no difference.
func (w *Webhook) deployment(ctx context.Context, req admission.Request) admission.Response {
	old, next := read[appsv1.Deployment](ctx, w, req)
	if next == nil {
		return admission.Allowed("")
	}
	before := next.DeepCopy()
	var warnings []string
	if w.own(req) {
		// The controller only asks, and the webhook changes the fields. So they still belong to whoever wrote them.
		gate.ApplyRequest(next)
	} else {
		warnings = w.guard(ctx, old, next)
	}
	return patched(ctx, "", before, next).WithWarnings(warnings...)
}

// guard changes next, which a person writes over old, and returns warnings for that person.
func (w *Webhook) guard(ctx context.Context, old, next *appsv1.Deployment) (warnings []string) {
	var saved gate.Saved
	impose := false
	if old != nil {
		saved, impose = gate.SavedOf(old)
		if text, marked := old.Annotations[v1alpha1.AnnotationSaved]; marked && !impose {
			// These saved fields cannot be read. The controller repairs the Deployment and says so.
			metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationSaved, text)
			return nil
		}
	}
	pausedUntil := pauseEnd(old, next)
	if gate.AsWished(old, next) {
		warnings = append(warnings, fmt.Sprintf("pace: This manifest of deploy/%s was saved while its pods were held. Pace restored its original strategy and deadline. Remove the annotation %s from the file.", next.Name, v1alpha1.AnnotationSaved))
	}
	strategy, deadline := saved.Strategy(), saved.Deadline
	if old == nil || !workload.SameTemplate(old, &next.Spec.Template) {
		verdict := w.judgeRollout(ctx, next)
		if verdict.Reason == core.Recreate && !w.pullsFirst(ctx, next) {
			warnings = append(warnings, fmt.Sprintf("pace: deploy/%s has strategy Recreate, which deletes all pods first. Pace therefore never holds the new pods, and the registry may throttle their pulls.", next.Name))
		}
		if verdict.Hold && w.ControllerRuns() && w.keepsOldPods(ctx, next, verdict) {
			impose, strategy, deadline = true, true, nil
			if verdict.Pause && old != nil && !next.Spec.Paused {
				strategy, pausedUntil = false, cmp.Or(pausedUntil, w.Clock.Now().Add(verdict.MaxHold))
			}
		}
	}
	if impose && !w.suspensions.has(next.Namespace) && next.Spec.Strategy.Type == appsv1.RollingUpdateDeploymentStrategyType && gate.Possible(next) {
		gate.Override(next, strategy, deadline)
		if !pausedUntil.IsZero() {
			gate.Pause(next, pausedUntil)
		}
	}
	return warnings
}

// judgeRollout decides whether the new pods of a Deployment would wait.
func (w *Webhook) judgeRollout(ctx context.Context, d *appsv1.Deployment) ruleset.Verdict {
	rules, ns := w.rules.Load(), w.namespace(ctx, d.Namespace)
	if rules == nil || ns == nil {
		return ruleset.Verdict{Reason: core.NotOptedIn}
	}
	c := ruleset.DeploymentCase(d, ns)
	verdict := rules.Judge(c)
	if w.LastCycle != nil && rules.MayPass(c, verdict) && w.passes.allows(c.PodsToStart(), rules.Needs(&c.Pod.Spec, ns.Labels)) {
		return ruleset.Verdict{Reason: core.Budget}
	}
	return verdict
}

// pauseEnd returns until when Pace pauses a Deployment. Zero: it does not, or next ends the pause: a person sets
// paused to false and changes nothing else.
func pauseEnd(old, next *appsv1.Deployment) time.Time {
	if old == nil || !old.Spec.Paused {
		return time.Time{}
	}
	resumed := old.DeepCopy()
	resumed.Spec.Paused = false
	if saved, ok := gate.SavedOf(old); !ok || saved.Paused == nil || apiequality.Semantic.DeepEqual(resumed.Spec, next.Spec) {
		return time.Time{}
	}
	return gate.HoldUntil(old)
}

// keepsOldPods reports whether the rollout to a new template must keep its old pods. A rollback is never paused, even if its images
// are gone: it would lose its place at the head of the queue.
func (w *Webhook) keepsOldPods(ctx context.Context, d *appsv1.Deployment, verdict ruleset.Verdict) bool {
	var sets appsv1.ReplicaSetList
	if d.UID == "" || !tryList(ctx, w.Client, &sets, client.InNamespace(d.Namespace), client.UnsafeDisableDeepCopy) {
		return true
	}
	return tracking.KeepsOldPods(d, sets.Items, func() bool { return !verdict.Pause && w.fleet.ImagesGone(&d.Spec.Template.Spec) })
}
