package report

import (
	"slices"
	"strings"
)

// Plan answers whether the pulls of an event succeed, and what to do if they do not.
type Plan struct {
	// Scenario is the name of the scenario.
	Scenario string `json:"scenario"`
	// Version is the version of Pace that ran the simulation.
	Version string `json:"version,omitempty"`
	// Summary is the verdict in sentences. Its wording may change.
	Summary string `json:"summary"`
	// Verdict says whether the pulls succeed without Pace, and with what margin.
	Verdict *Verdict `json:"verdict"`
	// Readings compares the low and the high reading of what the input leaves open. It is absent if nothing is open. The other
	// fields are about the high reading, or about the low one if the pulls succeed only in that.
	Readings *Readings `json:"readings,omitempty"`
	// LostImages lists the images in use that can no longer be pulled, according to Pace's controller. It is absent unless the event
	// adds or replaces nodes. With --replace-nodes, all figures leave out the pods of these images.
	LostImages []NodeOnlyImage `json:"lostImages,omitempty"`
	// PreloadedImages lists the images that new nodes must already have, because their imagePullPolicy is Never. With
	// --replace-nodes, the pulls fail for them until you add --accept PreloadedImages.
	PreloadedImages []NodeOnlyImage `json:"preloadedImages,omitempty"`
	// Downtime lists the services that go down, and the workloads that lack pods, for longer than a restart usually takes. It does
	// not change the verdict or the exit code.
	Downtime []PlannedDowntime `json:"downtime"`
	// PullFirst says for each workload that deletes first whether the run with Pace protects it. That run takes every namespace as
	// opted in, and the policy as enforced.
	PullFirst []Protection `json:"pullFirst,omitempty"`
	// DoFirst is the first step in sentences, or is absent if nothing needs to be done.
	DoFirst string `json:"doFirst,omitempty"`
	// DoFirstCommand is a shell command that carries out the first step, if there is one.
	DoFirstCommand string `json:"doFirstCommand,omitempty"`
	// Declaration is the advice to declare rate limits that registries do not report. It is absent unless that helps.
	Declaration *Declaration `json:"declaration,omitempty"`
	// Policy is the result for the PacePolicy of --policy. It is absent without that flag.
	Policy *TestedPolicy `json:"policy,omitempty"`
	// BetterPolicy is the advice to change a setting of the policy in force. It is absent unless one of those that were tried is clearly better.
	BetterPolicy *BetterPolicy `json:"betterPolicy,omitempty"`
	// Kubelets says in sentences where the kubelets' own limits reject or queue pulls, and what to do. It is absent if they do not.
	Kubelets []string `json:"kubelets,omitempty"`
	// AcceptCommand is a shell command that gives a verdict without the pods that fit on no node. It is absent unless only these
	// are not counted, because any other omission may hide pulls.
	AcceptCommand string `json:"acceptCommand,omitempty"`
	// AgainstDowntime lists further steps that shorten the downtime, in sentences. It is absent if there are none.
	AgainstDowntime []string `json:"againstDowntime,omitempty"`
	// Event says what was simulated.
	Event string `json:"event"`
	// Causes lists the pulls by workload and registry, the largest first.
	Causes []PullCause `json:"causes"`
	// Remedies lists the cluster as it is ("no change"), Pace, the standard remedies if pods wait or pulls are throttled,
	// and the settings that were tried against downtime.
	Remedies []Remedy `json:"remedies"`
	// Assumptions lists what is not counted, left out or assumed, the weightiest first.
	Assumptions []Assumption `json:"assumptions"`
	// Input accounts for the manifests. It is absent for a live cluster, and with --anonymize.
	Input *Input `json:"input,omitempty"`
	// Missing has the assumptions that forbid an all-clear, without an action that DoFirst has already.
	Missing []Assumption `json:"-"`
	// Origins, Limit and Uncertainty are sentences of [Result.Answer], or empty.
	Origins     string `json:"-"`
	Limit       string `json:"-"`
	Uncertainty string `json:"-"`
}

// PullCause counts the pulls of one workload from one registry.
type PullCause struct {
	// Cause is DaemonSets, new replicas, rollouts, replaced pods, Jobs, pre-pulls, or "imagePullPolicy: Always" for requests
	// for images that the node already has.
	Cause string `json:"cause"`
	// Workload is the workload's name in the scenario.
	Workload string `json:"workload"`
	// Registry is the registry's host, or "Docker Hub".
	Registry string `json:"registry"`
	// Pulls is the number of pulls.
	Pulls int64 `json:"pulls"`
}

// Remedy is the result of the event after one change.
type Remedy struct {
	// Name says what differs from the cluster as it is, such as "a mirror".
	Name string `json:"name"`
	// Action says what an operator does to get a standard remedy.
	Action string `json:"action,omitempty"`
	// Recommended is true for the remedy to set up first.
	Recommended bool `json:"recommended"`
	// Pulls counts successful pulls of images that were not cached on the node, from all registries.
	Pulls int64 `json:"pulls"`
	// ThrottledPulls counts the kubelets' pull attempts that failed with a 429.
	ThrottledPulls int64 `json:"throttledPulls"`
	// LongestWaitSeconds is the longest time that a pod took to become Ready, or null if a pod was still waiting at the end.
	// Pods that fit on no node are left out.
	LongestWaitSeconds *float64 `json:"longestWaitSeconds"`
	// MeanWaitSeconds is the average of the same times.
	MeanWaitSeconds *float64 `json:"meanWaitSeconds"`
	// LongestDownSeconds is the longest time for which a service had no Ready pod, however short.
	LongestDownSeconds float64 `json:"longestDownSeconds"`
}

// Plan returns the short answer of a result.
func (r Result) Plan() Plan {
	a := r.answer()
	headline, detail := r.Summary()
	plan := Plan{
		Scenario:        r.Scenario,
		Version:         r.Version,
		Summary:         strings.TrimSpace(headline + " " + detail),
		Verdict:         r.Verdict,
		Readings:        r.Readings,
		LostImages:      r.LostImages,
		PreloadedImages: r.PreloadedImages,
		Downtime:        r.plannedDowntime(),
		PullFirst:       r.Main().downtimes().protections(),
		DoFirst:         r.doFirst(),
		Declaration:     r.Declaration(),
		Policy:          r.testedPolicy(),
		BetterPolicy:    r.BetterPolicy(),
		Kubelets:        r.schedulable().kubelets(),
		AgainstDowntime: a.AgainstDowntime,
		Missing:         r.Missing(),
		Event:           r.Setting,
		Causes:          []PullCause{},
		Assumptions:     append([]Assumption{}, r.Assumptions...),
		Origins:         a.Origins,
		Uncertainty:     a.Uncertainty,
	}
	if r.Readings != nil && r.finds(Hold) && !r.HasDowntime() {
		plan.countSetUpFirst()
	}
	switch {
	case r.FailsForLostImages():
		plan.restoreFirst(r)
	case r.finds(CannotTell):
		plan.completeFirst()
	case r.PlanShowsTrials() && !r.Baseline().Troubled(): // otherwise the headline has named the limit
		plan.Limit = a.Limit
	}
	for _, s := range r.Baseline().Sources {
		plan.Causes = append(plan.Causes, PullCause{Cause: string(s.Occasion), Workload: s.Workload, Registry: s.Registry, Pulls: s.Pulls})
	}
	for _, c := range r.Choices() {
		plan.Remedies = append(plan.Remedies, Remedy{
			Name:               c.Name,
			Action:             c.Run.Action,
			Recommended:        c.Recommended,
			Pulls:              c.Run.Pulls,
			ThrottledPulls:     c.Run.ThrottledAttempts,
			LongestWaitSeconds: c.Run.PodReadySeconds.Max,
			MeanWaitSeconds:    c.Run.PodReadySeconds.Mean,
			LongestDownSeconds: c.Run.downtimes().services().longest(),
		})
	}
	return plan
}

// PlanShowsTrials reports whether trials can change [Result.Plan]. The result must have its remedies.
func (r Result) PlanShowsTrials() bool {
	_, hasRemedy := r.recommended()
	switch base := r.Baseline(); {
	case r.finds(CannotTell):
		return false
	case base.Troubled():
		return !hasRemedy // the first step is then the advice of a trial
	default:
		return hasRemedy || !base.Holds() // other waits are not about pulls
	}
}

// completeFirst puts the way to a complete scenario before any remedy.
func (p *Plan) completeFirst() {
	if p.Readings.Disagree() {
		told := p.Readings.Guesses[0].Code // by the summary
		p.Missing = slices.DeleteFunc(p.Missing, func(a Assumption) bool { return a.Code == told })
		if !slices.ContainsFunc(p.Missing, func(a Assumption) bool { return !p.Readings.has(a.Code) }) {
			p.DoFirst = "Settle the guess with one of those flags."
			return
		}
	}
	p.DoFirst = "Add what is not counted to the scenario."
	if i := slices.IndexFunc(p.Missing, func(a Assumption) bool { return a.Action != "" }); i >= 0 {
		first := &p.Missing[i]
		p.DoFirst = first.Action
		p.DoFirstCommand = first.Command
		first.Action = ""
		first.Command = ""
	}
}

// doFirst returns the best remedy, or else other advice if pods would wait or the margin is small.
func (r Result) doFirst() string {
	remedy := r.schedulable().bestStep()
	tuning := strings.TrimPrefix(r.advice(), tryNext)
	switch succeeds := r.finds(Hold); {
	case r.HasDowntime() && remedy != "":
		return capitalized(remedy)
	case succeeds && len(r.Verdict.Quotas) > 0 && r.Verdict.Quotas[0].isTight():
		return "Widen the margin, for example with a pull-through cache. All other pulls in the same window use that quota too."
	case succeeds && remedy != "":
		return "Nothing is required. For shorter waits, " + remedy
	case remedy != "":
		return capitalized(remedy)
	case tuning != "" && !r.Baseline().Holds():
		return "Try this: " + tuning
	}
	return ""
}
