package plugin

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/view"
)

func newCheckRollout(s *cli.Session) *cobra.Command {
	var args cli.WorkloadArgs
	var out cli.Output
	cmd := &cobra.Command{
		Use:   "rollout TYPE/NAME [--image CONTAINER=IMAGE]",
		Short: "Check whether all pods of a Deployment or Argo Rollout can start now",
		Long: "Check whether the image pulls of a Deployment or Argo Rollout fit into the remaining quota of\n" +
			"each registry. The output is one JSON object, with the same fields that the controller's\n" +
			"HTTP endpoint for rollout checks (the gate endpoint) returns.\n\n" +
			"Exit codes: 0 all pods can start now (allow), 1 an error occurred or an image is not in its\n" +
			"registry (abort), 2 invalid usage, 3 some pods would wait (hold), 4 the rollout is paused.",
		Example: s.Examples("check rollout deploy/api -n shop", "check rollout deploy/api --image api=docker.io/acme/api:2.4.1"),
		Args:    cli.ArgCount(1, 1),
		PreRunE: func(_ *cobra.Command, words []string) error {
			if err := args.Parse(words); err != nil {
				return err
			}
			return args.Target.Paced()
		},
		RunE: s.WithCluster(func(ctx context.Context, c *cluster.Cluster) error {
			d, err := cluster.ReadWorkload(ctx, c.Client, c.Namespace, args.Target)
			if err != nil {
				return err
			}
			if err := args.SetImages(d); err != nil {
				return err
			}
			model, code := view.Check{Namespace: d.Namespace, Workload: args.Target.String()}, cli.ExitHold
			if why := cluster.PausedBy(d); why != "" {
				model.Decision, model.Reason, model.Message = "hold", string(core.Paused), why
				return cli.ExitIf(cli.Show(s, out, model, view.CheckPage), true, cli.ExitPaused)
			}
			cost, err := pricing.Workload(ctx, s, c, d)
			if err != nil {
				return err
			}
			model.Need, model.Free, model.Reason, model.Expected = cost.Total(), cost.Least(), cost.Reason, cost.Finish
			model.Decision, model.RetryAfterSeconds = gateAnswer(s, cost.Verdict, cost.Finish)
			if len(cost.Missing) > 0 {
				model.Decision, model.Reason, model.Message, code = "abort", string(core.ImageFailing), strings.Join(cost.Missing, "; "), cli.ExitError
			}
			return cli.ExitIf(cli.Show(s, out, model, view.CheckPage), model.Decision != "allow", code)
		}),
	}
	out.AddFlag(cmd, "json")
	cmd.Flags().StringArrayVar(&args.ImageFlags, "image", nil, "new image of a container, as CONTAINER=IMAGE; may be repeated")
	return cmd
}
