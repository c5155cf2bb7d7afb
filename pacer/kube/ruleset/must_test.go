package ruleset

import (
	"testing"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

func mustRules(t *testing.T, budgets []v1alpha1.PullBudget, policies ...v1alpha1.PacePolicy) *Rules {
	t.Helper()
	r, err := NewRules(budgets, policies)
	if err != nil {
		t.Fatalf("NewRules: %v", err)
	}
	return r
}
