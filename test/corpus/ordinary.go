package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// An ordinary day is one organisation, whose services share a pod template, with one kind of trouble and one event. Three of four
// services have at most three replicas, and one cluster in four is nearly full. An hour after the event began, the oldest tenth
// of the nodes is lost, so that packing has a price.

// template is how an organisation writes its pods.
type template string

const (
	plainPods     template = "plain"
	alwaysPods    template = "always"    // imagePullPolicy Always
	sidecarPods   template = "sidecar"   // a public image with Always beside the service's own
	severalPods   template = "several"   // two to five images
	preferredPods template = "preferred" // preferred anti-affinity, and no pod may be unavailable
	strictPods    template = "strict"    // DoNotSchedule by hostname
	meshPods      template = "mesh"      // an injected proxy with its init container
)

// trouble is what is wrong with the registries.
type trouble string

const (
	noTrouble     trouble = "none"
	quotaTrouble  trouble = "quota"  // Docker Hub's rate limit, with headers
	publicTrouble trouble = "public" // the registry of sidecars and agents serves one pull a second
	minuteTrouble trouble = "minute" // a limit for each minute, without headers
	crowdTrouble  trouble = "crowd"  // a limit on concurrent pulls
	narrowTrouble trouble = "narrow" // little bandwidth
	flakyTrouble  trouble = "flaky"  // a tenth of the pulls fail, whatever the load
	downTrouble   trouble = "down"   // an outage of 45 minutes
)

// occasion is what asks for pulls.
type occasion string

const (
	deploysOccasion occasion = "deploys" // one service after the other, over four hours
	trainOccasion   occasion = "train"   // most services at once
	morningOccasion occasion = "morning" // a scale-up
	upgradeOccasion occasion = "upgrade" // all nodes are replaced
	spotOccasion    occasion = "spot"    // a fifth of the nodes is lost
	jobsOccasion    occasion = "jobs"    // a batch an hour
)

// These times are in seconds.
const (
	ordinaryStart   = 900
	ordinaryHorizon = 30 * 3600
)

// ordinaryDay is such a day. Its methods add to it what they draw.
type ordinaryDay struct {
	random   *random
	seed     int
	template template
	trouble  trouble
	occasion occasion
	// mirror compares the day with a pull-through cache, in place of Pace.
	mirror bool
	// local says that the pods have a local volume.
	local bool
	// untroubled leaves the trouble and Pace out, and nothing else.
	untroubled bool
	// policy has the fields of the PacePolicy, and is empty for the defaults.
	policy string

	ownRegistry    string
	publicRegistry string
	faults         []string
	nodes          int
	podsPerNode    int
	pool           string
	replicas       []int // of each service
	images         []string
	workloads      []string
	timeline       []event
}

// newOrdinaryDay draws the day of a seed. The day changes if this code draws more or fewer random numbers, or in another order.
func newOrdinaryDay(seed int, untroubled bool) *ordinaryDay {
	troubles := []trouble{noTrouble, quotaTrouble, publicTrouble, minuteTrouble, crowdTrouble, narrowTrouble, flakyTrouble, downTrouble}
	occasions := []occasion{deploysOccasion, trainOccasion, morningOccasion, upgradeOccasion, spotOccasion, jobsOccasion}
	templates := []template{plainPods, alwaysPods, sidecarPods, severalPods, preferredPods, strictPods, meshPods}
	d := &ordinaryDay{
		random:     newRandom(uint32(seed)*104729 + 11),
		seed:       seed,
		trouble:    troubles[seed%len(troubles)],
		occasion:   occasions[seed/len(troubles)%len(occasions)],
		untroubled: untroubled,
	}
	d.template = templates[d.random.weighted(1, 1, 3, 3, 2, 1, 2)]
	d.local = d.template == sidecarPods || d.template == meshPods || d.random.float() < 0.3
	d.drawRegistries()
	d.drawCluster()
	d.addImage("agent", "public", 60)
	d.addImage("logs", "own", 40)
	d.addImage("proxy", "public", 40)
	for i := range 4 {
		d.addImage(fmt.Sprint("side", i), "own", 30)
	}
	for i := range d.replicas {
		d.drawService(i)
	}
	d.drawClusterEvents()
	return d
}

func (d *ordinaryDay) drawRegistries() {
	const quiet = "counts: Pull, headers: false"
	quota := choice(d.random, "limit: 100, window: 6h", "limit: 200, window: 6h", "limit: 100, window: 1h")
	perMinute := choice(d.random, 30, 60)
	slots := choice(d.random, 5, 10, 20)
	gbps := choice(d.random, 0.5, 1, 2)
	failure := choice(d.random, "503", "Timeout")
	d.ownRegistry = "host: registry.example, bandwidth: 100Gbps"
	d.publicRegistry = "host: public.example, bandwidth: 100Gbps"
	if d.untroubled {
		return
	}
	switch d.trouble {
	case quotaTrouble:
		d.ownRegistry = fmt.Sprintf("host: docker.io, limiters: [{type: RollingLog, per: EgressIP, counts: Pull, %s}]", quota)
	case publicTrouble:
		d.publicRegistry += ", limiters: [{type: TokenBucket, per: EgressIP, rate: 1/s, burst: 5, counts: ManifestGET, headers: false}]"
	case minuteTrouble:
		d.ownRegistry += fmt.Sprintf(", limiters: [{type: FixedWindow, per: Registry, limit: %d, window: 1m, %s}]", perMinute, quiet)
	case crowdTrouble:
		d.ownRegistry = fmt.Sprintf("host: registry.example, bandwidth: 5Gbps, limiters: [{type: Concurrency, per: Registry, limit: %d, %s}]", slots, quiet)
	case narrowTrouble:
		d.ownRegistry = fmt.Sprintf("host: registry.example, bandwidth: %gGbps", gbps)
	case flakyTrouble:
		d.ownRegistry += fmt.Sprintf(", failures: {fraction: 0.1, status: '%s'}", failure)
	case downTrouble:
		d.faults = []string{fmt.Sprintf("{at: %ds, for: 45m, outage: {registry: own, mode: '%s'}}", ordinaryStart-60, failure)}
	}
}

// drawCluster draws the nodes, and as many services as fill them.
func (d *ordinaryDay) drawCluster() {
	const maxServices = 150
	r := d.random
	d.nodes = r.logUniform(8, 150)
	capacity := d.nodes * choice(r, 10, 20, 30)
	var utilization float64
	if r.float() < 0.25 {
		utilization = r.uniform(0.85, 0.95)
	} else {
		utilization = r.uniform(0.4, 0.7)
	}
	wanted := float64(capacity) * utilization
	pods := 0
	for float64(pods) < wanted && len(d.replicas) < maxServices {
		sizes := []int{1, 2, 3, r.between(4, 9), r.logUniform(10, 80)}
		n := min(sizes[r.weighted(31, 20, 24, 15, 10)], int(wanted)-pods+1)
		d.replicas = append(d.replicas, n)
		pods += n
	}
	d.podsPerNode = max(4, int(math.Ceil(float64(pods)/utilization/float64(d.nodes))))
	autoscaler := choice(r, "Karpenter", "Karpenter", "ClusterAutoscaler")
	kubelet := choice(r, ", kubelet: {provider: EKS}", "")
	d.pool = fmt.Sprintf("{name: p, nodes: %d, podsPerNode: %d, nic: 10Gbps, zones: [a, b, c], daemonSets: [agent, logs], autoscaler: {type: %s, max: %d}%s}",
		d.nodes, d.podsPerNode, autoscaler, 4*d.nodes, kubelet)
}

func (d *ordinaryDay) addImage(name, registry string, megabytes int) {
	d.images = append(d.images, fmt.Sprintf("{name: %[1]s, registry: %[2]s, layers: [{digest: base-%[2]s, size: 30MB}, {digest: %[1]s, size: %[3]dMB}]}", name, registry, megabytes))
}

func (d *ordinaryDay) addEvent(after int, action string) {
	d.timeline = append(d.timeline, event{second: ordinaryStart + after, action: action})
}

// drawService adds a service, and what happens to it.
func (d *ordinaryDay) drawService(i int) {
	r := d.random
	name := fmt.Sprint("s", i)
	d.addImage(name, "own", r.logUniform(20, 600))
	pod := d.pod(name, r.between(1, 4))
	d.workloads = append(d.workloads, fmt.Sprintf("{name: %s, %s, replicas: %d, namespace: t%d, startup: {constant: %ds}}", name, pod, d.replicas[i], i%6, choice(r, 2, 10, 30)))
	lot := r.float()
	soon := r.between(0, 60)
	later := r.between(0, 4*3600)
	rollOut := fmt.Sprintf("setImage: {workload: %s}", name)
	switch {
	case d.occasion == deploysOccasion && lot < 0.6:
		d.addEvent(later, rollOut)
	case d.occasion == trainOccasion && lot < 0.7:
		d.addEvent(soon, rollOut)
	case d.occasion == morningOccasion && lot < 0.4 && d.replicas[i] > 1:
		d.addEvent(5*soon, fmt.Sprintf("scale: {workload: %s, replicas: %d}", name, 3*d.replicas[i]))
	}
}

// pod returns the fields of a service that the template decides. sidecars applies to the template with several images.
func (d *ordinaryDay) pod(image string, sidecars int) string {
	container := func(image string, always bool) string {
		if always {
			return fmt.Sprintf("{image: %s, imagePullPolicy: Always}", image)
		}
		return fmt.Sprintf("{image: %s, imagePullPolicy: IfNotPresent}", image)
	}
	containers := []string{container(image, d.template == alwaysPods)}
	var initContainers, rules string
	switch d.template {
	case sidecarPods:
		containers = append(containers, container("proxy", true))
	case meshPods:
		containers = append(containers, container("proxy", false))
		initContainers = ", initContainers: [{image: proxy, runs: {constant: 1s}}]"
	case severalPods:
		for i := range sidecars {
			containers = append(containers, container(fmt.Sprint("side", i), false))
		}
	case preferredPods:
		rules = ", podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}], strategy: {maxSurge: 25%, maxUnavailable: 0}"
	case strictPods:
		rules = ", topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, maxSkew: 2}]"
	}
	return fmt.Sprintf("containers: [%s]%s, localStorage: %t, terminationGracePeriod: 10s%s", strings.Join(containers, ", "), initContainers, d.local, rules)
}

// drawClusterEvents adds what happens to the nodes, and the Jobs.
func (d *ordinaryDay) drawClusterEvents() {
	removeNodes := func(share int) string { return fmt.Sprintf("removeNodes: {pool: p, count: %d}", max(1, d.nodes/share)) }
	switch d.occasion {
	case upgradeOccasion:
		d.addEvent(0, fmt.Sprintf("replaceNodes: {pool: p, step: %d, every: 3m}", max(1, d.nodes/10)))
		return
	case spotOccasion:
		d.addEvent(0, removeNodes(5))
	case jobsOccasion:
		for hour := range 3 {
			name := fmt.Sprint("j", hour)
			d.addImage(name, "own", choice(d.random, 200, 800))
			d.workloads = append(d.workloads, fmt.Sprintf("{name: %[1]s, kind: Job, image: %[1]s, replicas: 0, namespace: batch}", name))
			d.addEvent(3600*hour, fmt.Sprintf("scale: {workload: %s, replicas: %d}", name, max(4, d.nodes*d.podsPerNode/10)))
		}
	}
	d.addEvent(3600, removeNodes(10))
}

// scenario returns the day as YAML.
func (d *ordinaryDay) scenario() string {
	const rtt = "rtt: {lognormal: {p50: 20ms, p99: 150ms}}"
	var b strings.Builder
	fmt.Fprintf(&b, `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: ordinary-%d, story: %s %s %s}
spec:
  seed: %d
  horizon: %ds
  registries: [{name: own, %s, %s}, {name: public, %s, %s}]
  nodePools: [%s]
  images:
  - %s
  workloads:
  - %s
  timeline:
`, d.seed, d.template, d.trouble, d.occasion, d.seed, ordinaryHorizon, d.ownRegistry, rtt, d.publicRegistry, rtt, d.pool,
		strings.Join(d.images, "\n  - "), strings.Join(d.workloads, "\n  - "))
	inOrder := func(a, b event) int { return cmp.Or(a.second-b.second, strings.Compare(a.action, b.action)) }
	for _, e := range slices.SortedFunc(slices.Values(d.timeline), inOrder) {
		fmt.Fprintf(&b, "  - {at: %ds, %s}\n", e.second, e.action)
	}
	fmt.Fprintf(&b, "  faults: [%s]\n  policies: [{name: none, unpaced: {}}", strings.Join(d.faults, ", "))
	switch {
	case d.untroubled:
	case d.mirror:
		b.WriteString("]\n  options: [mirror")
	case d.policy == "":
		b.WriteString(", {name: pace, pace: {}}")
	default:
		fmt.Fprintf(&b, ", {name: pace, pace: {policy: {%s}}}", d.policy)
	}
	b.WriteString("]\n")
	return b.String()
}
