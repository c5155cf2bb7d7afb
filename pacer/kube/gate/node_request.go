package gate

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// nodeRequestMessage tells our mark from the scheduler's verdict. The scheduler overwrites the condition at its first attempt, so
// whoever removes the gate need not remove the mark.
const nodeRequestMessage = "No node has room. Pace keeps the scheduling gate until the autoscaler has added one"

// RequestsNode reports whether we have marked a pod as unschedulable, and the scheduler has not looked at it since.
func RequestsNode(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Reason == corev1.PodReasonUnschedulable && c.Message == nodeRequestMessage
	})
}

// RequestNode marks a gated pod as unschedulable, so that autoscalers add a node for it, or takes that mark off.
func RequestNode(p *corev1.Pod, requests bool, now time.Time) {
	next := corev1.PodCondition{
		Type:               corev1.PodScheduled,
		Status:             corev1.ConditionFalse,
		Reason:             corev1.PodReasonSchedulingGated,
		Message:            "The pod has a scheduling gate",
		LastTransitionTime: metav1.NewTime(now), // cluster-autoscaler wakes early only for a recent one
	}
	if requests {
		next.Reason = corev1.PodReasonUnschedulable
		next.Message = nodeRequestMessage
	}
	drop(&p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodScheduled })
	p.Status.Conditions = append(p.Status.Conditions, next)
}
