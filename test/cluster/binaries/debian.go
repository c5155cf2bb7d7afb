//go:build unix

package binaries

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
)

// Debian returns a folder with the files of some Debian packages, and downloads them on first use. The packages are
// unpacked instead of installed, because an installation would start their system services. Their dependencies are not
// downloaded.
func Debian(ctx context.Context, packages ...string) (string, error) {
	return Cached(ctx, "debian_"+strings.Join(packages, "_"), func(work, dir string) error {
		if err := download(ctx, work, packages); err != nil {
			return err
		}
		return runIn(ctx, work, "sh", "-ec", `for file in *.deb; do dpkg-deb --extract "$file" "$0"; done`, dir)
	})
}

func download(ctx context.Context, dir string, packages []string) error {
	args := append([]string{"download"}, packages...)
	if runIn(ctx, dir, "apt-get", args...) == nil {
		return nil
	}
	// The package lists may be missing or too old.
	if err := runIn(ctx, dir, "apt-get", "update"); err != nil {
		return err
	}
	return runIn(ctx, dir, "apt-get", args...)
}

func runIn(ctx context.Context, dir, program string, args ...string) error {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("running %s %s: %w\n%s", program, strings.Join(args, " "), err, out)
	}
	return nil
}
