package commands

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// recordings has a file for each earlier commit.
const recordings = "testdata/recorded"

var (
	record  = flag.String("record", "", "record the behaviour of these commits, separated by commas")
	writeTo = flag.String("write-to", "", "write the behaviour of this tree to a file; -record sets it in the tree of a commit")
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
	case *record != "":
		for commit := range strings.SplitSeq(*record, ",") {
			recordCommit(t, commit)
		}
	default:
		t.Skip("no commit is named with -record")
	}
}

// recordCommit runs today's cases in a copy of a commit.
func recordCommit(t *testing.T, commit string) {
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
	run("../../..", "git", "archive", "--output", archive, commit)
	run(tree, "tar", "-xf", archive)
	folder := filepath.Join(tree, "test/earlier/commands")
	if err := os.RemoveAll(folder); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(folder, os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	file, err := filepath.Abs(filepath.Join(recordings, commit+".json"))
	if err != nil {
		t.Fatal(err)
	}
	run(folder, "go", "test", "-vet=off", "-run", "^TestRecord$", "-write-to", file)
}

// readRecordings returns the behaviour of each earlier commit.
func readRecordings(t *testing.T) map[string]behaviour {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(recordings, "*.json"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s has no recording: %v", recordings, err)
	}
	earlier := map[string]behaviour{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var b behaviour
		if err := json.Unmarshal(text, &b); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		earlier[strings.TrimSuffix(filepath.Base(file), ".json")] = b
	}
	return earlier
}
