//go:build unix

package binaries

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
)

// Cached returns a folder in the user's cache. If there is none of that name, it calls fill with the folder to fill, and a temporary
// one to work in. Other callers wait meanwhile.
func Cached(ctx context.Context, name string, fill func(work, dir string) error) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding the cache folder: %w; set HOME or XDG_CACHE_HOME", err)
	}
	base := filepath.Join(cache, "pullpace", "cluster")
	dir := filepath.Join(base, name)
	if err := os.MkdirAll(base, 0o755); err != nil {
		return "", fmt.Errorf("making the cache folder: %w", err)
	}
	lock, err := takeLock(ctx, dir+".lock")
	if err != nil {
		return "", err
	}
	defer lock.Close()
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	work, err := os.MkdirTemp(base, "work-")
	if err != nil {
		return "", fmt.Errorf("making a folder to work in: %w", err)
	}
	defer os.RemoveAll(work)
	// The folder gets its name last, so an interrupted attempt is never taken for a complete one.
	filled := filepath.Join(work, "filled")
	if err := os.Mkdir(filled, 0o755); err != nil {
		return "", fmt.Errorf("making a folder to fill: %w", err)
	}
	if err := fill(work, filled); err != nil {
		return "", err
	}
	return dir, os.Rename(filled, dir)
}
