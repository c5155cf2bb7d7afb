package v1alpha1

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// Every name of the tenant contains "acme".
func TestASummaryHasFiguresAndNoNameOfATenant(t *testing.T) {
	t.Parallel()
	const workload = "Deployment/acme/web"
	team := &metav1.LabelSelector{MatchLabels: map[string]string{"acme.example/team": "acme"}}
	conditions := []metav1.Condition{{Type: ConditionGateActive, Status: "False", Reason: "Refused", Message: workload}}
	object := metav1.ObjectMeta{Name: "acme", Labels: team.MatchLabels, Annotations: map[string]string{AnnotationPaused: Mark(Order{By: "acme", Reason: "acme"})}}
	budget := PullBudget{
		ObjectMeta: object,
		Spec: PullBudgetSpec{
			Registry: "docker.io", Identity: Credentials, Credentials: &BudgetCredentials{SecretName: "acme"}, Egress: &Egress{Name: "acme"},
			Match: &BudgetMatch{PullSecretNames: []string{"acme"}, NamespaceSelector: team}, Probe: &Probe{Repository: "acme/web"},
		},
		Status: PullBudgetStatus{
			Accounts: []AccountStatus{{
				Account: "docker.io/acme@acme", Limit: 200, Remaining: 120, Source: "acme", Sources: []string{"acme"},
				Learned: &LearnedLimit{OnlyFor: "acme"}, StartRate: &StartRate{OnlyFor: "acme"}, Unlisted: []PulledImage{{Image: "acme/web"}},
				UsedBy: []UseStatus{{Workload: workload, Units: 30}, {Units: 50}},
				Day:    &DayStatus{UsedBy: []DayUse{{Workload: workload, Hours: []int64{1}}, {Hours: []int64{2, 4}}}},
			}},
			Overrides: []OverrideRecord{{Reason: "acme"}}, Images: &ImagesStatus{Lost: []LostImage{{Image: "acme/web"}}},
			Holds: &HoldsStatus{Entries: []HoldEntry{{Workloads: []string{workload}}}}, Conditions: conditions,
			AnonymousPullSecrets: []AnonymousPullSecret{{Secret: "acme/hub"}},
		},
	}
	policy := PacePolicy{
		ObjectMeta: object,
		Spec: PacePolicySpec{
			NamespaceSelector: team, PodSelector: team, Weights: []NamespaceWeight{{Namespace: "acme"}},
			PullFirst: &PullFirst{Operators: &Operators{ServiceAccounts: []ServiceAccountReference{{Namespace: "acme", Name: "acme"}}}},
		},
		Status: PacePolicyStatus{NewestSlipped: []string{"acme/web"}, Conditions: conditions, Shadow: &ShadowStatus{Holds: []ShadowHold{{Workload: workload}}}},
	}
	before := Mark([]any{budget, policy})

	text := Summarize([]PullBudget{budget}, []PacePolicy{policy}).String()

	if strings.Contains(text, "acme") {
		t.Errorf("the summary names the tenant: %s", text)
	}
	if Mark([]any{budget, policy}) != before {
		t.Error("the objects were changed, and belong to a cache")
	}
	summary, err := ParseSummary(text)
	if err != nil {
		t.Fatal(err)
	}
	a := summary.Budgets[0].Status.Accounts[0]
	if got := fmt.Sprint(a.Limit, a.Remaining, a.UsedBy[0].Units, a.Day.UsedBy[0].Hours); got != "200 120 80 [3 4]" {
		t.Errorf("the limit, the remaining quota and the usage are %s", got)
	}
}

func TestARevealedSelectorMatchesAsTheOriginalDoes(t *testing.T) {
	t.Parallel()
	requiring := func(operator metav1.LabelSelectorOperator, values ...string) *metav1.LabelSelector {
		return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "example.com/team", Operator: operator, Values: values}}}
	}
	for _, tc := range []struct {
		selector *metav1.LabelSelector
		matches  bool
	}{
		{&metav1.LabelSelector{MatchLabels: map[string]string{"example.com/team": "shop"}}, true},
		{&metav1.LabelSelector{MatchLabels: map[string]string{"tier": "shop"}}, false},
		{requiring(metav1.LabelSelectorOpIn, "bank", "shop"), true},
		{requiring(metav1.LabelSelectorOpIn, "bank"), false},
		{requiring(metav1.LabelSelectorOpNotIn, "bank"), true},
		{requiring(metav1.LabelSelectorOpDoesNotExist), false},
	} {
		summary := Summarize(nil, []PacePolicy{{Spec: PacePolicySpec{NamespaceSelector: tc.selector}}})
		summary.Reveal("example.com/team", "shop")
		selector, err := metav1.LabelSelectorAsSelector(summary.Policies[0].Spec.NamespaceSelector)
		if err != nil || selector.Matches(labels.Set{"example.com/team": "shop"}) != tc.matches {
			t.Errorf("%v became %v (%v), want a match: %t", tc.selector, selector, err, tc.matches)
		}
	}
}

func TestALargePullBudgetKeepsItsBestAccountAndDisplacesNoOther(t *testing.T) {
	t.Parallel()
	const nodes = 5000
	large := PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
	for i := range nodes {
		large.Status.Accounts = append(large.Status.Accounts, AccountStatus{Account: fmt.Sprint("docker.io/anonymous@", i), Available: []ClassUnits{{Class: "ci", Units: int64(i)}}})
	}
	small := PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "b"}, Status: PullBudgetStatus{Accounts: []AccountStatus{{Account: "quay.io/anonymous"}}}}

	s := Summarize([]PullBudget{large, small}, nil)

	kept := s.Budgets[0].Status.Accounts
	if kept[0].Account != "docker.io/anonymous@4999" || len(kept)+s.LeftOut != nodes || len(s.Budgets[1].Status.Accounts) != 1 {
		t.Errorf("%d accounts are kept, the first is %s, and %d are left out; the other PullBudget is %v", len(kept), kept[0].Account, s.LeftOut, s.Budgets[1])
	}
	if size := len(s.String()); size > maxSummary {
		t.Errorf("the summary has %d bytes, want at most %d", size, maxSummary)
	}
}
