package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// A mixed day is a small cluster whose pools, workloads, scheduling rules and events are drawn independently. The other kinds
// of day vary one thing at a time, so they miss what goes wrong only where several things meet.

// supply is the quota of a mixed day, as a multiple of the pulls that the day needs.
type supply struct {
	name     string
	from, to float64
}

var (
	shortSupply = supply{name: "short", from: 0.3, to: 0.8}
	tightSupply = supply{name: "tight", from: 0.9, to: 1.3}
	ampleSupply = supply{name: "ample", from: 5, to: 20}
	supplies    = []supply{shortSupply, tightSupply, ampleSupply}
)

// mixedPool is a node pool. options has the fields that it can do without, as YAML.
type mixedPool struct {
	name        string
	nodes       int
	podsPerNode int
	autoscaled  bool
	daemonSets  []string
	options     []string
}

// mixedWorkload is a workload. options has the fields that it can do without, as YAML.
type mixedWorkload struct {
	name         string
	kind         string
	pool         string
	replicas     int
	namespace    int
	images       []string
	localStorage bool
	options      []string
}

// mixedEvent is a line of the timeline, with the name of the workload or pool that it changes.
type mixedEvent struct {
	second int
	target string
	action string
}

// mixedDay is such a day. Its methods add to it what they draw.
type mixedDay struct {
	random    *random
	seed      int
	pools     []mixedPool
	workloads []mixedWorkload
	timeline  []mixedEvent

	supply  supply
	share   float64 // the quota, divided by the demand
	window  string
	headers bool
}

// newMixedDay draws the day of a seed. The day changes if this code draws more or fewer random numbers, or in another order.
func newMixedDay(seed int) *mixedDay {
	r := newRandom(uint32(seed)*104729 + 17)
	d := &mixedDay{random: r, seed: seed, supply: supplies[seed%len(supplies)]}
	for i := range choice(r, 1, 1, 2, 3) {
		d.drawPool(fmt.Sprint("p", i))
	}
	for i := range r.between(6, 30) {
		d.drawWorkload(fmt.Sprint("w", i))
	}
	for i := range d.pools {
		d.drawNodes(&d.pools[i])
	}
	at := ordinaryStart
	for range r.between(1, 3) {
		d.drawEvent(at)
		at += choice(r, 60, 1200, 3600)
	}
	slices.SortStableFunc(d.timeline, func(a, b mixedEvent) int { return a.second - b.second })
	d.share = r.uniform(d.supply.from, d.supply.to)
	d.window = choice(r, "1h", "6h")
	d.headers = r.chance(0.75)
	return d
}

func (d *mixedDay) drawPool(name string) {
	r := d.random
	pool := mixedPool{name: name, podsPerNode: choice(r, 8, 15, 30)}
	pool.daemonSets = []string{"logs", "metrics"}[:r.between(0, 2)]
	if r.chance(0.2) {
		pool.options = append(pool.options, "runtime: {type: CRI-O}")
	}
	pool.autoscaled = r.chance(0.75)
	if pool.autoscaled {
		autoscaler := choice(r, "Karpenter", "ClusterAutoscaler")
		boot := ""
		if r.chance(0.2) {
			boot = ", boot: {uniform: {min: 3m, max: 7m}}"
		}
		pool.options = append(pool.options, fmt.Sprintf("autoscaler: {type: %s, max: 150%s}", autoscaler, boot))
	}
	d.pools = append(d.pools, pool)
}

func (d *mixedDay) drawWorkload(name string) {
	kinds := []string{"Deployment", "StatefulSet", "Rollout", "Job", "CronJob"}
	rules := [][]string{
		nil,
		{"podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]"},
		{"neverPack: true"},
		{"topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]"},
	}
	r := d.random
	w := mixedWorkload{name: name, kind: kinds[r.weighted(14, 2, 1, 1, 1)], images: []string{name}}
	w.namespace = r.below(4)
	w.pool = choice(r, d.pools...).name
	if r.chance(0.4) {
		w.images = append(w.images, "proxy")
	}
	sizes := []int{1, 2, 3, r.between(4, 9), r.between(10, 25)}
	w.replicas = sizes[r.weighted(31, 20, 24, 15, 10)]
	w.localStorage = r.chance(0.35)
	if r.chance(0.15) {
		w.options = append(w.options, "imagePullPolicy: Always")
	}
	switch w.kind {
	case "Job":
		w.replicas = 0
	case "CronJob":
		w.replicas = 1
		w.options = append(w.options, "schedule: '0 * * * *'")
	default:
		w.options = append(w.options, rules[r.weighted(10, 3, 1, 2)]...)
	}
	if w.kind == "Deployment" && w.replicas > 1 && r.chance(0.25) {
		w.options = append(w.options, "podDisruptionBudget: {maxUnavailable: 1}")
	}
	d.workloads = append(d.workloads, w)
}

// drawNodes gives a pool the same number of nodes in each zone. Without an autoscaler, it is at most half full.
func (d *mixedDay) drawNodes(pool *mixedPool) {
	const zones = 3
	pods := 0
	for _, w := range d.workloads {
		if w.pool == pool.name {
			pods += w.replicas
		}
	}
	utilization := 0.5
	if pool.autoscaled {
		utilization = d.random.uniform(0.6, 0.95)
	}
	pool.nodes = zones * int(math.Ceil(float64(max(pods, 1))/float64(pool.podsPerNode)/utilization/zones))
}

// drawEvent adds a release, a surge, or the replacement or loss of nodes. Only pools with an autoscaler grow or lose nodes.
func (d *mixedDay) drawEvent(at int) {
	r := d.random
	pool := choice(r, d.pools...)
	quarter := max(1, pool.nodes/4)
	switch choice(r, "release", "surge", "surge", "replace", "lose") {
	case "release":
		for _, w := range d.drawAffected() {
			if w.kind != "Job" {
				d.addEvent(at+r.between(0, 120), w.name, "setImage: {workload: "+w.name+"}")
			}
		}
	case "surge":
		for _, w := range d.drawAffected() {
			if slices.ContainsFunc(d.pools, func(p mixedPool) bool { return p.name == w.pool && p.autoscaled }) {
				d.addEvent(at+r.between(0, 120), w.name, fmt.Sprintf("scale: {workload: %s, replicas: %d}", w.name, max(w.replicas, 2)*r.between(2, 5)))
			}
		}
	case "replace":
		d.addEvent(at, pool.name, fmt.Sprintf("replaceNodes: {pool: %s, step: %d, every: %s, lostFirst: %t}", pool.name, quarter, choice(r, "3m", "20m"), r.chance(0.5)))
	case "lose":
		if pool.autoscaled {
			d.addEvent(at, pool.name, fmt.Sprintf("removeNodes: {pool: %s, count: %d}", pool.name, quarter))
		}
	}
}

// drawAffected returns the workloads that take part in a release or a surge.
func (d *mixedDay) drawAffected() []mixedWorkload {
	var affected []mixedWorkload
	for _, w := range d.workloads {
		if d.random.chance(0.6) && w.kind != "CronJob" {
			affected = append(affected, w)
		}
	}
	return affected
}

func (d *mixedDay) addEvent(second int, target, action string) {
	d.timeline = append(d.timeline, mixedEvent{second: second, target: target, action: action})
}

// unlimitedScenario returns the day without a rate limit and without Pace. Its pulls are the day's demand.
func (d *mixedDay) unlimitedScenario() string {
	return d.scenarioWithoutRegistry() + `  horizon: 6h
  registries: [{name: hub, host: docker.io, rtt: {constant: 30ms}}]
  policies: [{name: none, unpaced: {}}]
`
}

// scenario returns the day with the quota for a demand. policy has the fields of the PacePolicy.
func (d *mixedDay) scenario(demand int64, policy string) string {
	limit := max(10, int(math.RoundToEven(float64(demand)*d.share)))
	return d.scenarioWithoutRegistry() + fmt.Sprintf(`  seed: 1
  horizon: %ds
  registries: [{name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: %d, window: %s, headers: %t}]}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {policy: {%s}}}]
`, ordinaryHorizon, limit, d.window, d.headers, policy)
}

func (d *mixedDay) scenarioWithoutRegistry() string {
	var b strings.Builder
	fmt.Fprintf(&b, "apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: mixed-%d}\nspec:\n  nodePools:\n", d.seed)
	for _, p := range d.pools {
		fields := fmt.Sprintf("name: %s, nodes: %d, podsPerNode: %d, zones: [a, b, c], daemonSets: [%s]", p.name, p.nodes, p.podsPerNode, strings.Join(p.daemonSets, ", "))
		fmt.Fprintf(&b, "  - {%s}\n", strings.Join(append([]string{fields}, p.options...), ", "))
	}
	b.WriteString("  workloads:\n")
	for _, w := range d.workloads {
		fields := fmt.Sprintf("name: %s, kind: %s, replicas: %d, nodePools: [%s], namespace: t%d, images: [%s], localStorage: %t",
			w.name, w.kind, w.replicas, w.pool, w.namespace, strings.Join(w.images, ", "), w.localStorage)
		fmt.Fprintf(&b, "  - {%s}\n", strings.Join(append([]string{fields}, w.options...), ", "))
	}
	b.WriteString("  timeline:\n")
	for _, e := range d.timeline {
		fmt.Fprintf(&b, "  - {at: %ds, %s}\n", e.second, e.action)
	}
	return b.String()
}
