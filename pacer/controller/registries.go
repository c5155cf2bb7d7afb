package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

const (
	registriesEvery   = time.Second      // how often we look for registries that have no PullBudget
	registriesRefused = 10 * time.Second // the same after the API server refused one: roles come and go
	// maxFound is how many PullBudgets Pace makes. Whoever may make pods may have many registries.
	maxFound = 64
	// fairFound is for how many registries a namespace gets a PullBudget when places are short.
	fairFound = 8
)

// registries makes a PullBudget for each registry that pods pull from and that has none. It deletes that once a person
// has written one, or no pod has used it for long.
type registries struct {
	client client.Client
	// logins returns the names of the Secrets with a login for a registry.
	logins      func(ctx context.Context, host string) ([]string, error)
	lookAgainAt time.Time
	retryAt     time.Time // when the API server may be asked again after a failure
	// created has the PullBudgets for Docker Hub that the current search has made. Gated pods need them before the watch shows them.
	created []change
}

// mayDiscover reports whether the API server lets Pace create PullBudgets.
func mayDiscover(ctx context.Context, c client.Writer) (bool, error) {
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: "create", Group: v1alpha1.Group, Resource: "pullbudgets"}}}
	if err := c.Create(ctx, review); err != nil {
		return false, fmt.Errorf("asking whether PullBudgets may be created: %w", err)
	}
	return review.Status.Allowed, nil
}

// find searches for registries if that is due, and returns what new PullBudgets mean for the engine. It is due at once if admission
// has gated a pod for a PullBudget that it expects: the next decision would release that pod as one that nothing paces.
func (r *registries) find(ctx context.Context, now time.Time, o *objects) []engine.Event {
	if now.Before(r.retryAt) || now.Before(r.lookAgainAt) && !o.tracker.HoldsWithoutBudget(core.DockerHub) {
		return nil
	}
	r.lookAgainAt = now.Add(registriesEvery)
	r.created = nil
	budgets := values(o.budgets)
	if err := errors.Join(r.expire(ctx, now, budgets, o.tracker), r.update(ctx, budgets, o.tracker.Registries())); err != nil {
		r.retryAt = now.Add(registriesRefused)
		if apierrors.IsForbidden(err) { // the installation has turned discovery off
			log.FromContext(ctx).V(1).Info("no permission to create PullBudgets", "cause", err.Error())
		} else {
			log.FromContext(ctx).Error(err, "registries not found")
		}
	}
	return o.observe(now, r.created)
}

func (r *registries) update(ctx context.Context, budgets []v1alpha1.PullBudget, uses map[string]*ruleset.RegistryUse) error {
	for _, b := range ruleset.Replaced(budgets) {
		if _, err := r.delete(ctx, &b, "another PullBudget replaces it"); err != nil {
			return err
		}
	}
	known := ruleset.Known{Budgets: budgets}
	if hub := uses[core.DockerHub]; hub != nil && len(hub.Secrets) > 0 {
		var err error
		if known.Secrets, err = r.logins(ctx, core.DockerHub); err != nil {
			return err
		}
	}
	// The notes are for `install`. The controller says the same in the condition PullSecretsPaced, which follows the pods.
	proposals, _ := ruleset.Propose(uses, known)
	shares := newFoundShares(budgets, uses)
	unused := slices.DeleteFunc(ruleset.LongestUnused(budgets), func(b v1alpha1.PullBudget) bool { return uses[inspect.Host(b.Spec.Registry)] != nil })
	for _, p := range proposals {
		use := uses[p.Budget.Spec.Registry]
		if !shares.allow(use) || len(p.Budget.Spec.Validate()) > 0 { // image names allow hosts that PullBudgets do not
			continue
		}
		if shares.total >= maxFound {
			if len(unused) == 0 {
				return nil
			}
			if deleted, err := r.delete(ctx, &unused[0], "the maximum number of PullBudgets is reached"); !deleted {
				return err
			}
			unused = unused[1:]
			shares.total--
		}
		shares.add(use)
		err := r.client.Create(ctx, &p.Budget, client.FieldOwner(v1alpha1.FieldManager))
		switch {
		case err == nil:
			log.FromContext(ctx).Info("registry found", "registry", p.Budget.Spec.Registry, "budget", p.Budget.Name)
			if p.Budget.Spec.Registry == core.DockerHub {
				r.created = append(r.created, change{object: &p.Budget})
			}
		case apierrors.IsAlreadyExists(err): // made a moment ago, and not in the cache yet
		case apierrors.IsInvalid(err): // one tenant's registry must not keep the others from being found
			log.FromContext(ctx).V(1).Info("PullBudget not accepted", "registry", p.Budget.Spec.Registry, "cause", err.Error())
		default:
			return fmt.Errorf("creating a PullBudget for %s: %w", p.Budget.Spec.Registry, err)
		}
	}
	return nil
}

// expire deletes the PullBudgets that Pace made and that no pod has used for [ruleset.UnusedFor].
func (r *registries) expire(ctx context.Context, now time.Time, budgets []v1alpha1.PullBudget, tracker *tracking.Tracker) error {
	for _, b := range ruleset.LongestUnused(budgets) {
		// The status may not show a pod that has just been created.
		if now.Sub(ruleset.UnusedSince(&b)) < ruleset.UnusedFor || tracker.FoundInUse().Has(b.Name) {
			continue
		}
		if _, err := r.delete(ctx, &b, "no pod uses it"); err != nil {
			return err
		}
	}
	return nil
}

// delete deletes a PullBudget unless it has changed. It reports whether the PullBudget is gone.
func (r *registries) delete(ctx context.Context, b *v1alpha1.PullBudget, why string) (bool, error) {
	unchanged := client.Preconditions(metav1.Preconditions{UID: &b.UID, ResourceVersion: &b.ResourceVersion})
	switch err := r.client.Delete(ctx, b, unchanged); {
	case err == nil:
		log.FromContext(ctx).Info("PullBudget deleted", "budget", b.Name, "cause", why)
	case apierrors.IsConflict(err):
		return false, nil
	case !apierrors.IsNotFound(err):
		return false, fmt.Errorf("deleting PullBudget %q: %w", b.Name, err)
	}
	return true, nil
}

// foundShares counts the PullBudgets that Pace made, so that no namespace can use up all [maxFound].
type foundShares struct {
	total       int
	byNamespace map[string]int // those for registries that the namespace pulls from
}

func newFoundShares(budgets []v1alpha1.PullBudget, uses map[string]*ruleset.RegistryUse) *foundShares {
	s := &foundShares{byNamespace: map[string]int{}}
	for _, b := range budgets {
		if b.Found() {
			s.add(uses[inspect.Host(b.Spec.Registry)])
		}
	}
	return s
}

// add counts a PullBudget. use is nil if nothing pulls from its registry.
func (s *foundShares) add(use *ruleset.RegistryUse) {
	s.total++
	if use == nil {
		return
	}
	for namespace := range use.Namespaces {
		s.byNamespace[namespace]++
	}
}

// allow reports whether a registry may get a PullBudget. The first half of the places is for anybody. The second half is for
// registries of namespaces that have few.
func (s *foundShares) allow(use *ruleset.RegistryUse) bool {
	for namespace := range use.Namespaces {
		if s.byNamespace[namespace] < fairFound {
			return true
		}
	}
	return s.total < maxFound/2
}
