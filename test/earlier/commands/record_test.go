package commands

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/pullpace/pace/test/earlier"
)

const recording = "testdata/" + earlier.Released + ".json"

var (
	record  = flag.Bool("record", false, "record the behaviour of the released commit")
	writeTo = flag.String("write-to", "", "write the behaviour of this tree to a file; -record sets it in the tree of that commit")
)

func TestRecord(t *testing.T) {
	switch {
	case *writeTo != "":
		text, err := json.MarshalIndent(observe(t), "", "\t")
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(*writeTo, append(text, '\n'), 0o644); err != nil {
			t.Fatal(err)
		}
	case *record:
		recordReleased(t)
	default:
		t.Skip("-record is not set")
	}
}

// recordReleased runs today's cases in a copy of the released commit.
func recordReleased(t *testing.T) {
	t.Helper()
	run := func(folder string, command ...string) {
		cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
		cmd.Dir = folder
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
	tree := t.TempDir()
	archive := filepath.Join(t.TempDir(), "tree.tar")
	run("../../..", "git", "archive", "--output", archive, earlier.Released)
	run(tree, "tar", "-xf", archive)
	folder := filepath.Join(tree, "test/earlier")
	if err := os.RemoveAll(folder); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(folder, os.DirFS("..")); err != nil {
		t.Fatal(err)
	}
	file, err := filepath.Abs(recording)
	if err != nil {
		t.Fatal(err)
	}
	run(folder, "go", "test", "-vet=off", "./commands", "-run", "^TestRecord$", "-write-to", file)
}

func readRecording(t *testing.T) behaviour {
	t.Helper()
	text, err := os.ReadFile(recording)
	if err != nil {
		t.Fatal(err)
	}
	var released behaviour
	if err := json.Unmarshal(text, &released); err != nil {
		t.Fatalf("%s: %v", recording, err)
	}
	return released
}
