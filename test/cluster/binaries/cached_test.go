//go:build linux

package binaries

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestAFolderIsFilledOnceAndNeverKeptHalfFull(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	get := func(file string, failure error) (string, error) {
		return Cached(t.Context(), "pace", func(_, dir string) error {
			return errors.Join(os.WriteFile(filepath.Join(dir, file), nil, 0o600), failure)
		})
	}
	if _, err := get("interrupted", context.Canceled); !errors.Is(err, context.Canceled) {
		t.Fatalf("an interrupted attempt ended with %v", err)
	}
	for _, file := range []string{"first", "second"} {
		dir, err := get(file, nil)
		if err != nil {
			t.Fatal(err)
		}
		if files, err := os.ReadDir(dir); err != nil || len(files) != 1 || files[0].Name() != "first" {
			t.Errorf("after the %s call, the folder has %v, %v; want only the file first", file, files, err)
		}
	}
}
