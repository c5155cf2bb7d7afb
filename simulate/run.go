package simulate

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// Options say how to run. They change no figure of a result, except for how long it took.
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
	// Verdict asks whether the pulls hold, which may take one more run. Trials include this.
	Verdict bool
}

// Run runs all policies of a scenario from scenario.Decode. If the context ends, it returns early with the cause.
func Run(ctx context.Context, s *scenario.Scenario, o Options) (report.Result, error) {
	if o.Now == nil {
		o.Now = time.Now
	}
	began := o.Now()
	if err := Check(s); err != nil {
		return report.Result{}, err
	}
	text, _ := json.Marshal(s) // this cannot fail for a decoded scenario
	variants := s.Spec.Variants()
	all, err := runAll(ctx, variants, o)
	if err != nil {
		return report.Result{}, err
	}
	asItIs := unpacedRuns(all)
	r := report.Result{
		Scenario: s.Metadata.Name, ScenarioSHA256: fmt.Sprintf("%x", sha256.Sum256(text)), Version: o.Version,
		Seed: s.Spec.Seed, Replications: replications(&s.Spec), HorizonSeconds: s.Spec.Horizon.Seconds(),
		Policies: []report.Policy{}, Goals: []report.Goal{}, Setting: setting(&s.Spec), Assumptions: assumptionsOf(s),
		NoJobs: !slices.ContainsFunc(s.Spec.Workloads, func(w scenario.Workload) bool { return w.IsBatch() || w.Class.Core() == core.ClassCI }),
	}
	log := sha256.New()
	for _, v := range variants {
		figures := map[string][]report.Policy{}
		for _, p := range v.Spec.Policies {
			for _, run := range all[:replications(&v.Spec)] {
				figures[p.Name] = append(figures[p.Name], run.figures)
				r.Events += run.figures.Events
				log.Write(run.digest[:])
			}
			all = all[replications(&v.Spec):]
			r.Policies = append(r.Policies, report.Over(figures[p.Name]).With(v.Name))
		}
		for i, g := range v.Spec.Goals {
			if figures[g.Policy] == nil {
				return report.Result{}, fmt.Errorf("goals[%d]: there is no policy %q", i, g.Policy)
			}
			checked, err := report.Goal{Policy: report.Named(g.Policy, v.Name), Metric: g.Metric, Op: g.Op, Value: g.Value.Number}.Check(figures[g.Policy])
			if err != nil {
				return report.Result{}, fmt.Errorf("goals[%d]: %w", i, err)
			}
			r.Goals = append(r.Goals, checked)
		}
	}
	r.LogSHA256 = fmt.Sprintf("%x", log.Sum(nil))
	r.WallSeconds = o.Now().Sub(began).Seconds()
	if r.WallSeconds > 0 {
		r.EventsPerSecond = float64(r.Events) / r.WallSeconds
	}
	if len(asItIs) > 0 && (o.Verdict || o.Trials != NoTrials) {
		if r, err = withVerdict(ctx, r, asItIs, o); err != nil {
			return report.Result{}, err
		}
	}
	if r, err = withTrials(ctx, r, &s.Spec, o); err != nil {
		return report.Result{}, err
	}
	r.Assumptions = append(r.Assumptions, assumptionsOfRemedies(r)...)
	return r, nil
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

// job is one run of a policy, and its result.
type job struct {
	spec        *scenario.Spec
	variant     *scenario.Option
	policy      scenario.Policy
	replication int
	figures     report.Policy
	due         []model.Due
	digest      [sha256.Size]byte
}

// runAll runs all policies of all variants, each as often as the scenario says, and returns them in that order. If the
// context ends, it returns at once. Runs under way then end by themselves, and their results are dropped.
func runAll(ctx context.Context, variants []scenario.Option, o Options) ([]job, error) {
	var jobs []job
	for i := range variants {
		spec := &variants[i].Spec
		for _, p := range spec.Policies {
			for n := range replications(spec) {
				jobs = append(jobs, job{spec: spec, variant: &variants[i], policy: p, replication: n})
			}
		}
	}
	total := len(jobs)
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	ended := make(chan struct{}, total) // with room for all, so that no run blocks when nobody listens any more
	var next atomic.Int64
	for range o.Workers {
		go func() {
			for i := int(next.Add(1)) - 1; i < total && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				jobs[i].play(o.Reached)
				ended <- struct{}{}
			}
		}()
	}
	for done := range total {
		select {
		case <-ended:
			if o.Progress != nil {
				o.Progress(done+1, total)
			}
		case <-ctx.Done():
			return nil, fmt.Errorf("simulating: %w", context.Cause(ctx))
		}
	}
	return jobs, nil
}

func (j *job) play(reached func(string, time.Duration)) {
	pacer, _ := policy.New(j.spec, j.policy) // Check has found no error
	name := report.Named(j.policy.Name, j.variant.Name)
	out := model.RunWatched(j.spec, j.replication, pacer, func(simulated time.Duration) {
		if reached != nil {
			reached(name, simulated)
		}
	})
	j.figures, j.digest = figuresOf(j.spec, j.policy, out), out.Digest
	if j.policy.Unpaced != nil && j.variant.Name == "" {
		j.due = out.Due
	}
	if j.replication == 0 {
		j.figures.Series = series(j.spec, out)
		j.figures.Action = j.variant.Action
		j.figures.Assumes = j.variant.Assumes
		j.figures.Sources = sourcesOf(j.spec, out)
		j.figures.NewNodes = out.NewNodes
		j.figures.Steps = stepsOf(j.spec, out)
		if pace, ok := pacer.(interface {
			Notes() []string
			Idle() string
			Capped() string
		}); ok {
			j.figures.Notes, j.figures.Idle, j.figures.Capped = pace.Notes(), pace.Idle(), pace.Capped()
		}
		if out.StepsLeftOut > 0 {
			j.figures.Notes = append(j.figures.Notes, fmt.Sprintf("%d further steps of Rollouts are not listed", out.StepsLeftOut))
		}
	}
}
