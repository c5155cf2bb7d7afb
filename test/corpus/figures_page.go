package main

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/pullpace/pace/simulate/report"
)

// figures has the rows of the manual's tables, by the name of each table.
type figures map[string][]string

func (f figures) addRow(table string, cells ...string) {
	f[table] = append(f[table], "| "+strings.Join(cells, " | ")+" |\n")
}

// fill replaces the rows of each marked table in a page. The page keeps its column headings.
func (f figures) fill(page string) (string, error) {
	marked := regexp.MustCompile("(<!-- `make figures` writes the rows: ([a-z-]+) -->\n+(?:\\|.*\n){2})(?:\\|.*\n)*")
	var errs []error
	page = marked.ReplaceAllStringFunc(page, func(table string) string {
		parts := marked.FindStringSubmatch(table)
		head, name := parts[1], parts[2]
		if len(f[name]) == 0 {
			errs = append(errs, fmt.Errorf("no table %q was measured", name))
		}
		return head + strings.Join(f[name], "")
	})
	return page, errors.Join(errs...)
}

func (f figures) writeInto(file string) error {
	old, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	page, err := f.fill(string(old))
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return os.WriteFile(file, []byte(page), 0o644)
}

func ratioCell(ratio float64) string {
	if ratio > 0 && ratio < 0.01 {
		return "under 0.01"
	}
	return fmt.Sprintf("%.2f", ratio)
}

func secondsCell(seconds float64) string { return fmt.Sprintf("%.0f s", seconds) }

func countCell[Count int | int64](n Count) string {
	return report.Grouped(int64(n))
}
