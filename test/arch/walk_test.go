package arch_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// These are how many files somebody has to open at most, with docs/architecture.md at hand: from a created pod to the
// answer of admission, and from a registry's header to a pod that starts.
const filesOfAdmission, filesFromHeaderToPod = 10, 16

func TestTheWalkOfAPodNamesFilesThatExist(t *testing.T) {
	t.Parallel()
	const root = "../.."
	page, err := os.ReadFile(filepath.Join(root, "docs/architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	admission, onTheWay := map[string]bool{}, map[string]bool{}
	for _, row := range regexp.MustCompile("(?m)^\\| ([0-9]*).*\\| `([^`]+)` \\|$").FindAllStringSubmatch(string(page), -1) {
		step, file := row[1], row[2]
		if _, err := os.Stat(filepath.Join(root, file)); err != nil {
			t.Errorf("step %s: %v", step, err)
		}
		if step == "" && len(onTheWay) == 0 {
			admission[file] = true
		} else if step != "1" && step != "2" && step != "17" && step != "18" && step != "19" { // before the header, and after the start
			onTheWay[file] = true
		}
	}
	if n := len(admission); n < 5 || n > filesOfAdmission {
		t.Errorf("%d files lead from a created pod to the answer, want a few and at most %d: %v", n, filesOfAdmission, admission)
	}
	if n := len(onTheWay); n < 5 || n > filesFromHeaderToPod {
		t.Errorf("%d files lead from a header to a pod that starts, want a few and at most %d: %v", n, filesFromHeaderToPod, onTheWay)
	}
}
