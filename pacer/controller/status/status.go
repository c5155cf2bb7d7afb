// Package status tells people what a cycle of the controller knew and decided: in the statuses of PullBudgets and
// PacePolicies, in conditions and Events on held objects, at /v1/budgets, and in a summary for tenants.
//
// It decides nothing and releases nothing. It knows only the [Cycle] that it is given.
package status

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Cycle is what a cycle knew and decided.
type Cycle struct {
	Decision engine.Decision
	State    engine.State // what must survive a restart
	Tracker  *tracking.Tracker
	Budgets  map[string]*v1alpha1.PullBudget
	Policies map[string]*v1alpha1.PacePolicy
	// Invalid are the PullBudgets and PacePolicies that cannot be used. Rules has the others.
	Invalid []*ruleset.InvalidError
	Rules   *ruleset.Rules
	Self    client.ObjectKey // the pod that this program runs in
	// NodesBarred says why no node can be held. Empty: nodes can be held.
	NodesBarred string
	// Shadows has, by PacePolicy, what mode Enforce would have done.
	Shadows map[string]*v1alpha1.ShadowStatus
	// Risks has, by PullBudget, the workloads that would wait if a node were lost.
	Risks map[string][]engine.Risk
	// Concentrated are the workloads that stand on fewer nodes than without Pace, the fullest first.
	Concentrated []engine.Crowded
	// NotEvicted are the workloads whose waiting pods Pace does not replace.
	NotEvicted []engine.BlockedEviction
}

// budgetOf returns the PullBudget that declares an account. It returns nil if that is gone.
func (cy *Cycle) budgetOf(id core.AccountID) *v1alpha1.PullBudget {
	return cy.Budgets[cy.Tracker.BudgetOf(id)]
}

// firstBudget returns the name of the PullBudget that stores what belongs to no account. It is empty if there is none.
func (cy *Cycle) firstBudget() string {
	if len(cy.Budgets) == 0 {
		return ""
	}
	return slices.Min(slices.Collect(maps.Keys(cy.Budgets)))
}

// ToldOn reports whether Events about pods of a workload are recorded on the workload.
func ToldOn(owner workload.Owner) bool {
	return workload.KindOf(owner.Kind).Eventful
}

// Find returns the object for an Event, or nil if the cache does not have it. watched is false for kinds that Pace
// does not watch, so that a later call would not find it either.
func Find(ctx context.Context, reader client.Reader, t *tracking.Tracker, owner workload.Owner) (object client.Object, watched bool) {
	if owner.Kind == workload.RolloutKind {
		if rollout := t.RolloutOf(owner); rollout != nil {
			return rollout, true
		}
		return nil, true
	}
	switch kind := workload.KindOf(owner.Kind); {
	case owner.Kind == "Pod", t.Watches(kind):
		object = kind.Object.DeepCopyObject().(client.Object)
	case owner.Kind == "Node":
		object = &corev1.Node{}
	case owner.Kind == "PullBudget":
		object = &v1alpha1.PullBudget{}
	default:
		return nil, false
	}
	if !tryGet(ctx, reader, client.ObjectKey{Namespace: owner.Namespace, Name: owner.Name}, object) {
		return nil, true
	}
	return object, true
}

// tryGet reads an object that a report can do without, and reports whether that succeeded. It logs every error except NotFound.
func tryGet(ctx context.Context, reader client.Reader, key client.ObjectKey, object client.Object) bool {
	err := reader.Get(ctx, key, object)
	if client.IgnoreNotFound(err) != nil {
		log.FromContext(ctx).Error(err, "object not read for a status or an Event", "type", fmt.Sprintf("%T", object), "object", key.String())
	}
	return err == nil
}
