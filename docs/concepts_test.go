package docs_test

import (
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// table returns the rows of the table behind a marker in reference/accounting.md. A `-` becomes -1.
func table(t *testing.T, marker string) [][]core.Units {
	t.Helper()
	text, err := os.ReadFile("reference/accounting.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(text), "<!-- "+marker+": checked by docs/concepts_test.go -->\n")
	if !found {
		t.Fatalf("reference/accounting.md has no table %q", marker)
	}
	var rows [][]core.Units
	for _, line := range strings.Split(rest, "\n")[2:] {
		if !strings.HasPrefix(line, "|") {
			break
		}
		rows = append(rows, row(t, line))
	}
	if len(rows) == 0 {
		t.Fatalf("table %q is empty", marker)
	}
	return rows
}

func row(t *testing.T, line string) []core.Units {
	t.Helper()
	var out []core.Units
	for cell := range strings.SplitSeq(strings.Trim(line, "| "), "|") {
		cell = strings.TrimSpace(cell)
		if cell == "-" {
			cell = "-1"
		}
		n, err := strconv.ParseInt(cell, 10, 64)
		if err != nil {
			t.Fatalf("line %q: %v", line, err)
		}
		out = append(out, core.Units(n))
	}
	return out
}

func TestBudgetsOfTheConcepts(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	edgeCases := [][]core.Units{
		{100, 100, 0, 0, 0, -1, 100, 85},
		{100, 60, 12, 3, 10, 36, 45, 20}, // one pull more is held than batch pods may have
		{100, 80, 0, 0, 70, -1, 80, 15},  // rollbacks reserve half of the limit at most
		{10, 10, 0, 0, 0, -1, 10, 9},     // the reserve is rounded down
		{100, -3, 0, 0, 0, -1, 0, 0},
	}
	for _, r := range append(table(t, "budgets"), edgeCases...) {
		l := quota.New(now, quota.Settings{ReservePercent: 5, RollbackReserve: true}, false)
		l.Read(now, quota.Observation{SentAt: now, Status: 200, Header: quota.Header{
			Limit: r[0], HasLimit: true, Remaining: r[1], HasRemaining: true, Window: 6 * time.Hour,
		}})
		l.Set(now, "reserved", quota.Claim{Units: r[2]})
		l.Set(now, "ungated", quota.Claim{Units: r[3], Ungated: true})
		demand := quota.Demand{Rollback: r[4], Held: r[5]}
		var got []core.Units
		for _, c := range []core.Class{core.ClassRollout, core.ClassBatch} {
			got = append(got, max(0, l.Available(now, c, demand)))
		}
		if diff := cmp.Diff(r[6:], got); diff != "" {
			t.Errorf("row %v (-page +books):\n%s", r, diff)
		}
	}
}

func TestPricesOfTheConcepts(t *testing.T) {
	t.Parallel()
	edgeCases := [][]core.Units{{1, 1, 0, 1, 1}, {5, 12, 8, 1, 5}}
	for _, r := range append(table(t, "prices"), edgeCases...) {
		spans := plan.Price(plan.Order{
			Pods: int(r[0]), PerPull: plan.Span{Min: 1, Max: r[3]},
			Nodes: []plan.NodeCount{{Account: "hub", Cold: int(r[1]), Warm: int(r[2])}},
		})
		// The page prices one account.
		if len(spans) != 1 || spans[0].Max != r[4] {
			t.Errorf("row %v: the prices are %v", r, spans)
		}
	}
}
