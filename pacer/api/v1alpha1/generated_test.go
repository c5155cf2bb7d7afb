package v1alpha1_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// This test runs each go:generate line of the package into a temporary directory, and compares the result with the
// committed files. A stale DeepCopy method still compiles, and shares the memory of a new field with the cache.
func TestGeneratedFilesAreCurrent(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	// The go command reuses a cached result unless something that the test read has changed, and markers are only comments.
	if _, err := os.ReadDir("."); err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	compared := 0
	for line := range strings.Lines(string(source)) {
		command, ok := strings.CutPrefix(strings.TrimSpace(line), "//go:generate go ")
		if !ok {
			continue
		}
		arguments, committed, ok := strings.Cut(command, ":dir=")
		if !ok {
			t.Fatalf("%q does not end with its output directory", command)
		}
		fresh := t.TempDir()
		args := strings.Fields(arguments)
		args[len(args)-1] += ":dir=" + fresh
		if out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput(); err != nil {
			t.Fatalf("go %s: %v\n%s", command, err, out)
		}
		compared += compareFiles(t, fresh, committed)
	}
	if want := len(crdFiles()) + 1; compared != want {
		t.Errorf("%d files were generated, want %d: the CRDs and the DeepCopy methods", compared, want)
	}
}

// compareFiles checks that each file in fresh is the same in committed, and returns the number of files.
func compareFiles(t *testing.T, fresh, committed string) int {
	t.Helper()
	files, err := os.ReadDir(fresh)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		want, err := os.ReadFile(filepath.Join(fresh, file.Name()))
		if err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(filepath.Join(committed, file.Name()))
		if err != nil {
			t.Fatalf("%v: run `make generate`", err)
		}
		if diff := cmp.Diff(string(want), string(got)); diff != "" {
			t.Errorf("%s is out of date: run `make generate` (-generated +committed):\n%s", file.Name(), diff)
		}
	}
	return len(files)
}
