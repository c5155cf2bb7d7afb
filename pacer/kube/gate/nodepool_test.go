package gate

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestDisruptionIsPausedAndResumed(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	tenth, none := map[string]any{"nodes": "10%"}, map[string]any{"nodes": "0"}
	drifted := map[string]any{"nodes": "0", "reasons": []any{"Drifted"}}
	pool := func(budgets ...any) *unstructured.Unstructured {
		u := &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"name": "general"}, "spec": map[string]any{}}}
		if budgets != nil {
			u.Object["spec"].(map[string]any)["disruption"] = map[string]any{"budgets": budgets}
		}
		return u
	}
	budgetsOf := func(u *unstructured.Unstructured) []any {
		list, _, err := unstructured.NestedSlice(u.Object, "spec", "disruption", "budgets")
		if err != nil {
			t.Fatal(err)
		}
		return list
	}
	cases := map[string]struct {
		before []any
		// meanwhile is the list that somebody else writes during the pause.
		meanwhile   []any
		paused, end []any
	}{
		"the default":            {before: []any{tenth}, paused: []any{tenth, none}, end: []any{tenth}},
		"one like ours":          {before: []any{none}, paused: []any{none, none}, end: []any{none}},
		"one almost like ours":   {before: []any{drifted}, paused: []any{drifted, none}, end: []any{drifted}},
		"no list":                {paused: []any{none}, end: nil},
		"no bound":               {before: []any{}, paused: []any{none}, end: []any{}},
		"somebody wrote it anew": {before: []any{tenth}, paused: []any{tenth, none}, meanwhile: []any{drifted}, end: []any{drifted}},
		"somebody added one":     {before: []any{tenth}, paused: []any{tenth, none}, meanwhile: []any{tenth, none, drifted}, end: []any{tenth, drifted}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := pool(tc.before...)
			if tc.before != nil && len(tc.before) == 0 {
				u.Object["spec"].(map[string]any)["disruption"] = map[string]any{"budgets": []any{}}
			}
			if !PauseDisruption(u, now) || PauseDisruption(u, now) {
				t.Error("want it paused once")
			}
			if diff := cmp.Diff(tc.paused, budgetsOf(u)); diff != "" {
				t.Errorf("budgets while paused (-want +got):\n%s", diff)
			}
			if tc.meanwhile != nil {
				_ = unstructured.SetNestedSlice(u.Object, tc.meanwhile, "spec", "disruption", "budgets")
			}
			if !ResumeDisruption(u) || ResumeDisruption(u) {
				t.Error("want it resumed once")
			}
			if diff := cmp.Diff(tc.end, budgetsOf(u)); diff != "" {
				t.Errorf("budgets at the end (-want +got):\n%s", diff)
			}
			if len(u.GetAnnotations()) > 0 {
				t.Errorf("annotations %v are left", u.GetAnnotations())
			}
		})
	}
	if junk := pool(); unstructured.SetNestedField(junk.Object, "junk", "spec", "disruption", "budgets") != nil || PauseDisruption(junk, now) || DisruptionPaused(junk) {
		t.Error("budgets that cannot be read were changed")
	}
}

// Our budget changes with what the limit pays for, and is found among others like it.
func TestDisruptionIsBounded(t *testing.T) {
	t.Parallel()
	pool := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"disruption": map[string]any{"budgets": []any{map[string]any{"nodes": "3"}}}}}}
	for _, nodes := range []int{3, 1, 0, 2} {
		if !BoundDisruption(pool, time.Unix(0, 0), nodes) || BoundDisruption(pool, time.Unix(9, 0), nodes) {
			t.Errorf("want it bounded to %d once", nodes)
		}
		index, count := PausedBudget(pool)
		if got := DisruptionBound(pool); got != nodes || index != 1 || count != 2 {
			t.Errorf("it is budget %d of %d and allows %d, want the last of 2 and %d", index, count, got, nodes)
		}
		if got := OwnDisruption(pool, 10); got != 3 {
			t.Errorf("its owner allows %d, want 3", got)
		}
	}
	if !ResumeDisruption(pool) {
		t.Error("want it resumed")
	}
	if got := OwnDisruption(pool, 2); got != 2 || DisruptionPaused(pool) {
		t.Errorf("its owner allows %d of 2 nodes, and it is marked %v", got, DisruptionPaused(pool))
	}
}

// Karpenter rounds a percentage up, goes by the smallest budget, and has a default of 10%.
func TestOwnDisruption(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		budgets []any
		want    int
	}{
		"none":                {nil, 2},
		"a share":             {[]any{map[string]any{"nodes": "25%"}}, 5},
		"all of them":         {[]any{map[string]any{"nodes": "100%"}}, 18},
		"a number and less":   {[]any{map[string]any{"nodes": "7"}, map[string]any{"nodes": "4"}}, 4},
		"none on some nights": {[]any{map[string]any{"nodes": "7"}, map[string]any{"nodes": "0", "schedule": "@daily", "duration": "8h"}}, 7},
	} {
		pool := &unstructured.Unstructured{Object: map[string]any{}}
		if tc.budgets != nil {
			pool.Object["spec"] = map[string]any{"disruption": map[string]any{"budgets": tc.budgets}}
		}
		if got := OwnDisruption(pool, 18); got != tc.want {
			t.Errorf("%s: %d of 18 nodes, want %d", name, got, tc.want)
		}
	}
}
