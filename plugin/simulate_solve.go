package plugin

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/plan/simulation"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/simulate/search"
)

type solveOptions struct {
	variation
	s       *cli.Session
	out     cli.Output
	path    string
	within  string
	step    float64
	goal    string
	largest bool
}

func (o *solveOptions) run(ctx context.Context, file string) error {
	goal, err := search.Goal(o.goal)
	if err != nil {
		return cli.Usagef("%w", err)
	}
	text, err := scenarioText(o.s, file)
	if err != nil {
		return err
	}
	sc, err := o.apply(text)
	if err != nil {
		return inFile(file, err)
	}
	if names := policyNames(sc); len(names) != 1 {
		return cli.Usagef("specify one --policy to solve for; the scenario has %s", strings.Join(names, ", "))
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
		return cli.Usagef("%w", err)
	}
	goal.Policy = sc.Spec.Policies[0].Name
	model := view.Solution{Scenario: sc.Metadata.Name, Seed: sc.Spec.Seed, Replications: sc.Spec.Replications, Path: o.path, Now: current,
		Policy: goal.Policy, Goal: goal.Sentence(), Metric: goal.Metric}
	solve := search.Solve
	if o.largest {
		solve = search.Largest
	}
	// Try each value with this goal alone, without the other goals and options of the scenario.
	model.Solution, err = solve(ctx, space, func(ctx context.Context, value string) (search.Try, error) {
		sc, err := o.apply(text, scenario.Edit{Path: o.path, Value: value})
		if err != nil {
			return search.Try{}, cli.Usagef("with %s = %s: %w", o.path, value, err)
		}
		sc.Spec.Options = nil
		sc.Spec.Goals = []scenario.Goal{{Policy: goal.Policy, Metric: goal.Metric, Op: goal.Op, Value: scenario.Value{Number: goal.Value}}}
		simulation.NoteMemory(o.s, o.path+" = "+value, simulation.MemoryFor(sc))
		r, err := simulation.Run(ctx, o.s, sc)
		if err != nil {
			return search.Try{}, err
		}
		return search.Of(r)
	})
	if err != nil {
		return err
	}
	return cli.ExitIf(cli.Show(o.s, o.out, model, view.SolutionPage), model.Answer == "", cli.ExitHold)
}

func newSolve(s *cli.Session) *cobra.Command {
	o := &solveOptions{s: s}
	cmd := &cobra.Command{
		Use:   "solve FILE --path PATH --goal 'METRIC OP VALUE' [--policy NAME]",
		Short: "Find the smallest quota or the largest scale-up that meets a goal",
		Long: "Find the smallest value of a scenario field that meets a goal in every simulation run. If small\n" +
			"values meet the goal and large ones miss it, as for the size of a scale-up, find the largest.\n" +
			"The command uses binary search. It also tries values around the answer, and warns if they\n" +
			"contradict it. All runs use the same random numbers.\n\n" +
			"Exit codes: 0 a value is found, 1 error, 2 invalid usage or file, 3 no value meets the goal.",
		Example: s.Examples("simulate solve release --path 'registries[hub].limiters[0].limit' --goal 'makespanSeconds <= 20m' --policy none",
			"simulate solve release --path 'registries[hub].limiters[0].limit' --within 50..500 --goal 'throttledAttempts == 0' --policy none",
			"simulate solve friday.yaml --path 'timeline[0].scale.replicas' --largest --goal 'throttled == 0' --policy pace"),
		Args: cli.ArgCount(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.path == "" || o.goal == "" {
				return cli.Usagef("--path and --goal are required; usage: %s", cmd.UseLine())
			}
			return o.run(cmd.Context(), args[0])
		},
	}
	o.variation.add(cmd)
	o.out.AddFlag(cmd, "table")
	cmd.Flags().StringVar(&o.path, "path", "", "scenario field to solve for; if the field is a list, such as mirrors, the command solves for its length (required)")
	cmd.Flags().StringVar(&o.goal, "goal", "", "goal to meet, such as 'makespanSeconds <= 20m' (required)")
	cmd.Flags().StringVar(&o.within, "within", "", "range to search, such as 1..5000 or 0.1/s..50/s; by default the search starts at 1 and ends at 1,000 times the scenario's value")
	cmd.Flags().BoolVar(&o.largest, "largest", false, "find the largest value, even if all values near the scenario's meet the goal")
	cmd.Flags().Float64Var(&o.step, "step", 0, "granularity of the answer; by default 1, or 0.01 for rates")
	return cmd
}
