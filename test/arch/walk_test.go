package arch_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestTheWalkOfAPodNamesFilesThatExist(t *testing.T) {
	t.Parallel()
	const root = "../.."
	page, err := os.ReadFile(filepath.Join(root, "docs/contributing/architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile("(?m)^\\| ([0-9]*).*\\| `([^`]+)` \\|$").FindAllStringSubmatch(string(page), -1)
	if len(rows) == 0 {
		t.Fatal("docs/contributing/architecture.md names no files")
	}
	for _, row := range rows {
		step, file := row[1], row[2]
		if _, err := os.Stat(filepath.Join(root, file)); err != nil {
			t.Errorf("step %s: %v", step, err)
		}
	}
}
