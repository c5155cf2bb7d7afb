package plugin

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/plan/bounds"
	"github.com/pullpace/pace/plugin/plan/importer"
	"github.com/pullpace/pace/plugin/plan/margin"
	"github.com/pullpace/pace/plugin/plan/simulation"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

type planOptions struct {
	*importer.Importer
	out  cli.Output
	html string
	save string
	// shown is the reading that the answer is about, once the input is read. readings is nil if the input has no other.
	shown    *bounds.Reading
	readings *report.Readings
	// headline is the first sentence of the answer, once that is printed.
	headline string
}

func newPlan(s *cli.Session) *cobra.Command {
	o := &planOptions{Importer: importer.New(s)}
	cmd := &cobra.Command{
		Use:   "plan [nodepool/NAME | -f PATH --nodes N] [--grow-to N] [--policy FILE]",
		Short: "Predict whether the pulls of a future event succeed, from manifests or a cluster",
		Long: "Simulate a scale-up, a node replacement or a rollout without Pace, and say whether the pulls succeed.\n" +
			"They do if no registry throttles or fails a pull, and no pod waits 10 minutes for downloads. The\n" +
			"answer has the margin, what to do first, the causes, the remedies and the assumptions.\n\n" +
			"With -f or -k, the workloads come from manifests, and no cluster is contacted. Otherwise the\n" +
			"command reads the cluster, and changes nothing. It pulls no image. With nodepool/NAME, it takes\n" +
			"that pool with its workloads, its boot time, and the quota at the last probe.\n\n" +
			"It also simulates Pace with the policy in force, and prints a patch if another setting is clearly\n" +
			"better. --policy tests a PacePolicy of your own.\n\n" +
			"It reads the files, directories, kustomizations and charts that you name, and the paths that their\n" +
			"objects of Flux and Argo CD name. It renders charts with your helm, runs no plugin or script, and\n" +
			"downloads nothing without --fetch. If a directory has charts or kustomizations below it that it\n" +
			"does not deploy, the answer is a command that names each part, for you to prune.\n\n" +
			"--grow-to, --grow-by, --replace-nodes, --roll-out and --outage say what happens, and can be\n" +
			"combined. --login and --mirror say what you already have. If no flag starts any pods, the\n" +
			"cluster doubles.\n\n" +
			"A large cluster can take minutes. If you interrupt the command, it prints the results so far.\n\n" +
			"Exit codes:\n" +
			"  0  the pulls succeed\n" +
			"  1  error, or interrupted\n" +
			"  2  invalid usage\n" +
			"  3  pods would wait, or pulls would fail\n" +
			"  5  cannot tell, because something is not counted, or a guess would decide",
		Example: s.Examples(
			"# Will the pulls succeed if 40 nodes grow to 200?",
			"plan -f manifests/ --nodes 40 --grow-to 200",
			"# Grow a pool of the current cluster, and test a policy for it",
			"plan nodepool/general --grow-to 200 --policy waves.yaml",
			"# Ask about one cluster of a GitOps repository, with its remote charts",
			"plan -f clusters/production --fetch --nodes 40 --grow-to 200",
			"# Replace all nodes of the current cluster, and write a report",
			"plan --replace-nodes --html report.html",
			"# Keep the scenario, to correct its assumptions and run it with simulate",
			"plan -k overlays/production --nodes 40 --grow-by 3 --save friday.yaml",
		),
		Args:    o.Args,
		PreRunE: o.complete,
		RunE:    func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context()) },
	}
	o.AddFlags(cmd)
	o.Manifests.AddRepositoryFlags(cmd)
	o.out.AddFlag(cmd, "table")
	cmd.Flags().StringVar(&o.html, "html", "", `also write a self-contained HTML report to this file; with "-", print the report instead of the answer`)
	cmd.Flags().StringVar(&o.save, "save", "", "also write the scenario to this file, which you can edit and simulate")
	return cmd
}

func (o *planOptions) complete(cmd *cobra.Command, args []string) error {
	switch {
	case o.save == "-":
		return cli.Usagef("--save requires a file; to print the scenario, use `%s simulate import`", o.Session.Program())
	case o.save != "" && filepath.Clean(o.save) == filepath.Clean(o.html):
		return cli.Usagef("--save and --html name the same file")
	}
	for _, file := range []string{o.save, o.html} {
		if o.hasManifests(file) {
			return cli.Usagef("%s contains Kubernetes manifests, and is not overwritten; name another file", file)
		}
	}
	if err := o.Importer.Complete(cmd, args); err != nil {
		return err
	}
	o.AssumeAnEvent()
	return nil
}

// hasManifests reports whether a file that is about to be written holds manifests, as after a slip between -f and --save.
func (o *planOptions) hasManifests(file string) bool {
	if !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(file)) {
		return false // reading a pipe or a device could block
	}
	text, err := o.Session.ReadInput(file)
	return err == nil && simulation.AreManifests(text)
}

func (o *planOptions) run(ctx context.Context) error {
	source, err := o.Read(ctx)
	if err != nil {
		return err
	}
	if source.Mistakes != nil {
		return errors.Join(source.Mistakes, errors.New("to go on without an object or a file, name it with --accept"))
	}
	if err := o.pickReading(ctx, source); err != nil {
		return err
	}
	drafted := o.shown.Draft
	o.NoteIdleSettlements(drafted)
	var saved []byte
	if o.save != "" { // also if it is invalid, because an edit may mend it
		saved = drafted.YAML()
		if err := o.Session.Save(o.save, saved); err != nil {
			return err
		}
	}
	sc, err := drafted.Decode()
	if err != nil {
		return err
	}
	if saved != nil {
		if err := importer.CheckFile(saved); err != nil {
			o.Session.Notef("warning: %v", err)
		}
	}
	// The answer says more about lost images than the assumption, which would also leave the other pulls without a verdict.
	sc.Spec.Assumptions = lists.Filter(sc.Spec.Assumptions, func(a scenario.Assumption) bool { return a.Code != importer.LostImagesCode })
	simulation.NoteMemory(o.Session, sc.Metadata.Name, simulation.MemoryFor(sc))
	progress := simulation.Follow(ctx, o.Session, sc)
	result, err := o.simulate(ctx, sc, progress)
	progress.Stop()
	if err != nil {
		return progress.ShowPartial(ctx, err, o.show)
	}
	if err := o.show(result); err != nil {
		return err
	}
	if result.Verdict.Result == report.CannotTell {
		return &cli.CodeError{Code: cli.ExitUnknown}
	}
	return cli.ExitIf(nil, result.Verdict.Result == report.DoNotHold, cli.ExitHold)
}

// pickReading compares the low and the high reading of the input, if it leaves anything open.
func (o *planOptions) pickReading(ctx context.Context, source *importer.Source) error {
	high, hasLow, err := bounds.High(source, o.Plan)
	o.shown = high
	if !hasLow {
		return err
	}
	if _, err := high.Draft.Decode(); err != nil {
		return nil // the caller saves the draft before it reports that
	}
	defer o.Session.ShowProgress(ctx, func() string { return "comparing the low and the high reading of the input" })()
	o.shown, o.readings, err = bounds.Compare(ctx, source, o.Plan)
	return err
}

func (o *planOptions) simulate(ctx context.Context, sc *scenario.Scenario, progress *simulation.Progress) (report.Result, error) {
	source, plan := o.shown.Source, o.shown.Plan
	trials := simulate.PlanTrials
	if o.html != "" {
		trials = simulate.CheapTrials // the report always says what limits the result
	}
	progress.OnVerdict(o.showVerdict)
	progress.Amend(o.amend)
	result, err := progress.Run(ctx, simulate.Options{Trials: trials, Seeds: simulate.PlanSeeds, Budgets: source.Budgets, PolicyName: source.PolicyName()})
	if err != nil {
		return result, err
	}
	if result.TooLargeForTrials && len(result.Remedies) == 0 {
		result = simulation.WithLeftOut(result, report.Assumption{
			Code:    "RemediesNotSimulated",
			Message: "Remedies such as a mirror or credentials are not simulated, because the event is very large.",
			Action:  "Write the scenario with --save, and run `simulate --find-limit`.",
		})
	}
	if result.FailsForLostImages() { // at any size
		return result, nil
	}
	if result.Readings.Disagree() || result.Coverage.Workloads == 0 { // the high reading has no margin, and nor has nothing
		return result, nil
	}
	if result.Verdict.Result == report.Hold && result.HasAccepted() { // what was left out may run on each node
		return result, nil
	}
	progress.SearchesMargin(result)
	verdict := *result.Verdict // the progress lines still read the original
	result.Verdict = &verdict
	if verdict.Result == report.CannotTell {
		return result, margin.AddMarginInDaemonSets(ctx, result.Verdict, source, plan)
	}
	return result, margin.NewSearch(source, plan).AddMarginInNodes(ctx, result.Verdict, sc)
}

// amend adds to a result what its scenario does not tell.
func (o *planOptions) amend(r report.Result) report.Result {
	r.Readings = o.readings
	r.Candidate, r.InForce = o.Candidate(o.shown.Source), o.shown.Source.PolicyInForce()
	r.Coverage = o.Coverage(o.shown.Draft)
	nodeOnly := o.shown.Source.NodeOnly
	return r.WithNodeOnlyImages(nodeOnly.LostImages, nodeOnly.PreloadedImages, o.Plan.ReplaceNodes)
}

// showVerdict prints the first sentence of the answer ahead of the rest. If standard output is one document, it goes to standard
// error. An answer that begins with the downtime has to wait for the run with Pace.
func (o *planOptions) showVerdict(r report.Result) (shown bool) {
	headline, _ := r.Summary()
	switch {
	case r.Verdict.Result == report.Hold && r.HasDowntime():
		return false
	case !o.out.ForPeople() || o.html == "-":
		o.Session.Notef("%s", headline)
	case cli.Show(o.Session, o.out, view.Plan{Result: r}, view.PlanHeadline) == nil: // an error recurs with the rest
		o.headline = headline
	}
	return true
}

func (o *planOptions) show(result report.Result) error {
	if err := simulation.WriteReport(o.Session, o.html, result); err != nil || o.html == "-" {
		return err
	}
	return cli.Show(o.Session, o.out, view.Plan{Plan: o.Answer(o.shown.Source, result), Result: result, Shown: o.headline}, view.PlanPage)
}
