//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// savedManifests saves manifests of objects that are held and applies them elsewhere: beside Pace,
// and where Pace is not installed. On the way it uninstalls Pace while pods must wait for an hour,
// and installs it with an image that does not exist. Both commands must say what they wait for.
func savedManifests(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if err := rollOutDeletingFirst(ctx, s); err != nil {
		return err
	}
	pods, err := s.AwaitPods(ctx, "quarter", "its new pods to be held", someHeld)
	if err != nil {
		return err
	}
	var held appsv1.Deployment
	if err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Name, Name: "quarter"}, &held); err != nil {
		return fmt.Errorf("reading a deployment: %w", err)
	}
	if found := rolloutFields(&held); !strings.HasPrefix(found, "0 ") {
		return fmt.Errorf("the fields of what is held are %s: there is nothing to save", found)
	}
	if err := s.Create(ctx, ground.Deployment(s.Name, "over", stage.Unmetered, 1)); err != nil {
		return err
	}
	// It goes over an existing Deployment, and becomes a new one.
	over := copyOf(&held, "over")
	if err := s.Client.Update(ctx, over); err != nil {
		return fmt.Errorf("writing a saved manifest: %w", err)
	}
	if err := errors.Join(s.Create(ctx, copyOf(&held, "beside")), checkOriginalFields(ctx, s, "over"), checkOriginalFields(ctx, s, "beside")); err != nil {
		return err
	}
	out := s.Kubectl(ctx, "pace", "uninstall", "--timeout", "12s")
	if err := out.Tells(0, "held; the controller releases them as the quota allows"); err != nil {
		return err
	}
	if err := applyWithoutPace(ctx, s, &held, pods[slices.IndexFunc(pods, func(p corev1.Pod) bool { return stage.Held(&p) })]); err != nil {
		return err
	}
	missing := ground.Infra + "/pace/pacer:none"
	out = s.Kubectl(ctx, "pace", "install", "--image", missing, "--budgets", "none")
	r.Note("install", out.Took.Round(100_000_000))
	err = out.Tells(1, missing+" cannot be pulled: ", "not found", "--image-registry")
	return errors.Join(err, s.Install(ctx, "--enforce"))
}

// applyWithoutPace applies the manifests where Pace is not installed. They stay as they were saved
// until a person finds them and cleans up.
func applyWithoutPace(ctx context.Context, s *stage.Stage, held *appsv1.Deployment, pod corev1.Pod) error {
	pod.ObjectMeta = metav1.ObjectMeta{Namespace: s.Name, Name: "bare", Labels: map[string]string{v1alpha1.LabelHeld: "true"}, Annotations: pod.Annotations}
	pod.Spec.Containers[0].Image = stage.Unmetered
	if err := s.Client.Create(ctx, &pod); err != nil {
		return fmt.Errorf("making a pod of a saved manifest: %w", err)
	}
	if err := s.Create(ctx, copyOf(held, "elsewhere")); err != nil {
		return err
	}
	if err := s.Says(ctx, 3, []string{"hold-left", "remain on 1 Deployment and 1 pod, and no controller will undo them", s.Name + "/elsewhere", s.Name + "/bare", "kubectl pace uninstall"}, "pace", "doctor", "--replay=false"); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "pace", "uninstall"); out.Code != 0 {
		return fmt.Errorf("cleaning up: %s", out)
	}
	return errors.Join(checkOriginalFields(ctx, s, "elsewhere"), s.Await(ctx, "elsewhere"))
}

// copyOf returns the saved manifest under another name, with an image without a limit.
func copyOf(held *appsv1.Deployment, name string) *appsv1.Deployment {
	d := ground.Deployment(held.Namespace, name, stage.Unmetered, 1)
	d.Labels, d.Annotations = maps.Clone(held.Labels), maps.Clone(held.Annotations)
	d.Spec.Strategy, d.Spec.ProgressDeadlineSeconds = held.Spec.Strategy, held.Spec.ProgressDeadlineSeconds
	return d
}

// rolloutFields returns the fields that Pace may change while pods wait: maxUnavailable, maxSurge and
// progressDeadlineSeconds.
func rolloutFields(d *appsv1.Deployment) string {
	r := d.Spec.Strategy.RollingUpdate
	return fmt.Sprint(r.MaxUnavailable, " ", r.MaxSurge, " ", *d.Spec.ProgressDeadlineSeconds)
}

// checkOriginalFields returns an error unless a Deployment has the fields that the user gave the
// saved one.
func checkOriginalFields(ctx context.Context, s *stage.Stage, name string) error {
	var d appsv1.Deployment
	if err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Name, Name: name}, &d); err != nil {
		return fmt.Errorf("reading a deployment: %w", err)
	}
	if found := rolloutFields(&d); found != "25% 100% 600" || d.Annotations[v1alpha1.AnnotationSaved] != "" {
		return fmt.Errorf("%s, of a saved manifest, has the fields %s and annotations %v, want 25%% 100%% 600 and none of a hold", name, found, d.Annotations)
	}
	return nil
}
