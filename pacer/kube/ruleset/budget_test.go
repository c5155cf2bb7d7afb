package ruleset

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// TestTheMoreSpecificBudgetWins: if two PullBudgets match, the more specific one wins, whatever
// their age. If both are equally specific, the older one wins.
func TestTheMoreSpecificBudgetWins(t *testing.T) {
	t.Parallel()
	hub := kubetest.Budget("hub", "docker.io")
	login := kubetest.LoginBudget(func(m *v1alpha1.BudgetMatch) { m.PullSecretNames = []string{"hub"} })
	login.CreationTimestamp = metav1.NewTime(kubetest.Start.Add(time.Hour))
	cache := kubetest.Budget("cache", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec.UpstreamOf = []string{"cache.corp"}
		b.Spec.Identity = v1alpha1.NodeCredentials
	})
	cache.CreationTimestamp = metav1.NewTime(kubetest.Start.Add(2 * time.Hour))
	tests := map[string]struct {
		budgets []v1alpha1.PullBudget
		pod     *corev1.Pod
		want    core.AccountID
	}{
		"the one for its secret":              {[]v1alpha1.PullBudget{hub, login}, kubetest.Pod("1", 1, kubetest.WithSecrets("hub")), "docker.io/hub"},
		"the default without the secret":      {[]v1alpha1.PullBudget{hub, login}, kubetest.Pod("1", 1), "docker.io/anonymous"},
		"the older of two defaults":           {[]v1alpha1.PullBudget{cache, hub}, kubetest.Pod("1", 1), "docker.io/anonymous"},
		"a cache draws on what it fetches of": {[]v1alpha1.PullBudget{hub, cache}, kubetest.Pod("1", 1, func(p *corev1.Pod) { p.Spec.Containers[0].Image = "cache.corp/acme/web:1" }), "docker.io/node-credentials"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			everyNode := map[string][]string{"hub": {""}, "login": {""}, "cache": {""}}
			accounts := AccountIDs(BudgetsFor(mustRules(t, tc.budgets), hostOf(tc.pod), &tc.pod.Spec, nil), everyNode)
			if len(accounts) == 0 || accounts[0] != tc.want {
				t.Errorf("draws on %q, want %q first", accounts, tc.want)
			}
		})
	}
}

func hostOf(p *corev1.Pod) string { return inspect.Pulls(&p.Spec)[0].Host }
