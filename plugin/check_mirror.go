package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

type checkMirrorOptions struct {
	s           *cli.Session
	out         cli.Output
	dry         cli.DryRun
	pool, label string
	perPool     int
	cache       bool
	images      []string
	registry    string
}

func newCheckMirror(s *cli.Session) *cobra.Command {
	o := &checkMirrorOptions{s: s}
	cmd := &cobra.Command{
		Use:   "mirror [NODEPOOL]",
		Short: "Test whether nodes pull through the registry mirror",
		Long: "Test whether the nodes of each pool pull through a mirror, and name those that bypass it.\n\n" +
			"The test uses quota, and first says how much. It creates one pod at a time, which pulls an\n" +
			"image without running it, and deletes the pod even if you interrupt the test.\n\n" +
			"Spegel and the embedded mirror of k3s and RKE2 need one image, and work without Pace. Other\n" +
			"mirrors need two images, and Pace's controller, which probes the quota after each pull.\n\n" +
			"Exit codes: 0 all tested nodes use the mirror, 1 error, 2 invalid usage, 3 some nodes bypass\n" +
			"the mirror, 4 interrupted, 5 the test cannot tell.",
		Example: s.Examples("check mirror --dry-run", "check mirror general --nodes 50", "check mirror --image quay.io/acme/tiny:1 --image quay.io/acme/tiny:2"),
		Args:    cli.ArgCount(0, 1),
		PreRunE: o.complete,
		RunE:    s.WithCluster(o.run),
	}
	o.dry.AddFlag(cmd)
	o.out.AddFlag(cmd, "table")
	flags := cmd.Flags()
	flags.IntVar(&o.perPool, "nodes", 10, "how many nodes of each pool to test, the newest first")
	flags.StringArrayVar(&o.images, "image", nil, "small public image that the nodes do not have; may be repeated; defaults to old busybox tags from Docker Hub")
	flags.BoolVar(&o.cache, "cache", false, "measure the quota even if Spegel runs, for a registry that only a pull-through cache mirrors")
	flags.StringVar(&o.label, "pool-label", "", "node label whose value is the pool's name; defaults to the labels of Karpenter, EKS, GKE, AKS, Cluster API and kOps")
	return cmd
}

func (o *checkMirrorOptions) complete(_ *cobra.Command, args []string) error {
	if o.perPool < 1 {
		return cli.Usagef("--nodes must be at least 1")
	}
	for i, ref := range o.images {
		image, host, ok := inspect.NormalImage(ref)
		o.registry = cmp.Or(o.registry, host)
		switch {
		case !ok:
			return cli.Usagef("--image %q is not a valid image reference", ref)
		case host != o.registry || slices.Contains(o.images[:i], string(image)):
			return cli.Usagef("--image must name different images of one registry")
		}
		o.images[i] = string(image)
	}
	o.registry = cmp.Or(o.registry, core.DockerHub)
	for _, arg := range args {
		t, err := cluster.ParseTarget(cli.AsPool(arg))
		if err != nil || t.Kind != cluster.NodePool {
			return cli.Usagef("%q is not a node pool", arg)
		}
		o.pool = t.Name
	}
	return nil
}

func (o *checkMirrorOptions) run(ctx context.Context, c *cluster.Cluster) error {
	snapshot, err := o.read(ctx, c)
	if err != nil {
		return err
	}
	o.noteMissingLabel(snapshot.Nodes)
	trial, err := o.plan(snapshot)
	if err != nil {
		return err
	}
	if err = o.feasible(trial, snapshot); err == nil {
		err = o.execute(ctx, c, trial)
	}
	unknown, undecided := errors.AsType[mirror.UnknownError](err)
	switch {
	case ctx.Err() != nil && errors.Is(err, ctx.Err()):
		o.s.Notef("interrupted; no test pod is left")
		return &cli.CodeError{Code: cli.ExitPaused}
	case err != nil && !undecided:
		return err
	case err == nil && o.dry.On():
		return cli.Show(o.s, o.out, trial.Report(snapshot.Nodes, "this was a dry run, so nothing was created"), view.MirrorCheckPage)
	}
	report := trial.Report(snapshot.Nodes, unknown)
	err = cli.ExitIf(cli.Show(o.s, o.out, report, view.MirrorCheckPage), report.Verdict == view.MirrorBypassed, cli.ExitHold)
	return cli.ExitIf(err, report.Verdict == view.MirrorUnknown, cli.ExitUnknown)
}

// read returns the pods, the PullBudgets, and the nodes that the user asked about.
func (o *checkMirrorOptions) read(ctx context.Context, c *cluster.Cluster) (*doctor.Snapshot, error) {
	objects := inventory.New(c)
	r := inventory.NewReader(o.s, objects)
	r.Nodes = inventory.Part(ctx, r, doctor.Nodes, &objects.Nodes)
	r.Pods = inventory.Part(ctx, r, doctor.Pods, &objects.Pods)
	r.ReadBudgets(ctx)
	if denied := cmp.Or(r.Unread[doctor.Nodes], r.Unread[doctor.Pods]); denied != "" {
		return nil, errors.New(denied)
	}
	if r.Err != nil || o.pool == "" {
		return r.Snapshot, r.Err
	}
	pool, err := cluster.PoolOf(ctx, c.Client, o.pool, o.label)
	r.Nodes = pool.Nodes
	return r.Snapshot, err
}

// noteMissingLabel warns that --pool-label does not divide the nodes as the user expects, so that whole pools may go untested.
func (o *checkMirrorOptions) noteMissingLabel(nodes []corev1.Node) {
	unlabeled := len(lists.Filter(nodes, func(n corev1.Node) bool { return n.Labels[o.label] == "" }))
	const instead = "grouped by the default pool labels, or else count as one pool"
	switch {
	case o.label == "" || unlabeled == 0:
	case unlabeled == len(nodes):
		o.s.Notef("No node has the label %q of --pool-label, so the nodes are %s. List their labels with `kubectl get nodes --show-labels`.", o.label, instead)
	default:
		o.s.Notef("The label %q of --pool-label is missing on %d of %d nodes. Those are %s.", o.label, unlabeled, len(nodes), instead)
	}
}

func (o *checkMirrorOptions) plan(s *doctor.Snapshot) (*mirror.Trial, error) {
	t := &mirror.Trial{Mirror: mirror.FindAgents(s.Nodes, s.Pods).For(o.registry, s.Budgets), Images: o.images, Nodes: mirror.Sample(s.Nodes, o.label, o.perPool)}
	if o.cache || t.Mirror.Kind == "" {
		t.Mirror.Kind = mirror.Cache
	}
	t.Holders = mirror.FindHolders(s.Nodes, s.Pods)
	if len(t.Images) == 0 {
		t.Images = mirror.DefaultImages(t.Holders)
		t.Spare = t.Images[2:]
	}
	switch {
	case t.Mirror.FindsByDigest():
		t.Images = t.Images[:1]
	case len(t.Images) < 2:
		return nil, cli.Usagef("give --image twice, because the node that puts the first image into a cache is tested with the second")
	default:
		t.Images = t.Images[:2]
	}
	return t, nil
}

// feasible keeps the test from spending quota without a result, or quota that workloads need.
func (o *checkMirrorOptions) feasible(t *mirror.Trial, s *doctor.Snapshot) error {
	if len(t.Nodes) < 2 {
		return mirror.UnknownError("the test needs at least two Ready Linux nodes, because the first only fills the mirror")
	}
	if t.Mirror.FindsByDigest() {
		return nil
	}
	if why := s.Unread[doctor.Budgets]; why != "" && why != doctor.NotInstalled {
		return errors.New(why)
	}
	remaining, _, err := mirror.Quota(s.Budgets, o.registry)
	if err != nil {
		return err
	}
	if _, pulls := t.Cost(); int64(2*pulls) > remaining {
		return mirror.UnknownError(fmt.Sprintf("the test may use %d pulls, which is over half of the %d that remain. Lower --nodes, name one pool, or wait for more quota", pulls, remaining))
	}
	return cluster.Working(s.Controller, s.Now, o.s.Program())
}

// execute states what the test creates and costs, and then runs it unless this is a dry run.
func (o *checkMirrorOptions) execute(ctx context.Context, c *cluster.Cluster, t *mirror.Trial) error {
	pods, pulls := t.Cost()
	o.s.Notef("The test of %s creates up to %d pods in namespace %s, one at a time, and deletes them.", prose.Plural(len(t.Nodes), "node"), pods, c.Namespace)
	o.s.Notef("It uses up to %d pulls from %s, and leaves %s on the nodes.", pulls, o.registry, strings.Join(t.Images, " and "))
	if len(t.Spare) > 0 {
		o.s.Notef("If an earlier test has used these tags, it takes others.")
	}
	if !t.Mirror.FindsByDigest() {
		o.s.Notef("After each pull, it waits up to 5 minutes for the controller's next probe.")
	}
	live := mirror.Live{Client: c.Client, Namespace: c.Namespace, Registry: o.registry, Now: o.s.Env.Now, Every: o.s.Every, Notef: o.s.Notef}
	switch o.dry {
	case "client":
		return nil
	case "server":
		return o.dry.Client(c.Client).Create(ctx, live.Pod(t.Nodes[0].Name, t.Images[0], corev1.PullIfNotPresent))
	}
	return t.Run(ctx, live)
}
