package main

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// On a day of outages, DaemonSets, StatefulSets and Recreate Deployments get new images, so old pods go before new ones pull. A
// cluster has 6 to 120 nodes, and about half of its workloads change within an hour.
const (
	outageStart   = 900
	outageHorizon = 48 * 3600
)

// hardship is what the rollouts of such a day meet.
type hardship string

const (
	shortQuota   hardship = "quota" // 0.3 to 0.9 of the pulls that the day needs, in 1 or 6 hours
	registryDown hardship = "down"  // for 45 minutes, from a minute before the first hour
	largeImages  hardship = "large" // 1 to 4 GB on links of 500 Mbit/s
	noHardship   hardship = "calm"
	// These two are played on the calm days. They last for 30 minutes from each release.
	missingImages hardship = "missing"
	deniedPulls   hardship = "denied"
)

// outageWorkload is a workload of such a day.
type outageWorkload struct {
	name      string
	fields    string
	pods      int // a DaemonSet has one on each node
	megabytes int
	changesAt int // 0: it keeps its image
}

func (w outageWorkload) isDaemonSet() bool { return strings.HasPrefix(w.name, "agent") }

// stopsFirst reports whether it is a StatefulSet or a Recreate Deployment.
func (w outageWorkload) stopsFirst() bool {
	return strings.HasPrefix(w.name, "store") || strings.HasPrefix(w.name, "tool")
}

type outageDay struct {
	seed      int
	hardship  hardship
	nodes     int
	workloads []outageWorkload
	limiter   string
	faults    string
	drains    bool // no image changes, and all nodes are replaced instead
}

// newOutageDay draws a day. The day of a seed changes if this code draws more or fewer random numbers, or in another order.
func newOutageDay(seed int, drains bool) outageDay {
	r := newRandom(uint32(seed*104729 + 23))
	d := outageDay{seed: seed, hardship: []hardship{shortQuota, shortQuota, registryDown, largeImages, noHardship}[seed%5]}
	d.nodes = r.logUniform(6, 120)
	d.drawWorkloads(r)
	if d.drains = drains; drains {
		for i := range d.workloads {
			d.workloads[i].changesAt = outageStart
		}
	}
	demand := 0
	for _, w := range d.workloads {
		if w.changesAt > 0 {
			demand += min(w.pods, d.nodes)
		}
	}
	share := 10.0
	if d.hardship == shortQuota {
		share = r.uniform(0.3, 0.9)
	}
	limit := max(5, int(math.RoundToEven(float64(demand)*share)))
	d.limiter = fmt.Sprintf("{type: RollingLog, limit: %d, window: %s}", limit, choice(r, "1h", "6h"))
	if d.hardship == registryDown {
		d.faults = fmt.Sprintf("{at: %ds, for: 45m, outage: {registry: hub, mode: %q}}", outageStart-60, choice(r, "503", "Timeout"))
	}
	return d
}

func (d *outageDay) drawWorkloads(r *random) {
	add := func(name string, number, pods int, fields string) {
		d.workloads = append(d.workloads, outageWorkload{name: fmt.Sprint(name, number), pods: pods, fields: fields})
	}
	for i := range r.between(2, 4) {
		add("agent", i, d.nodes, "kind: DaemonSet, strategy: {maxUnavailable: "+choice(r, "1", "2", "10%", "25%")+"}")
	}
	firstStore := len(d.workloads)
	for i := range r.between(2, 8) {
		pods := choice(r, 1, 1, 3)
		add("store", i, pods, fmt.Sprint("kind: StatefulSet, replicas: ", pods))
	}
	for i := range r.between(2, 8) {
		add("tool", i, 1, "replicas: 1, strategy: {type: Recreate}")
	}
	for i := range r.between(3, 10) {
		pods := choice(r, 2, 3, 6)
		add("web", i, pods, fmt.Sprint("replicas: ", pods))
	}
	least, most := 30, 300
	if d.hardship == largeImages {
		least, most = 1000, 4000
	}
	for i := range d.workloads {
		d.workloads[i].megabytes = r.between(least, most)
	}
	for i := range d.workloads {
		if r.chance(0.5) {
			d.workloads[i].changesAt = outageStart + r.between(0, 3600)
		}
	}
	if !slices.ContainsFunc(d.workloads, func(w outageWorkload) bool { return w.changesAt > 0 }) {
		d.workloads[firstStore].changesAt = outageStart
	}
}

// scenario returns the day as YAML. policy has fields of the PacePolicy.
func (d outageDay) scenario(policy string) string {
	var images, workloads, timeline []string
	for i, w := range d.workloads {
		images = append(images, fmt.Sprintf("{name: %[1]s, layers: [{digest: %[1]s, size: %[2]dMB}]}", w.name, w.megabytes))
		workloads = append(workloads, fmt.Sprintf("{name: %s, namespace: t%d, %s}", w.name, i%4, w.fields))
	}
	for _, w := range slices.SortedStableFunc(slices.Values(d.workloads), func(a, b outageWorkload) int { return cmp.Compare(a.changesAt, b.changesAt) }) {
		switch mode := map[hardship]string{missingImages: "Missing", deniedPulls: "Denied"}[d.hardship]; {
		case w.changesAt == 0:
		case mode != "":
			next := w.name + "-next"
			images = append(images, fmt.Sprintf("{name: %[1]s, layers: [{digest: %[1]s, size: %[2]dMB}]}", next, w.megabytes))
			timeline = append(timeline, fmt.Sprintf("{at: %ds, setImage: {workload: %s, image: %s}}", w.changesAt, w.name, next))
			d.faults += fmt.Sprintf("{at: 0s, for: %ds, imageFailure: {image: %s, mode: %s}}, ", w.changesAt+1800, next, mode)
		default:
			timeline = append(timeline, fmt.Sprintf("{at: %ds, setImage: {workload: %s}}", w.changesAt, w.name))
		}
	}
	if d.drains {
		timeline = []string{fmt.Sprintf("{at: %ds, replaceNodes: {pool: p, step: %d, every: 3m}}", outageStart, max(1, d.nodes/10))}
	}
	nic := "10Gbps"
	if d.hardship == largeImages {
		nic = "500Mbps"
	}
	list := func(items []string) string { return "\n  - " + strings.Join(items, "\n  - ") }
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: outages-%d}
spec:
  seed: %d
  horizon: %ds
  registries: [{name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [%s]}]
  nodePools: [{name: p, nodes: %d, podsPerNode: 40, nic: %s}]
  images:%s
  workloads:%s
  timeline:%s
  faults: [%s]
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {policy: {%s}}}
`, d.seed, d.seed, outageHorizon, d.limiter, d.nodes, nic, list(images), list(workloads), list(timeline), d.faults, policy)
}

func (s settings) outageDay(ctx context.Context, seed int) (outageResult, error) {
	d := newOutageDay(seed, s.drains)
	if err := s.keepScenario(seed, d.scenario(s.policy)); err != nil {
		return outageResult{}, err
	}
	return d.play(ctx, s.policy)
}

// brokenReleases returns a function that plays a calm day with releases whose images cannot be pulled at first.
func (s settings) brokenReleases(h hardship) func(context.Context, int) (outageResult, error) {
	return func(ctx context.Context, seed int) (outageResult, error) {
		d := newOutageDay(seed, false)
		d.hardship = h
		return d.play(ctx, s.policy)
	}
}

func (d outageDay) play(ctx context.Context, policy string) (outageResult, error) {
	text := d.scenario(policy)
	day, harms, err := findHarms(func(draw int) (outageResult, error) { return d.compare(ctx, text, draw) })
	day.harms = harms
	return day, err
}

func (d outageDay) compare(ctx context.Context, text string, draw int) (outageResult, error) {
	spec, result, err := simulated(ctx, text, draw)
	if err != nil {
		return outageResult{}, err
	}
	policy := spec.Spec.Policies[1].Pace.Policy
	policy.PullFirst = cmp.Or(policy.PullFirst, v1alpha1.InstalledPullFirst())
	when := policy.PullFirstFor(nil)
	if d.drains {
		when, _ = policy.DrainsFor(nil)
	}
	return outageResult{
		seed: d.seed, hardship: d.hardship, alone: d.figures(result.Policies[0]), paced: d.figures(result.Policies[1]),
		always: when == v1alpha1.PullFirstAlways,
	}, nil
}

// playOutages simulates days, and the calm ones again with broken releases.
func (s settings) playOutages(ctx context.Context, seeds []int) (days []outageResult, failed int) {
	days, failed = simulateAll(ctx, seeds, s.verbose, s.outageDay)
	calm := slices.DeleteFunc(slices.Clone(seeds), func(seed int) bool { return s.drains || newOutageDay(seed, false).hardship != noHardship })
	for _, h := range []hardship{missingImages, deniedPulls} {
		moreDays, moreFailed := simulateAll(ctx, calm, s.verbose, s.brokenReleases(h))
		days = append(days, moreDays...)
		failed += moreFailed
	}
	return days, failed
}

func (s settings) runOutages(ctx context.Context, seeds []int) error {
	days, failed := s.playOutages(ctx, seeds)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	fmt.Print(outageTable(days, s.worst))
	var broken []string
	if failed > 0 {
		broken = append(broken, fmt.Sprintf("%d days could not be simulated", failed))
	}
	for _, sum := range sumOutages(days) {
		fmt.Println(sum)
		if s.drains {
			broken = append(broken, sum.brokenDrainPromises()...)
		} else {
			broken = append(broken, sum.brokenPromises()...)
		}
	}
	return errorOf(broken)
}
