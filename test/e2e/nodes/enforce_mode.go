//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	heldApp = "web"
	// The Deployment's own values of the fields that Pace overrides.
	ownUnavailable = 1
	ownDeadline    = 700
	// newNodes is how many nodes join in the middle of a hold.
	newNodes = 3
)

// controllerRuns leaves the controller as it is. It is the counterpart of removeController.
func controllerRuns(context.Context, *stage.Stage) (back func() error, err error) {
	return func() error { return nil }, nil
}

// leftMidHold leaves Enforce mode while pods are gated, nodes are tainted and a Deployment is overridden. All that must have
// ended at the moment when the command returns.
func leftMidHold(mode string, disturb func(context.Context, *stage.Stage) (back func() error, err error), says ...string) stage.Play {
	return func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
		f, err := newFleet(ctx, s, stage.Limit)
		if err != nil {
			return err
		}
		if err := errors.Join(startHeldRollout(ctx, s), f.addNodes(ctx, f.namesOf("new", newNodes), 0), f.awaitHeld(ctx, newNodes)); err != nil {
			return err
		}
		back, err := disturb(ctx, s)
		if err != nil {
			return err
		}
		began := time.Now()
		said := s.Kubectl(ctx, "pace", "mode", mode)
		left := checkNothingHeld(ctx, s)
		r.Note("took", time.Since(began).Round(time.Second))
		err = said.Tells(0, "will be released at once", "3 nodes will lose Pace's taint", "1 Deployment will get", "it was in Enforce mode")
		if err := errors.Join(err, said.Tells(0, says...), left, back()); err != nil {
			return err
		}
		// A controller that has just started has not finished a scheduling cycle yet.
		return s.Says(ctx, 0, []string{s.Name, "any new node of the cluster", "is now in Enforce mode"}, "pace", "mode", "enforce")
	}
}

// startRollout changes a running Deployment to an image of the stage's registry.
func startRollout(ctx context.Context, s *stage.Stage) error {
	d, err := s.Deployment(ctx, heldApp, machines)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.Containers[0].Image = stage.Unmetered
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	d.Spec.Strategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt32(ownUnavailable))
	d.Spec.ProgressDeadlineSeconds = new(int32(ownDeadline))
	if err := errors.Join(s.Create(ctx, d), s.Await(ctx, heldApp)); err != nil {
		return err
	}
	return s.Kubectl(ctx, "set", "image", "deploy/"+heldApp, "app="+s.Image(heldApp), "-n", s.Name).Tells(0)
}

// startHeldRollout returns when the new pods are gated, and the Deployment is overridden.
func startHeldRollout(ctx context.Context, s *stage.Stage) error {
	if err := startRollout(ctx, s); err != nil {
		return err
	}
	_, err := s.AwaitPods(ctx, heldApp, "the new pods to be held", func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return stage.Held(p) && stage.HeldReason(p) != "" }) == machines
	})
	if err != nil {
		return err
	}
	if checkOwnFields(ctx, s) == nil {
		return errors.New("the pods are held, but the Deployment is not overridden")
	}
	return nil
}

// checkNothingHeld looks once, and does not wait.
func checkNothingHeld(ctx context.Context, s *stage.Stage) error {
	var pods corev1.PodList
	var nodes corev1.NodeList
	errs := []error{s.Client.List(ctx, &pods), s.Client.List(ctx, &nodes), checkOwnFields(ctx, s)}
	for _, p := range pods.Items {
		if stage.Held(&p) {
			errs = append(errs, fmt.Errorf("pod %s/%s is gated", p.Namespace, p.Name))
		}
	}
	for _, n := range nodes.Items {
		if nodeHeld(&n) {
			errs = append(errs, fmt.Errorf("node %s is held", n.Name))
		}
	}
	return errors.Join(errs...)
}

func checkOwnFields(ctx context.Context, s *stage.Stage) error {
	var d appsv1.Deployment
	if err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Name, Name: heldApp}, &d); err != nil {
		return fmt.Errorf("reading the Deployment: %w", err)
	}
	unavailable := d.Spec.Strategy.RollingUpdate.MaxUnavailable.IntValue()
	deadline := *d.Spec.ProgressDeadlineSeconds
	if saved := d.Annotations[v1alpha1.AnnotationSaved]; unavailable != ownUnavailable || deadline != ownDeadline || saved != "" {
		return fmt.Errorf("the Deployment has maxUnavailable %d, progressDeadlineSeconds %d and the saved fields %q", unavailable, deadline, saved)
	}
	return nil
}
