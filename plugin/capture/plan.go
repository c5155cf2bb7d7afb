package capture

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/lists"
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
	// LoginOnNodes says that it also applies to pods without a pull secret.
	LoginOnNodes bool
	// Candidate is a PacePolicy to simulate beside the one in force, or nil.
	Candidate *v1alpha1.PacePolicy
	// Guessed says that nobody asked for the growth. It stands in for an event.
	Guessed bool
	// Reading decides what the input leaves open.
	Reading guess.Reading
}

// Login is a kind of Docker Hub account.
type Login string

// The accounts that differ in their rate limit.
const (
	FreeLogin Login = "free"
	PaidLogin Login = "paid"
)

// HasEvent reports whether the plan starts any pod. An outage alone does not.
func (p Plan) HasEvent() bool { return p.grows() || p.ReplaceNodes || p.RollOut }

func (p Plan) grows() bool { return p.GrowTo > 0 || p.GrowBy > 0 }

// NodesAfter returns to how many nodes the plan grows a number of them, or 0 if it grows none.
func (p Plan) NodesAfter(nodes int) int {
	return cmp.Or(p.GrowTo, int(math.Round(float64(nodes)*p.GrowBy)))
}

// adopt checks a plan against the cluster, and turns its events into the timeline.
func (s *capture) adopt(plan Plan) error {
	s.plan = plan.normal()
	if err := s.checkHosts(); err != nil {
		return err
	}
	return s.planEvents()
}

// normal returns the plan with each host once, and as images name it.
func (p Plan) normal() Plan {
	normal := func(hosts []string) []string { return sets.List(sets.New(lists.Map(hosts, inspect.Host)...)) }
	p.Outages = normal(p.Outages)
	p.Mirrors = normal(p.Mirrors)
	return p
}

// pullsFrom reports whether an image comes from a host, or from an alias of it.
func (s *capture) pullsFrom(host string) bool {
	return slices.ContainsFunc(s.hosts(), func(used string) bool { return used == host || registries.QuotaHost(used) == host })
}

// checkHosts returns an error if the plan names a registry that nothing uses, which is most likely a slip.
func (s *capture) checkHosts() error {
	for _, host := range slices.Concat(s.plan.Outages, s.plan.Mirrors) {
		if !s.pullsFrom(host) {
			return fmt.Errorf("no image comes from %q; the registries are %s", host, strings.Join(s.hosts(), ", "))
		}
	}
	return nil
}

// planEvents turns the events of the plan into the timeline.
func (s *capture) planEvents() error {
	plan := s.plan
	s.separateLogin()
	s.resolveAliases()
	if plan.Guessed {
		s.assume(scenario.Assumption{
			Code: "Event", Weight: scenario.Assumed,
			Message: "No event was given, so the cluster is assumed to double.",
			Action:  "Use --grow-to, --grow-by, --replace-nodes or --roll-out.",
		})
	}
	if plan.ReplaceNodes { // before any growth, so that only the old nodes are replaced
		s.assume(scenario.Assumption{
			Code: "Replacement", Weight: scenario.Assumed, Action: editTimeline,
			Message: "All nodes are assumed to be replaced within an hour, in one batch every 5 minutes, whatever PodDisruptionBudgets allow.",
		})
		for _, p := range s.pools {
			if p.spared < p.size {
				s.replaceNodes(p, p.size-p.spared)
			}
		}
	}
	if plan.RollOut {
		s.rollOut()
	}
	if plan.grows() { // batch work then starts with all else that scales
		return s.grow()
	}
	s.sizeAutoscaled()
	s.startBatches()
	return nil
}

const editTimeline = "Edit the scenario's `timeline`."

func (s *capture) replaceNodes(p *pool, nodes int) {
	s.timeline = append(s.timeline, draft.Event{ReplaceNodes: &draft.ReplaceNodes{Pool: p.name, Nodes: nodes, Step: divideUp(nodes, upgradeSteps)}})
}

func divideUp(a, b int) int { return (a + b - 1) / b }

// addPlan adds the mirror, the faults and the timeline.
func (s *capture) addPlan(spec *draft.Spec) {
	if len(s.plan.Mirrors) > 0 {
		warm := sets.New[string]()
		for _, i := range s.images {
			if slices.Contains(s.plan.Mirrors, i.host) {
				warm.Insert(i.name)
			}
		}
		spec.Mirrors = []draft.Mirror{{
			Name: "mirror", For: lists.Map(s.plan.Mirrors, s.names.registry), RTT: &draft.Constant{Constant: roundTrip}, SingleFlight: true, Warm: sets.List(warm),
		}}
		s.assume(scenario.Assumption{
			Code: "Mirror", Weight: scenario.Assumed,
			Message: "The pull-through cache is assumed to have all current images, and unlimited bandwidth.",
			Action:  "Set `warm` and `bandwidth` in the scenario's `mirrors`.",
		})
	}
	if len(s.plan.Outages) > 0 {
		s.assume(scenario.Assumption{Code: "Outage", Weight: scenario.Assumed, Message: "The outage is assumed to last an hour.", Action: "Edit the scenario's `faults`."})
	}
	for _, host := range s.plan.Outages {
		spec.Faults = append(spec.Faults, draft.Fault{For: time.Hour, Outage: draft.Outage{Registry: s.names.registry(host), Mode: scenario.Outage503}})
	}
	spec.Timeline = s.timeline
	spec.TimelineComment = s.timelineComment
	if len(s.timeline) == 0 {
		spec.Timeline = []draft.Event{}
		spec.TimelineComment = "Add the events to test, such as {at: 1m, scale: {workload: NAME, replicas: 100}}, or import again with --grow-by 2."
	}
}
