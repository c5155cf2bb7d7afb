package plugin

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Pace is tested from oldestTestedCluster to newestTestedCluster. It says so where the cluster has another version.
// install refuses clusters older than minimumCluster.
const (
	minimumCluster      = "1.31"
	oldestTestedCluster = "1.32"
	newestTestedCluster = "1.37"
)

func newVersion(s *session) *cobra.Command {
	var out output
	var clientOnly bool
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Show the versions of the plugin, the controller and the cluster",
		Example: s.examples("version", "version --client -o json"),
		Args:    argCount(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			model := view.Version{Client: s.env.Version, Controller: "not asked", Cluster: "not asked", Supported: oldestTestedCluster + " - " + newestTestedCluster, Tested: oldestTestedCluster + " and " + newestTestedCluster}
			if !clientOnly {
				if err := s.addVersions(cmd.Context(), &model); err != nil {
					defer s.notef("the cluster could not be reached: %v", err) // after the version of the plugin
				}
			}
			return show(s, out, model, view.VersionLine)
		},
	}
	out.add(cmd, "table")
	cmd.Flags().BoolVar(&clientOnly, "client", false, "show only the plugin's version")
	return cmd
}

// addVersions adds the versions of cluster and controller.
func (s *session) addVersions(ctx context.Context, model *view.Version) error {
	c, err := s.connect()
	if err != nil {
		return err
	}
	info, err := c.Version()
	if err != nil {
		return fmt.Errorf("asking for the version: %w", err)
	}
	model.Cluster = info.GitVersion
	if note := supportNote(info.GitVersion); note != "" {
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
	s.warnOfSkew(controller)
	// Users who may not list nodes still see the versions.
	if held, err := cluster.HeldNodes(ctx, c.Client); err == nil {
		model.HeldNodes = len(held)
	}
	return nil
}

// warnOfSkew warns if controller and plugin are too many versions apart. Commands that only read go on.
func (s *session) warnOfSkew(c view.Controller) {
	if err := cluster.Compatible(s.env.Version, c); err != nil {
		s.notef("warning: %v", err)
	}
}

// refuseSkew is warnOfSkew as an error, for commands that write what the controller must understand.
func (s *session) refuseSkew(c view.Controller) error {
	if err := cluster.Compatible(s.env.Version, c); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	return nil
}

// checkController returns an error unless the controller works and understands what the plugin writes.
func (s *session) checkController(c view.Controller) error {
	return cmp.Or(s.refuseSkew(c), cluster.Working(c, s.env.Now(), s.env.program()))
}

// supportNote returns what to print after a version of Kubernetes that is not tested, else "".
func supportNote(gitVersion string) string {
	parsed, err := version.ParseGeneric(gitVersion)
	if err != nil {
		return "(not understood)"
	}
	minor := version.MajorMinor(parsed.Major(), parsed.Minor()) // 1.37.2 counts as 1.37
	if parsed.LessThan(version.MustParseGeneric(oldestTestedCluster)) || minor.GreaterThan(version.MustParseGeneric(newestTestedCluster)) {
		return "(not tested)"
	}
	return ""
}
