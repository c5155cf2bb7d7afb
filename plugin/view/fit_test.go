package view

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func expectToFit(t *testing.T, name, screen string, width int) {
	t.Helper()
	for line := range strings.SplitSeq(screen, "\n") {
		if columns(line) > width {
			t.Errorf("%s has a line of %d columns, want at most %d: %s", name, columns(line), width, line)
		}
	}
}

func TestGoldenScreensFit(t *testing.T) {
	t.Parallel()
	fitting := regexp.MustCompile(`^(status|tree|shadow|budget|explain|doctor|audit|order|cost)`)
	for name, sc := range screens() {
		if !fitting.MatchString(name) {
			continue
		}
		var out strings.Builder
		if err := sc.draw(&out, Style{Now: now}); err != nil {
			t.Fatal(err)
		}
		expectToFit(t, name, out.String(), 100)
	}
}

// Names as long as those of EKS clusters push columns out of the tables. Their cells must still be shown.
func TestLongNamesFit(t *testing.T) {
	t.Parallel()
	const registry = "123456789012.dkr.ecr.eu-central-1.amazonaws.com"
	status := sampleStatus()
	status.Held[0].Namespace = "payments-production"
	status.Held[0].Workload = "deploy/kube-prometheus-stack-operator"
	status.HeldNodes[0].Name = "ip-10-100-200-100.eu-central-1.compute.internal"
	budgets := sampleBudgets()
	budgets.Items[0].Name = registry
	budgets.Items[0].Registry = registry
	budgets.Items[0].Breaker = Breaker{State: "paused", Cause: "Throttled"}
	status.Accounts = budgets.Items
	for want, sc := range map[string]screen{
		"\n  reason: WaitingForBudget\n": drawn(status, StatusPage),
		"\n  seen as: 203.0.113.42\n":    drawn(budgets, BudgetTable),
	} {
		var out strings.Builder
		if err := sc.draw(&out, Style{Now: now}); err != nil {
			t.Fatal(err)
		}
		expectToFit(t, "the screen", out.String(), 100)
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing:\n%s", want, &out)
		}
	}
}

func TestANarrowTerminalGetsShorterLines(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"status", "budget", "doctor", "explain-failing"} {
		var out strings.Builder
		if err := screens()[name].draw(&out, Style{Now: now, Width: 80, Color: true}); err != nil {
			t.Fatal(err)
		}
		expectToFit(t, name, out.String(), 80)
	}
}

func TestFold(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ text, want string }{
		"a full line stays":       {"aaaa  bbbb ccccc", "aaaa  bbbb ccccc"},
		"the rest is indented":    {"aaaa  bbbb cccccc", "aaaa  bbbb\n      cccccc"},
		"colours have no width":   {"\x1b[31maaaa  bbbb\x1b[0m ccccc", "\x1b[31maaaa  bbbb\x1b[0m ccccc"},
		"a command stays whole":   {"aaaa  run `b c d`.", "aaaa  run\n      `b c d`."},
		"a long word moves left":  {"aaaa  bbbbbbbbbbbb", "aaaa\n    bbbbbbbbbbbb"},
		"a longer word is intact": {"a bbbbbbbbbbbbbbbbbb c", "a\n  bbbbbbbbbbbbbbbbbb\n      c"},
	} {
		if diff := cmp.Diff(tc.want, fold(tc.text, 16, 6)); diff != "" {
			t.Errorf("%s (-want +got)\n%s", name, diff)
		}
	}
}

func TestPrintedCommandsQuoteNames(t *testing.T) {
	t.Parallel()
	e := sampleExplanation()
	e.Object = "pod/a;b"
	e.Workload = "deploy/$(c)"
	var out strings.Builder
	if err := ExplanationPage(&out, e, Style{Now: now}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"expedite 'pod/a;b' -n shop", "undo 'deploy/$(c)' -n shop"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing:\n%s", want, &out)
		}
	}
}
