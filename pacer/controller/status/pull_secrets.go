package status

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/text/prose"
)

// setPullSecrets adds to the next status of an anonymous-only PullBudget which pull secrets it covers, and which it
// leaves unpaced. known are the anonymous pull secrets of the last status.
func setPullSecrets(next *v1alpha1.PullBudgetStatus, known []v1alpha1.AnonymousPullSecret, budget *v1alpha1.PullBudget, now time.Time, cy *Cycle) {
	if !budget.AnonymousOnly() {
		meta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionPullSecretsPaced)
		return
	}
	next.AnonymousPullSecrets = cy.Tracker.AnonymousPullSecrets(now, budget.Name, known)
	setConditions(&next.Conditions, budget.Generation, now, pullSecretsCondition(budget.Name, cy.Tracker.UnpacedPullSecrets(budget.Name)))
}

func pullSecretsCondition(budget string, unpaced []string) metav1.Condition {
	if len(unpaced) == 0 {
		return newCondition(v1alpha1.ConditionPullSecretsPaced, "True", "OK", "no pull secret keeps a pod from being paced")
	}
	names := prose.Cut(prose.Few(unpaced, maxNamed), maxMessage/3) // the advice must fit too
	return newCondition(v1alpha1.ConditionPullSecretsPaced, "False", "CredentialsUnknown",
		fmt.Sprintf("Pulls from Docker Hub with the pull %s %s are not paced, because credentials have their own rate limit and Pace cannot read it. %s",
			prose.ByCount(len(unpaced), "secret", "secrets"), names, ruleset.HowToPacePullSecrets(budget)))
}

// unpacedAdvice returns how to have Pace pace the pulls from a registry that no PullBudget covers.
func unpacedAdvice(host string, budgets map[string]*v1alpha1.PullBudget) string {
	for _, name := range slices.Sorted(maps.Keys(budgets)) {
		if host == core.DockerHub && budgets[name].AnonymousOnly() {
			return "These pods have a pull secret. " + ruleset.HowToPacePullSecrets(name)
		}
	}
	return "Run: " + ruleset.PaceIt(host)
}
