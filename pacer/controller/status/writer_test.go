package status

import (
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

func TestABudgetShowsNoAccountThatIsGone(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(100)
	budget.Status.Accounts = []v1alpha1.AccountStatus{{Account: "docker.io/anonymous"}}
	c := shop.Cluster(budget).WithStatusSubresource(budget).Build()
	known := &Cycle{Tracker: tracking.NewTracker(), Budgets: map[string]*v1alpha1.PullBudget{budget.Name: budget}}
	if err := NewWriter(c, NewOrders(nil, nil), nil).Write(t.Context(), shop.Start, known, true); err != nil {
		t.Fatal(err)
	}
	var written v1alpha1.PullBudget
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(budget), &written); err != nil {
		t.Fatal(err)
	}
	if accounts := written.Status.Accounts; len(accounts) > 0 {
		t.Errorf("the status still has %v, but the budget has no account", accounts)
	}
}

// The webhook goes by the headroom, so that cannot wait.
func TestPullsInFlightAloneAreWrittenSeldom(t *testing.T) {
	t.Parallel()
	statusWith := func(inFlight int32, headroom int64) v1alpha1.PullBudgetStatus {
		return v1alpha1.PullBudgetStatus{Accounts: []v1alpha1.AccountStatus{{InFlight: inFlight, Headroom: headroom}}}
	}
	written := writtenStatus{writtenAt: shop.Start, status: statusWith(1, 8)}
	for name, tc := range map[string]struct {
		after time.Duration
		next  v1alpha1.PullBudgetStatus
		write bool
	}{
		"nothing changed":   {time.Hour, statusWith(1, 8), false},
		"more pulls":        {bookEvery, statusWith(2, 8), false},
		"more pulls, later": {inFlightEvery, statusWith(2, 8), true},
		"less headroom":     {bookEvery, statusWith(2, 6), true},
	} {
		if write := !written.isCurrent(shop.Start.Add(tc.after), tc.next); write != tc.write {
			t.Errorf("%s: written %t, want %t", name, write, tc.write)
		}
	}
}
