package plugin

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/test/shop"
)

// installedWebhooks returns each webhook with the resources that it receives.
func installedWebhooks(t *testing.T, c client.Reader) (hooks []string) {
	t.Helper()
	var config admissionv1.MutatingWebhookConfiguration
	if err := c.Get(t.Context(), client.ObjectKey{Name: cluster.WebhookName}, &config); err != nil {
		t.Fatal(err)
	}
	for _, hook := range config.Webhooks {
		var resources []string
		for _, rule := range hook.Rules {
			resources = append(resources, rule.Resources...)
		}
		hooks = append(hooks, strings.TrimSuffix(hook.Name, ".pullpace.dev")+": "+strings.Join(slices.Compact(resources), " "))
	}
	return hooks
}

func TestWithoutPacingStaysUntilItIsTakenBack(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments())
	small := []string{"pods: pods", "deletions: pods", "orders: pullbudgets deployments statefulsets daemonsets pods", "releases: pods", "evictions: pods/eviction"}
	wantSmall := func(after string, want bool) {
		t.Helper()
		if got := installedWebhooks(t, h.client); slices.Equal(got, small) != want {
			t.Errorf("after %s, the webhooks are %q", after, got)
		}
		if bound, err := installation.ReadIfPresent(t.Context(), h.client, "", manifests.Rollouts, &rbacv1.ClusterRoleBinding{}); err != nil || bound == want {
			t.Errorf("after %s, %s is bound: %t, %v", after, manifests.Rollouts, bound, err)
		}
	}
	h.expect(h.run("install"), ExitOK)
	h.expect(h.run("install", "--without-pacing"), ExitOK, "only pulls first")
	wantSmall("asking for it", true)
	var policy v1alpha1.PacePolicy
	if err := h.client.Get(t.Context(), client.ObjectKey{Name: v1alpha1.DefaultPolicyName}, &policy); err != nil || !policy.Spec.OnlyPullsFirst() {
		t.Errorf("the policy is %+v, %v; want pullFirst.only", policy.Spec, err)
	}
	h.expect(h.run("install", "--enforce"), ExitOK, "--without-pacing=false")
	wantSmall("a change of mode", true)
	h.expect(h.run("install", "--without-pacing=false"), ExitOK)
	wantSmall("taking it back", false)
}

func TestWithoutPacingIsRefusedWhileSomethingNeedsPacing(t *testing.T) {
	t.Parallel()
	node := shop.Node("new")
	node.Spec.Taints = []corev1.Taint{{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule}}
	for want, object := range map[string]client.Object{
		"Deployment shop/web is held": shop.HeldDeployment(),
		"node new is held":            node,
		"Argo Rollouts":               &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: argoRole}},
		"node holds":                  &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: installation.NodeWavesRole}},
	} {
		h := newHarness(t, readyDeployments(), object)
		h.expect(h.run("install", "--without-pacing"), ExitError, want, "nothing was changed")
	}
}

// controllerWithoutPacing is in a cluster that still has the CRD of PrePulls, because it once had pacing.
func controllerWithoutPacing() *appsv1.Deployment {
	controller := deployment(cluster.ControllerName)
	controller.Namespace = v1alpha1.Namespace
	controller.Spec.Template.Spec.Containers[0].Args = []string{"controller", "--without-pacing"}
	return controller
}

func TestPrePullNamesTheChoiceThatWithholdsIt(t *testing.T) {
	t.Parallel()
	withoutCRD := interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if _, isOurs := list.(*v1alpha1.PrePullList); isOurs {
			return &meta.NoKindMatchError{}
		}
		return c.List(ctx, list, opts...)
	}}
	for _, h := range []*harness{newHarness(t, withoutCRD, pacedCluster()...), newHarness(t, interceptor.Funcs{}, pacedCluster(controllerWithoutPacing())...)} {
		h.expect(h.run("prepull", "deploy/api", "-n", "shop", "--wait=false"), ExitError, "--without-pacing=false")
		h.expect(h.run("prepull", "--new-nodes", "-n", "shop"), ExitError, "--without-pacing=false")
	}
}

// The controller marks no pod here, as outside opted-in namespaces.
func TestDrainWaitsForNoPrePullWithoutPacing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		old, fresh := oldAndNew(1)
		w := newWorld(t, append(old, controllerWithoutPacing())...)
		w.coldEvictions = true
		w.onTick = func(int) {
			var prePulls v1alpha1.PrePullList
			if err := w.client.List(t.Context(), &prePulls); err != nil || len(prePulls.Items) > 0 {
				t.Errorf("%d PrePulls were created (%v)", len(prePulls.Items), err)
			}
			if err := w.client.Create(t.Context(), fresh[0].DeepCopyObject().(client.Object)); client.IgnoreAlreadyExists(err) != nil {
				t.Error(err)
			}
		}
		w.expect(w.run("drain", "nodepool/general"), ExitOK, "installed without pacing", "state=done nodes=1 left=0")
	})
}
