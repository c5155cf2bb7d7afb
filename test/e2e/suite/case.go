package suite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"
)

// A Case proves one thing.
type Case struct {
	Name string
	// Lacks names something optional that the case needs and this machine does not have. The case is
	// then reported as not run, which fails no suite.
	Lacks string
	// Patience is the time limit of the case. 0 means that of the suite.
	Patience time.Duration
	// ToleratesMisses is set if a benchmark judges the measurements of the case. See [Report.Miss].
	ToleratesMisses bool
	// Run returns an error if the case failed. Its context ends at the time limit, and when the
	// suite is interrupted.
	Run func(ctx context.Context, r *Report) error
	// Inspect, if set, returns what helps to understand a failure.
	Inspect func(ctx context.Context) string
	// Clear, if set, removes what the case has left. It is called after Inspect, whether the case passed or not.
	Clear func(ctx context.Context) error
}

// Inspect and Clear have their own time limits, because that of the case may have passed.
const (
	inspectWithin = time.Minute
	clearWithin   = 3 * time.Minute
)

func (c Case) run(ctx context.Context, usualPatience time.Duration) Result {
	r := Result{Case: c.Name}
	if ctx.Err() != nil {
		r.Skipped = true
		return r
	}
	began := time.Now()
	var report Report
	r.Err = within(ctx, "the case", cmp.Or(c.Patience, usualPatience), func(ctx context.Context) error { return c.Run(ctx, &report) })
	r.Took = time.Since(began)
	r.Notes = report.String()
	if c.ToleratesMisses {
		r.Tolerated = report.misses()
	} else {
		r.Err = errors.Join(r.Err, report.misses())
	}
	if ctx.Err() != nil {
		return r // its group is about to be closed
	}
	if r.Err != nil && c.Inspect != nil {
		inspecting, cancel := context.WithTimeout(ctx, inspectWithin)
		defer cancel()
		r.Evidence = c.Inspect(inspecting)
	}
	if c.Clear != nil {
		r.Err = errors.Join(r.Err, within(ctx, "clearing the case", clearWithin, c.Clear))
	}
	return r
}

// within calls do with a time limit. It turns a panic into an error, so that other cases go on.
func within(ctx context.Context, what string, limit time.Duration, do func(context.Context) error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("%s took longer than %s", what, limit))
	defer cancel()
	err = do(ctx)
	if cause := context.Cause(ctx); err != nil && cause != nil && !errors.Is(err, cause) {
		return fmt.Errorf("%w (%w)", err, cause)
	}
	return err
}
