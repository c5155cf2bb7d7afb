//go:build linux

package mainjob

import (
	"os"
	"slices"
	"testing"
)

// If a heading were renamed, the case would skip its check and still pass.
func TestEachCheckOfTheTutorialHasItsStep(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/tutorial.md")
	if err != nil {
		t.Fatal(err)
	}
	steps := tutorialSteps(string(page))
	for heading := range (tutorial{}).checks() {
		if !slices.ContainsFunc(steps, func(s tutorialStep) bool { return s.heading == heading }) {
			t.Errorf("docs/tutorial.md has no commands under %q", heading)
		}
	}
}
