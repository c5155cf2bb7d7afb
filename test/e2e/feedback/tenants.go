//go:build linux

package feedback

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// twoTenantsOptions give the stage's namespace a login of its own, which no PullBudget names. The limit is far for both tenants.
func twoTenantsOptions() stage.Options {
	return stage.Options{Login: true, NoBudget: true, Limit: 100, Window: time.Hour}
}

// twoTenants has two namespaces pull from one registry, whose anonymous PullBudget covers both. The quiet tenant rolls out
// once alone, and once beside a noisy one. That one has the role edit, is throttled on its own credentials, writes an Event
// that claims a 429, and changes the images of running pods.
func twoTenants(ctx context.Context, s *scene, r *suite.Report) error {
	quiet, err := addQuietTenant(ctx, s)
	if err != nil {
		return err
	}
	if err := startDiscovery(ctx, s); err != nil {
		return err
	}
	alone, err := timeRollout(ctx, quiet, "alone")
	if err != nil {
		return err
	}

	noisy, err := newNoisyTenant(ctx, s)
	if err != nil {
		return err
	}
	for _, disturb := range []func(context.Context) error{noisy.claimA429, noisy.changeImages, noisy.getThrottled} {
		if err := disturb(ctx); err != nil {
			return err
		}
	}
	beside, err := timeRollout(ctx, quiet, "beside")
	if err != nil {
		return err
	}
	r.Note("alone", alone.Round(100*time.Millisecond))
	r.Note("beside", beside.Round(100*time.Millisecond))
	return errors.Join(noisy.checkNotDiscovered(ctx), checkUndisturbed(ctx, quiet))
}

// addQuietTenant adds a namespace that pulls anonymously from the stage's registry, and the PullBudget of that account.
func addQuietTenant(ctx context.Context, s *scene) (*scene, error) {
	quiet := &stage.Stage{Lab: s.Lab, Name: s.Name + "-quiet", Host: s.Host}
	if err := errors.Join(s.Namespace(ctx, quiet.Name, true), s.Client.Create(ctx, quiet.Budget())); err != nil {
		return nil, err
	}
	// Admission lets pods pass from the moment that the status has headroom.
	if err := quiet.AwaitAccount(ctx, "headroom", func(a v1alpha1.AccountStatus) bool { return a.Grade == "OK" && a.Headroom > 0 }); err != nil {
		return nil, err
	}
	witness, err := quiet.Witness(ctx)
	return &scene{quiet, witness}, err
}

// startDiscovery lets the controller discover registries, which the suite's installation does not.
func startDiscovery(ctx context.Context, s *scene) error {
	name := metav1.ObjectMeta{Name: manifests.Registries}
	role := &rbacv1.ClusterRole{
		ObjectMeta: name,
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{v1alpha1.Group}, Resources: []string{"pullbudgets"}, Verbs: []string{"create", "delete"}}},
	}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: name,
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: v1alpha1.Namespace, Name: "pacer"}},
	}
	return errors.Join(s.Client.Create(ctx, role), s.Client.Create(ctx, binding))
}

// timeRollout rolls out a new image to every node, and returns how long that took.
func timeRollout(ctx context.Context, s *scene, app string) (time.Duration, error) {
	d, err := s.Deployment(ctx, app, stage.Nodes)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	if err := s.Create(ctx, d); err != nil {
		return 0, err
	}
	err = s.Await(ctx, app)
	return time.Since(began), err
}

// checkUndisturbed returns an error if Pace made the quiet tenant wait, or ever paused its account. So its rollout was as
// fast as alone, however busy the machine was.
func checkUndisturbed(ctx context.Context, quiet *scene) error {
	held, err := quiet.witness.Sights(func(s stage.Sight) bool { return s.Held != "" })
	if len(held) > 0 {
		err = fmt.Errorf("pod %s of the quiet tenant was held for %s", held[0].Pod, held[0].Held)
	}
	var budget v1alpha1.PullBudget
	if err := errors.Join(err, checkUntouched(quiet.witness, []string{"alone", "beside"}), quiet.Client.Get(ctx, client.ObjectKey{Name: quiet.Name}, &budget)); err != nil {
		return err
	}
	if b := budget.Status.Accounts[0].Breaker; b.State != breakerOK || b.Kept != nil {
		return fmt.Errorf("the circuit breaker of the shared account has opened: %+v, %+v", b, b.Kept)
	}
	return nil
}

// noisyTenant acts in the stage's namespace with the role edit.
type noisyTenant struct {
	scene  *scene
	client kubernetes.Interface
	mute   *registry.Host // it resets every connection
}

func newNoisyTenant(ctx context.Context, s *scene) (*noisyTenant, error) {
	binding := &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "noisy"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "edit"},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "noisy"}},
	}
	if err := s.Client.Create(ctx, binding); err != nil {
		return nil, fmt.Errorf("giving the tenant its role: %w", err)
	}
	config := rest.CopyConfig(s.Cluster.RESTConfig())
	config.Impersonate.UserName = "noisy"
	c, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("making the tenant's client: %w", err)
	}
	mute, err := s.AddHost(registry.HostConfig{Name: s.Name + ".mute.test"})
	if err != nil {
		return nil, err
	}
	mute.Inject(registry.Unreachable())
	// This takes seconds, so the API server knows the role by then. Its pods are those whose images are changed.
	return &noisyTenant{scene: s, client: c, mute: mute}, showSecretsToNodes(ctx, s, s.Name)
}

func (t *noisyTenant) patchPod(ctx context.Context, name, patch string) error {
	_, err := t.client.CoreV1().Pods(t.scene.Name).Patch(ctx, name, types.JSONPatchType, []byte(patch), metav1.PatchOptions{})
	return err
}

// claimA429 starts a pod without a pull secret whose pull fails for no known cause, so that the controller reads its Events.
// The newest of them is the tenant's own, which poses as the kubelet's.
func (t *noisyTenant) claimA429(ctx context.Context) error {
	const app = "odd"
	s := t.scene
	odd := registry.Refusing(registry.Denial{Status: http.StatusTeapot, Body: "no", ContentType: "text/plain"}, registry.ManifestHEAD, registry.ManifestGET)
	odd.Repo = app
	s.Host.Inject(odd)
	template := ground.Deployment(s.Name, app, s.Image(app), 1).Spec.Template
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: app, Labels: template.Labels}, Spec: template.Spec}
	pod.Spec.TopologySpreadConstraints = nil
	pod.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "pace.test/event"}} // the Event must be there first
	pod, err := t.client.CoreV1().Pods(s.Name).Create(ctx, pod, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("creating a pod as the tenant: %w", err)
	}
	_, err = t.client.CoreV1().Events(s.Name).Create(ctx, &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Name: app},
		InvolvedObject: corev1.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: s.Name, Name: app, UID: pod.UID, FieldPath: "spec.containers{app}"},
		Type:           corev1.EventTypeWarning,
		Reason:         "Failed",
		Message:        fmt.Sprintf("Failed to pull image %q: 429 Too Many Requests", s.Image(app)),
		Source:         corev1.EventSource{Component: "kubelet"},
		LastTimestamp:  metav1.NewTime(time.Now().Add(time.Hour)),
	}, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("writing an Event as the tenant: %w", err)
	}
	if err := t.patchPod(ctx, app, `[{"op":"remove","path":"/spec/schedulingGates/0"}]`); err != nil {
		return fmt.Errorf("removing the tenant's gate: %w", err)
	}
	_, err = s.AwaitPods(ctx, app, "its back-off", func(pods []corev1.Pod) bool {
		return slices.ContainsFunc(pods[0].Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
			return c.State.Waiting != nil && c.State.Waiting.Reason == "ImagePullBackOff"
		})
	})
	return err
}

// changeImages gives running pods images that cannot be pulled: from the mute host, and with a wrong tag from the shared one.
func (t *noisyTenant) changeImages(ctx context.Context) error {
	const app = "introduced"
	pods, err := t.scene.Pods(ctx, app)
	if err != nil {
		return err
	}
	images := []string{t.mute.Name() + "/app:1", t.scene.Image("missing")}
	for i, p := range pods {
		if err := t.patchPod(ctx, p.Name, fmt.Sprintf(`[{"op":"replace","path":"/spec/containers/0/image","value":%q}]`, images[i%len(images)])); err != nil {
			return fmt.Errorf("changing an image as the tenant: %w", err)
		}
	}
	_, err = t.scene.AwaitPods(ctx, app, "their pulls to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, inBackOff) == stage.Nodes })
	return err
}

// getThrottled makes the registry throttle the tenant's credentials, and waits until every node has met that.
func (t *noisyTenant) getThrottled(ctx context.Context) error {
	const app = "throttled"
	s := t.scene
	fault := registry.Refusing(registry.HubDenial(), registry.ManifestGET)
	fault.Identity = s.Name
	s.Host.Inject(fault)
	if err := s.Deploy(ctx, app, stage.Nodes); err != nil {
		return err
	}
	_, err := s.AwaitPods(ctx, app, "them to be throttled", func(pods []corev1.Pod) bool { return stage.Count(pods, inBackOff) == stage.Nodes })
	if err == nil && s.Throttled(time.Time{}) == 0 {
		err = errors.New("the pulls of the noisy tenant fail, but not with 429")
	}
	return err
}

// checkNotDiscovered returns an error if the mute host has a PullBudget, or Pace has sent it a request. It first waits until
// Pace has discovered a registry that is newer and does answer, so the other one is not merely late.
func (t *noisyTenant) checkNotDiscovered(ctx context.Context) error {
	s := t.scene
	answering, err := s.AddHost(registry.HostConfig{Name: s.Name + ".answering.test"})
	if err != nil {
		return err
	}
	image := answering.Name() + "/app:1"
	if err := errors.Join(s.Push(ctx, image), s.Create(ctx, ground.Deployment(s.Name, "answered", image, 1))); err != nil {
		return err
	}
	var budgets v1alpha1.PullBudgetList
	isFor := func(host *registry.Host) bool {
		return slices.ContainsFunc(budgets.Items, func(b v1alpha1.PullBudget) bool { return b.Spec.Registry == host.Name() })
	}
	err = stage.Poll(ctx, "a PullBudget for "+answering.Name(), func(ctx context.Context) (bool, string, error) {
		err := s.Client.List(ctx, &budgets)
		return isFor(answering), fmt.Sprintf("%d PullBudgets", len(budgets.Items)), err
	})
	fromPace := s.Registry.Log().Entries(registry.Filter{Host: t.mute.Name(), Where: func(e registry.Entry) bool {
		return !strings.Contains(e.UserAgent, stage.Runtime)
	}})
	if isFor(t.mute) || len(fromPace) > 0 {
		return fmt.Errorf("%s never answered, but has a PullBudget (%t) or %d requests from Pace", t.mute.Name(), isFor(t.mute), len(fromPace))
	}
	return err
}
