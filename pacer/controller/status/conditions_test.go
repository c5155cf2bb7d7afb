package status

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/shop"
)

// For every grade the condition of the PullBudget says what it means and what follows.
func TestReadingConditionSaysWhatFollows(t *testing.T) {
	t.Parallel()
	login := &v1alpha1.PullBudget{Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io", Identity: v1alpha1.Credentials, Credentials: &v1alpha1.BudgetCredentials{SecretName: "hub"}}}
	plain := &v1alpha1.PullBudget{Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io"}}
	tests := map[string]struct {
		budget  *v1alpha1.PullBudget
		account v1alpha1.AccountStatus
		status  metav1.ConditionStatus
		reason  core.Reason
		says    []string
	}{
		"a limit":        {plain, v1alpha1.AccountStatus{Grade: "OK", Limit: 100}, "True", "OK", []string{"allows 100"}},
		"no limit":       {plain, v1alpha1.AccountStatus{Grade: "Never", Unlimited: true}, "True", "NoLimit", []string{"reports no rate limit, so nothing is held"}},
		"lost":           {plain, v1alpha1.AccountStatus{Grade: "Lost"}, "False", core.ReadingLost, []string{"no longer reports", "Pace counts pulls"}},
		"lost for long":  {plain, v1alpha1.AccountStatus{Grade: "Lost", Opened: true}, "False", core.ReadingLost, []string{"no longer reports", "pods start one by one"}},
		"stale":          {plain, v1alpha1.AccountStatus{Grade: "Stale"}, "False", core.ReadingLost, []string{"does not respond", "--ca-bundle", "Pace counts pulls"}},
		"stale for long": {plain, v1alpha1.AccountStatus{Grade: "Stale", Opened: true}, "False", core.ReadingLost, []string{"does not respond", "pods start one by one"}},
		"the login is refused": {login, v1alpha1.AccountStatus{Grade: "Mismatch", Doubt: "Source", Source: "203.0.113.42", Unlimited: true}, "False", core.IdentityMismatch,
			[]string{"treats Pace as anonymous (203.0.113.42)", "nothing is held"}},
		"a silent downgrade": {login, v1alpha1.AccountStatus{Grade: "OK", Doubt: "Unseen"}, "False", core.IdentityMismatch,
			[]string{"pulls are anonymous: ", "do not reduce", "spec.mirrors"}},
		"a different egress IP": {plain, v1alpha1.AccountStatus{Grade: "Mismatch", Doubt: "Unseen", Unlimited: true}, "False", core.IdentityMismatch,
			[]string{"a different egress IP", "spec.mirrors", "spec.egress", "nothing is held"}},
		"HEADs that cost": {plain, v1alpha1.AccountStatus{Grade: "Stale", ProbesChargedSince: new(metav1.NewTime(shop.Start))}, "False", probesCharged,
			[]string{"counts HEAD requests", "stopped probing", "source Fixed", "Pace counts pulls"}},
		"HEADs that cost, for long": {plain, v1alpha1.AccountStatus{Grade: "Stale", Opened: true, ProbesChargedSince: new(metav1.NewTime(shop.Start))}, "False", probesCharged,
			[]string{"source Fixed", "pods start one by one"}},
		"nothing read": {plain, v1alpha1.AccountStatus{}, "Unknown", core.WaitingForReading, []string{"first probe"}},
	}
	for name, tc := range tests {
		tc.account.Account = "docker.io/x"
		got := readingCondition([]v1alpha1.AccountStatus{tc.account}, tc.budget, nil)
		if got.Status != tc.status || got.Reason != string(tc.reason) {
			t.Errorf("%s: %s %s, want %s %s", name, got.Status, got.Reason, tc.status, tc.reason)
		}
		for _, want := range tc.says {
			if !strings.Contains(got.Message, want) {
				t.Errorf("%s: says %q, want something of %q", name, got.Message, want)
			}
		}
	}
}

// The condition Flowing says why pods do not start, until when, and whether a person or a failure is the cause.
func TestFlowingSaysUntilWhen(t *testing.T) {
	t.Parallel()
	until := new(metav1.NewTime(shop.Start.Add(time.Minute)))
	tests := map[string]struct {
		breaker *v1alpha1.BreakerStatus
		status  metav1.ConditionStatus
		reason  core.Reason
		says    string
	}{
		"never asked":          {nil, "True", "OK", "as the quota allows"},
		"ok":                   {&v1alpha1.BreakerStatus{State: "ok"}, "True", "OK", "as the quota allows"},
		"paused by a 429":      {&v1alpha1.BreakerStatus{State: "paused", Cause: "a pull was throttled (429)", Until: until}, "False", core.BreakerOpen, "docker.io/x: paused: a pull was throttled (429); Pace tries again once a probe succeeds, and not before 2026-03-01T12:01:00Z"},
		"trying one":           {&v1alpha1.BreakerStatus{State: "trying one", Cause: "a pull was throttled (429)"}, "False", core.BreakerOpen, "docker.io/x: trying one: a pull was throttled (429)"},
		"for an unknown cause": {&v1alpha1.BreakerStatus{State: "paused"}, "False", core.BreakerOpen, "docker.io/x: paused: pulls are failing"},
		"paused by a person":   {&v1alpha1.BreakerStatus{State: "paused", Cause: "Paused"}, "False", core.Paused, "docker.io/x: a user paused it"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := flowingCondition([]v1alpha1.AccountStatus{{Account: "docker.io/x", Breaker: tc.breaker}})
			if got.Status != tc.status || got.Reason != string(tc.reason) || !strings.Contains(got.Message, tc.says) {
				t.Errorf("%s %s %q, want %s %s and %q", got.Status, got.Reason, got.Message, tc.status, tc.reason, tc.says)
			}
		})
	}
}
