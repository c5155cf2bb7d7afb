package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// modeOptions are the flags of mode, and what it has read and done so far.
type modeOptions struct {
	s       *cli.Session
	out     cli.Output
	dry     cli.DryRun
	names   []string // --policy
	force   bool
	wait    bool
	timeout time.Duration
	wanted  v1alpha1.Mode // empty: only show the mode

	c *cluster.Cluster
	// policies are all of the cluster, oldest first, as they were before the change.
	policies   []v1alpha1.PacePolicy
	namespaces []corev1.Namespace // those that are opted in
	controller view.Controller
	model      view.Mode
}

func newMode(s *cli.Session) *cobra.Command {
	o := &modeOptions{s: s}
	cmd := &cobra.Command{
		Use:   "mode [shadow|enforce|off] [--dry-run] [--policy NAME]",
		Short: "Show the mode, switch Enforce mode on, or stop it",
		Long: "Show or change the mode of the PacePolicies. In Shadow mode Pace only reports which pods\n" +
			"would wait, in Enforce mode it holds pods and their deletions and evicts pods, and in Off mode\n" +
			"it does neither.\n\n" +
			"`mode enforce` first lists what will change in this cluster. With --dry-run it stops there.\n\n" +
			"`mode shadow` and `mode off` release all held pods and nodes at once, so their pulls may be\n" +
			"throttled. Held rollouts then delete their old pods, even if the new ones cannot pull. Both\n" +
			"commands wait until nothing is held and the fields of Deployments are restored. If the\n" +
			"controller is down, they do that themselves, with your permissions. Both apply to every\n" +
			"PacePolicy unless you pass --policy.\n\n" +
			"If Helm, Argo CD or Flux manages a PacePolicy, the command changes nothing, and prints the\n" +
			"value to set there. In an emergency, pass --force.\n\n" +
			"Exit codes: 0 done, 1 an error occurred, 2 invalid usage, 3 another tool manages the policy,\n" +
			"4 the mode is set but has not taken full effect within --timeout, 5 the mode is set but you\n" +
			"lack the permission to see whether anything is still held.",
		Example: s.Examples(
			"# Show the mode of each PacePolicy",
			"mode",
			"# List what Enforce mode would change, and then switch it on",
			"mode enforce --dry-run",
			"mode enforce",
			"# Stop enforcing, and wait until nothing is held",
			"mode shadow",
		),
		Args:      cli.ArgCount(0, 1),
		ValidArgs: []string{"shadow", "enforce", "off"},
		PreRunE:   o.complete,
		RunE:      s.WithCluster(o.run),
	}
	o.dry.AddFlag(cmd)
	o.out.AddFlag(cmd, "table")
	flags := cmd.Flags()
	flags.StringSliceVar(&o.names, "policy", nil, "the PacePolicies to show or change, separated by commas; enforce requires this flag if the cluster has several")
	flags.BoolVar(&o.force, "force", false, "change the mode even if Helm, Argo CD or Flux manages the PacePolicy and may change it back")
	flags.BoolVar(&o.wait, "wait", true, "wait until the controller uses the new mode, and after shadow or off until nothing is held")
	flags.DurationVar(&o.timeout, "timeout", 5*time.Minute, "how long to wait")
	return cmd
}

func (o *modeOptions) complete(cmd *cobra.Command, args []string) error {
	if o.timeout <= 0 {
		return cli.Usagef("--timeout must be a duration above zero, not %s", o.timeout)
	}
	if cmd.Flags().Changed("policy") && len(o.names) == 0 { // an unset variable in a script must not select every policy
		return cli.Usagef("--policy needs the name of a PacePolicy")
	}
	if len(args) == 0 {
		if o.dry.On() || o.force {
			return cli.Usagef("--dry-run and --force require a mode; usage: %s", cmd.UseLine())
		}
		return nil
	}
	name := strings.ToLower(args[0])
	o.wanted = map[string]v1alpha1.Mode{"shadow": v1alpha1.Shadow, "enforce": v1alpha1.Enforce, "off": v1alpha1.Off}[name]
	return cli.OneOf("mode", name, cmd.ValidArgs...)
}

func (o *modeOptions) run(ctx context.Context, c *cluster.Cluster) error {
	o.c = c
	if err := o.read(ctx); err != nil {
		return err
	}
	if o.wanted == "" {
		o.s.WarnOfSkew(o.controller)
		return cli.Show(o.s, o.out, o.model, view.ModePage)
	}
	if err := o.plan(ctx); err != nil {
		return err
	}
	if o.out.ForPeople() { // people read what will change before it does
		if err := cli.Show(o.s, o.out, o.model, view.ModePlanPage); err != nil {
			return err
		}
	}
	if err := o.change(ctx); err != nil {
		return err
	}
	codes := map[string]int{view.ModeManaged: cli.ExitHold, view.ModeUnfinished: cli.ExitPaused, view.ModeUnconfirmed: cli.ExitUnknown}
	code, failed := codes[o.model.Result]
	return cli.ExitIf(cli.Show(o.s, o.out, o.model, view.ModeResultPage), failed, code)
}

// read reads the policies, the namespaces that they reach, and the state of the controller.
func (o *modeOptions) read(ctx context.Context) (err error) {
	o.model = view.Mode{Requested: string(o.wanted), DryRun: o.dry.On(), Policies: []view.PolicyMode{}}
	if o.policies, err = cluster.Policies(ctx, o.c.Client); err != nil && !meta.IsNoMatchError(err) {
		return err
	}
	for _, name := range o.names {
		if !slices.ContainsFunc(o.policies, func(p v1alpha1.PacePolicy) bool { return p.Name == name }) {
			return fmt.Errorf("there is no PacePolicy %q; `%s mode` lists them", name, o.s.Program())
		}
	}
	if err := o.readController(ctx); err != nil {
		return err
	}
	o.namespaces, err = inventory.ListOptedIn(ctx, o.c.Client)
	namespacesRead := err == nil
	if err := o.unseen(err, "the opted-in namespaces"); err != nil {
		return err
	}
	allEnforced := rulesWith(o.policies, v1alpha1.Enforce, func(v1alpha1.PacePolicy) bool { return true })
	for _, p := range o.selected() {
		row := view.PolicyMode{Name: p.Name, Mode: string(modeOf(p)), Manager: managerOf(&p)}
		if namespacesRead {
			reached := lists.Filter(o.namespaces, func(ns corev1.Namespace) bool { return slices.Contains(allEnforced.EnforcedBy(&ns), p.Name) })
			row.Namespaces = lists.Map(reached, func(ns corev1.Namespace) string { return ns.Name })
		}
		o.model.Policies = append(o.model.Policies, row)
	}
	return nil
}

// readController takes a controller that the user may not see as working, so that nothing is released past it.
func (o *modeOptions) readController(ctx context.Context) (err error) {
	o.controller, err = cluster.ControllerOf(ctx, o.c.Client)
	if apierrors.IsForbidden(err) {
		o.controller = view.Controller{Installed: true, Heartbeat: o.s.Env.Now()}
	}
	o.model.ControllerWorks = o.controller.Alive(o.s.Env.Now())
	return o.unseen(err, "the controller's heartbeats")
}

// unseen notes what the user may not read, and returns every other error.
func (o *modeOptions) unseen(err error, things string) error {
	var notes []string
	err = cluster.Unseen(err, &notes, things+", because you lack the permission to read them")
	o.model.Unknown = lists.AppendNew(o.model.Unknown, notes...)
	return err
}

func (o *modeOptions) isSelected(p v1alpha1.PacePolicy) bool {
	return len(o.names) == 0 || slices.Contains(o.names, p.Name)
}

func (o *modeOptions) selected() []v1alpha1.PacePolicy { return lists.Filter(o.policies, o.isSelected) }

func modeOf(p v1alpha1.PacePolicy) v1alpha1.Mode { return cmp.Or(p.Spec.Mode, v1alpha1.Enforce) }

// withMode returns the policies as they would be if some of them had another mode.
func withMode(policies []v1alpha1.PacePolicy, mode v1alpha1.Mode, changes func(v1alpha1.PacePolicy) bool) []v1alpha1.PacePolicy {
	return lists.Map(policies, func(p v1alpha1.PacePolicy) v1alpha1.PacePolicy {
		p.Spec.Mode = modeOf(p)
		if changes(p) {
			p.Spec.Mode = mode
		}
		return p
	})
}

// rulesWith returns the rules of [withMode].
func rulesWith(policies []v1alpha1.PacePolicy, mode v1alpha1.Mode, changes func(v1alpha1.PacePolicy) bool) *ruleset.Rules {
	rules, _ := ruleset.NewRules(nil, withMode(policies, mode, changes)) // the controller leaves invalid policies out too
	return rules
}

// plan finds out what the new mode will change.
func (o *modeOptions) plan(ctx context.Context) error {
	if len(o.policies) == 0 {
		return fmt.Errorf("the cluster has no PacePolicy, so Pace does nothing. To create one, run `%s install`, or set policy.mode in the chart", o.s.Program())
	}
	if o.wanted != v1alpha1.Enforce {
		return o.planRelease(ctx)
	}
	if len(o.policies) > 1 && len(o.names) == 0 {
		names := lists.Map(o.policies, func(p v1alpha1.PacePolicy) string { return p.Name })
		return cli.Usagef("the cluster has several PacePolicies (%s); name those to enforce with --policy", prose.Few(names, 10))
	}
	if !o.dry.On() {
		if err := o.s.CheckController(o.controller); err != nil {
			return err
		}
	}
	return o.planEffects(ctx)
}

// change sets the mode, waits for it, and notes the result.
func (o *modeOptions) change(ctx context.Context) error {
	isManaged := func(p view.PolicyMode) bool { return p.Manager != nil && p.Mode != string(o.wanted) }
	if slices.ContainsFunc(o.model.Policies, isManaged) && !o.force {
		o.model.Result = view.ModeManaged
		o.model.Selected = o.names
		return nil
	}
	if err := o.patch(ctx); err != nil {
		return err
	}
	switch {
	case o.dry.On():
		o.model.Result = view.ModeDryRun
	case !o.wait:
		o.model.Result = view.ModeSet
	default:
		return o.await(ctx)
	}
	return nil
}

// patch writes only the mode, so all other fields stay with their owners.
func (o *modeOptions) patch(ctx context.Context) error {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"mode":%q}}`, o.wanted))
	var errs []error
	for i, p := range o.selected() {
		if modeOf(p) == o.wanted || o.dry == "client" {
			continue
		}
		_, isApplied := p.Annotations[corev1.LastAppliedConfigAnnotation]
		row := &o.model.Policies[i]
		// One policy that cannot be changed must not keep the others enforcing.
		if err := o.dry.Client(o.c.Client).Patch(ctx, p.DeepCopy(), patch, client.FieldOwner(cluster.FieldManager)); err != nil {
			errs = append(errs, fmt.Errorf("PacePolicy %s is still in %s mode: %w", p.Name, row.Mode, err))
			continue
		}
		if !o.dry.On() {
			row.Previous = row.Mode
			row.Mode = string(o.wanted)
			row.Applied = isApplied
		}
	}
	return errors.Join(errs...)
}

// await waits until the new mode has taken full effect.
func (o *modeOptions) await(ctx context.Context) error {
	deadline := o.s.Env.Now().Add(o.timeout)
	o.model.Result = view.ModeUnfinished
	err := o.s.Every(ctx, time.Second, func() (bool, error) {
		done, err := o.settle(ctx)
		return done || o.s.Env.Now().After(deadline), err
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("the mode was set to %s, but %w", o.wanted, err)
	}
	return nil // after an interruption, the result says what is left
}

// settle looks at the cluster once, and reports whether the wait is over.
func (o *modeOptions) settle(ctx context.Context) (bool, error) {
	policies, err := cluster.Policies(ctx, o.c.Client)
	if err != nil {
		return false, err
	}
	isObserved := true
	for _, p := range lists.Filter(policies, o.isSelected) {
		if modeOf(p) != o.wanted {
			return false, fmt.Errorf("another client has set PacePolicy %s to %s mode since. If a tool syncs the policy, suspend it, and run this command again", p.Name, modeOf(p))
		}
		isObserved = isObserved && p.Status.ObservedGeneration >= p.Generation
	}
	if err := o.readController(ctx); err != nil {
		return false, err
	}
	if o.wanted != v1alpha1.Enforce {
		return o.settleHolds(ctx, isObserved)
	}
	if isObserved {
		o.model.Result = view.ModeDone
	}
	return isObserved, nil
}
