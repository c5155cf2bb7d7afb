//go:build linux

package fidelity

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/trace"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// The scale-up has 3 Deployments on 4 nodes, so 12 cold pulls, and 4 are allowed in any 10 s. More
// pods would say less. All nodes share this machine, and the simulation does not know what it costs
// to start many pods at once.
const (
	apps  = 3
	pulls = apps * stage.Nodes
	limit = 4
)

// noLimit is more than all cases together need.
const noLimit = 1 << 20

// patience is how long one scale-up may take. Without Pace a pod fails at most twice. The kubelet
// then waits 10 s and 20 s, and up to 5 s more each time.
const patience = 100 * time.Second

// Plans returns the suite.
func Plans() []stage.Plan {
	var usual stage.Setup
	return slices.Concat(
		stage.Setup{Calibrates: true}.InTurn("timed", "its simulation has no other pods",
			judgedCase("unpaced", stage.Options{NotPaced: true, NoBudget: true, Limit: limit}, "none").Measured(),
			judgedCase("paced", stage.Options{Limit: limit}, "pace").Measured(),
			stage.Case{Name: "replaced", Run: compareReplacement}.Measured(),
		),
		usual.Alone("it narrows the link of all nodes",
			stage.Case{Name: "narrow-link", Run: compareNarrowLink}.OnlyMeasured(),
		),
		usual.Alone("its simulation has no other pods",
			stage.NewCase("packing", stage.Options{Limit: packingLimit, Window: packingWindow}, comparePacking),
			stage.Case{Name: "imported", Run: simulateImported},
		),
	)
}

// errTimes marks wrong times. All counts were right then.
var errTimes = errors.New("not as long as predicted")

// judgedCase compares a scale-up with its simulation under a policy. It measures the machine before
// and after the scale-up, because other work may slow it down meanwhile, and a prediction holds
// only for the machine that was measured.
func judgedCase(name string, o stage.Options, policy string) stage.Case {
	free := o
	free.Limit = noLimit
	return stage.Case{
		Name: name,
		Run: func(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
			before, err := measureMachine(ctx, lab, lab.Case+"-before", free, policy)
			if err != nil {
				return err
			}
			s, err := lab.New(ctx, lab.Case, o)
			if err != nil {
				return err
			}
			run, err := scaleUp(ctx, s)
			if err != nil {
				return err
			}
			after, err := measureMachine(ctx, lab, lab.Case+"-after", free, policy)
			if err != nil {
				return err
			}
			run.Begin.Policy, run.Registry = policy, registryCounts(s)
			return judgeRun(ctx, r, s, run, growth(), before, after)
		},
	}
}

// judgeRun compares a run with its simulation. The machine was measured before the run and after it.
func judgeRun(ctx context.Context, r *suite.Report, s *stage.Stage, run trace.Run, p play, before, after *machine) error {
	s.Cleanup(s.ClearAway) // nodes that still remove pods would slow down what is timed next
	r.Note("before", before)
	r.Note("after", after)
	r.Note("429", s.Throttled(time.Time{}))
	run.Scenario = before.plus(after).scenario(s, run.Begin.Policy, p)
	prediction, table, err := s.Predicted(ctx, run)
	if err != nil {
		return err
	}
	fmt.Print(table)
	var exact, timed view.Prediction
	for _, row := range prediction.Rows {
		if isExact(row.Metric) {
			exact.Rows = append(exact.Rows, row)
		} else {
			timed.Rows = append(timed.Rows, row)
		}
	}
	r.Miss(judge(timed, before.checkSame(after)))
	return judge(exact, nil)
}

// isExact reports whether a metric has the same value on any machine.
func isExact(metric string) bool {
	return metric == "unitsCharged" || metric == "pulls" || metric == "unfinishedPods"
}

// measureMachine measures pods on a stage whose registry refuses nothing.
func measureMachine(ctx context.Context, lab *stage.Lab, name string, o stage.Options, policy string) (*machine, error) {
	s, err := lab.New(ctx, name, o)
	if err != nil {
		return nil, err
	}
	m := &machine{}
	asked := func(apps string) []registry.Entry {
		f := s.Own()
		f.Where = func(e registry.Entry) bool { return strings.HasPrefix(e.Repo, apps) }
		return s.Registry.Log().Entries(f)
	}
	if policy == "none" {
		run, err := scaleUp(ctx, s)
		if err != nil {
			return nil, err
		}
		if m.crowd, err = timesOf(run, asked("app-")); err != nil {
			return nil, err
		}
	}
	run, err := waves(ctx, s)
	if err != nil {
		return nil, err
	}
	for _, image := range run.Images {
		m.size = max(m.size, image.Bytes)
	}
	if m.wave, err = timesOf(run, asked("wave-")); err != nil {
		return nil, err
	}
	// Nodes that still remove pods would slow down what is timed next.
	return m, s.ClearAway(ctx)
}

// judge returns an error for each wrong prediction. Units and pulls must be exact. The number of
// 429s must lie within what the replications gave. The median time until ready may be off by 2 s or
// a tenth, whichever is more, and the 95th percentile by a quarter. If the machine changed
// meanwhile, wrong times prove nothing, and the error says so.
func judge(p view.Prediction, changed error) error {
	var wrongCounts, wrongTimes []error
	for _, row := range p.Rows {
		if row.Actual == nil || row.Predicted == nil {
			wrongCounts = append(wrongCounts, fmt.Errorf("%s: actual or predicted is not known", row.Metric))
			continue
		}
		difference := math.Abs(*row.Predicted - *row.Actual)
		tolerance := math.Inf(1)
		switch {
		case isExact(row.Metric):
			tolerance = 0
			difference = max(difference, math.Abs(*row.Max-*row.Actual), math.Abs(*row.Min-*row.Actual))
		case row.Metric == "throttled":
			if !row.Within {
				wrongCounts = append(wrongCounts, fmt.Errorf("throttled: %.0f is not what any replication came to, %.0f - %.0f", *row.Actual, *row.Min, *row.Max))
			}
		case row.Metric == "podReadySeconds.p50":
			tolerance = max(2, *row.Actual/10)
		case row.Metric == "podReadySeconds.p95":
			tolerance = *row.Actual / 4
		}
		if difference <= tolerance {
			continue
		}
		err := fmt.Errorf("%s: predicted %.2f, was %.2f, off by %.2f, want %.2f at most", row.Metric, *row.Predicted, *row.Actual, difference, tolerance)
		if tolerance > 0 {
			wrongTimes = append(wrongTimes, fmt.Errorf("%w: %w", errTimes, err))
		} else {
			wrongCounts = append(wrongCounts, err)
		}
	}
	if len(wrongCounts)+len(wrongTimes) > 0 && changed != nil {
		wrongTimes = append(wrongTimes, fmt.Errorf("not judged, run it again on a machine that does nothing else: %w", changed))
	}
	return errors.Join(append(wrongCounts, wrongTimes...)...)
}
