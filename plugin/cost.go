package plugin

import (
	"cmp"
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/plan/importer"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/view"
)

type costOptions struct {
	cli.WorkloadArgs
	manifests importer.ManifestReader
	s         *cli.Session
	out       cli.Output
	nodes     pricing.NodeFlags
}

func newCost(s *cli.Session) *cobra.Command {
	o := &costOptions{s: s}
	cmd := &cobra.Command{
		Use:   "cost [TYPE/NAME [--image CONTAINER=IMAGE] | -f FILE | -k DIR | nodepool/NAME --nodes N | upgrade nodepool/NAME]",
		Short: "Estimate a rollout or new nodes now, against the remaining quota",
		Long: "Estimate how many image pulls a change needs and whether they fit into the remaining quota of\n" +
			"each registry's rate limit. The command changes nothing.\n\n" +
			"  TYPE/NAME              all pods of a deploy, sts, ds or rollout; --image sets new images\n" +
			"  -f FILE, -k DIR        every workload in the manifests, including custom resources\n" +
			"  nodepool/NAME          new nodes, with their DaemonSets and the pending pods that fit on them\n" +
			"  upgrade nodepool/NAME  the replacement of all nodes in a pool, including the pods that move to new nodes\n\n" +
			"A node that already has an image needs no pull. Anything that Pace cannot determine is listed as\n" +
			"unknown. Without a kubeconfig, -f and -k assume that every pod runs on a new node.\n\n" +
			"Exit codes: 0 all pods can start now, 1 error or image not found in its registry, 2 invalid usage,\n" +
			"3 some pods would wait, 5 without a cluster, the pulls may exceed a rate limit.",
		Example: s.Examples("cost deploy/api -n shop --image api=docker.io/acme/api:2.4.1", "cost -f api.yaml -f jobs/", "cost -k overlays/production -o json",
			"cost nodepool/general --nodes 40", "cost upgrade nodepool/general"),
		Args:    cli.ArgCount(0, 2),
		PreRunE: o.complete,
		RunE:    o.runAnywhere,
	}
	o.out.AddFlag(cmd, "table")
	cmd.Flags().StringArrayVar(&o.ImageFlags, "image", nil, "new image of a container, as CONTAINER=IMAGE; may be repeated")
	o.manifests.AddFlags(cmd, "to estimate")
	o.nodes.AddFlags(cmd.Flags())
	return cmd
}

func (o *costOptions) complete(cmd *cobra.Command, args []string) error {
	if len(args) == 2 { // upgrade nodepool/NAME
		if o.nodes.Upgrade = args[0] == "upgrade"; !o.nodes.Upgrade {
			return cli.Usagef("too many arguments (%q); usage: %s", args[1], cmd.UseLine())
		}
		args = args[1:]
	}
	if len(args) == 1 && (o.nodes.Upgrade || cmd.Flags().Changed("nodes")) {
		args = []string{cli.AsPool(args[0])}
	}
	inFiles := o.manifests.Given()
	if (len(args) == 1) == inFiles {
		return cli.Usagef("specify a workload or a file; usage: %s", cmd.UseLine())
	}
	if err := o.Parse(args); err != nil {
		return err
	}
	switch {
	case o.Target.Kind == cluster.NodePool && len(o.Images) > 0:
		return cli.Usagef("--image requires a workload; usage: %s", cmd.UseLine())
	case o.Target.Kind == cluster.NodePool:
		return o.nodes.Validate(cmd)
	case o.nodes.Upgrade:
		return cli.Usagef("upgrade requires nodepool/NAME; usage: %s", cmd.UseLine())
	case cmd.Flags().Changed("nodes") || cmd.Flags().Changed("pool-label"):
		return cli.Usagef("--nodes and --pool-label require nodepool/NAME; usage: %s", cmd.UseLine())
	case !inFiles && o.Target.Kind.IsSet():
		return nil
	case !inFiles:
		return o.Target.Paced()
	}
	return o.manifests.ReadAll(cmd.Context(), o.s, o.Images, importer.PodsOfOperators(cmd.Context(), o.s))
}

func (o *costOptions) run(ctx context.Context, c *cluster.Cluster) error {
	if o.Target.Kind == cluster.NodePool {
		o.nodes.Steps = !o.out.ForPeople() // the page does not show them
		cost, err := pricing.Nodes(ctx, o.s, c, o.Target.Name, o.nodes)
		if err != nil {
			return err
		}
		err = cli.ExitIf(cli.Show(o.s, o.out, cost, view.NodeCostPage), len(cost.LostImages) > 0, cli.ExitError)
		return cli.ExitIf(err, cost.Verdict == v1alpha1.QuoteHold, cli.ExitHold)
	}
	priced := o.manifests.WorkloadsIn(c.Namespace)
	if len(priced) == 0 {
		w, err := cluster.ReadWorkload(ctx, c.Client, c.Namespace, o.Target)
		if err != nil {
			return err
		}
		priced = []*cluster.Workload{w}
	}
	for _, w := range priced {
		w.Namespace = cmp.Or(w.Namespace, c.Namespace)
		if w.Argo != nil && len(w.Template.Spec.Containers) == 0 {
			// The pods of this Rollout are described by a Deployment in the cluster, not in the files.
			source, err := cluster.DeploymentOf(ctx, c.Client, w.Namespace, w.Argo.Source)
			if err != nil {
				return err
			}
			w.Template = &source.Spec.Template
		}
	}
	if err := o.SetImages(priced...); err != nil {
		return err
	}
	waits, missing := false, false
	for i, w := range priced {
		cost, err := pricing.Workload(ctx, o.s, c, w)
		if err != nil {
			return err
		}
		o.s.Separator(o.out, i)
		if err := cli.Show(o.s, o.out, cost, view.CostPage); err != nil {
			return err
		}
		waits, missing = waits || cost.Verdict == v1alpha1.QuoteHold, missing || len(cost.Missing) > 0
	}
	return cli.ExitIf(cli.ExitIf(o.manifests.Err(), missing, cli.ExitError), waits, cli.ExitHold)
}

// runAnywhere prices with the cluster, or files alone if no cluster is named, as in CI.
func (o *costOptions) runAnywhere(cmd *cobra.Command, _ []string) error {
	c, err := o.s.Connect()
	switch {
	case errors.Is(err, cluster.ErrNoKubeconfig) && o.manifests.Given():
		return o.priceFiles()
	case err != nil:
		return err
	}
	return o.run(cmd.Context(), c)
}
