package earlier

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestEachRemovalIsInTheChangelog(t *testing.T) {
	t.Parallel()
	changelog, err := os.ReadFile("../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(changelog), "\n")
	for _, r := range parseRemovals(removed) {
		if r.heading == "" || !slices.Contains(lines, r.heading) {
			t.Errorf("%q is listed below %q, which is no heading of CHANGELOG.md", r.difference, r.heading)
		}
		if r.test != "commands" && r.test != "chart" {
			t.Errorf("no test is named %q", r.test)
		}
	}
}

func TestOnlyListedDifferencesAreExcused(t *testing.T) {
	t.Parallel()
	removals := parseRemovals("# A comment\n\n### Heading\nchart: is missing: listed\nchart: is missing: restored\ncommands: of another test\n")
	want := []string{
		"chart: is missing: unlisted",
		"chart: of another test",
		`test/earlier/removed.txt lists "is missing: restored", which is not so`,
	}
	got := problems(removals, "chart", []string{"is missing: listed", "is missing: unlisted", "of another test"})
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
