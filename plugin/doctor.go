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
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/internal/objectlist"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
)

type doctorOptions struct {
	s           *session
	out         output
	dry         dryRun
	target      cluster.Target
	fix         int
	limit       string
	statedLimit *doctor.Limit // limit, parsed; nil if not given
	replay      bool
	all         bool
}

func newDoctor(s *session) *cobra.Command {
	o := &doctorOptions{s: s}
	cmd := &cobra.Command{
		Use:   "doctor [TYPE/NAME | pod/NAME | node/NAME]",
		Short: "Diagnose failing, throttled and slow image pulls",
		Long: "Diagnose ErrImagePull, ImagePullBackOff and slow image pulls, for the whole cluster or for\n" +
			"one workload, pod or node. Pace does not have to be installed.\n\n" +
			"If a registry is throttling pulls (429, toomanyrequests), doctor reports which rate limit\n" +
			"was exceeded, for which account, and which workloads used the quota. It also detects DNS,\n" +
			"TLS, timeout, disk, tag, platform and credential errors. For slow pulls, it reports the time,\n" +
			"the image, the nodes and what would shorten the pulls. If pods wait for a volume, a sandbox\n" +
			"or an init container instead of a pull, doctor says so. If the cluster has an autoscaler,\n" +
			"doctor lists the workloads that Pace would not guard in a scale-up. If a PacePolicy does\n" +
			"not pull first, doctor lists the workloads that the setting would protect.\n\n" +
			"doctor only reads from the API server. It never reads the contents of Secrets and never\n" +
			"contacts a registry. It skips the checks for which you lack permissions, and says so. It\n" +
			"lists fixes with the cheapest first and simulates their effect, but does not apply them.\n\n" +
			"Exit codes:\n" +
			"  0  No problems were found.\n" +
			"  1  An error occurred.\n" +
			"  2  The command line is invalid.\n" +
			"  3  There are findings, including warnings.",
		Example: s.examples(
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
		Args:    argCount(0, 1),
		PreRunE: o.complete,
		RunE:    s.withCluster(o.run),
	}
	o.dry.add(cmd)
	o.out.add(cmd, "table")
	cmd.Flags().BoolVarP(&o.all, "all-namespaces", "A", false, "check all namespaces, which is the default without an argument")
	cmd.Flags().IntVar(&o.fix, "fix", 0, "print the commands for fix `N` without applying them; requires --dry-run")
	cmd.Flags().StringVar(&o.limit, "limit", "", "rate limit to simulate, such as 100/1h; defaults to the limit that Pace read from the registry")
	cmd.Flags().BoolVar(&o.replay, "replay", true, "simulate the effect of each fix")
	return cmd
}

func (o *doctorOptions) complete(cmd *cobra.Command, args []string) (err error) {
	switch {
	case cmd.Flags().Changed("fix") && o.fix < 1:
		return usagef("--fix must be the number of a fix, starting at 1; usage: %s", cmd.UseLine())
	case o.fix > 0 && !o.dry.on():
		return usagef("doctor does not apply fixes; use `--fix %d --dry-run` to print the commands, then review and run them", o.fix)
	case o.fix == 0 && o.dry.on():
		return usagef("--dry-run requires --fix N")
	}
	if o.limit != "" {
		pulls, window, _ := strings.Cut(o.limit, "/")
		n, pullsErr := strconv.ParseInt(pulls, 10, 64)
		d, windowErr := time.ParseDuration(window)
		if cmp.Or(pullsErr, windowErr) != nil || n < 1 || d < time.Second {
			return usagef("--limit %q is not a number of pulls per window, such as 100/1h", o.limit)
		}
		o.statedLimit = &doctor.Limit{Pulls: n, Window: d}
	}
	for _, arg := range args {
		o.target, err = parseTarget(arg, "doctor", cluster.Deployment, cluster.StatefulSet, cluster.DaemonSet, cluster.ReplicaSet, cluster.Job, cluster.CronJob, cluster.Pod, cluster.Node)
		if err == nil && o.all && o.target.Kind != cluster.Node {
			return usagef("%s is in one namespace, so use -n instead of --all-namespaces", o.target)
		}
	}
	return err
}

func (o *doctorOptions) run(ctx context.Context, c *cluster.Cluster) error {
	replayCtx, cancel := context.WithTimeout(ctx, simulateWithin)
	defer cancel()
	scope, err := o.scope(ctx, c)
	if err != nil {
		return err
	}
	snapshot, err := o.s.snapshot(ctx, c, o.target.Kind)
	if err != nil {
		return err
	}
	diagnosis := doctor.Diagnose(snapshot, scope)
	if !o.out.forPeople() { // pages get the flags when they are printed
		for i, fix := range diagnosis.Fixes {
			diagnosis.Fixes[i].Change = o.s.inSameCluster(fix.Change)
		}
		for i, u := range diagnosis.Unprotected {
			diagnosis.Unprotected[i].Command = o.s.inSameCluster(u.Command)
		}
	}
	switch {
	case o.fix > len(diagnosis.Fixes):
		return fmt.Errorf("there is no fix %d; doctor currently suggests %d. Run `%s doctor` to list them", o.fix, len(diagnosis.Fixes), o.s.env.program())
	case o.fix > 0:
		return show(o.s, o.out, diagnosis.Fixes[o.fix-1], view.FixPage)
	case o.replay && len(diagnosis.Fixes) > 0 && slices.ContainsFunc(diagnosis.Findings, func(f view.Finding) bool { return f.Check == doctor.CheckThrottled }):
		if err := o.addReplay(ctx, replayCtx, snapshot, scope, &diagnosis); err != nil {
			return err
		}
	}
	if o.replay && o.target.Name == "" && snapshot.Only == "" {
		read := capture.Cluster{Nodes: snapshot.Nodes, Pods: snapshot.Pods, Deployments: snapshot.Deployments, Budgets: snapshot.Budgets, Policies: snapshot.Policies, Kubelets: snapshot.Kubelets, Now: snapshot.Now}
		diagnosis.Upgrade = o.s.simulateUpgrade(replayCtx, read, func(*corev1.Node) bool { return true }, len(snapshot.Nodes))
	}
	return exitIf(exitIf(show(o.s, o.out, diagnosis, view.DiagnosisPage), diagnosis.Verdict == doctor.Unknown, ExitError), len(diagnosis.Findings) > 0, ExitHold)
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
		scope.Owner = kube.Owner{Kind: string(t.Kind), Namespace: c.Namespace, Name: t.Name}
	}
	return scope, cluster.Find(ctx, c.Client, c.Namespace, t, t.Kind.Metadata())
}

// addReplay simulates the refused pulls again, as they were and with each fix. It leaves out what the simulator has not
// done when replayCtx ends.
func (o *doctorOptions) addReplay(ctx, replayCtx context.Context, snapshot *doctor.Snapshot, scope doctor.Scope, diagnosis *view.Diagnosis) error {
	timedOut := fmt.Sprintf("the simulation timed out; use `%s simulate import` to run it separately", o.s.env.program())
	replay, runs, ok := o.planReplay(replayCtx, snapshot, scope, *diagnosis)
	diagnosis.Replay = &replay
	if !ok {
		replay.Not = timedOut
		return context.Cause(ctx)
	}
	for _, run := range runs {
		result, err := simulate.Run(replayCtx, run.Scenario, simulate.Options{Version: o.s.env.Version, Now: o.s.env.Now})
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
			replay.Not = fmt.Sprintf("a rate limit of %d per %s would not have throttled these %d pods, so the real limit is lower or other clients used the quota; specify the real limit with --limit", replay.Limit, time.Duration(replay.WindowSeconds*float64(time.Second)), replay.Pods)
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

// maxEvents is how many events of each kind a diagnosis reads. The answer says so if there are more.
const maxEvents = 20_000

// snapshotReader reads the parts of a Snapshot. It notes parts that the user may not read, and goes on. After any other
// error it reads nothing more.
type snapshotReader struct {
	*doctor.Snapshot
	s   *session
	c   client.Reader
	err error
}

func (s *session) newSnapshot(c client.Reader) *snapshotReader {
	return &snapshotReader{s: s, c: c, Snapshot: &doctor.Snapshot{
		Now: s.env.Now(), Kubelets: map[string]capture.Kubelet{}, Unread: map[doctor.Part]string{}, Cut: map[doctor.Part]string{},
	}}
}

// readPulls reads what pulls now, and what events tell of pulls. If the user may not list all pods, that is of one
// namespace.
func (r *snapshotReader) readPulls(ctx context.Context, namespace string) {
	r.Pods = readPart[corev1.Pod](ctx, r, doctor.Pods, &corev1.PodList{}, 0)
	if r.Unread[doctor.Pods] != "" {
		r.Only = namespace
		delete(r.Unread, doctor.Pods)
		r.Cut[doctor.Pods] = "only namespace " + namespace + ", because you lack permission to list pods in other namespaces"
		r.Pods = readPart[corev1.Pod](ctx, r, doctor.Pods, &corev1.PodList{}, 0)
	}
	r.Events = readPart[corev1.Event](ctx, r, doctor.Events, &corev1.EventList{}, maxEvents, client.MatchingFields{"type": corev1.EventTypeWarning})
	if r.Unread[doctor.Events] == "" {
		r.Events = append(r.Events, readPart[corev1.Event](ctx, r, doctor.Pulled, &corev1.EventList{}, maxEvents, client.MatchingFields{"reason": "Pulled"})...)
	}
}

// snapshot reads what a diagnosis needs.
func (s *session) snapshot(ctx context.Context, c *cluster.Cluster, target cluster.Kind) (*doctor.Snapshot, error) {
	r := s.newSnapshot(c.Client)
	r.Context = c.Context
	if v, err := c.Version(); err == nil {
		r.Version = v.GitVersion
	}
	r.readPulls(ctx, c.Namespace)
	r.Nodes = readPart[corev1.Node](ctx, r, doctor.Nodes, &corev1.NodeList{}, 0)
	if r.Unread[doctor.Events] == "" {
		r.Events = append(r.Events, readPart[corev1.Event](ctx, r, doctor.Events, &corev1.EventList{}, maxEvents, client.MatchingFields{"reason": "NodeHasDiskPressure"})...)
		r.Events = append(r.Events, readPart[corev1.Event](ctx, r, doctor.Pulling, &corev1.EventList{}, maxEvents, client.MatchingFields{"reason": "Pulling"})...)
	}
	r.Deployments = readPart[appsv1.Deployment](ctx, r, doctor.Deployments, &appsv1.DeploymentList{}, 0)
	r.ReplicaSets = readPart[metav1.PartialObjectMetadata](ctx, r, doctor.ReplicaSets, cluster.Metadata(appsv1.SchemeGroupVersion, "ReplicaSetList"), 0)
	r.readWorkloads(ctx, target)
	r.readServices(ctx)
	// Only names of pull secrets are read, never their content.
	for _, kind := range []corev1.SecretType{corev1.SecretTypeDockerConfigJson, corev1.SecretTypeDockercfg} {
		for _, s := range readPart[metav1.PartialObjectMetadata](ctx, r, doctor.Secrets, cluster.Metadata(corev1.SchemeGroupVersion, "SecretList"), 0, client.MatchingFields{"type": string(kind)}) {
			r.Secrets = append(r.Secrets, doctor.Secret{Namespace: s.Namespace, Name: s.Name})
		}
	}
	if r.Unread[doctor.Secrets] == "" {
		r.ServiceAccounts = readPart[corev1.ServiceAccount](ctx, r, doctor.ServiceAccounts, &corev1.ServiceAccountList{}, 0)
	}
	r.readBudgets(ctx)
	r.readPullFirst(ctx)
	if r.err != nil {
		return nil, r.err
	}
	var err error
	if r.NodePools, err = cluster.KarpenterPools(ctx, r.c); apierrors.IsForbidden(err) {
		r.Unread[doctor.NodePools] = r.s.explainError(err).Error()
	} else if err != nil {
		return nil, err
	}
	r.readScaleUps(ctx)
	r.readKubelets(ctx, c)
	r.readSpegel(ctx, c)
	return r.Snapshot, nil
}

// readPart lists objects for one part of the snapshot, maxItems at most; 0 is no limit.
func readPart[T any, P interface {
	*T
	client.Object
}](ctx context.Context, r *snapshotReader, part doctor.Part, empty client.ObjectList, maxItems int, opts ...client.ListOption) []T {
	if r.err != nil {
		return nil
	}
	if r.Only != "" && part != doctor.Nodes { // nodes have no namespace
		opts = append(opts, client.InNamespace(r.Only))
	}
	listCtx, stop := context.WithCancel(ctx)
	defer stop()
	var found []P
	err := cluster.Each(listCtx, r.c, empty, func(obj P) {
		if len(found) == maxItems && maxItems > 0 {
			r.Cut[part] = fmt.Sprintf("only the first %d", maxItems)
			stop()
			return
		}
		obj.SetManagedFields(nil)
		found = append(found, obj)
	}, opts...)
	switch {
	case apierrors.IsForbidden(err):
		r.Unread[part] = r.s.explainError(err).Error()
	case err != nil && (listCtx.Err() == nil || ctx.Err() != nil): // not the end that stop causes
		r.err = fmt.Errorf("listing %s: %w", part, err)
	}
	return objectlist.Of(found)
}

// readBudgets reads the controller's state, the PullBudgets and the PacePolicies.
func (r *snapshotReader) readBudgets(ctx context.Context) {
	if r.err != nil {
		return
	}
	var err error
	if r.Controller, err = cluster.ControllerOf(ctx, r.c); err == nil {
		r.Budgets, err = cluster.Budgets(ctx, r.c)
	}
	if err == nil {
		r.Policies, err = cluster.Policies(ctx, r.c)
	}
	switch {
	case meta.IsNoMatchError(err):
		r.Unread[doctor.Budgets] = doctor.NotInstalled
	case err != nil:
		r.Unread[doctor.Budgets] = r.s.explainError(err).Error()
	}
}

// readKubelets asks some kubelets for their configuration, first those that refused pulls by a limit of their own.
func (r *snapshotReader) readKubelets(ctx context.Context, c *cluster.Cluster) {
	if c.Kubelet == nil || len(r.Nodes) == 0 {
		r.Unread[doctor.Kubelets] = "no node is known"
		return
	}
	samples := append(doctor.OwnLimits(r.Snapshot), capture.Samples(capture.Cluster{Nodes: r.Nodes, Budgets: r.Budgets, Policies: r.Policies})...)
	var err error
	if r.Kubelets, err = capture.AskSomeKubelets(ctx, c, samples); err != nil {
		r.Unread[doctor.Kubelets] = "reading their configuration requires the get permission on nodes/proxy: " + r.s.explainError(err).Error()
	}
	if len(r.Kubelets) > 0 {
		delete(r.Unread, doctor.Kubelets)
		r.Cut[doctor.Kubelets] = fmt.Sprintf("%d of %d nodes were sampled, one from each pool", len(r.Kubelets), len(r.Nodes))
	}
}
