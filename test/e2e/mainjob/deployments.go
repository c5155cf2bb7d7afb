//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// lateDeadline is a progress deadline that passes while pods wait.
const lateDeadline = 5 * time.Second

// rollouts is a stage with Deployments that roll out while their pods must wait.
type rollouts struct {
	*stage.Stage
	// before holds the specs from before anything waited.
	before map[string]appsv1.DeploymentSpec
}

// deployUnmetered creates a Deployment of an image without a limit, with the default maxSurge and
// maxUnavailable.
func (r *rollouts) deployUnmetered(ctx context.Context, app string) error {
	d, err := r.Deployment(ctx, app, stage.Nodes)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.Containers[0].Image = stage.Unmetered
	d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromString("25%")), MaxSurge: new(intstr.FromString("25%"))}
	if strings.HasPrefix(app, "late") || app == "broken" {
		d.Spec.ProgressDeadlineSeconds = new(int32(lateDeadline / time.Second))
	}
	return r.Create(ctx, d)
}

// installChart writes a Helm chart with one Deployment and installs it.
func (r *rollouts) installChart(ctx context.Context) (dir string, err error) {
	if err := r.Push(ctx, r.Image("charted")); err != nil {
		return "", err
	}
	d := ground.Deployment(r.Name, "charted", "{{ .Values.image }}", stage.Nodes)
	d.TypeMeta.APIVersion, d.TypeMeta.Kind = "apps/v1", "Deployment"
	d.Spec.Strategy.RollingUpdate = nil // the defaults
	manifest, err := yaml.Marshal(d)
	if err != nil {
		return "", fmt.Errorf("writing a chart: %w", err)
	}
	if dir, err = os.MkdirTemp("", "pace-chart-"); err != nil {
		return "", fmt.Errorf("making a folder for a chart: %w", err)
	}
	files := map[string]string{
		"Chart.yaml": "apiVersion: v2\nname: charted\nversion: 1.0.0\n", "values.yaml": "image: " + stage.Unmetered + "\n",
		"templates/deployment.yaml": strings.ReplaceAll(string(manifest), "'{{ .Values.image }}'", "{{ .Values.image }}"),
	}
	for name, text := range files {
		err = errors.Join(err, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755), os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	if err != nil {
		return dir, fmt.Errorf("writing a chart: %w", err)
	}
	if out := r.Helm(ctx, "install", "charted", dir, "-n", r.Name, "--wait", "--timeout", "2m"); out.Code != 0 {
		return dir, fmt.Errorf("installing a chart: %s", out)
	}
	return dir, nil
}

// manifest returns the Deployment as a person keeps it in Git, without fields that only the cluster
// sets.
func (r *rollouts) manifest(app, image string) (*unstructured.Unstructured, error) {
	d := ground.Deployment(r.Name, app, image, stage.Nodes)
	d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromString("25%")), MaxSurge: new(intstr.FromString("25%"))}
	d.TypeMeta.APIVersion, d.TypeMeta.Kind = "apps/v1", "Deployment"
	text, err := yaml.Marshal(d)
	if err != nil {
		return nil, fmt.Errorf("writing a manifest: %w", err)
	}
	var obj unstructured.Unstructured
	if err := yaml.Unmarshal(text, &obj.Object); err != nil {
		return nil, fmt.Errorf("writing a manifest: %w", err)
	}
	unstructured.RemoveNestedField(obj.Object, "status")
	unstructured.RemoveNestedField(obj.Object, "metadata", "creationTimestamp")
	unstructured.RemoveNestedField(obj.Object, "spec", "template", "metadata", "creationTimestamp")
	return &obj, nil
}

// applyImage applies a Deployment as Flux does.
func (r *rollouts) applyImage(ctx context.Context, app, image string, more ...client.ApplyOption) error {
	obj, err := r.manifest(app, image)
	if err != nil {
		return err
	}
	return r.apply(ctx, obj, more...)
}

func (r *rollouts) apply(ctx context.Context, obj *unstructured.Unstructured, more ...client.ApplyOption) error {
	options := append([]client.ApplyOption{client.FieldOwner("kustomize-controller"), client.ForceOwnership}, more...)
	if err := r.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(obj), options...); err != nil {
		return fmt.Errorf("applying %s: %w", obj.GetName(), err)
	}
	return nil
}

// rememberSpecs waits until all Deployments are ready and remembers their specs.
func (r *rollouts) rememberSpecs(ctx context.Context) error {
	var list appsv1.DeploymentList
	if err := r.Client.List(ctx, &list, client.InNamespace(r.Name)); err != nil {
		return fmt.Errorf("listing Deployments: %w", err)
	}
	for _, d := range list.Items {
		if err := r.Await(ctx, d.Name); err != nil {
			return err
		}
		if err := r.awaitRestored(ctx, d.Name); err != nil {
			return err
		}
	}
	if err := r.Client.List(ctx, &list, client.InNamespace(r.Name)); err != nil {
		return fmt.Errorf("listing Deployments: %w", err)
	}
	for _, d := range list.Items {
		r.before[d.Name] = d.Spec
	}
	return nil
}

// awaitRestored waits until a Deployment and its ReplicaSets have no mark of Pace.
func (r *rollouts) awaitRestored(ctx context.Context, app string) error {
	return stage.Poll(ctx, "nothing of Pace to be on "+app, func(ctx context.Context) (bool, string, error) {
		var d appsv1.Deployment
		if err := r.Client.Get(ctx, client.ObjectKey{Namespace: r.Name, Name: app}, &d); err != nil {
			return false, "", err
		}
		var sets appsv1.ReplicaSetList
		if err := r.Client.List(ctx, &sets, client.InNamespace(r.Name), client.MatchingLabels{"app": app}); err != nil {
			return false, "", err
		}
		left := fmt.Sprint(d.Labels, d.Annotations)
		for _, rs := range sets.Items {
			left += fmt.Sprint(rs.Annotations)
		}
		return !strings.Contains(left, v1alpha1.Group), left, nil
	})
}

// awaitHeldExcept waits until each Deployment has a pod that waits, except those named. Without
// names it leaves out "undone", which is finished by then.
func (r *rollouts) awaitHeldExcept(ctx context.Context, but ...string) error {
	for app := range r.before {
		if strings.Contains(strings.Join(but, " "), app) || app == "undone" && len(but) == 0 {
			continue
		}
		if _, err := r.AwaitPods(ctx, app, "a pod of "+app+" to be held", someHeld); err != nil {
			return err
		}
	}
	return nil
}

// observations is what watch has seen.
type observations struct {
	looks int
	errs  []error
}

func (w observations) err() error {
	if w.looks < 10 {
		w.errs = append(w.errs, fmt.Errorf("looked %d times only", w.looks))
	}
	return errors.Join(w.errs...)
}

// watch looks at all Deployments until ctx ends. None may have fewer ready pods than before or miss
// its progress deadline.
func (r *rollouts) watch(ctx context.Context) <-chan observations {
	seen := make(chan observations, 1)
	go func() {
		var w observations
		wrong := map[string]bool{}
		tick := time.NewTicker(100 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				seen <- w
				return
			case <-tick.C:
			}
			var list appsv1.DeploymentList
			if r.Client.List(ctx, &list, client.InNamespace(r.Name)) != nil {
				continue
			}
			w.looks++
			for i := range list.Items {
				if problem := problemOf(&list.Items[i]); problem != "" && !wrong[problem] {
					wrong[problem] = true
					w.errs = append(w.errs, errors.New(problem))
				}
			}
		}
	}()
	return seen
}

// problemOf returns what is wrong with a Deployment whose pods wait, or nothing.
func problemOf(d *appsv1.Deployment) string {
	if d.Status.ReadyReplicas < stage.Nodes {
		return fmt.Sprintf("%s has %d ready pods in a hold, want %d at least", d.Name, d.Status.ReadyReplicas, stage.Nodes)
	}
	if missedDeadline(d) {
		return d.Name + " missed its progress deadline in a hold"
	}
	return ""
}

// missedDeadline reports whether a Deployment missed its progress deadline.
func missedDeadline(d *appsv1.Deployment) bool {
	for _, c := range d.Status.Conditions {
		if c.Type == appsv1.DeploymentProgressing && c.Status == corev1.ConditionFalse {
			return true
		}
	}
	return false
}
