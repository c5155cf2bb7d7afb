package plugin

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

func newVersion(s *cli.Session) *cobra.Command {
	var out cli.Output
	var clientOnly bool
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Show the versions of the plugin, the controller and the cluster",
		Example: s.Examples("version", "version --client -o json"),
		Args:    cli.ArgCount(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			model := view.Version{Client: s.Env.Version, Controller: "not asked", Cluster: "not asked", Supported: installation.OldestTestedCluster + " - " + installation.NewestTestedCluster, Tested: installation.OldestTestedCluster + " and " + installation.NewestTestedCluster}
			if !clientOnly {
				if err := addVersions(cmd.Context(), s, &model); err != nil {
					defer s.Notef("the cluster could not be reached: %v", err) // after the version of the plugin
				}
			}
			return cli.Show(s, out, model, view.VersionLine)
		},
	}
	out.AddFlag(cmd, "table")
	cmd.Flags().BoolVar(&clientOnly, "client", false, "show only the plugin's version")
	return cmd
}

// addVersions adds the versions of cluster and controller.
func addVersions(ctx context.Context, s *cli.Session, model *view.Version) error {
	c, err := s.Connect()
	if err != nil {
		return err
	}
	info, err := c.Version()
	if err != nil {
		return fmt.Errorf("asking for the version: %w", err)
	}
	model.Cluster = info.GitVersion
	if note := installation.SupportNote(info.GitVersion); note != "" {
		model.Cluster += " " + note
	}
	controller, err := cluster.ControllerOf(ctx, c.Client)
	if err != nil {
		return err
	}
	if !controller.Installed {
		model.Controller = "not installed"
		return nil
	}
	model.Controller = cmp.Or(controller.Version, controller.Image, "installed")
	s.WarnOfSkew(controller)
	// Users who may not list nodes still see the versions.
	if held, err := cluster.HeldNodes(ctx, c.Client); err == nil {
		model.HeldNodes = len(held)
	}
	return nil
}
