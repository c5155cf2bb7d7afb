package suite

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A Group is the cases that run on one fixture, such as a cluster. Groups share only the machine.
type Group struct {
	Name  string
	Cases []Case
	// Last are cases that judge what the others did. They run when those have ended.
	Last []Case
	// Parallel, unless it is 0, lowers [Options.Parallel] for a fixture that serves few cases well.
	Parallel int
	// Alone is the reason why the cases need the fixture to themselves. If it is empty, they run side by side.
	Alone string
	// Exclusive groups need the whole machine. They run one after the other, when all others have ended.
	Exclusive bool
	// Open starts the fixture.
	Open func(ctx context.Context) error
	// Close stops a fixture that was started. Its error counts as a failed case with the name of the group.
	Close func(ctx context.Context, anyFailed bool) error
}

// Options say how groups are run.
type Options struct {
	Name string
	// Groups is how many groups may be open at once, and Parallel how many cases of each may run. Both are at least 1.
	Groups, Parallel int
	// Busy, if set, watches the machine for a moment, and reports whether it lacks the time for another case. It is called
	// from one goroutine at a time.
	Busy func(ctx context.Context) bool
	// Patience is the time limit of a case.
	Patience time.Duration
	// Finished is called when a case has ended, from one goroutine at a time.
	Finished func(Result)
}

// However busy the machine is, a case starts while fewer than fewestCases run, and a group opens while fewer than fewestToOpen do.
// Otherwise, other programs could stall a run for good.
const (
	fewestCases  = 4
	fewestToOpen = 2
)

type runner struct {
	options Options
	// turn is held by the case that starts next. Others queue for it in their order.
	turn chan struct{}
	// queued and running count the cases of open groups.
	queued, running atomic.Int32

	mu      sync.Mutex
	summary Summary
}

// Run starts groups and cases in their order, and returns when all have ended. Cases that have not begun when ctx ends are skipped.
func Run(ctx context.Context, o Options, groups []Group) Summary {
	began := time.Now()
	r := &runner{options: o, turn: make(chan struct{}, 1), summary: Summary{Suite: o.Name}}
	var together, exclusive []Group
	for _, g := range groups {
		g.Cases = r.withoutLacking(g)
		switch {
		case len(g.Cases) == 0:
		case g.Exclusive:
			exclusive = append(exclusive, g)
		default:
			together = append(together, g)
		}
	}
	r.runGroups(ctx, together, o.Groups)
	r.runGroups(ctx, exclusive, 1)
	r.summary.Took = time.Since(began)
	return r.summary
}

// withoutLacking reports the cases that cannot run on this machine, and returns the others.
func (r *runner) withoutLacking(g Group) (able []Case) {
	for _, c := range g.Cases {
		if c.Lacks == "" {
			able = append(able, c)
		} else {
			r.finish(g, Result{Case: c.Name, NotRun: true, Notes: "needs " + c.Lacks})
		}
	}
	return able
}

// runGroups opens one group at a time, because a start takes much of the machine.
func (r *runner) runGroups(ctx context.Context, groups []Group, atOnce int) {
	var open sync.WaitGroup
	slots := make(chan struct{}, max(atOnce, 1))
	for _, g := range groups {
		slots <- struct{}{}
		if !r.open(ctx, g) {
			<-slots
			continue
		}
		open.Go(func() {
			anyFailed := r.runCases(ctx, g)
			if err := g.Close(ctx, anyFailed); err != nil {
				r.finish(g, Result{Case: g.Name, Err: err})
			}
			<-slots
		})
	}
	open.Wait()
}

// hasCapacity reports whether the machine has time for more. The caller holds the turn.
func (r *runner) hasRoom(ctx context.Context, fewest int32) bool {
	return ctx.Err() != nil || r.options.Busy == nil || !r.options.Busy(ctx) || r.running.Load() < fewest
}

// admit waits until the machine has time for another case, and counts that case as running.
func (r *runner) admit(ctx context.Context) {
	r.queued.Add(1)
	r.turn <- struct{}{}
	for !r.hasRoom(ctx, fewestCases) {
	}
	r.running.Add(1)
	r.queued.Add(-1)
	<-r.turn
}

// mayOpen lets the cases of open groups go first, because even an idle fixture costs processor time.
func (r *runner) mayOpen(ctx context.Context) bool {
	r.turn <- struct{}{}
	defer func() { <-r.turn }()
	return r.hasRoom(ctx, fewestToOpen) && r.queued.Load() == 0
}

// open opens a group when the machine has time for it, and admits its first case. If that fails, it skips all its cases.
func (r *runner) open(ctx context.Context, g Group) (isOpen bool) {
	for !r.mayOpen(ctx) {
	}
	err := ctx.Err()
	if err == nil {
		err = g.Open(ctx)
	}
	if err == nil {
		r.running.Add(1)
		return true
	}
	if ctx.Err() == nil {
		r.finish(g, Result{Case: g.Name, Err: err})
	}
	for _, c := range slices.Concat(g.Cases, g.Last) {
		r.finish(g, Result{Case: c.Name, Skipped: true})
	}
	return false
}

func (r *runner) runCases(ctx context.Context, g Group) (anyFailed bool) {
	var failed atomic.Bool
	run := func(c Case) {
		result := c.run(ctx, r.options.Patience)
		if result.Err != nil {
			failed.Store(true)
		}
		r.finish(g, result)
	}
	var cases sync.WaitGroup
	slots := make(chan struct{}, g.atOnce(r.options.Parallel))
	for i, c := range g.Cases {
		slots <- struct{}{}
		if i > 0 {
			r.admit(ctx)
		}
		cases.Go(func() {
			run(c)
			r.running.Add(-1)
			<-slots
		})
	}
	cases.Wait()
	for _, c := range g.Last {
		run(c)
	}
	return failed.Load()
}

// atOnce returns how many cases of the group may run side by side.
func (g Group) atOnce(parallel int) int {
	if g.Alone != "" {
		return 1
	}
	if g.Parallel > 0 {
		parallel = min(parallel, g.Parallel)
	}
	return max(parallel, 1)
}

func (r *runner) finish(g Group, result Result) {
	result.Alone = g.Alone
	r.mu.Lock()
	defer r.mu.Unlock()
	r.summary.add(result)
	if r.options.Finished != nil {
		r.options.Finished(result)
	}
}
