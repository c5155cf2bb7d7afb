package plugin

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor/audit"
	"github.com/pullpace/pace/plugin/view"
)

func newAudit(s *cli.Session) *cobra.Command {
	var out cli.Output
	var all, fromNodes bool
	cmd := &cobra.Command{
		Use:   "audit",
		Short: "List images in use that can no longer be pulled",
		Long: "List the images that pods and workloads want, and that can no longer be pulled, for example\n" +
			"because the tag was deleted. These images are lost when the nodes that have them are replaced,\n" +
			"so run this command before a node upgrade. It works without Pace installed, asks each registry\n" +
			"from this machine, and uses no pull quota for that.\n\n" +
			"With --from-nodes, it also checks each image as the nodes would pull it, which covers private\n" +
			"images and revoked credentials. For each image and set of credentials, it creates a pod that\n" +
			"runs nothing, on a node that has the image. The pods are deleted even if you interrupt the\n" +
			"command. On CRI-O, each of these checks uses quota, and the command first says how much.\n\n" +
			"Exit codes:\n" +
			"  0  Every image was checked, and none is lost.\n" +
			"  1  An error occurred.\n" +
			"  2  The command line is invalid.\n" +
			"  3  Some images cannot be pulled.\n" +
			"  4  The command was interrupted.\n" +
			"  5  No image is lost, but some images or tags could not be checked, or exist only on nodes.",
		Example: s.Examples(
			"# Check all namespaces",
			"audit -A",
			"# Also check private images and credentials",
			"audit -A --from-nodes",
			"# Check one namespace from a script",
			"audit -n shop -o json",
		),
		Args: cli.ArgCount(0, 0),
		RunE: s.WithCluster(func(ctx context.Context, c *cluster.Cluster) error {
			if all {
				c.Namespace = ""
			}
			s.DelayProgress()
			model, err := audit.Run(ctx, audit.Options{
				Client: c.Client, Namespace: c.Namespace, FromNodes: fromNodes, Now: s.Env.Now(),
				UserAgent: cluster.FieldManager + "/" + s.Env.Version, Transport: s.Env.Registries, Login: s.Env.RegistryLogin,
				Notef: s.Notef, Progressf: s.Progressf,
			})
			if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
				return &cli.CodeError{Code: cli.ExitPaused, Err: errors.New("the audit was interrupted, and has left no pod")}
			}
			if err != nil {
				return err
			}
			err = cli.Show(s, out, model, view.AuditPage)
			open := len(model.Unsure) + len(model.OnlyOnNodes) + len(model.TagsUnchecked) + len(model.Unknown)
			return cli.ExitIf(cli.ExitIf(err, len(model.Images) > 0, cli.ExitHold), open > 0, cli.ExitUnknown)
		}),
	}
	out.AddFlag(cmd, "table")
	cmd.Flags().BoolVarP(&all, "all-namespaces", "A", false, "check all namespaces")
	cmd.Flags().BoolVar(&fromNodes, "from-nodes", false, "also check with short-lived pods on the nodes, using the credentials of each workload")
	return cmd
}
