//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// uninstall removes Pace while pods wait and a workload is paused. It searches every object of the
// cluster for what is left, and then uses a command that needs Pace.
func uninstall(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if err := s.Create(ctx, ground.Deployment(s.Name, "app", stage.Unmetered, 1)); err != nil {
		return err
	}
	if err := rollOutDeletingFirst(ctx, s); err != nil {
		return err
	}
	names, err := s.Fleet(ctx, pulls/stage.Nodes)
	if err != nil {
		return err
	}
	// Pods that are created after the webhook is gone would not wait.
	for _, app := range names {
		if _, err := s.AwaitPods(ctx, app, "all its pods to be there", func(pods []corev1.Pod) bool { return len(pods) == stage.Nodes }); err != nil {
			return err
		}
	}
	if out := s.Kubectl(ctx, "pace", "pause", "deploy/app-6", "-n", s.Name, "--reason", "to be forgotten"); out.Code != 0 {
		return fmt.Errorf("pausing: %s", out)
	}
	if _, err := s.AwaitCharged(ctx, 1); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, "", "pods to be held", someHeld); err != nil {
		return err
	}
	// Uninstalling must also stop images that are brought ahead: nobody waits for them.
	ahead := s.Image("ahead")
	if err := s.Push(ctx, ahead); err != nil {
		return err
	}
	if err := s.Kubectl(ctx, "pace", "prepull", ahead, "-n", s.Name, "--wait=false").Tells(0); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, "", "pods to bring images", func(pods []corev1.Pod) bool { return stage.Count(pods, inspect.OnlyPulls) > 0 }); err != nil {
		return err
	}
	out := s.Kubectl(ctx, "pace", "uninstall")
	if out.Code != 0 {
		return fmt.Errorf("uninstalling: %s", out)
	}
	if err := s.Await(ctx, names...); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	// The controller released them as pulls came back, and was deleted after that.
	if err := errors.Join(s.CheckNoneRefused(), checkFieldsRestored(ctx, s)); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	if err := s.NothingLeft(ctx, stage.KeptCRDs); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	err = checkRefused(ctx, s, s.Name, mistake{"no controller", []string{"pace", "rollout", "deploy/app", "-n", s.Name, "--restart"}, 1, "controller is not installed"})
	out = s.Kubectl(ctx, "pace", "uninstall", "--crds")
	if out.Code != 0 {
		return errors.Join(err, fmt.Errorf("uninstalling with CRDs: %s", out))
	}
	return errors.Join(err, s.NothingLeft(ctx, func(stage.Finding) bool { return false }))
}

// rollOutDeletingFirst rolls out a Deployment whose fields Pace may change while its pods wait. All
// new pods come at once. Pods of a later step might be created without Pace and then be refused.
func rollOutDeletingFirst(ctx context.Context, s *stage.Stage) error {
	quarter, whole := intstr.FromString("25%"), intstr.FromString("100%")
	d, err := s.Deployment(ctx, "quarter", stage.Nodes)
	if err != nil {
		return err
	}
	d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: &quarter, MaxSurge: &whole}
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	image := d.Spec.Template.Spec.Containers[0].Image
	d.Spec.Template.Spec.Containers[0].Image = stage.Unmetered
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	if err := s.Await(ctx, "quarter"); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "set", "image", "deploy/quarter", "app="+image, "-n", s.Name); out.Code != 0 {
		return fmt.Errorf("rolling out: %s", out)
	}
	_, err = s.AwaitPods(ctx, "quarter", "its new pods to be there", func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return p.Spec.Containers[0].Image == image }) == stage.Nodes
	})
	return err
}

// checkFieldsRestored returns an error unless that Deployment has its old fields.
func checkFieldsRestored(ctx context.Context, s *stage.Stage) error {
	var d appsv1.Deployment
	if err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Name, Name: "quarter"}, &d); err != nil {
		return fmt.Errorf("reading a deployment: %w", err)
	}
	r := d.Spec.Strategy.RollingUpdate
	if rolloutFields(&d) != "25% 100% 600" || d.Spec.Paused {
		return fmt.Errorf("maxUnavailable %s, maxSurge %s, progressDeadlineSeconds %d, paused %v: want 25%%, 100%%, 600, false",
			r.MaxUnavailable, r.MaxSurge, *d.Spec.ProgressDeadlineSeconds, d.Spec.Paused)
	}
	return nil
}
