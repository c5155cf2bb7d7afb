package plugin

import (
	"context"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cli/order"
	"github.com/pullpace/pace/plugin/cluster"
)

func newPause(s *cli.Session) *cobra.Command {
	o := &order.Options{Session: s, Verb: "pause"}
	return o.AsCommand(&cobra.Command{
		Use:   "pause TYPE/NAME --reason TEXT",
		Short: "Pause the release of held pods for a workload or registry account",
		Long: "Pause a Deployment, StatefulSet, DaemonSet, Argo Rollout or registry account (budget/NAME). Its held\n" +
			"pods, deletions or Rollout steps keep waiting until you run `resume`. Pods that were already released\n" +
			"are not affected. Paused holds still end when the maximum hold time (maxHold) expires.\n\n" +
			"A rollout that deletes its pods first stops only if pullFirst is on for the workload, and only on\n" +
			"nodes that have yet to pull the new images.",
		Example: s.Examples(
			"# Pause a rollout",
			`pause deploy/api -n shop --reason "2.4.1 leaks memory"`,
			`# Pause all pulls that count against the PullBudget "hub"`,
			`pause budget/hub --reason "registry maintenance"`,
		),
	}, func(ctx context.Context, t cluster.Target, obj client.Object) error {
		if (t.Kind.IsSet() || workload.DeletesAllFirst(obj)) && cluster.PullFirstOf(ctx, o.Cluster.Client, obj) == "" {
			s.Notef("Warning: pullFirst is not in effect for %s, so the pause does not stop its rollout", t)
		}
		return o.Patch(ctx, t, obj, "paused", func(obj client.Object) bool {
			cluster.SetOrder(obj, v1alpha1.AnnotationPaused, o.Annotation())
			return true
		})
	})
}
