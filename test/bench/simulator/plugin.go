//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/test/ground"
)

// exitDoNotHold is the exit code of `plan` if pods would wait.
const exitDoNotHold = 3

// plugin is the file of a built kubectl-pace.
type plugin string

// command is a command line of the plugin, with its standard input.
type command struct {
	args  []string
	input string
}

// usage is what one process used.
type usage struct {
	cpu     time.Duration
	peakKiB int64
}

// buildAt builds the plugin of a commit. Its source is put beside the plugin.
func (p plugin) buildAt(ctx context.Context, commit string) error {
	dir := string(p) + "-source"
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	source, err := ground.SourceAt(ctx, commit, dir)
	if err != nil {
		return err
	}
	return p.build(ctx, source)
}

func (p plugin) build(ctx context.Context, source artifacts.Tree) error {
	cmd := exec.CommandContext(ctx, "go", "build", "-o", string(p), "./cmd/kubectl-pace")
	cmd.Dir = source.Root
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("building the plugin in %s: %w\n%s", source.Root, err, out)
	}
	return nil
}

// run runs a command on one core, with the plugin's own settings for the garbage collector.
func (p plugin) run(ctx context.Context, c command) (output []byte, used usage, err error) {
	var notes bytes.Buffer
	cmd := exec.CommandContext(ctx, string(p), c.args...)
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=", "GOMEMLIMIT=")
	cmd.Stdin = strings.NewReader(c.input)
	cmd.Stderr = &notes
	output, err = cmd.Output()
	if exit, exited := errors.AsType[*exec.ExitError](err); err != nil && (!exited || exit.ExitCode() != exitDoNotHold) {
		return nil, usage{}, fmt.Errorf("running %s: %w\n%s", strings.Join(c.args, " "), err, &notes)
	}
	return output, usage{
		cpu:     cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(),
		peakKiB: int64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss),
	}, nil
}
