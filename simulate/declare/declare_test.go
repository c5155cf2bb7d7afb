package declare_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/simulate/declare"
)

func tenASecond() declare.Limit {
	return declare.Limit{Count: 10, Unit: registries.Pulls, Window: time.Second}
}

func named(name string, spec v1alpha1.PullBudgetSpec) v1alpha1.PullBudget {
	return v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec}
}

func TestThePrintedPullBudgetIsTheSimulatedOne(t *testing.T) {
	t.Parallel()
	for want, limit := range map[string]declare.Limit{
		"rate: 10/s, burst: 5":                     tenASecond(),
		"rate: 1/s, burst: 1":                      {Count: 1, Unit: registries.Pulls, Window: time.Second},
		"counts: Requests, pulls: 500, window: 1m": {Count: 500, Unit: registries.Requests, Window: time.Minute},
		"counts: Requests, rate: 7/90s, burst: 20": {Count: 7, Unit: registries.Requests, Window: 90 * time.Second, Burst: 20},
		"pulls: 1000, window: 6h":                  {Count: 2000, Unit: registries.Manifests, Window: 6 * time.Hour},
		"rate: 1/2s, burst: 1":                     {Count: 1, Unit: registries.Manifests, Window: time.Second},
		"rate: 12/s, burst: 5":                     {Count: 3, Unit: registries.Pulls, Window: 250 * time.Millisecond, Burst: 5},
	} {
		b, ok := declare.For("acme.azurecr.io", limit, nil)
		manifest := strings.Join(b.Manifest(), "\n")
		if !ok || !strings.HasSuffix(manifest, "limit: {source: Fixed, "+want+"}") {
			t.Fatalf("%+v: want %s in\n%s", limit, want, manifest)
		}
		echoed := strings.Split(b.Command(), "'")[1]
		for _, text := range []string{manifest, echoed} {
			var printed v1alpha1.PullBudget
			if err := yaml.UnmarshalStrict([]byte(text), &printed); err != nil {
				t.Fatalf("%v in\n%s", err, text)
			}
			if diff := cmp.Diff(b.Spec, printed.Spec); diff != "" {
				t.Errorf("%s (-simulated +printed)\n%s", text, diff)
			}
		}
	}
}

// Otherwise a cluster that has Pace would get a second PullBudget for the registry.
func TestANewPullBudgetIsTheOneThatTheControllerWouldCreate(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"public.ecr.aws", "ecr-public.aws.com", "acme.azurecr.io", "registry.gitlab.com", "harbor.example.com:8443"} {
		proposals, _ := ruleset.Propose(map[string]*ruleset.RegistryUse{host: {}}, ruleset.Known{})
		want := proposals[0].Budget
		if b, _ := declare.For(host, tenASecond(), nil); b.Exists || b.Name != want.Name || b.Spec.Identity != want.Spec.Identity {
			t.Errorf("%s: got %+v, want %+v", host, b, want)
		}
	}
}

func TestAnExistingPullBudgetIsPatched(t *testing.T) {
	t.Parallel()
	existing := []v1alpha1.PullBudget{
		named("ci", v1alpha1.PullBudgetSpec{Registry: "quay.io", Match: &v1alpha1.BudgetMatch{ServiceAccounts: []string{"ci"}}}),
		named("all; rm x", v1alpha1.PullBudgetSpec{Registry: "quay.io", Limit: &v1alpha1.Limit{MaxInFlight: 8}}),
		named("ghcr", v1alpha1.PullBudgetSpec{Registry: "example.com"}),
	}
	b, ok := declare.For("quay.io", tenASecond(), existing)
	const want = `kubectl patch pullbudget 'all; rm x' --type merge -p '{"spec":{"limit":{"source":"Fixed","rate":"10/s","burst":5}}}'`
	if !ok || b.Command() != want || b.Spec.Limit.MaxInFlight != 8 || existing[1].Spec.Limit.Burst != 0 {
		t.Errorf("got %s with %+v, want %s", b.Command(), b.Spec.Limit, want)
	}
	if b, _ := declare.For("ghcr.io", tenASecond(), existing); b.Exists || b.Name != "ghcr-2" {
		t.Errorf("got %+v, want a name that is not taken", b)
	}
}

func TestNothingIsDeclaredTwiceOrInvalidly(t *testing.T) {
	t.Parallel()
	first, _ := declare.For("quay.io", tenASecond(), nil)
	if _, ok := declare.For("quay.io", tenASecond(), []v1alpha1.PullBudget{named("quay", first.Spec)}); ok {
		t.Error("a declared limit is overwritten")
	}
	if _, ok := declare.For("$(reboot).example.com", tenASecond(), nil); ok {
		t.Error("an invalid host is accepted")
	}
	if _, ok := declare.For("quay.io", declare.Limit{Window: time.Second}, nil); ok {
		t.Error("a limit of 0 is accepted")
	}
	for _, host := range []string{"docker.io", "quay.io"} {
		if _, ok := declare.Published(registries.Of(host).Limit); ok {
			t.Errorf("%s reports its limit or publishes none, but has one to declare", host)
		}
	}
}

func TestMeasuredNeedsThrottledPullsOfTheWholeAccount(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		learned *v1alpha1.LearnedLimit
		want    declare.Limit
	}{
		"a quota": {&v1alpha1.LearnedLimit{Strain: "Throttled", ServedPerMinute: 120}, declare.Limit{Count: 120, Unit: registries.Pulls, Window: time.Minute}},
		"a rate": {&v1alpha1.LearnedLimit{Strain: "Throttled", ServedPerMinute: 120, Interval: &metav1.Duration{Duration: time.Second}},
			declare.Limit{Count: 120, Unit: registries.Pulls, Window: time.Minute, Burst: 2}},
		"nothing":       {},
		"slow":          {learned: &v1alpha1.LearnedLimit{Strain: "Slow", ServedPerMinute: 120}},
		"too few pulls": {learned: &v1alpha1.LearnedLimit{Strain: "Throttled", ServedPerMinute: 9}},
		"one namespace": {learned: &v1alpha1.LearnedLimit{Strain: "Throttled", ServedPerMinute: 120, OnlyFor: "ci"}},
	} {
		if got, ok := declare.Measured(v1alpha1.AccountStatus{Learned: tc.learned}); got != tc.want || ok != (tc.want.Count > 0) {
			t.Errorf("%s: got %+v, %t, want %+v", name, got, ok, tc.want)
		}
	}
}

// A start sends two requests.
func TestAMeasuredRateOfStartsIsALimitOnRequests(t *testing.T) {
	t.Parallel()
	account := v1alpha1.AccountStatus{StartRate: &v1alpha1.StartRate{PerMinute: 150, Burst: 12}}
	want := declare.Limit{Count: 300, Unit: registries.Requests, Window: time.Minute, Burst: 24}
	if got, ok := declare.Measured(account); got != want || !ok {
		t.Errorf("got %+v, %t; want %+v", got, ok, want)
	}
	account.StartRate.OnlyFor = "shop"
	if got, ok := declare.Measured(account); ok {
		t.Errorf("got %+v for all pods from the pull secrets of one namespace", got)
	}
}
