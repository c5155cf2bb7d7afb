package cluster

import (
	"context"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Visible is what a user may know of the PullBudgets.
type Visible struct {
	Budgets []v1alpha1.PullBudget
	// Note is for a user who only gets their summary, and says what that lacks.
	Note string
}

// VisibleBudgets reads every PullBudget, or their summary if the user may not. That does not say which pods a PullBudget selects, so
// it cannot price a pull. names are PullBudgets that the user asks for.
func VisibleBudgets(ctx context.Context, c client.Reader, names ...string) (Visible, error) {
	budgets, err := Budgets(ctx, c)
	if !apierrors.IsForbidden(err) {
		return Visible{Budgets: budgets}, err
	}
	summary, published := readSummary(ctx, c, names)
	if !published {
		return Visible{}, err
	}
	note := "You may not list PullBudgets, so the names of workloads, credentials and teams are hidden."
	if summary.LeftOut > 0 {
		note += fmt.Sprintf(" Accounts that are left out: %d.", summary.LeftOut)
	}
	return Visible{Budgets: summary.Budgets, Note: note}, nil
}

// FiguresOfBudgets is [VisibleBudgets] for a command that shows them beside something else.
func FiguresOfBudgets(ctx context.Context, c client.Reader) ([]v1alpha1.PullBudget, error) {
	visible, err := VisibleBudgets(ctx, c)
	return visible.Budgets, err
}

// VisiblePolicies reads every PacePolicy, or their summary if the user may not. Its selectors work only for the given labels.
func VisiblePolicies(ctx context.Context, c client.Reader, labels ...map[string]string) ([]v1alpha1.PacePolicy, error) {
	policies, err := Policies(ctx, c)
	if !apierrors.IsForbidden(err) {
		return policies, err
	}
	var names []string
	for _, set := range labels {
		for key, value := range set {
			names = append(names, key, value)
		}
	}
	summary, published := readSummary(ctx, c, names)
	if !published {
		return nil, err
	}
	return summary.Policies, nil
}

// readSummary returns false if there is no summary to read. The caller then reports the permission that the user lacks.
func readSummary(ctx context.Context, c client.Reader, known []string) (v1alpha1.Summary, bool) {
	var lease coordinationv1.Lease
	if c.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: v1alpha1.SummaryLease}, &lease) != nil {
		return v1alpha1.Summary{}, false
	}
	summary, err := v1alpha1.ParseSummary(lease.Annotations[v1alpha1.AnnotationSummary])
	summary.Reveal(known...)
	return summary, err == nil
}
