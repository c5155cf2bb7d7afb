package simulate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

func wantInAnswer(t *testing.T, r report.Result, texts ...string) {
	t.Helper()
	answer := strings.Join(r.Answer(), "\n")
	for _, text := range texts {
		if !strings.Contains(answer, text) {
			t.Errorf("the answer does not say %q:\n%s", text, answer)
		}
	}
}

func withRemedies(t *testing.T, s *scenario.Scenario) report.Result {
	t.Helper()
	return run(t, s, simulate.Options{Trials: simulate.CheapTrials})
}

func onlyUnpaced() scenario.Edit {
	return scenario.Edit{Path: "policies", Value: "[{name: none, unpaced: {}}]"}
}

// 100 MB take 0.16 s to download and 1 s to unpack, and the pod starts in 5 s.
func TestAMirrorAndPeersServeRunningImagesInAnOutage(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{`"503"`, "Timeout", "Reset", "HeadOnly429"} {
		r := withRemedies(t, planning(t, "options-in-an-outage", scenario.Edit{Path: "faults[0].outage.mode", Value: mode}))
		wantInAnswer(t, r, "With a mirror: 6 seconds", "With peers: 6 seconds", "Do first: set up a pull-through cache", "1 for replaced pods (ingress)")
	}
}

func TestNoRemedyHasAnImageThatNeverRan(t *testing.T) {
	t.Parallel()
	release := scenario.Edit{Path: "timeline", Value: "[{at: 30m, setImage: {workload: ingress}}]"}
	wantInAnswer(t, withRemedies(t, planning(t, "options-in-an-outage", release, onlyUnpaced())), "No remedy that was tried", "3 for rollouts (ingress)")
}

// After a burst of 30, the other 270 pods are created at 20 a second, and the last starts in 5 s. Ten of the 300 download the image.
func TestThePullPolicyIsNamed(t *testing.T) {
	t.Parallel()
	wantInAnswer(t, withRemedies(t, planning(t, "always-uses-the-quota")),
		"`imagePullPolicy: Always` adds 290 requests", "With `IfNotPresent`, the last pod is ready after 19 seconds", "Do first: replace `imagePullPolicy: Always`")
}

// 2,400 more pods at 15 a node need 160 nodes, each with 6 DaemonSets.
func TestASaleNamesItsDaemonSets(t *testing.T) {
	t.Parallel()
	r := withRemedies(t, planning(t, "sale", onlyUnpaced(), scenario.Edit{Path: "horizon", Value: "72h"}))
	wantInAnswer(t, r, "with 160 new nodes", "960 for DaemonSets (cni, csi, dns and 3 more)", "What limits you: the rate limit of Docker Hub")
	got := map[report.Kind][2]float64{}
	for _, s := range r.Baseline().Series {
		if s.Kind == report.Nodes || s.Kind == report.Serving {
			got[s.Kind] = [2]float64{s.Points[0].Value, s.Points[len(s.Points)-1].Value}
		}
	}
	if diff := cmp.Diff(map[report.Kind][2]float64{report.Nodes: {40, 200}, report.Serving: {600, 3000}}, got); diff != "" {
		t.Errorf("the ends of the curves (-want +got)\n%s", diff)
	}
}

// The events of 20,000 pods are too many for trials with Pace. The 200 pulls of the others need a second window, unless there is a login.
func TestALargeScenarioIsExplainedWithoutPace(t *testing.T) {
	t.Parallel()
	r := withRemedies(t, withSpec(t, `cluster: {createQPS: 0, bindQPS: 0}, nodePools: [{name: p, nodes: 300, warm: [cached]}],
		workloads: [{name: app, count: 200, replicas: 1, cold: true}, {name: cached, replicas: 20000, cold: true}]`))
	wantInAnswer(t, r, "What limits you without Pace: the rate limit of Docker Hub", "Do first: pull from Docker Hub with credentials",
		"Uncertain: if Docker Hub counts pulls over 6 hours, as its documentation says, the longest wait of a pod is 6 hours")
	if !slices.ContainsFunc(r.Choices(), func(c report.Choice) bool { return c.Name == "a login and Pace" }) {
		t.Error("Pace did not run on top of the best remedy")
	}
}

func TestALoginKeepsTheWindowAndLeavesOtherClientsBehind(t *testing.T) {
	t.Parallel()
	spec := withSpec(t, "nodePools: [{name: p}], egress: [{name: default, foreign: {perWindow: 90}}], options: [login], "+
		"registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 6h}, {type: Concurrency, limit: 9}]}]").Spec.Options[0].Spec
	if l := spec.Registries[0].Limiters; len(l) != 2 || l[0].Limit != 200 || l[0].Window != 6*time.Hour || spec.Egress[0].Foreign.PerWindow != 0 {
		t.Errorf("limiters %+v, egress %+v", l, spec.Egress)
	}
}

// The run lasts until the outage ends, at 4h20m.
func TestARunReportsItsSimulatedTime(t *testing.T) {
	t.Parallel()
	var times []time.Duration
	run(t, planning(t, "options-in-an-outage", onlyUnpaced()), simulate.Options{Workers: 1, Reached: func(run string, at time.Duration) {
		if run == "none, peers" {
			times = append(times, at)
		}
	}})
	if len(times) < 100 || !slices.IsSorted(times) || slices.Max(times) != 260*time.Minute {
		t.Errorf("the reported times are %v", times)
	}
}
