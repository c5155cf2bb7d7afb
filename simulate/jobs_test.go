package simulate

import (
	"runtime"
	"testing"
	"weak"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// The outcome is a part of the simulated cluster, and a plan has the figures of over ten runs.
func TestFiguresDoNotKeepTheSimulatedCluster(t *testing.T) {
	t.Parallel()
	s, err := scenario.Decode([]byte(`{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: short}, spec: {
		nodePools: [{name: p, nodes: 2}], workloads: [{name: app, replicas: 2, cold: true}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	out := model.Run(&s.Spec, 0, nil)
	figures := figuresOf(&s.Spec, s.Spec.Policies[0], out)
	figures.Series = series(&s.Spec, out)
	outcome := weak.Make(out)
	runtime.GC()
	if outcome.Value() != nil || figures.LongestWait == nil {
		t.Errorf("the outcome is still in memory, or the longest wait is missing: %v", figures.LongestWait)
	}
	runtime.KeepAlive(figures)
}
