package differential

import (
	"fmt"
	"math/rand/v2"
)

// scaleUp identifies a generated scenario in which workloads outgrow their nodes.
type scaleUp struct {
	seed       uint64
	autoscaler string
	shape      shape
}

// shape is what sets the cluster of a scale-up apart.
type shape string

const (
	plain       shape = "plain"
	placeholder shape = "placeholder" // pods of low priority keep capacity free
	zonal       shape = "zonal"       // DoNotSchedule over zones
	spot        shape = "spot"        // pods select one of two capacity types, beside a pool that does not grow
	empty       shape = "empty"       // the pool starts without nodes
	capped      shape = "capped"      // the pool reaches its maximum
)

const (
	karpenter         = "Karpenter"
	clusterAutoscaler = "ClusterAutoscaler"
	// managedAutoscaler is cluster-autoscaler without its status.
	managedAutoscaler = "Managed"
)

// scaleUpNumber returns the nth scale-up. Any 30 in a row have each shape twice with both autoscalers, and once without a status.
func scaleUpNumber(n int) scaleUp {
	autoscalers := []string{karpenter, clusterAutoscaler, karpenter, clusterAutoscaler, managedAutoscaler}
	shapes := []shape{plain, placeholder, zonal, spot, empty, capped}
	return scaleUp{seed: uint64(n), autoscaler: autoscalers[n%len(autoscalers)], shape: shapes[n%len(shapes)]}
}

func (s scaleUp) String() string { return fmt.Sprintf("%d-%s-%s", s.seed, s.autoscaler, s.shape) }

// scenario returns the scale-up as YAML. Its first pods nearly fill the nodes.
func (s scaleUp) scenario() string {
	g := &generator{random: rand.New(rand.NewPCG(s.seed, 1))}
	const start = 120
	nodes, places, most, replicas := 3, g.between(4, 6), 30, 2
	var pools []string
	var poolFields, podFields string
	switch s.shape {
	case placeholder:
		nodes++
		g.workloads = append(g.workloads, fmt.Sprintf("name: placeholder, replicas: %d, priority: -1%s", places, g.oneOf("", ", terminationGracePeriod: 10s")))
	case zonal:
		podFields = fmt.Sprintf(", topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, maxSkew: %d}]", g.between(1, 2))
	case spot:
		poolFields = ", labels: {karpenter.sh/capacity-type: [spot, on-demand]}"
		podFields = ", nodeSelector: {karpenter.sh/capacity-type: spot}"
		nodes, replicas = g.between(0, 1)*nodes, 0
		pools = append(pools, "name: system, nodes: 1, podsPerNode: 3, zones: [a], labels: {team: system}")
		g.workloads = append(g.workloads, "name: anywhere, replicas: 1", "name: system, replicas: 1, nodeSelector: {team: system}")
		g.timeline = append(g.timeline, g.at(start, "scale: {workload: anywhere, replicas: 5}"), g.at(start, "scale: {workload: system, replicas: 4}"))
	case empty:
		nodes, replicas = 0, 0
	case capped:
		most = nodes + 2
	}
	for i := range 5 {
		name := fmt.Sprintf("app-%c", 'a'+i)
		g.workloads = append(g.workloads, fmt.Sprintf("name: %s, replicas: %d%s", name, replicas, podFields))
		for step, second := 1, start+g.between(0, 14); step <= 2; step++ {
			g.timeline = append(g.timeline, g.at(second+15*step, "scale: {workload: %s, replicas: %d}", name, 2+4*step))
		}
	}
	if g.oneIn(3) {
		g.faults = append(g.faults, g.at(start+g.between(20, 90), "for: 15s, controllerRestart: {}"))
	}
	autoscaler := "type: " + s.autoscaler
	if s.autoscaler == managedAutoscaler {
		autoscaler = "type: ClusterAutoscaler, statusUnavailable: true"
	}
	boot := g.oneOf("{min: 40s, max: 60s}", "{min: 200s, max: 230s}")
	pools = append(pools, fmt.Sprintf("name: general, nodes: %d, podsPerNode: %d, zones: [a, b, c]%s, autoscaler: {%s, max: %d, boot: {uniform: %s}}",
		nodes, places, poolFields, autoscaler, most, boot))
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: differential}
spec:
  seed: %d
  horizon: 40m
  registries: [{name: hub, host: reg.test, limiters: [{type: RollingLog, limit: %d, window: 15m}]}]
  nodePools:%s
  workloads:%s
  timeline:%s
  faults:%s
  policies: [{name: pace, pace: {policy: {mode: Enforce}}}]
`, s.seed+1, g.between(12, 30), list(pools), list(g.workloads), list(g.timeline), list(g.faults))
}
