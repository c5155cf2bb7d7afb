package plugin

import (
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
)

func TestInstallRemembersItsChoicesAboutPullingFirst(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments())
	for _, step := range []struct {
		flags            string
		only, kubeSystem bool
	}{
		{"", false, false},
		{"--pull-first-only", true, false},
		{"--pull-first-kube-system", true, true},
		{"--enforce", true, true},
		{"--pull-first-only=false", false, true},
		{"--pull-first-kube-system=false", false, false},
	} {
		h.expect(h.run(strings.Fields("install "+step.flags)...), ExitOK)
		spec := read(h, &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}}).Spec
		permitted := cluster.InstallationOf(t.Context(), h.client)
		if spec.OnlyPullsFirst() != step.only || spec.PullFirstFor(nil) != v1alpha1.PullFirstAlways || permitted.KubeSystem != step.kubeSystem {
			t.Errorf("after %q: %+v, %+v", step.flags, spec.PullFirst, permitted)
		}
	}
}

func TestPullFirstAloneListsOnlyWhatRemains(t *testing.T) {
	t.Parallel()
	objects := pullingFirst(pacedCluster())
	spec := &objects[3].(*v1alpha1.PacePolicy).Spec
	spec.Mode = v1alpha1.Shadow
	spec.PullFirst.Only = true
	for _, role := range []string{manifests.Evictions, manifests.PrePulls} {
		objects = append(objects, &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: role}})
	}
	h := newHarness(t, readyDeployments(), objects...)
	h.expect(h.run("mode", "enforce", "--dry-run"), ExitOK, "deny the deletion", "for held deletions", "has left its revision")
	for _, gone := range []string{"new pods wait", "packed", "Deadline", "stuck in a pull", "Unschedulable"} {
		h.lacks(gone)
	}
}

func TestAnUpgradeGrantsThePermissionForSelectorsOnlyOnRequest(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments())
	for _, step := range []struct {
		flags   string
		granted bool
	}{{"", true}, {"--without-selectors", false}, {"", false}, {"--without-selectors=false", true}} {
		h.expect(h.run(strings.Fields("install "+step.flags)...), ExitOK)
		if h.hasRole(manifests.Selectors) != step.granted {
			t.Errorf("after %q, want the role: %t", step.flags, step.granted)
		}
	}
}
