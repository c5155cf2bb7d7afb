package plugin

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/status/explain"
	"github.com/pullpace/pace/plugin/view"
)

func newExplain(s *cli.Session) *cobra.Command {
	var out cli.Output
	var target cluster.Target
	cmd := &cobra.Command{
		Use:   "explain POD|pod/NAME|node/NAME|deploy/NAME|sts/NAME|ds/NAME|rollout/NAME|job/NAME",
		Short: "Explain why a pod, workload or node is held, and until when",
		Long: "Explain why Pace is holding a pod, workload or node, when it is expected to start, and how\n" +
			"to start it sooner. If Pace keeps an old pod running until its replacement can pull, the\n" +
			"command says what the pull waits for, and how to override the hold. For an object that is\n" +
			"not held, it explains why not, and reports its failing image pulls. You need only the\n" +
			"`view` role in the namespace.",
		Example: s.Examples(
			"# Explain a pod that is SchedulingGated",
			"explain pod/api-7d9f8c6b5-x2lqp -n shop",
			"# Explain all pods of a Deployment",
			"explain deploy/api -n shop",
			"# Explain why the rollout of a StatefulSet does not go on",
			"explain sts/db -n shop",
			"# Explain a new node that has Pace's taint",
			"explain node/worker-7",
		),
		Args: cli.ArgCount(1, 1),
		PreRunE: func(_ *cobra.Command, args []string) (err error) {
			word := args[0]
			if !strings.Contains(word, "/") {
				word = "pod/" + word
			}
			target, err = cli.ParseTarget(word, "explain", slices.Concat([]cluster.Kind{cluster.Pod, cluster.Node}, cluster.RollingKinds(), []cluster.Kind{cluster.Job})...)
			return err
		},
		RunE: s.WithCluster(func(ctx context.Context, c *cluster.Cluster) error {
			obj, e, err := explain.Target(ctx, s, c, target)
			if err != nil {
				return err
			}
			e.AddDetails(ctx, obj)
			return cli.Show(s, out, e.Explanation, view.ExplanationPage)
		}),
	}
	out.AddFlag(cmd, "table")
	return cmd
}
