package plugin

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

// runningPods returns pods with images of three registries. One pod names a pull secret.
func runningPods() []client.Object {
	var pods []client.Object
	for i, image := range []string{"nginx", "acme/api:1", "ghcr.io/acme/agent", "public.ecr.aws/acme/x"} {
		pods = append(pods, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: fmt.Sprint("pod-", i)},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: image}},
				ImagePullSecrets: []corev1.LocalObjectReference{{Name: "hub"}}}})
	}
	return pods
}

func budgetNames(h *harness) []string {
	h.t.Helper()
	var list v1alpha1.PullBudgetList
	if err := h.client.List(h.t.Context(), &list); err != nil {
		h.t.Fatal(err)
	}
	var names []string
	for _, b := range list.Items {
		names = append(names, b.Name)
	}
	return names
}

func TestInstallProposesBudgets(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments(), runningPods()...)
	h.expect(h.run("install", "--image-registry", "public.ecr.aws/pace"), ExitOK, "3 registries in 4 pods: wrote 3 PullBudgets",
		"pullbudget/docker-hub (docker.io, 2 pods)", "pullbudget/ghcr (ghcr.io, 1 pod)", `own image shares the quota of PullBudget "ecr-public"`,
		"kubectl create secret docker-registry hub -n pullpace-system", "status --shadow")
	if diff := cmp.Diff([]string{"docker-hub", "ecr-public", "ghcr"}, budgetNames(h)); diff != "" {
		t.Errorf("PullBudgets (-want +got):\n%s", diff)
	}
	changed := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "docker-hub"}}
	read(h, changed).Spec.Probe = &v1alpha1.Probe{Repository: "ours/probe"}
	if err := h.client.Update(t.Context(), changed); err != nil {
		t.Fatal(err)
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: "hub"}}
	if err := h.client.Create(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	h.expect(h.run("install", "--image-registry", "public.ecr.aws/pace"), ExitOK, "wrote 1 PullBudget", "pullbudget/docker-hub-hub")
	if got := read(h, changed).Spec.Probe; got == nil || got.Repository != "ours/probe" {
		t.Errorf("a second install wrote over a PullBudget: %+v", got)
	}
}

func TestInstallShowsBudgets(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		args []string
		// wantFound is how many budgets are shown; -1 if install does not look for any.
		wantFound int
	}{
		"printed":                  {[]string{"--budgets=print"}, 3},
		"dry run by the server":    {[]string{"--dry-run=server"}, 3},
		"none":                     {[]string{"--budgets=none"}, -1},
		"dry run without a server": {[]string{"--dry-run=client"}, -1},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, readyDeployments(), runningPods()...)
			h.expect(h.run(append([]string{"install", "-o", "json"}, tc.args...)...), ExitOK)
			var model view.Install
			if err := json.Unmarshal(h.out.Bytes(), &model); err != nil {
				t.Fatal(err)
			}
			found := -1
			if model.Found != nil {
				found = len(model.Found.Budgets)
				for _, b := range model.Found.Budgets {
					if b.Change != "would create" || b.Manifest == "" {
						t.Errorf("%+v, want a manifest of what would be created", b)
					}
				}
			}
			if found != tc.wantFound {
				t.Errorf("%d PullBudgets are shown, want %d", found, tc.wantFound)
			}
			if names := budgetNames(h); len(names) > 0 {
				t.Errorf("PullBudgets %v were made", names)
			}
		})
	}
	h := newHarness(t, readyDeployments(), runningPods()...)
	h.expect(h.run("install", "--budgets=print"), ExitOK, "would write 3 PullBudgets", "kind: PullBudget", "registry: public.ecr.aws")
	h.expect(h.run("install", "--budgets=maybe"), ExitUsage, "unknown --budgets")
}

// install works for a user who may not list pods.
func TestInstallWithoutRightsToLook(t *testing.T) {
	t.Parallel()
	hooks := readyDeployments()
	hooks.List = func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		var o client.ListOptions
		o.ApplyOptions(opts)
		if _, pods := list.(*corev1.PodList); pods && o.Namespace == "" {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "", fmt.Errorf(`User "kim" cannot list resource "pods" in API group "" at the cluster scope`))
		}
		return c.List(ctx, list, opts...)
	}
	h := newHarness(t, hooks, runningPods()...)
	h.expect(h.run("install"), ExitOK, "Installed.", "no PullBudget is proposed")
}

// A namespace that is being deleted takes no new objects, so the installation begins when it is gone.
func TestInstallWaitsForTheLastRemoval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		going := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.Namespace, Finalizers: []string{"kubernetes"}, DeletionTimestamp: &metav1.Time{Time: now}}}
		h := newHarness(t, readyDeployments(), going)
		time.AfterFunc(3*time.Second, func() {
			going.Finalizers = nil
			if err := h.client.Update(context.WithoutCancel(t.Context()), going); err != nil {
				t.Error(err)
			}
		})
		h.expect(h.run("install"), ExitOK, "waiting until the namespace pullpace-system of an earlier installation is gone", "Installed.")
	})
}

func findsRegistries(h *harness) bool {
	name := client.ObjectKey{Name: manifests.Registries}
	role, binding := h.client.Get(h.t.Context(), name, &rbacv1.ClusterRole{}) == nil, h.client.Get(h.t.Context(), name, &rbacv1.ClusterRoleBinding{}) == nil
	if role != binding {
		h.t.Errorf("the role is there: %t, its binding: %t", role, binding)
	}
	return role
}

func TestInstallRemembersWhetherToFindRegistries(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments(), runningPods()...)
	for i, step := range []struct {
		args    []string
		finds   bool
		budgets int
	}{
		{[]string{"install", "--budgets=none", "--node-waves"}, false, 0},
		{[]string{"install", "--enforce"}, false, 0},
		{[]string{"install", "--budgets=write"}, true, 3},
		{[]string{"install", "--budgets=none", "--dry-run=server"}, true, 3},
		{[]string{"uninstall", "--now"}, false, 0},
		{[]string{"install"}, true, 3},
		{[]string{"install", "--budgets=none"}, false, 3},
	} {
		h.expect(h.run(step.args...), ExitOK)
		if finds, budgets := findsRegistries(h), budgetNames(h); finds != step.finds || len(budgets) != step.budgets {
			t.Errorf("step %d, %v: finds registries: %t, PullBudgets %v, want %t and %d", i+1, step.args, finds, budgets, step.finds, step.budgets)
		}
	}
	// uninstall kept the policy, which holds nodes.
	read(h, &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: installation.NodeWavesRole}})
}

func TestAnUpgradeBeginsToFindRegistries(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments(), &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}},
		&appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}})
	if h.expect(h.run("install"), ExitOK); !findsRegistries(h) {
		t.Error("Pace may make no PullBudgets")
	}
}

func TestInstallAsksOnlyRegistriesThatAnsweredANode(t *testing.T) {
	t.Parallel()
	var pods []client.Object
	for host, message := range map[string]string{
		"unscheduled.example": "",
		"silent.example":      "dial tcp: i/o timeout",
		"refusing.example":    "429 Too Many Requests - Server message: toomanyrequests: You have reached your pull rate limit",
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: host}, Status: corev1.PodStatus{Phase: corev1.PodPending},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: host + "/app:1"}}}}
		if message != "" {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "c", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: message}}}}
		}
		pods = append(pods, pod)
	}
	h := newHarness(t, readyDeployments(), pods...)
	h.expect(h.run("install", "--dry-run"), ExitOK, "would write 1 PullBudget", "pullbudget/refusing.example")
	if names := budgetNames(h); len(names) > 0 {
		t.Errorf("a dry run made %v", names)
	}
	h.expect(h.run("install"), ExitOK)
	if diff := cmp.Diff([]string{"refusing.example"}, budgetNames(h)); diff != "" {
		t.Errorf("PullBudgets (-want +got):\n%s", diff)
	}
}
