package gate

import (
	"math"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Suspend holds a whole Job, unless its owner suspended it. The controller holds pods of Jobs instead, as some tools
// take a resumed Job for complete. It resumes Jobs that it finds suspended like this.
func Suspend(j *batchv1.Job, now time.Time, maxHold time.Duration) {
	if ptr.Deref(j.Spec.Suspend, false) {
		return
	}
	j.Spec.Suspend = new(true)
	MarkHeld(j, now.Add(maxHold))
	j.Annotations[v1alpha1.AnnotationSaved] = Saved{Suspend: new(false)}.String()
	j.Annotations[v1alpha1.AnnotationSeen] = stamp(now)
}

// Suspended reports whether a Job is suspended, and by us.
func Suspended(j *batchv1.Job) bool { return hasOurSuspend(j) && ptr.Deref(j.Spec.Suspend, false) }

// Resumed reports whether we suspended a Job and somebody else resumed it: only our marks are left.
func Resumed(j *batchv1.Job) bool { return hasOurSuspend(j) && !ptr.Deref(j.Spec.Suspend, false) }

func hasOurSuspend(j *batchv1.Job) bool {
	saved, ok := SavedOf(j)
	return ok && saved.Suspend != nil && !*saved.Suspend
}

// Resume does the same as Unsuspend, and marks the Job as released.
func Resume(j *batchv1.Job, mark v1alpha1.ReleaseMark) bool {
	if !Unsuspend(j) {
		return false
	}
	j.Annotations = put(j.Annotations, v1alpha1.AnnotationRelease, mark.String())
	return true
}

// Unsuspend lets a Job that we suspended make its pods, and takes our marks off. It returns false if we did not
// suspend it.
func Unsuspend(j *batchv1.Job) bool {
	if !hasOurSuspend(j) {
		return false
	}
	Restore(j)
	unmark(j)
	return true
}

// JobReleasedAt returns when we resumed a Job. Zero: we did not.
func JobReleasedAt(j *batchv1.Job) time.Time {
	if Suspended(j) {
		return time.Time{}
	}
	return releaseMark(j).Time
}

// The deadline of a Job runs while its pods are held. So Pace lengthens it, and in the end adds only the time that
// they were held. Example: a Job may run for 60 s. Its pods may be held for an hour, so its deadline becomes 4,260 s:
// 60, the hour and 10 minutes. They start after 20 minutes: 1,260 s.

// Outlasts reports whether a Job still has all of its own time after a hold from since to until.
func Outlasts(j *batchv1.Job, since, until time.Time) bool {
	saved, limited := deadlineOf(j, since)
	return !limited || *j.Spec.ActiveDeadlineSeconds >= int64(saved.extendedDeadline(until))
}

// Lengthen makes the deadline of a Job outlast such a hold by 10 minutes. Pods that it makes in that time need no
// further write. Lengthen saves the owner's deadline on the Job.
func Lengthen(j *batchv1.Job, since, until time.Time) {
	if saved, limited := deadlineOf(j, since); limited {
		saved.setDeadline(j, saved.extendedDeadline(until.Add(10*time.Minute)))
	}
}

// EndHolds sets the deadline of a Job when none of its pods is held any more: the owner's deadline and the time that
// pods were held. It keeps the owner's deadline saved on the Job.
func EndHolds(j *batchv1.Job, now time.Time) {
	saved, limited := deadlineOf(j, now)
	if !limited {
		delete(j.Annotations, v1alpha1.AnnotationSaved)
		return
	}
	deadline := saved.extendedDeadline(now)
	saved.HeldSince = time.Time{}
	saved.setDeadline(j, deadline)
}

// AnewJob gives a new Job the fields that its owner wants, if its manifest was saved during a hold of another Job.
func AnewJob(j *batchv1.Job) {
	saved, _ := SavedOf(j)
	if saved.isOurDeadline(j.Spec.ActiveDeadlineSeconds) {
		j.Spec.ActiveDeadlineSeconds = new(int64(*saved.ActiveDeadlineSeconds))
	}
	Restore(j)
	unmark(j)
}

// KeepTime adds the time that pods were held to a deadline that somebody writes. Tools write the same manifest again
// and again.
func KeepTime(old, next *batchv1.Job) {
	saved, _ := SavedOf(old)
	wish := next.Spec.ActiveDeadlineSeconds
	if !saved.hasDeadline() || !isLimited(wish) || saved.isOurDeadline(wish) {
		return
	}
	held := int64(saved.addedSeconds())
	saved.ActiveDeadlineSeconds = new(int32(*wish))
	saved.setDeadline(next, int32(min(*wish+held, int64(Lifted))))
}

// deadlineOf returns the owner's deadline of a Job, and since when its pods are held. That is since, unless an
// earlier time is saved on the Job. A deadline that Pace did not set is a newer wish. It returns false if no hold can
// exceed the deadline, or if there is none.
//
// Earlier holds count as if they had come just before. Example: the Job may run for 60 s, and was held for 20 s, so
// its deadline is 80 s. A hold from 12:00:00 then counts from 11:59:40.
func deadlineOf(j *batchv1.Job, since time.Time) (saved Saved, limited bool) {
	deadline := j.Spec.ActiveDeadlineSeconds
	if !isLimited(deadline) {
		return Saved{}, false
	}
	saved, _ = SavedOf(j)
	ours := saved.isOurDeadline(deadline)
	switch {
	case saved.HeldSince.IsZero():
		if saved.HeldSince = since.UTC(); ours {
			saved.HeldSince = saved.HeldSince.Add(-time.Duration(saved.addedSeconds()) * time.Second)
		}
	case saved.HeldSince.Before(j.CreationTimestamp.Add(-time.Minute)): // it is another Job's, from a saved manifest
		saved.HeldSince = since.UTC()
	}
	if !ours {
		saved.ActiveDeadlineSeconds = new(int32(*deadline))
	}
	return saved, true
}

// isLimited reports whether holds could use up a Job's deadline.
func isLimited(deadline *int64) bool { return deadline != nil && *deadline < int64(Lifted) }

// hasDeadline reports whether Pace changed a Job's deadline.
func (s Saved) hasDeadline() bool { return s.ActiveDeadlineSeconds != nil && s.Deadline != nil }

// isOurDeadline reports whether Pace set this deadline.
func (s Saved) isOurDeadline(deadline *int64) bool {
	return s.hasDeadline() && deadline != nil && *deadline == int64(*s.Deadline)
}

// addedSeconds returns by how much Pace lengthened a Job's deadline.
func (s Saved) addedSeconds() int32 { return *s.Deadline - *s.ActiveDeadlineSeconds }

// extendedDeadline returns the owner's deadline of a Job plus the time that its pods were held until end.
func (s Saved) extendedDeadline(end time.Time) int32 {
	held := max(0, math.Ceil(end.Sub(s.HeldSince).Seconds()))
	return int32(min(float64(*s.ActiveDeadlineSeconds)+held, float64(Lifted)))
}

func (s Saved) setDeadline(j *batchv1.Job, seconds int32) {
	s.Deadline = &seconds
	j.Spec.ActiveDeadlineSeconds = new(int64(seconds))
	j.Annotations = put(j.Annotations, v1alpha1.AnnotationSaved, s.String())
}
