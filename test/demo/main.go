// Command demo shows what Pace gains. It plays the same rollout without Pace and with it, against a registry
// that allows few pulls. It then loses a node, and upgrades a database whose registry is down: first in a
// simulation, then on a real cluster on this machine.
//
//	go run ./test/demo [-simulated] [-nodes N] [-limit N] [-window D] [-logs DIR]
//
// Each part ends with a line of key=value for programs. The two parts are separate programs, which this one builds when it
// needs them. It imports hardly anything itself, so it can report progress soon even if nothing is compiled yet.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"

	"github.com/pullpace/pace/test/demo/progress"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	d := demo{out: progress.New(os.Stdout), canStartCluster: runtime.GOOS == "linux" && os.Geteuid() == 0, play: part}
	err := d.run(ctx, os.Args[1:])
	stop()
	if exit := new(exec.ExitError); errors.As(err, &exit) {
		os.Exit(max(exit.ExitCode(), 1)) // the part has printed the reason
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

// demo plays the parts that this machine allows.
type demo struct {
	out             *progress.Output
	canStartCluster bool
	play            func(ctx context.Context, out *progress.Output, program string, args []string) error
}

func (d demo) run(ctx context.Context, args []string) error {
	dir, err := os.MkdirTemp("", "pace-demo-")
	if err != nil {
		return fmt.Errorf("making a folder for programs: %w", err)
	}
	defer os.RemoveAll(dir)
	if err := d.play(ctx, d.out, filepath.Join(dir, "simulated"), args); err != nil || slices.Contains(args, "-simulated") {
		return err
	}
	if !d.canStartCluster {
		// sudo resets PATH, and would then find no go.
		d.out.Say("\nThese figures are simulated. To see the same on a real cluster, which needs root on Linux, run:\n\n" +
			`  sudo -H env "PATH=$PATH" make demo`)
		return nil
	}
	d.out.Say("\nNow the same on a real cluster on this machine. Its programs are built first, which takes long only once.")
	return d.play(ctx, d.out, filepath.Join(dir, "real"), args)
}

// part builds one of the two programs and runs it. It uses the build flags of
// test/cluster/binaries, so shared packages are compiled only once.
func part(ctx context.Context, out *progress.Output, program string, args []string) error {
	name := filepath.Base(program)
	err := out.While(func() string { return "building the " + name + " part, about 2 minutes the first time" }, func() error {
		cmd := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags", "-s -w", "-o", program,
			"github.com/pullpace/pace/test/demo/"+name)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
		if said, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("building the %s part: %v\n%s", name, err, said)
		}
		return nil
	})
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // the program cleans up, however long that takes
	return cmd.Run()
}
