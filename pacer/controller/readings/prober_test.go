package readings

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// answers are the statuses of a registry that refuses, the next one first.
type answers struct {
	shaper
	left []int
}

func (a *answers) Probe(context.Context, string) (quota.Observation, error) {
	defer func() { a.left = a.left[1:] }()
	return quota.Observation{Status: a.left[0]}, errors.New("refused")
}

// message returns the message of a log line.
func message(t *testing.T, line string) string {
	t.Helper()
	var said struct{ Msg string }
	if err := json.Unmarshal([]byte(line), &said); err != nil {
		t.Fatal(err)
	}
	return said.Msg
}

// A registry that refuses probes without a login is no fault, so it is logged once. If we have a login, each refusal
// is logged, and so is each missing answer.
func TestPrivateRegistriesAreLoggedOnce(t *testing.T) {
	t.Parallel()
	login := &v1alpha1.BudgetCredentials{SecretName: "hub"}
	for name, tc := range map[string]struct {
		credentials *v1alpha1.BudgetCredentials
		statuses    []int
		want        []string
	}{
		"without a login": {nil, []int{401, 401, 403, 401}, []string{"registry requires credentials"}},
		"with a login":    {login, []int{401, 403}, []string{"probe failed", "probe failed"}},
		"no answer":       {nil, []int{0, 0}, []string{"probe failed", "probe failed"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var got []string
			logger := funcr.NewJSON(func(line string) { got = append(got, message(t, line)) }, funcr.Options{})
			registry := &answers{left: tc.statuses}
			p := NewProber(func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return registry, nil }, func(core.AccountID, string) {}, time.Now, func() {})
			budget := &v1alpha1.PullBudget{Spec: v1alpha1.PullBudgetSpec{Registry: "registry.example.com", Credentials: tc.credentials}}
			for range tc.statuses {
				p.probe(log.IntoContext(t.Context(), logger), engine.Probe{Account: "registry.example.com/anonymous"}, "", budget, "acme/api")
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("logged (-want +got):\n%s", diff)
			}
		})
	}
}

// Probes ask for an image of the account. One that the registry does not have would leave all tenants without results.
func TestProbesKeepToAnImageThatExists(t *testing.T) {
	t.Parallel()
	const account = "hub.corp/anonymous"
	registry := shaper{"hub.corp/shop:1": 1, "hub.corp/shop:2": 1}
	p := NewProber(func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return registry, nil }, func(core.AccountID, string) {}, time.Now, func() {})
	budget := &v1alpha1.PullBudget{Spec: v1alpha1.PullBudgetSpec{Registry: "hub.corp"}}
	for _, step := range []struct{ named, asked core.Image }{
		{"hub.corp/shop:1", "hub.corp/shop:1"},
		{"hub.corp/blog:wrong", "hub.corp/shop:1"},
		{"hub.corp/shop:2", "hub.corp/shop:2"},
	} {
		p.LookUpImages(t.Context(), []tracking.PacedImage{{Image: step.named, Account: account}}, func(core.AccountID) *v1alpha1.PullBudget { return budget })
		p.Wait()
		if got := p.begin(account, budget, time.Now()); got != string(step.asked) {
			t.Errorf("after a pod named %s, probes ask for %s, want %s", step.named, got, step.asked)
		}
	}
}
