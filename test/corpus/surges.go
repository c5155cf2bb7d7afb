package main

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
)

// In a surge, 8 to 30 services grow 2 to 6 times in steps of 15 s, as HorizontalPodAutoscalers make them. Half of the days have
// sidecars, and half of those an emptyDir. Nodes run four DaemonSets, of which up to two come from the registry in trouble.
const (
	surgeSteps = 8
	// forgivenInSurge is added to the waits before they are compared, because boot times are drawn at random.
	forgivenInSurge = 30

	ampleQuota    trouble = "fits"   // a quota that covers the surge
	mirroredQuota trouble = "mirror" // Docker Hub behind a pull-through cache, or peers
)

// Pace promises this for surges. The means need enough days.
const (
	maxSurgeRatio      = 1.15 // on every day
	minSurgeDays       = 10   // of a kind
	maxQuotaWait       = 0.45
	maxQuotaThrottled  = 0.25
	maxMinuteLimitWait = 0.85
)

// shape is one more ordinary fact about the cluster of a surge.
type shape string

const (
	strictZones   shape = "zones"       // DoNotSchedule over the three zones
	waitingDB     shape = "database"    // the pod of a StatefulSet waits for a node when the surge begins
	emptyPool     shape = "zero"        // the pool starts empty
	slowNodes     shape = "slow"        // nodes take 3 to 7 minutes
	placeholders  shape = "placeholder" // pods of low priority keep one node free
	shapesInUsage       = "zones, database, zero, slow or placeholder"
)

func (s shape) isKnown() bool {
	return slices.Contains([]shape{"", strictZones, waitingDB, emptyPool, slowNodes, placeholders}, s)
}

func surgeTrouble(seed int) trouble {
	return []trouble{quotaTrouble, minuteTrouble, quotaTrouble, ampleQuota, quotaTrouble, mirroredQuota}[seed%6]
}

// surgeScenario draws a day, without its policies, and returns it with the type of its autoscaler.
func surgeScenario(seed int, with shape) (text, autoscaler string) {
	r := newRandom(uint32(seed*104729 + 13))
	autoscaler = choice(r, "Karpenter", "ClusterAutoscaler")
	replicas := make([]int, r.between(8, 30))
	pods := 0
	for i := range replicas {
		replicas[i] = r.logUniform(2, 25)
		pods += replicas[i]
	}
	growth := r.between(2, 6)
	room := choice(r, 10, 15, 30)
	agents := r.between(0, 2)
	nodes := max(3, int(math.Ceil(float64(pods)/float64(room)/0.9)))
	needed := (pods*growth + room - 1) / room
	sidecar := ""
	if r.float() < 0.5 {
		sidecar = ", {image: proxy}"
	}
	local := r.float() < 0.5 && sidecar != ""
	registries := surgeRegistries(r, surgeTrouble(seed), pods*growth+needed*agents)

	var images, workloads, timeline []string
	addImage := func(name, registry string, megabytes int) {
		images = append(images, fmt.Sprintf("{name: %[1]s, registry: %[2]s, layers: [{digest: %[1]s, size: %[3]dMB}]}", name, registry, megabytes))
	}
	addImage("proxy", "cloud", 40)
	for i := range 4 {
		registry := "cloud"
		if i < agents {
			registry = "own"
		}
		addImage(fmt.Sprint("agent", i), registry, 50)
	}
	rule := ""
	boot := ""
	most := 2*needed + nodes
	switch with {
	case strictZones:
		rule = ", topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]"
	case waitingDB:
		addImage("db", "cloud", 100)
		workloads = append(workloads, "{name: db, kind: StatefulSet, podManagementPolicy: Parallel, replicas: 0}")
		timeline = append(timeline, fmt.Sprintf("{at: %4ds, scale: {workload: db, replicas: %d}}", ordinaryStart-5, nodes*room-pods+1))
	case emptyPool:
		nodes = 0
	case slowNodes:
		boot = ", boot: {uniform: {min: 3m, max: 7m}}"
	case placeholders:
		addImage("pause", "cloud", 1)
		workloads = append(workloads, fmt.Sprintf("{name: placeholder, image: pause, priority: -1, replicas: %d}", room))
		nodes++
	}
	for i, n := range replicas {
		addImage(fmt.Sprint("s", i), "own", r.logUniform(20, 400))
		atFirst := n
		if with == emptyPool {
			atFirst = 0
		}
		workloads = append(workloads, fmt.Sprintf("{name: s%d, containers: [{image: s%d}%s], localStorage: %t, replicas: %d, namespace: t%d, startup: {constant: 10s}%s}",
			i, i, sidecar, local, atFirst, i%4, rule))
		begin := ordinaryStart + r.between(0, 14)
		for step := range surgeSteps {
			more := (n*(growth-1)*(step+1) + surgeSteps - 1) / surgeSteps
			timeline = append(timeline, fmt.Sprintf("{at: %4ds, scale: {workload: s%d, replicas: %d}}", begin+15*step, i, n+more))
		}
	}
	slices.Sort(timeline)
	list := func(items []string) string { return "\n  - " + strings.Join(items, "\n  - ") }
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: surge-%d}
spec:
  seed: %d
  horizon: %ds
  %s
  nodePools: [{name: p, nodes: %d, podsPerNode: %d, nic: 10Gbps, zones: [a, b, c], daemonSets: [agent0, agent1, agent2, agent3], autoscaler: {type: %s, max: %d%s}}]
  images:%s
  workloads:%s
  timeline:%s
`, seed, seed, ordinaryHorizon, registries, nodes, room, autoscaler, most, boot, list(images), list(workloads), list(timeline)), autoscaler
}

// surgeRegistries draws the registries and mirrors. ample is a quota that covers the day.
func surgeRegistries(r *random, t trouble, ample int) string {
	type quota struct{ limit, hours int }
	q := choice(r, quota{100, 1}, quota{200, 1}, quota{200, 6})
	if t == ampleQuota {
		q.limit = ample
	}
	own := fmt.Sprintf("host: docker.io, limiters: [{type: RollingLog, per: EgressIP, limit: %d, window: %dh}]", q.limit, q.hours)
	mirror := ""
	switch t {
	case minuteTrouble:
		own = fmt.Sprintf("host: registry.example, limiters: [{type: FixedWindow, per: Registry, limit: %d, window: 1m, headers: false}]", choice(r, 30, 60))
	case mirroredQuota:
		mirror = fmt.Sprintf("{name: m, for: [own], %s: true, bandwidth: 10Gbps}", choice(r, "peers", "singleFlight"))
	}
	return fmt.Sprintf("registries: [{name: own, %s}, {name: cloud, host: cloud.example}]\n  mirrors: [%s]", own, mirror)
}

func (s settings) surgeDay(ctx context.Context, seed int) (ordinaryResult, error) {
	text, autoscaler := surgeScenario(seed, shape(s.shape))
	text += "  policies:\n  - {name: none, unpaced: {}}\n"
	switch {
	case s.mirror:
		text += "  options: [mirror]\n"
	case s.policy != "":
		text += "  - {name: pace, pace: {policy: {" + s.policy + "}}}\n"
	default:
		text += "  - {name: pace, pace: {}}\n"
	}
	if err := s.keepScenario(seed, text); err != nil {
		return ordinaryResult{}, err
	}
	day, harms, err := findHarms(func(draw int) (ordinaryResult, error) { return compareSurge(ctx, seed, draw, text) })
	day.autoscaler = autoscaler
	day.harms = harms
	return day, err
}

func compareSurge(ctx context.Context, seed, draw int, text string) (ordinaryResult, error) {
	_, result, err := simulated(ctx, text, draw)
	if err != nil {
		return ordinaryResult{}, err
	}
	alone, paced := result.Policies[0], result.Policies[1]
	wait := func(seconds *float64) float64 {
		return *cmp.Or(seconds, new(float64(ordinaryHorizon))) + forgivenInSurge
	}
	day := ordinaryResult{
		seed: seed, story: fmt.Sprintf("%-9s %-7s %-7s", "", surgeTrouble(seed), "surge"), trouble: surgeTrouble(seed), hit: true,
		bound:          maxSurgeRatio,
		mean:           wait(paced.PodReadySeconds.Mean) / wait(alone.PodReadySeconds.Mean),
		last:           wait(paced.PodReadySeconds.Max) / wait(alone.PodReadySeconds.Max),
		throttledAlone: alone.Throttled, throttledPaced: paced.Throttled,
	}
	for i, w := range alone.Workloads {
		if strings.HasPrefix(w.Name, "s") {
			day.price.add(priceOfService(w, paced.Workloads[i]))
		}
	}
	return day, nil
}

func (s settings) runSurges(ctx context.Context, seeds []int) error {
	if s.shape != "" {
		seeds = slices.DeleteFunc(seeds, func(seed int) bool { return surgeTrouble(seed) != quotaTrouble })
	}
	days, failed := simulateAll(ctx, seeds, s.verbose, s.surgeDay)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	fmt.Print(ordinaryTable(days, s.worst), troubleTable(days))
	var broken []string
	if failed > 0 {
		broken = append(broken, fmt.Sprintf("%d days could not be simulated", failed))
	}
	check := func(what string, ratio, bound float64) {
		if twoDigits(ratio) > bound && !s.mirror {
			broken = append(broken, fmt.Sprintf("%s is %.2f of that without Pace, want at most %.2f", what, ratio, bound))
		}
	}
	byTrouble := map[trouble][]ordinaryResult{}
	for _, day := range days {
		if len(day.harms) > 0 {
			check(fmt.Sprint("the wait on day ", day.seed), day.worst(), maxSurgeRatio)
		}
		byTrouble[day.trouble] = append(byTrouble[day.trouble], day)
	}
	for _, autoscaler := range []string{"Karpenter", "ClusterAutoscaler"} {
		own := slices.DeleteFunc(slices.Clone(byTrouble[quotaTrouble]), func(day ordinaryResult) bool { return day.autoscaler != autoscaler })
		if len(own) > 0 {
			fmt.Println(autoscaler, totalsOf(own).figures("quota"))
		}
	}
	if len(byTrouble[quotaTrouble]) >= minSurgeDays {
		check("the wait for a quota", totalsOf(byTrouble[quotaTrouble]).mean, maxQuotaWait)
		check("the number of 429s", totalsOf(byTrouble[quotaTrouble]).throttled, maxQuotaThrottled)
	}
	if len(byTrouble[minuteTrouble]) >= minSurgeDays {
		check("the wait for a limit per minute", totalsOf(byTrouble[minuteTrouble]).mean, maxMinuteLimitWait)
	}
	return errorOf(broken)
}
