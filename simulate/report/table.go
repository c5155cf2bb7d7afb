package report

import (
	"cmp"
	"fmt"
	"slices"
)

// Column is one column of the table of policies, for the terminal and the page alike.
type Column struct {
	// Head is its name, and Meaning explains it below the table.
	Head, Meaning string
	// Detail means that only the wide table has it.
	Detail bool
	// Cells has a text for each policy.
	Cells []string
}

// Table returns the columns that compare the policies. A column that few runs have figures in is left out if it has none.
func (r Result) Table() []Column {
	var out []Column
	add := func(head, meaning string, cell func(Policy) string) {
		c := Column{Head: head, Meaning: meaning}
		for _, p := range r.Policies {
			c.Cells = append(c.Cells, cell(p))
		}
		out = append(out, c)
	}
	addUnlessZero := func(head, meaning string, cell func(Policy) string) {
		if slices.ContainsFunc(r.Policies, func(p Policy) bool { return cell(p) != cell(Policy{}) }) {
			add(head, meaning, cell)
		}
	}
	told := func(metric string) func(Policy) string { return func(p Policy) string { return p.Told(metric) } }
	since := func(metric string) func(Policy) string {
		return func(p Policy) string { return p.told(metric, p.BeganSeconds) }
	}

	add("ALL READY", "the time from when the first pod was requested until the last pod was ready", since("makespanSeconds"))
	add("HALF READY", "how long it took until half of the pods were ready", since("halfReadySeconds"))
	out[len(out)-1].Detail = true
	add("P95 WAIT", "95% of the pods were ready within this time after they were requested", told("podReadySeconds.p95"))
	addUnlessZero("NEVER READY", "pods that were not ready at the end of the run", told("unfinishedPods"))
	add("PULLS", "images that were pulled to a node", told("pulls"))
	add("THROTTLED", "pulls that failed with 429 Too Many Requests", told("throttledAttempts"))
	addUnlessZero("FAILED", "pulls that failed with a 5xx, a timeout or a reset, apart from outages", func(p Policy) string { return Grouped(p.FailedAttempts) })
	addUnlessZero("KUBELET-THROTTLED", "pods with a pull that their kubelet rejected because of registryPullQPS; many CI systems fail such a task", told("kubeletRefusedPods"))
	addUnlessZero("RESTARTS", "ready pods that were evicted, or lost with their node", told("restarts"))
	if slices.ContainsFunc(r.Policies, func(p Policy) bool { return len(p.Workloads) > 0 }) {
		add("LOWEST AVAILABILITY", "the lowest percentage of a workload's pods that were ready; pods added during the run count once they are ready", Policy.lowestAvailability)
		availability := &out[len(out)-1]
		availability.Detail = slices.Min(availability.Cells) == slices.Max(availability.Cells)
	}

	details := len(out)
	add("MEAN WAIT", "the average time from when a pod was requested until it was ready", told("podReadySeconds.mean"))
	add("LONGEST WAIT", "the longest time from when a pod was requested until it was ready", told("podReadySeconds.max"))
	addUnlessZero("IDLE NODE-HOURS", "how long new nodes ran before their first pod was ready, in total", func(p Policy) string { return fmt.Sprintf("%.1f", p.IdleNodeHours) })
	add("NODE-HOURS", "the total running time of all nodes, which determines their cost", func(p Policy) string { return fmt.Sprintf("%.1f", p.NodeHours) })
	add("QUOTA USED", "the quota used, as counted by the first limiter in each registry's list", told("unitsCharged"))
	add("429 RESPONSES", "requests answered with 429; runtimes retry, so one throttled pull causes several", told("throttled"))
	add("OTHERS THROTTLED", "how many times other clients that share the rate limit were throttled", told("foreignThrottled"))
	add("HELD, NO PULL", "pods that waited for quota but then used none", told("heldNeverCharged"))
	add("FIRST PULL", "when the first pull started; this time and those below are measured from the start of the run", told("firstPullStartSeconds"))
	add("LAST PULL", "when the last pull started", told("lastPullStartSeconds"))
	add("BOUND", "the earliest time at which the rate limit allows the last pull to start", told("bound.seconds"))
	add("WITH RESERVE", "the earliest time at which the last pull can start if the policy's reserved quota stays unused", told("bound.withReserveSeconds"))
	add("BOUND BY", "the rate limit that determines BOUND", func(p Policy) string { return p.Bound.LimitedBy })
	add("EVENTS", "simulated events", told("events"))
	for i := range out[details:] {
		out[details+i].Detail = true
	}
	return out
}

// lowestAvailability returns that of the workload which fell the furthest.
func (p Policy) lowestAvailability() string {
	if len(p.Workloads) == 0 {
		return "-"
	}
	return slices.MinFunc(p.Workloads, func(a, b Workload) int { return cmp.Compare(a.LowestAvailability, b.LowestAvailability) }).availability()
}

// availability writes the lowest availability of a workload. It rounds down, so that 100% means that no pod was missing.
func (w Workload) availability() string {
	if w.LowestReadyPods >= w.LowestReadyOf {
		return "100%"
	}
	return fmt.Sprintf("%d%% (%s of %s)", 100*w.LowestReadyPods/w.LowestReadyOf, Grouped(w.LowestReadyPods), Grouped(w.LowestReadyOf))
}

// GoalsBesideVerdict says why goals are met although the verdict is bad. Otherwise it is empty.
func (r Result) GoalsBesideVerdict() string {
	if r.Verdict == nil || r.Verdict.Result != DoNotHold || r.Missed() == len(r.Goals) {
		return ""
	}
	const verdict = "The first sentence is about the cluster without Pace. "
	isWithoutPace := func(g Goal) bool {
		return !slices.ContainsFunc(r.Policies, func(run Policy) bool { return run.Name == g.Policy && run.Paced })
	}
	switch {
	case slices.ContainsFunc(r.Goals, isWithoutPace):
		return verdict + "Each goal is judged for the run that it names."
	case len(r.Goals) == 1:
		return verdict + "The goal is judged for the run with Pace."
	}
	return verdict + "The goals are judged with Pace."
}

// GoalNote explains why a goal shows more 429s than the table has refused pulls. It is empty if no goal does.
func (r Result) GoalNote() string {
	if !slices.ContainsFunc(r.Goals, func(g Goal) bool { return g.Metric == "throttled" && g.Actual != nil && *g.Actual > 0 }) {
		return ""
	}
	return "the metric throttled counts 429 responses, and throttledAttempts counts throttled pulls; one pull can get several 429 responses, because the runtime retries"
}
