//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// completeWithin is how long after the end of its hold a Deployment must be complete if its release is rejected: a
// minute for Pace, and half a minute to pull and start.
const completeWithin = 90 * time.Second

// ordinaryReplicas is the size of the Deployments in these cases.
const ordinaryReplicas = 3

// holdOrdinary creates a Deployment whose pods have a sidecar and an emptyDir, and returns one of its held pods.
func holdOrdinary(ctx context.Context, s *stage.Stage, app string) (*corev1.Pod, error) {
	d, err := s.Deployment(ctx, app, ordinaryReplicas)
	if err != nil {
		return nil, err
	}
	spec := &d.Spec.Template.Spec
	sidecar := corev1.Container{Name: "sidecar", Image: stage.Unmetered, RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}
	spec.InitContainers = append(spec.InitContainers, sidecar)
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "scratch", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
	if err := s.Create(ctx, d); err != nil {
		return nil, err
	}
	if err := awaitHeld(ctx, s, app, ordinaryReplicas); err != nil {
		return nil, err
	}
	pods, err := s.Pods(ctx, app)
	if err != nil {
		return nil, err
	}
	return &pods[0], nil
}

// holdBarePodAndJob creates the pod "bare" and the Job "batch", and waits until both are held.
func holdBarePodAndJob(ctx context.Context, s *stage.Stage) error {
	d, err := s.Deployment(ctx, "once", 1)
	if err != nil {
		return err
	}
	template := d.Spec.Template
	bare := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "bare", Labels: template.Labels}, Spec: template.Spec}
	template.Spec.RestartPolicy = corev1.RestartPolicyNever // a bare pod with this policy is a task, which is not held
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "batch"}, Spec: batchv1.JobSpec{Template: template}}
	if err := errors.Join(s.Client.Create(ctx, bare), s.Client.Create(ctx, job)); err != nil {
		return fmt.Errorf("creating a pod and a Job: %w", err)
	}
	return awaitHeld(ctx, s, "once", 2)
}

func awaitReadyPods(ctx context.Context, s *stage.Stage, app string, want int) error {
	_, err := s.AwaitPods(ctx, app, fmt.Sprintf("%d pods of %s to be Ready", want, app), func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Ready) == want
	})
	return err
}

// awaitComplete waits until Deployments are rolled out, and fails if that takes longer than completeWithin.
func awaitComplete(ctx context.Context, s *stage.Stage, r *suite.Report, holdEnded time.Time, names ...string) error {
	within, cancel := context.WithDeadline(ctx, holdEnded.Add(completeWithin))
	defer cancel()
	err := s.Await(within, names...)
	r.Note("complete_after", time.Since(holdEnded).Round(time.Second))
	return err
}

// endShortage gives the account quota, and returns when Pace has read that.
func endShortage(ctx context.Context, s *stage.Stage) (time.Time, error) {
	const plenty = 10 * stage.Limit
	s.Host.SetLimit(0, plenty)
	err := s.AwaitAccount(ctx, "a probe of the new limit", func(a v1alpha1.AccountStatus) bool { return a.Limit == plenty })
	return time.Now(), err
}

func ofApp(app string) string { return "matchLabels: {app: " + app + "}" }

// mutatedReleases binds mutating policies during a hold. The controller must release every pod and resume the paused
// rollout as if they were not there, so that nothing is replaced and no image changes.
func mutatedReleases(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	s.Cleanup(func(ctx context.Context) error { return removeFinalizers(ctx, s) })
	if err := holdPausedRollout(ctx, s, "paused"); err != nil {
		return err
	}
	for app, mutation := range map[string]string{"finalized": stage.AddsFinalizer, "rewritten": stage.RewritesImage} {
		pod, err := holdOrdinary(ctx, s, app)
		if err != nil {
			return err
		}
		if err := s.Bind(ctx, stage.Neighbour{Name: app, Resource: "pods", Selector: ofApp(app), Mutation: mutation}, "pod/"+pod.Name); err != nil {
			return err
		}
	}
	const addsVariable = `[JSONPatch{op: 'add', path: '/spec/template/spec/containers/0/env', value: [{'name': 'AUDITED'}]}]`
	err := errors.Join(holdBarePodAndJob(ctx, s),
		s.Bind(ctx, stage.Neighbour{Name: "once", Resource: "pods", Selector: ofApp("once"), Mutation: stage.RewritesImage}, "pod/bare"),
		s.Bind(ctx, stage.Neighbour{Name: "paused", Group: "apps", Resource: "deployments", Mutation: addsVariable}, "deploy/paused"))
	if err != nil {
		return err
	}
	holdEnded, err := endShortage(ctx, s)
	if err != nil {
		return err
	}
	if err := errors.Join(awaitComplete(ctx, s, r, holdEnded, "finalized", "rewritten", "paused"), awaitReadyPods(ctx, s, "once", 2)); err != nil {
		return err
	}
	pods, err := s.Pods(ctx, "")
	for _, pod := range pods {
		app := pod.Labels["app"]
		if app != "paused" && (!stage.Released(&pod) || pod.Spec.Containers[0].Image != s.Image(app) || pod.CreationTimestamp.After(holdEnded)) {
			err = errors.Join(err, fmt.Errorf("pod %s was replaced or has the image %s, want it released unchanged", pod.Name, pod.Spec.Containers[0].Image))
		}
	}
	return err
}

// removeFinalizers lets the stage's pods be deleted. The policy that adds a finalizer still acts for a moment after its removal.
func removeFinalizers(ctx context.Context, s *stage.Stage) error {
	if err := s.Unbind(ctx); err != nil {
		return err
	}
	none := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	return stage.Poll(ctx, "the finalizers to be gone", func(ctx context.Context) (bool, string, error) {
		pods, err := s.Pods(ctx, "finalized")
		left := 0
		for _, pod := range pods {
			err = errors.Join(err, s.Client.Patch(ctx, &pod, none))
			left += len(pod.Finalizers)
		}
		return left == 0, fmt.Sprintf("%d are left", left), err
	})
}

// holdPausedRollout rolls out a Deployment that deletes old pods first, which the stage's policy pauses.
func holdPausedRollout(ctx context.Context, s *stage.Stage, app string) error {
	d, err := s.Deployment(ctx, app, 2)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.Containers[0].Image = stage.Unmetered
	d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromInt32(1))}
	if err := errors.Join(s.Create(ctx, d), s.Await(ctx, app)); err != nil {
		return err
	}
	return s.Says(ctx, 0, []string{"true"}, "set", "image", "deploy/"+app, "app="+s.Image(app), "-n", s.Name, "-o", "jsonpath={.spec.paused}")
}

// releaseDenied binds a policy during a hold that denies every update of a pod by Pace. The failsafe must replace the
// pods that have an owner. For the bare pod, `status` must print a command that works.
func releaseDenied(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	_, err := holdOrdinary(ctx, s, "web")
	if err := errors.Join(err, holdBarePodAndJob(ctx, s), s.Bind(ctx, stage.Neighbour{Name: "all", Resource: "pods"}, "pod/bare")); err != nil {
		return err
	}
	holdEnded, err := endShortage(ctx, s)
	if err != nil {
		return err
	}
	if err := errors.Join(awaitComplete(ctx, s, r, holdEnded, "web"), awaitReadyPods(ctx, s, "once", 1)); err != nil {
		return err
	}
	command := refusal.Command("pod/bare", s.Name)
	err = stage.Poll(ctx, "status and Events to give the command and the cause", func(ctx context.Context) (bool, string, error) {
		status := s.Kubectl(ctx, "pace", "status").Stdout
		events := s.Kubectl(ctx, "get", "events", "-n", s.Name, "--field-selector", "type=Warning").Stdout
		inStatus := strings.Contains(status, command) && strings.Contains(status, "Pace holds no new pod in namespace "+s.Name)
		inEvents := strings.Contains(events, command) && strings.Contains(events, "HoldsSuspended") && strings.Contains(events, stage.Denial)
		return inStatus && inEvents, status + events, nil
	})
	if err != nil {
		return err
	}
	if err := s.Says(ctx, 0, []string{"pod/bare", "released", "with your permissions"}, strings.Fields(command)[1:]...); err != nil {
		return err
	}
	// A paused account holds every pod, except where holds are suspended.
	if err := errors.Join(awaitReadyPods(ctx, s, "once", 2), s.Pause(ctx), s.Deploy(ctx, "later", 1)); err != nil {
		return err
	}
	return checkNotHeld(ctx, s, "later")
}

// heldForAMinute is a stage whose holds expire before the failsafe takes the controller for gone.
var heldForAMinute = stage.Options{Window: anHour, Taken: stage.Limit,
	Policy: &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, MaxHold: &metav1.Duration{Duration: time.Minute}}}

// refusedWithoutController binds two mutating policies and a validating one during a hold, and scales the controller to
// 0. The failsafe's releases are all rejected, so it must replace the pods.
func refusedWithoutController(ctx context.Context, s *stage.Stage, r *suite.Report) (err error) {
	var holdEnds time.Time
	for app, mutation := range map[string]string{"finalized": stage.AddsFinalizer, "rewritten": stage.RewritesImage, "denied": ""} {
		pod, err := holdOrdinary(ctx, s, app)
		if err != nil {
			return err
		}
		if holdEnds.IsZero() {
			holdEnds = gate.HoldUntil(pod)
		}
		if err := s.Bind(ctx, stage.Neighbour{Name: app, Resource: "pods", Selector: ofApp(app), Mutation: mutation}, "pod/"+pod.Name); err != nil {
			return err
		}
	}
	defer func() { err = errors.Join(err, scaleController(ctx, s, 2), awaitTurns(ctx, s)) }()
	if err := errors.Join(scaleController(ctx, s, 0), s.ControllerGone(ctx)); err != nil {
		return err
	}
	if pods, err := s.Pods(ctx, ""); err != nil || stage.Count(pods, stage.Held) != 3*ordinaryReplicas {
		return errors.Join(err, errors.New("holds ended before the controller was gone"))
	}
	s.Host.SetLimit(0, 10*stage.Limit)
	return awaitComplete(ctx, s, r, holdEnds, "finalized", "rewritten", "denied")
}
