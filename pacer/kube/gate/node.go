package gate

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

func isOurTaint(t corev1.Taint) bool { return t.Key == v1alpha1.Taint }

func untaint(node *corev1.Node) int { return drop(&node.Spec.Taints, isOurTaint) }

// NodeHeld reports whether a node has our taint. Pace puts it there, or the node registers with it.
func NodeHeld(n *corev1.Node) bool { return slices.ContainsFunc(n.Spec.Taints, isOurTaint) }

// HoldNode puts our taint and marks on a node. It returns false if they are all there.
func HoldNode(n *corev1.Node, until time.Time) bool {
	if NodeHeld(n) && n.Labels[v1alpha1.LabelHeld] != "" && !HoldUntil(n).IsZero() {
		return false
	}
	if !NodeHeld(n) {
		n.Spec.Taints = append(slices.Clone(n.Spec.Taints), corev1.Taint{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule})
	}
	MarkHeld(n, until)
	return true
}

// ReleaseNode takes our taint and marks off a node, if it has them, and marks it as released.
func ReleaseNode(n *corev1.Node, mark v1alpha1.ReleaseMark) {
	untaint(n)
	unmark(n)
	n.Annotations = put(n.Annotations, v1alpha1.AnnotationRelease, mark.String())
}

// NodeReleasedAt returns when we released a node. Zero: we did not.
func NodeReleasedAt(n *corev1.Node) time.Time { return releaseMark(n).Time }

// ForgetNode removes the condition that says whether Pace released a node, and returns how many there were.
func ForgetNode(node *corev1.Node) int {
	return drop(&node.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == v1alpha1.ConditionPullBudgetGranted })
}

// MarkUpgrade notes on a node that all nodes of its pool are replaced that were created until then. New nodes have the
// mark too, so the same upgrade does not begin again once the old ones are gone.
func MarkUpgrade(n *corev1.Node, until time.Time) {
	n.Annotations = put(n.Annotations, v1alpha1.AnnotationUpgrade, stamp(until))
}

// ReplacedUntil returns until when nodes were created that an upgrade replaces. Zero: the pool of this node has none.
func ReplacedUntil(n *corev1.Node) time.Time { return timeMark(n, v1alpha1.AnnotationUpgrade) }

// IsOld reports whether an upgrade replaces the node.
func IsOld(n *corev1.Node) bool {
	until := ReplacedUntil(n)
	return !until.IsZero() && !n.CreationTimestamp.After(until)
}

// Cordon closes a node for new pods. It leaves alone what somebody else has cordoned.
func Cordon(n *corev1.Node) {
	if !n.Spec.Unschedulable {
		n.Spec.Unschedulable = true
		n.Annotations = put(n.Annotations, v1alpha1.AnnotationCordoned, "true")
	}
}

// RequestPreparation asks the controller to pre-pull for the replacements of the pods on a cordoned node.
func RequestPreparation(n *corev1.Node, now time.Time) {
	n.Annotations = put(n.Annotations, v1alpha1.AnnotationPrepare, stamp(now))
}

// PreparationRequestedAt returns the time of that request. Zero: there is none, or the node is not cordoned.
func PreparationRequestedAt(n *corev1.Node) time.Time {
	if !n.Spec.Unschedulable {
		return time.Time{}
	}
	return timeMark(n, v1alpha1.AnnotationPrepare)
}

// KeepNode undoes MarkUpgrade, Cordon and RequestPreparation.
func KeepNode(n *corev1.Node) {
	uncordon(n)
	delete(n.Annotations, v1alpha1.AnnotationUpgrade)
	delete(n.Annotations, v1alpha1.AnnotationCordoned)
	delete(n.Annotations, v1alpha1.AnnotationPrepare)
}

// uncordon opens a node again that Cordon closed. It returns false if there was nothing to do.
func uncordon(n *corev1.Node) bool {
	_, ours := n.Annotations[v1alpha1.AnnotationCordoned]
	closed := ours && n.Spec.Unschedulable
	if closed {
		n.Spec.Unschedulable = false
	}
	return closed
}
