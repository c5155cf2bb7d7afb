package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/status/holds"
	"github.com/pullpace/pace/plugin/status/overview"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
)

type doctorOptions struct {
	s           *cli.Session
	out         cli.Output
	dry         cli.DryRun
	target      cluster.Target
	fix         int
	limit       string
	statedLimit *doctor.Limit // limit, parsed; nil if not given
	replay      bool
	all         bool
}

func newDoctor(s *cli.Session) *cobra.Command {
	o := &doctorOptions{s: s}
	cmd := &cobra.Command{
		Use:   "doctor [TYPE/NAME | pod/NAME | node/NAME]",
		Short: "Diagnose failing, throttled and slow image pulls",
		Long: "Diagnose ErrImagePull, ImagePullBackOff and slow image pulls, for the whole cluster or for\n" +
			"one workload, pod or node. Pace does not have to be installed.\n\n" +
			"If a registry is throttling pulls (429, toomanyrequests), doctor reports which rate limit\n" +
			"was exceeded, for which account, and which workloads used the quota. It also detects DNS,\n" +
			"TLS, timeout, disk, tag, platform and credential errors.\n\n" +
			"doctor only reads from the API server. It never reads the contents of Secrets and never\n" +
			"contacts a registry. It skips the checks for which you lack permissions, and says so. It\n" +
			"lists fixes with the cheapest first and simulates their effect, but does not apply them.\n\n" +
			"Exit codes:\n" +
			"  0  No problems were found.\n" +
			"  1  An error occurred.\n" +
			"  2  The command line is invalid.\n" +
			"  3  There are findings, including warnings.",
		Example: s.Examples(
			"# Diagnose the whole cluster",
			"doctor",
			"# Diagnose one workload, or one node",
			"doctor deploy/billing -n billing",
			"doctor node/worker-7",
			"# Print the commands for the first suggested fix",
			"doctor --fix 1 --dry-run",
			"# Simulate the fixes with a known rate limit",
			"doctor --limit 100/1h -o json",
		),
		Args:    cli.ArgCount(0, 1),
		PreRunE: o.complete,
		RunE:    s.WithCluster(o.run),
	}
	o.dry.AddFlag(cmd)
	o.out.AddFlag(cmd, "table")
	cmd.Flags().BoolVarP(&o.all, "all-namespaces", "A", false, "check all namespaces, which is the default without an argument")
	cmd.Flags().IntVar(&o.fix, "fix", 0, "print the commands for fix `N` without applying them; requires --dry-run")
	cmd.Flags().StringVar(&o.limit, "limit", "", "rate limit to simulate and to declare, such as 100/1h or 20requests/1s; defaults to the declared, probed, measured or published limit")
	cmd.Flags().BoolVar(&o.replay, "replay", true, "simulate the effect of each fix")
	return cmd
}

func (o *doctorOptions) complete(cmd *cobra.Command, args []string) (err error) {
	switch {
	case cmd.Flags().Changed("fix") && o.fix < 1:
		return cli.Usagef("--fix must be the number of a fix, starting at 1; usage: %s", cmd.UseLine())
	case o.fix > 0 && !o.dry.On():
		return cli.Usagef("doctor does not apply fixes; use `--fix %d --dry-run` to print the commands, then review and run them", o.fix)
	case o.fix == 0 && o.dry.On():
		return cli.Usagef("--dry-run requires --fix N")
	}
	if o.limit != "" {
		pulls, window, _ := strings.Cut(o.limit, "/")
		pulls, countsRequests := strings.CutSuffix(pulls, "requests")
		n, pullsErr := strconv.ParseInt(pulls, 10, 64)
		d, windowErr := time.ParseDuration(window)
		if cmp.Or(pullsErr, windowErr) != nil || n < 1 || d < time.Second {
			return cli.Usagef("--limit %q is not a number of pulls per window, such as 100/1h, or of requests, such as 20requests/1s", o.limit)
		}
		if countsRequests && n < doctor.RequestsPerPull {
			return cli.Usagef("--limit %q leaves no room for one pull, which sends about %d requests; give the rate over a longer window, such as %drequests/%s",
				o.limit, doctor.RequestsPerPull, n*doctor.RequestsPerPull, d*doctor.RequestsPerPull)
		}
		o.statedLimit = &doctor.Limit{Pulls: n, Window: d, CountsRequests: countsRequests}
	}
	for _, arg := range args {
		o.target, err = cli.ParseTarget(arg, "doctor", append(cluster.RollingKinds(), cluster.ReplicaSet, cluster.Job, cluster.CronJob, cluster.Pod, cluster.Node)...)
		if err == nil && o.all && o.target.Kind != cluster.Node {
			return cli.Usagef("%s is in one namespace, so use -n instead of --all-namespaces", o.target)
		}
	}
	return err
}

func (o *doctorOptions) run(ctx context.Context, c *cluster.Cluster) error {
	replayCtx, cancel := context.WithTimeout(ctx, pricing.SimulateWithin)
	defer cancel()
	scope, err := o.scope(ctx, c)
	if err != nil {
		return err
	}
	objects := inventory.New(c)
	snapshot, err := inventory.Snapshot(ctx, o.s, objects, o.target.Kind)
	if err != nil {
		return err
	}
	snapshot.Down, err = overview.FindDown(ctx, cluster.DownSearch{
		Client: c.Client, Namespace: cmp.Or(scope.Namespace, snapshot.Only), Now: snapshot.Now,
		Pods: snapshot.Pods, HoldOf: holds.NewReasons(snapshot.Budgets).OfPod,
	})
	if err != nil && !apierrors.IsForbidden(err) { // the diagnosis names what the user may not read
		o.s.Notef("warning: cannot tell which services are down: %v", o.s.ExplainError(err))
	}
	diagnosis := doctor.Diagnose(snapshot, scope, o.statedLimit)
	if !o.out.ForPeople() { // pages get the flags when they are printed
		for i, fix := range diagnosis.Fixes {
			diagnosis.Fixes[i].Change = o.s.InSameCluster(fix.Change)
		}
		for i, u := range diagnosis.Unprotected {
			diagnosis.Unprotected[i].Command = o.s.InSameCluster(u.Command)
		}
	}
	switch {
	case o.fix > len(diagnosis.Fixes):
		return fmt.Errorf("there is no fix %d; doctor currently suggests %d. Run `%s doctor` to list them", o.fix, len(diagnosis.Fixes), o.s.Program())
	case o.fix > 0:
		return cli.Show(o.s, o.out, diagnosis.Fixes[o.fix-1], view.FixPage)
	case o.replay && len(diagnosis.Fixes) > 0 && slices.ContainsFunc(diagnosis.Findings, func(f view.Finding) bool { return f.Check == doctor.CheckThrottled }):
		if err := o.addReplay(ctx, replayCtx, snapshot, scope, &diagnosis); err != nil {
			return err
		}
	}
	if o.replay && o.target.Name == "" && snapshot.Only == "" {
		diagnosis.Upgrade = pricing.Upgrade{Count: len(snapshot.Nodes)}.Simulate(replayCtx, o.s, objects)
	}
	return cli.ExitIf(cli.ExitIf(cli.Show(o.s, o.out, diagnosis, view.DiagnosisPage), diagnosis.Verdict == doctor.Unknown, cli.ExitError), len(diagnosis.Findings) > 0, cli.ExitHold)
}

// scope returns what the user asked about. It fails if that does not exist.
func (o *doctorOptions) scope(ctx context.Context, c *cluster.Cluster) (doctor.Scope, error) {
	t := o.target
	if t.Name == "" {
		return doctor.Scope{}, nil
	}
	scope := doctor.Scope{Name: t.String(), Namespace: c.Namespace}
	switch t.Kind {
	case cluster.Node:
		scope.Node, scope.Namespace = t.Name, ""
	case cluster.Pod:
		scope.Pod = t.Name
	default:
		scope.Owner = workload.Owner{Kind: string(t.Kind), Namespace: c.Namespace, Name: t.Name}
	}
	if t.Kind == cluster.Rollout {
		_, err := cluster.ArgoOf(ctx, c.Client, c.Namespace, t.Name)
		return scope, err
	}
	return scope, cluster.Find(ctx, c.Client, c.Namespace, t, t.Kind.Metadata())
}

// addReplay simulates the refused pulls again, as they were and with each fix. It leaves out what the simulator has not
// done when replayCtx ends.
func (o *doctorOptions) addReplay(ctx, replayCtx context.Context, snapshot *doctor.Snapshot, scope doctor.Scope, diagnosis *view.Diagnosis) error {
	timedOut := fmt.Sprintf("the simulation timed out; use `%s simulate import` to run it separately", o.s.Program())
	replay, runs, ok := o.planReplay(replayCtx, snapshot, scope, *diagnosis)
	diagnosis.Replay = &replay
	if !ok {
		replay.Not = timedOut
		return context.Cause(ctx)
	}
	for _, run := range runs {
		result, err := simulate.Run(replayCtx, run.Scenario, simulate.Options{Version: o.s.Env.Version, Now: o.s.Env.Now})
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case replayCtx.Err() != nil && run.Fix > 0:
			replay.Assumed = append(replay.Assumed, fmt.Sprintf("fix %d and later fixes were not simulated, because the simulation timed out", run.Fix))
			return nil
		case replayCtx.Err() != nil:
			replay.Not = timedOut
			return nil
		case err != nil && run.Fix > 0:
			replay.Assumed = append(replay.Assumed, fmt.Sprintf("fix %d could not be simulated: %v", run.Fix, err))
			continue
		case err != nil:
			replay.Not = "the simulation failed: " + err.Error()
			return nil
		}
		policy := result.Policies[0]
		figures := &view.Replayed{Pulls: policy.UnitsCharged, Throttled: policy.Throttled, HalfReadySeconds: policy.HalfReadySeconds, AllReadySeconds: policy.MakespanSeconds, HorizonSeconds: result.HorizonSeconds}
		switch {
		case run.Fix > 0:
			diagnosis.Fixes[run.Fix-1].Replay = figures
		case figures.Throttled == 0:
			replay.Not = fmt.Sprintf("a rate limit of %d per %s would not have throttled %s, so the real limit is lower or other clients used the quota; specify the real limit with --limit", replay.Limit, time.Duration(replay.WindowSeconds*float64(time.Second)),
				prose.ByCount(replay.Pods, "this pod", fmt.Sprintf("these %d pods", replay.Pods)))
			return nil
		default:
			replay.AsItIs = figures
		}
	}
	return nil
}

// planReplay is [doctor.Replay], but gives up when ctx ends. With 30,000 pods, the scenarios take a second to build.
func (o *doctorOptions) planReplay(ctx context.Context, snapshot *doctor.Snapshot, scope doctor.Scope, diagnosis view.Diagnosis) (view.DiagnosisReplay, []doctor.Run, bool) {
	type plan struct {
		replay view.DiagnosisReplay
		runs   []doctor.Run
	}
	planned := make(chan plan, 1)
	if ctx.Err() == nil {
		go func() {
			replay, runs := doctor.Replay(snapshot, scope, diagnosis, o.statedLimit)
			planned <- plan{replay, runs}
		}()
	}
	select {
	case p := <-planned:
		return p.replay, p.runs, true
	case <-ctx.Done():
		return view.DiagnosisReplay{Assumed: []string{}}, nil, false
	}
}
