package report

import (
	"cmp"
	"slices"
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
	ForRegistry // it fails, but not by its limit
)

// causes has the words for each cause.
var causes = [...]string{
	ForLimit:        "a registry that throttles pulls",
	ForKubelet:      "the kubelets' own pull rate limit (registryPullQPS)",
	ForNode:         "nodes: pods wait for capacity or for new nodes to boot",
	ForImages:       "how fast images reach nodes (network, disks, and parallel pulls per node)",
	ForStart:        "how long the applications take to start",
	ForControlPlane: "how fast the control plane creates and schedules pods (createQPS, bindQPS)",
	ForRegistry:     "a registry that is down or failing",
}

// Waits has how many seconds all pods waited for each cause.
type Waits [len(causes)]float64

func (w Waits) longest() Cause { return Cause(slices.Index(w[:], slices.Max(w[:]))) }

// limits names the one thing that decided how long the run took. An option is named if it meets another rate limit.
func (r Result) limits(p Policy) string {
	alone := r.alone("")
	text := "No registry's rate limit delays these pods."
	cause := r.bottleneck(p, alone)
	if cause != "" {
		text = "What limits you: " + cause + "."
	}
	if p.Capped != "" && p.Throttled > 0 {
		text += " " + p.Capped + "."
	}
	text += p.effect(alone)
	if cause == causes[ForImages] && p.WastefulMirror != "" {
		text += " The mirror " + p.WastefulMirror + " fetches an image again for each node that asks before it is cached." +
			" With waves: {canary: 1} in the policy, one node fills the mirror's cache first."
	}
	limit := map[string]string{} // by option
	for _, p := range r.Policies {
		if p.waitsForRegistry() {
			limit[p.Option] = cmp.Or(limit[p.Option], p.Bound.Limit)
		}
	}
	for i, p := range r.Policies {
		known := i > 0 && p.Option == r.Policies[i-1].Option
		if other := limit[p.Option]; !known && other != "" && other != limit[""] {
			text += " With " + p.Option + ": " + other + "."
		}
	}
	return text
}

// bottleneck returns what limited a policy, or what it got around. It is empty if nothing took a noticeable time.
func (r Result) bottleneck(p Policy, alone *Policy) string {
	took := r.took(p)
	switch {
	case alone != nil && !p.bringsOnly() && took-r.took(*alone) >= max(noticeable, took/4):
		return r.displayName(p) + " itself: pods are ready sooner without it"
	case p.waitsForRegistry() && alone != nil && !alone.waitsForRegistry() && !p.bringsOnly():
		return r.bottleneck(*alone, nil) // its holds, such as waves, only put in order what is slow anyway
	case p.waitsForRegistry():
		return p.registryCause(alone)
	case alone != nil && alone.waitsForRegistry() && !asSoon(took, r.took(*alone)):
		return alone.registryCause(nil) + ", but only without " + r.displayName(p)
	case took < noticeable:
		return ""
	case p.bringsOnly():
		return causes[ForImages]
	case p.MakespanSeconds != nil && p.LongestWait != nil && p.LongestWait.WaitedSeconds < took/4:
		return "your own timeline: no pod waits longer than " + Lasting(p.LongestWait.WaitedSeconds)
	case p.waitsForEarlierSteps():
		return "your rollout strategy: pods are created only after earlier pods or steps"
	}
	others := p.Waits
	others[ForLimit] = 0 // holds were too short to count
	if slices.Max(others[:]) <= 0 {
		return ""
	}
	return causes[others.longest()]
}

// waitsForEarlierSteps reports whether the steps of a rollout matter more than what makes each of them slow.
//
// Example: the last pod waits for 54 minutes, and is created after 27. With a single step it would wait for 27 minutes. If
// pods spend 98 % of their time on pulls, it would wait for one minute with fast pulls. So the pulls matter more.
func (p Policy) waitsForEarlierSteps() bool {
	w := p.LongestWait
	if w == nil || w.BeforeCreationSeconds <= w.WaitedSeconds/2 {
		return false
	}
	switch cause := p.Waits.longest(); cause {
	case ForControlPlane:
		return false
	case ForImages, ForNode, ForKubelet:
		total := 0.0
		for _, seconds := range p.Waits {
			total += seconds
		}
		inOneStep := w.WaitedSeconds - w.BeforeCreationSeconds
		withoutCause := w.WaitedSeconds * (1 - p.Waits[cause]/total)
		return inOneStep <= withoutCause
	}
	return true
}

// took returns how long a policy needed from when the first pod was wanted.
func (r Result) took(p Policy) float64 { return r.orHorizon(p.end()) - p.BeganSeconds }

// waitsForRegistry reports whether a registry explains at least half of the longest wait. The sum over all pods would
// mislead: 1,000 pods that each start in a minute outweigh 10 pods that wait for an hour, but those 10 end the run.
func (p Policy) waitsForRegistry() bool {
	if p.bringsOnly() {
		return p.Bound.Limit != ""
	}
	longest := Wait{}
	if p.LongestWait != nil {
		longest = *p.LongestWait
	}
	least := max(noticeable, longest.WaitedSeconds/2)
	failed := p.Waits[ForLimit] + p.Waits[ForRegistry]
	return p.LongestHoldSeconds >= least ||
		failed >= least && (longest.Refused > 0 || longest.HeldSeconds >= least || p.Waits.longest() == ForLimit || p.Waits.longest() == ForRegistry) ||
		slices.ContainsFunc(p.Steps, func(s Step) bool {
			return s.Gate() && s.Held != "" && (s.WaitedSeconds == nil || *s.WaitedSeconds >= least)
		})
}

// registryCause says what is wrong with the registry. A policy holds pods for a rate limit and for an outage alike, so the
// run without it tells them apart.
func (p Policy) registryCause(alone *Policy) string {
	seen := p
	if alone != nil && alone.waitsForRegistry() {
		seen = *alone
	}
	if seen.Throttled+seen.FailedAttempts == 0 && seen.Waits[ForRegistry] == 0 && seen.Bound.Limit == "" {
		return "the policy's own holds"
	}
	limit := cmp.Or(p.Bound.Limit, seen.Bound.Limit, p.OnlyLimit)
	// A limiter may answer with a 5xx. Its failures are counted, and those of an outage are not.
	if seen.Waits[ForRegistry] > seen.Waits[ForLimit] && (seen.FailedAttempts == 0 || limit == "") {
		return causes[ForRegistry]
	}
	return cmp.Or(limit, causes[ForLimit])
}

// effect says that Pace makes no difference, if the figures show that.
func (p Policy) effect(alone *Policy) string {
	if alone == nil || !p.Paced {
		return ""
	}
	same := p.sameAs(*alone) && !p.bringsOnly()
	finished := alone.MakespanSeconds != nil && p.MakespanSeconds != nil && !p.bringsOnly()
	switch {
	case same && p.Idle != "":
		return " Pace changes nothing: " + p.Idle + "."
	case same:
		return " Pace changes nothing."
	case p.Idle != "":
		return " Pace holds no pods: " + p.Idle + "."
	case finished && asSoon(*alone.MakespanSeconds, *p.MakespanSeconds) && alone.waitsForRegistry() && p.Pulls >= alone.Pulls &&
		p.LongestHoldSeconds >= (*p.MakespanSeconds-p.BeganSeconds)/2:
		return " Pace cannot make these pulls happen any sooner."
	}
	return ""
}
