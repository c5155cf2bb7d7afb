package plugin

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/status/overview"
	"github.com/pullpace/pace/plugin/view"
)

type statusOptions struct {
	out    cli.Output
	target cluster.Target // zero: the whole cluster
	watch  bool
	shadow bool
	since  time.Duration
}

func newStatus(s *cli.Session) *cobra.Command {
	o := &statusOptions{}
	cmd := &cobra.Command{
		Use:   "status [TYPE/NAME | --shadow [--since 24h]]",
		Short: "Show which pods are held and whether Pace is healthy",
		Long: "Show the services that are down because of an image pull, whether Pace holds their pods or not.\n" +
			"Then show what Pace holds, why, until when, and what to do. The remaining quota and Pace's own\n" +
			"health follow. The output fits one screen, and -o wide lists everything.\n\n" +
			"With a Deployment, Argo Rollout, StatefulSet, DaemonSet or node pool, show its nodes and pods as a\n" +
			"tree. With --watch, the tree is redrawn until all pods are ready. The command then exits with\n" +
			"code 0, or with code 1 if the rollout has failed.\n\n" +
			"With --shadow, show which pods and deletions Pace would have held in Enforce mode, and how many\n" +
			"throttled pulls (429) Enforce mode would have prevented.",
		Example: s.Examples(
			"# Show the current state",
			"status",
			"# Refresh the output until you press Ctrl-C",
			"status -w",
			"# Watch a rollout, or a node pool in a scale-up, node by node",
			"status deploy/api -n shop -w",
			"status nodepool/general -w",
			"# Review a day in Shadow mode before you switch to Enforce mode",
			"status --shadow --since 24h",
		),
		Args:    cli.ArgCount(0, 1),
		PreRunE: o.parse,
		RunE: s.WithCluster(func(ctx context.Context, c *cluster.Cluster) error {
			if o.target.Name != "" {
				return showTree(ctx, s, c, o)
			}
			return s.RepeatIf(ctx, o.watch, func() error { return showStatus(ctx, s, c, o) })
		}),
	}
	o.out.AddFlag(cmd, "table")
	flags := cmd.Flags()
	flags.BoolVarP(&o.watch, "watch", "w", false, "refresh the output until interrupted; with TYPE/NAME, until all its pods are ready")
	flags.BoolP("all-namespaces", "A", false, "show all namespaces, which is the default")
	flags.String("pool-label", "", "node label whose value is the pool's name; defaults to the labels of Karpenter, EKS, GKE, AKS, Cluster API and kOps")
	flags.BoolVar(&o.shadow, "shadow", false, "show what Pace would have held while in Shadow mode")
	flags.DurationVar(&o.since, "since", overview.ShadowDay, "with --shadow, the period to report; a value above 24h reports everything since counting began")
	return cmd
}

func (o *statusOptions) parse(cmd *cobra.Command, args []string) (err error) {
	if len(args) > 0 {
		o.target, err = cli.ParseTarget(args[0], "status", append(cluster.RollingKinds(), cluster.NodePool)...)
	}
	isPool := o.target.Kind == cluster.NodePool
	switch given := cmd.Flags().Changed; {
	case err != nil:
		return err
	case !o.shadow && given("since"):
		return cli.Usagef("--since requires --shadow")
	case o.since <= 0:
		return cli.Usagef("--since must be a duration above zero, not %s", o.since)
	case o.shadow && len(args) > 0:
		return cli.Usagef("--shadow reports on the whole cluster, so it cannot be combined with %s", o.target)
	case given("pool-label") && !isPool:
		return cli.Usagef("--pool-label requires nodepool/NAME")
	case given("all-namespaces") && len(args) > 0 && !isPool:
		return cli.Usagef("%s is in one namespace; name it with -n instead of --all-namespaces", o.target)
	}
	return nil
}

func showStatus(ctx context.Context, s *cli.Session, c *cluster.Cluster, o *statusOptions) error {
	if o.shadow {
		model, err := overview.ReadShadow(ctx, s, c.Client, c.Namespace, o.since)
		if err != nil {
			return err
		}
		return cli.Show(s, o.out, model, view.ShadowPage)
	}
	model, err := overview.ReadStatus(ctx, s, c.Client, c.Namespace)
	if err != nil {
		return err
	}
	s.WarnOfSkew(model.Controller)
	return cli.Show(s, o.out, model, view.StatusPage)
}
