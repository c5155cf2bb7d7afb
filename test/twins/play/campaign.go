//go:build linux

package play

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"time"

	"k8s.io/client-go/util/workqueue"

	"github.com/pullpace/pace/test/twins/history"
)

// A Setup is what a history cannot change in its cluster.
type Setup struct {
	// Kubernetes is a version such as 1.34, or empty for the cluster's own.
	Kubernetes    string
	WithoutPacing bool
}

// A Trial is a history to be played.
type Trial struct {
	Name    string
	History history.History
	Setup   Setup
	Mode    Mode
}

// A Report is how a trial has ended. With an error, the history could not be played to its end.
type Report struct {
	Result Result
	Trace  string
	Err    error
}

// A Player plays trials on some kind of cluster.
type Player interface {
	// Play must be safe for concurrent use.
	Play(context.Context, Trial) Report
	// Commands returns the commands that play a trial again.
	Commands(Trial) []string
}

// A Campaign plays many histories, and shrinks those that fail.
type Campaign struct {
	Seed                uint64
	Histories, Parallel int
	Shrink, Trace       bool
	// These skip some of the drawn histories.
	OnlyWebhooks, OnlyReal, OnlyShared bool
	Mode                               Mode
	// Replays is how often a history is played again, if that is cheap. A history that is worse than its twin is then put down to chance
	// unless most replays are worse too. A broken invariant always counts, except for a stall that also occurs without Pace.
	Replays int
	Out     io.Writer
}

// stallReplaysFactor makes 16 replays of 4. They miss a race that stalls a third of all runs once in 650 times.
const stallReplaysFactor = 4

// longestReal is the longest history that is drawn for a real cluster.
const longestReal = 5 * time.Minute

// AddFlags adds the flags that both clusters have. The campaign's fields are their defaults.
func (c *Campaign) AddFlags(flags *flag.FlagSet) {
	flags.Uint64Var(&c.Seed, "seed", uint64(time.Now().Unix()), "seed of the first history; the others have the following seeds")
	flags.IntVar(&c.Histories, "histories", c.Histories, "how many histories to draw, unless the arguments name some")
	flags.IntVar(&c.Parallel, "parallel", c.Parallel, "how many histories to play at once")
	flags.BoolVar(&c.Shrink, "shrink", true, "shrink the histories that fail")
	flags.BoolVar(&c.Trace, "trace", false, "print the trace of every history, and not only of those that fail")
	flags.BoolVar(&c.Mode.Noise, "noise", false, "opt in neither namespace, to measure how much twins differ by chance")
	flags.BoolVar(&c.Mode.Benchmark, "benchmark", false, "count the missed pod-seconds from the last step on, and allow Pace only 5 more")
	flags.BoolVar(&c.OnlyWebhooks, "webhooks", false, "skip the seeds whose history has no webhook of another team")
	flags.BoolVar(&c.OnlyShared, "shared", false, "skip the seeds whose history disturbs nodes or Pace, which a real cluster plays one at a time")
}

// Trials returns the given histories, or else draws some. setupOf gets the seed of a drawn history.
func (c *Campaign) Trials(texts []string, given Setup, setupOf func(seed uint64) Setup) (trials []Trial, err error) {
	if c.Histories < 1 || c.Parallel < 1 {
		return nil, errors.New("-histories and -parallel must be at least 1")
	}
	for i, text := range texts {
		h, err := history.Parse(text)
		if err != nil {
			return nil, fmt.Errorf("history %q: %w", text, err)
		}
		trials = append(trials, Trial{Name: fmt.Sprint("history-", i+1), History: h, Setup: given, Mode: c.Mode})
	}
	for seed := c.Seed; len(texts) == 0 && len(trials) < c.Histories; seed++ {
		switch h := history.Draw(seed); {
		case c.OnlyWebhooks && !h.HasWebhook():
		case c.OnlyReal && (h.IsOnlyVirtual() || h.Lasts() > longestReal):
		case c.OnlyShared && h.DisturbsCluster():
		default:
			trials = append(trials, Trial{Name: fmt.Sprint("seed-", seed), History: h, Setup: setupOf(seed), Mode: c.Mode})
		}
	}
	return trials, nil
}

// A Tally counts trials by their verdicts.
type Tally map[Verdict]int

// Run plays each trial, and then shrinks those that failed.
func (c *Campaign) Run(ctx context.Context, player Player, trials []Trial) (Tally, error) {
	began := time.Now()
	verdicts := make([]Verdict, len(trials))
	failures := make([]Report, len(trials))
	workqueue.ParallelizeUntil(ctx, c.Parallel, len(trials), func(i int) {
		report := player.Play(ctx, trials[i])
		verdicts[i] = report.Verdict()
		switch {
		case verdicts[i] == Worse && !c.isWorseAgain(ctx, player, trials[i]):
			verdicts[i] = WorseOnce
		case report.onlyStalls() && c.stallsWithoutPace(ctx, player, trials[i]):
			verdicts[i] = Stalled
		}
		if verdicts[i].isFailure() {
			failures[i] = report
		}
		if ctx.Err() == nil {
			c.print(trials[i], verdicts[i], report)
		}
	})
	took := time.Since(began)
	workqueue.ParallelizeUntil(ctx, c.Parallel, len(trials), func(i int) {
		if verdicts[i].isFailure() {
			c.explain(ctx, player, trials[i], verdicts[i], failures[i])
		}
	})
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	tally := Tally{}
	for _, v := range verdicts {
		tally[v]++
	}
	fmt.Fprintf(c.Out, "twins histories=%d failures=%d broken=%d worse=%d worse_once=%d errors=%d stalled_without_pace_too=%d seconds=%.0f\n",
		len(trials), tally[Broken]+tally[Worse]+tally[WorseOnce], tally[Broken], tally[Worse], tally[WorseOnce], tally[Unplayed], tally[Stalled], took.Seconds())
	return tally, nil
}

// isWorseAgain reports whether more than half of the replays fail, and stops as soon as that is clear.
func (c *Campaign) isWorseAgain(ctx context.Context, player Player, t Trial) bool {
	if c.Replays == 0 {
		return true
	}
	failed, passed := 0, 0
	for 2*failed <= c.Replays && 2*passed < c.Replays {
		if player.Play(ctx, t).Verdict().isFailure() {
			failed++
		} else {
			passed++
		}
	}
	return 2*failed > c.Replays
}

// stallsWithoutPace reports whether a race in Kubernetes itself can keep a history from ending.
func (c *Campaign) stallsWithoutPace(ctx context.Context, player Player, t Trial) bool {
	t.Mode.Noise = true
	for range stallReplaysFactor * c.Replays {
		if r := player.Play(ctx, t); r.Err == nil && !r.Result.Paced.Ended {
			return true
		}
	}
	return false
}

func (c *Campaign) print(t Trial, v Verdict, r Report) {
	line := fmt.Sprintf("%-8s %s  pace: %s  twin: %s  %s\n", v, t.Name, r.Result.Paced, r.Result.Twin, t.History)
	if r.Err != nil {
		line = fmt.Sprintf("%-8s %s  %s\n  %v\n", v, t.Name, t.History, r.Err)
	}
	if c.Trace {
		line += r.Trace
	}
	fmt.Fprint(c.Out, line)
}

// explain prints how a history has failed, the trace of its smallest form, and the commands that replay that.
func (c *Campaign) explain(ctx context.Context, player Player, failed Trial, v Verdict, report Report) {
	smallest := failed
	fault := report.Result.Faults()[0]
	if c.Shrink && v != WorseOnce {
		smallest.Name += "-shrunk"
		smallest.History = history.Shrink(failed.History, func(h history.History) bool {
			attempt := smallest
			attempt.History = h
			r := player.Play(ctx, attempt)
			fails := r.Err == nil && r.Result.Has(fault)
			if fails {
				report = r
			}
			return fails
		})
	}
	text := fmt.Sprintf("\nIn %s, Pace %s.\n  pace: %s  twin: %s\n%sTo replay it, run:\n", failed.Name, report.Result.Failure(),
		report.Result.Paced, report.Result.Twin, report.Trace)
	for _, command := range player.Commands(smallest) {
		text += "  " + command + "\n"
	}
	fmt.Fprint(c.Out, text)
}

// Arguments returns the flags that both clusters need to play a trial again, and its history.
func (t Trial) Arguments() string {
	arguments := "-shrink=false"
	if t.Setup.WithoutPacing {
		arguments += " -without-pacing"
	}
	if t.Mode.Noise {
		arguments += " -noise"
	}
	if t.Mode.Benchmark {
		arguments += " -benchmark"
	}
	return fmt.Sprintf("%s '%s'", arguments, t.History)
}
