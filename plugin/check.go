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
		Use:   "check",
		Short: "Ask in a script whether something may go ahead now",
		Args:  argCount(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return usagef("say what to check; usage: %s rollout TYPE/NAME, or %[1]s scaleup NODEPOOL --nodes N", cmd.CommandPath())
		},
	}
	cmd.AddCommand(newCheckRollout(s), newCheckScaleUp(s))
	return cmd
}

func newCheckRollout(s *session) *cobra.Command {
	var args workloadArgs
	var out output
	cmd := &cobra.Command{
		Use:   "rollout TYPE/NAME [--image CONTAINER=IMAGE]",
		Short: "Say whether every pod of a Deployment or Argo Rollout could start now",
		Long: "Say whether every pod of a Deployment or Argo Rollout could start now. The answer is one JSON object\n" +
			"with the fields of the gate endpoint of the controller.\n\n" +
			"Exit codes: 0 allow, 1 error, or abort: a registry lacks an image, 2 usage, 3 it would\n" +
			"be held, 4 it is paused.",
		Example: s.examples("check rollout deploy/api -n shop"),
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
	cmd.Flags().StringArrayVar(&args.imageFlags, "image", nil, "CONTAINER=IMAGE to price; may be repeated")
	return cmd
}

func newCheckScaleUp(s *session) *cobra.Command {
	var nodes nodeFlags
	var out output
	var pool string
	cmd := &cobra.Command{
		Use:   "scaleup NODEPOOL --nodes N",
		Short: "Say whether so many nodes could come now",
		Long: "Can so many new nodes of a pool pull now what they start with? If not, it says how many\n" +
			"can, when the rest can, and which account stops them. A pool is a NodePool of Karpenter,\n" +
			"or the nodes that share a label which Karpenter, EKS, GKE, AKS, Cluster API or kOps set.\n" +
			"The answer is one JSON object with the fields of the gate endpoint of the controller, and\n" +
			"nodes, now, binds and pool.\n\n" +
			"Exit codes: 0 allow, 1 error, 2 usage, 3 not all of them now.",
		Example: s.examples("check scaleup general --nodes 40", "check scaleup workers --nodes 10 --pool-label example.com/pool"),
		Args:    argCount(1, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			if pool = args[0]; strings.Contains(pool, "/") {
				t, err := cluster.ParseTarget(pool)
				if err != nil || t.Kind != cluster.NodePool {
					return usagef("%q is no node pool; usage: %s", pool, cmd.UseLine())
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
				Pool: cost.NodePool, Nodes: cost.Nodes, Now: cost.Now, Binds: cost.Binds, Unknown: cost.Unknown,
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
