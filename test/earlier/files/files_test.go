package files

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/simulate/trace"
)

// forEachFile checks each commit's files of one kind.
func forEachFile(t *testing.T, kind string, check func(t *testing.T, text []byte)) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", "*", kind, "*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("the %s are %v: %v", kind, files, err)
	}
	for _, file := range files {
		t.Run(file, func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			check(t, text)
		})
	}
}

// The decoder refuses unknown fields, so a scenario that opens has lost none.
func TestScenariosOpen(t *testing.T) {
	t.Parallel()
	forEachFile(t, "scenarios", func(t *testing.T, text []byte) {
		if _, err := scenario.Decode(text); err != nil {
			t.Error(err)
		}
	})
}

func TestTracesOfPodsOpenWithTheirScenarios(t *testing.T) {
	t.Parallel()
	forEachFile(t, "runs", func(t *testing.T, text []byte) {
		run, err := trace.Decode(text)
		if err != nil {
			t.Fatal(err)
		}
		if want := bytes.Count(text, []byte(`{"pod":`)); len(run.Pods) != want || want == 0 {
			t.Errorf("%d of %d pods were read", len(run.Pods), want)
		}
		if _, err := scenario.Decode([]byte(run.Scenario)); err != nil {
			t.Error(err)
		}
	})
}

// Today's engine may decide otherwise, but it must take in every call.
func TestDecisionTracesAreReplayed(t *testing.T) {
	t.Parallel()
	forEachFile(t, "decisions", func(t *testing.T, text []byte) {
		records, err := engine.DecodeTrace(text)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := engine.Check(records); err != nil {
			t.Error(err)
		}
		// Check stops at the first decision that differs, and Replay goes on to the end.
		want := bytes.Count(text, []byte(`"decide":true`))
		if got := len(engine.Replay(engine.Config{}, records)); got != want {
			t.Errorf("the replay made %d decisions, want %d", got, want)
		}
	})
}
