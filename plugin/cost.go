package plugin

import (
	"cmp"
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

type costOptions struct {
	workloadArgs
	manifests manifestReader
	s         *session
	out       output
	nodes     nodeFlags
}

func newCost(s *session) *cobra.Command {
	o := &costOptions{s: s}
	cmd := &cobra.Command{
		Use:   "cost [TYPE/NAME [--image CONTAINER=IMAGE] | -f FILE | -k DIR | nodepool/NAME --nodes N | upgrade nodepool/NAME]",
		Short: "Estimate the image pulls of a rollout or of new nodes, and whether pods would wait",
		Long: "Estimate how many image pulls a change needs and whether they fit into the remaining quota of\n" +
			"each registry's rate limit. The command changes nothing.\n\n" +
			"  TYPE/NAME              all pods of a Deployment or Argo Rollout; --image sets new images\n" +
			"  -f FILE, -k DIR        every workload in the manifests, including custom resources\n" +
			"  nodepool/NAME          new nodes, with their DaemonSets and the pending pods that fit on them\n" +
			"  upgrade nodepool/NAME  the replacement of all nodes in a pool, including the pods that move to new nodes\n\n" +
			"A node that already has an image needs no pull. Anything that Pace cannot determine is listed as\n" +
			"unknown. Without a kubeconfig, -f and -k assume that every pod runs on a new node.\n\n" +
			"Exit codes: 0 all pods can start now, 1 error or image not found in its registry, 2 invalid usage,\n" +
			"3 some pods would wait.",
		Example: s.examples("cost deploy/api -n shop --image api=docker.io/acme/api:2.4.1", "cost -f api.yaml -f jobs/", "cost -k overlays/production -o json",
			"cost nodepool/general --nodes 40", "cost upgrade nodepool/general"),
		Args:    argCount(0, 2),
		PreRunE: o.complete,
		RunE:    o.runAnywhere,
	}
	o.out.add(cmd, "table")
	cmd.Flags().StringArrayVar(&o.imageFlags, "image", nil, "new image of a container, as CONTAINER=IMAGE; may be repeated")
	o.manifests.flags(cmd, "to estimate")
	o.nodes.add(cmd.Flags())
	return cmd
}

func (o *costOptions) complete(cmd *cobra.Command, args []string) error {
	if len(args) == 2 { // upgrade nodepool/NAME
		if o.nodes.upgrade = args[0] == "upgrade"; !o.nodes.upgrade {
			return usagef("too many arguments (%q); usage: %s", args[1], cmd.UseLine())
		}
		args = args[1:]
	}
	if len(args) == 1 && (o.nodes.upgrade || cmd.Flags().Changed("nodes")) {
		args = []string{asPool(args[0])}
	}
	inFiles := o.manifests.given()
	if (len(args) == 1) == inFiles {
		return usagef("specify a workload or a file; usage: %s", cmd.UseLine())
	}
	if err := o.parse(args); err != nil {
		return err
	}
	switch {
	case o.target.Kind == cluster.NodePool && len(o.images) > 0:
		return usagef("--image requires a workload; usage: %s", cmd.UseLine())
	case o.target.Kind == cluster.NodePool:
		return o.nodes.validate(cmd)
	case o.nodes.upgrade:
		return usagef("upgrade requires nodepool/NAME; usage: %s", cmd.UseLine())
	case cmd.Flags().Changed("nodes") || cmd.Flags().Changed("pool-label"):
		return usagef("--nodes and --pool-label require nodepool/NAME; usage: %s", cmd.UseLine())
	case !inFiles:
		return o.target.Paced()
	}
	return o.manifests.readAll(o.s, o.images, o.s.podsOfOperators(cmd.Context()))
}

func (o *costOptions) run(ctx context.Context, c *cluster.Cluster) error {
	if o.target.Kind == cluster.NodePool {
		cost, err := o.s.priceNodes(ctx, c.Client, o.target.Name, o.nodes)
		if err != nil {
			return err
		}
		return exitIf(show(o.s, o.out, cost, view.NodeCostPage), cost.Verdict == v1alpha1.QuoteHold, ExitHold)
	}
	workloads := o.manifests.workloadsIn(c.Namespace)
	if len(workloads) == 0 {
		w, err := readWorkload(ctx, c, o.target)
		if err != nil {
			return err
		}
		workloads = []workload{w}
	}
	for _, w := range workloads {
		w.Namespace = cmp.Or(w.Namespace, c.Namespace)
		if w.argo != nil && len(w.Spec.Template.Spec.Containers) == 0 {
			// The pods of this Rollout are described by a Deployment in the cluster, not in the files.
			source, err := cluster.DeploymentOf(ctx, c.Client, w.Namespace, w.argo.Source)
			if err != nil {
				return err
			}
			w.Spec.Template = source.Spec.Template
		}
	}
	if err := o.setImages(workloads...); err != nil {
		return err
	}
	waits, missing := false, false
	for i, w := range workloads {
		cost, err := o.s.price(ctx, c, w)
		if err != nil {
			return err
		}
		o.s.separator(o.out, i)
		if err := show(o.s, o.out, cost, view.CostPage); err != nil {
			return err
		}
		waits, missing = waits || cost.Verdict == v1alpha1.QuoteHold, missing || len(cost.Missing) > 0
	}
	return exitIf(exitIf(o.manifests.err(), missing, ExitError), waits, ExitHold)
}

// runAnywhere prices with the cluster, or files alone if no cluster is named, as in CI.
func (o *costOptions) runAnywhere(cmd *cobra.Command, _ []string) error {
	c, err := o.s.connect()
	switch {
	case errors.Is(err, cluster.ErrNoKubeconfig) && o.manifests.given():
		return o.priceFiles()
	case err != nil:
		return err
	}
	return o.run(cmd.Context(), c)
}
