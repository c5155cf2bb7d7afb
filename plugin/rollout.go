package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/view"
)

// restartedAt is the annotation that `kubectl rollout restart` sets.
const restartedAt = "kubectl.kubernetes.io/restartedAt"

// defaultMaxWait is the default of --max-wait: a rollout that would take longer is not started.
const defaultMaxWait = 30 * time.Minute

type rolloutOptions struct {
	workloadArgs
	s            *session
	restart      bool
	onlyWatch    bool
	maxWait      time.Duration
	allowMissing bool // start it even if a registry lacks an image
	dry          dryRun
}

func newRollout(s *session) *cobra.Command {
	o := &rolloutOptions{s: s}
	cmd := &cobra.Command{
		Use:   "rollout TYPE/NAME [--image CONTAINER=IMAGE | --restart | --follow] [--max-wait 30m]",
		Short: "Start a paced rollout and watch its progress",
		Long: "Change the image of a workload, or restart it, and watch the rollout. The command first\n" +
			"estimates how many pulls the rollout needs. It does not start a rollout that would take\n" +
			"longer than --max-wait, or whose image is missing from the registry.\n\n" +
			"DaemonSets, StatefulSets and Recreate Deployments delete each pod before they start its replacement.\n" +
			"If pullFirst is in effect for the workload, Pace holds those deletions as for any other rollout, and\n" +
			"the command shows them. Otherwise, it pre-pulls the new image of a DaemonSet or StatefulSet first,\n" +
			"so that no pod is down during a pull.\n\n" +
			"The command does not edit workloads that Argo CD, Flux or Helm manage. Change such a workload\n" +
			"at its source, and use --follow to watch the rollout.\n\n" +
			"On a terminal, progress is shown live, as a tree of nodes and pods. Otherwise, each change is\n" +
			"printed as a line of key=value pairs. Ctrl-C stops watching, but the rollout continues.\n\n" +
			"Exit codes:\n" +
			"  0  The rollout is complete.\n" +
			"  1  An error occurred.\n" +
			"  2  The command line is invalid.\n" +
			"  3  The rollout was not started, because it would take longer than --max-wait.\n" +
			"  4  The rollout is paused, or did not finish within --max-wait.",
		Example: s.examples(
			"# Roll out a new image",
			"rollout deploy/api -n shop --image api=docker.io/acme/api:2.4.1",
			"rollout ds/agent -n logs --image agent=docker.io/acme/agent:7",
			"# Restart all pods",
			"rollout deploy/api -n shop --restart",
			"# Watch a rollout that another tool started",
			"rollout deploy/api -n shop --follow",
		),
		Args: argCount(1, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			if err := o.parse(args); err != nil {
				return err
			}
			ways := slices.DeleteFunc([]bool{len(o.images) > 0, o.restart, o.onlyWatch}, func(way bool) bool { return !way })
			if len(ways) != 1 {
				return usagef("specify exactly one of --image, --restart and --follow; usage: %s", cmd.UseLine())
			}
			if o.maxWait <= 0 {
				return usagef("--max-wait must be more than 0, such as 30m")
			}
			if deletesFirst(o.target.Kind) {
				return nil
			}
			return o.target.Paced()
		},
		RunE: s.withCluster(o.run),
	}
	cmd.Flags().StringArrayVar(&o.imageFlags, "image", nil, "the new image, as CONTAINER=IMAGE; may be repeated")
	cmd.Flags().BoolVar(&o.restart, "restart", false, "restart all pods")
	cmd.Flags().BoolVar(&o.onlyWatch, "follow", false, "watch the current rollout without changing anything")
	cmd.Flags().DurationVar(&o.maxWait, "max-wait", defaultMaxWait, "do not start a rollout that would take longer than this, and stop watching after this time")
	cmd.Flags().BoolVar(&o.allowMissing, "allow-missing", false, "start the rollout even if the registry does not have an image")
	o.dry.add(cmd)
	return cmd
}

func (o *rolloutOptions) run(ctx context.Context, c *cluster.Cluster) error {
	if deletesFirst(o.target.Kind) {
		return o.runInPlace(ctx, c)
	}
	w, err := readWorkload(ctx, c, o.target)
	if err != nil {
		return err
	}
	if !o.onlyWatch {
		if started, err := o.start(ctx, c, w); err != nil || !started {
			return err
		}
		if w, err = readWorkload(ctx, c, o.target); err != nil { // read it again, with the change
			return err
		}
	}
	return o.watch(ctx, c, w)
}

// start prices the change and writes it. It returns false if it would take too long, and on a dry run.
func (o *rolloutOptions) start(ctx context.Context, c *cluster.Cluster, w workload) (started bool, err error) {
	changed := w.Deployment.DeepCopy()
	if err := o.edit(ctx, c, changed); err != nil {
		return false, err
	}
	before, after, err := w.edited(changed, o.restart, o.s.env.Now())
	if err != nil {
		return false, err
	}
	if w.argo != nil && !w.argo.Gated {
		o.s.notef("Warning: no step of %s is %q, so its pulls are counted but not paced", o.target, gateStep)
	}
	if isRecreate(changed) && pullFirstOf(ctx, c.Client, changed) == "" {
		o.s.notef("Warning: strategy Recreate deletes every pod first, and pullFirst is not in effect, so Pace does not hold this rollout")
	}
	o.findRegistries(ctx, c.Client, changed)
	if err := o.checkPrice(ctx, c, workload{Deployment: changed, argo: w.argo}); err != nil || o.dry.on() {
		return false, err
	}
	if err := cluster.PatchLocked(ctx, c.Client, before, after); err != nil {
		return false, fmt.Errorf("starting the rollout: %w", err)
	}
	return true, nil
}

// checkPrice prints the price of a changed workload. It returns an error if an image is missing, or the rollout would take too long.
func (o *rolloutOptions) checkPrice(ctx context.Context, c *cluster.Cluster, w workload) error {
	cost, err := o.s.price(ctx, c, w)
	if apierrors.IsForbidden(err) { // a user who may not list nodes can still start a rollout
		cost.Unknown = append(cost.Unknown, fmt.Sprintf("the cost: %v", o.s.explainError(err)))
	} else if err != nil {
		return err
	}
	if missing := strings.Join(cost.Missing, "; "); missing != "" && !o.allowMissing {
		return fmt.Errorf("%s; pods of %s could not start, so nothing was changed. Push the image, or correct its name; --allow-missing starts the rollout anyway", missing, o.target)
	}
	late := !cost.Finish.IsZero() && cost.Finish.To.After(o.s.env.Now().Add(o.maxWait))
	o.announce(cost, late)
	if late {
		return &exitError{code: ExitHold}
	}
	return nil
}

// registryWithin is how long a rollout waits until Pace has read the limit of a registry that is new to it.
const registryWithin = 5 * time.Second

// findRegistries makes a PullBudget for each registry that has none, so that the first pods are paced. Pace does so only
// when a node had an answer from there: whoever makes pods must not send it to any address. It says what stays unpaced.
func (o *rolloutOptions) findRegistries(ctx context.Context, c client.Client, d *appsv1.Deployment) {
	var census setup.Census
	census.Add(&corev1.Pod{Spec: d.Spec.Template.Spec})
	budgets, err := cluster.Budgets(ctx, c)
	_, controllerErr := cluster.ControllerOf(ctx, c)
	if err != nil || controllerErr != nil || o.dry.on() {
		return // the price says what is not known
	}
	proposals, _ := census.Propose(kube.Known{Budgets: budgets})
	for _, p := range proposals {
		err := c.Get(ctx, client.ObjectKey{Name: manifests.Registries}, &rbacv1.ClusterRole{}) // without it Pace is to find none
		if err == nil {
			err = c.Create(ctx, &p.Budget, client.FieldOwner(cluster.FieldManager))
		}
		if err != nil && !apierrors.IsAlreadyExists(err) {
			o.s.notef("No PullBudget covers %s. To pace its pulls from the first pod on, run: %s", p.Budget.Spec.Registry, kube.PaceIt(p.Budget.Spec.Registry))
			continue
		}
		wait, cancel := context.WithTimeout(ctx, registryWithin)
		_ = o.s.every(wait, quotePause, func() (bool, error) { // a registry that does not answer delays nothing further
			err := c.Get(wait, client.ObjectKeyFromObject(&p.Budget), &p.Budget)
			return err == nil && len(p.Budget.Status.Accounts) > 0 && p.Budget.Status.Accounts[0].Grade != "", nil
		})
		cancel()
	}
}

// edit sets the images of d, or restarts it, and writes nothing. It returns an error if somebody would undo the change, if
// the workload is paused, or if Pace would not pace it.
func (o *rolloutOptions) edit(ctx context.Context, c *cluster.Cluster, d *appsv1.Deployment) error {
	if m := cluster.ManagedBy(d); m.Tool != "" {
		return fmt.Errorf("%s belongs to %s (%s), which would undo the change: change it there, then run `%s %s`; nothing was changed",
			o.target, m.Tool, m.Object, o.s.env.program(), shell.Command("rollout %s -n %s --follow", o.target, d.Namespace))
	}
	if why := cluster.PausedBy(d); why != "" {
		return &exitError{ExitPaused, fmt.Errorf("%s is paused: %s; run `%s %s` first; nothing was changed",
			o.target, why, o.s.env.program(), shell.Command("resume %s -n %s --reason ...", o.target, d.Namespace))}
	}
	if d.Spec.Paused {
		return &exitError{ExitPaused, fmt.Errorf("%s has spec.paused set; run `%s` first; nothing was changed", o.target, shell.Command("kubectl rollout resume %s -n %s", o.target, d.Namespace))}
	}
	if err := cluster.OptedIn(ctx, c.Client, d.Namespace); err != nil {
		return err
	}
	if o.restart {
		metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, restartedAt, o.s.env.Now().Format(time.RFC3339))
	}
	controller, err := cluster.ControllerOf(ctx, c.Client)
	return cmp.Or(err, o.s.checkController(controller), o.setImages(workload{Deployment: d}))
}

// announce prints the price, and whether the rollout starts.
func (o *rolloutOptions) announce(cost view.Cost, late bool) {
	outcome := "started; Ctrl-C stops watching, not the rollout"
	switch {
	case late:
		details := shell.Command("cost %s -n %s", o.target, cost.Namespace)
		if deletesFirst(o.target.Kind) { // cost takes these kinds only from files
			details = shell.Command("prepull %s -n %s --dry-run", o.target, cost.Namespace)
		}
		outcome = fmt.Sprintf("not started: it would take longer than --max-wait %s. To speed it up, authenticate with a pull secret and add a PullBudget for it, "+
			"mirror the registry, or pin images that nodes already have. `%s %s` shows the pulls that it needs. To start it anyway, raise --max-wait. Nothing was changed",
			o.maxWait, o.s.env.program(), details)
	case o.dry.on():
		outcome = "dry run: nothing was changed"
	}
	// The rollout starts even if its price cannot be printed.
	_ = showProgress(o.s, view.Priced{Cost: cost, Outcome: outcome, Late: late}, view.PriceLine, view.PriceFields)
}

// deletesFirst reports whether such a workload deletes a pod before it starts the next one. The pod is then away for as
// long as its node pulls.
func deletesFirst(k cluster.Kind) bool { return k == cluster.DaemonSet || k == cluster.StatefulSet }

// podCounts returns how many pods such a workload has. current is false as long as its controller has not seen the last
// change.
func podCounts(obj client.Object) (updated, ready, wanted int32, current bool) {
	switch w := obj.(type) {
	case *appsv1.DaemonSet:
		s := w.Status
		return s.UpdatedNumberScheduled, s.NumberReady, s.DesiredNumberScheduled, s.ObservedGeneration >= w.Generation
	case *appsv1.StatefulSet:
		updated, wanted = w.Status.UpdatedReplicas, ptr.Deref(w.Spec.Replicas, 1)
		if r := w.Spec.UpdateStrategy.RollingUpdate; r != nil {
			// Pods below the partition keep the old template. Partition 2 of 5: done when 3 are updated.
			updated = min(wanted, updated+ptr.Deref(r.Partition, 0))
		}
		return updated, w.Status.ReadyReplicas, wanted, w.Status.ObservedGeneration >= w.Generation
	}
	return 0, 0, 0, false
}

// runInPlace changes a workload that deletes pods first. Unless Pace holds its deletions, it pre-pulls the images before that, so each
// pod is away for seconds and not for a pull.
func (o *rolloutOptions) runInPlace(ctx context.Context, c *cluster.Cluster) error {
	obj, err := getObject(ctx, c.Client, c.Namespace, o.target)
	switch {
	case err != nil:
		return err
	case o.onlyWatch:
		return o.watchInPlace(ctx, c, obj)
	}
	before := obj.DeepCopyObject().(client.Object)
	asDeployment := &appsv1.Deployment{TypeMeta: metav1.TypeMeta{Kind: string(o.target.Kind)}}
	var template *corev1.PodTemplateSpec
	onDelete := false // a pod changes only after somebody deletes the old one
	switch w := obj.(type) {
	case *appsv1.DaemonSet:
		asDeployment.ObjectMeta, template = w.ObjectMeta, &w.Spec.Template
		onDelete = w.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType
	case *appsv1.StatefulSet:
		asDeployment.ObjectMeta, template = w.ObjectMeta, &w.Spec.Template
		asDeployment.Spec.Replicas = w.Spec.Replicas
		onDelete = w.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType
		if w.Spec.UpdateStrategy.Type == appsv1.RecreateStatefulSetStrategyType {
			o.s.notef("Warning: strategy Recreate deletes every pod first, so %s is unavailable until a new pod is ready", o.target)
		}
	}
	asDeployment.Spec.Template = *template
	if err := o.edit(ctx, c, asDeployment); err != nil {
		return err
	}
	*template = asDeployment.Spec.Template
	o.findRegistries(ctx, c.Client, asDeployment)
	if pullFirstOf(ctx, c.Client, obj) != "" {
		if err := o.checkPrice(ctx, c, workload{Deployment: withClaims(asDeployment, obj), object: obj}); err != nil {
			return err
		}
	} else if len(o.images) > 0 && !o.allowMissing {
		prePull := &prePullOptions{workloadArgs: o.workloadArgs, s: o.s, out: "table", dry: o.dry, wait: true, timeout: o.maxWait}
		if err := prePull.run(ctx, c); err != nil || ctx.Err() != nil {
			o.s.notef("%s was not changed, because its nodes do not have the images yet", o.target)
			return err
		}
	}
	if o.dry.on() {
		return nil
	}
	if err := cluster.PatchLocked(ctx, c.Client, before, obj); err != nil {
		return fmt.Errorf("starting the rollout: %w", err)
	}
	if onDelete {
		o.s.notef("%s has the update strategy OnDelete, so each pod is updated only after you delete it", o.target)
		return nil
	}
	return o.watchInPlace(ctx, c, obj)
}

// withClaims returns the description of a workload with the volumes that a StatefulSet adds to its pods. Without them, the API server
// rejects the dry-run pod that asks for the price.
func withClaims(described *appsv1.Deployment, workload client.Object) *appsv1.Deployment {
	set, isSet := workload.(*appsv1.StatefulSet)
	if !isSet {
		return described
	}
	described = described.DeepCopy()
	pod := &described.Spec.Template.Spec
	for _, claim := range set.Spec.VolumeClaimTemplates {
		if !slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == claim.Name }) {
			source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name + "-" + set.Name + "-0"}}
			pod.Volumes = append(pod.Volumes, corev1.Volume{Name: claim.Name, VolumeSource: source})
		}
	}
	return described
}

// watchInPlace shows every change until all pods are updated and ready.
func (o *rolloutOptions) watchInPlace(ctx context.Context, c *cluster.Cluster, obj client.Object) error {
	model, shown := view.InPlace{Workload: o.target.String(), Started: o.s.env.Now(), State: view.Progressing}, view.InPlace{}
	wait := patience{started: model.Started, timeout: o.maxWait, flag: "--max-wait", remark: "the rollout continues"}
	if o.s.env.Terminal {
		return o.drawInPlace(ctx, c, obj, wait)
	}
	return o.s.waitUntilDone(ctx, c.Client, obj, wait, func() (string, error) {
		current := false
		model.New, model.Ready, model.Wanted, current = podCounts(obj)
		model.At = o.s.env.Now()
		if !current {
			return model.State, nil
		}
		model.HeldDeletion = o.heldDeletion(ctx, c)
		switch {
		case model.New >= model.Wanted && model.Ready >= model.Wanted:
			model.State = view.Done
		case model.HeldDeletion != nil:
			model.State = stateOfHeldDeletion(obj)
		default:
			model.State = view.Progressing
		}
		if shown.Same(model) {
			return model.State, nil
		}
		shown = model
		return model.State, view.InPlaceLine(o.s.env.Out, model, o.s.style())
	})
}

// heldDeletion returns the held deletions of the workload, or nil if there are none or the user may not list pods.
func (o *rolloutOptions) heldDeletion(ctx context.Context, c *cluster.Cluster) *view.HeldDeletion {
	kept, _ := cluster.KeptPods(ctx, c.Client, c.Namespace)
	kept = view.Where(kept, func(p corev1.Pod) bool { return cluster.OwnerOf(&p) == o.target.String() })
	if len(kept) == 0 {
		return nil
	}
	budgets, _ := cluster.Budgets(ctx, c.Client) // without them, the marks of the pods give the reason
	return deletionOfOne(ctx, c.Client, kept, newHoldReasons(budgets))
}

// drawInPlace is watchInPlace on a terminal.
func (o *rolloutOptions) drawInPlace(ctx context.Context, c *cluster.Cluster, obj client.Object, wait patience) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reader := o.s.newTreeReader(c, o.target)
	pods, err := reader.watchPodsOf(ctx, obj)
	if err == nil {
		err = reader.watchNodes(ctx)
	}
	if err != nil {
		return o.s.stoppedWatching(ctx, wait.remark, err)
	}
	screen := liveScreen{s: o.s}
	return o.s.waitUntilDone(ctx, c.Client, obj, wait, func() (string, error) {
		reader.refresh(ctx)
		tree := reader.ofInPlace(ctx, obj, pods)
		return tree.State, screen.drawTree(tree)
	})
}
