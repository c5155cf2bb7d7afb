//go:build unix

package binaries

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Debian returns a folder with the files of some Debian packages, and downloads them on first use. The packages are
// unpacked instead of installed, because an installation would start their system services. Their dependencies are not
// downloaded.
func Debian(ctx context.Context, packages ...string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding the cache folder: %w; set HOME or XDG_CACHE_HOME", err)
	}
	base := filepath.Join(cache, "pullpace", "cluster")
	dir := filepath.Join(base, "debian_"+strings.Join(packages, "_"))
	if err := os.MkdirAll(base, 0o755); err != nil {
		return "", fmt.Errorf("making the cache folder: %w", err)
	}
	lock, err := takeLock(ctx, filepath.Join(base, "debian.lock"))
	if err != nil {
		return "", err
	}
	defer lock.Close()
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	// The folder gets its name last, so an interrupted download is never taken for a complete one.
	work, err := os.MkdirTemp(base, "download-")
	if err != nil {
		return "", fmt.Errorf("making a folder for downloads: %w", err)
	}
	defer os.RemoveAll(work)
	if err := download(ctx, work, packages); err != nil {
		return "", err
	}
	if err := runIn(ctx, work, "sh", "-ec", `for file in *.deb; do dpkg-deb --extract "$file" files; done`); err != nil {
		return "", err
	}
	return dir, os.Rename(filepath.Join(work, "files"), dir)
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
