package report

import "slices"

// Declaration is the advice to declare rate limits that registries do not report.
type Declaration struct {
	// Summary says in sentences what Pace achieves with the declared limits. Its wording may change.
	Summary string `json:"summary"`
	// PullBudgets has an entry for each registry whose limit was declared in that run.
	PullBudgets []PullBudget `json:"pullBudgets"`
}

// PullBudget is a PullBudget that declares the rate limit of a registry.
type PullBudget struct {
	// Name is the name of the PullBudget.
	Name string `json:"name"`
	// Registry is the registry's host.
	Registry string `json:"registry"`
	// Caution says what to check before declaring the limit.
	Caution string `json:"caution"`
	// Manifest is the PullBudget in YAML. It is absent if the PullBudget exists already.
	Manifest string `json:"manifest,omitempty"`
	// Command is a shell command that applies the PullBudget, or patches the one that exists.
	Command string `json:"command"`
}

// Declaration returns the advice to declare limits, or nil unless the run with them beats both no Pace and Pace without them.
func (r Result) Declaration() *Declaration {
	r = r.schedulable()
	run, helps := r.helpfulDeclaration()
	if !helps {
		return nil
	}
	name := r.displayName(r.Main())
	clause, _ := r.timing(r.Main(), byLongestWait)
	otherwise := "Without the declaration, " + name + " learns of a limit only from 429s: " + clause + ", and " + refusals(r.Main(), r.Main()) + "."
	if first, _ := r.firstChoice(); first.Name == run.Name { // the first step has the action and the gain
		return &Declaration{Summary: otherwise, PullBudgets: run.Declares}
	}
	gain := r.compare(run, r.Baseline()).time(byLongestWait) + ", and " + refusals(run, r.Baseline())
	return &Declaration{Summary: "With " + name + ", " + run.Action + ". Then " + gain + ". " + otherwise, PullBudgets: run.Declares}
}

func (r Result) helpfulDeclaration() (Policy, bool) {
	i := slices.IndexFunc(r.Remedies, func(p Policy) bool { return len(p.Declares) > 0 })
	if i < 0 {
		return Policy{}, false
	}
	run := r.Remedies[i]
	best, _ := r.recommended()
	return run, best.Name == run.Name || r.improves(run, r.Baseline()) && r.improves(run, r.Main())
}

// improves reports whether a run is noticeably faster than another, or as fast with far fewer throttled pulls.
func (r Result) improves(p, other Policy) bool {
	if manyMore(float64(p.ThrottledAttempts), float64(other.ThrottledAttempts)) {
		return false // Pace cannot keep to the limit, so a gain is the luck of the kubelets' back-offs
	}
	switch r.compare(p, other).effect() {
	case sooner, fewerRefusals:
		return true
	case mixed:
		return r.isWorthIt(p, other)
	}
	return false
}
