package simulate

import (
	"context"
	"errors"
	"slices"

	"github.com/pullpace/pace/simulate/effort"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// Trials says when [Run] looks for what limits a result. Each trial runs one policy again, with one thing relaxed.
type Trials int

const (
	// NoTrials runs only the scenario itself.
	NoTrials Trials = iota
	// CheapTrials runs as many trials as the size of the scenario allows.
	CheapTrials
	// AllTrials runs trials however long they take.
	AllTrials
	// PlanTrials is CheapTrials without the trials that cannot change [report.Result.Plan].
	PlanTrials
)

const (
	// runsOfASearch is about how many trials it takes to try everything.
	runsOfASearch = 20
	// pacedEventCost is how many events without Pace take as long as one event with its scheduling cycles.
	pacedEventCost = 16
	// workloadsPerEventCost is how many workloads add one to that, because a scheduling cycle looks at each that waits.
	workloadsPerEventCost = 12
)

// cost returns the size of a run, in events without Pace.
func cost(p report.Policy) int64 {
	if p.Paced {
		return (pacedEventCost + int64(len(p.Workloads))/workloadsPerEventCost) * p.Events
	}
	return p.Events
}

// leastCost returns the cost of a run without the retries of throttled pulls. Most remedies and the first trials end the
// throttling, so this is what they cost: on 2,000 nodes, 30,000 of 18 million events.
func leastCost(p report.Policy) int64 {
	p.Events -= p.Throttled + 2*p.ThrottledAttempts // each attempt also begins and fails
	return cost(p)
}

// affords reports whether a whole search may consist of runs of this cost.
func (t Trials) affords(cost int64) bool {
	return t == AllTrials || t != NoTrials && runsOfASearch*cost <= effort.Limit
}

// withReruns returns a result with the remedies, and with the trials that show what limits it.
func withReruns(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	baseline := r.Baseline()
	_, waits := r.TrialPolicy()
	needsRemedy := waits || baseline.Alone && baseline.Troubled()
	switch {
	case o.Trials == NoTrials || !needsRemedy && !baseline.Alone:
		return r, nil
	case !o.Trials.affords(leastCost(baseline)):
		r.TooLargeForTrials = needsRemedy
		return r, nil
	case !needsRemedy: // the pulls may still succeed only in the shorter of Docker Hub's two windows
		return withOtherWindow(ctx, r, scenario.Option{Spec: *spec}, baseline, o)
	}
	r, err := withRemedies(ctx, r, spec, o)
	if err != nil {
		return r, err
	}
	if r, err = withBetterPolicy(ctx, r, spec, o); err != nil {
		return r, err
	}
	r, err = withSafeguards(ctx, r, spec, o)
	if err != nil || !waits || o.Trials == PlanTrials && !r.PlanShowsTrials() {
		return r, err
	}
	o.share(r)
	return withTrials(ctx, r, spec, o)
}

// withTrials adds the trials. If those with Pace could not all run, it explains the run without Pace instead.
func withTrials(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	base, _ := r.TrialPolicy()
	if baseline := r.Baseline(); base.Name != baseline.Name && !o.Trials.affords(cost(base)) {
		base = baseline
		r.TrialsUnpaced = true
	}
	s := trialSearch{result: r, spec: oneRun(spec, base.Name), options: o}
	switch err := s.run(ctx, base); {
	case errors.Is(err, effort.ErrSpent):
		s.result.TooLargeForTrials = true
	case err != nil:
		return report.Result{}, err
	default:
		s.result.Tried = true
	}
	return s.result, nil
}

// trialSearch adds trials to a result, as few as it can.
type trialSearch struct {
	result  report.Result
	spec    scenario.Spec
	options Options
	effort  effort.Meter
}

func (s *trialSearch) run(ctx context.Context, base report.Policy) error {
	first := slices.Concat(ofFaults(&s.spec, s.result.Baseline()), ofRateLimits(&s.spec))
	last := ofPullPolicy()
	if base.Waits[report.ForLimit]+base.Waits[report.ForRegistry] > base.Waits[report.ForKubelet] {
		// If the registry only matters because of the pull policy, that policy is the more specific cause.
		first, last = append(last, first...), nil
	}
	if err := s.tryEach(ctx, applicable(&s.spec, first)); err != nil {
		return err
	}
	// Other changes may get around a rate limit too: with larger nodes, Pace needs fewer pulls. They would hide the cause.
	if best, found := s.result.Bottleneck(); found && waitsAtMost(best.Outcome, base, 0.25) {
		return nil
	}
	// Disks ten times as fast shorten a kubelet's queue too, and usually by more. But a setting costs nothing.
	kubelets := applicable(&s.spec, ofKubelets(&s.spec))
	if err := s.tryEach(ctx, kubelets); err != nil {
		return err
	}
	best, found := s.result.Bottleneck()
	isBest := func(x relaxation) bool { return x.limit == best.Limit }
	if found && slices.ContainsFunc(kubelets, isBest) && waitsAtMost(best.Outcome, base, 0.5) {
		return nil
	}
	for _, group := range [][]relaxation{ofMirrors(base), ofNodes(), ofNetwork(), ofPods(&s.spec), ofScheduling(base), last} {
		if err := s.tryGroup(ctx, applicable(&s.spec, group)); err != nil {
			return err
		}
	}
	return nil
}

// waitsAtMost reports whether the longest wait of a run is at most a share of that of another.
func waitsAtMost(p, base report.Policy, share float64) bool {
	now := p.PodReadySeconds.Max
	before := base.PodReadySeconds.Max
	return now != nil && (before == nil || *now <= *before*share)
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
	if err := s.effort.Check(); err != nil && s.options.Trials != AllTrials {
		return report.Result{}, err
	}
	spec := s.spec
	x.apply(&spec)
	outcome, err := runOnce(ctx, scenario.Option{Spec: spec}, spec.Policies[0].Name, s.options)
	if err != nil {
		return report.Result{}, err
	}
	s.effort.Add(cost(outcome))
	r := s.result
	if r.Baseline().Alone {
		x.advice = beyondRemedies(x.advice)
	}
	r.Trials = append(slices.Clip(r.Trials), report.Trial{Limit: x.limit, Change: x.change, Advice: x.advice, Outcome: outcome})
	return r, nil
}

// runOnce runs one policy of a variant, outside of the runs that the scenario asks for.
func runOnce(ctx context.Context, variant scenario.Option, policy string, o Options) (report.Policy, error) {
	run, err := playOnce(ctx, variant, policy, o)
	if err != nil {
		return report.Policy{}, err
	}
	return run.figures.With(variant.Name), nil
}

func playOnce(ctx context.Context, variant scenario.Option, policy string, o Options) (*job, error) {
	variant.Spec = oneRun(&variant.Spec, policy)
	jobs := jobsOf([]scenario.Option{variant})
	once := runner{workers: 1, reached: o.Reached}
	return jobs[0], once.play(ctx, jobs)
}

// oneRun returns the scenario with one policy, run once.
func oneRun(spec *scenario.Spec, policy string) scenario.Spec {
	single := *spec
	single.Options = nil
	single.Replications = 1
	single.Policies = slices.DeleteFunc(slices.Clone(spec.Policies), func(p scenario.Policy) bool { return p.Name != policy })
	return single
}
