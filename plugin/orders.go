package plugin

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// orderOptions are for pause, resume and expedite. These give an order to the controller: an annotation on an object,
// with a reason and a name.
type orderOptions struct {
	s      *session
	verb   string // as in the JSON output, where expedite is "release"
	reason string
	atOnce bool
	out    output
	dry    dryRun

	// Set by connect.
	cluster    *cluster.Cluster
	controller view.Controller
	result     view.Order
}

func (o *orderOptions) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.reason, "reason", "", "reason to record on the object and in an Event (required)")
	o.dry.add(cmd)
	o.out.add(cmd, "table")
}

// connect checks the reason, and reads who gives the order and whether a controller works.
func (o *orderOptions) connect(ctx context.Context) (err error) {
	switch {
	case strings.TrimSpace(o.reason) == "":
		return usagef("--reason is required; it is recorded on the object and in an Event")
	case len(o.reason) > 500:
		return usagef("--reason is %d bytes long, and the maximum is 500", len(o.reason))
	}
	if o.cluster, err = o.s.connect(); err != nil {
		return err
	}
	o.controller, err = cluster.ControllerOf(ctx, o.cluster.Client)
	o.result = view.Order{Verb: o.verb, Reason: o.reason, By: cluster.WhoAmI(ctx, o.cluster.Client), DryRun: o.dry.on(), Objects: []view.Ordered{}}
	return err
}

func (o *orderOptions) annotation() v1alpha1.Order {
	return v1alpha1.Order{By: o.result.By, Reason: o.reason, Now: o.atOnce, At: o.s.env.Now()}
}

func getObject(ctx context.Context, c client.Reader, namespace string, t cluster.Target) (client.Object, error) {
	obj, err := cluster.Empty(t)
	if err != nil {
		return nil, err
	}
	return obj, cluster.Find(ctx, c, namespace, t, obj)
}

// patch writes what change does to obj; change returns false if there is nothing to do. done says it in a word, as
// "paused". The controller records orders as Events; if it does not work, patch does.
func (o *orderOptions) patch(ctx context.Context, t cluster.Target, obj client.Object, done string, change func(client.Object) bool) error {
	before := obj.DeepCopyObject().(client.Object)
	entry := view.Ordered{Namespace: obj.GetNamespace(), Object: t.String(), Change: done}
	changed := change(obj)
	if !changed {
		entry.Change = "unchanged"
	} else if o.dry != "client" {
		if err := cluster.PatchLocked(ctx, o.dry.client(o.cluster.Client), before, obj); err != nil {
			return fmt.Errorf("writing %s: %w", t, err)
		}
	}
	o.result.Objects = append(o.result.Objects, entry)
	if !changed || o.dry.on() || o.controller.Alive(o.s.env.Now()) {
		return nil
	}
	event := cmp.Or(map[string]string{"pause": "Paused", "resume": "Resumed"}[o.verb], "Override")
	note := fmt.Sprintf("%s by %s: %s", done, o.result.By, o.reason)
	if err := cluster.Record(ctx, o.cluster.Client, obj, o.s.env.Now(), event, note); err != nil {
		o.s.notef("the change was made, but its Event could not be recorded: %v", err)
	}
	return nil
}

func newPause(s *session) *cobra.Command {
	o := &orderOptions{s: s, verb: "pause"}
	return o.asCommand(&cobra.Command{
		Use:   "pause TYPE/NAME --reason TEXT",
		Short: "Pause the release of held pods for a workload or registry account",
		Long: "Pause a Deployment, StatefulSet, DaemonSet, Argo Rollout or registry account (budget/NAME). Its held\n" +
			"pods, deletions or Rollout steps keep waiting until you run `resume`. Pods that were already released\n" +
			"are not affected. Paused holds still end when the maximum hold time (maxHold) expires.\n\n" +
			"A rollout that deletes its pods first stops only if pullFirst is on for the workload, and only on\n" +
			"nodes that have yet to pull the new images.",
		Example: s.examples(
			"# Pause a rollout",
			`pause deploy/api -n shop --reason "2.4.1 leaks memory"`,
			`# Pause all pulls that count against the PullBudget "hub"`,
			`pause budget/hub --reason "registry maintenance"`,
		),
	}, func(ctx context.Context, t cluster.Target, obj client.Object) error {
		if (deletesFirst(t.Kind) || isRecreate(obj)) && pullFirstOf(ctx, o.cluster.Client, obj) == "" {
			s.notef("Warning: pullFirst is not in effect for %s, so the pause does not stop its rollout", t)
		}
		return o.patch(ctx, t, obj, "paused", func(obj client.Object) bool {
			cluster.SetOrder(obj, v1alpha1.AnnotationPaused, o.annotation())
			return true
		})
	})
}

func newResume(s *session) *cobra.Command {
	o := &orderOptions{s: s, verb: "resume"}
	return o.asCommand(&cobra.Command{
		Use:   "resume TYPE/NAME --reason TEXT",
		Short: "Resume a workload or registry account after a manual pause or pull failures",
		Long: "Resume a Deployment, StatefulSet, DaemonSet, Argo Rollout or registry account (budget/NAME) after `pause`.\n\n" +
			"If Pace paused the workload or account because pulls failed, this command discards the\n" +
			"recorded failures and closes the circuit breaker.\n" +
			"Pods then start as the quota allows.",
		Example: s.examples(
			"# Resume a paused rollout",
			`resume deploy/api -n shop --reason "2.4.2 fixes the leak"`,
			`# Close the circuit breaker of the PullBudget "hub"`,
			`resume budget/hub --reason "the registry is back"`,
		),
	}, o.resume)
}

// asCommand makes cmd an order for one object, which carryOut gives.
func (o *orderOptions) asCommand(cmd *cobra.Command, carryOut func(context.Context, cluster.Target, client.Object) error) *cobra.Command {
	cmd.Args = argCount(1, 1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		t, err := parseTarget(args[0], o.verb, cluster.Deployment, cluster.StatefulSet, cluster.DaemonSet, cluster.Rollout, cluster.PullBudget)
		if err != nil {
			return err
		}
		ctx := cmd.Context()
		if err := o.connect(ctx); err != nil {
			return err
		}
		if err := o.s.refuseSkew(o.controller); err != nil {
			return err
		}
		obj, err := getObject(ctx, o.cluster.Client, o.cluster.Namespace, t)
		if err != nil {
			return err
		}
		if err := carryOut(ctx, t, obj); err != nil {
			return err
		}
		return show(o.s, o.out, o.result, view.OrderPage)
	}
	o.addFlags(cmd)
	return cmd
}

func (o *orderOptions) resume(ctx context.Context, t cluster.Target, obj client.Object) error {
	failing, err := cluster.PausedByFailures(ctx, o.cluster.Client, obj)
	if err != nil {
		return err
	}
	err = o.patch(ctx, t, obj, "resumed", func(obj client.Object) bool {
		paused := cluster.ClearOrder(obj, v1alpha1.AnnotationPaused)
		if paused || failing {
			cluster.SetOrder(obj, v1alpha1.AnnotationResumed, o.annotation())
		}
		return paused || failing
	})
	d, ok := obj.(*appsv1.Deployment)
	if !ok || err != nil || o.dry.on() {
		return err
	}
	// The Deployment controller has copied the annotation to the ReplicaSets, and `kubectl rollout undo` copies it back.
	sets, err := cluster.ReplicaSets(ctx, o.cluster.Client, d)
	if err != nil {
		o.s.notef("resumed, but `kubectl rollout undo` may restore the pause: %v", o.s.explainError(err))
	}
	for i := range sets {
		before := sets[i].DeepCopy()
		if !cluster.ClearOrder(&sets[i], v1alpha1.AnnotationPaused) {
			continue
		}
		if err := o.cluster.Client.Patch(ctx, &sets[i], client.MergeFrom(before), client.FieldOwner(cluster.FieldManager)); err != nil {
			o.s.notef("resumed, but a rollback to %s may restore the pause: %v", sets[i].Name, o.s.explainError(err))
		}
	}
	return nil
}
