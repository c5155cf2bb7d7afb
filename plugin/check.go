package plugin

import (
	"context"
	"math"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

func newCheck(s *session) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "check",
		Short:   "Check whether a rollout or a scale-up fits into the rate limits, or nodes use a mirror",
		Example: s.examples("check rollout deploy/api -n shop", "check scaleup general --nodes 40", "check mirror --dry-run"),
		Args:    argCount(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return usagef("specify what to check; usage: %s rollout TYPE/NAME, %[1]s scaleup NODEPOOL --nodes N, or %[1]s mirror", cmd.CommandPath())
		},
	}
	cmd.AddCommand(newCheckRollout(s), newCheckScaleUp(s), newCheckMirror(s))
	return cmd
}

func newCheckRollout(s *session) *cobra.Command {
	var args workloadArgs
	var out output
	cmd := &cobra.Command{
		Use:   "rollout TYPE/NAME [--image CONTAINER=IMAGE]",
		Short: "Check whether all pods of a Deployment or Argo Rollout can start now",
		Long: "Check whether the image pulls of a Deployment or Argo Rollout fit into the remaining quota of\n" +
			"each registry. The output is one JSON object, with the same fields that the controller's\n" +
			"HTTP endpoint for rollout checks (the gate endpoint) returns.\n\n" +
			"Exit codes: 0 all pods can start now (allow), 1 an error occurred or an image is not in its\n" +
			"registry (abort), 2 invalid usage, 3 some pods would wait (hold), 4 the rollout is paused.",
		Example: s.examples("check rollout deploy/api -n shop", "check rollout deploy/api --image api=docker.io/acme/api:2.4.1"),
		Args:    argCount(1, 1),
		PreRunE: func(_ *cobra.Command, words []string) error {
			if err := args.parse(words); err != nil {
				return err
			}
			return args.target.Paced()
		},
		RunE: s.withCluster(func(ctx context.Context, c *cluster.Cluster) error {
			d, err := readWorkload(ctx, c, args.target)
			if err != nil {
				return err
			}
			if err := args.setImages(d); err != nil {
				return err
			}
			model, code := view.Check{Namespace: d.Namespace, Workload: args.target.String()}, ExitHold
			if why := cluster.PausedBy(d); why != "" {
				model.Decision, model.Reason, model.Message = "hold", string(core.Paused), why
				return exitIf(show(s, out, model, view.CheckPage), true, ExitPaused)
			}
			cost, err := s.price(ctx, c, d)
			if err != nil {
				return err
			}
			model.Need, model.Free, model.Reason, model.Expected = cost.Total(), cost.Least(), cost.Reason, cost.Finish
			model.Decision, model.RetryAfterSeconds = s.gateAnswer(cost.Verdict, cost.Finish)
			if len(cost.Missing) > 0 {
				model.Decision, model.Reason, model.Message, code = "abort", string(core.ImageFailing), strings.Join(cost.Missing, "; "), ExitError
			}
			return exitIf(show(s, out, model, view.CheckPage), model.Decision != "allow", code)
		}),
	}
	out.add(cmd, "json")
	cmd.Flags().StringArrayVar(&args.imageFlags, "image", nil, "new image of a container, as CONTAINER=IMAGE; may be repeated")
	return cmd
}

func newCheckScaleUp(s *session) *cobra.Command {
	nodes := nodeFlags{guard: true}
	var out output
	var pool string
	cmd := &cobra.Command{
		Use:   "scaleup NODEPOOL --nodes N",
		Short: "Check whether new nodes of a pool can pull their images now",
		Long: "Check whether new nodes of a pool can pull their images within the rate limits. If not, the output\n" +
			"says how many nodes can start now, when the rest can, and which registry account is the bottleneck.\n\n" +
			"A pool is a Karpenter NodePool, or the nodes that share a pool label of Karpenter, EKS, GKE, AKS,\n" +
			"Cluster API or kOps. The output is one JSON object with the verdict fields of `check rollout`.\n" +
			"It also has the fields `pool`, `nodes` (how many you asked for), `now` (how many can start now) and\n" +
			"`binds` (the account that is the bottleneck).\n\n" +
			"If Pace would not guard some workloads on the new nodes, the field `guard` lists them, with the\n" +
			"reason and what to change. This is advice, and does not change the exit code.\n\n" +
			"Exit codes: 0 all nodes can start now (allow), 1 error, 2 invalid usage, 3 some nodes would wait (hold).",
		Example: s.examples("check scaleup general --nodes 40", "check scaleup workers --nodes 10 --pool-label example.com/pool"),
		Args:    argCount(1, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			if pool = args[0]; strings.Contains(pool, "/") {
				t, err := cluster.ParseTarget(pool)
				if err != nil || t.Kind != cluster.NodePool {
					return usagef("%q is not a node pool; usage: %s", pool, cmd.UseLine())
				}
				pool = t.Name
			}
			return nodes.validate(cmd)
		},
		RunE: s.withCluster(func(ctx context.Context, c *cluster.Cluster) error {
			cost, err := s.priceNodes(ctx, c.Client, pool, nodes)
			if err != nil {
				return err
			}
			model := view.NodesCheck{
				Reason: cost.Reason, Need: cost.Total(), Free: cost.Least(), Expected: cost.Finish,
				Pool: cost.NodePool, Nodes: cost.Nodes, Now: cost.Now, Binds: cost.Binds, Unknown: cost.Unknown, Guard: cost.Guard,
			}
			model.Decision, model.RetryAfterSeconds = s.gateAnswer(cost.Verdict, cost.Finish)
			return exitIf(show(s, out, model, view.NodesCheckPage), model.Decision == "hold", ExitHold)
		}),
	}
	out.add(cmd, "json")
	nodes.add(cmd.Flags())
	return cmd
}

// gateAnswer turns the verdict of a price into an answer. An unknown price allows, as the controller does.
func (s *session) gateAnswer(verdict string, finish view.Window) (decision string, retryAfter int64) {
	if verdict != v1alpha1.QuoteHold {
		return "allow", 0
	}
	return "hold", max(int64(math.Ceil(finish.From.Sub(s.env.Now()).Seconds())), 0)
}
