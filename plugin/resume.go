package plugin

import (
	"context"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cli/order"
	"github.com/pullpace/pace/plugin/cluster"
)

func newResume(s *cli.Session) *cobra.Command {
	o := &order.Options{Session: s, Verb: "resume"}
	return o.AsCommand(&cobra.Command{
		Use:   "resume TYPE/NAME --reason TEXT",
		Short: "Resume a workload or registry account after a manual pause or pull failures",
		Long: "Resume a Deployment, StatefulSet, DaemonSet, Argo Rollout or registry account (budget/NAME) after `pause`.\n\n" +
			"If Pace paused the workload or account because pulls failed, this command discards the\n" +
			"recorded failures and closes the circuit breaker.\n" +
			"Pods then start as the quota allows.",
		Example: s.Examples(
			"# Resume a paused rollout",
			`resume deploy/api -n shop --reason "2.4.2 fixes the leak"`,
			`# Close the circuit breaker of the PullBudget "hub"`,
			`resume budget/hub --reason "the registry is back"`,
		),
	}, func(ctx context.Context, t cluster.Target, obj client.Object) error { return resume(ctx, o, t, obj) })
}

func resume(ctx context.Context, o *order.Options, t cluster.Target, obj client.Object) error {
	failing, err := cluster.PausedByFailures(ctx, o.Cluster.Client, obj)
	if err != nil {
		return err
	}
	err = o.Patch(ctx, t, obj, "resumed", func(obj client.Object) bool {
		paused := cluster.ClearOrder(obj, v1alpha1.AnnotationPaused)
		if paused || failing {
			cluster.SetOrder(obj, v1alpha1.AnnotationResumed, o.Annotation())
		}
		return paused || failing
	})
	d, ok := obj.(*appsv1.Deployment)
	if !ok || err != nil || o.DryRun.On() {
		return err
	}
	// The Deployment controller has copied the annotation to the ReplicaSets, and `kubectl rollout undo` copies it back.
	sets, err := cluster.ReplicaSets(ctx, o.Cluster.Client, cluster.Describe(d))
	if err != nil {
		o.Session.Notef("resumed, but `kubectl rollout undo` may restore the pause: %v", o.Session.ExplainError(err))
	}
	for i := range sets {
		before := sets[i].DeepCopy()
		if !cluster.ClearOrder(&sets[i], v1alpha1.AnnotationPaused) {
			continue
		}
		if err := o.Cluster.Client.Patch(ctx, &sets[i], client.MergeFrom(before), client.FieldOwner(cluster.FieldManager)); err != nil {
			o.Session.Notef("resumed, but a rollback to %s may restore the pause: %v", sets[i].Name, o.Session.ExplainError(err))
		}
	}
	return nil
}
