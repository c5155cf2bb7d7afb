package gate

import (
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

func isOurGate(g corev1.PodSchedulingGate) bool { return g.Name == v1alpha1.Gate }

func ungate(pod *corev1.Pod) int { return drop(&pod.Spec.SchedulingGates, isOurGate) }

func Gated(p *corev1.Pod) bool { return slices.ContainsFunc(p.Spec.SchedulingGates, isOurGate) }

// ForeignGate reports whether the pod has a gate that is not ours.
func ForeignGate(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Spec.SchedulingGates, func(g corev1.PodSchedulingGate) bool { return !isOurGate(g) })
}

// Hold puts our gate and marks on a pod that is being created.
func Hold(p *corev1.Pod, now time.Time, maxHold time.Duration) {
	if !Gated(p) {
		p.Spec.SchedulingGates = append(p.Spec.SchedulingGates, corev1.PodSchedulingGate{Name: v1alpha1.Gate})
	}
	MarkHeld(p, now.Add(maxHold))
	p.Annotations[v1alpha1.AnnotationSeen] = stamp(now)
}

// Pass marks a pod that is being created as released. It never has our gate.
func Pass(p *corev1.Pod, now time.Time, reason string) {
	p.Annotations = put(p.Annotations, v1alpha1.AnnotationRelease, v1alpha1.ReleaseMark{Time: now, Reason: reason}.String())
}

// StripMarks removes from a new pod what Pace wrote on another one. People save the manifest of a running pod, or make a
// template of it, and copy our marks with it. What people write on pods stays.
func StripMarks(p *corev1.Pod) {
	p.Spec.Affinity = Affinity(p)
	ungate(p)
	unmark(p)
	delete(p.Annotations, v1alpha1.AnnotationRelease)
	delete(p.Annotations, v1alpha1.AnnotationWave)
	delete(p.Annotations, v1alpha1.AnnotationDeletion)
}

// Placed reports whether a release chose nodes for a pod.
func Placed(p *corev1.Pod) bool { return releaseMark(p).Placed() }

// Packed reports whether a release may have put a pod closer to its siblings than the scheduler would.
func Packed(p *corev1.Pod) bool {
	mark := releaseMark(p)
	return mark.Placed() && !mark.Unpacked
}

// ReleaseOptions is what a release writes on a pod.
type ReleaseOptions struct {
	Mark v1alpha1.ReleaseMark
	// Hostnames are labels of the nodes that the pod prefers, the best first.
	Hostnames []string
	// Node is the name of the first one, and First gives it more weight.
	Node  string
	First bool
	// Nominate says that a preference is too weak to bring the pod there. The caller then calls the function of that name.
	Nominate bool
	// Excluded are labels of the nodes that the pod avoids. Hostnames do not count then.
	Excluded []string
	// Wave is the name of the pod's wave, or empty.
	Wave string
	// DeletionCost is for the annotation pod-deletion-cost. Zero is its default, and is not written.
	DeletionCost int
}

// Release takes our gate off a pod, marks it as released and adds its nodes to the node affinity. It returns false if
// the pod does not have our gate.
func Release(p *corev1.Pod, l ReleaseOptions) bool {
	if ungate(p) == 0 {
		return false
	}
	delete(p.Labels, v1alpha1.LabelHeld)
	delete(p.Annotations, v1alpha1.AnnotationHoldReason)
	l.Mark.Preferred = place(p, l)
	p.Annotations = put(p.Annotations, v1alpha1.AnnotationRelease, l.Mark.String())
	if _, hasCost := p.Annotations[corev1.PodDeletionCost]; l.DeletionCost != 0 && !hasCost {
		p.Annotations[corev1.PodDeletionCost] = strconv.Itoa(l.DeletionCost)
	}
	if l.Wave != "" {
		p.Annotations[v1alpha1.AnnotationWave] = l.Wave
	}
	return true
}

// ReleasedAt returns when we released a pod. Zero: we did not.
func ReleasedAt(p *corev1.Pod) time.Time {
	if Gated(p) {
		return time.Time{}
	}
	return releaseMark(p).Time
}

// Forget removes the conditions that explain a hold or a pause, and returns how many there were.
func Forget(pod *corev1.Pod) int {
	return drop(&pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == v1alpha1.ConditionHeld || c.Type == v1alpha1.ConditionRolloutPaused
	})
}
