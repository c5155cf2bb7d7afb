// Package earlier names the released version with which the tests below it compare today's code, and lists what was removed
// on purpose since then. README.md describes the tests.
package earlier

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
)

// Released is the commit whose documented interfaces keep working.
const Released = "24a40cb7"

//go:embed removed.txt
var removed string

// removal is a line of removed.txt.
type removal struct {
	heading    string // in CHANGELOG.md
	test       string
	difference string
}

func parseRemovals(text string) (all []removal) {
	heading := ""
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "### ") {
			heading = line
		} else if line != "" && !strings.HasPrefix(line, "# ") {
			test, difference, _ := strings.Cut(line, ": ")
			all = append(all, removal{heading: heading, test: test, difference: difference})
		}
	}
	return all
}

// Problems takes all differences that a test found. It returns those that removed.txt does not list, in the form in which it
// would, and the test's lines there that are no difference.
func Problems(test string, differences []string) []string {
	return problems(parseRemovals(removed), test, differences)
}

func problems(removals []removal, test string, differences []string) (all []string) {
	for _, difference := range differences {
		if !slices.ContainsFunc(removals, func(r removal) bool { return r.test == test && r.difference == difference }) {
			all = append(all, test+": "+difference)
		}
	}
	for _, r := range removals {
		if r.test == test && !slices.Contains(differences, r.difference) {
			all = append(all, fmt.Sprintf("test/earlier/removed.txt lists %q, which is not so", r.difference))
		}
	}
	return all
}
