package report

import (
	"slices"
	"strings"
)

// Answer returns the main results in sentences: what was simulated, whether Pace helps, at what price, where the pulls come
// from, what limits the result, what the other policies and the options lead to, and what to do first. [Result.Details] has the
// small differences. Readers need [Result.Summary] before these sentences, and the assumptions beside them.
func (r Result) Answer() []string {
	a := r.answer()
	return nonEmpty(slices.Concat([]string{a.Setting}, a.Effect, []string{a.Origins, a.Limit}, a.Others, a.Advice, a.AgainstDowntime, []string{a.Uncertainty})...)
}

// answer has the sentences by their role, because the terminal and the page arrange them differently.
type answer struct {
	Setting, Origins, Limit, Uncertainty string
	Effect, Others, Advice               []string
	AgainstDowntime                      []string
}

func (r Result) answer() (a answer) {
	a.Limit = r.limit()
	tuning := r.advice()
	leftOut := ""
	if pods := r.unschedulable(); pods > 0 {
		leftOut = "The waits leave out " + countOf(pods, "pod") + " for which no node is found."
	}
	r = r.schedulable()
	index := r.mainIndex()
	if index < 0 {
		return answer{}
	}
	main := r.Policies[index]
	if r.Setting != "" {
		a.Setting = "Simulated: " + r.Setting + "."
	}
	alone := r.alone("")
	if alone == nil || main.Alone {
		a.Effect = []string{r.outcome(main)}
	} else {
		c := r.compare(main, *alone)
		a.Effect = nonEmpty(c.result(), c.price())
	}
	if r.Verdict == nil { // otherwise the summary has these sentences
		a.Effect = append(r.downtime(), a.Effect...)
	}
	others := []string{leftOut, r.caveat(main), r.kubeletRefusals(main, alone), r.queueing(), r.urgent(main, alone)}
	for i, p := range r.Policies {
		if p.Option == "" && i != index && !p.Alone {
			others = append(others, "With "+r.displayName(p)+": "+r.briefly(p)+".")
		}
	}
	a.Origins = r.Baseline().origins()
	a.Others = nonEmpty(slices.Concat(others, r.options(), []string{r.harms()})...)
	a.Advice = nonEmpty(r.firstStep(), tuning)
	a.AgainstDowntime = r.againstDowntime()
	a.Uncertainty = r.uncertainty()
	return a
}

// Main returns the policy that the answer is about: Pace if it ran, or else any that does something.
func (r Result) Main() Policy {
	if i := r.mainIndex(); i >= 0 {
		return r.Policies[i]
	}
	return Policy{}
}

func (r Result) mainIndex() int {
	for _, matches := range []func(Policy) bool{
		func(p Policy) bool { return p.Paced && p.Name == paceName },
		func(p Policy) bool { return p.Paced },
		func(p Policy) bool { return !p.Alone },
		func(Policy) bool { return true },
	} {
		if i := slices.IndexFunc(r.Policies, func(p Policy) bool { return p.Option == "" && matches(p) }); i >= 0 {
			return i
		}
	}
	return -1
}

// paceName is what scenarios call Pace with its defaults.
const paceName = "pace"

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// alone returns the policy that leaves pods alone with an option, or nil. An empty option is the file as it is.
func (r Result) alone(option string) *Policy {
	i := slices.IndexFunc(r.Policies, func(p Policy) bool { return p.Alone && p.Option == option })
	if i < 0 {
		return nil
	}
	return &r.Policies[i]
}

// displayName returns "Pace" for the policy of that name or the only one that is Pace, and the name of the policy otherwise.
func (r Result) displayName(p Policy) string {
	name := strings.TrimSuffix(p.Name, ", "+p.Option)
	isOtherPace := func(o Policy) bool { return o.Paced && o.Option == "" && o.Name != name }
	if p.Paced && (name == paceName || !slices.ContainsFunc(r.Policies, isOtherPace)) {
		return "Pace"
	}
	return "policy " + name
}

// caveat says why a policy did not hold pods that a reader may expect it to hold.
func (r Result) caveat(p Policy) string {
	switch {
	case p.Idle != "":
		return capitalized(r.displayName(p)) + " holds no pods, because " + p.Idle + "."
	case p.Capped != "" && p.Throttled > 0:
		return p.Capped + "."
	}
	return ""
}

// urgent says when the most urgent workloads are ready, if others are less urgent and all are wanted at once.
func (r Result) urgent(p Policy, alone *Policy) string {
	if len(p.Workloads) == 0 || !r.inOneBurst(p) {
		return ""
	}
	byUrgency := func(a, b Workload) int { return a.Urgency - b.Urgency }
	top := slices.MinFunc(p.Workloads, byUrgency).Urgency
	var names []string
	for _, w := range p.Workloads {
		if w.Urgency == top {
			names = append(names, w.Name)
		}
	}
	ready := r.readyOf(p, top)
	if len(names) == len(p.Workloads) || ready == 0 || ready == r.HorizonSeconds {
		return ""
	}
	text := "The most urgent workload, " + names[0] + ", is ready after "
	if len(names) > 1 {
		text = "The " + Grouped(int64(len(names))) + " most urgent workloads are ready after "
	}
	text += p.since(ready)
	if alone == nil {
		return text + "."
	}
	before := r.readyOf(*alone, top)
	switch {
	case asSoon(ready, before):
		return text + "."
	case before == r.HorizonSeconds:
		return text + ", and never without " + r.displayName(p) + "."
	}
	return text + " instead of " + alone.since(before) + "."
}

// readyOf returns when all workloads of one urgency were ready.
func (r Result) readyOf(p Policy, urgency int) float64 {
	ready := 0.0
	for _, w := range p.Workloads {
		if w.Urgency == urgency {
			ready = max(ready, r.orHorizon(w.ReadySeconds))
		}
	}
	return ready
}

// options says in one sentence for each option what it leads to, without pacing and with Pace.
func (r Result) options() (out []string) {
	prePullsOnly := slices.ContainsFunc(r.Policies, Policy.bringsOnly)
	for i, p := range r.Policies {
		if p.Option == "" || i > 0 && r.Policies[i-1].Option == p.Option {
			continue
		}
		var first *Policy
		text := ""
		for _, same := range r.Policies[i:] {
			switch {
			case same.Option != p.Option || !same.Alone && !same.Paced:
			case same.Alone && prePullsOnly: // only Pace pre-pulls
			case first == nil:
				first = &same
				text = "With " + p.Option + ": " + r.briefly(same)
			case r.compare(same, *first).differs():
				text += "; with " + r.displayName(same) + " too: " + r.briefly(same)
			}
		}
		if first != nil {
			out = append(out, text+".")
		}
	}
	return out
}

// briefly says in a few words how long a policy took and how many pulls failed. It uses the same measure for all policies.
func (r Result) briefly(p Policy) string {
	refused := ", " + Grouped(p.ThrottledAttempts) + " throttled"
	if p.FailedAttempts > 0 {
		refused += ", " + Grouped(p.FailedAttempts) + " failed"
	}
	if downtime := r.downtimeFigure(p); downtime != "" {
		refused += ", downtime " + downtime
	}
	switch {
	case p.MakespanSeconds == nil:
		return countOf(p.UnfinishedPods, "pod") + " never ready" + refused
	case p.end() == nil:
		return "images still missing" + refused
	case r.measure() == byLongestWait:
		return "longest wait " + Lasting(r.longestWait(p)) + refused
	}
	return p.since(*p.end()) + refused
}
