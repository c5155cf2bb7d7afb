package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/report"
)

// On a day of nodes, DaemonSets cause most pulls, and Pace cannot gate their pods. With an odd seed, many nodes join at once, and the
// registry reports no limit. With an even seed, Karpenter replaces all nodes on a short quota, with nodes.pauseDisruption.

// nodesResult is a day of nodes with Pace beside the same day without it.
type nodesResult struct {
	seed  int
	alone outcome
	paced outcome
	// These are the seconds until the last pod is ready. A paused replacement can end some minutes later: its last nodes are ordered
	// when their quota has returned, whereas without Pace they stand ready and wait for it.
	endAlone float64
	endPaced float64
	// harms showed in every draw.
	harms []harm
}

func replacesNodes(seed int) bool { return seed%2 == 0 }

func nodesScenario(seed int) string {
	r := newRandom(uint32(seed)*104729 + 23)
	head := fmt.Sprintf("apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: nodes-%[1]d}\nspec:\n  seed: %[1]d\n  horizon: %[2]ds\n", seed, ordinaryHorizon)
	if replacesNodes(seed) {
		nodes := r.between(20, 50)
		return head + fmt.Sprintf(`  nodePools: [{name: p, nodes: %d, daemonSets: [cni, logs, metrics, csi, mesh], autoscaler: {type: Karpenter, max: 100}}]
  workloads: [{name: service, count: %d, replicas: %d}]
  timeline: [{at: 0s, replaceNodes: {pool: p, step: %d}}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {policy: {nodes: {pauseDisruption: true}}}}]
`, nodes, r.between(3, 8), r.between(3, 8), nodes/10)
	}
	limit := choice(r, "limit: 1, window: 1s", "limit: 10, window: 1s", "limit: 20, window: 1m", "limit: 50, window: 10m")
	return head + fmt.Sprintf(`  registries: [{name: own, host: registry.example, limiters: [{type: RollingLog, %s, headers: false}]}]
  nodePools: [{name: p, nodes: 40}]
  workloads: [{name: agent, kind: DaemonSet, count: %d}]
  timeline: [{at: 0s, addNodes: {pool: p, count: %d}}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
`, limit, r.between(1, 2), r.logUniform(60, 400))
}

func (r nodesResult) shownHarms() []harm {
	podsWaitLonger := r.paced.meanWait > maxRatio*r.alone.meanWait || r.paced.longestWait > maxRatio*r.alone.longestWait
	return slices.Concat(
		harmIf(podsWaitLonger || r.endPaced > harmfulRatio*r.endAlone+forgivenWait, laterHarm),
		harmIf(r.paced.throttled > r.alone.throttled, refusedHarm),
	)
}

func (r nodesResult) String() string {
	return fmt.Sprintf("%4d  %6.0f -> %-6.0f   %6.0f -> %-6.0f   %6d -> %-6d %+8.0f  %s", r.seed,
		r.alone.meanWait, r.paced.meanWait, r.alone.longestWait, r.paced.longestWait, r.alone.throttled, r.paced.throttled, r.endPaced-r.endAlone, r.harms)
}

// endOf returns the second in which the last pod is ready, or the horizon if a pod never is.
func endOf(p report.Policy) float64 { return *cmp.Or(p.MakespanSeconds, new(float64(ordinaryHorizon))) }

func (s settings) nodesDay(ctx context.Context, seed int) (nodesResult, error) {
	text := nodesScenario(seed)
	if err := s.keepScenario(seed, text); err != nil {
		return nodesResult{}, err
	}
	day, harms, err := findHarms(func(draw int) (nodesResult, error) {
		_, result, err := simulated(ctx, text, draw)
		if err != nil {
			return nodesResult{}, err
		}
		alone, paced := result.Policies[0], result.Policies[1]
		return nodesResult{seed: seed, alone: outcomeOf(alone), paced: outcomeOf(paced), endAlone: endOf(alone), endPaced: endOf(paced)}, nil
	})
	day.harms = harms
	return day, err
}

func (s settings) runNodes(ctx context.Context, seeds []int) error {
	days, err := simulateEach(ctx, seeds, s.nodesDay)
	if err != nil {
		return err
	}
	fmt.Println("seed    mean wait, s     longest wait, s        throttled     end, s  harm")
	var broken []string
	for _, day := range days {
		fmt.Println(day)
		if len(day.harms) > 0 {
			broken = append(broken, fmt.Sprintf("day %d shows the harms %s", day.seed, day.harms))
		}
	}
	return errorOf(broken)
}
