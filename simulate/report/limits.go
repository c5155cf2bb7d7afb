package report

import (
	"cmp"
	"slices"
	"strings"
)

// Cause is what a pod waits for.
type Cause int

// The causes.
const (
	ForLimit Cause = iota // held, or refused by a registry
	ForKubelet
	ForNode
	ForImages
	ForStart
	ForControlPlane
	ForRegistry // it fails a pull, but not by its limit; this includes missing and denied images
)

// causes has the words for each cause.
var causes = [...]string{
	ForLimit:        "a rate limit",
	ForKubelet:      "the kubelets' own pull rate limit (registryPullQPS)",
	ForNode:         "capacity on nodes",
	ForImages:       "images to be downloaded and unpacked",
	ForStart:        "their applications to start",
	ForControlPlane: "the control plane",
	ForRegistry:     "a registry that is down or failing",
}

// Waits has how many seconds all pods waited for each cause.
type Waits [len(causes)]float64

func (w Waits) longest() Cause { return Cause(slices.Index(w[:], slices.Max(w[:]))) }

// Trial is a further run of the policy [Result.TrialPolicy], with one thing in the scenario relaxed.
type Trial struct {
	// Limit is what was relaxed, such as "the nodes' disks", and Change says how: "with disks ten times as fast".
	Limit, Change string
	// Advice is what to try next if this is what limits the result.
	Advice string
	// Outcome has the figures of the run.
	Outcome Policy
}

// TrialPolicy returns the policy whose waits need an explanation: the one that the answer is about, unless it has removed
// nine tenths of the wait. Then the question is what it got around. The flag is false if no pod waits long enough
// for any change to be worthwhile.
func (r Result) TrialPolicy() (Policy, bool) {
	p := r.Main()
	if alone := r.alone(""); alone != nil && (r.TrialsUnpaced || p.end() != nil && r.longestWait(p) <= r.longestWait(*alone)/10 || r.onlyWaits(*alone, p)) {
		p = *alone
	}
	return p, len(r.Policies) > 0 && r.longestWait(p) >= worthwhile
}

// onlyWaits reports whether pods wait long in one run, and not in another.
func (r Result) onlyWaits(p, other Policy) bool {
	return r.longestWait(p) >= worthwhile && r.longestWait(other) < worthwhile
}

// Bottleneck returns the trial that helped most, if any shortened the longest wait by a fifth.
//
// Among trials that help about equally, the first counts. Example: a pod waits for 3,600 s. It waits for 20 s without the rate
// limit, and for 15 s on larger nodes, where fewer pulls are needed. The rate limit is the better explanation.
func (r Result) Bottleneck() (Trial, bool) {
	base, waits := r.TrialPolicy()
	var helpful []Trial
	for _, t := range r.candidates(base) {
		if r.helps(t.Outcome, base) {
			helpful = append(helpful, t)
		}
	}
	if !waits || len(helpful) == 0 {
		return Trial{}, false
	}
	best := slices.MinFunc(helpful, func(a, b Trial) int { return r.bySpeed(a.Outcome, b.Outcome) }).Outcome
	nearly := r.longestWait(best) + max(r.longestWait(base)-r.longestWait(best), 0)/20
	first := slices.IndexFunc(helpful, func(t Trial) bool {
		return t.Outcome.UnfinishedPods == best.UnfinishedPods && r.longestWait(t.Outcome) <= nearly
	})
	return helpful[first], true
}

// candidates returns the trials. The run without pacing is one too: it relaxes the policy.
func (r Result) candidates(base Policy) []Trial {
	alone := r.alone("")
	if alone == nil || base.Alone || base.bringsOnly() {
		return r.Trials
	}
	name := r.displayName(base)
	itself := Trial{
		Limit:   name + " itself",
		Change:  "without it",
		Advice:  "loosen the policy's settings, or leave these workloads unpaced",
		Outcome: *alone,
	}
	return append([]Trial{itself}, r.Trials...)
}

func (r Result) bySpeed(a, b Policy) int {
	return cmp.Or(cmp.Compare(a.UnfinishedPods, b.UnfinishedPods), cmp.Compare(r.longestWait(a), r.longestWait(b)))
}

// helps reports whether a run is better by a fifth. Less may be chance, because any change shifts the kubelets' back-offs.
func (r Result) helps(p, base Policy) bool {
	if p.UnfinishedPods+base.UnfinishedPods > 0 {
		return 5*p.UnfinishedPods <= 4*base.UnfinishedPods
	}
	return p.end() != nil && (base.end() == nil || r.longestWait(p) <= 0.8*r.longestWait(base))
}

// limit says what limits the result, and what the trial showed.
func (r Result) limit() string {
	base, waits := r.TrialPolicy()
	label := "What limits you: "
	if main := r.Main(); base.Name != main.Name {
		label = "What limits you without " + r.displayName(main) + ": "
	}
	best, found := r.Bottleneck()
	switch {
	case !waits && (r.Verdict != nil || r.isIncomplete()):
		return "" // pods that do not wait may still use the whole quota, or be missing from the scenario
	case !waits:
		return label + "nothing, because no pod waits as long as " + Lasting(worthwhile) + "."
	case found:
		m := r.measure()
		if !r.inOneBurst(best.Outcome) {
			m = byLongestWait
		}
		clause, _ := r.timing(best.Outcome, m)
		return label + best.Limit + ". " + capitalized(best.Change) + ", " + clause + "."
	case r.Tried:
		return label + "no single thing. No change that was tried cuts the longest wait by a fifth."
	case r.TooLargeForTrials:
		return label + "not tested, because the scenario is large." + base.mostWaitedFor()
	}
	return label + "not tested." + base.mostWaitedFor()
}

// mostWaitedFor says where the pods' time went. That is measured, but it does not show what would help.
func (p Policy) mostWaitedFor() string {
	cause := p.Waits.longest()
	limit := cmp.Or(p.Bound.Limit, p.OnlyLimit)
	switch {
	case p.Waits[cause] <= 0:
		return ""
	case cause == ForLimit && !p.Alone:
		return " Pods spend most of their wait held or throttled."
	case cause == ForLimit && limit != "":
		return " Pods wait mostly for a rate limit (" + limit + ")."
	case cause == ForRegistry && 2*p.FailedImageSeconds > p.Waits[cause]:
		return " Pods wait mostly because " + strings.Join(imageFailures(p.FailedImages), ", and ") + "."
	}
	return " Pods wait mostly for " + causes[cause] + "."
}

const tryNext = "Try next: "

// advice says how to relieve the bottleneck, unless that saves little, or the recommended remedy does about as well.
func (r Result) advice() string {
	trial, found := r.Bottleneck()
	if base, _ := r.TrialPolicy(); !found || !r.isWorthIt(trial.Outcome, base) {
		return ""
	}
	// No remedy for pulls finds a node for a pod.
	if best, recommended := r.recommended(); recommended && r.unschedulable() == 0 && !r.isWorthIt(trial.Outcome, best) {
		return ""
	}
	return tryNext + trial.Advice + "."
}
