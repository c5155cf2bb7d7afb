package plugin

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

type upgradeOptions struct {
	s       *cli.Session
	out     cli.Output
	dry     cli.DryRun
	name    string // of the pool
	label   string
	drain   cluster.DrainFlags
	again   bool
	cancel  bool
	timeout time.Duration
}

func newDrain(s *cli.Session) *cobra.Command {
	o := &upgradeOptions{s: s}
	cmd := &cobra.Command{
		Use:   "drain [nodepool/]NAME [--dry-run | --again | --cancel]",
		Short: "Drain the old nodes of a node pool within the rate limits",
		Long: "Drain all old nodes of a node pool during a node upgrade, as fast as the registries' rate\n" +
			"limits allow. You or your cloud provider add the new nodes and delete the old machines. For\n" +
			"each old node, the command pre-pulls the node's images onto new nodes, drains it as `kubectl drain`\n" +
			"does, and reports when its machine can be deleted. Do not use this command for Karpenter NodePools,\n" +
			"because Karpenter replaces those nodes itself.\n\n" +
			"PodDisruptionBudgets are respected. A workload that has no PodDisruptionBudget is drained\n" +
			"from one node at a time. All old nodes are cordoned as soon as the pods of one old node can move.\n" +
			"You need the permissions for `kubectl drain`, and permission to create PrePulls.\n\n" +
			"Before it starts, the command warns of images on the old nodes that new nodes cannot pull.\n\n" +
			"Ctrl-C interrupts the drain. To continue, run the same command again from any machine.\n\n" +
			"Exit codes:\n" +
			"  0  All old nodes are empty.\n" +
			"  1  An error occurred.\n" +
			"  2  The command line is invalid.\n" +
			"  3  With --dry-run, the remaining quota is not enough to drain all nodes now.\n" +
			"  4  The drain was interrupted, or did not finish within --timeout.",
		Example: s.Examples(
			"# Show when the quota allows each node to be drained",
			"drain nodepool/general --dry-run",
			"# Start or continue the drain",
			"drain nodepool/general",
			"# Cancel the drain and uncordon the old nodes",
			"drain nodepool/general --cancel",
		),
		Args: cli.ArgCount(1, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			target, err := cluster.ParseTarget(cli.AsPool(args[0]))
			switch o.name = target.Name; {
			case err != nil || target.Kind != cluster.NodePool:
				return cli.Usagef("%q is not a node pool; usage: %s", args[0], cmd.UseLine())
			case o.again && o.cancel || o.dry.On() && (o.again || o.cancel):
				return cli.Usagef("--dry-run, --again and --cancel are mutually exclusive; usage: %s", cmd.UseLine())
			case o.timeout <= 0:
				return cli.Usagef("--timeout must be more than 0, such as 12h")
			}
			return nil
		},
		RunE: s.WithCluster(o.run),
	}
	o.out.AddFlag(cmd, "table")
	o.dry.AddFlag(cmd)
	flags := cmd.Flags()
	flags.StringVar(&o.label, "pool-label", "", "node label whose value is the pool's name; defaults to the labels of Karpenter, EKS, GKE, AKS, Cluster API and kOps")
	flags.BoolVar(&o.drain.DeleteEmptyDirData, "delete-emptydir-data", false, "also evict pods with emptyDir volumes, whose data is lost")
	flags.BoolVar(&o.drain.Force, "force", false, "also delete pods that no controller will recreate")
	flags.IntVar(&o.drain.GracePeriodSeconds, "grace-period", -1, "seconds that each pod has to terminate; if negative, the pod's own grace period applies")
	flags.BoolVar(&o.again, "again", false, "start a new drain after the previous one has finished")
	flags.BoolVar(&o.cancel, "cancel", false, "cancel the drain and uncordon the remaining old nodes")
	flags.DurationVar(&o.timeout, "timeout", 24*time.Hour, "how long to wait for the drain to finish")
	return cmd
}

func (o *upgradeOptions) run(ctx context.Context, c *cluster.Cluster) error {
	if o.dry.On() {
		cost, err := pricing.Nodes(ctx, o.s, c, o.name, pricing.NodeFlags{Label: o.label, Upgrade: true, Steps: true})
		if err != nil {
			return err
		}
		return cli.ExitIf(cli.Show(o.s, o.out, cost, view.UpgradePlan), cost.Verdict == "hold", cli.ExitHold)
	}
	pool, err := cluster.PoolOf(ctx, c.Client, o.name, o.label)
	switch {
	case err != nil:
		return err
	case pool.By == view.Karpenter:
		return fmt.Errorf("the nodes of this pool are replaced by Karpenter; `%s %s` shows how Pace paces that; nothing was changed",
			o.s.Program(), shell.Command("cost upgrade nodepool/%s", o.name))
	}
	controller, err := cluster.ControllerOf(ctx, c.Client)
	u := &poolUpgrade{upgradeOptions: o, cluster: c, pool: pool, draining: map[string]chan error{}, refused: map[string]error{}}
	u.prePullsUnserved = !installation.ServesPrePulls(ctx, c.Client)
	if o.cancel {
		return cmp.Or(err, u.giveUp(ctx))
	}
	if err := cmp.Or(err, cluster.Working(controller, o.s.Env.Now(), o.s.Program())); err != nil {
		return err
	}
	return u.run(ctx)
}
