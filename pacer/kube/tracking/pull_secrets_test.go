package tracking

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

const (
	refusedAsAnonymous = "429 Too Many Requests - Server message: toomanyrequests: You have reached your unauthenticated pull rate limit."
	refusedAsUser      = "429 Too Many Requests - Server message: toomanyrequests: You have reached your pull rate limit as 'acme'."
)

func withPullSecrets(names ...string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		for _, name := range names {
			p.Spec.ImagePullSecrets = append(p.Spec.ImagePullSecrets, corev1.LocalObjectReference{Name: name})
		}
	}
}

func knownAnonymous(secret string) func(*v1alpha1.PullBudget) {
	return func(b *v1alpha1.PullBudget) {
		b.Status.AnonymousPullSecrets = append(b.Status.AnonymousPullSecrets, v1alpha1.AnonymousPullSecret{Secret: secret})
	}
}

func TestTheAnonymousQuotaCoversOnlyAnonymousPulls(t *testing.T) {
	t.Parallel()
	hub := func(edit ...func(*v1alpha1.PullBudget)) v1alpha1.PullBudget {
		return kubetest.Budget("hub", "docker.io", edit...)
	}
	tuned := func(b *v1alpha1.PullBudget) {
		b.Generation = 2
		b.Spec.UpstreamOf = []string{"cache.corp"}
	}
	declared := func(b *v1alpha1.PullBudget) {
		b.Spec.Limit = &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: 200, Window: &metav1.Duration{Duration: time.Hour}}
	}
	for name, tc := range map[string]struct {
		budget  v1alpha1.PullBudget
		image   string
		secrets []string
		covered bool
	}{
		"no pull secret":                 {hub(found), "acme/web:1", nil, true},
		"a pull secret":                  {hub(found), "acme/web:1", []string{"hub"}, false},
		"a pull secret without a name":   {hub(found), "acme/web:1", []string{""}, true},
		"known to be anonymous":          {hub(found, knownAnonymous("shop/ghcr")), "acme/web:1", []string{"ghcr"}, true},
		"one of two is anonymous":        {hub(found, knownAnonymous("shop/ghcr")), "acme/web:1", []string{"ghcr", "hub"}, false},
		"anonymous in another namespace": {hub(found, knownAnonymous("ci/hub")), "acme/web:1", []string{"hub"}, false},
		"tuned by a person":              {hub(found, tuned), "acme/web:1", []string{"hub"}, false},
		"through a cache":                {hub(found, tuned), "cache.corp/acme/web:1", []string{"cache"}, true},
		"with a declared limit":          {hub(found, declared), "acme/web:1", []string{"hub"}, true},
		"written by a person":            {hub(), "acme/web:1", []string{"hub"}, true},
		"another registry":               {kubetest.Budget("quay", "quay.io", found), "quay.io/acme/web:1", []string{"quay"}, true},
	} {
		pod := kubetest.Pod("v1", 1, from(tc.image), withPullSecrets(tc.secrets...))
		namespace := kubetest.Namespace("shop")
		rules := mustRules(t, []v1alpha1.PullBudget{tc.budget}, kubetest.Policy("default"))
		if got := len(rules.Budgeted(&pod.Spec, namespace.Labels)) > 0; got != tc.covered {
			t.Errorf("%s: the controller covers the pod: %t, want %t", name, got, tc.covered)
		}
		if got := ruleset.CoversPod(&tc.budget, "shop", &pod.Spec); got != tc.covered {
			t.Errorf("%s: the plugin covers the pod: %t, want %t", name, got, tc.covered)
		}
		if got := rules.Auditable(&pod.Spec, namespace.Labels); len(got) != 1 || got[0].Budget != tc.budget.Name {
			t.Errorf("%s: the audit asks for %v, want the image once", name, got)
		}
	}
}

// anonymousOnlyTracker returns a tracker with the PullBudget that Pace makes for Docker Hub.
func anonymousOnlyTracker(t *testing.T) *Tracker {
	t.Helper()
	tr := makeTracker(t)
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io", found)}, kubetest.Policy("default")))
	return tr
}

func TestOnlyAnAnonymous429ProvesAPullSecretAnonymous(t *testing.T) {
	t.Parallel()
	proven := []v1alpha1.AnonymousPullSecret{{Secret: "shop/secret", Until: metav1.NewTime(kubetest.Start.Add(anonymousFor))}}
	for message, want := range map[string][]v1alpha1.AnonymousPullSecret{
		refusedAsAnonymous: proven,
		refusedAsUser:      nil,
		"unexpected status from HEAD request to https://registry-1.docker.io/v2/acme/web/manifests/v1: 429 Too Many Requests": nil,
	} {
		tr := anonymousOnlyTracker(t)
		events := tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), withPullSecrets("secret"), kubetest.Waiting("ErrImagePull", message)))
		if failed := throttledOf(events); len(failed) != 1 || failed[0].Account != "" {
			t.Errorf("%q: failures %+v, want one that is charged to no account", message, failed)
		}
		if diff := cmp.Diff(want, tr.AnonymousPullSecrets(kubetest.Start, "hub", nil)); diff != "" {
			t.Errorf("%q (-want +got):\n%s", message, diff)
		}
	}
	tr := anonymousOnlyTracker(t)
	if got := tr.AnonymousPullSecrets(kubetest.Start.Add(anonymousFor-time.Second), "hub", proven); len(got) != 1 {
		t.Errorf("after the pod is gone the proof is %v, want it kept", got)
	}
	if got := tr.AnonymousPullSecrets(kubetest.Start.Add(anonymousFor), "hub", proven); len(got) != 0 {
		t.Errorf("after %s the proof is %v, want it expired", anonymousFor, got)
	}
}

// The API server would reject the whole status if the list broke its schema, and then no pod could be released.
func TestAnonymousPullSecretsFitIntoTheStatus(t *testing.T) {
	t.Parallel()
	names := []string{fmt.Sprintf("%0*d", v1alpha1.MaxPullSecretName, 0)}
	for i := range 2 * v1alpha1.MostAnonymousPullSecrets {
		names = append(names, fmt.Sprint("secret-", i))
	}
	tr := anonymousOnlyTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), withPullSecrets(names...), kubetest.Waiting("ErrImagePull", refusedAsAnonymous)))
	got := tr.AnonymousPullSecrets(kubetest.Start, "hub", nil)
	if len(got) != v1alpha1.MostAnonymousPullSecrets || len(got[0].Secret) > v1alpha1.MaxPullSecretName {
		t.Errorf("%d pull secrets, the first is %q", len(got), got[0].Secret)
	}
}

func TestUnpacedPullSecretsAreThoseOfDockerHubPods(t *testing.T) {
	t.Parallel()
	tr := anonymousOnlyTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1"), withPullSecrets("hub")))
	tr.Pod(kubetest.Start, kubetest.Pod("v2", 1, kubetest.Running("n1"), withPullSecrets("ghcr"), from("ghcr.io/acme/web:1")))
	if diff := cmp.Diff([]string{"shop/hub"}, tr.UnpacedPullSecrets("hub")); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	uses := map[string]*ruleset.RegistryUse{"docker.io": {Pods: 1, Secrets: map[string]int{"hub": 1}}}
	budgets := []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io", found)}
	proposals, _ := ruleset.Propose(uses, ruleset.Known{Budgets: budgets, Secrets: []string{"hub"}})
	tr.Rules(mustRules(t, append(budgets, proposals[0].Budget), kubetest.Policy("default")))
	if got := tr.UnpacedPullSecrets("hub"); len(got) > 0 {
		t.Errorf("with the credentials copied to Pace, %v are unpaced", got)
	}
}

func TestAStandInGetsThePullSecretsOfItsServiceAccount(t *testing.T) {
	t.Parallel()
	tr := anonymousOnlyTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1"), withPullSecrets("hub")))
	if got := inspect.LoginOf(tr.podTracker.withServiceAccountSecrets(kubetest.Pod("v2", 1))); got != "shop/hub" {
		t.Errorf("with the same ServiceAccount it has %q, want shop/hub", got)
	}
	other := kubetest.Pod("v2", 1, func(p *corev1.Pod) { p.Spec.ServiceAccountName = "other" })
	if got := inspect.LoginOf(tr.podTracker.withServiceAccountSecrets(other)); got != "" {
		t.Errorf("with another ServiceAccount it has %q, want none", got)
	}
}
