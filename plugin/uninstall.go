package plugin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/docs"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

// uninstallOptions are the flags of uninstall, and what it has done so far.
type uninstallOptions struct {
	s       *cli.Session
	out     cli.Output
	dry     cli.DryRun
	crds    bool
	atOnce  bool
	keep    bool
	print   bool
	timeout time.Duration

	c       client.Client
	objects []*unstructured.Unstructured // to delete
	model   view.Uninstall
}

func newUninstall(s *cli.Session) *cobra.Command {
	o := &uninstallOptions{s: s}
	cmd := &cobra.Command{
		Use:   "uninstall [--dry-run] [--crds] [--now] [--print]",
		Short: "Release all held pods and remove Pace from the cluster",
		Long: "Remove Pace from the cluster, and delete everything that `install` created. Held pods are\n" +
			"released first, as the quota allows, or all at once with --now. CRDs and their objects are\n" +
			"kept unless you pass --crds. If the command is interrupted, run it again.\n\n" +
			"Held deletions end at once, so their rollouts delete the old pods even if the new ones\n" +
			"cannot pull. --dry-run counts them.\n\n" +
			"If something still depends on Pace, the command changes nothing and prints what to edit.\n" +
			"Such dependencies are node configurations that add Pace's startup taint or wait for its node\n" +
			"condition, and Argo Rollouts that use Pace's analysis step. If the startup taint is the only\n" +
			"dependency, you can pass --keep-failsafe to leave Pace's failsafe running, which removes\n" +
			"the taint from new nodes.\n\n" +
			"Exit codes: 0 done, 1 an error occurred or some of Pace's objects remain, 2 invalid usage,\n" +
			"3 something still depends on Pace.",
		Example: s.Examples("uninstall --dry-run", "uninstall", "uninstall --now --crds", "uninstall --print"),
		Args:    cli.ArgCount(0, 0),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.print {
				_, err := io.WriteString(s.Env.Out, s.InSameCluster(docs.Removal()))
				return err
			}
			return s.WithCluster(o.run)(cmd, args)
		},
	}
	o.dry.AddFlag(cmd)
	o.out.AddFlag(cmd, "table")
	flags := cmd.Flags()
	flags.BoolVar(&o.crds, "crds", false, "also delete the CRDs, and with them every PullBudget, PacePolicy and PrePull")
	flags.BoolVar(&o.atOnce, "now", false, "release all held pods and nodes at once; the registry may throttle the pulls")
	flags.BoolVar(&o.keep, "keep-failsafe", false, "keep the failsafe running, which removes Pace's taint from new nodes")
	flags.BoolVar(&o.print, "print", false, "print the equivalent kubectl commands, and change nothing")
	flags.DurationVar(&o.timeout, "timeout", 30*time.Minute, "how long to release pods gradually before the rest are released at once")
	return cmd
}

func (o *uninstallOptions) run(ctx context.Context, c *cluster.Cluster) (err error) {
	o.c, o.model = c.Client, view.Uninstall{DryRun: o.dry.On(), Deleted: []view.Applied{}}
	o.objects, err = setup.Render(installation.ManifestSource(), setup.Override{NodeWaves: true})
	extras, extrasErr := setup.Extras(ctx, o.c, o.objects)
	if err := cmp.Or(err, extrasErr); err != nil {
		return err
	}
	o.objects = append(o.objects, extras...)
	if !o.crds {
		o.objects = slices.DeleteFunc(o.objects, func(obj *unstructured.Unstructured) bool { return setup.StageOf(obj) == setup.StageCRD })
	}
	if o.model.Blockers, err = setup.Blocked(ctx, c); err != nil {
		return err
	}
	if o.keep {
		if err := o.keepFailsafe(ctx); err != nil {
			return err
		}
	}
	if len(o.model.Blocked) > 0 {
		return cli.ExitIf(cli.Show(o.s, o.out, o.model, view.UninstallPage), true, cli.ExitHold)
	}
	budgets, err := cluster.Budgets(ctx, o.c)
	if err != nil && !meta.IsNoMatchError(err) {
		return err
	}
	if o.dry.On() {
		return o.preview(ctx)
	}
	if err := o.remove(ctx, budgets); err != nil {
		return fmt.Errorf("%w; run the command again to continue", err)
	}
	return cli.ExitIf(cli.Show(o.s, o.out, o.model, view.UninstallPage), o.model.Left.Total() > 0, cli.ExitError)
}

// addFoundBudgets adds the PullBudgets that Pace made to what is deleted, and counts what stays. The controller makes
// them for as long as it runs.
func (o *uninstallOptions) addFoundBudgets(ctx context.Context) error {
	budgets, err := cluster.Budgets(ctx, o.c)
	policies, policiesErr := cluster.Policies(ctx, o.c)
	if o.crds || meta.IsNoMatchError(err) {
		return nil
	}
	o.model.Kept.CRDs, o.model.Kept.Policies = 3, len(policies)
	for _, b := range budgets {
		if b.Found() {
			o.objects = append(o.objects, setup.Object("PullBudget", "", b.Name, nil))
		} else {
			o.model.Kept.Budgets++
		}
	}
	return cmp.Or(err, policiesErr)
}

// keepFailsafe keeps the failsafe in the cluster. It frees new nodes that come with Pace's taint, so whatever adds that
// taint does not block the removal any more.
func (o *uninstallOptions) keepFailsafe(ctx context.Context) error {
	failsafe, err := cluster.FailsafeOf(ctx, o.c)
	if err != nil {
		return err
	}
	if !failsafe.Alive(o.s.Env.Now()) {
		return fmt.Errorf("there is no running failsafe to keep; check the pods in %s (`%s status`); nothing was changed", v1alpha1.Namespace, o.s.Program())
	}
	if o.model.FailsafeFrees {
		o.model.Blockers = view.Blockers{Unknown: o.model.Unknown}
	}
	o.model.Kept.Failsafe, o.objects = v1alpha1.Namespace, setup.WithoutFailsafe(o.objects)
	return nil
}

// preview shows what a removal would change.
func (o *uninstallOptions) preview(ctx context.Context) error {
	found, err := setup.Search(ctx, o.c)
	kept, keptErr := cluster.KeptPods(ctx, o.c, "")
	if err := cmp.Or(err, keptErr, o.addFoundBudgets(ctx)); err != nil {
		return err
	}
	o.model.Deletions = len(kept)
	o.model.Released, o.model.Untainted, o.model.Restored = found.Left.Gates, found.Left.Taints, found.Left.Pauses
	o.model.Stripped, o.model.Searched = len(found.Marked), found.Searched
	for _, obj := range o.objects {
		exists, err := setup.Exists(ctx, o.c, obj)
		if err != nil {
			return err
		}
		if exists {
			o.model.Deleted = append(o.model.Deleted, setup.Applied(obj, "would delete"))
		}
	}
	return cli.Show(o.s, o.out, o.model, view.UninstallPage)
}

// remove takes Pace out. The webhook goes first, so that nothing new is held.
func (o *uninstallOptions) remove(ctx context.Context, budgets []v1alpha1.PullBudget) error {
	deadline := o.s.Env.Now().Add(o.timeout)
	for _, step := range []func() error{
		func() error { return o.delete(ctx, setup.StageWebhook) },
		func() error { return o.endDeletionHolds(ctx) },
		func() error { return o.leaveToController(ctx, deadline) },
		func() error { return o.delete(ctx, setup.StageController) },
		func() error {
			return setup.AwaitStopped(ctx, o.c, o.s.Progressf, client.InNamespace(v1alpha1.Namespace), client.MatchingLabels{"app.kubernetes.io/name": cluster.ControllerName})
		},
		func() error { return o.endDeletionHolds(ctx) }, // an API server may have called the webhook once more
		func() error { return setup.DropPrePulls(ctx, o.c) },
		func() error { return o.releaseSlowly(ctx, budgets, deadline) },
		func() error { return o.cleanUp(ctx) },
		func() (err error) {
			o.model.Resumed, err = setup.ResumeDisruption(ctx, o.c)
			return err
		},
		func() error { return o.clearPolicyConditions(ctx) },
		func() error { return o.addFoundBudgets(ctx) },
		func() error { return o.delete(ctx, setup.StageRest) },
		func() error { return o.delete(ctx, setup.StageCRD) },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return setup.Remains(ctx, o.c, o.objects, &o.model.Left)
}

// clearPolicyConditions takes the conditions from the PacePolicies that stay. They would say that pods are still gated.
func (o *uninstallOptions) clearPolicyConditions(ctx context.Context) error {
	policies, err := cluster.Policies(ctx, o.c)
	if meta.IsNoMatchError(err) {
		return nil
	}
	patch := client.RawPatch(types.MergePatchType, []byte(`{"status":{"conditions":null}}`))
	for i := range policies {
		if err := o.c.Status().Patch(ctx, &policies[i], patch); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("clearing the conditions of PacePolicy %q: %w", policies[i].Name, err)
		}
	}
	return err
}

// endDeletionHolds lets held rollouts go on. They cannot wait for quota as gated pods do, because nothing denies a deletion once the
// webhook is gone.
func (o *uninstallOptions) endDeletionHolds(ctx context.Context) error {
	ended, err := setup.EndDeletionHolds(ctx, o.c)
	o.model.Deletions += ended
	return err
}

// cleanUp removes Pace's marks from all objects. It searches again until nothing is left, since others may change an
// object at the same time.
func (o *uninstallOptions) cleanUp(ctx context.Context) error {
	for range 5 {
		found, err := setup.Search(ctx, o.c)
		o.model.Left, o.model.Searched = found.Left, found.Searched
		if err != nil || len(found.Marked) == 0 {
			return err
		}
		if err := setup.Sweep(ctx, o.c, found.Marked, &o.model); err != nil {
			return err
		}
	}
	return nil
}

func (o *uninstallOptions) delete(ctx context.Context, stage setup.Stage) error {
	deleted, err := setup.Delete(ctx, o.c, o.objects, stage)
	o.model.Deleted = append(o.model.Deleted, deleted...)
	return err
}

// releaseSlowly releases held pods without the controller, which is gone by then: as many as the limits allow now, then
// one at each refill, until the deadline. It waits while a registry refuses one of them.
func (o *uninstallOptions) releaseSlowly(ctx context.Context, budgets []v1alpha1.PullBudget, deadline time.Time) error {
	every := cluster.RefillEvery(budgets)
	if o.atOnce || every == 0 {
		return nil
	}
	held, err := cluster.HeldPods(ctx, o.c, "")
	if err != nil || len(held) == 0 {
		return err
	}
	drip := setup.Drip{Client: o.c, Free: cluster.LeastFree(budgets)}
	o.s.Notef("releasing %s: %d now, then one per %s; --now releases all at once", prose.Plural(len(held), "pod"), min(drip.Free, int64(len(held))), every)
	left, next := len(held), o.s.Env.Now()
	return o.s.Every(ctx, min(every, cli.PollInterval), func() (bool, error) {
		now := o.s.Env.Now()
		late := now.After(deadline)
		if now.Before(next) && !late {
			o.s.Progressf("%s held; the next is released in %s", prose.Plural(left, "pod"), next.Sub(now).Round(time.Second))
			return false, nil
		}
		next = next.Add(every)
		var err error
		left, err = drip.Step(ctx, &o.model)
		if err == nil && left > 0 && late {
			o.s.Notef("%d %s still held after --timeout %s, so %s released now", left, prose.ByCount(left, "pod is", "pods are"), o.timeout, prose.ByCount(left, "it is", "they are"))
		}
		return left == 0 || late, err
	})
}

// leaveToController waits until the controller has released all that is held, or the deadline has passed. Only the
// controller knows how many pulls are left.
func (o *uninstallOptions) leaveToController(ctx context.Context, deadline time.Time) error {
	held, err := o.countHeld(ctx)
	if err != nil || held == 0 || o.atOnce {
		return err
	}
	controller, err := cluster.ControllerOf(ctx, o.c)
	if err != nil || !controller.Alive(o.s.Env.Now()) {
		return err
	}
	if err := o.resumePaused(ctx); err != nil {
		return err
	}
	o.s.Notef("waiting for the controller to release %d held pods as the quota allows; --now releases all at once", held)
	return o.s.Every(ctx, cli.PollInterval, func() (bool, error) {
		left, err := o.countHeld(ctx)
		if err != nil {
			return false, err
		}
		o.model.Released += max(held-left, 0)
		held = left
		o.s.Progressf("%s held; the controller releases them as the quota allows", prose.Plural(left, "pod"))
		controller, err := cluster.ControllerOf(ctx, o.c)
		works := controller.Alive(o.s.Env.Now())
		if err == nil && left > 0 && !works {
			o.s.Notef("the controller is down, so the plugin releases the last %s", prose.Plural(left, "pod"))
		}
		return left == 0 || !works || o.s.Env.Now().After(deadline), err
	})
}

// countHeld counts the pods that the controller will release. It leaves out pods that somebody else holds too,
// that cannot be pulled, that wait for a kept pod, and that only bring images to nodes.
func (o *uninstallOptions) countHeld(ctx context.Context) (int, error) {
	pods, err := cluster.HeldPods(ctx, o.c, "")
	stuck := []string{string(core.ForeignGate), string(core.ReleaseRefused), string(core.ImageFailing), string(core.WaitingForOldPod)}
	pods = slices.DeleteFunc(pods, func(p corev1.Pod) bool {
		return gate.ForeignGate(&p) || inspect.OnlyPulls(&p) || slices.Contains(stuck, cluster.HoldOf(&p).Reason)
	})
	return len(pods), err
}

// resumePaused ends all pauses that people ordered: the controller releases nothing of what is paused.
func (o *uninstallOptions) resumePaused(ctx context.Context) error {
	var paused []client.Object
	for _, list := range []client.ObjectList{&appsv1.DeploymentList{}, &appsv1.StatefulSetList{}, &appsv1.DaemonSetList{}, &batchv1.JobList{}, &v1alpha1.PullBudgetList{}} {
		err := cluster.Each(ctx, o.c, list, func(obj client.Object) {
			if cluster.PausedBy(obj) != "" {
				paused = append(paused, obj)
			}
		})
		if err != nil {
			return fmt.Errorf("looking for paused workloads: %w", err)
		}
	}
	for _, obj := range paused {
		before := obj.DeepCopyObject().(client.Object)
		cluster.ClearOrder(obj, v1alpha1.AnnotationPaused)
		if err := o.c.Patch(ctx, obj, client.MergeFrom(before), client.FieldOwner(cluster.FieldManager)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("resuming %s/%s: %w", obj.GetNamespace(), obj.GetName(), err)
		}
		o.model.Stripped++
	}
	return nil
}
