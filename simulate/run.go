package simulate

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// Options say how to run. Apart from Seeds, they change no figure of a result, except for how long it took.
type Options struct {
	// Workers is the number of runs at the same time; 0: one for each processor.
	Workers int
	// Version is the version of the program, for the result.
	Version string
	// Progress is called after each run.
	Progress func(done, total int)
	// Reached is called now and then during each run, with its name and its simulated time. Calls may be concurrent.
	Reached func(run string, simulated time.Duration)
	// Now is the clock that measures how long the simulation took; nil: that of the machine.
	Now func() time.Time
	// Trials says whether the scenario is run again to find what limits its result.
	Trials Trials
	// Verdict asks whether the pulls succeed, which may take one more run. Trials include this.
	Verdict bool
	// Seeds is the number of seeds with which the pulls have to succeed; 0: only that of the scenario. All runs of the result have the
	// seed with the worst verdict.
	Seeds int
	// Budgets are the PullBudgets that exist already. Advice to declare a limit changes one of these, if it is for that registry.
	Budgets []v1alpha1.PullBudget
	// PolicyName is the name of the PacePolicy that the advice for a better policy patches; empty: that of an installation.
	PolicyName string
	// Partial is called with the result so far whenever a group of runs has ended: first with the verdict, before any run with
	// Pace starts. A caller can show the last one if the context ends.
	Partial func(report.Result)
}

// share hands out the result so far.
func (o Options) share(r report.Result) {
	if o.Partial != nil {
		o.Partial(withAssumptionsOfRemedies(r))
	}
}

// Run runs all policies of a scenario from scenario.Decode. If the context ends, it returns early with the cause.
func Run(ctx context.Context, s *scenario.Scenario, o Options) (report.Result, error) {
	if err := Check(s); err != nil {
		return report.Result{}, err
	}
	sim, err := withWorstSeed(ctx, s, o)
	if err != nil {
		return report.Result{}, err
	}
	if err := sim.tryUnpacedRemedies(ctx); err != nil {
		return report.Result{}, err
	}
	if err := sim.play(ctx, func(*job) bool { return true }); err != nil {
		return report.Result{}, err
	}
	if err := sim.checkGoals(); err != nil {
		return report.Result{}, err
	}
	o.share(sim.result)
	r, err := withReruns(ctx, sim.result, sim.spec, sim.options)
	if err == nil && s.GuessesCapacity() {
		r, err = withOtherCapacity(ctx, r, sim.spec, sim.options)
	}
	if err != nil {
		return report.Result{}, err
	}
	return withAssumptionsOfRemedies(r), nil
}

// simulation has the runs that a scenario asks for, and the result of those that have ended.
type simulation struct {
	spec     *scenario.Spec
	variants []scenario.Option
	options  Options
	jobs     []*job
	played   map[*job]bool
	result   report.Result
}

func newSimulation(s *scenario.Scenario, o Options) *simulation {
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	text, _ := json.Marshal(s) // this cannot fail for a decoded scenario
	variants := s.Spec.Variants()
	isJob := func(w scenario.Workload) bool { return isTask(&w) }
	return &simulation{
		spec:     &s.Spec,
		variants: variants,
		options:  o,
		jobs:     jobsOf(variants),
		played:   map[*job]bool{},
		result: report.Result{
			Scenario:       s.Metadata.Name,
			ScenarioSHA256: fmt.Sprintf("%x", sha256.Sum256(text)),
			Version:        o.Version,
			Seed:           s.Spec.Seed,
			Replications:   replications(&s.Spec),
			HorizonSeconds: s.Spec.Horizon.Seconds(),
			Goals:          []report.Goal{},
			Setting:        setting(&s.Spec),
			Assumptions:    assumptionsOf(s),
			NoJobs:         !slices.ContainsFunc(s.Spec.Workloads, isJob),

			KubeletQPSAdvice: kubeletQPSAdvice(&s.Spec),
		},
	}
}

// judge adds the verdict to the result, if the options ask for one and the scenario has a run without pacing.
func (s *simulation) judge(ctx context.Context) error {
	asItIs := s.jobsThat((*job).isAsItIs)
	if len(asItIs) == 0 || !s.options.Verdict && s.options.Trials == NoTrials {
		return nil
	}
	err := s.play(ctx, (*job).isAsItIs)
	if err != nil {
		return err
	}
	s.result, err = withVerdict(ctx, s.result, asItIs, s.options)
	return err
}

// tryUnpacedRemedies shares the verdict, and then adds the remedies for throttled pulls. They need no run with Pace, which is slow.
func (s *simulation) tryUnpacedRemedies(ctx context.Context) (err error) {
	if s.result.Verdict == nil {
		return nil
	}
	s.options.share(s.result)
	if baseline := s.result.Baseline(); baseline.Troubled() && s.options.Trials.affords(leastCost(baseline)) {
		s.result, err = withUnpacedRemedies(ctx, s.result, s.spec, s.options)
	}
	return err
}

func (s *simulation) jobsThat(match func(*job) bool) []*job {
	return slices.DeleteFunc(slices.Clone(s.jobs), func(j *job) bool { return !match(j) })
}

// play runs the matching jobs that have not run yet, and updates the result.
func (s *simulation) play(ctx context.Context, match func(*job) bool) error {
	began := s.options.Now()
	jobs := s.jobsThat(func(j *job) bool { return match(j) && !s.played[j] })
	done := len(s.played)
	all := runner{workers: s.options.Workers, reached: s.options.Reached, ended: func() {
		done++
		if s.options.Progress != nil {
			s.options.Progress(done, len(s.jobs))
		}
	}}
	if err := all.play(ctx, jobs); err != nil {
		return err
	}
	for _, j := range jobs {
		s.played[j] = true
	}
	s.summarize()
	s.result.WallSeconds += s.options.Now().Sub(began).Seconds()
	if s.result.WallSeconds > 0 {
		s.result.EventsPerSecond = float64(s.result.Events) / s.result.WallSeconds
	}
	return nil
}

// summarize sets the figures of the result from the jobs that have run.
func (s *simulation) summarize() {
	r := &s.result
	r.Policies = []report.Policy{}
	r.Events = 0
	log := sha256.New()
	var figures []report.Policy
	for _, j := range s.jobsThat(func(j *job) bool { return s.played[j] }) {
		r.Events += j.figures.Events
		log.Write(j.digest[:])
		figures = append(figures, j.figures)
		if len(figures) == replications(j.spec) {
			r.Policies = append(r.Policies, report.Over(figures).With(j.variant.Name))
			figures = nil
		}
	}
	r.LogSHA256 = fmt.Sprintf("%x", log.Sum(nil))
}

// checkGoals adds the goals to the result. All jobs must have run.
func (s *simulation) checkGoals() error {
	figures := map[string][]report.Policy{}
	for _, j := range s.jobs {
		name := report.Named(j.policy.Name, j.variant.Name)
		figures[name] = append(figures[name], j.figures)
	}
	for _, v := range s.variants {
		for i, g := range v.Spec.Goals {
			name := report.Named(g.Policy, v.Name)
			if figures[name] == nil {
				return fmt.Errorf("goals[%d]: there is no policy %q", i, g.Policy)
			}
			checked, err := report.Goal{Policy: name, Metric: g.Metric, Op: g.Op, Value: g.Value.Number}.Check(figures[name])
			if err != nil {
				return fmt.Errorf("goals[%d]: %w", i, err)
			}
			s.result.Goals = append(s.result.Goals, checked)
		}
	}
	return nil
}

// Check returns an error for each policy that cannot be simulated.
func Check(s *scenario.Scenario) error {
	var errs []error
	for _, v := range s.Spec.Variants() {
		for _, p := range v.Spec.Policies {
			if _, err := policy.New(&v.Spec, p); err != nil {
				errs = append(errs, fmt.Errorf("policy %q: %w", report.Named(p.Name, v.Name), err))
			}
		}
	}
	return errors.Join(errs...)
}

func replications(spec *scenario.Spec) int { return max(spec.Replications, 1) }
