package report

import (
	"fmt"
	"slices"
)

// BetterPolicy is the advice to change one setting of the PacePolicy.
type BetterPolicy struct {
	// Summary says in sentences what the setting achieves. Its wording may change.
	Summary string `json:"summary"`
	// Seeds is the number of runs, each with another seed, in all of which the setting was clearly better.
	Seeds int `json:"seeds"`
	// Patch is the change as a JSON merge patch.
	Patch string `json:"patch"`
	// Command is a shell command that applies the patch.
	Command string `json:"command"`
}

// BetterPolicy returns the advice to change the policy, or nil unless a setting was clearly better.
func (r Result) BetterPolicy() *BetterPolicy {
	r = r.schedulable()
	i := slices.IndexFunc(r.Remedies, func(p Policy) bool { return p.Tuned != nil })
	if i < 0 {
		return nil
	}
	run := r.Remedies[i]
	advice := *run.Tuned
	advice.Summary = fmt.Sprintf("Pace does better with `%s`, in each of %d runs: %s.", run.Option, advice.Seeds, r.compare(run, r.Main()).time(byLongestWait))
	return &advice
}

// IsClearlyBetter reports whether a run cuts the longest wait of another by enough to act on, and nobody pays for that.
func (r Result) IsClearlyBetter(p, other Policy) bool {
	both := Result{HorizonSeconds: r.HorizonSeconds, Policies: []Policy{p, other}}.schedulable()
	p, other = both.Policies[0], both.Policies[1]
	mean, before := p.PodReadySeconds.Mean, other.PodReadySeconds.Mean
	othersWaitLonger := mean != nil && before != nil && *mean > 1.1**before+noticeable
	return r.isWorthIt(p, other) && !othersWaitLonger && p.ThrottledAttempts <= other.ThrottledAttempts && byDowntime(p, other) <= 0
}

// CandidateName is what a scenario calls the policy that `plan --policy` tests.
const CandidateName = "candidate"

// TestedPolicy is the result for the PacePolicy of --policy.
type TestedPolicy struct {
	// Name is the name of the PacePolicy. It is absent with --anonymize, as are all other names.
	Name string `json:"name,omitempty"`
	// Summary compares it in sentences with the policy in force, and with no Pace. Its wording may change.
	Summary string `json:"summary"`
	// Effect compares it with the policy in force: Better or Worse if the longest wait differs by a fifth and by 30 seconds, and otherwise
	// Same. A shorter wait is Mixed if the mean wait, the downtime or the throttled pulls rise. The figures are in `remedies`.
	Effect PolicyEffect `json:"effect"`
	// OlderPolicies lists the PacePolicies that would win for pods which this one selects, because they are older.
	OlderPolicies []string `json:"olderPolicies,omitempty"`
	// Cautions says in sentences why the policy may not act in the cluster as it was simulated.
	Cautions []string `json:"cautions,omitempty"`
	// Command is a shell command that applies the policy. It is absent if the policy is worse, or would apply to no pod.
	Command string `json:"command,omitempty"`
}

// PolicyEffect compares a policy with another.
type PolicyEffect string

// The effects.
const (
	Better PolicyEffect = "Better"
	Same   PolicyEffect = "Same"
	Mixed  PolicyEffect = "Mixed"
	Worse  PolicyEffect = "Worse"
)

// testedPolicy completes what is known of the candidate with its run. It returns nil if there is none, or if that has not ended.
func (r Result) testedPolicy() *TestedPolicy {
	r = r.schedulable()
	runs := r.runsThat(func(p Policy) bool { return p.Name == CandidateName })
	if r.Candidate == nil || len(runs) == 0 {
		return nil
	}
	tested, run, inForce := *r.Candidate, runs[0], r.Main()
	var finding string
	switch {
	case r.IsClearlyBetter(run, inForce):
		tested.Effect, finding = Better, "does better than"
	case r.isWorthIt(run, inForce):
		tested.Effect, finding = Mixed, "helps some pods and costs others, compared with"
	case r.isWorthIt(inForce, run) || byDowntime(run, inForce) > 0 || manyMore(float64(run.ThrottledAttempts), float64(inForce.ThrottledAttempts)):
		tested.Effect, finding = Worse, "does worse than"
		tested.Command = ""
	default:
		tested.Effect, finding = Same, "does about as well as"
	}
	figures := func(p Policy) string {
		wait, _ := r.timing(p, byLongestWait)
		return wait + ", and " + refusals(p, p)
	}
	tested.Summary = fmt.Sprintf("The candidate %s %s. With the candidate, %s. With %[2]s, %[4]s. Without Pace, %s.",
		finding, r.InForce, figures(run), figures(inForce), figures(r.Baseline()))
	return &tested
}
