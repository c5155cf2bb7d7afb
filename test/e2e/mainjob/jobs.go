//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// jobs holds a Job until its account is resumed, one until a person releases it, and one until it gets a deadline. A Job that
// already runs is left alone: its namespace is labelled only then.
func jobs(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	if err := startRunningJob(ctx, s); err != nil {
		return err
	}
	if err := errors.Join(labelNamespace(ctx, s, s.Name, v1alpha1.LabelPaceEnabled), s.Pause(ctx)); err != nil {
		return err
	}
	err := errors.Join(makeJob(ctx, s, "timed", 3, 0), makeJob(ctx, s, "urgent", 1, 0), makeJob(ctx, s, "plain", 2, 0))
	if err != nil {
		return err
	}
	if err := awaitHeldJobs(ctx, s); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "pace", "expedite", "job/urgent", "-n", s.Name, "--reason", "cannot wait"); out.Code != 0 {
		return errors.New(out.String())
	}
	if out := s.Kubectl(ctx, "patch", "job/timed", "-n", s.Name, "--type=merge", "-p", `{"spec":{"activeDeadlineSeconds":600}}`); out.Code != 0 {
		return errors.New(out.String())
	}
	if _, err := checkCompletes(ctx, s, "timed", core.Repair); err != nil {
		return err
	}
	if err := s.Resume(ctx); err != nil {
		return err
	}
	_, urgent := checkCompletes(ctx, s, "urgent", core.Override)
	_, plain := checkCompletes(ctx, s, "plain", core.Budget)
	return errors.Join(urgent, plain, checkNeverSuspended(ctx, s), s.CheckNoneRefused())
}

// jobWithDeadline runs a Job that needs most of its deadline while its account is paused, which holds any other pod. The twin is
// the same Job in a namespace without Pace. reason is why the pods are released, or empty if they get no gate.
func jobWithDeadline(deadline, runs time.Duration, reason core.Reason) func(context.Context, *stage.Stage, *suite.Report) error {
	return func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
		twin, err := s.OtherNamespace(ctx, "twin", false)
		if err != nil {
			return err
		}
		if err := errors.Join(s.Pause(ctx), makeJob(ctx, s, "plain", 1, 0)); err != nil {
			return err
		}
		if _, err := s.AwaitPods(ctx, "plain", "the pod of a Job without a deadline to be held", func(pods []corev1.Pod) bool {
			return stage.Count(pods, stage.HeldFor(core.Paused)) == 1
		}); err != nil {
			return err
		}
		slow := func(c *corev1.Container) { c.Args = []string{"-exit-after=" + runs.String()} }
		if err := errors.Join(makeJob(ctx, s, "timed", 2, deadline, slow), makeJob(ctx, twin, "alone", 2, deadline, slow)); err != nil {
			return err
		}
		without, err := checkCompletes(ctx, twin, "alone", "")
		if err != nil {
			return fmt.Errorf("without Pace: %w", err)
		}
		with, err := checkCompletes(ctx, s, "timed", reason)
		if err != nil {
			return err
		}
		r.Note("without Pace", without.Status.CompletionTime.Sub(without.Status.StartTime.Time))
		r.Note("with Pace", with.Status.CompletionTime.Sub(with.Status.StartTime.Time))
		if with.Generation != 1 || len(with.Annotations) > 0 {
			return fmt.Errorf("the Job was changed: generation %d, deadline %d s, annotations %v", with.Generation, *with.Spec.ActiveDeadlineSeconds, with.Annotations)
		}
		return s.Says(ctx, 0, []string{"NOT HELD", "activeDeadlineSeconds"}, "pace", "explain", "job/timed", "-n", s.Name)
	}
}

// makeJob creates a Job with so many pods at once, each on its own node. They end after a second. A
// deadline of zero means none.
func makeJob(ctx context.Context, s *stage.Stage, name string, pods int32, deadline time.Duration, edit ...func(*corev1.Container)) error {
	d, err := s.Deployment(ctx, name, 1)
	if err != nil {
		return err
	}
	j := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: name}}
	j.Spec.Parallelism, j.Spec.Completions, j.Spec.Template = &pods, &pods, d.Spec.Template
	j.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyNever
	container := &j.Spec.Template.Spec.Containers[0]
	container.Args = []string{"-exit-after=1s"}
	for _, e := range edit {
		e(container)
	}
	if deadline > 0 {
		j.Spec.ActiveDeadlineSeconds = new(int64(deadline / time.Second))
	}
	if err := s.Client.Create(ctx, j); err != nil {
		return fmt.Errorf("making job %q: %w", name, err)
	}
	return nil
}

// runningJobName is the Job that runs before Pace looks at its namespace.
const runningJobName = "running"

func startRunningJob(ctx context.Context, s *stage.Stage) error {
	endless := func(c *corev1.Container) { c.Image, c.Args = stage.Unmetered, nil }
	if err := makeJob(ctx, s, runningJobName, 1, anHour, endless); err != nil {
		return err
	}
	_, err := awaitJob(ctx, s, runningJobName, "it to run", func(j *batchv1.Job) bool { return j.Status.Ready != nil && *j.Status.Ready == 1 })
	return err
}

// checkNeverSuspended returns an error if the running Job was ever suspended. The Job controller
// would have noted that in a condition.
func checkNeverSuspended(ctx context.Context, s *stage.Stage) error {
	j, err := awaitJob(ctx, s, runningJobName, "its status", func(*batchv1.Job) bool { return true })
	if err != nil {
		return err
	}
	suspended := j.Spec.Suspend == nil || *j.Spec.Suspend || len(j.Status.Conditions) > 0
	if suspended || j.Status.Active != 1 || j.Labels[v1alpha1.LabelHeld] != "" {
		return fmt.Errorf("a Job that ran was touched: conditions %+v, labels %v, suspend %v, %d active", j.Status.Conditions, j.Labels, j.Spec.Suspend, j.Status.Active)
	}
	return nil
}

// awaitHeldJobs waits until the pods of the Jobs wait and say why.
func awaitHeldJobs(ctx context.Context, s *stage.Stage) error {
	for name, n := range map[string]int{"timed": 3, "plain": 2, "urgent": 1} {
		if _, err := s.AwaitPods(ctx, name, "the pods of the Job to be held", func(pods []corev1.Pod) bool {
			return len(pods) == n && stage.Count(pods, stage.HeldFor(core.Paused)) == n
		}); err != nil {
			return err
		}
	}
	return errors.Join(
		s.Says(ctx, 0, []string{"HELD", string(core.Paused)}, "pace", "explain", "job/timed", "-n", s.Name),
		s.Says(ctx, 0, []string{"HELD", string(core.Paused)}, "pace", "explain", "job/plain", "-n", s.Name),
		s.Says(ctx, 0, []string{"job/timed", string(core.Paused)}, "pace", "status", "-o", "wide"),
	)
}

// checkCompletes waits until a Job ends. It returns an error unless the Job succeeded, and its pods were released for that reason.
func checkCompletes(ctx context.Context, s *stage.Stage, name string, reason core.Reason) (*batchv1.Job, error) {
	j, err := awaitJob(ctx, s, name, "it to end", func(j *batchv1.Job) bool { return completed(j) || hasCondition(j, batchv1.JobFailed) })
	if err != nil {
		return nil, err
	}
	if !completed(j) {
		return nil, fmt.Errorf("job %s failed: %+v", name, j.Status.Conditions)
	}
	pods, err := s.Pods(ctx, name)
	for _, p := range pods {
		mark, _ := v1alpha1.ParseReleaseMark(p.Annotations[v1alpha1.AnnotationRelease]) // zero if the pod had no gate
		if mark.Reason != string(reason) {
			err = errors.Join(err, fmt.Errorf("pod %s was released for %q, want %q", p.Name, mark.Reason, reason))
		}
	}
	return j, err
}

func completed(j *batchv1.Job) bool { return hasCondition(j, batchv1.JobComplete) }

func hasCondition(j *batchv1.Job, condition batchv1.JobConditionType) bool {
	return slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool {
		return c.Type == condition && c.Status == corev1.ConditionTrue
	})
}

// awaitJob polls a Job of the stage until reached accepts it.
func awaitJob(ctx context.Context, s *stage.Stage, name, goal string, reached func(*batchv1.Job) bool) (*batchv1.Job, error) {
	var j batchv1.Job
	err := stage.Poll(ctx, "job "+name+": "+goal, func(ctx context.Context) (bool, string, error) {
		j = batchv1.Job{}
		if err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Name, Name: name}, &j); err != nil {
			return false, "", err
		}
		return reached(&j), fmt.Sprintf("annotations %v, status %+v", j.Annotations, j.Status), nil
	})
	return &j, err
}

// expiresSoon is how long a pod may wait beyond its bound. A turn begins at the bound, and the next
// one at most five seconds later.
const expiresSoon = 10 * time.Second

// barePod creates a pod as a CI runner does, while its account is paused. It starts when its two
// minutes are over.
func barePod(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if err := s.Pause(ctx); err != nil {
		return err
	}
	d, err := s.Deployment(ctx, "build", 1)
	if err != nil {
		return err
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "build", Labels: map[string]string{"app": "build"}}, Spec: d.Spec.Template.Spec}
	if err := s.Client.Create(ctx, pod); err != nil {
		return fmt.Errorf("making a pod: %w", err)
	}
	until := gate.HoldUntil(pod)
	if !gate.Gated(pod) || until.Sub(pod.CreationTimestamp.Time) > v1alpha1.DefaultMaxHoldCI+time.Second {
		return fmt.Errorf("a bare pod has gates %v and is held from %s until %s, want 2 min at most", pod.Spec.SchedulingGates, pod.CreationTimestamp, until)
	}
	pods, err := s.AwaitPods(ctx, "build", "the pod to run", func(pods []corev1.Pod) bool {
		return len(pods) == 1 && pods[0].Status.Phase == corev1.PodRunning
	})
	if err != nil {
		return err
	}
	mark, err := v1alpha1.ParseReleaseMark(pods[0].Annotations[v1alpha1.AnnotationRelease])
	if err == nil && mark.Reason != string(core.HoldExpired) {
		err = fmt.Errorf("the pod was let go for %s, want HoldExpired", mark.Reason)
	}
	if mark.Time.After(until.Add(expiresSoon)) {
		err = errors.Join(err, fmt.Errorf("the pod was let go %s after its bound, want %s at most", mark.Time.Sub(until), expiresSoon))
	}
	r.Note("held", mark.Time.Sub(pod.CreationTimestamp.Time).Round(time.Second))
	return errors.Join(err, s.CheckNoneRefused())
}
