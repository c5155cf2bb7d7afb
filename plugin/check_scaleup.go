package plugin

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/view"
)

func newCheckScaleUp(s *cli.Session) *cobra.Command {
	nodes := pricing.NodeFlags{Guard: true}
	var out cli.Output
	var pool string
	cmd := &cobra.Command{
		Use:   "scaleup NODEPOOL --nodes N",
		Short: "Check whether new nodes of a pool can pull their images now",
		Long: "Check whether the quota covers the pulls of new nodes by the time that they have booted. If not, the\n" +
			"output says how many nodes can start now, when the rest can, and which registry account is the\n" +
			"bottleneck. While Pace withholds nodes of the pool from gated pods, no further node can start.\n\n" +
			"A pool is a Karpenter NodePool, or the nodes that share a pool label. The output is one JSON object\n" +
			"with the verdict fields of `check rollout`, and with `pool`, `nodes` (how many you asked for), `now`\n" +
			"(how many can start now) and `binds` (the bottleneck).\n\n" +
			"If Pace would not guard some workloads on the new nodes, the field `guard` lists them, with the\n" +
			"reason and what to change. This is advice, and does not change the exit code.\n\n" +
			"Exit codes: 0 all nodes can start now (allow), 1 error, 2 invalid usage, 3 some nodes would wait (hold).",
		Example: s.Examples("check scaleup general --nodes 40", "check scaleup workers --nodes 10 --pool-label example.com/pool"),
		Args:    cli.ArgCount(1, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			if pool = args[0]; strings.Contains(pool, "/") {
				t, err := cluster.ParseTarget(pool)
				if err != nil || t.Kind != cluster.NodePool {
					return cli.Usagef("%q is not a node pool; usage: %s", pool, cmd.UseLine())
				}
				pool = t.Name
			}
			return nodes.Validate(cmd)
		},
		RunE: s.WithCluster(func(ctx context.Context, c *cluster.Cluster) error {
			cost, err := pricing.Nodes(ctx, s, c, pool, nodes)
			if err != nil {
				return err
			}
			model := view.NodesCheck{
				Reason: cost.Reason, Need: cost.Total(), Free: cost.Least(), Expected: cost.Finish,
				Pool: cost.NodePool, Nodes: cost.Nodes, Now: cost.Now, Binds: cost.Binds, Unknown: cost.Unknown, ScaleUp: cost.ScaleUp, Guard: cost.Guard,
			}
			model.Decision, model.RetryAfterSeconds = gateAnswer(s, cost.Verdict, cost.Finish)
			return cli.ExitIf(cli.Show(s, out, model, view.NodesCheckPage), model.Decision == "hold", cli.ExitHold)
		}),
	}
	out.AddFlag(cmd, "json")
	nodes.AddFlags(cmd.Flags())
	return cmd
}
