package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/plan/simulation"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

type simulateOptions struct {
	variation
	s       *cli.Session
	out     cli.Output
	html    string
	explain bool
	list    bool
	// findLimit asks for trials even in a large scenario.
	findLimit bool
}

func newSimulate(s *cli.Session) *cobra.Command {
	o := &simulateOptions{s: s}
	cmd := &cobra.Command{
		Use:   "simulate FILE...",
		Short: "Simulate a scenario that you describe in a file, with and without Pace",
		Long: "Simulate a scenario under each pacing policy that it lists, and compare the results. A scenario\n" +
			"describes a cluster, its registries with their rate limits, and a timeline of events.\n\n" +
			"FILE is a file, - for standard input, or the name of a built-in scenario (--list).\n" +
			"The simulator uses the controller's own decision code, and contacts no cluster or\n" +
			"registry. The same file, seed and version give the same result. To start from manifests or from\n" +
			"a cluster, use `plan`.\n\n" +
			"Exit codes: 0 all goals are met, 1 error, 2 invalid usage or file, 3 a goal is missed.",
		Example: s.Examples("simulate release", "simulate --list release > release.yaml", "simulate release.yaml --replications 20 --html report.html",
			"simulate release.yaml --policy pace -o json", "simulate --explain release.yaml"),
		Args: cobra.ArbitraryArgs,
		PreRunE: func(cmd *cobra.Command, args []string) error {
			runsNothing := o.list || o.explain
			switch {
			case o.list && o.explain, runsNothing && o.html != "":
				return cli.Usagef("--list, --explain and --html cannot be combined")
			case !runsNothing && len(args) == 0:
				return cli.Usagef("specify a scenario: a file, - or a name from `%s --list`; usage: %s", cmd.CommandPath(), cmd.UseLine())
			case o.html != "" && len(args) > 1:
				return cli.Usagef("--html requires exactly one scenario, but %d were given", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case o.list:
				return o.listBuiltIn(args)
			case o.explain:
				return o.showDefaults(args)
			}
			return o.run(cmd.Context(), args)
		},
	}
	o.variation.add(cmd)
	o.out.AddFlag(cmd, "table")
	cmd.Flags().StringVar(&o.html, "html", "", `also write a self-contained HTML report with charts to this file; with "-", print the report instead of the table`)
	cmd.Flags().BoolVar(&o.explain, "explain", false, "show the default values that the scenario uses and where each comes from, without simulating")
	cmd.Flags().BoolVar(&o.list, "list", false, "list the built-in scenarios; with a scenario's name, print its YAML")
	cmd.Flags().BoolVar(&o.findLimit, "find-limit", false, "find what limits the result even if the scenario is large; this reruns one policy up to about 20 times")
	cmd.AddCommand(newSweep(s), newSolve(s), newImport(s), newRecord(s), newReplay(s))
	return cmd
}

func (o *simulateOptions) run(ctx context.Context, files []string) error {
	all, err := readScenarios(o.s, files, o.variation)
	if err != nil {
		return err
	}
	missed := 0
	for i, sc := range all {
		simulation.NoteMemory(o.s, sc.Metadata.Name, simulation.MemoryFor(sc))
		showIt := func(result report.Result) error {
			o.s.Separator(o.out, i)
			return o.showResult(result, sc, files[i])
		}
		progress := simulation.Follow(ctx, o.s, sc)
		result, err := progress.Run(ctx, simulate.Options{Trials: o.trials(), Verdict: true})
		progress.Stop()
		if err != nil {
			return progress.ShowPartial(ctx, err, showIt)
		}
		if err := showIt(result); err != nil {
			return err
		}
		missed += result.Missed()
	}
	return cli.ExitIf(nil, missed > 0, cli.ExitHold)
}

// trials says whether to look for what limits the result. Only the sentences of the answer use that, and JSON has none.
func (o *simulateOptions) trials() simulate.Trials {
	switch {
	case o.html == "" && (o.out == "json" || o.out == "yaml" || o.out == "name"):
		return simulate.NoTrials
	case o.findLimit:
		return simulate.AllTrials
	}
	return simulate.CheapTrials
}

func (o *simulateOptions) showResult(result report.Result, sc *scenario.Scenario, file string) error {
	if err := simulation.WriteReport(o.s, o.html, result); err != nil || o.html == "-" {
		return err
	}
	return cli.Show(o.s, o.out, view.Simulation{Result: result, Next: o.nextCommand(result, sc, file)}, view.SimulationPage)
}

// nextCommand returns a command that the user may want next. If a goal is missed, it finds the smallest limit that meets
// it. Else it runs the trials that were left out, saves a built-in scenario for editing, or writes the report as a page.
func (o *simulateOptions) nextCommand(r report.Result, sc *scenario.Scenario, file string) string {
	if file == "-" {
		return "" // standard input cannot be read again
	}
	for _, g := range r.Goals {
		limiter := limiterOf(r, g.Policy)
		if g.Met || limiter == "" {
			continue
		}
		goal := g.Metric + " " + g.Op + " " + strconv.FormatFloat(g.Value, 'f', -1, 64)
		return o.s.Program() + shell.Command(" simulate solve %s --policy %s --path %s --goal %s", file, g.Policy, limitPath(sc, limiter), goal)
	}
	switch {
	case r.TooLargeForTrials:
		return o.s.Program() + shell.Command(" simulate %s --find-limit", file)
	case scenario.BuiltInYAML(file) != nil:
		return o.s.Program() + shell.Command(" simulate --list %s > %s", file, o.s.UnusedFile(file, ".yaml"))
	case o.html == "":
		return o.s.Program() + shell.Command(" simulate %s --html %s", file, o.s.UnusedFile("report", ".html"))
	}
	return ""
}

// limiterOf returns which limit of a registry slows the policy down. Empty: none does, or this is an option of the
// scenario, which `solve` leaves out.
func limiterOf(r report.Result, policy string) string {
	i := slices.IndexFunc(r.Policies, func(p report.Policy) bool { return p.Name == policy })
	if i < 0 || r.Policies[i].Option != "" || r.Policies[i].Bound.LimitedBy == "none" {
		return ""
	}
	return r.Policies[i].Bound.LimitedBy
}

// limitPath returns the path of the field that sets a limit.
func limitPath(sc *scenario.Scenario, limiter string) string {
	for _, r := range sc.Spec.Registries {
		for i, l := range r.Limiters {
			if limiter == fmt.Sprintf("registries[%s].limiters[%d]", r.Name, i) && l.Type == scenario.TokenBucket {
				return limiter + ".rate"
			}
		}
	}
	return limiter + ".limit"
}

func readScenarios(s *cli.Session, files []string, v variation) ([]*scenario.Scenario, error) {
	var all []*scenario.Scenario
	var wrong []error
	for _, file := range files {
		text, err := scenarioText(s, file)
		if err != nil {
			return nil, err
		}
		sc, err := v.apply(text)
		if err != nil && simulation.AreManifests(text) {
			flags := lists.Map(files, func(name string) string { return shell.Command("-f %s", name) })
			return nil, simulation.NotAScenario(s, file, "contains Kubernetes manifests", "", strings.Join(flags, " "))
		}
		if err != nil {
			wrong = append(wrong, inFile(file, err))
		}
		all = append(all, sc)
	}
	return all, errors.Join(wrong...)
}

// inFile puts the name of the file before each line of an error.
func inFile(file string, err error) error {
	return cli.Usagef("%s: %s", file, strings.ReplaceAll(err.Error(), "\n", "\n"+file+": "))
}

// scenarioText returns a built-in scenario by its name, or else reads a file.
func scenarioText(s *cli.Session, file string) ([]byte, error) {
	if text := scenario.BuiltInYAML(file); text != nil {
		return text, nil
	}
	text, err := scenarioFile(s, file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w (`%s simulate --list` lists the built-in scenarios)", err, s.Program())
	}
	if err != nil {
		return nil, cmp.Or(simulation.RejectDirectory(s, file), err)
	}
	return text, nil
}

// scenarioFile reads a file or standard input, and stops early if it is too large for a scenario.
func scenarioFile(s *cli.Session, file string) ([]byte, error) {
	text, err := s.ReadText(file, scenario.MaxFileBytes)
	if _, tooLarge := errors.AsType[input.TooLargeError](err); tooLarge {
		return nil, inFile(file, input.TooLargeError{Limit: scenario.MaxFileBytes})
	}
	return text, err
}

// showDefaults shows the defaults that the scenarios use. Without a scenario it shows all defaults that there are.
func (o *simulateOptions) showDefaults(files []string) error {
	all, err := readScenarios(o.s, files, variation{})
	if err != nil {
		return err
	}
	if len(all) == 0 {
		all = append(all, nil)
	}
	for i, sc := range all {
		o.s.Separator(o.out, i)
		if err := cli.Show(o.s, o.out, defaultsOf(sc), view.DefaultedTable); err != nil {
			return err
		}
	}
	return nil
}

func defaultsOf(sc *scenario.Scenario) view.Defaulted {
	d := view.Defaulted{Fields: []view.DefaultedField{}}
	d.Policy = lists.Map(v1alpha1.Defaults(), func(f v1alpha1.Default) view.DefaultedField {
		return view.DefaultedField{Field: f.Field, Value: f.Value}
	})
	if sc != nil {
		d.Scenario = sc.Metadata.Name
		for _, row := range scenario.Explain(sc) {
			if strings.HasPrefix(row.Path, "spec.") { // the others are defaults of the policy, which are in d already
				d.Fields = append(d.Fields, view.DefaultedField{Field: row.Path, Value: row.Value, Source: row.Source})
			}
		}
		return d
	}
	for _, f := range scenario.Defaults() {
		if f.If != "" {
			f.Source += "; if " + f.If
		}
		d.Fields = append(d.Fields, view.DefaultedField{Field: f.Field, Value: f.Value, Source: f.Source})
	}
	return d
}

// listBuiltIn lists the built-in scenarios, or prints the one that is named.
func (o *simulateOptions) listBuiltIn(names []string) error {
	if len(names) > 0 {
		text := scenario.BuiltInYAML(names[0])
		if text == nil || len(names) > 1 {
			return cli.Usagef("--list takes no file, only the name of a built-in scenario to print")
		}
		_, err := o.s.Env.Out.Write(text)
		return err
	}
	builtIn, err := scenario.BuiltIn()
	if err != nil {
		return err
	}
	model := view.Stories{Items: lists.Map(builtIn, func(s scenario.Story) view.Story { return view.Story{Name: s.Name, Story: s.Story} })}
	return cli.Show(o.s, o.out, model, view.StoriesTable)
}

// variation is what flags change in a scenario before it runs.
type variation struct {
	policies     []string
	replications int
	flags        pflag.FlagSet // each has the name of the field that it replaces
}

func (v *variation) add(cmd *cobra.Command) {
	cmd.Flags().StringSliceVar(&v.policies, "policy", nil, "run only these policies of the scenario")
	v.flags.Uint64("seed", 0, "override the scenario's random seed")
	v.flags.IntVar(&v.replications, "replications", 0, "number of simulation runs for each policy; overrides the scenario's value")
	cmd.Flags().AddFlagSet(&v.flags)
}

// apply reads a scenario and changes it. Edits of the flags come after the given ones.
func (v *variation) apply(text []byte, edits ...scenario.Edit) (*scenario.Scenario, error) {
	if v.flags.Changed("replications") && v.replications < 1 {
		return nil, fmt.Errorf("--replications is %d: want 1 or more", v.replications)
	}
	v.flags.VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			edits = append(edits, scenario.Edit{Path: f.Name, Value: f.Value.String()})
		}
	})
	sc, err := scenario.With(text, edits...)
	if err != nil {
		return nil, err
	}
	if len(v.policies) > 0 {
		names := policyNames(sc)
		for _, want := range v.policies {
			if !slices.Contains(names, want) {
				return nil, fmt.Errorf("there is no policy %q: the scenario has %s", want, strings.Join(names, ", "))
			}
		}
		v.keepPolicies(&sc.Spec)
		for i := range sc.Spec.Options {
			v.keepPolicies(&sc.Spec.Options[i].Spec)
		}
	}
	return sc, simulate.Check(sc)
}

// keepPolicies removes all policies but those of --policy, and their goals.
func (v *variation) keepPolicies(spec *scenario.Spec) {
	spec.Policies = slices.DeleteFunc(spec.Policies, func(p scenario.Policy) bool { return !slices.Contains(v.policies, p.Name) })
	spec.Goals = slices.DeleteFunc(spec.Goals, func(g scenario.Goal) bool { return !slices.Contains(v.policies, g.Policy) })
}

func policyNames(sc *scenario.Scenario) []string {
	return lists.Map(sc.Spec.Policies, func(p scenario.Policy) string { return p.Name })
}
