package main

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
)

// oddHours is how long an odd day lasts.
const oddHours = 12

// oddScenario is a day unlike those that Pace is tuned on. Its methods add to it what they draw.
type oddScenario struct {
	*random
	registries, pools, images, workloads, faults, mirrors []string
	budgets                                               []string // with Pace: the limits of registries without headers
	timeline                                              []event
	nodes, room                                           int
	limit                                                 int   // of the first registry
	window                                                int   // in seconds
	rolled                                                []int // services that have a second image
	replicas                                              []int
	foreign                                               string
	startup                                               string // the same for all pods, so it does not matter for means which pods were replaced
}

// oddDay returns the scenario for a seed: slow starts, all ways to replace pods, Jobs and DaemonSets, several
// registries with tiny and huge limits, others on the account, faults, nodes that come and go. It changes if this code
// draws more or fewer random numbers, or in another order.
func oddDay(seed int) string {
	d := &oddScenario{random: newRandom(uint32(seed))}
	for i := range choice(d.random, 1, 1, 1, 2, 3) {
		d.drawRegistry(i)
	}
	d.drawForeign()
	d.drawPools()
	d.drawServices()
	d.drawJobs()
	d.drawDaemonSets()
	for range d.between(1, 4) {
		d.drawChange()
	}
	for range choice(d.random, 0, 0, 0, 1, 2) {
		d.drawFault()
	}
	if d.chance(0.2) {
		d.mirrors = append(d.mirrors, choice(d.random, "name: peers, for: [r0], peers: true", "name: cache, for: [r0], singleFlight: true"))
	}
	policy := choice(d.random, "nodes: {hold: true}", "nodes: {hold: true}", "", "deleteFirst: Never")
	slices.SortStableFunc(d.timeline, func(a, b event) int { return cmp.Compare(a.second, b.second) })
	var b strings.Builder
	fmt.Fprintf(&b, "apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: odd-%d}\nspec:\n  seed: %d\n  horizon: %dh\n", seed, seed, oddHours)
	for _, list := range []struct {
		name  string
		items []string
	}{
		{"registries", d.registries}, {"mirrors", d.mirrors}, {"nodePools", d.pools}, {"images", d.images}, {"workloads", d.workloads}, {"faults", d.faults},
	} {
		if len(list.items) > 0 {
			fmt.Fprintf(&b, "  %s:\n  - {%s}\n", list.name, strings.Join(list.items, "}\n  - {"))
		}
	}
	fmt.Fprintf(&b, "  egress: [{name: nat, ips: %d%s}]\n  timeline:\n", choice(d.random, 1, 1, 1, 2, 4), d.foreign)
	for _, e := range d.timeline {
		fmt.Fprintf(&b, "  - {at: %ds, %s}\n", e.second, e.action)
	}
	fmt.Fprintf(&b, "  policies:\n  - {name: none, unpaced: {}}\n  - {name: pace, pace: {policy: {%s}, budgets: {%s}}}\n", policy, strings.Join(d.budgets, ", "))
	return b.String()
}

// scale draws between two numbers on a logarithmic scale: from 1 to 100, half of the numbers are below 10.
func (d *oddScenario) scale(from, to float64) int {
	return int(math.Round(math.Exp(d.uniform(math.Log(from), math.Log(to)))))
}

func (d *oddScenario) drawRegistry(i int) {
	limit, window := d.scale(6, 5000), choice(d.random, 60, 300, 900, 3600, 3600, 3600, 3*3600, 6*3600)
	counts := choice(d.random, "Pull", "Pull", "Pull", "ManifestGET", "Request")
	if counts == "Request" { // a pull needs a dozen requests, and registries that count them allow many a minute
		limit, window = 12*limit, 60
	}
	burst := min(max(12, int(float64(limit)*d.uniform(0.05, 1))), 5000)
	if i == 0 {
		d.limit, d.window = limit, window
	}
	kind := choice(d.random, "RollingLog", "RollingLog", "FixedWindow", "SlidingCounter", "TokenBucket")
	limiter := fmt.Sprintf("type: %s, limit: %d, window: %ds", kind, limit, window)
	declared := fmt.Sprintf("pulls: %d, window: %ds", limit, window)
	switch kind {
	case "TokenBucket":
		units, every := max(1, limit/window), max(1, window/limit)
		limiter = fmt.Sprintf("type: %s, rate: %d/%ds, burst: %d", kind, units, every, burst)
		declared = fmt.Sprintf("rate: \"%.4f\", burst: %d", float64(units)/float64(every), burst)
	case "FixedWindow":
		limiter += fmt.Sprintf(", phase: %ds", d.below(window))
	}
	limiter += fmt.Sprintf(", per: %s, counts: %s", choice(d.random, "EgressIP", "Account"), counts)
	if d.chance(0.2) {
		limiter += ", headers: false"
		if counts == "Pull" && d.chance(0.7) {
			d.budgets = append(d.budgets, fmt.Sprintf("r%d: {limit: {source: Fixed, %s}}", i, declared))
		}
	}
	if d.chance(0.15) {
		limiter += ", headWhenEmpty: Deny"
	}
	if d.chance(0.1) {
		limiter += ", countsDenied: true"
	}
	d.registries = append(d.registries, fmt.Sprintf("name: r%d, host: %s, limiters: [{%s}], rtt: {lognormal: {p50: 30ms, p99: 200ms}}",
		i, []string{"docker.io", "ghcr.io", "registry.example.com"}[i], limiter))
}

// drawForeign lets others use the account: not at all, a little, or more than its limit.
func (d *oddScenario) drawForeign() {
	share := choice(d.random, 0, 0, 0, 0.05, 0.3, 0.8, 1, 1.5)
	taken := max(1, int(share*float64(d.limit)))
	if share > 0 && taken*oddHours*3600/d.window < 50_000 {
		d.foreign = fmt.Sprintf(", foreign: {per: %d, every: %ds}", taken, d.window)
	}
}

func (d *oddScenario) drawPools() {
	d.nodes, d.room = d.scale(2, 100), choice(d.random, 3, 8, 15, 30)
	pool := fmt.Sprintf("name: p, nodes: %d, egress: nat, podsPerNode: %d, zones: [a, b, c]", d.nodes, d.room)
	if d.chance(0.4) {
		pool += fmt.Sprintf(", autoscaler: {type: %s, max: %d}", choice(d.random, "Karpenter", "ClusterAutoscaler"), d.nodes*3)
	}
	if d.chance(0.5) {
		pool += ", daemonSets: [agentv1]"
	}
	if d.chance(0.3) {
		pool += ", kubelet: {serializeImagePulls: false}"
	}
	d.pools = []string{pool}
	d.image("agent", 1, 60)
}

// image adds an image in so many versions. size is in MiB.
func (d *oddScenario) image(name string, versions, size int) {
	registry, multi := d.below(len(d.registries)), d.chance(0.5)
	for v := range versions {
		d.images = append(d.images, fmt.Sprintf("name: %sv%d, registry: r%d, multiArch: %t, layers: [{digest: %sv%d, size: %dMi}]", name, v+1, registry, multi, name, v+1, size))
	}
}

// strategies are ways to replace pods: a Deployment's default, one by one as a StatefulSet does, all at once as
// Recreate does, and others.
var strategies = []string{"", "", "", "maxSurge: 0, maxUnavailable: 1", "maxSurge: 0, maxUnavailable: 100%", "maxSurge: 0, maxUnavailable: 25%",
	"maxSurge: 1, maxUnavailable: 0", "maxSurge: 100%, maxUnavailable: 0"}

func (d *oddScenario) drawServices() {
	d.startup = choice(d.random, "1s", "1s", "5s", "20s", "90s", "5m", "10m")
	for i, n := range drawReplicas(d.random, d.between(2, 25), min(d.nodes*d.room*3/4, 400)) {
		d.image(fmt.Sprintf("s%d", i), 2, d.scale(5, 2000))
		workload := fmt.Sprintf("name: s%d, replicas: %d, namespace: team%d, class: %s, startup: {constant: %s}", i, n, i%4, choice(d.random, "rollout", "rollout", "serving", "batch"), d.startup)
		if d.chance(0.15) { // a pod needs two pulls
			workload += fmt.Sprintf(", images: [s%dv1, agentv1]", i)
		} else {
			workload += fmt.Sprintf(", image: s%dv1", i)
			d.rolled = append(d.rolled, i)
		}
		if strategy := choice(d.random, strategies...); strategy != "" {
			workload += ", strategy: {" + strategy + "}"
		}
		if d.chance(0.1) {
			workload += ", imagePullPolicy: Always"
		}
		d.workloads, d.replicas = append(d.workloads, workload), append(d.replicas, n)
	}
}

// addEvent adds an event, unless it would be after the end of the day.
func (d *oddScenario) addEvent(start int, format string, args ...any) {
	if start < oddHours*3600 {
		d.timeline = append(d.timeline, event{start, fmt.Sprintf(format, args...)})
	}
}

// drawJobs adds Jobs that run once or hourly.
func (d *oddScenario) drawJobs() {
	for i := range choice(d.random, 0, 0, 1, 3) {
		d.image(fmt.Sprintf("job%d", i), 1, d.scale(20, 1000))
		d.workloads = append(d.workloads, fmt.Sprintf("name: job%d, kind: Job, image: job%dv1, namespace: ci, class: %s, replicas: 0, startup: {constant: %s}", i, i, choice(d.random, "ci", "batch"), d.startup))
		pods := d.scale(1, 2+float64(d.nodes*d.room)/8)
		for run := range choice(d.random, 1, 1, 6) {
			start := d.between(0, 600) + run*3600
			d.addEvent(start, "scale: {workload: job%d, replicas: %d}", i, pods)
			d.addEvent(start+3000, "scale: {workload: job%d, replicas: 0}", i)
		}
	}
}

// drawDaemonSets adds DaemonSets whose pods are replaced on every node.
func (d *oddScenario) drawDaemonSets() {
	for i := range choice(d.random, 0, 0, 1, 2) {
		d.image(fmt.Sprintf("ds%d", i), 2, 50)
		d.workloads = append(d.workloads, fmt.Sprintf("name: ds%d, kind: DaemonSet, image: ds%dv1, namespace: infra", i, i))
		d.addEvent(d.between(0, 1800), "setImage: {workload: ds%d, image: ds%dv2}", i, i)
	}
}

func (d *oddScenario) rollOut(start, service int) {
	d.addEvent(start, "setImage: {workload: s%d, image: s%dv2}", service, service)
}

// drawChange adds something that people, autoscalers or a spot market do.
func (d *oddScenario) drawChange() {
	start := choice(d.random, 0, 0, 300, 1800, 3600, 7200)
	switch kind := choice(d.random, "train", "train", "one", "scale", "nodes", "rollback", "spot"); {
	case kind == "scale":
		i := d.below(len(d.replicas))
		d.addEvent(start, "scale: {workload: s%d, replicas: %d}", i, d.replicas[i]*d.between(2, 6))
	case kind == "nodes":
		d.addEvent(start, "addNodes: {pool: p, count: %d}", max(1, int(float64(d.nodes)*d.uniform(0.05, 0.8))))
	case kind == "spot": // nodes go, and as many others come
		for range d.between(1, 4) {
			count := max(1, int(float64(d.nodes)*d.uniform(0.05, 0.4)))
			d.addEvent(start, "addNodes: {pool: p, count: %d}", count)
			d.addEvent(start+d.between(0, 120), "removeNodes: {pool: p, count: %d}", count)
			start += d.between(600, 3600)
		}
	case len(d.rolled) == 0:
	case kind == "train":
		for _, i := range sample(d.random, d.rolled, max(1, int(float64(len(d.rolled))*d.uniform(0.2, 1)))) {
			d.rollOut(start+d.between(0, 600), i)
		}
	case kind == "one":
		d.rollOut(start, choice(d.random, d.rolled...))
	default:
		i := choice(d.random, d.rolled...)
		d.rollOut(start, i)
		d.addEvent(start+d.between(60, 1800), "rollback: {workload: s%d}", i)
	}
}

// drawFault adds something that goes wrong.
func (d *oddScenario) drawFault() {
	start, long := d.between(0, 3600), choice(d.random, 120, 600, 3600)
	fault := fmt.Sprintf("at: %ds, for: %ds, ", start, long)
	switch d.below(6) {
	case 0, 1:
		fault += fmt.Sprintf("outage: {registry: r0, mode: %s}", choice(d.random, "Timeout", "Reset", `"503"`, "HeadOnly429", "Slow"))
	case 2:
		fault += fmt.Sprintf("quota: {registry: r0, limiter: 0, limit: %d}", d.limit/choice(d.random, 2, 10))
	case 3: // nodes with small disks delete images again and again
		for range 4 {
			d.faults = append(d.faults, fmt.Sprintf("at: %ds, cachePurge: {pool: p, fraction: 0.5}", start))
			start += 1800
		}
		return
	case 4:
		fault += "headerLies: {registry: r0, " + choice(d.random, "mode: Stuck", "mode: Missing", "mode: Offset, by: 50", "mode: Offset, by: -50") + "}"
	case 5:
		fault += "controllerRestart: {}"
	}
	d.faults = append(d.faults, fault)
}

// toleratedRatio is how much later than without Pace an odd day may end by chance.
const toleratedRatio = 1.02

// laterByMean is the harm of an odd day on which the mean wait is longer. Its laterHarm is that of the last pod.
const laterByMean harm = "later by the mean"

// oddDraw is an odd day in one draw.
type oddDraw struct{ day comparison }

func (d oddDraw) shownHarms() []harm {
	return slices.Concat(harmIf(d.day.last > toleratedRatio, laterHarm), harmIf(d.day.mean > toleratedRatio, laterByMean))
}

func compareOdd(ctx context.Context, seed int, text string) (comparison, error) {
	first, harms, err := findHarms(func(draw int) (oddDraw, error) {
		c, err := compareDraw(ctx, seed, draw, text, text)
		if c.waited(c.paced.PodReadySeconds.Max) <= c.waited(c.alone.PodReadySeconds.Max)+graceSeconds {
			c.last = min(c.last, 1)
		}
		if c.alone.UnfinishedPods > 0 && c.paced.UnfinishedPods > 0 { // no side has a last pod, so compare how many are missing
			c.last = float64(c.paced.UnfinishedPods) / float64(c.alone.UnfinishedPods)
		}
		return oddDraw{day: c}, err
	})
	first.day.harms = harms
	return first.day, err
}

// oddTable lists the days on which pods are ready later than without Pace: by the last pod, then by the mean.
func oddTable(days []comparison, failed int, rows uint) string {
	out := ""
	figures := fmt.Sprintf("odd days=%d failed=%d", len(days), failed)
	for _, figure := range []struct {
		name  string
		harm  harm
		value func(comparison) float64
	}{{"LAST", laterHarm, func(c comparison) float64 { return c.last }}, {"MEAN", laterByMean, func(c comparison) float64 { return c.mean }}} {
		later := slices.DeleteFunc(slices.Clone(days), func(c comparison) bool { return !slices.Contains(c.harms, figure.harm) })
		slices.SortStableFunc(later, func(a, b comparison) int { return cmp.Compare(figure.value(b), figure.value(a)) })
		figures += fmt.Sprintf(" %s_later=%d %s_ratio=%.2f", strings.ToLower(figure.name), len(later), strings.ToLower(figure.name), geometric(days, figure.value))
		out += fmt.Sprintf("%s later: %d days\n", figure.name, len(later))
		for _, c := range later[:min(int(rows), len(later))] {
			out += c.String() + "\n"
		}
	}
	return out + figures + "\n"
}
