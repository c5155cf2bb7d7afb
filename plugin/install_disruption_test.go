package plugin

import (
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/setup/installation"
)

func (h *harness) hasRole(name string) bool {
	return h.client.Get(h.t.Context(), client.ObjectKey{Name: name}, &rbacv1.ClusterRoleBinding{}) == nil
}

func TestPauseDisruptionHoldsNoNode(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments())
	for _, flag := range []string{"--pause-disruption", "--enforce"} { // the second run must keep what the first chose
		h.expect(h.run("install", flag), ExitOK, "Installed.")
		nodes := read(h, &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}}).Spec.Nodes
		if nodes == nil || !nodes.PauseDisruption || nodes.Hold {
			t.Errorf("after %s, spec.nodes is %+v, want only pauseDisruption", flag, nodes)
		}
		if !h.hasRole(manifests.Disruption) || h.hasRole(installation.NodeWavesRole) {
			t.Errorf("after %s, want the role %s, and not %s", flag, manifests.Disruption, installation.NodeWavesRole)
		}
	}
	h.expect(h.run("install", "--pause-disruption=false"), ExitOK, "Set nodes.pauseDisruption to false")
	if !h.hasRole(manifests.Disruption) {
		t.Error("the role was revoked while NodePools may have Pace's disruption budget")
	}
}

func TestPauseDisruptionSaysThatItKeepsAnExistingPolicy(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments(), &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}})
	h.expect(h.run("install", "--pause-disruption"), ExitOK, "does not set nodes.pauseDisruption: true")
	if !h.hasRole(manifests.Disruption) {
		t.Error("the role was not granted")
	}
	h.expect(h.run("install", "--pause-disruption=false"), ExitOK, "Installed.")
	if h.hasRole(manifests.Disruption) {
		t.Error("--pause-disruption=false left a role that the policy does not need")
	}
}
