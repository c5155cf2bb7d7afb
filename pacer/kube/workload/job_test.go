package workload_test

import (
	"math"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pullpace/pace/pacer/kube/workload"
)

func TestPodDeadline(t *testing.T) {
	t.Parallel()
	job := func(seconds int64, parallelism, completions int32) *batchv1.Job {
		return &batchv1.Job{Spec: batchv1.JobSpec{ActiveDeadlineSeconds: &seconds, Parallelism: &parallelism, Completions: &completions}}
	}
	cronJob := &batchv1.CronJob{}
	cronJob.Spec.JobTemplate.Spec.ActiveDeadlineSeconds = new(int64(40))
	ofPods := &batchv1.Job{}
	ofPods.Spec.Template.Spec.ActiveDeadlineSeconds = new(int64(40))
	for name, tc := range map[string]struct {
		object runtime.Object
		want   time.Duration
	}{
		"no deadline":                         {&batchv1.Job{}, 0},
		"a Job that was not read":             {(*batchv1.Job)(nil), 0},
		"another kind":                        {&appsv1.Deployment{}, 0},
		"a pod's own deadline starts with it": {ofPods, 0},
		"a CronJob":                           {cronJob, 40 * time.Second},
		"all pods at once":                    {job(600, 10, 10), 10 * time.Minute},
		"three rounds":                        {job(600, 4, 10), 200 * time.Second},
		"no parallelism":                      {job(600, 0, 2), 5 * time.Minute},
		"zero is a deadline":                  {job(0, 1, 1), time.Second},
		"the largest deadline":                {job(math.MaxInt64, 1, 1), math.MaxInt32 * time.Second},
	} {
		if got := workload.PodDeadline(tc.object); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
