//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/test/e2e/suite"
)

// slowestShown is how many cases the summary lists.
const slowestShown = 10

func printSummary(out io.Writer, summary suite.Summary) {
	fmt.Fprintf(out, "\nThe slowest cases:\n%s\n", summary.Timings().Slowest(slowestShown))
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SUITE\tPASSED\tFAILED\tSKIPPED\tNOT RUN\tSUM OF CASES")
	for _, s := range suites() {
		if part := summary.Part(s.name); len(part.Results) > 0 {
			fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%s\n", s.name, part.Passed, part.Failed, part.Skipped, part.NotRun, part.Took.Round(time.Second))
		}
	}
	_ = table.Flush() // the exit status still tells the result
	fmt.Fprintf(out, "\n%s\n", summary)
}

// timingsFile has how long each case took when it was last recorded. The order of cases depends on it.
const timingsFile = "test/e2e/timings.txt"

func timingsPath(ctx context.Context) (string, error) {
	tree, err := artifacts.Find(ctx)
	return filepath.Join(tree.Root, timingsFile), err
}

func readTimings(ctx context.Context) (suite.Timings, error) {
	path, err := timingsPath(ctx)
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	timings, err := suite.ParseTimings(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", timingsFile, err)
	}
	return timings, nil
}

// recordTimings updates the rows of the cases that ran, and drops those of cases that no longer exist.
func recordTimings(ctx context.Context, measured suite.Timings) error {
	timings, err := readTimings(ctx)
	if err != nil {
		return err
	}
	maps.Copy(timings, measured)
	existing := caseNames(selectPlans(allSuites, regexp.MustCompile("")))
	maps.DeleteFunc(timings, func(name string, _ suite.Timing) bool { return !slices.Contains(existing, name) })
	path, err := timingsPath(ctx)
	if err != nil {
		return err
	}
	return os.WriteFile(path, []byte(timings.String()), 0o644)
}
