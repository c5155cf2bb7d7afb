package v1alpha1_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
)

func TestSettings(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		spec v1alpha1.PullBudgetSpec
		want quota.Settings
	}{
		"the defaults": {v1alpha1.PullBudgetSpec{Registry: "docker.io"}, quota.Settings{}},
		"a declared window": {
			v1alpha1.PullBudgetSpec{Limit: &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: 24, Window: &metav1.Duration{Duration: time.Minute}}},
			quota.Settings{Fixed: &quota.Fixed{Pulls: 24, Window: time.Minute}},
		},
		"a declared bucket": {
			v1alpha1.PullBudgetSpec{Limit: &v1alpha1.Limit{Source: v1alpha1.Fixed, Rate: new(resource.MustParse("0.5")), Burst: 3}},
			quota.Settings{Fixed: &quota.Fixed{Rate: 0.5, Burst: 3}},
		},
		"a mirror": {
			v1alpha1.PullBudgetSpec{Registry: "docker.io", Mirrors: []string{"mirror.corp"}},
			quota.Settings{Mirrored: true},
		},
		"a reserve": {
			v1alpha1.PullBudgetSpec{Registry: "docker.io", Reserve: &v1alpha1.Reserve{Percent: new(int32(5)), Rollback: v1alpha1.RollbackAuto}},
			quota.Settings{ReservePercent: 5, RollbackReserve: true},
		},
		"a reserve of a percentage alone": {
			v1alpha1.PullBudgetSpec{Registry: "docker.io", Reserve: &v1alpha1.Reserve{Percent: new(int32(5))}},
			quota.Settings{ReservePercent: 5},
		},
		"a share": {
			v1alpha1.PullBudgetSpec{
				Share: &v1alpha1.Share{FractionOfRemaining: new(resource.MustParse("0.1")), Guard: 4, MaxPerWindow: 50},
				Probe: &v1alpha1.Probe{Interval: &metav1.Duration{Duration: 2 * time.Second}},
			},
			quota.Settings{Fraction: 0.1, Guard: 4, MaxPerWindow: 50, ProbeInterval: 2 * time.Second},
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tc.want, tc.spec.Settings()); diff != "" {
				t.Errorf("settings (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPolicyAnswers(t *testing.T) {
	t.Parallel()
	spec := v1alpha1.PacePolicySpec{
		Classes: []v1alpha1.ClassMapping{{PriorityClass: "web", Class: "serving"}, {PriorityClass: "warmer", Class: "pre-pull"}},
		Weights: []v1alpha1.NamespaceWeight{{Namespace: "shop", Weight: 3}},
	}
	for priority, want := range map[string]core.Class{"web": core.ClassServing, "warmer": core.ClassBatch, "": core.ClassRollout, "other": core.ClassRollout} {
		if got := spec.ClassOf(priority); got != want {
			t.Errorf("class of PriorityClass %q is %s, want %s", priority, got, want)
		}
	}
	if a, b := spec.WeightOf("shop"), spec.WeightOf("other"); a != 3 || b != 1 {
		t.Errorf("weights %d and %d, want 3 and 1", a, b)
	}
	if a, b := spec.HoldFor(core.ClassRollout), spec.HoldFor(core.ClassCI); a != 24*time.Hour || b != 2*time.Minute {
		t.Errorf("holds of %s and %s, want 24h and 2m", a, b)
	}
	spec.MaxHold = &metav1.Duration{Duration: time.Minute}
	if a, b := spec.HoldFor(core.ClassRollout), spec.HoldFor(core.ClassCI); a != time.Minute || b != time.Minute {
		t.Errorf("holds of %s and %s, want 1m for both", a, b)
	}
	var group engine.Group
	spec.ApplyTo(&group, v1alpha1.PlaceablePods)
	if diff := cmp.Diff(engine.Waves{By: "Node"}, group.Waves); diff != "" {
		t.Errorf("waves (-want +got):\n%s", diff)
	}
}

func TestPodsFollowTheirImageUnlessToldNot(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		placement *v1alpha1.Placement
		want      *engine.Follow
	}{
		"nothing said":     {nil, &engine.Follow{MinNodes: 3, Nominate: true, NewNodes: true}},
		"one node will do": {&v1alpha1.Placement{MinNodes: new(int32(1))}, &engine.Follow{MinNodes: 1, Nominate: true, NewNodes: true}},
		"ignored fields":   {&v1alpha1.Placement{Rebalance: true, SpareCopies: true}, &engine.Follow{MinNodes: 3, Nominate: true, NewNodes: true}},
		"never":            {&v1alpha1.Placement{Follow: v1alpha1.FollowNever, MinNodes: new(int32(5))}, nil},
	}
	for name, tc := range tests {
		spec := v1alpha1.PacePolicySpec{Placement: tc.placement}
		if diff := cmp.Diff(tc.want, spec.EngineFollow()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// The table of defaults that people read is that of the code.
func TestTableOfDefaultsIsTrue(t *testing.T) {
	t.Parallel()
	var policy v1alpha1.PacePolicySpec
	policy.Default()
	var budget v1alpha1.PullBudgetSpec
	budget.Default()
	want := map[string][]string{
		"mode":                    {string(policy.Mode) + " if written by hand"},
		"maxHold":                 {short(policy.HoldFor(core.ClassRollout)), "ci: " + short(policy.HoldFor(core.ClassCI))},
		"maxGatedPerNamespace":    {fmt.Sprint(*policy.MaxGatedPerNamespace)},
		"deleteFirst":             {string(policy.DeleteFirst) + " (or"},
		"placement":               {"follow " + string(policy.Placement.Follow), fmt.Sprintf("minNodes %d", *policy.Placement.MinNodes)},
		"waves":                   {"by " + string(policy.Waves.By) + ", size 0", "canary 0"},
		"nodes":                   {"hold false, size 0, maxHold " + short(policy.Nodes.MaxHold.Duration)},
		"pauseOn":                 {strings.Replace(policy.PauseOn.FailureRate.StrVal, "%", " %", 1), "minPods 5", "window " + short(policy.PauseOn.Window.Duration)},
		"limit.source":            {string(budget.Limit.Source)},
		"reserve":                 {fmt.Sprintf("percent %d", *budget.Reserve.Percent), "rollback " + string(budget.Reserve.Rollback)},
		"breaker":                 {"20 %", short(v1alpha1.DefaultBreakerBase), short(v1alpha1.DefaultBreakerMax)},
		"weights over namespaces": {"1"},
	}
	rows := map[string]string{}
	for _, d := range v1alpha1.Defaults() {
		rows[d.Field] = d.Value
	}
	for field, parts := range want {
		for _, part := range parts {
			if !strings.Contains(rows[field], part) {
				t.Errorf("%s: the table says %q, the code does %q", field, rows[field], part)
			}
		}
	}
}

// short returns a duration without the units that are zero.
func short(d time.Duration) string {
	s, whole := strings.CutSuffix(d.String(), "m0s")
	if !whole {
		return s
	}
	if hours, even := strings.CutSuffix(s, "h0"); even {
		return hours + "h"
	}
	return s + "m"
}
