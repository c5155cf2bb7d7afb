package gate

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// A running pod whose deletion is held has the label of all held objects. Its owner watches it, so whoever removes the label also
// wakes the owner, whose back-off may be up to 1,000 s by then.

// Kept reports whether a running pod is held back from being deleted.
func Kept(p *corev1.Pod) bool {
	return p.Labels[v1alpha1.LabelHeld] != "" && p.Annotations[v1alpha1.AnnotationDeletion] != "" && p.DeletionTimestamp == nil
}

// DeletionOf returns the mark of a pod whose deletion is held or released. It returns false if there is none, or junk.
func DeletionOf(p *corev1.Pod) (v1alpha1.DeletionMark, bool) {
	text := p.Annotations[v1alpha1.AnnotationDeletion]
	if text == "" {
		return v1alpha1.DeletionMark{}, false
	}
	mark, err := v1alpha1.ParseDeletionMark(text)
	return mark, err == nil
}

// Keep marks a running pod whose deletion is held until a time. why is for people, as "Reason: words".
func Keep(p *corev1.Pod, mark v1alpha1.DeletionMark, until time.Time, why string) {
	MarkHeld(p, until)
	delete(p.Labels, v1alpha1.LabelFailing)
	p.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	p.Annotations[v1alpha1.AnnotationHoldReason] = why
}

// KeepByPolicy has the API server itself deny the deletion of a kept pod, so that the hold outlasts a failed call of the webhook.
func KeepByPolicy(p *corev1.Pod) { p.Labels = put(p.Labels, v1alpha1.LabelFailing, "true") }

// KeptByPolicy reports whether the API server does so.
func KeptByPolicy(p *corev1.Pod) bool { return Kept(p) && p.Labels[v1alpha1.LabelFailing] != "" }

// AllowDeletion marks a pod whose deletion passes from now on.
func AllowDeletion(p *corev1.Pod, mark v1alpha1.DeletionMark) {
	unmark(p)
	mark.State = v1alpha1.DeletionReleased
	p.Annotations = put(p.Annotations, v1alpha1.AnnotationDeletion, mark.String())
}

// MarkPulled marks a pod whose node has pulled ahead. The pod is not held.
func MarkPulled(p *corev1.Pod, mark v1alpha1.DeletionMark) {
	unmark(p)
	mark.State = v1alpha1.DeletionPulled
	p.Annotations = put(p.Annotations, v1alpha1.AnnotationDeletion, mark.String())
}

// Unkeep removes all marks of a held or released deletion, and reports whether there were any. The webhook judges the next deletion
// of the pod anew.
func Unkeep(p *corev1.Pod) bool {
	if _, marked := p.Annotations[v1alpha1.AnnotationDeletion]; !marked {
		return false
	}
	unmark(p)
	delete(p.Annotations, v1alpha1.AnnotationDeletion)
	return true
}
