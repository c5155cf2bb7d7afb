package plugin

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/simulate/search"
)

type sweepOptions struct {
	variation
	s       *session
	out     output
	paths   []string
	values  []string
	metrics []string
}

func newSweep(s *session) *cobra.Command {
	o := &sweepOptions{s: s}
	cmd := &cobra.Command{
		Use:   "sweep FILE --path PATH --values VALUES [--path PATH --values VALUES]...",
		Short: "Run a scenario repeatedly with different values for some of its fields",
		Long: "Run a scenario with every combination of the values that you give for some of its\n" +
			"fields. Give one --values for each --path, in the same order.\n" +
			"Values are a list such as 6h,12h, or a range with a scale\n" +
			"and a number of points, such as '50..5000 log 20' or '1/s..20/s lin 5'. All runs\n" +
			"use the same random numbers.\n\n" +
			"Exit codes: 0 done, 1 error, 2 invalid usage or file, 3 a goal is missed in some run.",
		Example: s.examples("simulate sweep release --path 'registries[hub].limiters[0].limit' --values '50..250 lin 3'",
			"simulate sweep release --path 'registries[hub].limiters[0].window' --values 1h,6h --path seed --values 1,2,3 --policy pace"),
		Args: argCount(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args[0]) },
	}
	o.variation.add(cmd)
	o.out.add(cmd, "table")
	cmd.Flags().StringArrayVar(&o.paths, "path", nil, "field to vary, such as registries[hub].limiters[0].limit; if the field is a list, such as mirrors, its length is varied; may be repeated")
	cmd.Flags().StringArrayVar(&o.values, "values", nil, "values for the corresponding --path; may be repeated")
	cmd.Flags().StringSliceVar(&o.metrics, "metric", []string{"throttledAttempts", "podReadySeconds.p95", "makespanSeconds"}, "metrics to show in the table")
	return cmd
}

func (o *sweepOptions) run(ctx context.Context, file string) error {
	if len(o.paths) == 0 || len(o.paths) != len(o.values) {
		return usagef("there are %d --path and %d --values flags; give one --values for each --path", len(o.paths), len(o.values))
	}
	var axes [][]string // for each --path its values
	for _, text := range o.values {
		values, err := search.Values(text)
		if err != nil {
			return usagef("%w", err)
		}
		axes = append(axes, values)
	}
	for _, name := range o.metrics {
		if _, err := report.MetricOf(name); err != nil {
			return usagef("%w", err)
		}
	}
	text, err := o.s.scenarioText(file)
	if err != nil {
		return err
	}
	grid, err := search.Grid(axes)
	if err != nil {
		return usagef("%w", err)
	}
	// Check all points before the first one runs, so that a mistake shows at once. They are read again to run them, because
	// 10,000 large scenarios do not fit into memory.
	var largest, results int64
	for _, values := range grid {
		sc, err := o.point(file, text, values)
		if err != nil {
			return err
		}
		largest = max(largest, memoryFor(sc))
		results += memory.Results(&sc.Spec)
	}
	o.s.noteMemory("the sweep", largest+results)
	model := view.Sweep{Paths: o.paths, Points: []view.SweepPoint{}, Metrics: o.metrics}
	for _, values := range grid {
		sc, err := o.point(file, text, values)
		if err != nil {
			return err
		}
		r, err := o.s.runScenario(ctx, sc)
		if err != nil {
			return err
		}
		for i := range r.Policies {
			r.Policies[i].Series = nil // a sweep draws no curves
		}
		model.Scenario = cmp.Or(model.Scenario, r.Scenario)
		model.Seed, model.Replications = r.Seed, r.Replications
		model.Points = append(model.Points, view.SweepPoint{Values: values, Policies: r.Policies, Goals: r.Goals, LogSHA256: r.LogSHA256})
	}
	return exitIf(show(o.s, o.out, model, view.SweepTable), model.Missed() > 0, ExitHold)
}

// point returns the scenario with one value for each --path.
func (o *sweepOptions) point(file string, text []byte, values []string) (*scenario.Scenario, error) {
	var edits []scenario.Edit
	for i, value := range values {
		edits = append(edits, scenario.Edit{Path: o.paths[i], Value: value})
	}
	sc, err := o.apply(text, edits...)
	if err != nil {
		return nil, inFile(file, fmt.Errorf("with %q: %w", values, err))
	}
	return sc, nil
}

type solveOptions struct {
	variation
	s      *session
	out    output
	path   string
	within string
	step   float64
	goal   string
}

func newSolve(s *session) *cobra.Command {
	o := &solveOptions{s: s}
	cmd := &cobra.Command{
		Use:   "solve FILE --path PATH --goal 'METRIC OP VALUE' [--policy NAME]",
		Short: "Find the smallest quota, rate, batch size or number of mirrors that meets a goal",
		Long: "Find the smallest value of a scenario field that meets a goal in every simulation run.\n" +
			"The command uses binary search, so it assumes that a larger value is never worse. It also tries\n" +
			"values around the answer, and warns if a larger value turns out to be worse. All runs use\n" +
			"the same random numbers.\n\n" +
			"Exit codes: 0 a value is found, 1 error, 2 invalid usage or file, 3 no value meets the goal.",
		Example: s.examples("simulate solve release --path 'registries[hub].limiters[0].limit' --goal 'makespanSeconds <= 20m' --policy none",
			"simulate solve release --path 'registries[hub].limiters[0].limit' --within 50..500 --goal 'throttledAttempts == 0' --policy none"),
		Args: argCount(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.path == "" || o.goal == "" {
				return usagef("--path and --goal are required; usage: %s", cmd.UseLine())
			}
			return o.run(cmd.Context(), args[0])
		},
	}
	o.variation.add(cmd)
	o.out.add(cmd, "table")
	cmd.Flags().StringVar(&o.path, "path", "", "scenario field to solve for; if the field is a list, such as mirrors, the command solves for its length (required)")
	cmd.Flags().StringVar(&o.goal, "goal", "", "goal to meet, such as 'makespanSeconds <= 20m' (required)")
	cmd.Flags().StringVar(&o.within, "within", "", "range to search, such as 1..5000 or 0.1/s..50/s; by default the search starts at 1 and ends at 1,000 times the scenario's value")
	cmd.Flags().Float64Var(&o.step, "step", 0, "granularity of the answer; by default 1, or 0.01 for rates")
	return cmd
}

func (o *solveOptions) run(ctx context.Context, file string) error {
	goal, err := search.Goal(o.goal)
	if err != nil {
		return usagef("%w", err)
	}
	text, err := o.s.scenarioText(file)
	if err != nil {
		return err
	}
	sc, err := o.apply(text)
	if err != nil {
		return inFile(file, err)
	}
	if names := policyNames(sc); len(names) != 1 {
		return usagef("specify one --policy to solve for; the scenario has %s", strings.Join(names, ", "))
	}
	current, err := scenario.At(text, o.path)
	if err != nil {
		return inFile(file, err)
	}
	var space search.Space
	if o.within != "" {
		space, err = search.NewSpace(o.within, o.step)
	} else {
		space, err = search.Around(current, o.step)
	}
	if err != nil {
		return usagef("%w", err)
	}
	goal.Policy = sc.Spec.Policies[0].Name
	model := view.Solution{Scenario: sc.Metadata.Name, Seed: sc.Spec.Seed, Replications: sc.Spec.Replications, Path: o.path, Now: current,
		Policy: goal.Policy, Goal: goal.Sentence(), Metric: goal.Metric}
	// Try each value with this goal alone, without the other goals and options of the scenario.
	model.Solution, err = search.Solve(ctx, space, func(ctx context.Context, value string) (search.Try, error) {
		sc, err := o.apply(text, scenario.Edit{Path: o.path, Value: value})
		if err != nil {
			return search.Try{}, usagef("with %s = %s: %w", o.path, value, err)
		}
		sc.Spec.Options = nil
		sc.Spec.Goals = []scenario.Goal{{Policy: goal.Policy, Metric: goal.Metric, Op: goal.Op, Value: scenario.Value{Number: goal.Value}}}
		o.s.noteMemory(o.path+" = "+value, memoryFor(sc))
		r, err := o.s.runScenario(ctx, sc)
		if err != nil {
			return search.Try{}, err
		}
		return search.Of(r)
	})
	if err != nil {
		return err
	}
	return exitIf(show(o.s, o.out, model, view.SolutionPage), model.Answer == "", ExitHold)
}
