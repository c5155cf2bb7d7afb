package tracking

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// anonymousFor is how long a 429 proves that a pull secret has no credentials for Docker Hub. The proof must expire:
// Pace does not see when somebody corrects the Secret.
const anonymousFor = 24 * time.Hour

// AnonymousPullSecrets returns the pull secrets whose pods pull from Docker Hub anonymously, for the status of an
// anonymous-only PullBudget: those of known that have not expired, and those of pods that are throttled as anonymous now.
func (t *Tracker) AnonymousPullSecrets(now time.Time, budget string, known []v1alpha1.AnonymousPullSecret) []v1alpha1.AnonymousPullSecret {
	until := map[string]time.Time{}
	note := func(secret string, end time.Time) {
		if end.After(now) && end.After(until[secret]) && len(secret) <= v1alpha1.MaxPullSecretName {
			until[secret] = end
		}
	}
	for _, secret := range known {
		note(secret.Secret, secret.Until.Time)
	}
	for _, pull := range t.FailingPulls() {
		anonymous := pull.ThrottledBy(core.DockerHub) && ruleset.RefusedAsAnonymous(pull.Message)
		ofAnotherBudget := pull.Account != "" && t.accounts.budgetOf[pull.Account] != budget
		if !anonymous || ofAnotherBudget {
			continue
		}
		for _, secret := range ruleset.PullSecretsOf(pull.Pod.Namespace, &pull.Pod.Spec) {
			note(secret, pull.Last.Truncate(time.Minute).Add(anonymousFor))
		}
	}
	newestFirst := slices.SortedFunc(maps.Keys(until), func(a, b string) int {
		return cmp.Or(until[b].Compare(until[a]), cmp.Compare(a, b))
	})
	runCycles(newestFirst)
	var secrets []v1alpha1.AnonymousPullSecret
	for _, secret := range newestFirst[:min(len(newestFirst), v1alpha1.MostAnonymousPullSecrets)] {
		secrets = append(secrets, v1alpha1.AnonymousPullSecret{Secret: secret, Until: metav1.NewTime(until[secret])})
	}
	return secrets
}

// runCycles sorts pull secrets so that the first of each namespace comes before the second of any. A namespace with many
// of them then cannot push the others out of a list that is cut.
func runCycles(secrets []string) {
	rank := map[string]int{}
	inNamespace := map[string]int{}
	for _, secret := range secrets {
		namespace, _, _ := strings.Cut(secret, "/")
		rank[secret] = inNamespace[namespace]
		inNamespace[namespace]++
	}
	slices.SortStableFunc(secrets, func(a, b string) int { return cmp.Compare(rank[a], rank[b]) })
}

// UnpacedPullSecrets returns the pull secrets that keep pods of opted-in namespaces out of an anonymous-only
// PullBudget, if no other PullBudget paces their pulls from Docker Hub. They are sorted, as "namespace/name".
func (t *Tracker) UnpacedPullSecrets(name string) []string {
	i := slices.IndexFunc(ruleset.Budgets(t.policies.rules), func(b *ruleset.Budget) bool { return b.Name == name })
	if i < 0 {
		return nil
	}
	only := ruleset.Budgets(t.policies.rules)[i].AnonymousOnly
	secrets := sets.New[string]()
	for p, ns := range t.onePodPerGroup {
		spec := &p.object().Spec
		if !ns.paced || len(spec.ImagePullSecrets) == 0 || len(ruleset.BudgetsFor(t.policies.rules, core.DockerHub, spec, ns.labels)) > 0 {
			continue
		}
		for _, use := range t.groups.byID[p.group].announced.Images {
			secrets.Insert(only.ExcludedBy(use.Image.Host(), p.object().Namespace, spec)...)
		}
	}
	return sets.List(secrets)
}
