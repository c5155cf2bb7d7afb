package status

import (
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

func TestTheSummaryFollowsTheBooksAndStaysFresh(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(100)
	c := shop.Cluster().Build()
	p := &Publisher{Client: c, Books: NewWriter(c, nil, nil), Namespace: v1alpha1.Namespace}
	known := &Cycle{Budgets: map[string]*v1alpha1.PullBudget{budget.Name: budget}}
	const s = time.Second
	for _, step := range []struct {
		at, wantRenewed     time.Duration
		booked, wantVisible int64
	}{
		{at: 0, booked: 100, wantRenewed: 0, wantVisible: 100},
		{at: 1 * s, booked: 99, wantRenewed: 0, wantVisible: 100},
		{at: 2 * s, booked: 99, wantRenewed: 2 * s, wantVisible: 99},
		{at: 7 * s, booked: 99, wantRenewed: 2 * s, wantVisible: 99},
		{at: 12 * s, booked: 99, wantRenewed: 12 * s, wantVisible: 99},
	} {
		p.Books.written[budget.Name] = &writtenStatus{status: v1alpha1.PullBudgetStatus{Accounts: []v1alpha1.AccountStatus{{Remaining: step.booked}}}}
		if err := p.Publish(t.Context(), shop.Start.Add(step.at), known); err != nil {
			t.Fatal(err)
		}
		var lease coordinationv1.Lease
		if err := c.Get(t.Context(), client.ObjectKey{Namespace: v1alpha1.Namespace, Name: v1alpha1.SummaryLease}, &lease); err != nil {
			t.Fatal(err)
		}
		summary, err := v1alpha1.ParseSummary(lease.Annotations[v1alpha1.AnnotationSummary])
		if err != nil {
			t.Fatal(err)
		}
		renewed, visible := lease.Spec.RenewTime.Sub(shop.Start), summary.Budgets[0].Status.Accounts[0].Remaining
		if renewed != step.wantRenewed || visible != step.wantVisible {
			t.Errorf("at %s: renewed at %s with %d remaining, want %s and %d", step.at, renewed, visible, step.wantRenewed, step.wantVisible)
		}
	}
}
