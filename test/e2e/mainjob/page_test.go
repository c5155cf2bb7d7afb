//go:build linux

package mainjob

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
)

func TestEachPathEndsWithHowToUndoIt(t *testing.T) {
	t.Parallel()
	for _, name := range []string{doctorPage, pullFirstPage, pacingPage} {
		page, err := os.ReadFile("../../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		steps, err := pageSteps(string(page))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if !slices.ContainsFunc(steps, func(s pageStep) bool { return s.shown != "" }) {
			t.Errorf("%s shows no output", name)
		}
		sections := strings.Split(string(page), "\n## ")
		if last, _, _ := strings.Cut(sections[len(sections)-1], "\n"); last != "Undo" {
			t.Errorf("%s ends with the section %q", name, last)
		}
	}
}

func TestOnlyTheOutputOfThePageIsAccepted(t *testing.T) {
	t.Parallel()
	steps, err := pageSteps("```console\n$ kubectl get pods\nNAME   READY   AGE\ndb-0   1/1     9s\n...\ndb-2   1/1     8s\n$ true\n```")
	if err != nil || len(steps) != 2 {
		t.Fatalf("the steps are %q: %v", steps, err)
	}
	for printed, want := range map[string]bool{
		"NAME READY AGE\ndb-0 1/1 2m3s\ndb-1 1/1 2m\ndb-2 1/1 50s\n": true,
		"NAME READY AGE\ndb-0 1/1 9s\ndb-2 1/1 8s\n":                 true,
		"NAME READY AGE\ndb-0 1/1 9s\ndb-2 0/1 8s\n":                 false,
		"Warning\nNAME READY AGE\ndb-0 1/1 9s\ndb-2 1/1 8s\n":        false,
		"NAME READY AGE\ndb-0 1/1 9s\ndb-2 1/1 8s\ndb-3 1/1 7s\n":    false,
		"": false,
	} {
		if got := steps[0].isShownBy(printed); got != want {
			t.Errorf("the page shows %q: %v, want %v", printed, got, want)
		}
	}
	if _, err := pageSteps("```console\nkubectl get pods\n```"); err == nil {
		t.Error("a command without a prompt is left out without an error")
	}
}

// A node keeps the images of one guide. If the guide to pacing used those again, no pod would wait for a pull.
func TestTheGuidesShareNoImage(t *testing.T) {
	t.Parallel()
	imagesOf := func(files ...string) sets.Set[string] {
		images := sets.New[string]()
		for _, file := range files {
			text, err := os.ReadFile("../../../" + file)
			if err != nil {
				t.Fatal(err)
			}
			images.Insert(regexp.MustCompile(`pause:[0-9.]+`).FindAllString(string(text), -1)...)
		}
		return images
	}
	pacing := imagesOf(pacingPage)
	if shared := pacing.Intersection(imagesOf(pullFirstPage, "docs/samples/pull-first.yaml")); len(pacing) == 0 || len(shared) > 0 {
		t.Errorf("%s pulls %v, and shares %v", pacingPage, sets.List(pacing), sets.List(shared))
	}
}
