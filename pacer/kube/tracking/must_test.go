package tracking

import (
	"testing"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

func mustRules(t *testing.T, budgets []v1alpha1.PullBudget, policies ...v1alpha1.PacePolicy) *ruleset.Rules {
	t.Helper()
	r, err := ruleset.NewRules(budgets, policies)
	if err != nil {
		t.Fatalf("NewRules: %v", err)
	}
	return r
}
