package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// limit is the limit of a real registry. weight says how many days have it, compared with others.
type limit struct {
	weight  int
	limiter string
	// declared is what the PullBudget says if the registry sends no headers.
	declared string
}

var limits = []limit{
	{5, "{type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 1h}", ""},
	{4, "{type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 6h}", ""},
	{3, "{type: RollingLog, per: Account, counts: Pull, limit: 200, window: 6h}", ""},
	{2, "{type: FixedWindow, per: EgressIP, counts: Pull, limit: 100, window: 1h}", ""},
	{2, "{type: TokenBucket, per: EgressIP, counts: Pull, rate: 1/s, burst: 10, headers: false}", `limit: {source: Fixed, rate: "1", burst: 10}`},
	{1, "{type: RollingLog, per: Account, counts: ManifestGET, limit: 5000, window: 1h}", ""},
}

// event is a line of the timeline: what happens, and in which second of the day.
type event struct {
	second int
	action string
}

// day returns the scenario for a seed: a cluster of 10 to 300 nodes with 5 to 60 services, and things that happen on
// any day. Its pods are plain: they have one image and no volume. budget is added to the PullBudget of the policy "pace".
//
// The day of a seed changes if this code draws more or fewer random numbers, or in another order.
func day(seed int, budget string) string {
	r := newRandom(uint32(seed))
	hub := drawLimit(r)
	nodes := int(math.RoundToEven(math.Exp(r.uniform(math.Log(10), math.Log(300)))))
	services := r.between(5, 60)
	room := choice(r, 4, 8, 15, 30)
	replicas := drawReplicas(r, services, nodes*room)
	pool := fmt.Sprintf("name: p, nodes: %d, egress: nat, podsPerNode: %d, zones: [a, b, c]", nodes, room)
	if r.float() < 0.4 {
		pool += fmt.Sprintf(", autoscaler: {type: Karpenter, max: %d, boot: {lognormal: {p50: 45s, p99: 110s}}}", nodes*2)
	}
	if r.float() < 0.5 {
		pool += ", daemonSets: [agent]"
	}
	images, workloads := drawServices(r, replicas)
	timeline := drawTimeline(r, replicas, nodes)
	foreign := ""
	if !strings.Contains(hub.limiter, "Bucket") && r.float() < 0.25 {
		foreign = fmt.Sprintf(", foreign: {perWindow: %d}", choice(r, 5, 20))
	}
	ips := choice(r, 1, 1, 1, 2)
	fields := slices.DeleteFunc([]string{budget, hub.declared}, func(s string) bool { return s == "" })

	var b strings.Builder
	fmt.Fprintf(&b, `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: day-%d}
spec:
  seed: %d
  horizon: 96h
  registries:
  - {name: hub, host: docker.io, limiters: [%s], rtt: {lognormal: {p50: 30ms, p99: 200ms}}}
  egress: [{name: nat, ips: %d, bandwidth: 10Gbps%s}]
  nodePools: [{%s}]
  images:
  - {name: agent, registry: hub, layers: [{digest: agent, size: 60Mi}]}
%s  workloads:
%s  timeline:
`, seed, seed, hub.limiter, ips, foreign, pool, images, workloads)
	for _, e := range timeline {
		fmt.Fprintf(&b, "  - {at: %ds, %s}\n", e.second, e.action)
	}
	fmt.Fprintf(&b, `  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {policy: {nodes: {hold: true}}, budgets: {hub: {%s}}}}
`, strings.Join(fields, ", "))
	return b.String()
}

func drawLimit(r *random) limit {
	var weights []int
	for _, l := range limits {
		weights = append(weights, l.weight)
	}
	return limits[r.weighted(weights...)]
}

// drawReplicas returns the replicas of each service. room is how many pods the cluster has room for; it is nine tenths
// full at most.
func drawReplicas(r *random, services, room int) []int {
	var replicas []int
	total := 0
	for range services {
		n := int(math.RoundToEven(math.Exp(r.gauss(1.8, 0.9))))
		n = max(1, min(60, n))
		if float64(total+n) > float64(room)*0.6 {
			n = 1
		}
		if float64(total+n) > float64(room)*0.9 {
			break
		}
		replicas = append(replicas, n)
		total += n
	}
	return replicas
}

// drawServices returns two images for each service, and a workload that runs the first.
func drawServices(r *random, replicas []int) (images, workloads string) {
	for i, n := range replicas {
		multi := r.float() < 0.5
		for v := 1; v <= 2; v++ {
			images += fmt.Sprintf("  - {name: s%dv%d, registry: hub, multiArch: %t, layers: [{digest: base%d, size: 40Mi}, {digest: s%dv%d, size: %dMi}]}\n",
				i, v, multi, i%3, i, v, r.between(5, 300))
		}
		workloads += fmt.Sprintf("  - {name: s%d, image: s%dv1, replicas: %d, namespace: team%d, startup: {constant: %ds}}\n",
			i, i, n, i%5, choice(r, 1, 5, 20))
	}
	return images, workloads
}

// drawTimeline returns what happens on the day: one to four things.
func drawTimeline(r *random, replicas []int, nodes int) []event {
	var timeline []event
	addEvent := func(start int, format string, args ...any) {
		timeline = append(timeline, event{start, fmt.Sprintf(format, args...)})
	}
	rollOut := func(start, service int) { addEvent(start, "setImage: {workload: s%d, image: s%dv2}", service, service) }
	services := make([]int, len(replicas))
	for i := range services {
		services[i] = i
	}
	for _, happens := range sample(r, []string{"train", "train", "one", "scale", "nodes", "rollback"}, choice(r, 1, 2, 3, 4)) {
		start := choice(r, 0, 0, 300, 1800, 3600)
		switch happens {
		case "train": // many services are released within ten minutes
			share := r.uniform(0.3, 0.9)
			for _, i := range sample(r, services, max(1, int(float64(len(services))*share))) {
				rollOut(start+r.between(0, 600), i)
			}
		case "one": // the largest service is released
			rollOut(start, slices.Index(replicas, slices.Max(replicas)))
		case "scale":
			i := choice(r, services...)
			addEvent(start, "scale: {workload: s%d, replicas: %d}", i, replicas[i]*r.between(2, 5))
		case "nodes":
			addEvent(start, "addNodes: {pool: p, count: %d}", max(1, int(float64(nodes)*r.uniform(0.05, 0.5))))
		case "rollback":
			i := choice(r, services...)
			rollOut(start, i)
			addEvent(start+900, "rollback: {workload: s%d}", i)
		}
	}
	slices.SortFunc(timeline, func(a, b event) int { return cmp.Or(a.second-b.second, strings.Compare(a.action, b.action)) })
	return timeline
}
