package report

import (
	"reflect"
	"strings"
	"testing"
)

// fill gives every list and map in a value one entry, and every pointer a target.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("pulls"), reflect.Zero(v.Type().Elem()))
	case reflect.Struct:
		for _, field := range v.Fields() {
			fill(field)
		}
	}
}

// A new figure is compared even without a rule, but perhaps in the wrong direction, and readers see only its path.
func TestEveryFigureHasARule(t *testing.T) {
	t.Parallel()
	var p Policy
	fill(reflect.ValueOf(&p).Elem())
	found := map[string]bool{}
	for _, f := range p.figures() {
		found[f.id.path] = true
		if ruleOf(f.id.path).topic == ofUnknown {
			t.Errorf("%s has no rule: add it to rules, or to isNeutral with a reason", f.id.path)
		}
	}
	for path := range rules {
		if !found[path] {
			t.Errorf("there is a rule for %s, but no such figure", path)
		}
	}
}

func TestWhatIsWorseIsSaid(t *testing.T) {
	t.Parallel()
	available := func(share float64) []Workload { return []Workload{{Name: "web", LowestAvailability: share}} }
	refusals := func(median float64) map[string]Spread {
		return map[string]Spread{"throttledAttempts": {P50: &median, Min: new(0.0), Max: new(900.0)}}
	}
	for _, tc := range []struct {
		with, without Policy
		want          string
	}{
		{Policy{ThrottledAttempts: 4834, Throttled: 24170}, Policy{ThrottledAttempts: 3400, Throttled: 17000}, "4,834 throttled pulls instead of 3,400"},
		{Policy{ThrottledAttempts: 105}, Policy{ThrottledAttempts: 100}, ""},
		{Policy{ThrottledAttempts: 106}, Policy{ThrottledAttempts: 100}, "106 throttled pulls instead of 100"},
		{Policy{Spread: refusals(50)}, Policy{Spread: refusals(20)}, "50 throttled pulls instead of 20 in the median run"},
		{Policy{Clusters: []Cluster{{Name: "west", Pulls: 1}}}, Policy{Clusters: []Cluster{{Name: "west"}}}, "1 pull instead of 0 in west"},
		{Policy{Workloads: available(0.5)}, Policy{Workloads: available(0.75)}, "web is less available (lowest availability 50% instead of 75%)"},
		{Policy{Workloads: available(0.75)}, Policy{Workloads: available(0.5)}, ""},
		{Policy{IdleNodeHours: 108.7, NodeHours: 480}, Policy{IdleNodeHours: 2.1, NodeHours: 480},
			"108.7 idle node-hours instead of 2.1 (no extra cost: nodes run no longer than without)"},
		{Policy{IdleNodeHours: 0.12, NodeHours: 490}, Policy{IdleNodeHours: 0.1, NodeHours: 480},
			"0.12 idle node-hours instead of 0.10 (an extra cost: nodes run for 10.0 more node-hours)"},
		{Policy{UnfinishedPods: 2}, Policy{MakespanSeconds: new(60.0)}, "2 pods never ready instead of 0; the last pod is never ready instead of after 1 minute"},
		// Counted from the start of the run, 10h02m is within 5 % of 10h01m.
		{Policy{BeganSeconds: 36060, MakespanSeconds: new(36120.0)}, Policy{BeganSeconds: 36000, MakespanSeconds: new(36060.0)},
			"the last pod is ready after 2 minutes instead of 1 minute"},
		{Policy{MakespanSeconds: new(1.2)}, Policy{MakespanSeconds: new(1.0)}, ""},
	} {
		if got := strings.Join(tc.with.worseThan(tc.without), "; "); got != tc.want {
			t.Errorf("got  %s\nwant %s", got, tc.want)
		}
	}
}

func TestPaceChangesNothingOnlyIfTheFiguresAreTheSame(t *testing.T) {
	t.Parallel()
	alone := Policy{Name: "none", Alone: true, MakespanSeconds: new(365.0)}
	for ready, want := range map[float64]bool{365: true, 668: false, 200: false} {
		pace := Policy{Name: "pace", Paced: true, MakespanSeconds: &ready, Idle: "the registry reports no rate limit"}
		answer := strings.Join(Result{Policies: []Policy{alone, pace}}.Answer(), "\n")
		if strings.Contains(answer, "changes nothing") != want {
			t.Errorf("after %v s instead of 365 s the answer is:\n%s", ready, answer)
		}
	}
}
