package gate

import (
	"maps"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Taken counts what was taken off an object.
type Taken struct {
	// Gates and Taints held it. Restored counts objects whose fields were put back. Marks are annotations, labels and
	// conditions.
	Gates, Taints, Restored, Marks int
}

// Total returns how much was taken off in all.
func (t Taken) Total() int { return t.Gates + t.Taints + t.Restored + t.Marks }

// Clean removes every trace of Pace from an object, and puts back the fields that it changed.
func Clean(obj client.Object) Taken {
	var took Taken
	switch o := obj.(type) {
	case *corev1.Pod:
		took.Gates, took.Marks = ungate(o), Forget(o)
	case *corev1.Node:
		took.Taints, took.Marks = untaint(o), ForgetNode(o)
		if uncordon(o) {
			took.Restored++
		}
	case *appsv1.Deployment:
		if Restore(o) || healDeadline(o) {
			took.Restored++
		}
	}
	took.Marks += strip(obj.GetAnnotations()) + strip(obj.GetLabels())
	return took
}

func strip(marks map[string]string) int {
	before := len(marks)
	maps.DeleteFunc(marks, func(key, _ string) bool { return strings.HasPrefix(key, v1alpha1.Group+"/") })
	return before - len(marks)
}

// Blocks reports whether Pace keeps an object from starting or from being replaced: a gated or kept pod, a tainted node or a
// paused Deployment. A Deployment that only has Pace's strategy is not blocked.
func Blocks(obj client.Object) bool {
	switch o := obj.(type) {
	case *corev1.Pod:
		return Gated(o) || Kept(o)
	case *corev1.Node:
		return NodeHeld(o)
	case *appsv1.Deployment:
		return Paused(o)
	}
	return false
}

// Name returns the name of an object that Pace can hold, as kubectl takes it: "pod/web".
func Name(obj client.Object) string {
	switch obj.(type) {
	case *corev1.Node:
		return "node/" + obj.GetName()
	case *appsv1.Deployment:
		return "deploy/" + obj.GetName()
	}
	return "pod/" + obj.GetName()
}

// Lift ends the hold of an object: it takes off the gate or the taint, puts changed fields back, and marks the object
// as released. It returns false if there was no hold. An annotation with saved fields that cannot be read stays, for
// a person to read.
func Lift(obj client.Object, mark v1alpha1.ReleaseMark) bool {
	_, lifted := obj.GetLabels()[v1alpha1.LabelHeld]
	switch o := obj.(type) {
	case *corev1.Pod:
		lifted = Release(o, ReleaseOptions{Mark: mark}) || Unkeep(o) || lifted
	case *corev1.Node:
		if NodeHeld(o) {
			ReleaseNode(o, mark)
			lifted = true
		}
	case *appsv1.Deployment:
		if Restore(o) {
			unmark(o)
			o.Annotations = put(o.Annotations, v1alpha1.AnnotationRelease, mark.String())
			lifted = true
		}
	}
	delete(obj.GetLabels(), v1alpha1.LabelHeld)
	return lifted
}

// Restore puts the saved fields of a Deployment back, and leaves the annotation. It returns false if there was nothing
// to put back.
func Restore(d *appsv1.Deployment) bool {
	saved, ok := SavedOf(d) // zero if there are none
	saved.restore(d)
	return ok
}
