// Package order writes the orders of pause, resume and expedite to the objects that they are about.
package order

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Options are for pause, resume and expedite. These give an order to the controller: an annotation on an object,
// with a reason and a name.
type Options struct {
	Session *cli.Session
	Verb    string // as in the JSON output, where expedite is "release"
	Reason  string
	AtOnce  bool
	Output  cli.Output
	DryRun  cli.DryRun

	// Set by connect.
	Cluster    *cluster.Cluster
	Controller view.Controller
	Result     view.Order
}

func (o *Options) AddFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.Reason, "reason", "", "reason to record on the object and in an Event (required)")
	o.DryRun.AddFlag(cmd)
	o.Output.AddFlag(cmd, "table")
}

// Connect checks the reason, and reads who gives the order and whether a controller works.
func (o *Options) Connect(ctx context.Context) (err error) {
	switch {
	case strings.TrimSpace(o.Reason) == "":
		return cli.Usagef("--reason is required; it is recorded on the object and in an Event")
	case len(o.Reason) > 500:
		return cli.Usagef("--reason is %d bytes long, and the maximum is 500", len(o.Reason))
	}
	if o.Cluster, err = o.Session.Connect(); err != nil {
		return err
	}
	o.Controller, err = cluster.ControllerOf(ctx, o.Cluster.Client)
	o.Result = view.Order{Verb: o.Verb, Reason: o.Reason, By: cluster.WhoAmI(ctx, o.Cluster.Client), DryRun: o.DryRun.On(), Objects: []view.Ordered{}}
	return err
}

func (o *Options) Annotation() v1alpha1.Order {
	return v1alpha1.Order{By: o.Result.By, Reason: o.Reason, Now: o.AtOnce, At: o.Session.Env.Now()}
}

// Patch writes what change does to obj; change returns false if there is nothing to do. done says it in a word, as
// "paused". The controller records orders as Events; if it does not work, patch does.
func (o *Options) Patch(ctx context.Context, t cluster.Target, obj client.Object, done string, change func(client.Object) bool) error {
	before := obj.DeepCopyObject().(client.Object)
	entry := view.Ordered{Namespace: obj.GetNamespace(), Object: t.String(), Change: done}
	changed := change(obj)
	if !changed {
		entry.Change = "unchanged"
	} else if o.DryRun != "client" {
		if err := cluster.PatchLocked(ctx, o.DryRun.Client(o.Cluster.Client), before, obj); err != nil {
			return fmt.Errorf("writing %s: %w", t, err)
		}
	}
	o.Result.Objects = append(o.Result.Objects, entry)
	if !changed || o.DryRun.On() || o.Controller.Alive(o.Session.Env.Now()) {
		return nil
	}
	event := cmp.Or(map[string]string{"pause": "Paused", "resume": "Resumed"}[o.Verb], "Override")
	note := fmt.Sprintf("%s by %s: %s", done, o.Result.By, o.Reason)
	if err := cluster.Record(ctx, o.Cluster.Client, obj, o.Session.Env.Now(), event, note); err != nil {
		o.Session.Notef("the change was made, but its Event could not be recorded: %v", err)
	}
	return nil
}

// AsCommand makes cmd an order for one object, which carryOut gives.
func (o *Options) AsCommand(cmd *cobra.Command, carryOut func(context.Context, cluster.Target, client.Object) error) *cobra.Command {
	cmd.Args = cli.ArgCount(1, 1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		t, err := cli.ParseTarget(args[0], o.Verb, append(cluster.RollingKinds(), cluster.PullBudget)...)
		if err != nil {
			return err
		}
		ctx := cmd.Context()
		if err := o.Connect(ctx); err != nil {
			return err
		}
		if err := o.Session.RefuseSkew(o.Controller); err != nil {
			return err
		}
		obj, err := cluster.GetObject(ctx, o.Cluster.Client, o.Cluster.Namespace, t)
		if err != nil {
			return err
		}
		if err := carryOut(ctx, t, obj); err != nil {
			return err
		}
		return cli.Show(o.Session, o.Output, o.Result, view.OrderPage)
	}
	o.AddFlags(cmd)
	return cmd
}
