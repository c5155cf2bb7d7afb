package workload

import (
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
)

func jobAdapter() adapter {
	return adapter{
		kind:  Kind{Name: JobKind, Short: "job", Group: "batch", Object: &batchv1.Job{}, Watched: true, Hold: HeldSingly, Eventful: true},
		adapt: adapting(func(j *batchv1.Job) Workload { return job{j} }),
	}
}

type job struct{ object *batchv1.Job }

func (j job) Template() (*corev1.PodTemplateSpec, int) {
	return &j.object.Spec.Template, int(ptr.Deref(j.object.Spec.Parallelism, 1))
}

// HasDeadline reports whether a Job must end within some time after its start. That time runs while
// its pods are held.
func HasDeadline(j *batchv1.Job) bool { return j.Spec.ActiveDeadlineSeconds != nil }

// JobPods returns how many pods a Job runs at once, at most.
func JobPods(j *batchv1.Job) int {
	wanted := int(ptr.Deref(j.Spec.Parallelism, 1))
	if j.Spec.Completions != nil {
		wanted = min(wanted, int(*j.Spec.Completions-j.Status.Succeeded))
	}
	return max(wanted, 0)
}

// JobEnded reports whether a Job is complete or has failed.
func JobEnded(j *batchv1.Job) bool {
	return slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool {
		return (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == corev1.ConditionTrue
	})
}

// DueJob is a Job that must be changed, since its pods are held or no longer are.
type DueJob struct {
	*batchv1.Job
	// Since is when the first held pod was created. Until is when the last hold ends, as far as is
	// known. Zero: no pod is held.
	Since, Until time.Time
}

// Settle changes a Job to what it must be at now.
func (d DueJob) Settle(next *batchv1.Job, now time.Time) {
	switch {
	case gate.Unsuspend(next): // the Job makes its pods, and each is held by itself
	case d.Since.IsZero():
		gate.EndHolds(next, now)
	default:
		gate.Lengthen(next, d.Since, d.Until)
	}
	if JobEnded(next) {
		delete(next.Annotations, v1alpha1.AnnotationSaved)
	}
}
