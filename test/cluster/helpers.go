//go:build linux

package cluster

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"

	"github.com/pullpace/pace/test/cluster/binaries"
)

// helpers returns the programs of this repository that every cluster needs: the first process of a node, and what images run.
func helpers() []string {
	return []string{"test/cluster/cmd/cell", "test/cluster/images/workload"}
}

// BuildHelpers does once what every cluster would otherwise do first. It checks the machine, and builds the helpers into a folder.
func BuildHelpers(ctx context.Context, log io.Writer, dir string) error {
	if err := preflight(ctx, log); err != nil {
		return err
	}
	builder, err := binaries.New(ctx, log)
	if err != nil {
		return err
	}
	for _, pkg := range helpers() {
		if err := builder.Program(ctx, pkg, filepath.Join(dir, filepath.Base(pkg))); err != nil {
			return err
		}
	}
	return nil
}

// addHelpers puts the helpers into the cluster's folder. They are copied, because a node may cover the folder they come from.
func (c *Cluster) addHelpers(ctx context.Context, from string) error {
	if from == "" {
		return BuildHelpers(ctx, c.log, c.path())
	}
	// A file that this process has open for writing cannot be executed, and a fork for another cluster would keep it open.
	args := []string{"--target-directory", c.path()}
	for _, pkg := range helpers() {
		args = append(args, filepath.Join(from, filepath.Base(pkg)))
	}
	if out, err := exec.CommandContext(ctx, "cp", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("copying the helpers: %w: %s", err, out)
	}
	return nil
}
