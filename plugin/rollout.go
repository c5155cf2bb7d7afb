package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/view"
)

// restartedAt is the annotation that `kubectl rollout restart` sets.
const restartedAt = "kubectl.kubernetes.io/restartedAt"

type rolloutOptions struct {
	cli.WorkloadArgs
	s            *cli.Session
	restart      bool
	onlyWatch    bool
	maxWait      time.Duration
	allowMissing bool // start it even if a registry lacks an image
	dry          cli.DryRun
	waves        waveFlags
}

func newRollout(s *cli.Session) *cobra.Command {
	o := &rolloutOptions{s: s}
	cmd := &cobra.Command{
		Use:   "rollout TYPE/NAME [--image CONTAINER=IMAGE | --restart] [--wave-size N] [--canary N]",
		Short: "Follow a rollout with its pull budget, or start one",
		Long: "Follow the rollout of a Deployment, StatefulSet, DaemonSet or Argo Rollout until it is complete.\n" +
			"The command shows the quota and the policy that apply, and why pods wait or the rollout is paused.\n\n" +
			"With --image or --restart, it starts the rollout first, unless that would take longer than\n" +
			"--max-wait, or the image is missing from the registry. It does not change the template of a\n" +
			"workload that Argo CD, Flux or Helm manage. If pullFirst is not in effect for a DaemonSet or\n" +
			"StatefulSet, it pre-pulls the new image, so that no pod is down during a pull.\n\n" +
			"A terminal shows a live tree of nodes and pods. Otherwise, standard output gets a line of key=value\n" +
			"pairs for each change, and standard error gets sentences. Ctrl-C does not stop the rollout.\n\n" +
			"Exit codes:\n" +
			"  0  The rollout is complete. A dry run and a change with the strategy OnDelete do not wait for that.\n" +
			"  1  An error occurred, or the rollout has failed.\n" +
			"  2  The command line is invalid.\n" +
			"  3  The rollout was not started, because it would take longer than --max-wait.\n" +
			"  4  The rollout is not complete: --max-wait has passed, its image is proven bad, a user has\n" +
			"     paused it, or you stopped watching.",
		Example: s.Examples(
			"# Follow the current rollout",
			"rollout deploy/api -n shop",
			"# Roll out a new image to one pod first, and then to two nodes at a time",
			"rollout deploy/api -n shop --image api=docker.io/acme/api:2.4.1 --canary 1 --wave-size 2",
			"# Restart all pods",
			"rollout ds/agent -n logs --restart",
		),
		Args: cli.ArgCount(1, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			if err := o.Parse(args); err != nil {
				return err
			}
			ways := slices.DeleteFunc([]bool{len(o.Images) > 0, o.restart, o.onlyWatch}, func(way bool) bool { return !way })
			if len(ways) > 1 {
				return cli.Usagef("specify at most one of --image, --restart and --follow; usage: %s", cmd.UseLine())
			}
			o.onlyWatch = o.onlyWatch || len(ways) == 0
			if err := o.waves.parse(cmd.Flags(), o.Target); err != nil {
				return err
			}
			if o.maxWait <= 0 {
				return cli.Usagef("--max-wait must be more than 0, such as 30m")
			}
			if o.Target.Kind.IsSet() {
				return nil
			}
			return o.Target.Paced()
		},
		RunE: s.WithCluster(o.run),
	}
	cmd.Flags().StringArrayVar(&o.ImageFlags, "image", nil, "the new image, as CONTAINER=IMAGE; may be repeated")
	cmd.Flags().BoolVar(&o.restart, "restart", false, "restart all pods")
	cmd.Flags().BoolVar(&o.onlyWatch, "follow", false, "follow the current rollout, which is the default without --image and --restart")
	o.waves.add(cmd.Flags())
	cmd.Flags().DurationVar(&o.maxWait, "max-wait", cli.DefaultMaxWait, "do not start a rollout that would take longer than this, and stop watching after this time")
	cmd.Flags().BoolVar(&o.allowMissing, "allow-missing", false, "start the rollout even if the registry does not have an image")
	o.dry.AddFlag(cmd)
	return cmd
}

func (o *rolloutOptions) run(ctx context.Context, c *cluster.Cluster) error {
	if o.onlyWatch && len(o.waves.given) > 0 {
		if err := o.setWaves(ctx, c); err != nil || o.dry.On() {
			return err
		}
	}
	w, err := cluster.ReadWorkload(ctx, c.Client, c.Namespace, o.Target)
	if err != nil {
		return err
	}
	if w.Kind.IsSet() {
		return o.runInPlace(ctx, c, w)
	}
	if !o.onlyWatch {
		if started, err := o.start(ctx, c, w); err != nil || !started {
			return err
		}
		if w, err = cluster.ReadWorkload(ctx, c.Client, c.Namespace, o.Target); err != nil { // read it again, with the change
			return err
		}
	}
	return o.watch(ctx, c, w)
}

// start prices the change and writes it. It returns false if it would take too long, and on a dry run.
func (o *rolloutOptions) start(ctx context.Context, c *cluster.Cluster, w *cluster.Workload) (started bool, err error) {
	changed, err := o.edit(ctx, c, w)
	if err != nil {
		return false, err
	}
	if w.Argo != nil && !w.Argo.Gated {
		o.s.Notef("Warning: no step of %s is %q, so its pulls are counted but not paced", o.Target, cluster.GateStep)
	}
	if workload.DeletesAllFirst(w.Object) && cluster.PullFirstOf(ctx, c.Client, changed.Object) == "" {
		o.s.Notef("Warning: strategy Recreate deletes every pod first, and pullFirst is not in effect, so Pace does not hold this rollout")
	}
	o.findRegistries(ctx, c.Client, &changed.Template.Spec)
	if err := o.checkPrice(ctx, c, changed); err != nil || o.dry.On() {
		return false, err
	}
	if err := cluster.PatchLocked(ctx, c.Client, w.Object, changed.Object); err != nil {
		return false, fmt.Errorf("starting the rollout: %w", err)
	}
	return true, nil
}

// checkPrice prints the price of a changed workload. It returns an error if an image is missing, or the rollout would take too long.
func (o *rolloutOptions) checkPrice(ctx context.Context, c *cluster.Cluster, w *cluster.Workload) error {
	cost, err := pricing.Workload(ctx, o.s, c, w)
	if apierrors.IsForbidden(err) { // a user who may not list nodes can still start a rollout
		cost.Unknown = append(cost.Unknown, fmt.Sprintf("the cost: %v", o.s.ExplainError(err)))
	} else if err != nil {
		return err
	}
	if missing := strings.Join(cost.Missing, "; "); missing != "" && !o.allowMissing {
		return fmt.Errorf("%s; pods of %s could not start, so nothing was changed. Push the image, or correct its name; --allow-missing starts the rollout anyway", missing, o.Target)
	}
	late := !cost.Finish.IsZero() && cost.Finish.To.After(o.s.Env.Now().Add(o.maxWait))
	o.announce(cost, late)
	if late {
		return &cli.CodeError{Code: cli.ExitHold}
	}
	return nil
}

// registryWithin is how long a rollout waits until Pace has read the limit of a registry that is new to it.
const registryWithin = 5 * time.Second

// findRegistries makes a PullBudget for each registry that has none, so that the first pods are paced. Pace does so only
// when a node had an answer from there: whoever makes pods must not send it to any address. It says what stays unpaced.
func (o *rolloutOptions) findRegistries(ctx context.Context, c client.Client, pod *corev1.PodSpec) {
	var census setup.Census
	census.Add(&corev1.Pod{Spec: *pod})
	budgets, err := cluster.FiguresOfBudgets(ctx, c)
	_, controllerErr := cluster.ControllerOf(ctx, c)
	if err != nil || controllerErr != nil || o.dry.On() {
		return // the price says what is not known
	}
	proposals, _ := census.Propose(ruleset.Known{Budgets: budgets})
	for _, p := range proposals {
		err := c.Get(ctx, client.ObjectKey{Name: manifests.Registries}, &rbacv1.ClusterRole{}) // without it Pace is to find none
		if err == nil {
			err = c.Create(ctx, &p.Budget, client.FieldOwner(cluster.FieldManager))
		}
		if err != nil && !apierrors.IsAlreadyExists(err) {
			o.s.Notef("No PullBudget covers %s. To pace its pulls from the first pod on, run: %s", p.Budget.Spec.Registry, ruleset.PaceIt(p.Budget.Spec.Registry))
			continue
		}
		wait, cancel := context.WithTimeout(ctx, registryWithin)
		_ = o.s.Every(wait, pricing.QuotePause, func() (bool, error) { // a registry that does not answer delays nothing further
			err := c.Get(wait, client.ObjectKeyFromObject(&p.Budget), &p.Budget)
			return err == nil && len(p.Budget.Status.Accounts) > 0 && p.Budget.Status.Accounts[0].Grade != "", nil
		})
		cancel()
	}
}

// edit returns the workload with new images or restarted, and writes nothing.
func (o *rolloutOptions) edit(ctx context.Context, c *cluster.Cluster, w *cluster.Workload) (*cluster.Workload, error) {
	if err := o.checkEditable(ctx, c, w); err != nil {
		return nil, err
	}
	next := *w
	next.Template = w.Template.DeepCopy()
	if err := o.SetImages(&next); err != nil {
		return nil, err
	}
	now := o.s.Env.Now()
	if o.restart {
		metav1.SetMetaDataAnnotation(&next.Template.ObjectMeta, restartedAt, now.Format(time.RFC3339))
	}
	changed, err := w.WithTemplate(next.Template)
	if err != nil {
		return nil, fmt.Errorf("%w; nothing was changed", err)
	}
	if o.restart && w.Argo != nil { // it has a field for this, because a new template would go through all steps
		rollout := w.Argo.Object.DeepCopy()
		changed.Object = rollout
		err = unstructured.SetNestedField(rollout.Object, now.UTC().Format(time.RFC3339), "spec", "restartAt")
	}
	o.waves.annotate(changed.Object)
	return changed, err
}

// checkEditable returns an error if somebody would undo a change of the workload, if it is paused, or if Pace would not pace it.
func (o *rolloutOptions) checkEditable(ctx context.Context, c *cluster.Cluster, w *cluster.Workload) error {
	if m := cluster.ManagedBy(w); m.Tool != "" {
		return fmt.Errorf("%s belongs to %s (%s), which would undo the change: change it there, then run `%s %s`; nothing was changed",
			o.Target, m.Tool, m.Object, o.s.Program(), shell.Command("rollout %s -n %s", o.Target, w.Namespace))
	}
	if why := cluster.PausedBy(w); why != "" {
		return &cli.CodeError{Code: cli.ExitPaused, Err: fmt.Errorf("%s is paused: %s; run `%s %s` first; nothing was changed",
			o.Target, why, o.s.Program(), shell.Command("resume %s -n %s --reason ...", o.Target, w.Namespace))}
	}
	if d := w.Deployment(); d != nil && d.Spec.Paused {
		return &cli.CodeError{Code: cli.ExitPaused, Err: fmt.Errorf("%s has spec.paused set; run `%s` first; nothing was changed", o.Target, shell.Command("kubectl rollout resume %s -n %s", o.Target, w.Namespace))}
	}
	if err := cluster.OptedIn(ctx, c.Client, w.Namespace); err != nil {
		return err
	}
	controller, err := cluster.ControllerOf(ctx, c.Client)
	return cmp.Or(err, o.s.CheckController(controller))
}

// announce prints the price, and whether the rollout starts.
func (o *rolloutOptions) announce(cost view.Cost, late bool) {
	outcome := "started; Ctrl-C stops watching, not the rollout"
	switch {
	case late:
		details := shell.Command("cost %s -n %s", o.Target, cost.Namespace)
		outcome = fmt.Sprintf("not started: it would take longer than --max-wait %s. To speed it up, authenticate with a pull secret and add a PullBudget for it, "+
			"mirror the registry, or pin images that nodes already have. `%s %s` shows the pulls that it needs. To start it anyway, raise --max-wait. Nothing was changed",
			o.maxWait, o.s.Program(), details)
	case o.dry.On():
		outcome = "dry run: nothing was changed"
	}
	priced := view.Priced{Cost: cost, Outcome: outcome, Late: late}
	_ = cli.ShowProgress(o.s, priced, view.PriceLine, view.PriceFields) // the rollout starts even if its price cannot be printed
	if !o.s.Env.Terminal {
		o.s.Notef("%s", view.PriceSentence(priced, o.s.Style()))
	}
}

// runInPlace changes a workload that deletes pods first. Unless Pace holds its deletions, it pre-pulls the images before that, so each
// pod is away for seconds and not for a pull.
func (o *rolloutOptions) runInPlace(ctx context.Context, c *cluster.Cluster, w *cluster.Workload) error {
	if o.onlyWatch {
		return o.watchInPlace(ctx, c, w.Object)
	}
	if workload.DeletesAllFirst(w.Object) {
		o.s.Notef("Warning: strategy Recreate deletes every pod first, so %s is unavailable until a new pod is ready", o.Target)
	}
	changed, err := o.edit(ctx, c, w)
	if err != nil {
		return err
	}
	o.findRegistries(ctx, c.Client, &changed.Template.Spec)
	if cluster.PullFirstOf(ctx, c.Client, changed.Object) != "" {
		if err := o.checkPrice(ctx, c, changed); err != nil {
			return err
		}
	} else if len(o.Images) > 0 && !o.allowMissing {
		prePull := &prePullOptions{WorkloadArgs: o.WorkloadArgs, s: o.s, out: "table", dry: o.dry, wait: true, timeout: o.maxWait}
		if err := prePull.run(ctx, c); err != nil || ctx.Err() != nil {
			o.s.Notef("%s was not changed, because its nodes do not have the images yet", o.Target)
			return err
		}
	}
	if o.dry.On() {
		return nil
	}
	if err := cluster.PatchLocked(ctx, c.Client, w.Object, changed.Object); err != nil {
		return fmt.Errorf("starting the rollout: %w", err)
	}
	if workload.UpdatesOnDelete(w.Object) {
		o.s.Notef("%s has the update strategy OnDelete, so each pod is updated only after you delete it", o.Target)
		return nil
	}
	return o.watchInPlace(ctx, c, changed.Object)
}
