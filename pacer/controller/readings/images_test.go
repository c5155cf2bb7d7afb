package readings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/test/shop"
)

// shaper is a registry that knows some images.
type shaper map[string]int

func (s shaper) Probe(context.Context, string) (quota.Observation, error) {
	return quota.Observation{}, errors.New("not asked for")
}

func (s shaper) Shape(_ context.Context, ref string) (int, string, error) {
	if n, ok := s[ref]; ok {
		return n, "", nil
	}
	return 0, "", errors.New("no answer")
}

// empty is a registry without images.
type empty struct{ shaper }

func (empty) Shape(context.Context, string) (int, string, error) {
	return 0, "", fmt.Errorf("asking: %w", registry.ErrNoImage)
}

// A caller that has no time to wait gets the answer later. If nobody can tell, we do not ask again at once.
func TestImagesAreLookedAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		looks := 0
		reader := shop.Cluster(&v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}}).Build()
		q := NewImages(func(context.Context, *v1alpha1.PullBudget) (Asker, error) {
			looks++
			time.Sleep(time.Second) // of the bubble's clock, which costs no time
			return shaper{"docker.io/acme/api:2": 2}, nil
		}, reader, time.Now)
		want := func(name string, within time.Duration, looked int, manifests ...int) {
			t.Helper()
			ctx, cancel := context.WithTimeout(t.Context(), within)
			defer cancel()
			for i, image := range []ruleset.Budgeted{{Image: "docker.io/acme/api:2", Budget: "hub"}, {Image: "docker.io/acme/gone:1", Budget: "hub"}} {
				if got := q.Manifests(ctx, image); got != manifests[i] {
					t.Errorf("%s: %s has %d manifests, want %d", name, image.Image, got, manifests[i])
				}
			}
			if looks != looked {
				t.Errorf("%s: looked %d times, want %d", name, looks, looked)
			}
		}
		want("without time", 100*time.Millisecond, 1, 0, 0)
		want("with time", 5*time.Second, 2, 2, 0)
		want("again", 5*time.Second, 2, 2, 0)
		time.Sleep(unknownLasts) // of the bubble's clock too
		want("after a while", 5*time.Second, 3, 2, 0)
	})
}

// We believe that an image is missing only if a kubelet would also be told so. The registry may hide it from us, a
// mirror may have it, or pulls may fail for another reason.
func TestAnImageIsMissingOnlyWhereThatIsSure(t *testing.T) {
	t.Parallel()
	const image = "docker.io/acme/api:typo"
	paused := v1alpha1.PullBudgetStatus{Accounts: []v1alpha1.AccountStatus{{Account: "docker.io/anonymous", Breaker: &v1alpha1.BreakerStatus{State: "paused"}}}}
	charged := v1alpha1.PullBudgetStatus{Accounts: []v1alpha1.AccountStatus{{Account: "docker.io/anonymous", ProbesChargedSince: &metav1.Time{Time: shop.Start}}}}
	login := &v1alpha1.BudgetCredentials{SecretName: "hub"}
	for name, tc := range map[string]struct {
		spec   v1alpha1.PullBudgetSpec
		status v1alpha1.PullBudgetStatus
		login  bool // the pod has a pull secret
		want   int
	}{
		"public":                              {want: v1alpha1.NoImage},
		"asked without the login of the pod":  {login: true},
		"asked with a login":                  {spec: v1alpha1.PullBudgetSpec{Identity: v1alpha1.Credentials, Credentials: login}, login: true, want: v1alpha1.NoImage},
		"asked without the login of the node": {spec: v1alpha1.PullBudgetSpec{Identity: v1alpha1.NodeCredentials}},
		"behind a mirror":                     {spec: v1alpha1.PullBudgetSpec{Mirrors: []string{"mirror.corp.example"}}},
		"of a cache before the registry":      {spec: v1alpha1.PullBudgetSpec{Registry: "quay.io", UpstreamOf: []string{"docker.io"}}},
		"where pulls fail":                    {status: paused},
		"where a HEAD is charged":             {status: charged},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			budget := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: tc.spec, Status: tc.status}
			budget.Spec.Registry = cmp.Or(tc.spec.Registry, "docker.io")
			now := shop.Start
			q := NewImages(func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return empty{}, nil }, shop.Cluster(budget).Build(), func() time.Time { return now })
			asked := ruleset.Budgeted{Image: image, Budget: "hub", Login: tc.login}
			if got := q.Manifests(t.Context(), asked); got != tc.want {
				t.Errorf("%d manifests, want %d", got, tc.want)
			}
			q.open = func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return shaper{image: 1}, nil }
			now = now.Add(missingLasts)
			if got := q.Manifests(t.Context(), asked); tc.want != 0 && got != 1 {
				t.Errorf("%d manifests after it was pushed, want 1", got)
			}
		})
	}
}
