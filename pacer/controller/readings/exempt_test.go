package readings

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/test/shop"
)

// inspected is a registry with one answer for images, and one for probes.
type inspected struct {
	shaper
	image  registry.Image
	err    error
	probe  quota.Observation
	probes int
}

func (r *inspected) Inspect(context.Context, string) (registry.Image, error) { return r.image, r.err }

func (r *inspected) Probe(context.Context, string) (quota.Observation, error) {
	r.probes++
	return r.probe, nil
}

func TestAnImageIsExemptOnlyBesideAProbeWithALimit(t *testing.T) {
	t.Parallel()
	limit := quota.Header{Limit: 100, HasLimit: true, HasRemaining: true}
	limited := quota.Observation{Status: 200, Header: limit}
	bare := registry.Image{Manifests: 1, NoLimit: true}
	for name, tc := range map[string]struct {
		registry inspected
		edit     func(*v1alpha1.PullBudget)
		exempt   bool
		probes   int
	}{
		"exempt":                   {registry: inspected{image: bare, probe: limited}, exempt: true, probes: 1},
		"exempt, account empty":    {registry: inspected{image: bare, probe: quota.Observation{Status: 429, Header: limit}}, exempt: true, probes: 1},
		"counted":                  {registry: inspected{image: registry.Image{Manifests: 1}, probe: limited}},
		"a proxy strips headers":   {registry: inspected{image: bare, probe: quota.Observation{Status: 200}}, probes: 1},
		"the probe gets an error":  {registry: inspected{image: bare, probe: quota.Observation{Status: 503}}, probes: 1},
		"the image gets an error":  {registry: inspected{err: errors.New("status 503"), probe: limited}},
		"no repository to compare": {registry: inspected{image: bare, probe: limited}, edit: func(b *v1alpha1.PullBudget) { b.Spec.Registry = "ghcr.io" }},
		"a declared limit":         {registry: inspected{image: bare, probe: limited}, edit: func(b *v1alpha1.PullBudget) { b.Spec.Limit = shop.Budget(1).Spec.Limit }},
		"a paid plan": {registry: inspected{image: bare}, edit: func(b *v1alpha1.PullBudget) {
			b.Status.Accounts = []v1alpha1.AccountStatus{{Account: "docker.io/anonymous", Unlimited: true}}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			budget := shop.Budget(1)
			budget.Spec.Limit = nil
			if tc.edit != nil {
				tc.edit(budget)
			}
			open := func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return &tc.registry, nil }
			images := NewImages(open, shop.Cluster(budget).Build(), time.Now)
			image := ruleset.Budgeted{Image: "docker.io/acme/api:2", Budget: "hub"}
			images.Manifests(t.Context(), image)
			if got := images.Exempt(image); got != tc.exempt || tc.registry.probes != tc.probes {
				t.Errorf("exempt: %t after %d probes, want %t after %d", got, tc.registry.probes, tc.exempt, tc.probes)
			}
		})
	}
}
