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
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// jobDeadline is shorter than the Job "timed" is held.
const jobDeadline = 40 * time.Second

// jobs holds a Job with a deadline, which must not lose any of its time, one without a deadline,
// and one that a person releases. A Job that already runs is left alone: its namespace is labelled
// only then.
func jobs(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if err := startRunningJob(ctx, s); err != nil {
		return err
	}
	if err := errors.Join(labelNamespace(ctx, s, s.Name, v1alpha1.LabelPaceEnabled), s.Pause(ctx)); err != nil {
		return err
	}
	err := errors.Join(makeJob(ctx, s, "timed", 3, jobDeadline), makeJob(ctx, s, "urgent", 1, jobDeadline), makeJob(ctx, s, "plain", 2, 0))
	if err != nil {
		return err
	}
	if err := awaitHeldJobs(ctx, s); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "pace", "release", "job/urgent", "-n", s.Name, "--reason", "cannot wait"); out.Code != 0 {
		return errors.New(out.String())
	}
	if err := outlastDeadline(ctx, s); err != nil {
		return err
	}
	if err := s.Resume(ctx); err != nil {
		return err
	}
	for _, name := range []string{"urgent", "timed", "plain"} {
		if _, err = awaitJob(ctx, s, name, "it to complete, with no mark of ours", completed); err != nil {
			return err
		}
	}
	held, err := checkDeadlineKept(ctx, s, "timed", core.Budget)
	r.Note("held", held)
	_, urgent := checkDeadlineKept(ctx, s, "urgent", core.Override)
	return errors.Join(err, urgent, checkNeverSuspended(ctx, s), s.CheckNoneRefused(), s.CheckCharged(6))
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

// outlastDeadline waits until the Job "timed" has been held for longer than its deadline. It
// returns an error if the Job ended or a pod started. Meanwhile it writes the old deadline again,
// as tools do that compare the cluster with Git.
func outlastDeadline(ctx context.Context, s *stage.Stage) error {
	again := fmt.Sprintf(`{"spec":{"activeDeadlineSeconds":%d}}`, int(jobDeadline.Seconds()))
	timed, err := awaitJob(ctx, s, "timed", "a hold longer than its deadline", func(j *batchv1.Job) bool {
		return time.Since(j.CreationTimestamp.Time) > jobDeadline+2*time.Second
	})
	if err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "patch", "job", "timed", "-n", s.Name, "--type=merge", "-p", again); out.Code != 0 {
		return errors.New(out.String())
	}
	pods, err := s.Pods(ctx, "timed")
	if err == nil && (stage.Count(pods, stage.Held) != 3 || len(timed.Status.Conditions) > 0) {
		err = fmt.Errorf("a Job of three held pods has %d, and conditions %+v", stage.Count(pods, stage.Held), timed.Status.Conditions)
	}
	return err
}

// checkDeadlineKept returns how long the pods of a completed Job waited. It returns an error unless
// they started for that reason, the deadline was extended by that time, and the Job was never
// suspended, which the Job controller would have noted.
func checkDeadlineKept(ctx context.Context, s *stage.Stage, name string, reason core.Reason) (time.Duration, error) {
	j, err := awaitJob(ctx, s, name, "its status", completed)
	if err != nil {
		return 0, err
	}
	pods, err := s.Pods(ctx, name)
	if err != nil {
		return 0, err
	}
	var errs []error
	var firstCreated, lastReleased time.Time
	for _, p := range pods {
		if created := p.CreationTimestamp.Time; firstCreated.IsZero() || created.Before(firstCreated) {
			firstCreated = created
		}
		mark, err := v1alpha1.ParseReleaseMark(p.Annotations[v1alpha1.AnnotationRelease])
		if err != nil || mark.Reason != string(reason) {
			errs = append(errs, fmt.Errorf("pod %s was let go for %q, %v; want %s", p.Name, mark.Reason, err, reason))
		}
		if mark.Time.After(lastReleased) {
			lastReleased = mark.Time
		}
	}
	held := lastReleased.Sub(firstCreated)
	// The wait ends when the controller sees the last pod start, and before the Job ends.
	shortest, longest := jobDeadline+held.Truncate(time.Second), jobDeadline+j.Status.CompletionTime.Sub(j.CreationTimestamp.Time)+slack
	if got := time.Duration(*j.Spec.ActiveDeadlineSeconds) * time.Second; got < shortest || got > longest {
		errs = append(errs, fmt.Errorf("job %s has a deadline of %s, want %s to %s", name, got, shortest, longest))
	}
	if slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool { return c.Type == batchv1.JobSuspended }) {
		errs = append(errs, fmt.Errorf("job %s was suspended: %+v", name, j.Status.Conditions))
	}
	return held, errors.Join(errs...)
}

// completed reports whether a Job succeeded and has no mark of Pace left.
func completed(j *batchv1.Job) bool {
	return j.Annotations[v1alpha1.AnnotationSaved] == "" && slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool {
		return c.Type == batchv1.JobComplete && c.Status == corev1.ConditionTrue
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
