package view

import (
	"strings"
	"testing"
	"time"
)

func TestALogGetsChangesAtOnceAndOtherwiseASignOfLife(t *testing.T) {
	t.Parallel()
	began := time.Date(2026, 3, 2, 14, 10, 0, 0, time.UTC)
	pause := &Pause{Reason: "PullsFailing", Message: "api:2 is not found", Rollback: "kubectl rollout undo deploy/api -n shop"}
	var narrator Narrator
	for _, step := range []struct {
		after time.Duration
		state string
		pause *Pause
		want  string // empty: nothing is said
	}{
		{0, Progressing, nil, "0 of 2 new pods are ready."},
		{time.Second, Progressing, nil, ""},
		{2 * time.Second, PausedState, pause, "The rollout is paused: api:2 is not found. One successful pull ends the pause. To roll back, run: kubectl rollout undo"},
		{signOfLifeEvery, PausedState, pause, ""},
		{signOfLifeEvery + 2*time.Second, PausedState, pause, "Still paused after 32s."},
		{33 * time.Second, Progressing, nil, "The rollout continues."},
		{34 * time.Second, Done, nil, "deploy/api is complete: 2 pods run api:2."},
	} {
		tree := Tree{Object: "deploy/api", Wanted: 2, Images: []string{"api:2"}, Started: began, At: began.Add(step.after), State: step.state, Pause: step.pause}
		said := strings.Join(narrator.Tell(tree, Style{Now: tree.At}), " ")
		if !strings.Contains(said, step.want) || (said == "") != (step.want == "") {
			t.Errorf("after %s: %q, want %q", step.after, said, step.want)
		}
	}
}

func TestOnASmallTerminalThePolicyGivesWayToTheTree(t *testing.T) {
	t.Parallel()
	tree := Tree{Object: "deploy/api", Wanted: 1, Terms: &Terms{Policy: "default", Mode: "Enforce"}, Nodes: []TreeNode{{Name: "a", State: TreeNext}}}
	for height, hasPolicy := range map[int]bool{40: true, 12: false} {
		var page strings.Builder
		if err := TreePage(&page, tree, Style{Height: height}); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(page.String(), "PacePolicy default") != hasPolicy || !strings.Contains(page.String(), "└─ a") {
			t.Errorf("in %d lines:\n%s", height, page.String())
		}
	}
}

func TestALongPauseIsCutBetweenItsClauses(t *testing.T) {
	t.Parallel()
	pause := Pause{Message: "api:2: pulls fail (NotFound); Nobody has pushed it. Correct the name; pod shop/api-1: rpc error: code = NotFound"}
	for limit, want := range map[int]string{
		200: pause.Message + ".",
		100: "api:2: pulls fail (NotFound); Nobody has pushed it. Correct the name.",
		60:  "api:2: pulls fail (NotFound); Nobody has pushed it.",
		20:  "api:2: pulls fail...",
	} {
		if got := pause.why(limit); got != want {
			t.Errorf("in %d bytes: %q, want %q", limit, got, want)
		}
	}
}
