//go:build linux

package nodes

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/scenario"
)

// simulate adds the simulator's pulls to the outcome. A scenario starts with a full quota, so its limit is what the first pods
// have left.
func (r *guardRun) simulate(ctx context.Context) (err error) {
	r.outcome.simulatedPulls, err = r.setup.simulatedPulls(ctx, r.setup.limit-r.firstPulls, !r.Options.NotPaced)
	return err
}

// simulatedPulls counts what [guardOutcome] counts. Without Pace no pod moves, so the served and the retried pulls are those that
// are served by the end of the day. With Pace the run ends before quota returns, as the case does, because later pulls are those
// of pods that were still gated.
func (c guardCluster) simulatedPulls(ctx context.Context, quota int64, isPaced bool) (int, error) {
	policy := "{name: none, unpaced: {}}"
	horizon := 24 * time.Hour
	if isPaced {
		policy = "{name: pace, pace: {policy: {nodes: {hold: false}}}}"
		horizon = guardWindow / 4
	}
	day, err := scenario.Decode(c.scenario(quota, policy, horizon))
	if err != nil {
		return 0, fmt.Errorf("reading the scenario: %w", err)
	}
	result, err := simulate.Run(ctx, day, simulate.Options{})
	if err != nil {
		return 0, fmt.Errorf("simulating: %w", err)
	}
	return int(result.Policies[0].UnitsCharged), nil
}

func (c guardCluster) scenario(quota int64, policy string, horizon time.Duration) []byte {
	text := fmt.Appendf(nil, `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: guard}
spec:
  horizon: %s
  policies: [%s]
  registries:
  - {name: limited, host: limited.example, limiters: [{type: RollingLog, limit: %d, window: %s}]}
  - {name: unlimited, host: unlimited.example}
  images:
  - {name: service, count: %d, registry: limited}
  - {name: agent, registry: limited}
  - {name: idle, registry: unlimited}
`, horizon, policy, quota, guardWindow, guardServices)
	text = c.appendNodePools(text)
	text = c.appendWorkloads(text)
	text = append(text, "  timeline:\n"...)
	for step := range surgeSteps {
		text = fmt.Appendf(text, "  - {at: %s, scale: {workload: service, replicas: %d}}\n", time.Duration(step)*stepEvery, c.replicasAfter(step))
	}
	return text
}

func (c guardCluster) appendNodePools(text []byte) []byte {
	autoscaler := "Karpenter"
	if c.usesClusterAutoscaler {
		autoscaler = "ClusterAutoscaler"
	}
	text = fmt.Appendf(text, `  nodePools:
  - name: general
    nodes: %d
    podsPerNode: %d
    daemonSets: [agent]
    autoscaler: {type: %s, max: %d, boot: {uniform: {min: %s, max: %s}}}
`, c.firstNodes(), guardPodsPerNode, autoscaler, maxPoolSize, c.boot.fastest, c.boot.slowest)
	if len(c.zones) > 0 {
		text = fmt.Appendf(text, "    zones: [%s]\n", strings.Join(c.zones, ", "))
	}
	if c.selectsSpot {
		text = fmt.Appendf(text, "    labels: {%s: [spot, on-demand]}\n", labelCapacityType)
	}
	return text
}

func (c guardCluster) appendWorkloads(text []byte) []byte {
	text = fmt.Appendf(text, `  workloads:
  - name: service
    count: %d
    images: [service, idle]
    replicas: %d
`, guardServices, c.firstReplicas)
	if len(c.zones) > 0 {
		text = append(text, "    topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}]\n"...)
	}
	if c.selectsSpot {
		text = fmt.Appendf(text, "    nodeSelector: {%s: spot}\n", labelCapacityType)
	}
	if c.hasPlaceholder {
		text = fmt.Appendf(text, "  - {name: %s, image: idle, replicas: 1, priority: -1}\n", placeholder)
	}
	return text
}
