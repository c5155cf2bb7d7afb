package webhook

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

// anonymousOnly returns the PullBudget that Pace makes for Docker Hub, with no pulls left.
func anonymousOnly() *v1alpha1.PullBudget {
	b := readBudget(0)
	b.Labels = map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace}
	return b
}

func withHubSecret(p *corev1.Pod) {
	p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "hub"}}
}

func TestNoWarningOfTheAnonymousQuotaForPodsWithCredentials(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pod      *corev1.Pod
		warnings int
	}{
		"its pods get a pull secret from their ServiceAccount": {shop.Pod(1, withHubSecret), 0},
		"its pods have no pull secret":                         {shop.Pod(1), 1},
	} {
		w := makeWebhook(t, shop.Namespace(nil), anonymousOnly(), tc.pod)
		w.rule(t, anonymousOnly(), shop.Policy())
		if got := warned(t, w, "Deployment", makeWeb("acme/web:2"), makeWeb("acme/web:1")); len(got) != tc.warnings {
			t.Errorf("%s: warnings %q, want %d", name, got, tc.warnings)
		}
	}
}

// What the leader learns about a pull secret is in the status, so the generation of the PullBudget stays the same.
func TestEveryReplicaLearnsOfAnAnonymousPullSecret(t *testing.T) {
	t.Parallel()
	before, after := anonymousOnly(), anonymousOnly()
	after.Status.AnonymousPullSecrets = []v1alpha1.AnonymousPullSecret{{Secret: "shop/hub"}}
	w := makeWebhook(t, after)
	w.rule(t, before, shop.Policy())
	paced := func() bool {
		labels := map[string]string{corev1.LabelMetadataName: "shop"}
		return len(w.rules.Load().Budgeted(&shop.Pod(1, withHubSecret).Spec, labels)) > 0
	}
	if paced() {
		t.Error("a pod with a pull secret is paced by the anonymous quota")
	}
	w.see(t.Context(), before, after)
	if !paced() {
		t.Error("a pod that is known to pull anonymously is not paced")
	}
}
