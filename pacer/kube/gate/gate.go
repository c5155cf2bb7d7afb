// Package gate holds objects of others and lets them go again. It has the scheduling gate of pods, the taint of
// nodes, the fields that Pace changes in workloads, and the marks on all of them. The controller, the failsafe and
// the plugin share this code.
//
// It decides nothing, talks to nobody and changes only the object that it is given. It uses no type of the decision
// code: what lets pods go when everything else is broken must not depend on that.
package gate

import (
	"encoding/json"
	"math"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// MarkHeld marks an object as held until a time. By these marks the failsafe finds it and frees it if the controller
// is gone.
func MarkHeld(o metav1.Object, until time.Time) {
	o.SetLabels(put(o.GetLabels(), v1alpha1.LabelHeld, "true"))
	o.SetAnnotations(put(o.GetAnnotations(), v1alpha1.AnnotationHoldUntil, stamp(until)))
}

// HoldUntil returns when the hold of an object must end. Zero: it has no such time, or junk.
func HoldUntil(o metav1.Object) time.Time { return timeMark(o, v1alpha1.AnnotationHoldUntil) }

func timeMark(o metav1.Object, key string) time.Time {
	marked, _ := time.Parse(time.RFC3339, o.GetAnnotations()[key]) // zero with an error
	return marked
}

// unmark takes off all marks of a hold: how it is found, why it is there, and what it changed.
func unmark(o metav1.Object) {
	delete(o.GetLabels(), v1alpha1.LabelHeld)
	delete(o.GetLabels(), v1alpha1.LabelFailing)
	for _, key := range []string{v1alpha1.AnnotationSaved, v1alpha1.AnnotationHoldUntil, v1alpha1.AnnotationHoldReason} {
		delete(o.GetAnnotations(), key)
	}
}

// releaseMark returns what a release wrote on an object. Zero: nothing. If it cannot be read, its time is when the
// object was created.
func releaseMark(o metav1.Object) v1alpha1.ReleaseMark {
	text := o.GetAnnotations()[v1alpha1.AnnotationRelease]
	mark, err := v1alpha1.ParseReleaseMark(text) // zero with an error
	if err != nil && text != "" {
		mark.Time = o.GetCreationTimestamp().Time
	}
	return mark
}

func put(marks map[string]string, key, value string) map[string]string {
	if marks == nil {
		marks = map[string]string{}
	}
	marks[key] = value
	return marks
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// drop removes our items from a list and returns how many there were. Others may share the list, so it is copied.
func drop[T any](list *[]T, isOurs func(T) bool) int {
	before := len(*list)
	*list = slices.DeleteFunc(slices.Clone(*list), isOurs)
	return before - len(*list)
}

// Saved is the value of v1alpha1.AnnotationSaved. It has the fields of a Deployment that Pace changed, as they were
// before.
type Saved struct {
	MaxUnavailable          *intstr.IntOrString `json:"maxUnavailable,omitempty"`
	MaxSurge                *intstr.IntOrString `json:"maxSurge,omitempty"`
	ProgressDeadlineSeconds *int32              `json:"progressDeadlineSeconds,omitempty"`
	Paused                  *bool               `json:"paused,omitempty"`
	Deadline                *int32              `json:"deadline,omitempty"` // the deadline that Pace set; nil: Lifted
	Replaced                *int32              `json:"replaced,omitempty"` // the deadline that Pace set before, until Obey sets Deadline
	Over                    Over                `json:"over,omitempty"`     // which fields Follow puts back
	Begin                   bool                `json:"begin,omitempty"`    // Follow changes the fields

	// These fields are ignored. Stored Jobs may have them, and would fail at once if they got back a deadline that has passed.
	Suspend               *bool     `json:"suspend,omitempty"`
	ActiveDeadlineSeconds *int32    `json:"activeDeadlineSeconds,omitempty"`
	HeldSince             time.Time `json:"heldSince,omitzero"`
}

func (s Saved) String() string { return v1alpha1.Mark(s) }

// SavedOf returns the fields that are saved on an object. It returns false if there are none, or if the API server
// would reject them.
func SavedOf(obj client.Object) (Saved, bool) {
	var saved Saved
	err := json.Unmarshal([]byte(obj.GetAnnotations()[v1alpha1.AnnotationSaved]), &saved)
	if err != nil || !saved.isValid() {
		return Saved{}, false
	}
	return saved, true
}

func (s Saved) isValid() bool {
	areBounds := isBound(s.MaxUnavailable, 100) && isBound(s.MaxSurge, math.MaxInt32)
	arePositive := ptr.Deref(s.ProgressDeadlineSeconds, 1) > 0 && ptr.Deref(s.Deadline, 1) > 0
	return areBounds && arePositive
}
