package plugin

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/plan/bounds"
	"github.com/pullpace/pace/plugin/plan/importer"
	"github.com/pullpace/pace/plugin/plan/simulation"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// interruptedPlan follows a plan that is interrupted as soon as it has a verdict.
func interruptedPlan(t *testing.T, h *harness, format cli.Output) error {
	t.Helper()
	h.env.Out = &h.out
	o := &planOptions{Importer: importer.New(cli.NewSession(h.env)), out: format, shown: &bounds.Reading{Source: &importer.Source{}}}
	sc, err := scenario.Decode([]byte(`{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: agents}, spec: {
		nodePools: [{name: p, nodes: 1, daemonSets: [agent]}], timeline: [{at: 0s, addNodes: {pool: p, count: 150}}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	progress := simulation.Follow(ctx, o.Session, sc)
	_, err = simulate.Run(ctx, sc, simulate.Options{Trials: simulate.PlanTrials, Partial: func(r report.Result) {
		progress.Keep(r)
		interrupt()
	}})
	progress.Stop()
	return progress.ShowPartial(ctx, err, o.show)
}

func TestInterruptedPlanKeepsItsVerdict(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, nil)
	if err := interruptedPlan(t, h, "table"); err == nil {
		t.Error("an interrupted plan succeeds")
	}
	for _, want := range []string{"Pods would wait: 150 pulls are needed", "left out The simulation was interrupted before Pace"} {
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
