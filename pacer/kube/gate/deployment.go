package gate

import (
	"cmp"
	"math"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Lifted is progressDeadlineSeconds while pods are held: 68 years. One second more would mean no deadline, and the
// Deployment would lose the condition Progressing, which shows that a rollout is under way.
const Lifted int32 = math.MaxInt32 - 1

// Defaults of the API server.
const (
	defaultBound          = "25%"
	defaultDeadline int32 = 600
)

// Override changes a Deployment while its pods are held: it keeps old pods until new ones are ready, and gives the
// rollout more time. It saves the user's values on the Deployment. With strategy it changes maxUnavailable and
// maxSurge too. deadline is the new progressDeadlineSeconds; nil: Lifted.
func Override(d *appsv1.Deployment, strategy bool, deadline *int32) {
	var saved Saved
	if r := d.Spec.Strategy.RollingUpdate; strategy && r != nil {
		saved.MaxUnavailable = cmp.Or(r.MaxUnavailable, new(intstr.FromString(defaultBound)))
		saved.MaxSurge = cmp.Or(r.MaxSurge, new(intstr.FromString(defaultBound)))
	}
	if p := d.Spec.ProgressDeadlineSeconds; p != nil && *p < Lifted {
		saved.ProgressDeadlineSeconds, saved.Deadline = p, deadline
	}
	saved.impose(d)
	saved.write(d)
}

// Pause stops a Deployment before its first pod. The pause ends at until at the latest.
func Pause(d *appsv1.Deployment, until time.Time) {
	saved, _ := SavedOf(d)
	saved.Paused = new(false)
	saved.impose(d)
	saved.write(d)
	MarkHeld(d, until)
}

// Paused reports whether Pace keeps the rollout of a Deployment from starting.
func Paused(d *appsv1.Deployment) bool {
	saved, _ := SavedOf(d)
	return saved.Paused != nil && d.Spec.Paused
}

// impose changes the fields whose earlier values are saved.
func (s Saved) impose(d *appsv1.Deployment) {
	if s.Paused != nil {
		d.Spec.Paused = true
	}
	if r := d.Spec.Strategy.RollingUpdate; r != nil {
		if s.MaxUnavailable != nil {
			r.MaxUnavailable = new(intstr.FromInt32(0))
		}
		if s.MaxSurge != nil {
			r.MaxSurge = s.imposedSurge()
		}
	}
	if s.ProgressDeadlineSeconds != nil {
		d.Spec.ProgressDeadlineSeconds = new(s.imposedDeadline())
	}
}

// imposedSurge returns the maxSurge that Pace sets: the user's, but at least one pod.
func (s Saved) imposedSurge() *intstr.IntOrString {
	if IsZero(s.MaxSurge) {
		return new(intstr.FromInt32(1))
	}
	return s.MaxSurge
}

func (s Saved) imposedDeadline() int32 { return ptr.Deref(s.Deadline, Lifted) }

// Strategy reports whether Pace changed maxUnavailable or maxSurge.
func (s Saved) Strategy() bool { return s.MaxUnavailable != nil || s.MaxSurge != nil }

func (s Saved) restore(d *appsv1.Deployment) {
	d.Spec.ProgressDeadlineSeconds = cmp.Or(s.ProgressDeadlineSeconds, d.Spec.ProgressDeadlineSeconds)
	d.Spec.Paused = ptr.Deref(s.Paused, d.Spec.Paused)
	s.restoreStrategy(d)
}

func (s Saved) restoreStrategy(d *appsv1.Deployment) {
	if !s.Strategy() || d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
		return // somebody changed the strategy to Recreate, which has no bounds
	}
	r := cmp.Or(d.Spec.Strategy.RollingUpdate, &appsv1.RollingUpdateDeployment{})
	d.Spec.Strategy.RollingUpdate = r
	r.MaxUnavailable, r.MaxSurge = cmp.Or(s.MaxUnavailable, r.MaxUnavailable), cmp.Or(s.MaxSurge, r.MaxSurge)
}

// takeEdits saves what users wrote while the webhook was away. A field that does not have the value that Pace set is
// a newer wish.
func (s *Saved) takeEdits(d *appsv1.Deployment) {
	if !d.Spec.Paused {
		s.Paused = nil
	}
	if p := d.Spec.ProgressDeadlineSeconds; s.ProgressDeadlineSeconds != nil && p != nil && !s.isImposedDeadline(*p) {
		s.ProgressDeadlineSeconds = p
	}
	r := ptr.Deref(d.Spec.Strategy.RollingUpdate, appsv1.RollingUpdateDeployment{})
	if s.MaxSurge != nil && r.MaxSurge != nil && *r.MaxSurge != *s.imposedSurge() {
		s.MaxSurge = r.MaxSurge
	}
	if s.MaxUnavailable != nil && r.MaxUnavailable != nil && !IsZero(r.MaxUnavailable) {
		s.MaxUnavailable = r.MaxUnavailable
	}
}

// isImposedDeadline reports whether Pace set this progressDeadlineSeconds.
func (s Saved) isImposedDeadline(seconds int32) bool {
	return seconds == Lifted || seconds == s.imposedDeadline() || ptr.Equal(&seconds, s.Replaced)
}

// write saves the fields on a Deployment. If there are none it takes our marks off.
func (s Saved) write(d *appsv1.Deployment) {
	if s == (Saved{}) {
		unmark(d)
		return
	}
	d.Annotations = put(d.Annotations, v1alpha1.AnnotationSaved, s.String())
	d.Labels = put(d.Labels, v1alpha1.LabelHeld, "true")
}

// IsZero reports whether maxSurge or maxUnavailable is set to none: 0 or 0%.
func IsZero(bound *intstr.IntOrString) bool {
	return bound != nil && strings.Trim(bound.String(), "0%") == ""
}

// AsWished is given what somebody writes over a Deployment, and makes it what that person wants. A field with the
// value that Pace set gets the saved value back. Any other value is a new wish. Example: the deadline was 600 and
// Pace set it to Lifted. Who writes Lifted gets 600, who writes 900 gets 900.
//
// old is nil if the Deployment is being created. AsWished returns true if next comes from a manifest that somebody
// saved during a hold. Its fields get the values that are saved in that manifest.
func AsWished(old, next *appsv1.Deployment) (fromHold bool) {
	old = cmp.Or(old, &appsv1.Deployment{})
	if fromHold = isFromHold(old, next); fromHold {
		old = next.DeepCopy()
	}
	unmark(next) // these marks are copies
	saved, ok := SavedOf(old)
	if !ok {
		healDeadline(next)
		return false
	}
	saved.takeEdits(old)
	wanted, imposed := next.Spec.Strategy.RollingUpdate, old.Spec.Strategy.RollingUpdate
	if wanted != nil && imposed != nil {
		wanted.MaxUnavailable = wish(wanted.MaxUnavailable, imposed.MaxUnavailable, saved.MaxUnavailable)
		wanted.MaxSurge = wish(wanted.MaxSurge, imposed.MaxSurge, saved.MaxSurge)
	}
	if saved.Paused != nil && next.Spec.Paused {
		next.Spec.Paused = *saved.Paused
	}
	next.Spec.ProgressDeadlineSeconds = wish(next.Spec.ProgressDeadlineSeconds, old.Spec.ProgressDeadlineSeconds, saved.ProgressDeadlineSeconds)
	return fromHold
}

// isFromHold reports whether next comes from a manifest that was saved during a hold: it brings other marks than old
// has, and the fields that belong to them. `kubectl rollout undo` copies marks too, from a ReplicaSet, but not the
// fields.
func isFromHold(old, next *appsv1.Deployment) bool {
	copied, marked := SavedOf(next)
	if !marked || old.Annotations[v1alpha1.AnnotationSaved] == next.Annotations[v1alpha1.AnnotationSaved] {
		return false
	}
	_, held := SavedOf(old)
	sameFields := apiequality.Semantic.DeepEqual([]any{old.Spec.Strategy, old.Spec.Paused, old.Spec.ProgressDeadlineSeconds},
		[]any{next.Spec.Strategy, next.Spec.Paused, next.Spec.ProgressDeadlineSeconds})
	return !sameFields || !held && ptr.Deref(next.Spec.ProgressDeadlineSeconds, 0) == copied.imposedDeadline()
}

// wish returns what a person wants for a field: the saved value if only Pace's own value was written back, and
// otherwise what was written.
func wish[T any](written, imposed, saved *T) *T {
	if saved != nil && apiequality.Semantic.DeepEqual(written, imposed) {
		return saved
	}
	return written
}

// Possible reports whether the API server would accept a Deployment. Pace does not change the others, so that the API
// server tells their writer what is wrong.
func Possible(d *appsv1.Deployment) bool {
	r := ptr.Deref(d.Spec.Strategy.RollingUpdate, appsv1.RollingUpdateDeployment{})
	if !isBound(r.MaxUnavailable, 100) || !isBound(r.MaxSurge, math.MaxInt32) {
		return false
	}
	if IsZero(r.MaxUnavailable) && IsZero(r.MaxSurge) {
		return false
	}
	deadline := d.Spec.ProgressDeadlineSeconds
	return deadline == nil || *deadline > d.Spec.MinReadySeconds
}

// isBound reports whether a field is unset, a number of pods, or a percentage up to maxPercent.
func isBound(field *intstr.IntOrString, maxPercent int) bool {
	if field == nil {
		return true
	}
	n, err := intstr.GetScaledValueFromIntOrPercent(field, 100, true)
	if err != nil || n < 0 {
		return false
	}
	return field.Type == intstr.Int || n <= maxPercent
}

// Over says which of the changed fields are to be put back.
type Over string

const (
	OverPause    Over = "Pause"
	OverStrategy Over = "Strategy"
	OverAll      Over = "All"
)

// Ask writes on a Deployment which of its changed fields are to be put back, and which deadline it gets until all
// are. Follow does it.
func Ask(d *appsv1.Deployment, over Over, deadline *int32) {
	saved, ok := SavedOf(d)
	if !ok {
		return
	}
	saved.takeEdits(d)
	saved.Over, saved.Deadline = over, deadline
	// Without the webhook, Obey is a second write, which may fail. The deadline that stays must not pass for the user's then.
	saved.Replaced = nil
	if p := d.Spec.ProgressDeadlineSeconds; saved.ProgressDeadlineSeconds != nil && p != nil && !saved.isImposedDeadline(*p) {
		saved.Replaced = p
	}
	saved.write(d)
}

// RequestOverride writes on a Deployment that its new pods have to wait in the middle of a rollout. Follow then does what
// Impose does.
func RequestOverride(d *appsv1.Deployment) { Saved{Begin: true}.write(d) }

// ApplyRequest does what Ask or RequestOverride wrote on a Deployment. It reports whether anything changed.
func ApplyRequest(d *appsv1.Deployment) bool {
	saved, ok := SavedOf(d)
	if !ok {
		return false
	}
	if saved.Begin {
		unmark(d)
		Override(d, true, nil)
		return true
	}
	before := d.DeepCopy()
	switch saved.Over {
	case OverAll:
		saved.restore(d)
		saved = Saved{}
	case OverPause:
		d.Spec.Paused = saved.Paused != nil && *saved.Paused
		saved.Paused = nil
		delete(d.Annotations, v1alpha1.AnnotationHoldUntil)
	case OverStrategy:
		saved.restoreStrategy(d)
		saved.MaxUnavailable, saved.MaxSurge = nil, nil
	}
	saved.Over = ""
	saved.Replaced = nil
	saved.impose(d)
	saved.write(d)
	return !apiequality.Semantic.DeepEqual(before, d)
}

// Heal repairs a Deployment that has our marks but no saved fields that can be read. It takes them from a ReplicaSet,
// which has a copy of the annotation. Without one the Deployment gets the default deadline. Heal returns false if
// there was nothing to repair.
func Heal(d *appsv1.Deployment, sets []*appsv1.ReplicaSet) bool {
	_, marked := d.Annotations[v1alpha1.AnnotationSaved]
	if _, ok := SavedOf(d); ok || !marked && d.Labels[v1alpha1.LabelHeld] == "" {
		return false
	}
	for _, rs := range sets {
		if saved, ok := SavedOf(rs); ok {
			saved.takeEdits(d)
			saved.restore(d)
			break
		}
	}
	healDeadline(d)
	unmark(d)
	return true
}

// healDeadline replaces the deadline Lifted, which only Pace sets. It reports whether it was there.
func healDeadline(d *appsv1.Deployment) bool {
	lifted := ptr.Deref(d.Spec.ProgressDeadlineSeconds, 0) == Lifted
	if lifted {
		d.Spec.ProgressDeadlineSeconds = new(max(defaultDeadline, d.Spec.MinReadySeconds+1))
	}
	return lifted
}
