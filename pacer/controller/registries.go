package controller

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube"
)

const (
	registriesEvery   = time.Second      // how often we look for registries that have no PullBudget
	registriesRefused = 10 * time.Second // the same after the API server refused one: roles come and go
	// maxFound is how many PullBudgets Pace makes. Whoever may make pods may have many registries.
	maxFound = 64
)

// registries makes a PullBudget for each registry that pods pull from and that has none. It takes it away once people
// have written one.
type registries struct {
	client client.Client
	// logins returns the names of the Secrets with a login for a registry.
	logins      func(ctx context.Context, host string) ([]string, error)
	lookAgainAt time.Time
}

func (r *registries) find(ctx context.Context, now time.Time, o *objects) {
	if now.Before(r.lookAgainAt) {
		return
	}
	r.lookAgainAt = now.Add(registriesEvery)
	if err := r.update(ctx, values(o.budgets), o.tracker.Registries()); err != nil {
		r.lookAgainAt = now.Add(registriesRefused)
		if apierrors.IsForbidden(err) { // the installation has turned discovery off
			log.FromContext(ctx).V(1).Info("no permission to create PullBudgets", "cause", err.Error())
		} else {
			log.FromContext(ctx).Error(err, "registries not found")
		}
	}
}

func (r *registries) update(ctx context.Context, budgets []v1alpha1.PullBudget, uses map[string]*kube.RegistryUse) error {
	for _, b := range kube.Replaced(budgets) {
		unchanged := client.Preconditions(metav1.Preconditions{UID: &b.UID, ResourceVersion: &b.ResourceVersion})
		if err := r.client.Delete(ctx, &b, unchanged); client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
			return fmt.Errorf("deleting PullBudget %q: %w", b.Name, err)
		}
	}
	known := kube.Known{Budgets: budgets}
	if hub := uses[core.DockerHub]; hub != nil && len(hub.Secrets) > 0 {
		var err error
		if known.Secrets, err = r.logins(ctx, core.DockerHub); err != nil {
			return err
		}
	}
	found := 0
	for _, b := range budgets {
		if b.Found() {
			found++
		}
	}
	// The notes are for `install`. The controller says the same in the condition PullSecretsPaced, which follows the pods.
	proposals, _ := kube.Propose(uses, known)
	for _, p := range proposals[:min(len(proposals), max(maxFound-found, 0))] {
		err := r.client.Create(ctx, &p.Budget, client.FieldOwner(v1alpha1.FieldManager))
		switch {
		case err == nil:
			log.FromContext(ctx).Info("registry found", "registry", p.Budget.Spec.Registry, "budget", p.Budget.Name)
		case !apierrors.IsAlreadyExists(err): // made a moment ago, and not in the cache yet
			return fmt.Errorf("making a PullBudget for %s: %w", p.Budget.Spec.Registry, err)
		}
	}
	return nil
}
