//go:build linux

package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
)

// tools returns the programs that are not built here, with their Debian packages.
func tools() map[string]string {
	return map[string]string{"runc": "runc", "ip": "iproute2", "nft": "nftables"}
}

// missing returns why this machine cannot start a cluster, or nil. It changes nothing. Tools that
// Prepare can install do not count as missing.
func missing() error {
	var errs []error
	if os.Geteuid() != 0 {
		errs = append(errs, errors.New("root is needed to make namespaces, mounts and links; run it as root"))
	}
	content, err := os.ReadFile("/proc/filesystems")
	if err != nil || !bytes.Contains(content, []byte("\toverlay\n")) {
		errs = append(errs, errors.New("the kernel has no overlay file system; load it with: modprobe overlay"))
	}
	if _, err := os.Stat("/sys/fs/cgroup"); err != nil {
		errs = append(errs, errors.New("no cgroups are mounted on /sys/fs/cgroup"))
	}
	if lacking := lackingPackages(); len(lacking) > 0 {
		if _, err := exec.LookPath("apt-get"); err != nil {
			errs = append(errs, fmt.Errorf("these are missing, and there is no apt-get to install them: %s", strings.Join(lacking, ", ")))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("a local cluster cannot be started on this machine:\n%w", err)
	}
	return nil
}

// preflight checks the machine and installs missing Debian packages.
func preflight(ctx context.Context, log io.Writer) error {
	if err := missing(); err != nil {
		return err
	}
	lacking := lackingPackages()
	if len(lacking) == 0 {
		return nil
	}
	fmt.Fprintf(log, "installing %s\n", strings.Join(lacking, " "))
	install := append([]string{"install", "--yes", "--no-install-recommends"}, lacking...)
	if _, err := apt(ctx, install); err == nil {
		return nil
	}
	// The package lists may be missing or too old.
	if out, err := apt(ctx, []string{"update"}); err != nil {
		return fmt.Errorf("updating the lists of packages: %w\n%s", err, out)
	}
	if out, err := apt(ctx, install); err != nil {
		return fmt.Errorf("installing %s: %w\n%s", strings.Join(lacking, " "), err, out)
	}
	return nil
}

func apt(ctx context.Context, args []string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "apt-get", args...)
	cmd.Env = append(os.Environ(), "DEBIAN_FRONTEND=noninteractive")
	return cmd.CombinedOutput()
}

// lackingPackages returns the Debian packages of missing tools.
func lackingPackages() []string {
	var lacking []string
	for _, tool := range []string{"runc", "ip", "nft"} {
		if _, err := exec.LookPath(tool); err != nil {
			lacking = append(lacking, tools()[tool])
		}
	}
	return lacking
}

// Test is the part of *testing.T that Require uses.
type Test interface {
	Helper()
	Skipf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// Require skips a test that needs a local cluster unless PACE_CLUSTER=1 is set, as `make e2e` does.
// It also skips if the machine cannot start one. With CI=true it fails then, since nobody would
// notice a skipped test.
func Require(t Test) {
	t.Helper()
	if os.Getenv("PACE_CLUSTER") != "1" {
		t.Skipf("this test starts a real cluster; set PACE_CLUSTER=1 to run it")
	}
	if err := missing(); err != nil {
		if os.Getenv("CI") == "true" {
			t.Fatalf("%v", err)
		}
		t.Skipf("%v", err)
	}
}
