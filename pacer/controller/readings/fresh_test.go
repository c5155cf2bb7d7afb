package readings

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// oneAnswer is a registry that gives one answer, and counts its probes.
type oneAnswer struct {
	answer quota.Observation
	probes int
}

func (a *oneAnswer) Probe(context.Context, string) (quota.Observation, error) {
	a.probes++
	return a.answer, nil
}

func (a *oneAnswer) Shape(context.Context, string) (int, string, error) { return 1, "", nil }

func freshProbesOf(registry *oneAnswer, account v1alpha1.AccountStatus, now *time.Time) *FreshProbes {
	budget := shop.Budget(100)
	budget.Status.Accounts = []v1alpha1.AccountStatus{account}
	open := func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return registry, nil }
	return NewFreshProbes(open, shop.Cluster(budget).Build(), func() time.Time { return *now })
}

func TestWhatAFreshProbeSaysOfAPull(t *testing.T) {
	t.Parallel()
	reached := v1alpha1.AccountStatus{SentAt: &metav1.MicroTime{Time: shop.Start}}
	empty := quota.Observation{Status: 200, Header: quota.Header{HasRemaining: true}}
	cases := map[string]struct {
		answer         quota.Observation
		account        v1alpha1.AccountStatus
		login          bool
		head, download pullfirst.Risk
	}{
		"served":                        {answer: quota.Observation{Status: 200}},
		"private":                       {answer: quota.Observation{Status: 401}, login: true},
		"missing":                       {answer: quota.Observation{Status: 404}, head: pullfirst.ImageMissing, download: pullfirst.ImageMissing},
		"server error":                  {answer: quota.Observation{Status: 503}, head: pullfirst.RegistryFails, download: pullfirst.RegistryFails},
		"no answer any more":            {account: reached, head: pullfirst.RegistryFails, download: pullfirst.RegistryFails},
		"only nodes reach the registry": {},
		"throttled":                     {answer: quota.Observation{Status: 429}, head: pullfirst.QuotaShort, download: pullfirst.QuotaShort},
		"others used the quota up":      {answer: empty, download: pullfirst.QuotaShort},
		"the pod has its own quota":     {answer: empty, login: true},
		"probes are charged":            {answer: quota.Observation{Status: 404}, account: v1alpha1.AccountStatus{ProbesChargedSince: &metav1.Time{Time: shop.Start}}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			probes := freshProbesOf(&oneAnswer{answer: c.answer}, c.account, new(shop.Start))
			image := ruleset.Budgeted{Image: "docker.io/acme/web:v2", Budget: "hub", Login: c.login}
			if head, download := probes.Risk(t.Context(), image, false), probes.Risk(t.Context(), image, true); head != c.head || download != c.download {
				t.Errorf("risks %q with the image and %q without, want %q and %q", head, download, c.head, c.download)
			}
		})
	}
}

func TestTheDeletionsOfOneMomentShareAProbe(t *testing.T) {
	t.Parallel()
	registry, now := &oneAnswer{answer: quota.Observation{Status: 200}}, shop.Start
	probes := freshProbesOf(registry, v1alpha1.AccountStatus{}, &now)
	image := ruleset.Budgeted{Image: "docker.io/acme/web:v2", Budget: "hub"}
	for range 500 {
		probes.Risk(t.Context(), image, true)
	}
	registry.answer.Status = 503
	now = now.Add(pullfirst.AnswerValidFor)
	if risk := probes.Risk(t.Context(), image, true); risk != pullfirst.RegistryFails || registry.probes != 2 {
		t.Errorf("risk %q after %d probes, want RegistryFails after 2", risk, registry.probes)
	}
}

func TestARepositoryThatHidesItsRunningImageShowsNothingMissing(t *testing.T) {
	t.Parallel()
	probes := freshProbesOf(&oneAnswer{answer: quota.Observation{Status: 404}}, v1alpha1.AccountStatus{}, new(shop.Start))
	next := ruleset.Budgeted{Image: "docker.io/acme/web:v2", Budget: "hub"}
	for running, want := range map[core.Image]pullfirst.Risk{"": pullfirst.ImageMissing, "docker.io/acme/web:v1": ""} {
		got, err := probes.Check(t.Context(), deletions.ProbeRequest{Images: []deletions.ProbedImage{{Image: next, Running: running}}})
		if err != nil || got.Risk != want {
			t.Errorf("beside the running image %q: risk %q, want %q; error %v", running, got.Risk, want, err)
		}
	}
}
