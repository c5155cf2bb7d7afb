// Package simulation runs a scenario for a user who waits: it reports progress, warns of memory, and keeps a partial result.
package simulation

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// longSimulation is how long a simulation runs before it gives the verdict ahead of the answer.
const longSimulation = 5 * time.Second

// Progress follows the simulation of one scenario. It says how far that is, and keeps the result so far.
type Progress struct {
	s        *cli.Session
	scenario *scenario.Scenario
	began    time.Time
	// Stop ends the progress lines.
	Stop func()

	mu            sync.Mutex
	ended, runs   int64
	position      runPosition // a single run may take minutes, so the count of runs alone would stand still
	partial       *report.Result
	atMargin      bool
	saidVerdict   bool
	showVerdict   func(report.Result) bool // may be nil
	showedVerdict bool
	amend         func(report.Result) report.Result
}

// Follow starts the progress lines of a scenario. The caller must call stop.
func Follow(ctx context.Context, s *cli.Session, sc *scenario.Scenario) *Progress {
	p := &Progress{s: s, scenario: sc, began: s.Env.Now(), amend: func(r report.Result) report.Result { return r }}
	s.BeginProgress(p.began)
	running, end := context.WithCancel(ctx)
	var telling sync.WaitGroup
	telling.Go(func() {
		_ = s.Every(running, cli.FirstProgress, func() (bool, error) {
			p.tell()
			return false, nil
		})
	})
	p.Stop = func() {
		end()
		telling.Wait()
	}
	return p
}

// Run runs the policies of a scenario. If that takes long, it says how far it is.
func Run(ctx context.Context, s *cli.Session, sc *scenario.Scenario) (report.Result, error) {
	progress := Follow(ctx, s, sc)
	defer progress.Stop()
	return progress.Run(ctx, simulate.Options{})
}

func (p *Progress) Run(ctx context.Context, o simulate.Options) (report.Result, error) {
	spec := &p.scenario.Spec
	defer memory.Settle(spec, min(runtime.GOMAXPROCS(0), max(spec.Replications, 1)))()
	o.Version = p.s.Env.Version
	o.Now = p.s.Env.Now
	o.Reached = p.reached
	o.Progress = p.count
	o.Partial = func(partial report.Result) { p.Keep(p.amend(partial)) }
	result, err := simulate.Run(ctx, p.scenario, o)
	return p.amend(result), err
}

// Amend has a function add to each result, partial or complete, what the simulation cannot know. Call it before Run.
func (p *Progress) Amend(amend func(report.Result) report.Result) { p.amend = amend }

func (p *Progress) reached(run string, simulated time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.position = runPosition{run: run, simulated: simulated}
}

func (p *Progress) count(ended, runs int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = int64(ended)
	p.runs = int64(runs)
}

func (p *Progress) Keep(partial report.Result) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.partial == nil && partial.Verdict != nil && p.showVerdict != nil {
		p.showedVerdict = p.showVerdict(partial)
	}
	p.partial = &partial
}

// OnVerdict has a function called as soon as the verdict is known, before anything else is simulated. The function reports
// whether it has printed the verdict.
func (p *Progress) OnVerdict(show func(report.Result) bool) { p.showVerdict = show }

// SearchesMargin records that the result lacks only the margin.
func (p *Progress) SearchesMargin(result report.Result) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.partial = &result
	p.atMargin = true
}

// tell prints what is due. The verdict does not wait for the answer, so that a log has it even if the process is killed.
func (p *Progress) tell() {
	p.mu.Lock()
	defer p.mu.Unlock()
	name := p.scenario.Metadata.Name
	now := p.s.Env.Now()
	since := now.Sub(p.began).Round(time.Second)
	if !p.saidVerdict && since >= longSimulation && p.partial != nil && p.partial.Verdict != nil {
		p.saidVerdict = true
		if headline, _ := p.partial.Summary(); !p.showedVerdict {
			p.s.Notef("%s: %s", name, headline)
		}
		p.s.Notef("%s: the full answer can take minutes (%s events so far); press Ctrl-C for the results so far", name, report.Grouped(p.partial.Events))
	}
	switch {
	case since == 0 || !p.s.IsProgressDue(now):
	case p.atMargin:
		p.s.Notef("%s: running for %s, now searching for the margin", name, since)
	default:
		p.s.Notef("%s: %s%s", name, progressText(since, p.ended, p.runs), p.position.clause())
	}
}

// ShowPartial shows the result so far if the simulation was interrupted, and returns the command's error. Call stop first.
func (p *Progress) ShowPartial(ctx context.Context, cause error, show func(report.Result) error) error {
	if ctx.Err() == nil || p.partial == nil {
		return cause
	}
	result := WithLeftOut(*p.partial, report.Assumption{
		Code:    "Interrupted",
		Message: "The simulation was interrupted before " + p.missing() + ".",
		Action:  "Run the command again, and let it finish.",
	})
	result.Interrupted = true
	if err := show(result); err != nil {
		return err
	}
	return errors.New("interrupted; the answer has only the results so far")
}

// missing says what the result so far lacks.
func (p *Progress) missing() string {
	policies := 0
	for _, v := range p.scenario.Spec.Variants() {
		policies += len(v.Spec.Policies)
	}
	switch {
	case p.atMargin:
		return "the margin was found"
	case len(p.partial.Policies) < policies:
		return "Pace or another policy had run, so a better remedy may be missing"
	}
	return "all remedies and causes were tried"
}

// WithLeftOut adds something that a result leaves out, ahead of the other entries of that weight.
func WithLeftOut(r report.Result, a report.Assumption) report.Result {
	a.Weight = report.LeftOut
	r.Assumptions = slices.Insert(slices.Clip(r.Assumptions), len(r.Missing()), a)
	return r
}

// runPosition is how far a run is.
type runPosition struct {
	run       string
	simulated time.Duration
}

func (p runPosition) clause() string {
	if p.run == "" {
		return ""
	}
	return fmt.Sprintf("; run %q is at %s of simulated time", p.run, report.Span(new(p.simulated.Seconds())))
}

func progressText(since time.Duration, ended, runs int64) string {
	text := fmt.Sprintf("running for %s", since)
	if ended > 0 {
		text += fmt.Sprintf(", %d of %d runs done", ended, runs)
	}
	if ended > 0 && ended == runs {
		return text + ", now trying remedies"
	}
	if ended >= 10 { // the first few may all be runs of the fastest policy
		left := since * time.Duration(runs-ended) / time.Duration(ended)
		text += fmt.Sprintf(", about %s remaining", left.Round(time.Second))
	}
	return text
}
