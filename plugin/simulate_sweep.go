package plugin

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/plan/simulation"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/simulate/search"
)

type sweepOptions struct {
	variation
	s       *cli.Session
	out     cli.Output
	paths   []string
	values  []string
	metrics []string
}

func newSweep(s *cli.Session) *cobra.Command {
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
		Example: s.Examples("simulate sweep release --path 'registries[hub].limiters[0].limit' --values '50..250 lin 3'",
			"simulate sweep release --path 'registries[hub].limiters[0].window' --values 1h,6h --path seed --values 1,2,3 --policy pace"),
		Args: cli.ArgCount(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args[0]) },
	}
	o.variation.add(cmd)
	o.out.AddFlag(cmd, "table")
	cmd.Flags().StringArrayVar(&o.paths, "path", nil, "field to vary, such as registries[hub].limiters[0].limit; if the field is a list, such as mirrors, its length is varied; may be repeated")
	cmd.Flags().StringArrayVar(&o.values, "values", nil, "values for the corresponding --path; may be repeated")
	cmd.Flags().StringSliceVar(&o.metrics, "metric", []string{"throttledAttempts", "podReadySeconds.p95", "makespanSeconds"}, "metrics to show in the table")
	return cmd
}

func (o *sweepOptions) run(ctx context.Context, file string) error {
	if len(o.paths) == 0 || len(o.paths) != len(o.values) {
		return cli.Usagef("there are %d --path and %d --values flags; give one --values for each --path", len(o.paths), len(o.values))
	}
	var axes [][]string // for each --path its values
	for _, text := range o.values {
		values, err := search.Values(text)
		if err != nil {
			return cli.Usagef("%w", err)
		}
		axes = append(axes, values)
	}
	for _, name := range o.metrics {
		if _, err := report.MetricOf(name); err != nil {
			return cli.Usagef("%w", err)
		}
	}
	text, err := scenarioText(o.s, file)
	if err != nil {
		return err
	}
	grid, err := search.Grid(axes)
	if err != nil {
		return cli.Usagef("%w", err)
	}
	// Check all points before the first one runs, so that a mistake shows at once. They are read again to run them, because
	// 10,000 large scenarios do not fit into memory.
	var largest, results int64
	for _, values := range grid {
		sc, err := o.point(file, text, values)
		if err != nil {
			return err
		}
		largest = max(largest, simulation.MemoryFor(sc))
		results += memory.Results(&sc.Spec)
	}
	simulation.NoteMemory(o.s, "the sweep", largest+results)
	model := view.Sweep{Paths: o.paths, Points: []view.SweepPoint{}, Metrics: o.metrics}
	for _, values := range grid {
		sc, err := o.point(file, text, values)
		if err != nil {
			return err
		}
		r, err := simulation.Run(ctx, o.s, sc)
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
	return cli.ExitIf(cli.Show(o.s, o.out, model, view.SweepTable), model.Missed() > 0, cli.ExitHold)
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
