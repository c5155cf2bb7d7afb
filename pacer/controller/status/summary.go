package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// renewSummaryEvery is how often an unchanged summary is written. Tenants take it for the controller's heartbeat, which is fresh for
// 30 s, and a cycle comes at least every 5 s.
const renewSummaryEvery = 10 * time.Second

// Publisher writes the [v1alpha1.Summary] for users who may not read PullBudgets. It is on a Lease, because the controller writes those
// already, and a Role can open a single one to everybody. Only the controller's cycles use it, so it has no lock.
type Publisher struct {
	Client    client.Client
	Books     *Writer
	Namespace string
	Version   string

	comparedAt, writtenAt time.Time
	written               string
}

// Publish notes that a cycle has completed, and writes the figures that Books has recorded.
func (p *Publisher) Publish(ctx context.Context, now time.Time, cy *Cycle) error {
	if isWithin(now, p.comparedAt, bookEvery) {
		return nil
	}
	p.comparedAt = now
	text := p.summarize(cy).String()
	if text == p.written && isWithin(now, p.writtenAt, renewSummaryEvery) {
		return nil
	}
	if err := p.write(ctx, now, text); err != nil {
		return fmt.Errorf("writing Lease %s: %w", v1alpha1.SummaryLease, err)
	}
	p.written = text
	p.writtenAt = now
	return nil
}

// isWithin reports whether less than d has passed since then. It is false if the clock was set back.
func isWithin(now, then time.Time, d time.Duration) bool {
	passed := now.Sub(then)
	return passed >= 0 && passed < d
}

func (p *Publisher) summarize(cy *Cycle) v1alpha1.Summary {
	var budgets []v1alpha1.PullBudget
	for name, cached := range cy.Budgets {
		budget := *cached
		if last := p.Books.written[name]; last != nil { // the cache may not have that status yet
			budget.Status = last.status
		}
		budgets = append(budgets, budget)
	}
	var policies []v1alpha1.PacePolicy
	for name, policy := range cy.Policies {
		if !slices.ContainsFunc(cy.Invalid, func(e *ruleset.InvalidError) bool { return e.Kind == "PacePolicy" && e.Name == name }) {
			policies = append(policies, *policy)
		}
	}
	return v1alpha1.Summarize(budgets, policies)
}

func (p *Publisher) write(ctx context.Context, now time.Time, summary string) error {
	lease := &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: p.Namespace, Name: v1alpha1.SummaryLease,
			Annotations: map[string]string{v1alpha1.AnnotationSummary: summary, v1alpha1.AnnotationVersion: p.Version},
		},
		Spec: coordinationv1.LeaseSpec{RenewTime: new(metav1.NewMicroTime(now))},
	}
	owner := client.FieldOwner(v1alpha1.FieldManager)
	err := p.Client.Patch(ctx, lease.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(v1alpha1.Mark(lease))), owner)
	if apierrors.IsNotFound(err) {
		return p.Client.Create(ctx, lease, owner)
	}
	return err
}
