package capture

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// Plan says what will happen to a cluster, and which remedies it has already. All events begin together.
type Plan struct {
	// GrowTo is the number of nodes after a scale-up. GrowBy gives it as a factor instead.
	GrowTo int
	GrowBy float64
	// ReplaceNodes replaces every node, and RollOut gives every workload a new image.
	ReplaceNodes, RollOut bool
	// Outages has the hosts of registries that are down, and Mirrors those that have a pull-through cache.
	Outages, Mirrors []string
	// Login is empty for anonymous pulls.
	Login Login
}

// Login is a kind of Docker Hub account.
type Login string

// The accounts that differ in their rate limit.
const (
	FreeLogin Login = "free"
	PaidLogin Login = "paid"
)

// HasEvent reports whether the plan starts any pod. An outage alone does not.
func (p Plan) HasEvent() bool { return p.GrowTo > 0 || p.GrowBy > 0 || p.ReplaceNodes || p.RollOut }

// adopt checks a plan against the cluster, and turns its events into the timeline.
func (s *capture) adopt(plan Plan) error {
	normal := func(hosts []string) []string { return sets.List(sets.New(view.Each(hosts, kube.Host)...)) }
	plan.Outages = normal(plan.Outages)
	plan.Mirrors = normal(plan.Mirrors)
	for _, host := range slices.Concat(plan.Outages, plan.Mirrors) {
		if !slices.Contains(s.hosts(), host) {
			return fmt.Errorf("no image comes from %q; the registries are %s", host, strings.Join(s.hosts(), ", "))
		}
	}
	s.plan = plan
	if plan.ReplaceNodes { // before any growth, so that only the old nodes are replaced
		s.notef("Assumed: all nodes are replaced within an hour, in one batch every 5 minutes.")
		for _, p := range s.pools {
			s.replaceNodes(p, p.size)
		}
	}
	if plan.RollOut {
		s.rollOut()
	}
	if plan.GrowTo > 0 || plan.GrowBy > 0 {
		return s.grow()
	}
	return nil
}

func (s *capture) notef(format string, args ...any) {
	s.timeline = append(s.timeline, "# "+fmt.Sprintf(format, args...))
}

func (s *capture) eventf(format string, args ...any) {
	s.timeline = append(s.timeline, "- {at: 0s, "+fmt.Sprintf(format, args...)+"}")
}

func (s *capture) replaceNodes(p *pool, nodes int) {
	s.eventf("replaceNodes: {pool: %s, nodes: %d, step: %d}", quote(p.name), nodes, divideUp(nodes, upgradeSteps))
}

func divideUp(a, b int) int { return (a + b - 1) / b }

func (s *capture) rollOut() {
	s.notef("Assumed: the first container of each workload gets a new image. Jobs and bare pods keep theirs.")
	for _, w := range s.sortedWorkloads() {
		if !slices.Contains([]string{"Job", cronJobKind, "Pod"}, w.owner.Kind) {
			s.eventf("setImage: {workload: %s}", quote(w.name))
		}
	}
}

// grow adds nodes to all pools in proportion, and pods for them to run.
func (s *capture) grow() error {
	from := view.Sum(s.pools, func(p *pool) int { return p.size })
	to := cmp.Or(s.plan.GrowTo, int(math.Round(float64(from)*s.plan.GrowBy)))
	if to <= from || from == 0 {
		return fmt.Errorf("a cluster of %s cannot grow to %d", view.Noun(from, "usable node"), to)
	}
	s.notef("The cluster grows from %d to %d nodes. Assumed: they join at once, without images.", from, to)
	seen, added := 0, 0
	for _, p := range s.pools { // rounding the running total makes the pools add up
		seen += p.size
		if count := seen*(to-from)/from - added; count > 0 {
			s.eventf("addNodes: {pool: %s, count: %d}", quote(p.name), count)
			added += count
		}
	}
	s.notef("Assumed: Deployments and Rollouts grow by the same factor, and other workloads keep their size.")
	before, after := 0, 0 // pods
	for _, w := range s.sortedWorkloads() {
		replicas := w.maximum
		if replicas == 0 && (w.owner.Kind == "Deployment" || w.owner.Kind == kube.RolloutKind) {
			replicas = divideUp(w.replicas*to, from)
		}
		if w.owner.Kind != daemonSetKind {
			before += w.replicas
			after += max(replicas, w.replicas)
		}
		if replicas <= w.replicas {
			continue
		}
		s.eventf("scale: {workload: %s, replicas: %d}", quote(w.name), replicas)
		if w.maximum > 0 {
			s.timeline[len(s.timeline)-1] += "   # the maximum of its autoscaler"
		}
	}
	s.fillNodes(max(divideUp(before, from), divideUp(after, to)))
	return nil
}

const assumedFull = "Assumed: the cluster grows because its nodes are nearly full (podsPerNode)."

// fillNodes leaves each node one spare place. With the kubelet's maximum of pods, Pace would seem to need no pull at all: it
// would put every new pod on the old nodes, which in truth lack the CPU and memory.
func (s *capture) fillNodes(meanPods int) {
	if s.plan.RollOut { // old and new pods may run side by side
		meanPods *= 2
	}
	for _, p := range s.pools {
		p.tightRoom = max(p.fullestNode, meanPods) + 1
	}
}

// hubLimiters returns Docker Hub's published limit for the plan's login. Its comments do not name the registry, because the
// file may be anonymous.
func (s *capture) hubLimiters() string {
	window := report.Short(scenario.HubWindow)
	switch s.plan.Login {
	case PaidLogin:
		return "[]   # A paid plan has no rate limit."
	case FreeLogin:
		return fmt.Sprintf("[{type: RollingLog, per: Account, limit: %d, window: %s}]   # Assumed: all pods use one login, and nobody else does.", scenario.HubLoginLimit, window)
	}
	return fmt.Sprintf("[{type: RollingLog, limit: %d, window: %s}]   # Assumed: anonymous pulls (see --login), and a full quota.", scenario.HubLimit, window)
}

// writePlan writes the mirror, the faults and the timeline.
func (s *capture) writePlan(p *page) {
	if len(s.plan.Mirrors) > 0 {
		warm := sets.New[string]()
		for _, i := range s.images {
			if slices.Contains(s.plan.Mirrors, i.host) {
				warm.Insert(i.name)
			}
		}
		p.linef("  mirrors:   # Assumed: it has all current images, and enough bandwidth.")
		p.linef("  - {name: mirror, for: %s, singleFlight: true, warm: %s}", quoteAll(view.Each(s.plan.Mirrors, s.names.host)), quoteAll(sets.List(warm)))
	}
	if len(s.plan.Outages) > 0 {
		p.linef("  faults:   # Assumed: the outage lasts an hour.")
	}
	for _, host := range s.plan.Outages {
		p.linef(`  - {at: 0s, for: 1h, outage: {registry: %s, mode: "503"}}`, quote(s.names.host(host)))
	}
	if len(s.timeline) == 0 {
		p.linef("  # Add the events to test, such as {at: 1m, scale: {workload: NAME, replicas: 100}}, or import again with --grow-by 2.")
		p.linef("  timeline: []")
		return
	}
	p.linef("  timeline:\n  %s", strings.Join(s.timeline, "\n  "))
}
