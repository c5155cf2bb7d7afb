package prepull

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// The reasons of the condition Ready of a PrePull.
const (
	reasonDone       = "AllNodesHaveThem"
	reasonPulling    = "Pulling"
	reasonFailing    = "PullsFail"
	reasonRefused    = "PodsRefused"
	reasonInvalid    = "Invalid"
	reasonNoWorkload = "NoWorkload"
	reasonNoNode     = "NoNode"
)

// outcome is how far a PrePull is after a look.
type outcome struct {
	v1alpha1.PrePullStatus
	// held says that pods wait for a limit. Without it they wait only because the engine has not seen them yet.
	held bool
	// refused is the first error that kept us from creating or deleting a pod.
	refused error
	// registry is the one whose limit the pods wait for.
	registry string
	// reason and message say why nothing could begin. They are empty if it did.
	reason, message string
}

func (o *outcome) finished() bool { return o.Nodes > 0 && o.Ready == o.Nodes }

func (o *outcome) noteRefusal(err error) { o.refused = cmp.Or(o.refused, err) }

const (
	// maxFailures is how many failures a status lists.
	maxFailures = 5
	// maxText is how many bytes a status says about one thing.
	maxText = 400
)

// count counts a node by how far the pod is that brings its images.
func (o *outcome) count(pod *corev1.Pod) {
	switch stageOf(pod) {
	case waiting:
		o.Waiting++
		o.held = o.held || slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == v1alpha1.ConditionHeld && c.Status == corev1.ConditionTrue
		})
	case pulling:
		o.Pulling++
	case arrived:
		o.Ready++
	case failing:
		o.Failing++
		if len(o.Failures) < maxFailures {
			pull := inspect.Failing(pod)[0]
			o.Failures = append(o.Failures, v1alpha1.PrePullFailure{Node: pod.Spec.NodeName, Image: string(pull.Image), Class: string(pull.Class), Message: prose.Cut(pull.Message, maxText)})
		}
	}
}

// condition tells people how far it is, why, until when, and what to do.
func (o *outcome) condition(now time.Time) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: o.reason, Message: prose.Cut(o.message, maxText)}
	if o.reason == reasonDone {
		c.Status = metav1.ConditionTrue
	}
	if o.reason != "" {
		return c
	}
	text := fmt.Sprintf("%d of %d %s the images.", o.Ready, o.Nodes, prose.ByCount(o.Nodes, "node has", "nodes have"))
	switch {
	case o.finished():
		c.Status, c.Reason = metav1.ConditionTrue, reasonDone
	case o.Failing > 0:
		c.Reason = reasonFailing
		failure := o.Failures[0]
		image := core.Image(failure.Image)
		fault := feedback.Evidence{Failure: feedback.Failure{Class: feedback.Class(failure.Class)}, Image: image, Host: image.Host()}.Judge()
		text += fmt.Sprintf(" %d cannot pull %s: %s. What to do: %s.", o.Failing, image, fault.Cause, fault.Remedy)
	case o.refused != nil:
		c.Reason = reasonRefused
		text += " The pre-pull pods cannot be created: " + o.refused.Error()
	case o.held && o.Pulling == 0:
		c.Reason = v1alpha1.ReasonWaiting
		at := ""
		if o.registry != "" {
			at = " at " + wording.Registry(o.registry)
		}
		text += fmt.Sprintf(" %d %s for spare quota%s.", o.Waiting, prose.ByCount(o.Waiting, "waits", "wait"), at)
	default:
		c.Reason = reasonPulling
	}
	if o.Expected != nil && !o.finished() {
		text += " The last node should have them " + wording.When(now, quota.Range{From: o.Expected.From.Time, To: o.Expected.To.Time}, nil) + "."
	}
	if o.LeftOut > 0 {
		text += fmt.Sprintf(" Skipped: %s not ready, full or low on disk space.", prose.Plural(o.LeftOut, "node"))
	}
	c.Message = prose.Cut(text, maxText)
	return c
}

// writeStatus writes the status of a PrePull if it changed. If the Reason changed too, people get an Event.
func (p *Puller) writeStatus(ctx context.Context, prePull *v1alpha1.PrePull, o *outcome) error {
	now := metav1.NewTime(p.Clock.Now())
	next := prePull.DeepCopy()
	status := &next.Status
	o.Conditions, o.FinishedAt, o.ObservedGeneration = status.Conditions, status.FinishedAt, prePull.Generation
	*status = o.PrePullStatus
	switch {
	case !o.finished():
		status.FinishedAt = nil
	case status.FinishedAt == nil:
		status.FinishedAt = &now
	}
	condition := o.condition(now.Time)
	condition.ObservedGeneration, condition.LastTransitionTime = prePull.Generation, now
	before := meta.FindStatusCondition(prePull.Status.Conditions, condition.Type)
	meta.SetStatusCondition(&status.Conditions, condition)
	if equality.Semantic.DeepEqual(status, &prePull.Status) {
		return nil
	}
	if err := p.Client.Status().Patch(ctx, next, client.MergeFrom(prePull), client.FieldOwner(v1alpha1.FieldManager)); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("writing its status: %w", err))
	}
	told := before != nil && before.Reason == condition.Reason
	if told || condition.Reason == reasonPulling {
		return nil
	}
	eventType := corev1.EventTypeNormal
	if condition.Reason != reasonDone && condition.Reason != v1alpha1.ReasonWaiting {
		eventType = corev1.EventTypeWarning
	}
	p.Events.Eventf(prePull, nil, eventType, condition.Reason, "PrePull", "%s", strings.TrimSpace(condition.Message))
	return nil
}
