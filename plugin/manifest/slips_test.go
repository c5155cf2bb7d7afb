package manifest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/text/input/inputtest"
)

var (
	slipSeed      = flag.Uint64("slip-seed", 1, "chooses the slips")
	slipsPerField = flag.Int("slips", 4, "how many slips each field gets; 12 is all of them")
)

func TestASlipInAnyFieldGetsItsLineAndCause(t *testing.T) {
	t.Parallel()
	sample, err := os.ReadFile("testdata/typed-by-hand.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := inputtest.InBlocks(t, sample)
	right := read(text, "", Auto)
	if right.errors+right.notes != "" {
		t.Fatalf("the sample has mistakes: %s%s", right.errors, right.notes)
	}
	for _, slip := range inputtest.Slips(text, *slipSeed, *slipsPerField) {
		got := read(slip.Text, "", Auto)
		answer := got.errors + "\n" + got.notes
		if answer != "\n" {
			slip.Check(t, answer)
		} else if diff := cmp.Diff(right.pods, got.pods); diff != "" {
			t.Errorf("%s in line %d changes the pods without a word (-want +got):\n%s", slip.Kind, slip.Line, diff)
		} else {
			slip.Check(t, "")
		}
	}
}

func TestAQuotedPatternIsExpanded(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	for _, name := range []string{"a/one.yaml", "a/.hidden.yaml", "a/notes.txt", "b/two.yaml", "b/odd[1].yaml"} {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	r := NewReader(Options{ReadDir: os.ReadDir})
	for pattern, want := range map[string]string{
		"a/*.yaml":      "[a/one.yaml] <nil>",
		"*/???.yaml":    "[a/one.yaml b/two.yaml] <nil>",
		"*/two.yaml":    "[b/two.yaml] <nil>",
		"b/odd[1].yaml": "[b/odd[1].yaml] <nil>",
		"a/*.json":      "[] a/*.json: no file matches this pattern",
		"**/*.yaml":     "[] **/*.yaml: ** is not supported; name the directory, and add -R to read its subdirectories",
	} {
		names, err := r.expand(filepath.Join(root, pattern))
		if got := strings.ReplaceAll(filepath.ToSlash(fmt.Sprint(names, err)), filepath.ToSlash(root)+"/", ""); got != want {
			t.Errorf("%s: %s, want %s", pattern, got, want)
		}
	}
}
