package plugin

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

type upgradeOptions struct {
	s       *session
	out     output
	dry     dryRun
	name    string // of the pool
	label   string
	drain   cluster.DrainFlags
	again   bool
	cancel  bool
	timeout time.Duration
}

func newUpgrade(s *session) *cobra.Command {
	o := &upgradeOptions{s: s}
	cmd := &cobra.Command{
		Use:   "upgrade nodepool/NAME [--dry-run | --again | --cancel]",
		Short: "Replace all nodes of a pool, as fast as the limits allow",
		Long: "Lead through the replacement of all nodes of a pool that no Karpenter replaces. You add new\n" +
			"machines and take the old ones away, or your cloud does. The command does the rest, for as\n" +
			"many nodes at a time as the limits allow: it brings their images to new nodes, drains them\n" +
			"as `kubectl drain` does, and says which machines may go.\n\n" +
			"PodDisruptionBudgets are kept. A service without one loses one node at a time. Old nodes\n" +
			"take no new pods once new ones have room. It takes the rights of `kubectl drain`, and to\n" +
			"create PrePulls.\n\n" +
			"Ctrl-C stops it. The same command goes on, also from another computer. --cancel gives it\n" +
			"up: the old nodes take pods again.\n\n" +
			"Exit codes: 0 all old nodes are empty, 1 error, 2 usage, 3 with --dry-run: not all at once,\n" +
			"4 stopped, or not done within --timeout.",
		Example: s.examples("upgrade nodepool/general --dry-run", "upgrade nodepool/general", "upgrade nodepool/general --cancel"),
		Args:    argCount(1, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			target, err := cluster.ParseTarget(args[0])
			switch o.name = target.Name; {
			case err != nil || target.Kind != cluster.NodePool:
				return usagef("%q is no pool of nodes; usage: %s", args[0], cmd.UseLine())
			case o.again && o.cancel || o.dry.on() && (o.again || o.cancel):
				return usagef("--dry-run, --again and --cancel exclude each other; usage: %s", cmd.UseLine())
			case o.timeout <= 0:
				return usagef("--timeout must be more than 0, such as 12h")
			}
			return nil
		},
		RunE: s.withCluster(o.run),
	}
	o.out.add(cmd, "table")
	o.dry.add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&o.label, "pool-label", "", "the label whose value is the pool's name, as with cost nodepool/NAME")
	flags.BoolVar(&o.drain.DeleteEmptyDirData, "delete-emptydir-data", false, "move pods with emptyDir volumes too: their data is lost")
	flags.BoolVar(&o.drain.Force, "force", false, "delete pods too that nobody makes anew")
	flags.IntVar(&o.drain.GracePeriodSeconds, "grace-period", -1, "seconds that each pod has to end; negative: what the pod says")
	flags.BoolVar(&o.again, "again", false, "begin another upgrade after one that is done")
	flags.BoolVar(&o.cancel, "cancel", false, "give the upgrade up: nodes that are left take pods again")
	flags.DurationVar(&o.timeout, "timeout", 24*time.Hour, "how long to go on")
	return cmd
}

func (o *upgradeOptions) run(ctx context.Context, c *cluster.Cluster) error {
	if o.dry.on() {
		cost, err := o.s.priceNodes(ctx, c.Client, o.name, nodeFlags{label: o.label, upgrade: true})
		if err != nil {
			return err
		}
		return exitIf(show(o.s, o.out, cost, view.UpgradePlan), cost.Verdict == "hold", ExitHold)
	}
	pool, err := cluster.PoolOf(ctx, c.Client, o.name, o.label)
	switch {
	case err != nil:
		return err
	case pool.By == view.Karpenter:
		return fmt.Errorf("the nodes of this pool are replaced by Karpenter: `%s cost upgrade nodepool/%s` says how Pace slows it down; nothing was changed", o.s.env.program(), o.name)
	}
	controller, err := cluster.ControllerOf(ctx, c.Client)
	u := &poolUpgrade{upgradeOptions: o, cluster: c, pool: pool, draining: map[string]chan error{}, refused: map[string]error{}}
	if o.cancel {
		return cmp.Or(err, u.giveUp(ctx))
	}
	if err := cmp.Or(err, cluster.Working(controller, o.s.env.Now(), o.s.env.program())); err != nil {
		return err
	}
	return u.run(ctx)
}
