package plugin

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/internal/effort"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

func TestProgressDoesNotFloodALog(t *testing.T) {
	t.Parallel()
	linesIn := func(d time.Duration, terminal bool) (lines int) {
		schedule := progressSchedule{began: now, next: firstProgress}
		for since := firstProgress; since <= d; since += firstProgress {
			if schedule.take(now.Add(since), terminal) {
				lines++
			}
		}
		return lines
	}
	if got := linesIn(24*time.Hour, false); got != 8 { // 2 s times 4 to the power of 7 is 9 hours
		t.Errorf("a log gets %d lines in a day, want 8", got)
	}
	if got := linesIn(10*time.Minute, true); got < 30 {
		t.Errorf("a terminal gets %d lines in 10 minutes, want one in 20 seconds at least", got)
	}
}

func TestLongSimulationGivesItsVerdictOnce(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, nil)
	h.env.Err = &h.err
	p := &simulationProgress{s: newSession(h.env), scenario: &scenario.Scenario{}, began: now.Add(-longSimulation)}
	p.keep(report.Result{Verdict: &report.Verdict{Result: report.DoNotHold}})
	p.tell()
	p.tell()
	if said := h.err.String(); strings.Count(said, "The pulls do not hold") != 1 || !strings.Contains(said, "Ctrl-C") {
		t.Errorf("the notes are %q", said)
	}
}

// interruptedPlan follows a plan that is interrupted as soon as it has a verdict.
func interruptedPlan(t *testing.T, h *harness, format output) error {
	t.Helper()
	h.env.Out = &h.out
	o := &planOptions{importer: newImporter(newSession(h.env)), out: format}
	sc, err := decodeImported([]byte(`{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: agents}, spec: {
		nodePools: [{name: p, nodes: 1, daemonSets: [agent]}], timeline: [{at: 0s, addNodes: {pool: p, count: 150}}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	progress := o.s.followSimulation(ctx, sc)
	_, err = simulate.Run(ctx, sc, simulate.Options{Trials: simulate.PlanTrials, Partial: func(r report.Result) {
		progress.keep(r)
		interrupt()
	}})
	progress.stop()
	return progress.showPartial(ctx, err, o.show)
}

func TestInterruptedPlanKeepsItsVerdict(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, nil)
	if err := interruptedPlan(t, h, "table"); err == nil {
		t.Error("an interrupted plan succeeds")
	}
	for _, want := range []string{"The pulls do not hold: 150 are needed", "left out The simulation was interrupted before Pace"} {
		if !strings.Contains(said(h), want) {
			t.Errorf("the answer does not say %q:\n%s", want, &h.out)
		}
	}
	h.out.Reset()
	_ = interruptedPlan(t, h, "json")
	var plan report.Plan
	if err := json.Unmarshal(h.out.Bytes(), &plan); err != nil {
		t.Fatal(err)
	}
	saysSo := slices.ContainsFunc(plan.Assumptions, func(a report.Assumption) bool { return a.Code == "Interrupted" })
	if plan.Verdict.Result != report.DoNotHold || !saysSo {
		t.Errorf("the plan is %+v", plan)
	}
}

// Each new node needs one pull, so the pulls hold up to 101 nodes. The effort lasts for the first size that is tried.
func TestMarginSearchEndsWhenItsEffortIsSpent(t *testing.T) {
	t.Parallel()
	text := func(nodes int) ([]byte, error) {
		return fmt.Appendf(nil, `{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: agents}, spec: {
			nodePools: [{name: p, nodes: 1, daemonSets: [agent]}], timeline: [{at: 0s, addNodes: {pool: p, count: %d}}]}}`, nodes-1), nil
	}
	for asked, want := range map[int]int{50: 51, 150: 0} {
		first := sizeSearch{text: text}
		verdict, err := first.judge(t.Context(), asked)
		if err != nil {
			t.Fatal(err)
		}
		source, _ := text(asked)
		sc, _ := decodeImported(source)
		search := sizeSearch{least: 1, asked: asked, text: text}
		search.effort.Add(effort.Limit - 1)
		if err := search.addMarginInNodes(t.Context(), verdict, sc); err != nil {
			t.Fatal(err)
		}
		if m := verdict.Margin; m.Nodes != want || m.AtLeast != (want > 0) {
			t.Errorf("%d nodes have the margin %+v, want at least %d nodes", asked, m, want)
		}
	}
}
