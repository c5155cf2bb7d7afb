package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cli/order"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/status/explain"
	"github.com/pullpace/pace/plugin/status/holds"
	"github.com/pullpace/pace/plugin/view"
)

type releaseOptions struct {
	order.Options
	all bool
	// controllerWorks: the controller carries the order out. If not, the plugin can only do it itself, with --now.
	controllerWorks bool
	// kept counts the held deletions of each workload. Only --all sets it.
	kept map[holds.WorkloadKey]int
}

func newExpedite(s *cli.Session) *cobra.Command {
	o := &releaseOptions{Options: order.Options{Session: s, Verb: "release"}}
	cmd := &cobra.Command{
		Use:   "expedite [TYPE/NAME | --all] [--now] --reason TEXT",
		Short: "Move held pods to the front of the queue, or release them now",
		Long: "Move a held workload, Argo Rollout step, pod or node to the front of the queue, so that it\n" +
			"gets the next available quota. The command prints the expected start time.\n\n" +
			"With --now, the pods are released immediately, even if the controller is down. The registry\n" +
			"may then throttle their pulls (429), which opens the circuit breaker for every workload that\n" +
			"uses the same account. The command waits until the holds have ended. If the controller does\n" +
			"not end them, the command does, with your permissions, or exits with code 1.\n\n" +
			"--now also ends the held deletions of a StatefulSet, DaemonSet or Deployment. Its rollout then\n" +
			"deletes the old pods, and the workload may be down until the new pods have pulled.",
		Example: s.Examples(
			"# Move a Deployment, or one pod, to the front of the queue",
			`expedite deploy/api -n shop --reason "customers are waiting"`,
			`expedite pod/api-7d9f8c6b5-x2lqp -n shop --reason "needed for the demo"`,
			"# Let a StatefulSet delete its old pod although the new one cannot pull yet",
			`expedite sts/db -n shop --now --reason "the old version corrupts data"`,
			"# Release everything immediately, regardless of the quota",
			`expedite --all --now --reason "incident 4711"`,
		),
		Args: cli.ArgCount(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.all == (len(args) == 1) {
				return cli.Usagef("specify either one object or --all; usage: %s", cmd.UseLine())
			}
			if o.all {
				return o.releaseAll(cmd.Context())
			}
			t, err := cli.ParseTarget(args[0], cmd.Name(), append(cluster.RollingKinds(), cluster.Job, cluster.Pod, cluster.Node)...)
			if err != nil {
				return err
			}
			err = o.releaseOne(cmd.Context(), t)
			if err == nil && o.controllerWorks && !o.DryRun.On() {
				err = o.addExpectedStart(cmd.Context(), t)
			}
			if err == nil {
				err = o.confirmReleases(cmd.Context())
			}
			if err != nil {
				return err
			}
			return cli.Show(o.Session, o.Output, o.Result, view.OrderPage)
		},
	}
	o.AddFlags(cmd)
	cmd.Flags().BoolVar(&o.all, "all", false, "expedite everything that is held, in all namespaces")
	cmd.Flags().BoolVar(&o.AtOnce, "now", false, "release immediately instead of waiting for quota; pulls may be throttled")
	return cmd
}

// releaseOne releases one object, or the pods that it owns.
func (o *releaseOptions) releaseOne(ctx context.Context, t cluster.Target) error {
	if err := o.Connect(ctx); err != nil {
		return err
	}
	obj, e, err := explain.Target(ctx, o.Session, o.Cluster, t)
	if err != nil {
		return err
	}
	if e.Answer != explain.AnswerHeld && !rollsOut(t.Kind) && t.Kind != cluster.Rollout {
		return fmt.Errorf("%s is not held; nothing was changed", t)
	}
	if d := e.HeldDeletion; d != nil && t.Kind == cluster.Pod && !o.AtOnce { // a single kept pod has no place of its own in the queue
		return fmt.Errorf("%s is running, and its replacement's pull waits with the rest of its rollout. Expedite %s instead, or pass --now to let only this pod be deleted; nothing was changed", t, d.Workload)
	} else if d != nil && d.Failing > 0 && !o.AtOnce {
		o.Session.Notef("Warning: a node cannot pull the new images of %s, and the front of the queue does not change that. With --now, the old pods are deleted anyway", t)
	}
	if err := o.checkController(); err != nil {
		return err
	}
	if o.controllerWorks || t.Kind == cluster.Pod {
		err := o.releaseObject(ctx, t, obj)
		if err == nil && e.HeldDeletion != nil {
			o.Result.Objects[0].Deletions = e.HeldDeletion.Pods
		}
		return err
	}
	switch {
	case t.Kind == cluster.Rollout:
		return fmt.Errorf("%s: %s. Nothing was changed", t, skipStepHint(t, obj.GetNamespace()))
	case t.Kind == cluster.Deployment && gate.Blocks(obj):
		if err := o.releaseObject(ctx, t, obj); err != nil {
			return err
		}
		return o.releasePods(ctx, obj.GetNamespace(), t.String())
	case rollsOut(t.Kind), t.Kind == cluster.Job: // its pods are held one by one
		return o.releasePods(ctx, obj.GetNamespace(), t.String())
	}
	return o.releaseObject(ctx, t, obj)
}

// rollsOut reports whether a kind replaces its pods by itself, so that an order on it applies to its pods and deletions.
func rollsOut(k cluster.Kind) bool { return k == cluster.Deployment || k.IsSet() }

// addExpectedStart adds when the object starts now that it is first in line. With --now that is the time which it
// would have waited for. The controller needs a moment to write it down.
func (o *releaseOptions) addExpectedStart(ctx context.Context, t cluster.Target) error {
	tries := 0
	return o.Session.Every(ctx, pricing.QuotePause, func() (bool, error) {
		_, e, err := explain.Target(ctx, o.Session, o.Cluster, t)
		if err != nil {
			return false, err
		}
		o.Result.Objects[0].Expected = e.Expected
		tries++
		waitsForNoQuota := e.HeldDeletion != nil && e.HeldDeletion.State != string(v1alpha1.DeletionQueued)
		known := e.Answer != explain.AnswerHeld || waitsForNoQuota || strings.Contains(e.Message, wording.First)
		return o.AtOnce || known || tries == pricing.QuoteTries, nil
	})
}

// CheckController sets controllerWorks. If it does not work, only --now helps.
func (o *releaseOptions) checkController() error {
	err := o.Session.CheckController(o.Controller)
	o.controllerWorks = err == nil
	if err != nil && !o.AtOnce {
		return fmt.Errorf("%w. Use --now to remove the scheduling gates without the controller", err)
	}
	return nil
}

// releaseObject writes the order on one object. If no controller works, it also takes off what holds the object.
func (o *releaseOptions) releaseObject(ctx context.Context, t cluster.Target, obj client.Object) error {
	for try := 1; ; try++ {
		err := o.Patch(ctx, t, obj, map[bool]string{true: "released", false: "first in line"}[o.AtOnce], func(obj client.Object) bool {
			if !o.controllerWorks {
				endHold(obj)
			}
			cluster.SetOrder(obj, v1alpha1.AnnotationOverride, o.Annotation())
			return true
		})
		if o.AtOnce && refusal.Is(err) {
			return stillHeldError(t, obj, err)
		}
		// A new node changes all the time: the kubelet, controllers and autoscalers write to it. Try again.
		if t.Kind != cluster.Node || !apierrors.IsConflict(err) || try == 10 {
			return err
		}
		if obj, err = cluster.GetObject(ctx, o.Cluster.Client, "", t); err != nil {
			return err
		}
	}
}

// releaseAll releases all that is held in the cluster.
func (o *releaseOptions) releaseAll(ctx context.Context) error {
	if err := cmp.Or(o.Connect(ctx), o.checkController()); err != nil {
		return err
	}
	groups, err := o.heldGroups(ctx)
	if err != nil {
		return err
	}
	for _, group := range groups {
		t, err := cluster.ParseTarget(group.Workload)
		if err != nil {
			return err
		}
		obj, err := cluster.GetObject(ctx, o.Cluster.Client, group.Namespace, t)
		if err == nil {
			err = o.releaseObject(ctx, t, obj)
		}
		if err != nil {
			return err
		}
		o.Result.Objects[len(o.Result.Objects)-1].Deletions = o.kept[holds.WorkloadKey{Namespace: group.Namespace, Name: group.Workload}]
	}
	if !o.controllerWorks {
		if err := o.releasePods(ctx, "", ""); err != nil {
			return err
		}
	}
	if err := o.confirmReleases(ctx); err != nil {
		return err
	}
	return cli.Show(o.Session, o.Output, o.Result, view.OrderPage)
}

// heldGroups returns held nodes and steps of Argo Rollouts. If the controller works, it also returns the owners of
// gated and kept pods: the controller then releases those pods.
func (o *releaseOptions) heldGroups(ctx context.Context) ([]view.HeldGroup, error) {
	c := o.Cluster.Client
	nodes, nodesErr := cluster.HeldNodes(ctx, c)
	steps, stepsErr := cluster.HeldSteps(ctx, c, "")
	pods, err := holds.KeptAndGatedPods(ctx, c, "")
	if err := cmp.Or(o.skipForbidden("held nodes", nodesErr), o.skipForbidden("steps of rollouts that wait", stepsErr), err); err != nil {
		return nil, err
	}
	groups := lists.Map(nodes, func(n view.HeldNode) view.HeldGroup { return view.HeldGroup{Workload: "node/" + n.Name} })
	for _, s := range steps {
		switch t, _ := cluster.ParseTarget(s.Workload); {
		case s.Step == workload.StepHealth: // this step waits for its pods to pull, not for Pace
		case !o.controllerWorks:
			o.Session.Notef("%s in %s was skipped: %s", t, s.Namespace, skipStepHint(t, s.Namespace))
		default:
			groups = append(groups, s)
		}
	}
	if !o.controllerWorks {
		return groups, nil
	}
	o.kept = map[holds.WorkloadKey]int{}
	for i := range pods {
		group := cluster.HoldOf(&pods[i])
		if gate.Kept(&pods[i]) {
			o.kept[holds.WorkloadKey{Namespace: group.Namespace, Name: group.Workload}]++
		} else if !strings.HasPrefix(group.Workload, "deploy/") {
			group.Workload = "pod/" + pods[i].Name
		}
		known := slices.ContainsFunc(groups, func(g view.HeldGroup) bool { return g.Namespace == group.Namespace && g.Workload == group.Workload })
		if !known {
			groups = append(groups, group)
		}
	}
	return groups, nil
}

// skipForbidden turns an error about missing rights into a note.
func (o *releaseOptions) skipForbidden(things string, err error) error {
	if !apierrors.IsForbidden(err) {
		return err
	}
	o.Session.Notef("%s were skipped: %v", things, o.Session.ExplainError(err))
	return nil
}

// skipStepHint says how an Argo Rollout goes on while no controller answers its step.
func skipStepHint(t cluster.Target, namespace string) string {
	return "its analysis step retries until the controller responds; to skip the step, run `" + shell.Command("kubectl argo rollouts promote %s -n %s", t.Name, namespace) + "`"
}

// releasePods releases the kept and the gated pods of a workload, or all if workload is empty. It goes on after a pod that somebody
// else changes at the same time, and says so.
func (o *releaseOptions) releasePods(ctx context.Context, namespace, workload string) error {
	pods, err := holds.KeptAndGatedPods(ctx, o.Cluster.Client, namespace)
	if err != nil {
		return err
	}
	for i := range pods {
		pod := &pods[i]
		if workload != "" && cluster.OwnerOf(pod) != workload {
			continue
		}
		wasKept := gate.Kept(pod)
		err := o.releaseObject(ctx, cluster.Target{Kind: cluster.Pod, Name: pod.Name}, pod)
		if err == nil && wasKept {
			o.Result.Objects[len(o.Result.Objects)-1].Deletions = 1
		}
		if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
			o.Result.Objects = append(o.Result.Objects, view.Ordered{Namespace: pod.Namespace, Object: "pod/" + pod.Name, Change: "unchanged", Note: "another client changed it at the same time"})
		} else if err != nil {
			return err
		}
	}
	return nil
}
