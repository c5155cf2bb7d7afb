//go:build linux

package stage

import (
	"context"
	"errors"
	"time"

	"github.com/pullpace/pace/test/e2e/suite"
)

// A Case proves one thing in a lab.
type Case struct {
	Name string
	// Run gets a lab that records what the case creates, for its evidence and its removal.
	Run func(ctx context.Context, l *Lab, r *suite.Report) error
	// Patience and Lacks are those of [suite.Case].
	Patience time.Duration
	Lacks    string
	// IsNightly leaves the case out of make test.
	IsNightly bool
	// IsMeasured is set if make bench runs the case, and IsOnlyMeasured if no test does.
	IsMeasured, IsOnlyMeasured bool
	// Commit is an earlier commit of Pace that is built before any case starts.
	Commit string
}

// Play is what a case does on its stage.
type Play func(ctx context.Context, s *Stage, r *suite.Report) error

// NewCase returns a case that has its own stage, named after it.
func NewCase(name string, o Options, p Play) Case {
	return Case{Name: name, Run: func(ctx context.Context, l *Lab, r *suite.Report) error {
		s, err := l.New(ctx, name, o)
		if err != nil {
			return err
		}
		err = p(ctx, s, r)
		r.Note("pulls", s.Charges(""))
		r.Note("429", s.Throttled(time.Time{}))
		return err
	}}
}

// Within gives the case its own time limit.
func (c Case) Within(limit time.Duration) Case {
	c.Patience = limit
	return c
}

// Nightly marks a case that costs too much time to run for every change.
func (c Case) Nightly() Case {
	c.IsNightly = true
	return c
}

// Measured marks a case that compares times, or ratios of single runs, and reports them with [suite.Report.Miss]. As a test, it fails
// only for the error that it returns. As a benchmark, it has the machine to itself, and also fails for a missed bound.
func (c Case) Measured() Case {
	c.IsMeasured = true
	return c
}

// OnlyMeasured marks a benchmark that checks nothing else, or nothing that another case does not.
func (c Case) OnlyMeasured() Case {
	c.IsOnlyMeasured = true
	return c.Measured()
}

// ReplayCase lets another process repeat all decisions of the controller. It belongs in [Plan.Last].
func ReplayCase(name string) Case {
	return Case{Name: name, Run: func(ctx context.Context, l *Lab, r *suite.Report) error {
		replay, err := l.Replayed(ctx)
		r.Note("decisions", replay.Decisions)
		r.Note("calls", replay.Calls)
		return err
	}}
}

// ThenReplayed does the same at the end of a case that has a cluster of its own.
func (c Case) ThenReplayed() Case {
	run := c.Run
	c.Run = func(ctx context.Context, l *Lab, r *suite.Report) error {
		return errors.Join(run(ctx, l, r), ReplayCase(c.Name).Run(ctx, l, r))
	}
	return c
}
