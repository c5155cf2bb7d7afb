package simulate_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

// morning returns a cluster whose services grow at once or in steps, while an autoscaler adds nodes. On every fourth one a
// mirror keeps the limit away. On those before it nodes have room and Pace may use 20 pulls an hour in waves, so that pods are later.
// On those before these nodes have room too, so that Pace packs pods and restarts them later.
func morning(seed uint64) string {
	draw := rand.New(rand.NewPCG(seed, 1))
	between := func(low, high int) int { return low + draw.IntN(high-low+1) }
	services, growth, room := between(4, 20), between(3, 8), between(8, 30)
	lines, timeline, pods := "", "", 0
	for i := range services {
		replicas := between(1, 8)
		pods += replicas
		lines += fmt.Sprintf("  - {name: s%d, replicas: %d, startup: {constant: %ds}}\n", i, replicas, between(2, 30))
		timeline += fmt.Sprintf("  - {at: %ds, scale: {workload: s%d, replicas: %d}}\n", between(60, 660), i, replicas*growth)
	}
	option := ""
	if seed%4 == 0 {
		option = "  mirrors: [{name: cache, for: [hub], singleFlight: true}]\n"
	}
	few := pods/room*5/4 + 3
	if seed%4 >= 2 {
		few += pods * growth / room
	}
	if seed%4 == 3 {
		option = "  policies: [{name: none, unpaced: {}}, {name: pace, pace: {policy: {waves: {size: 1}, placement: {follow: Never}}, budgets: {hub: {share: {maxPerWindow: 20}}}}}]\n"
	}
	return fmt.Sprintf(`
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: morning-%d}
spec:
  seed: %d
  horizon: 96h
%s  nodePools: [{name: p, nodes: %d, podsPerNode: %d, daemonSets: [logs], autoscaler: {type: Karpenter, max: %d}}]
  workloads:
%s  timeline:
%s`, seed, seed, option, few, room, few+pods*growth/room*5/4+1, lines, timeline)
}

// TestWhatIsWorseOnAMorningIsSaid plays mornings and looks into the figures for what is more than 5 % worse with Pace. Waits
// are compared after 30 s more on both sides. The details must speak of each, and the result or its price of a much
// longer wait and of restarts.
func TestWhatIsWorseOnAMorningIsSaid(t *testing.T) {
	t.Parallel()
	found := map[string]bool{}
	for seed := range uint64(12) {
		r := run(t, decoded(t, morning(seed)), simulate.Options{})
		alone, pace := r.Policies[0], r.Policies[1]
		details := strings.Join(r.Details(), "\n")
		first := strings.Join(r.Answer()[1:3], "\n")
		expect := func(worse bool, words, what string) {
			if !worse {
				return
			}
			if found[words] = true; !regexp.MustCompile(words).MatchString(details) {
				t.Errorf("morning %d: %s, and nobody learns of it:\n%s", seed, what, details)
			}
		}
		a, b := alone.PodReadySeconds, pace.PodReadySeconds
		for name, waits := range map[string][2]*float64{"mean": {a.Mean, b.Mean}, "p90": {a.P90, b.P90}, "longest": {a.Max, b.Max}} {
			if waits[0] != nil && waits[1] != nil {
				expect((*waits[1]+30)/(*waits[0]+30) > 1.05, "Worse with Pace: [^;\n]*wait", fmt.Sprintf("the %s wait is %s instead of %s", name, report.Span(waits[1]), report.Span(waits[0])))
			}
		}
		if a.Mean != nil && b.Mean != nil && *b.Mean > 1.2**a.Mean+60 && !regexp.MustCompile("makes this worse|delays others").MatchString(first) {
			t.Errorf("morning %d: the mean wait is %s instead of %s, but the answer is:\n%s", seed, report.Span(b.Mean), report.Span(a.Mean), first)
		}
		if float64(pace.Restarts) > 1.05*float64(alone.Restarts) && !strings.Contains(first, " pod restart") {
			t.Errorf("morning %d: %d restarts instead of %d, but the answer is:\n%s", seed, pace.Restarts, alone.Restarts, first)
		}
		expect(float64(pace.ThrottledAttempts) > 1.05*float64(alone.ThrottledAttempts), "throttled pulls? instead of", "more pulls are refused")
		restarts, before := int64(0), int64(0)
		for i, w := range pace.Workloads {
			restarts, before = restarts+w.Restarts, before+alone.Workloads[i].Restarts
			expect(pace.FullestNode[w.Name] > 1.05*alone.FullestNode[w.Name] && w.MeanFullestNode > 1.05*alone.Workloads[i].MeanFullestNode, "on fewer nodes", w.Name+" stands closer together")
		}
		expect(float64(restarts) > 1.05*float64(before), "Worse with Pace: [^\n]*restarts? instead", fmt.Sprintf("%d restarts instead of %d", restarts, before))
	}
	if len(found) < 2 {
		t.Errorf("only this is worse on any morning, so the test shows too little: %v", found)
	}
}

// Three services grow at once and lack room, far from the limit. Their pods pass a gate, so each is later by one turn
// (engine.CycleDebounce). The same pods must wait for new nodes as without Pace: else their startups of 2 to 60 s show.
func TestWhereNothingIsShortTheSamePodsWaitForNodes(t *testing.T) {
	t.Parallel()
	r := run(t, decoded(t, `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: far}
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, counts: Pull, limit: 150, window: 1h}]}]
  nodePools: [{name: p, nodes: 1, podsPerNode: 14, autoscaler: {type: Karpenter, max: 4}}]
  workloads:
  - {name: web, replicas: 2, startup: {constant: 60s}}
  - {name: mail, replicas: 2, startup: {constant: 20s}}
  - {name: api, replicas: 2, startup: {constant: 2s}}
  timeline:
  - {at: 1m, scale: {workload: web, replicas: 10}}
  - {at: 1m, scale: {workload: mail, replicas: 10}}
  - {at: 1m, scale: {workload: api, replicas: 10}}
`), simulate.Options{})
	alone, pace := r.Policies[0].PodReadySeconds, r.Policies[1].PodReadySeconds
	for name, later := range map[string]float64{"median": *pace.P50 - *alone.P50, "mean": *pace.Mean - *alone.Mean, "p90": *pace.P90 - *alone.P90, "longest": *pace.Max - *alone.Max} {
		if later <= 0 || later > 0.5 {
			t.Errorf("the %s wait is %.2f s longer with Pace, want one turn", name, later)
		}
	}
}
