package docs_test

import (
	"os"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/scenario"
)

// firstFile returns the first scenario of simulate.md, and the whole page.
func firstFile(t *testing.T) (file, page string) {
	t.Helper()
	text, err := os.ReadFile("simulate.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(text), "```yaml\n")
	file, _, closed := strings.Cut(rest, "```")
	if !found || !closed {
		t.Fatal("simulate.md has no file to begin with")
	}
	return file, string(text)
}

// The first file of the guide runs and meets its own goal.
func TestFirstScenarioMeetsItsGoal(t *testing.T) {
	t.Parallel()
	file, _ := firstFile(t)
	s, err := scenario.Decode([]byte(file))
	if err != nil {
		t.Fatal(err)
	}
	result, err := simulate.Run(t.Context(), s, simulate.Options{Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range result.Goals {
		if !g.Met {
			t.Errorf("%s %s %v is missed", g.Metric, g.Op, g.Value)
		}
	}
	if b := result.Policies[0].Bound.Seconds; b == nil || *b != 7200 {
		t.Errorf("the bound is %v, want two hours", b)
	}
}

// The guide shows the errors of that file with two mistakes in it. They must be the real ones.
func TestErrorsOfTheGuideAreWhatIsSaid(t *testing.T) {
	t.Parallel()
	file, page := firstFile(t)
	wrong := strings.NewReplacer("replicas: 5", "replicas: five", "at: 0s", "at: 20").Replace(file)
	_, err := scenario.Decode([]byte(wrong))
	if err == nil {
		t.Fatal("the mistakes were not found")
	}
	for line := range strings.Lines(err.Error()) {
		if want := "first.yaml: " + strings.TrimSpace(line) + "\n"; !strings.Contains(page, want) {
			t.Errorf("simulate.md does not show %q", want)
		}
	}
}

// The guide links to a file that shows most fields. It must run, and miss its goal for the wait, as the guide says.
func TestTheFileWithMostFieldsRuns(t *testing.T) {
	t.Parallel()
	want, err := os.ReadFile("../simulate/scenario/testdata/black-friday.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, page := firstFile(t)
	if !strings.Contains(page, "](../simulate/scenario/testdata/black-friday.yaml)") {
		t.Fatal("simulate.md does not lead to simulate/scenario/testdata/black-friday.yaml")
	}
	s, err := scenario.Decode(want)
	if err != nil {
		t.Fatal(err)
	}
	result, err := simulate.Run(t.Context(), s, simulate.Options{Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	if result.Missed() != 1 || *result.Policies[0].Bound.Seconds != 6*3600 {
		t.Errorf("%d goals are missed and the bound is %v s, want 1 and six hours as the guide says", result.Missed(), *result.Policies[0].Bound.Seconds)
	}
}
