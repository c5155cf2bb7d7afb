package capture

import (
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// A message or an action never has text of the cluster or of the files, because the scenario may be anonymous. Names are in
// the objects: either those that the scenario uses, or private ones.

// readTheCluster ends the action for anything that manifests do not tell.
const readTheCluster = "omit -f and --nodes to read the live cluster."

func (s *capture) assume(a scenario.Assumption) { s.assumptions = append(s.assumptions, a) }

// assumes reports whether an assumption with that code has been recorded.
func (s *capture) assumes(code string) bool {
	return slices.ContainsFunc(s.assumptions, func(a scenario.Assumption) bool { return a.Code == code })
}

// assumeOf records an assumption if it has objects. A %s in its message stands for their number with the noun.
func (s *capture) assumeOf(noun string, a scenario.Assumption) {
	if len(a.Objects) > 0 {
		a.Message = fmt.Sprintf(a.Message, prose.Plural(len(a.Objects), noun))
		s.assume(a)
	}
}

// assumeOfPrivate is assumeOf for objects and commands that an anonymous scenario must not have.
func (s *capture) assumeOfPrivate(noun string, a scenario.Assumption) {
	s.assumeOf(noun, a)
	if len(a.Objects) > 0 && s.names.hidden() {
		added := &s.assumptions[len(s.assumptions)-1]
		added.Objects = nil
		added.Command = ""
	}
}

// namesOf returns the names of the scenario's workloads that match.
func (s *capture) namesOf(matches func(*workload) bool) []string {
	return lists.Map(lists.Filter(s.sortedWorkloads(), matches), func(w *workload) string { return w.name })
}

// roundTrip is the assumed time of a request to a registry or a mirror. Without any, a kubelet would check its images so fast
// that it exceeded its own registryPullQPS.
const roundTrip = 100 * time.Millisecond

// assumeDurations names the guesses from which the time of a pull and of a start follows.
func (s *capture) assumeDurations() {
	var unsized []string
	for _, i := range s.sortedImages() {
		if i.size <= 0 {
			unsized = append(unsized, i.name)
		}
	}
	s.assumeOf("image", scenario.Assumption{
		Code: "ImageSize", Weight: scenario.Assumed, Objects: unsized,
		Message: "An image size of 100 MB is assumed for %s.",
		Action:  "Give the real sizes in the scenario's `images`.",
	})
	s.assume(scenario.Assumption{
		Code: "Network", Weight: scenario.Assumed,
		Message: fmt.Sprintf("The assumed bandwidth is %s for a shared egress IP and %s for a node. A round trip takes 100 ms, and a node unpacks %s.",
			defaultOf("egress[].bandwidth"), defaultOf("nodePools[].nic"), defaultOf("nodePools[].runtime.unpack")),
		Action: "Set `bandwidth`, `nic`, `rtt` and `unpack` in the scenario.",
	})
	s.assume(scenario.Assumption{
		Code: "Startup", Weight: scenario.Assumed,
		Message: "A pod is assumed to be ready 5 seconds after its containers start, to wait for no volume, and to exit at once, whatever its grace period. Init containers that were not seen to run exit at once.",
		Action:  "Set `startup`, `volumeWait`, `terminationGracePeriod` and `runs` in the scenario.",
	})
	s.assumeOf("CronJob", scenario.Assumption{
		Code: "CronJobTimes", Weight: scenario.Assumed, Objects: s.namesOf(func(w *workload) bool { return w.owner.Kind == cronJobKind }),
		Message: "The run starts on a Monday at midnight, and the pods of %s run for 30 seconds.",
		Action:  "Set `start` and `runs` in the scenario.",
	})
}

// defaultOf returns the default of a scenario's field.
func defaultOf(field string) string {
	defaults := scenario.Defaults()
	return defaults[slices.IndexFunc(defaults, func(d scenario.Default) bool { return d.Field == field })].Value
}

// These keep the assumptions within the limits of a scenario file.
const (
	mostObjects    = 200
	mostUncounted  = 2000
	longestCommand = 1000
)

// draftAssumptions returns the assumptions, the weightiest first. What is not counted keeps the order in which to resolve it.
func (s *capture) draftAssumptions() (assumptions []draft.Assumption) {
	all := scenario.ByWeight(s.assumptions)
	missing := len(lists.Filter(all, func(a scenario.Assumption) bool { return a.Weight == scenario.NotCounted }))
	byStake := report.ByStake()
	slices.SortStableFunc(all[missing:], func(a, b scenario.Assumption) int { return byStake(a.Code, b.Code) })
	for _, a := range scenario.ByWeight(all) {
		drafted := draft.Assumption{Code: a.Code, Weight: a.Weight, Message: a.Message, Action: a.Action}
		most := mostObjects
		if a.Weight == scenario.NotCounted {
			most = mostUncounted
		}
		for _, object := range a.Objects[:min(len(a.Objects), most)] {
			drafted.Objects = append(drafted.Objects, prose.Clean(object))
		}
		if more := len(a.Objects) - most; more > 0 {
			drafted.Objects = append(drafted.Objects, report.Grouped(int64(more))+" more")
		}
		if len(a.Command) <= longestCommand { // a part of a command could do harm
			drafted.Command = a.Command
		}
		assumptions = append(assumptions, drafted)
	}
	return assumptions
}
