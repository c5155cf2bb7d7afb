package ruleset

import (
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func TestInvalidRulesAreNamedAndLeftOut(t *testing.T) {
	t.Parallel()
	bad := kubetest.Budget("bad", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec.Match = &v1alpha1.BudgetMatch{NamespaceSelector: &metav1.LabelSelector{
			MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "a", Operator: "Nonsense"}}}}
	})
	rules, err := NewRules([]v1alpha1.PullBudget{bad, kubetest.Budget("hub", "docker.io")}, nil)
	var invalid *InvalidError
	if !errors.As(err, &invalid) || invalid.Name != "bad" || invalid.Kind != "PullBudget" {
		t.Errorf("error %v, want one about PullBudget bad", err)
	}
	if len(Budgets(rules)) != 1 || Budgets(rules)[0].Name != "hub" {
		t.Errorf("%d budgets are used, want hub alone", len(Budgets(rules)))
	}
}
