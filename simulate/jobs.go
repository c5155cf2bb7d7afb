package simulate

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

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

// jobsOf returns the runs of all policies of all variants, each as often as the scenario says, in that order.
func jobsOf(variants []scenario.Option) (jobs []*job) {
	for i := range variants {
		spec := &variants[i].Spec
		for _, p := range spec.Policies {
			for n := range replications(spec) {
				jobs = append(jobs, &job{spec: spec, variant: &variants[i], policy: p, replication: n})
			}
		}
	}
	return jobs
}

// runner plays jobs side by side.
type runner struct {
	workers int
	reached func(run string, simulated time.Duration) // may be nil
	ended   func()                                    // is called after each job; may be nil
}

// play runs jobs. If the context ends, it returns at once. Runs under way then end by themselves, so nobody may read the jobs.
func (r runner) play(ctx context.Context, jobs []*job) error {
	ended := make(chan struct{}, len(jobs)) // with room for all, so that no run blocks when nobody listens any more
	var next atomic.Int64
	for range r.workers {
		go func() {
			for i := int(next.Add(1)) - 1; i < len(jobs) && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				jobs[i].play(r.reached)
				memory.Collect(jobs[i].spec)
				ended <- struct{}{}
			}
		}()
	}
	for range jobs {
		select {
		case <-ended:
			if r.ended != nil {
				r.ended()
			}
		case <-ctx.Done():
			return fmt.Errorf("simulating: %w", context.Cause(ctx))
		}
	}
	return nil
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
	if j.isAsItIs() {
		j.due = out.Due
	}
	if j.replication == 0 {
		j.figures.Downtime = downtimeOf(j.spec, j.policy, j.figures)
		j.figures.Downtime.ReplacedSeconds = replacedAfter(j.spec, out)
		j.figures.Series = series(j.spec, out)
		j.figures.Action = j.variant.Action
		j.figures.Assumes = j.variant.Assumes
		j.figures.LiftsLimit = j.variant.LiftsLimit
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
