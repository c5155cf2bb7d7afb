package simulate

import (
	"context"
	"slices"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// Trials says when [Run] looks for what limits a result. Each trial runs one policy again, with one thing relaxed.
type Trials int

const (
	// NoTrials runs only the scenario itself.
	NoTrials Trials = iota
	// CheapTrials runs trials unless the scenario is large.
	CheapTrials
	// AllTrials runs trials however long they take.
	AllTrials
)

// Up to these sizes, one trial takes less than about a second. They count work and not time, so that every machine gives the
// same answer. An event costs more with Pace, whose scheduling cycles also grow with the workloads and the nodes.
const (
	maxUnpacedEvents = 1_000_000
	maxPacedEvents   = 60_000
	maxUnpacedPairs  = 1_000_000 // workloads times nodes
	maxPacedPairs    = 50_000
	retriesPerEvent  = 20 // without Pace, the events of a throttled pull are nearly free
)

func isCheap(spec *scenario.Spec, p report.Policy) bool {
	pairs := len(spec.Workloads) * (nodesAtStart(spec) + spec.NewNodes())
	if p.Paced {
		return pairs <= maxPacedPairs && p.Events <= maxPacedEvents
	}
	retries := p.Throttled + 2*p.ThrottledAttempts // each attempt also begins and fails
	return pairs <= maxUnpacedPairs && p.Events-retries+retries/retriesPerEvent <= maxUnpacedEvents
}

// withTrials returns a result with the trials that show what limits it, and with the remedies.
func withTrials(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	base, waits := r.TrialPolicy()
	if o.Trials == NoTrials {
		return r, nil
	}
	if !waits {
		return withoutWaits(ctx, r, spec, o)
	}
	if o.Trials == CheapTrials && !isCheap(spec, base) {
		base = r.Baseline()
		if !isCheap(spec, base) {
			r.TooLargeForTrials = true
			return r, nil
		}
		r.TrialsUnpaced = true
	}
	r.Tried = true
	s := trialSearch{result: r, spec: oneRun(spec, base.Name), options: o}
	if err := s.run(ctx, base); err != nil {
		return report.Result{}, err
	}
	return withRemedies(ctx, s.result, spec, o)
}

// withoutWaits completes a result in which no wait needs an explanation. Pulls may still be throttled briefly, or hold only
// in the shorter of Docker Hub's two windows.
func withoutWaits(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	base := r.Baseline()
	switch {
	case !base.Alone || o.Trials == CheapTrials && !isCheap(spec, base):
		return r, nil
	case base.Troubled():
		return withRemedies(ctx, r, spec, o)
	}
	return withOtherWindow(ctx, r, scenario.Option{Spec: *spec}, base, o)
}

// trialSearch adds trials to a result, as few as it can.
type trialSearch struct {
	result  report.Result
	spec    scenario.Spec
	options Options
}

func (s *trialSearch) run(ctx context.Context, base report.Policy) error {
	first := slices.Concat(ofFaults(&s.spec), ofRateLimits(&s.spec))
	last := ofPullPolicy()
	if base.Waits[report.ForLimit]+base.Waits[report.ForRegistry] > base.Waits[report.ForKubelet] {
		// If the registry only matters because of the pull policy, that policy is the more specific cause.
		first, last = append(last, first...), nil
	}
	if err := s.tryEach(ctx, applicable(&s.spec, first)); err != nil {
		return err
	}
	// Other changes may get around a rate limit too: with larger nodes, Pace needs fewer pulls. They would hide the cause.
	if best, found := s.result.Bottleneck(); found && removesMostOfTheWait(best.Outcome, base) {
		return nil
	}
	for _, group := range [][]relaxation{ofMirrors(base), ofNodes(), ofNetwork(), ofPods(&s.spec), ofScheduling(base), last} {
		if err := s.tryGroup(ctx, applicable(&s.spec, group)); err != nil {
			return err
		}
	}
	return nil
}

func removesMostOfTheWait(p, base report.Policy) bool {
	now := p.PodReadySeconds.Max
	before := base.PodReadySeconds.Max
	return now != nil && (before == nil || *now <= *before/4)
}

// tryGroup first tries a group as a whole. If that does no better than the best trial so far, no member does.
func (s *trialSearch) tryGroup(ctx context.Context, group []relaxation) error {
	if len(group) > 2 {
		screened, err := s.with(ctx, together(group))
		if err != nil {
			return err
		}
		if best, found := screened.Bottleneck(); !found || best.Limit != "" {
			return nil
		}
	}
	return s.tryEach(ctx, group)
}

func (s *trialSearch) tryEach(ctx context.Context, all []relaxation) error {
	for _, x := range all {
		extended, err := s.with(ctx, x)
		if err != nil {
			return err
		}
		s.result = extended
	}
	return nil
}

// with returns the result with one more trial.
func (s *trialSearch) with(ctx context.Context, x relaxation) (report.Result, error) {
	spec := s.spec
	x.apply(&spec)
	outcome, err := runOnce(ctx, scenario.Option{Spec: spec}, spec.Policies[0].Name, s.options)
	if err != nil {
		return report.Result{}, err
	}
	r := s.result
	if r.Baseline().Alone {
		x.advice = beyondRemedies(x.advice)
	}
	r.Trials = append(slices.Clip(r.Trials), report.Trial{Limit: x.limit, Change: x.change, Advice: x.advice, Outcome: outcome})
	return r, nil
}

// runOnce runs one policy of a variant, outside of the runs that the scenario asks for.
func runOnce(ctx context.Context, variant scenario.Option, policy string, o Options) (report.Policy, error) {
	variant.Spec = oneRun(&variant.Spec, policy)
	jobs, err := runAll(ctx, []scenario.Option{variant}, Options{Workers: 1, Reached: o.Reached})
	if err != nil {
		return report.Policy{}, err
	}
	return jobs[0].figures.With(variant.Name), nil
}

// oneRun returns the scenario with one policy, run once.
func oneRun(spec *scenario.Spec, policy string) scenario.Spec {
	single := *spec
	single.Options = nil
	single.Replications = 1
	single.Policies = slices.DeleteFunc(slices.Clone(spec.Policies), func(p scenario.Policy) bool { return p.Name != policy })
	return single
}
