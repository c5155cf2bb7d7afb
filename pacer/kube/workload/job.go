package workload

import (
	"math"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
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

// PodDeadline returns how much of a Job's activeDeadlineSeconds each of its pods has. It is zero if there is no deadline, or if the
// object is no Job or CronJob. Pods that run one after the other share the deadline: with 600 s, 10 completions and a parallelism
// of 2, each has 120 s.
func PodDeadline(object runtime.Object) time.Duration {
	var spec batchv1.JobSpec
	switch o := object.(type) {
	case *batchv1.Job:
		if o != nil {
			spec = o.Spec
		}
	case *batchv1.CronJob:
		spec = o.Spec.JobTemplate.Spec
	}
	if spec.ActiveDeadlineSeconds == nil {
		return 0
	}
	atOnce := int64(max(1, ptr.Deref(spec.Parallelism, 1)))
	completions := int64(max(1, ptr.Deref(spec.Completions, 1)))
	rounds := (completions + atOnce - 1) / atOnce
	seconds := min(*spec.ActiveDeadlineSeconds/rounds, math.MaxInt32) // the largest deadlines overflow a Duration
	return time.Duration(max(1, seconds)) * time.Second
}

// JobWithin returns a Job that stands for any Job whose pods have this [PodDeadline].
func JobWithin(deadline time.Duration) *batchv1.Job {
	j := &batchv1.Job{}
	if deadline > 0 {
		j.Spec.ActiveDeadlineSeconds = new(int64(deadline.Seconds()))
	}
	return j
}
