package wording

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// declared returns the values of the constants of one type in the engine's package scaleup, so that a new one cannot be missed.
func declared(t *testing.T, typeName string) (values []string) {
	t.Helper()
	files, err := filepath.Glob("../core/engine/internal/scaleup/*.go")
	if err != nil {
		t.Fatal(err)
	}
	constant := regexp.MustCompile(`(?m)^\s*(?:const )?\w+\s+` + typeName + ` = "(\w+)"`)
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range constant.FindAllStringSubmatch(string(source), -1) {
			values = append(values, match[1])
		}
	}
	if len(values) == 0 {
		t.Fatalf("found no constant of type %s", typeName)
	}
	return values
}

func TestEveryStateOfAScaleUpHasItsOwnText(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 3, 2, 14, 0, 0, 0, time.UTC)
	clock := func(t time.Time) string { return t.Format(time.TimeOnly) }
	stateOf := map[string]engine.ScaleUpState{}
	for _, name := range declared(t, "State") {
		state := engine.ScaleUpState(name)
		text := ScaleUp(engine.ScaleUp{State: state, Account: "docker.io/anonymous", Since: since, Deadline: since.Add(time.Minute)}, clock)
		if !strings.HasSuffix(text, ".") || stateOf[text] != "" {
			t.Errorf("%s has no sentence of its own: %q", state, text)
		}
		stateOf[text] = state
		// In these two states no pod waits for Pace, so their deadline means nothing to the reader.
		if state != engine.ScaleUpUnguarded && state != engine.ScaleUpFinished && !strings.Contains(text, "14:01:00") {
			t.Errorf("%s does not say until when: %q", state, text)
		}
	}
}

func TestEveryReasonForUnguardedPodsHasACauseAndAdvice(t *testing.T) {
	t.Parallel()
	for _, name := range declared(t, "Reason") {
		text := Unguarded(engine.UnguardedReason(name))
		if text.Cause == "" || strings.Contains(text.Cause, name) || !strings.HasSuffix(text.Advice, ".") {
			t.Errorf("%s is not explained: %+v", name, text)
		}
	}
}

func TestAHoldWithoutAPriceNamesNone(t *testing.T) {
	t.Parallel()
	hold := engine.Hold{Reason: core.WaitingForBudget, Account: "docker.io/anonymous", Count: 12}
	if got, want := Hold("pod", hold, ""), "Docker Hub's rate limit is exhausted; waiting: 12 pods"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
