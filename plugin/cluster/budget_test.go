package cluster

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

func TestSharingARegistryWithPaceIsAProblemOnlyIfTheRegistryHasALimit(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		account  v1alpha1.AccountStatus
		problems int
	}{
		"no limit":         {},
		"a stated limit":   {account: v1alpha1.AccountStatus{Limit: 100}, problems: 1},
		"a measured limit": {account: v1alpha1.AccountStatus{Learned: &v1alpha1.LearnedLimit{MaxInFlight: 4}}, problems: 1},
	} {
		budget := &v1alpha1.PullBudget{Status: v1alpha1.PullBudgetStatus{
			Accounts:   []v1alpha1.AccountStatus{tc.account},
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionOwnImageApart, Status: metav1.ConditionFalse}},
		}}
		if got := budgetRows(budget)[0].Problems; len(got) != tc.problems {
			t.Errorf("%s: problems %v, want %d", name, got, tc.problems)
		}
	}
}
