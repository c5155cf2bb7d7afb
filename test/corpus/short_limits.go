package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/limiter"
)

// On a day of short limits, a registry limits pulls or requests in a window of 1 s to 5 minutes, and 1 to 20 rollouts and Jobs begin
// up to 60 s apart. The limit is drawn independently of the cluster, as a registry knows nothing of its clients' size.

// disclosure is how Pace can know a limit.
type disclosure string

const (
	reportedLimit disclosure = "reported" // in the registry's headers
	declaredLimit disclosure = "declared" // in a PullBudget
	silentLimit   disclosure = "silent"   // Pace has to measure it
)

// traffic is what uses up a limit.
type traffic string

const (
	pullTraffic    traffic = "pulls"    // new images, and the registry counts pulls
	requestTraffic traffic = "requests" // new images, and the registry counts all requests
	alwaysTraffic  traffic = "always"   // cached images with imagePullPolicy Always, and the registry counts all requests
)

func disclosures() []disclosure { return []disclosure{reportedLimit, declaredLimit, silentLimit} }

func traffics() []traffic { return []traffic{pullTraffic, requestTraffic, alwaysTraffic} }

// These are the requests of containerd, apart from one for each layer.
const (
	resolveRequests  = 2 // a HEAD that is answered with 401, and a HEAD with a token
	metadataRequests = 2 // the manifest and the config
)

// release is a rollout or a Job.
type release struct {
	name string
	// after is the time since the day's first release.
	after time.Duration
	job   bool
	pods  int
	// ownNodes says that each pod needs a node of its own.
	ownNodes bool
	// always is imagePullPolicy Always for the image on the limited registry.
	always bool
	// newLayers is the number of layers that the image shares with no other, and layerMB is the size of each.
	newLayers      int
	layerMB        int
	startupSeconds int
}

// shortLimitDay is such a day.
type shortLimitDay struct {
	seed       int
	disclosure disclosure
	traffic    traffic
	// limit has its Phase counted from the first release.
	limit       limiter.Config
	nodes       int
	podsPerNode int
	// parallelPulls says that the kubelets pull several images at a time.
	parallelPulls bool
	// sharedInit says that the cached image is that of an init container in all pods, whose own images are on another registry.
	// Otherwise the pods restart with their own cached image. It applies to alwaysTraffic.
	sharedInit bool
	releases   []release
}

// newShortLimitDay draws the day of a seed. The day changes if this code draws more or fewer random numbers, or in another order.
func newShortLimitDay(seed int) shortLimitDay {
	r := newRandom(uint32(seed)*104729 + 37)
	d := shortLimitDay{
		seed:       seed,
		disclosure: disclosures()[seed%3],
		traffic:    traffics()[seed/3%3],
	}
	d.limit = drawShortLimit(r, d.traffic)
	d.nodes = r.logUniform(8, 150)
	d.parallelPulls = r.chance(0.5)
	d.sharedInit = r.chance(0.5) && d.traffic == alwaysTraffic
	d.drawReleases(r)
	return d
}

// drawShortLimit draws a limit like those that registries publish, or that operators set in a proxy. One in six is 50 times as high,
// like those of a cloud's private registry.
func drawShortLimit(r *random, t traffic) limiter.Config {
	type rate struct {
		units  int64
		window time.Duration
	}
	rates := []rate{
		{1, time.Second}, {2, time.Second}, {10, time.Second}, {10, 10 * time.Second}, {20, 30 * time.Second},
		{20, time.Minute}, {60, time.Minute}, {100, time.Minute}, {30, 2 * time.Minute}, {100, 5 * time.Minute},
	}
	if t != pullTraffic {
		rates = []rate{
			{10, time.Second}, {20, time.Second}, {50, time.Second}, {50, 10 * time.Second}, {100, 10 * time.Second},
			{100, time.Minute}, {300, time.Minute}, {1000, time.Minute}, {500, 2 * time.Minute}, {1000, 5 * time.Minute},
		}
	}
	drawn := choice(r, rates...)
	if r.chance(1.0 / 6) {
		drawn.units *= 50
	}
	limit := limiter.Config{Type: choice(r, limiter.TokenBucket, limiter.FixedWindow, limiter.RollingLog), Limit: drawn.units}
	switch limit.Type {
	case limiter.TokenBucket:
		limit.Refill = drawn.units
		limit.Every = drawn.window
		if drawn.window == time.Second { // a rate per second often comes with a burst of some seconds
			limit.Limit *= choice[int64](r, 1, 2, 5)
		}
	case limiter.FixedWindow:
		limit.Window = drawn.window
		limit.Phase = time.Duration(r.below(int(drawn.window.Milliseconds()))) * time.Millisecond
	default:
		limit.Window = drawn.window
	}
	return limit
}

// drawReleases draws the releases, and gives the nodes the capacity for all of their pods.
func (d *shortLimitDay) drawReleases(r *random) {
	const maxPods = 600
	longestGap := choice(r, 0, 1, 3, 10, 30, 60) * 1000 // in milliseconds
	jobShare := choice(r, 0, 0, 0.3, 1)
	always := r.chance(0.2) || d.traffic == alwaysTraffic
	count := r.logUniform(1, 21)
	var after time.Duration
	pods := 0
	for i := 0; i < count && pods < maxPods; i++ {
		next := release{
			name:           fmt.Sprint("w", i),
			after:          after,
			job:            r.chance(jobShare),
			always:         always,
			newLayers:      r.between(1, 4),
			layerMB:        r.logUniform(2, 60),
			startupSeconds: choice(r, 2, 5, 10),
		}
		next.pods = r.logUniform(3, 80)
		if next.job {
			next.pods = r.logUniform(10, 300)
			next.ownNodes = r.chance(0.25)
			next.startupSeconds = 0 // the pods of a Job have no readiness probe
		}
		if next.ownNodes {
			// Simulated Jobs never complete, so a Job that needs every node would wait for ever if others have filled one.
			next.pods = min(next.pods, d.nodes/2)
		}
		d.releases = append(d.releases, next)
		pods += next.pods
		after += time.Duration(r.between(0, longestGap)) * time.Millisecond
	}
	// Half of the capacity is left for surges, so that only the registry delays pods.
	d.podsPerNode = max(choice(r, 10, 30, 110), divideUp(2*pods, d.nodes)+len(d.releases))
}

func divideUp(a, b int) int { return (a + b - 1) / b }

// fewestUnits returns how much of the limit a release uses, if its pods run on as few nodes as they fit on.
func (d shortLimitDay) fewestUnits(r release) int64 {
	pulls := divideUp(r.pods, d.podsPerNode)
	if r.ownNodes {
		pulls = r.pods
	}
	resolves := pulls
	if r.always {
		resolves = r.pods
	}
	switch d.traffic {
	case pullTraffic:
		return int64(pulls)
	case alwaysTraffic:
		return int64(resolves * resolveRequests)
	}
	return int64(resolves*resolveRequests + pulls*(metadataRequests+r.newLayers))
}

// floor returns the time from the first release until the limit can have served the fewest possible pulls or requests. No policy ends
// sooner. Quota from before a release is of no use to that release, so each release bounds itself and those after it: with 10 a minute,
// 1 pull at 0 s and 25 at 50 s need until 170 s, and not 120 s.
func (d shortLimitDay) floor() time.Duration {
	var floor time.Duration
	var units int64
	for i := len(d.releases) - 1; i >= 0; i-- {
		r := d.releases[i]
		units += d.fewestUnits(r)
		floor = max(floor, r.after, time.Duration(d.limit.BoundFrom(kernel.Time(r.after), units, 0)))
	}
	return floor
}

// story says on one line what the day has.
func (d shortLimitDay) story() string {
	limit := fmt.Sprintf("%s %d/%gs", d.limit.Type, d.limit.Limit, d.limit.Window.Seconds())
	if d.limit.Type == limiter.TokenBucket {
		limit = fmt.Sprintf("%s %d/%gs+%d", d.limit.Type, d.limit.Refill, d.limit.Every.Seconds(), d.limit.Limit)
	}
	pods := 0
	for _, r := range d.releases {
		pods += r.pods
	}
	jobs := len(only(d.releases, func(r release) bool { return r.job }))
	last := d.releases[len(d.releases)-1]
	return fmt.Sprintf("%-8s %-8s %-28s %5d %4d %8d %4d %6.0f", d.disclosure, d.traffic, limit, d.nodes, pods, len(d.releases)-jobs, jobs, last.after.Seconds())
}

// firstRelease is late enough for Pace to have probed the registry, as it has in a cluster that runs already. It is a multiple of all
// windows, so that a fixed window's phase is the same from the start of the run as from the first release.
const firstRelease = 10 * time.Minute

// limitFields returns the limit as the registry has it, and as a PullBudget declares it.
func (d shortLimitDay) limitFields() (enforced, declared string) {
	l := d.limit
	enforced = fmt.Sprintf("limit: %d, window: %s", l.Limit, l.Window)
	declared = fmt.Sprintf("pulls: %d, window: %s", l.Limit, l.Window)
	switch l.Type {
	case limiter.FixedWindow:
		enforced += fmt.Sprintf(", phase: %s", l.Phase)
	case limiter.TokenBucket:
		enforced = fmt.Sprintf("rate: %d/%gs, burst: %d", l.Refill, l.Every.Seconds(), l.Limit)
		declared = enforced
	}
	if d.traffic == pullTraffic {
		return enforced + ", counts: Pull", declared
	}
	return enforced + ", counts: Request", declared + ", counts: Requests"
}

// scenario returns the day as YAML. policy has the fields of the PacePolicy, and is empty for the defaults.
func (d shortLimitDay) scenario(policy string) string {
	enforced, declared := d.limitFields()
	var pace []string
	if policy != "" {
		pace = append(pace, fmt.Sprintf("policy: {%s}", policy))
	}
	if d.disclosure == declaredLimit {
		pace = append(pace, fmt.Sprintf("budgets: {limited: {limit: {source: Fixed, %s}}}", declared))
	}
	return d.scenarioWith(
		fmt.Sprintf("{type: %s, per: EgressIP, %s, headers: %t}", d.limit.Type, enforced, d.disclosure == reportedLimit),
		fmt.Sprintf("{name: none, unpaced: {}}, {name: pace, pace: {%s}}", strings.Join(pace, ", ")))
}

// unlimitedScenario returns the day without its limit, and without Pace.
func (d shortLimitDay) unlimitedScenario() string {
	return d.scenarioWith("", "{name: none, unpaced: {}}")
}

func (d shortLimitDay) scenarioWith(limiters, policies string) string {
	images := []string{"{name: init, registry: limited, layers: [{digest: init, size: 20MB}]}"}
	warm := []string{"init"}
	var workloads, timeline []string
	for _, r := range d.releases {
		images = append(images, d.image(r, "old"), d.image(r, "new"))
		if d.traffic == alwaysTraffic && !d.sharedInit {
			warm = append(warm, r.name+"-new")
		}
		workloads = append(workloads, d.workload(r))
		action := fmt.Sprintf("setImage: {workload: %[1]s, image: %[1]s-new}", r.name)
		if r.job {
			action = fmt.Sprintf("scale: {workload: %s, replicas: %d}", r.name, r.pods)
		}
		timeline = append(timeline, fmt.Sprintf("{at: %s, %s}", firstRelease+r.after, action))
	}
	kubelet := ""
	if d.parallelPulls {
		kubelet = "provider: EKS"
	}
	const item = "\n  - "
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: short-limit-%[1]d, story: %[2]s %[3]s}
spec:
  seed: %[1]d
  horizon: %[4]ds
  registries:
  - {name: limited, host: registry.example, rtt: &rtt {lognormal: {p50: 30ms, p99: 200ms}}, limiters: [%[5]s]}
  - {name: other, host: other.example, rtt: *rtt}
  nodePools:
  - {name: p, nodes: %[6]d, podsPerNode: %[7]d, nic: 10Gbps, warm: [%[8]s], kubelet: {%[9]s}, runtime: {sandbox: {uniform: {min: 500ms, max: 1500ms}}}}
  images:
  - %[10]s
  workloads:
  - %[11]s
  timeline:
  - %[12]s
  policies: [%[13]s]
`, d.seed, d.disclosure, d.traffic, ordinaryHorizon, limiters, d.nodes, d.podsPerNode, strings.Join(warm, ", "), kubelet,
		strings.Join(images, item), strings.Join(workloads, item), strings.Join(timeline, item), policies)
}

// image returns a version of the image of a release. All images share their base layer.
func (d shortLimitDay) image(r release, version string) string {
	registry := "limited"
	if d.sharedInit {
		registry = "other"
	}
	layers := []string{"{digest: base, size: 30MB}"}
	for i := range r.newLayers {
		layers = append(layers, fmt.Sprintf("{digest: %s-%s-%d, size: %dMB}", r.name, version, i, r.layerMB))
	}
	return fmt.Sprintf("{name: %s-%s, registry: %s, layers: [%s]}", r.name, version, registry, strings.Join(layers, ", "))
}

func (d shortLimitDay) workload(r release) string {
	fields := fmt.Sprintf("image: %s-old, replicas: %d", r.name, r.pods)
	if r.job {
		fields = fmt.Sprintf("kind: Job, image: %s-new, replicas: 0", r.name)
	}
	if r.ownNodes {
		fields += ", podAntiAffinity: [{topologyKey: kubernetes.io/hostname}]"
	}
	switch {
	case d.sharedInit:
		fields += ", initContainers: [{image: init, imagePullPolicy: Always, runs: {constant: 1s}}]"
	case r.always:
		fields += ", imagePullPolicy: Always"
	}
	return fmt.Sprintf("{name: %s, %s, startup: {constant: %ds}}", r.name, fields, r.startupSeconds)
}
