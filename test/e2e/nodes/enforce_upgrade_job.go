//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
)

// jobDeadline is the Job's own deadline.
const jobDeadline = 30 * time.Second

// heldJob is a Job whose pod the released commit holds, and whose deadline it has extended.
type heldJob struct {
	*stage.Stage
	job *batchv1.Job // as it was during the hold
}

// newHeldJob spends a declared limit for an hour, and creates the Job. The registry itself would serve its pod.
func newHeldJob(ctx context.Context, s *stage.Stage) (*heldJob, error) {
	const name = "report"
	spent, err := s.New(ctx, s.Name+"-job", stage.Options{Fixed: true, Limit: machines, Window: time.Hour})
	if err != nil {
		return nil, err
	}
	spent.Host.SetLimit(0, ampleLimit)
	if err := errors.Join(spent.Deploy(ctx, "spender", machines), spent.Await(ctx, "spender")); err != nil {
		return nil, err
	}
	d, err := spent.Deployment(ctx, name, 1)
	if err != nil {
		return nil, err
	}
	own := int64(jobDeadline.Seconds())
	job := &batchv1.Job{ObjectMeta: d.ObjectMeta, Spec: batchv1.JobSpec{ActiveDeadlineSeconds: new(own), Template: d.Spec.Template}}
	job.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyNever
	job.Spec.Template.Spec.Containers[0].Args = []string{"-exit-after=1s"}
	if err := spent.Client.Create(ctx, job); err != nil {
		return nil, err
	}
	_, err = spent.AwaitPods(ctx, name, "the pod of the Job to wait", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.HeldFor(core.WaitingForBudget)) == 1
	})
	if err != nil {
		return nil, err
	}
	h := &heldJob{Stage: spent, job: job}
	h.job, err = h.await(ctx, "an extended deadline", func(j *batchv1.Job) bool {
		return *j.Spec.ActiveDeadlineSeconds > own && j.Status.StartTime != nil
	})
	return h, err
}

// outlastDeadline waits until the Job would fail at once if it got its own deadline back.
func (h *heldJob) outlastDeadline(ctx context.Context) error {
	return stage.Pass(ctx, time.Until(h.job.Status.StartTime.Add(jobDeadline)))
}

// checkSucceeds returns an error unless the Job completes, and still has the extended deadline.
func (h *heldJob) checkSucceeds(ctx context.Context) error {
	ended, err := h.await(ctx, "the Job to end", func(j *batchv1.Job) bool { return len(j.Status.Conditions) > 0 })
	if err != nil {
		return err
	}
	if ended.Status.Succeeded != 1 {
		return fmt.Errorf("the Job did not succeed: %+v", ended.Status.Conditions)
	}
	if got, want := *ended.Spec.ActiveDeadlineSeconds, *h.job.Spec.ActiveDeadlineSeconds; got != want {
		return fmt.Errorf("the Job's deadline is %d s after the upgrade, and was %d s", got, want)
	}
	// CHANGELOG.md finds such Jobs with this filter.
	const extended = `jsonpath={.items[?(@.metadata.annotations.pullpace\.dev/saved)].metadata.name}`
	return h.Kubectl(ctx, "get", "jobs", "--all-namespaces", "-o", extended).Tells(0, h.job.Name)
}

func (h *heldJob) await(ctx context.Context, goal string, reached func(*batchv1.Job) bool) (job *batchv1.Job, err error) {
	err = stage.Poll(ctx, goal, func(ctx context.Context) (bool, string, error) {
		job = new(batchv1.Job)
		if err := h.Client.Get(ctx, client.ObjectKeyFromObject(h.job), job); err != nil {
			return false, "", err
		}
		return reached(job), fmt.Sprintf("a deadline of %d s, and the status %+v", *job.Spec.ActiveDeadlineSeconds, job.Status), nil
	})
	return job, err
}
