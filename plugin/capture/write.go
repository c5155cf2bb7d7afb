package capture

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// draftOfCluster returns the scenario of a live cluster.
func (s *capture) draftOfCluster(name string) *draft.Scenario {
	var spec draft.Spec
	s.assumeUnread()
	s.assumeMissingSecrets()
	spec.Registries = s.draftRegistries()
	for _, exit := range slices.Sorted(maps.Keys(s.addresses)) {
		spec.Egress = append(spec.Egress, draft.Egress{Name: exit, IPs: s.addresses[exit]})
	}
	if s.addresses[scenario.DefaultEgress] > 0 {
		s.assumeOneEgressIP()
	}
	spec.NodePools = s.draftPools()
	spec.Images = s.draftImages(100<<20, true)
	s.assume(scenario.Assumption{
		Code: "ImageLayers", Weight: scenario.Assumed,
		Message: "Nodes report no layers, so each image is assumed to have one layer of its own, and to serve several platforms.",
	})
	spec.Workloads = s.draftWorkloads()
	s.addPlan(&spec)
	spec.Policies = s.draftPolicies()
	if !s.plan.HasEvent() { // a plan asks a question, and a missed goal would make its answer an error
		spec.Goals = []draft.Goal{{Policy: "pace", Metric: "throttled", Op: "==", Value: 0}}
	}
	return s.finish(name, spec, fmt.Sprintf("A cluster as it was at %s: %s in %s, %s, %s.", s.Now.UTC().Format("2006-01-02T15:04Z"),
		prose.Plural(len(s.nodes), "node"), prose.Plural(len(s.pools), "pool"), prose.Plural(len(s.workloads), "workload"), prose.Plural(len(s.images), "image")))
}

// finish adds the assumptions to the rest of a spec. Drafting that rest has collected most of them.
func (s *capture) finish(name string, spec draft.Spec, title string) *draft.Scenario {
	s.assumeGuesses()
	s.assumePullSecrets()
	s.assumeNeverKept()
	s.assumeSettings()
	s.assumeCapacity()
	s.assumeDurations()
	spec.Assumptions = s.draftAssumptions()
	spec.AssumptionsComment = "Every result shows these. Remove an entry when you have corrected the scenario."
	spec.Horizon = horizonFor(spec.Workloads)
	return &draft.Scenario{Title: title, Name: name, Spec: spec, Guesses: s.guesses}
}

const (
	// horizon is the usual length of an imported run.
	horizon = 24 * time.Hour
	// lateMinutes is the end of a run, in which [scenario.Spec.JobTimes] starts no Job.
	lateMinutes = 10 * time.Minute
	// wholeDayHorizon is the length of a run that starts each Job of one day, and none of the next day.
	wholeDayHorizon = horizon + lateMinutes
)

// horizonFor returns the length of a run that counts the Jobs of all CronJobs.
func horizonFor(workloads []draft.Workload) time.Duration {
	if slices.ContainsFunc(workloads, func(w draft.Workload) bool { return w.Kind == scenario.CronJob && isLate(w.Schedule) }) {
		return wholeDayHorizon
	}
	return horizon
}

// isLate reports whether the last minutes of a day have more than their share of a schedule's Jobs. Without these minutes,
// "55 11,23 * * *" would lose 1 of 2 Jobs, whereas "*/5 * * * *" loses only 2 of 288.
func isLate(schedule string) bool {
	var all, late int
	for due := range jobsOfTheDay(schedule) {
		all++
		if due >= horizon-lateMinutes {
			late++
		}
	}
	return late*int(horizon/lateMinutes) > all
}

func (s *capture) assumeOneEgressIP() {
	s.assume(scenario.Assumption{
		Code: "EgressIP", Weight: scenario.Assumed,
		Message: "The nodes are assumed to share one egress IP, as behind a NAT gateway.",
		Action:  "Set `ips` in the scenario's `egress`, and `foreign` if other clients pull from there too.",
	})
}

func (s *capture) sortedImages() []*image {
	return slices.SortedFunc(maps.Values(s.images), func(a, b *image) int { return cmp.Compare(a.name, b.name) })
}

// draftImages lists the images. unsized stands in for a size that no node lists.
func (s *capture) draftImages(unsized scenario.Size, multiArch bool) (images []draft.Image) {
	for _, i := range s.sortedImages() {
		layer := draft.Layer{Digest: i.name, Size: cmp.Or(scenario.Size(max(i.size, 0)), unsized)}
		images = append(images, draft.Image{Name: i.name, Registry: s.names.registry(i.host), MultiArch: multiArch, Layers: []draft.Layer{layer}})
	}
	return images
}

// draftPolicies returns a run without Pace, one with the PacePolicy and the PullBudgets, and one with the plan's candidate.
func (s *capture) draftPolicies() []draft.Policy {
	pace := &draft.Pace{Policy: &v1alpha1.PacePolicySpec{}, Budgets: map[string]v1alpha1.PullBudgetSpec{}}
	if len(s.Policies) > 0 {
		*pace.Policy = s.policy(s.Policies[0].Spec)
		s.assume(scenario.Assumption{
			Code: "PacePolicy", Weight: scenario.Assumed,
			Message: "The run with Pace enforces the first PacePolicy for all pods, whatever its mode and its selectors are.",
		})
	}
	for _, host := range s.hosts() {
		if budgets := s.budgetsOf(host); len(budgets) > 0 {
			pace.Budgets[s.names.registry(host)] = s.budget(budgets[0].Spec)
		}
	}
	policies := []draft.Policy{{Name: "none", Unpaced: &draft.Empty{}}, {Name: "pace", Pace: pace}}
	if candidate := s.plan.Candidate; candidate != nil {
		policies = append(policies, draft.Policy{Name: report.CandidateName, Pace: &draft.Pace{Policy: new(s.policy(candidate.Spec)), Budgets: pace.Budgets}})
	}
	return policies
}

// policy returns the part of a PacePolicy that a scenario supports. It has no labels and no PriorityClasses.
func (s *capture) policy(original v1alpha1.PacePolicySpec) v1alpha1.PacePolicySpec {
	spec := *original.DeepCopy()
	spec.Mode, spec.NamespaceSelector, spec.PodSelector, spec.Classes = "", nil, nil, nil
	if spec.DeleteFirst == v1alpha1.PauseRollout {
		spec.DeleteFirst = ""
	}
	// Without these fields a scenario gets the settings of a new installation, which this cluster does not have.
	spec.Nodes = cmp.Or(spec.Nodes, &v1alpha1.Nodes{})
	spec.PullFirst = cmp.Or(spec.PullFirst, &v1alpha1.PullFirst{})
	spec.PullFirst.Rollouts = spec.PullFirstFor(nil)
	spec.PullFirst.Operators = nil // the workloads of a scenario have none
	for i := range spec.Weights {
		spec.Weights[i].Namespace = s.names.called("namespace", spec.Weights[i].Namespace)
	}
	slices.SortFunc(spec.Weights, func(a, b v1alpha1.NamespaceWeight) int { return cmp.Compare(a.Namespace, b.Namespace) })
	return spec
}

// budget returns the part of a PullBudget that a scenario supports. It has no selectors, and of the probe
// only the interval.
func (s *capture) budget(original v1alpha1.PullBudgetSpec) v1alpha1.PullBudgetSpec {
	host := func(h string) string { return s.names.host(inspect.Host(h)) }
	spec := *original.DeepCopy()
	spec.Registry, spec.Mirrors, spec.UpstreamOf = host(spec.Registry), lists.Map(spec.Mirrors, host), lists.Map(spec.UpstreamOf, host)
	slices.Sort(spec.Mirrors)
	slices.Sort(spec.UpstreamOf)
	spec.Match, spec.Egress = nil, nil
	if spec.Probe != nil {
		spec.Probe = &v1alpha1.Probe{Interval: spec.Probe.Interval}
	}
	if spec.Credentials != nil && s.names.hidden() {
		spec.Credentials.SecretName = "login"
	}
	return spec
}
