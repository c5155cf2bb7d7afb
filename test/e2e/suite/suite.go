package suite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime/debug"
	"slices"
	"sync"
	"time"
)

// A Case proves one thing.
type Case struct {
	Name string
	// Alone cases disturb the whole cluster. They run last, one at a time, in their order.
	Alone bool
	// First cases need a cluster that nobody has used yet. They run first, one at a time, in their
	// order.
	First bool
	// Lane names a row of cases that run one after the other, in their order, beside all others. A
	// case without a lane runs when a slot is free.
	Lane string
	// Apart cases of a lane run on something of their own, so they disturb nobody. They take no
	// slot, and Alone cases do not wait for them. They come last in their lane.
	Apart bool
	// Lacks names something optional that the case needs and this machine does not have. The case is
	// then reported as not run, which fails no suite.
	Lacks string
	// Patience is the time limit of the case. 0 means that of the suite.
	Patience time.Duration
	// Run returns an error if the case failed. Its context ends at the time limit, and when the
	// suite is interrupted.
	Run func(ctx context.Context, r *Report) error
	// Inspect, if set, returns what helps to understand a failure. called is the name of the case.
	Inspect func(ctx context.Context, called string, err error) string
}

// Select returns the cases whose names match.
func Select(cases []Case, names *regexp.Regexp) []Case {
	var out []Case
	for _, c := range cases {
		if names.MatchString(c.Name) {
			out = append(out, c)
		}
	}
	return out
}

// Failing makes one case fail, to show what the suite prints then. It returns all cases.
func Failing(cases []Case, name string) []Case {
	out := slices.Clone(cases)
	for i, c := range out {
		if c.Name == name {
			out[i].Run = func(ctx context.Context, r *Report) error {
				return errors.Join(c.Run(ctx, r), errors.New("it was made to fail"))
			}
		}
	}
	return out
}

type Options struct {
	Name string
	// Parallel is how many cases run side by side, at least one.
	Parallel int
	// Patience is the time limit of a case.
	Patience time.Duration
	// Finished is called when a case has ended, from one goroutine at a time.
	Finished func(Result)
}

// Run runs the cases and returns when all have ended. Cases that have not begun when ctx ends are skipped.
func Run(ctx context.Context, o Options, cases []Case) Summary {
	began := time.Now()
	s := Summary{Suite: o.Name}
	var mu sync.Mutex
	finished := func(r Result) {
		mu.Lock()
		defer mu.Unlock()
		s.add(r)
		if o.Finished != nil {
			o.Finished(r)
		}
	}
	oneByOne := func(picked func(Case) bool) {
		for _, c := range cases {
			if picked(c) {
				finished(runCase(ctx, o, c))
			}
		}
	}
	oneByOne(func(c Case) bool { return c.First })
	var shared, apart sync.WaitGroup
	slots := make(chan struct{}, max(o.Parallel, 1))
	for _, lane := range lanes(cases) {
		runLane(lane, slots, &shared, &apart, func(c Case) { finished(runCase(ctx, o, c)) })
	}
	for _, c := range cases {
		if c.First || c.Alone || c.Lane != "" {
			continue
		}
		slots <- struct{}{}
		shared.Go(func() {
			defer func() { <-slots }()
			finished(runCase(ctx, o, c))
		})
	}
	shared.Wait()
	oneByOne(func(c Case) bool { return c.Alone })
	apart.Wait()
	s.Took = time.Since(began)
	return s
}

// lanes returns the cases of each lane, in their order.
func lanes(cases []Case) map[string][]Case {
	out := map[string][]Case{}
	for _, c := range cases {
		if c.Lane != "" {
			out[c.Lane] = append(out[c.Lane], c)
		}
	}
	return out
}

// runLane starts the cases of a lane in the background. First come the usual cases, which hold a
// slot and belong to shared. Then come those that are Apart, which belong to apart.
func runLane(lane []Case, slots chan struct{}, shared, apart *sync.WaitGroup, run func(Case)) {
	firstApart := slices.IndexFunc(lane, func(c Case) bool { return c.Apart })
	if firstApart < 0 {
		firstApart = len(lane)
	}
	usualCases, apartCases := lane[:firstApart], lane[firstApart:]
	if len(usualCases) > 0 {
		slots <- struct{}{}
	}
	usualDone := make(chan struct{})
	shared.Go(func() {
		defer close(usualDone)
		for _, c := range usualCases {
			run(c)
		}
		if len(usualCases) > 0 {
			<-slots
		}
	})
	apart.Go(func() {
		<-usualDone
		for _, c := range apartCases {
			run(c)
		}
	})
}

// inspectFor is the time limit of Inspect.
const inspectFor = time.Minute

func runCase(ctx context.Context, o Options, c Case) Result {
	r := Result{Case: c.Name}
	if ctx.Err() != nil {
		r.Skipped = true
		return r
	}
	if c.Lacks != "" {
		r.NotRun = true
		r.Notes = "needs " + c.Lacks
		return r
	}
	began := time.Now()
	report := Report{Called: c.Name}
	patience := cmp.Or(c.Patience, o.Patience)
	limited, cancel := context.WithTimeoutCause(ctx, patience, fmt.Errorf("the case took longer than %s", patience))
	defer cancel()
	r.Err = runGuarded(limited, c, &report)
	if cause := context.Cause(limited); r.Err != nil && cause != nil && !errors.Is(r.Err, cause) {
		r.Err = fmt.Errorf("%w (%w)", r.Err, cause)
	}
	r.Took, r.Notes = time.Since(began), report.String()
	if r.Err != nil && c.Inspect != nil && ctx.Err() == nil {
		// The context of the case may have ended.
		inspecting, cancel := context.WithTimeout(ctx, inspectFor)
		defer cancel()
		r.Evidence = c.Inspect(inspecting, c.Name, r.Err)
	}
	return r
}

// runGuarded turns a panic of a case into a failure, so that the cluster is still cleaned up.
func runGuarded(ctx context.Context, c Case, report *Report) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return c.Run(ctx, report)
}
