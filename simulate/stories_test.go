package simulate_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/scenario"
)

// TestStoriesTeachWhatTheySay runs every built-in scenario. Each goal checks something that its story claims.
func TestStoriesTeachWhatTheySay(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	all, err := scenario.BuiltIn()
	if err != nil {
		t.Fatal(err)
	}
	for _, story := range all {
		t.Run(story.Name, func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Decode(story.YAML)
			if err != nil {
				t.Fatal(err)
			}
			result, err := simulate.Run(t.Context(), s, simulate.Options{Workers: 1})
			if err != nil {
				t.Fatal(err)
			}
			if want := len(s.Spec.Goals) * len(s.Spec.Variants()); len(result.Goals) != want {
				t.Errorf("%d goals were checked, want %d", len(result.Goals), want)
			}
			for _, g := range result.Goals {
				if !g.Met {
					t.Errorf("%s: %s %s %v is missed", g.Policy, g.Metric, g.Op, g.Value)
				}
			}
			for _, p := range result.Policies {
				t.Logf("%-20s pulls %d, units %d, 429s %d, foreign %d, unfinished %d, makespan %v, ratio %v, %d events",
					p.Name, p.Pulls, p.UnitsCharged, p.Throttled, p.ForeignThrottled, p.UnfinishedPods, show(p.MakespanSeconds), show(p.RatioToBound), p.Events)
			}
		})
	}
}

func show(v *float64) any {
	if v == nil {
		return "never"
	}
	return *v
}

// Demand is twice the quota for twelve windows, and Pace gives up after six.
func TestDemandAboveSupplyIsReported(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	notes := run(t, story(t, "demand-above-supply"), simulate.Options{}).Policies[1].Notes
	if !strings.Contains(strings.Join(notes, "\n"), "demand exceeded the registry's rate limit") {
		t.Errorf("the notes are %q", notes)
	}
}

// A fault at a time without pulls would show nothing.
func TestEachFaultOfTheGameDayMeetsARolloutOrAScaleUp(t *testing.T) {
	t.Parallel()
	spec := story(t, "game-day").Spec
	for _, f := range spec.Faults {
		if !slices.ContainsFunc(spec.Timeline, func(e scenario.Entry) bool { return e.At == f.At && (e.SetImage != nil || e.Scale != nil) }) {
			t.Errorf("nothing happens during the fault at %v", f.At)
		}
	}
}

// 10 nodes miss a mirror at once, and it fetches 5 GB ten times through 1 Gbit/s: 400 s in place of 40.
func TestTheAnswerRecommendsACanaryForAMirrorWithoutSingleFlight(t *testing.T) {
	t.Parallel()
	for policy, want := range map[string]bool{"{}": true, "{policy: {waves: {canary: 1}}}": false} {
		s, err := scenario.Decode([]byte(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: mirror}
spec:
  registries: [{name: up, host: upstream.example.com}]
  egress: [{name: wan, bandwidth: 1Gbps}]
  mirrors: [{name: harbor, for: [up], egress: wan, bandwidth: 25Gbps}]
  images: [{name: train, registry: up, layers: [{digest: cuda, size: 5GB}]}]
  nodePools: [{name: gpu, nodes: 10, podsPerNode: 1, egress: wan}]
  workloads: [{name: train, kind: Job, image: train, replicas: 10, cold: true}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: ` + policy + `}]
`))
		if err != nil {
			t.Fatal(err)
		}
		result, err := simulate.Run(t.Context(), s, simulate.Options{Workers: 1, Trials: simulate.CheapTrials})
		if err != nil {
			t.Fatal(err)
		}
		if answer := strings.Join(result.Answer(), "\n"); strings.Contains(answer, "canary: 1") != want {
			t.Errorf("with pace: %s, want the advice: %t\n%s", policy, want, answer)
		}
	}
}
