package v1alpha1_test

import (
	"math"
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// busy returns an account with a value in every field.
func busy() (engine.View, engine.AccountState) {
	now := time.Date(2026, 9, 1, 12, 0, 0, 123_456_000, time.UTC)
	last := &quota.Observation{SentAt: now, Status: 200, Header: quota.Header{
		Limit: 100, HasLimit: true, Remaining: -3, HasRemaining: true, Window: time.Hour, Source: "203.0.113.42",
	}}
	since := now.Truncate(time.Second)
	state := quota.State{Last: last, Changed: now.Add(-time.Minute), Open: 7, ForeignPerHour: 9.25, ForeignTaken: 11, HeadsCharged: since,
		Charges: []quota.Charge{{Host: "docker.io", Manifests: 2, Mean: 1.5, Samples: 131, Batches: 12, Most: 2}}}
	for i := range 64 {
		state.Spent = append(state.Spent, quota.Spent{End: now.Add(time.Duration(i) * time.Minute), Units: core.Units(i)})
	}
	view := engine.View{Account: "docker.io/anonymous@nat-a", Held: 20, Demand: 40, Breaker: feedback.View{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.Throttled}}, Books: quota.Books{
		Grade: quota.GradeOK, Limit: 100, Window: time.Hour, Remaining: -3, Source: "203.0.113.42", SentAt: now,
		Reserved: 5, Ungated: 2, Foreign: 4, ForeignPerHour: 9.25, Available: []core.Units{9, 8, 7, 6, 5, 4},
		Forecast: quota.Range{From: now.Add(time.Minute), To: now.Add(time.Hour)}, HeadsCharged: since,
	}}
	kept := &feedback.Kept{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.Throttled, Kind: feedback.KindPull, Failed: 3, Pods: 9, Head: true},
		Since: now, Until: now.Add(30*time.Second + time.Microsecond), Opened: 4, Failed: 2, Passed: 1}
	view.StartRate = &feedback.StartRate{PerMinute: 150, Burst: 12, OnlyFor: "shop", Last: since}
	return view, engine.AccountState{Account: view.Account, State: state, Breaker: kept, StartRate: view.StartRate,
		Unlisted: []engine.Pulled{{Node: "n1", Image: "docker.io/library/nginx:1", Time: since}}}
}

func TestBooksSurviveTheStatus(t *testing.T) {
	t.Parallel()
	view, want := busy()
	text, err := json.Marshal(v1alpha1.AccountStatusOf(view, want))
	if err != nil {
		t.Fatal(err)
	}
	var stored v1alpha1.AccountStatus
	if err := yaml.UnmarshalStrict(text, &stored); err != nil {
		t.Fatal(err)
	}
	got := stored.State()
	if got.Account != view.Account {
		t.Errorf("account %q, want %q", got.Account, view.Account)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("state after a restart (-want +got):\n%s", diff)
	}
}

// After an upgrade Pace goes on with the status that the first version wrote.
func TestBooksOfTheFirstVersionAreRead(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/earlier-account.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var stored v1alpha1.AccountStatus
	if err := yaml.UnmarshalStrict(text, &stored); err != nil {
		t.Fatal(err)
	}
	_, want := busy()
	want.Unlisted = nil        // that version did not write them
	want.Changed = time.Time{} // the first version did not write it
	if diff := cmp.Diff(want, stored.State()); diff != "" {
		t.Errorf("state after an upgrade (-want +got):\n%s", diff)
	}
}

// What Pace learned about its probes is only true for the same spec. With a declared limit there are none.
func TestOtherProbesAreFoundOutAnew(t *testing.T) {
	t.Parallel()
	fixed := &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: 8, Window: &metav1.Duration{Duration: time.Minute}}
	tests := map[string]struct {
		generation int64
		limit      *v1alpha1.Limit
		want       bool
	}{
		"the same spec":           {3, nil, true},
		"another spec":            {4, nil, false},
		"a limit was declared":    {4, fixed, true},
		"a declared limit before": {3, fixed, true},
	}
	for name, tc := range tests {
		budget := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Generation: tc.generation}, Spec: v1alpha1.PullBudgetSpec{Limit: tc.limit}}
		budget.Status.ObservedGeneration = 3
		budget.Status.Accounts = []v1alpha1.AccountStatus{{Account: "a/b", ProbesChargedSince: new(metav1.NewTime(time.Unix(1, 0)))}}
		if got := !budget.States()[0].HeadsCharged.IsZero(); got != tc.want {
			t.Errorf("%s: known that they cost: %t, want %t", name, got, tc.want)
		}
	}
}

// Pods start only after the status is written. If the API server refused the status, all would wait.
func TestEveryStatusIsAccepted(t *testing.T) {
	t.Parallel()
	view, state := busy()
	odd := view
	odd.ForeignPerHour, odd.Remaining, odd.Held = math.NaN(), math.MinInt64, math.MaxInt
	tests := map[string]v1alpha1.AccountStatus{
		"nothing known":    v1alpha1.AccountStatusOf(engine.View{Account: "ghcr.io/anonymous"}, engine.AccountState{}),
		"everything known": v1alpha1.AccountStatusOf(view, state),
		"numbers that are none": v1alpha1.AccountStatusOf(odd, engine.AccountState{State: quota.State{ForeignPerHour: math.Inf(1), Charges: []quota.Charge{{Manifests: 1, Mean: math.NaN()}}},
			Breaker: &feedback.Kept{State: feedback.Trying, Opened: math.MaxInt, Failed: math.MinInt}}),
		"the longest window": v1alpha1.AccountStatusOf(engine.View{Account: "a/b", Books: quota.Books{Window: math.MaxInt64}}, engine.AccountState{}),
	}
	kinds := compile(t)
	for name, status := range tests {
		b := v1alpha1.PullBudget{
			TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion().String(), Kind: "PullBudget"},
			ObjectMeta: metav1.ObjectMeta{Name: "hub"},
			Spec:       v1alpha1.PullBudgetSpec{Registry: "docker.io"},
			Status:     v1alpha1.PullBudgetStatus{Accounts: []v1alpha1.AccountStatus{status}},
		}
		text, err := yaml.Marshal(b)
		if err != nil {
			t.Fatal(err)
		}
		if errs := kinds["PullBudget"].check(t, string(text)); len(errs) > 0 {
			t.Errorf("%s: refused: %v", name, errs)
		}
	}
}

func TestHostileStatusGrantsNothing(t *testing.T) {
	t.Parallel()
	got := v1alpha1.AccountStatus{
		Account: "docker.io/anonymous", Open: -50, ForeignPerHour: "-1e300", Limit: -1, SentAt: new(metav1.NowMicro()),
		Spent:         []v1alpha1.SpentBucket{{Units: -1000}},
		ChargePerPull: []v1alpha1.ChargePerPull{{Manifests: 2, Mean: "NaN", Samples: -4, Batches: -1, Most: -9}, {Manifests: 1, Mean: "1e308", Samples: 1}},
	}.State()
	want := engine.AccountState{Account: "docker.io/anonymous", State: quota.State{
		Spent: []quota.Spent{{}}, Charges: []quota.Charge{{Manifests: 2}, {Manifests: 1, Samples: 1}},
	}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("state of a hostile status (-want +got):\n%s", diff)
	}
}
