package simulate

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// assumptionsOf returns what a scenario says that it lacks or assumes, and what its fields show. The weightiest come first.
func assumptionsOf(s *scenario.Scenario) (all []report.Assumption) {
	for _, a := range scenario.ByWeight(slices.Concat(s.Spec.Assumptions, idleCronJobs(&s.Spec), guessedDefaults(s))) {
		all = append(all, report.Assumption{
			Code:    a.Code,
			Weight:  report.Weight(a.Weight),
			Message: a.Message,
			Objects: a.Objects,
			Action:  a.Action,
			Command: a.Command,
		})
	}
	return report.WithAccepted(all)
}

// listIndex matches the part of a field's path that selects an entry of a list.
var listIndex = regexp.MustCompile(`\[[^]]*]`)

// guessedDefaults names the defaults that are guesses, unless the scenario lists its own guesses, as an imported one does.
func guessedDefaults(s *scenario.Scenario) []scenario.Assumption {
	if slices.ContainsFunc(s.Spec.Assumptions, func(a scenario.Assumption) bool { return a.Weight == scenario.Assumed }) {
		return nil
	}
	values := map[string]bool{}
	for _, row := range scenario.Explain(s) {
		if strings.HasPrefix(row.Source, "assumed") {
			values[listIndex.ReplaceAllString(strings.TrimPrefix(row.Path, "spec."), "")+": "+row.Value] = true
		}
	}
	if len(values) == 0 {
		return nil
	}
	return []scenario.Assumption{{
		Code:    "Defaults",
		Weight:  scenario.Assumed,
		Message: "Some defaults are guesses.",
		Objects: slices.Sorted(maps.Keys(values)),
		Action:  "Set these fields in the scenario. `simulate --explain` lists all defaults.",
	}}
}

// idleCronJobs names the CronJobs that are never due. They pull on another day, so the scenario does not show their pulls.
func idleCronJobs(spec *scenario.Spec) []scenario.Assumption {
	var names []string
	for i := range spec.Workloads {
		if w := &spec.Workloads[i]; w.Kind == scenario.CronJob && !isEverDue(spec, w) {
			names = append(names, w.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	verb := "are"
	if len(names) == 1 {
		verb = "is"
	}
	return []scenario.Assumption{{
		Code:    "CronJobsNeverDue",
		Weight:  scenario.NotCounted,
		Message: fmt.Sprintf("%s %s never due in the simulated %s from Monday, 1 January.", counted(len(names), "CronJob"), verb, report.Lasting(spec.Horizon.Seconds())),
		Objects: names,
		Action:  "To count such a CronJob, set a longer `horizon` or an earlier `schedule` in the scenario, and run `simulate`.",
	}}
}

func isEverDue(spec *scenario.Spec, w *scenario.Workload) bool {
	for range spec.JobTimes(w) {
		return true
	}
	return false
}

// unfinishedPods describes the pods of a run that never start, if no registry is to blame. They have not pulled either.
func unfinishedPods(run report.Policy, horizon float64) (a report.Assumption, some bool) {
	pods := counted(int(run.UnfinishedPods), "pod")
	a.Weight = report.NotCounted
	switch {
	case run.Unschedulable:
		a.Code = "UnschedulablePods"
		a.Message = "No node is found for " + pods + "."
		a.Action = "Check the number of nodes and zones against the rules and the replicas of these workloads."
	case run.UnfinishedPods > 0 && !run.Troubled():
		a.Code = "UnfinishedPods"
		a.Message = "The simulation ends after " + report.Lasting(horizon) + ", before " + pods + " can start."
		a.Action = "Set a longer `horizon` in the scenario, and run `simulate`."
	default:
		return a, false
	}
	for _, w := range run.Workloads {
		if w.ReadySeconds == nil {
			a.Objects = append(a.Objects, w.Name)
		}
	}
	return a, true
}

// withAssumptionsOfRemedies adds what each standard remedy that ran takes for granted.
func withAssumptionsOfRemedies(r report.Result) report.Result {
	all := slices.Clip(r.Assumptions)
	for _, p := range slices.Concat(r.Policies, r.Remedies) {
		if p.Assumes == "" || slices.ContainsFunc(all, func(a report.Assumption) bool { return a.Remedy == p.Option }) {
			continue
		}
		all = append(all, report.Assumption{
			Code:    "Remedy",
			Weight:  report.Assumed,
			Message: fmt.Sprintf("The run with %s assumes %s.", p.Option, p.Assumes),
			Remedy:  p.Option,
		})
	}
	r.Assumptions = all
	return r
}
