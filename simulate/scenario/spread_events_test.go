package scenario_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/scenario"
)

func withTimeline(pool, timeline string) []byte {
	return fmt.Appendf(nil, `{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: x}, spec: {horizon: 2h, nodePools: [{name: p, nodes: 10, %s}],
  workloads: [{name: api, replicas: 20}, {name: web, count: 3, replicas: 5}], timeline: [%s]}}`, pool, timeline)
}

func TestAnEventWithADurationIsItsSteps(t *testing.T) {
	t.Parallel()
	for short, long := range map[string]string{
		"{at: 1m, over: 2m, scale: {workload: api, replicas: 23}}": `{at: 1m, scale: {workload: api, replicas: 21}},
			{at: 2m, scale: {workload: api, replicas: 22}}, {at: 3m, scale: {workload: api, replicas: 23}}`,
		"{at: 9m, over: 1m, scale: {workload: api, replicas: 2}}, {at: 0s, scale: {workload: api, replicas: 4}}": `{at: 9m, scale: {workload: api, replicas: 3}},
			{at: 10m, scale: {workload: api, replicas: 2}}, {at: 0s, scale: {workload: api, replicas: 4}}`,
		"{at: 0s, over: 1h, addNodes: {pool: p, count: 2}}":    "{at: 0s, addNodes: {pool: p, count: 1}}, {at: 1h, addNodes: {pool: p, count: 1}}",
		"{at: 0s, over: 1h, removeNodes: {pool: p, count: 1}}": "{at: 0s, removeNodes: {pool: p, count: 1}}",
		"{at: 0s, over: 1h, setImage: {workload: web}}": `{at: 0s, setImage: {workload: web-1}}, {at: 30m, setImage: {workload: web-2}},
			{at: 1h, setImage: {workload: web-3}}`,
	} {
		got, want := decoded(t, withTimeline("", short)), decoded(t, withTimeline("", long))
		if diff := cmp.Diff(want.Spec.Timeline, got.Spec.Timeline); diff != "" {
			t.Errorf("%s (-want +got)\n%s", short, diff)
		}
	}
}

func TestALargeChangeHasSixtyStepsThatAddUp(t *testing.T) {
	t.Parallel()
	spec := decoded(t, withTimeline("", "{at: 0s, over: 59m, addNodes: {pool: p, count: 1001}}")).Spec
	if last := spec.Timeline[len(spec.Timeline)-1]; len(spec.Timeline) != 60 || spec.NewNodes() != 1001 || last.At.Minutes() != 59 {
		t.Errorf("%d steps add %d nodes until %v", len(spec.Timeline), spec.NewNodes(), last.At)
	}
}

func TestADurationThatMeansNothingIsRefused(t *testing.T) {
	t.Parallel()
	for timeline, want := range map[string]string{
		"{at: 0s, over: 1h, setImage: {workload: api}}":                                                           "needs a workload with a count",
		"{at: 0s, over: 1h, replaceNodes: {pool: p}}":                                                             "set its step and every",
		"{at: 90m, over: 1h, addNodes: {pool: p, count: 2}}":                                                      "ends at 2h30m0s",
		"{at: 0s, over: 1h, scale: {workload: api, replicas: 40}}, {at: 5m, scale: {workload: api, replicas: 1}}": "changes that workload until 1h",
	} {
		if _, err := scenario.Decode(withTimeline("", timeline)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", timeline, err, want)
		}
	}
}

// 35 pods run on 10 nodes, and api grows by 65 pods. On 20 nodes, a node's share is 5.
func TestNodesAreFullIfThePoolGrowsWithItsWorkloads(t *testing.T) {
	t.Parallel()
	const scale, add = "{at: 1m, scale: {workload: api, replicas: 85}}, ", "{at: 1m, addNodes: {pool: p, count: 10}}, "
	for name, tc := range map[string]struct {
		pool, timeline string
		want           int
	}{
		"together":         {"", scale + add, 6},
		"given":            {"podsPerNode: 110", scale + add, 110},
		"no new nodes":     {"", scale, 110},
		"no new pods":      {"", add, 110},
		"nodes come ahead": {"", scale + strings.Replace(add, "1m", "0s", 1), 110},
		"a rollout too":    {"", scale + add + "{at: 1h, setImage: {workload: api}}", 110},
	} {
		if got := decoded(t, withTimeline(tc.pool, tc.timeline)).Spec.NodePools[0].PodsPerNode; got != tc.want {
			t.Errorf("%s: podsPerNode is %d, want %d", name, got, tc.want)
		}
	}
}

func TestEachBuiltInScenarioIsFoundByItsName(t *testing.T) {
	t.Parallel()
	for _, s := range stories(t) {
		if string(scenario.BuiltInYAML(s.Name)) != string(s.YAML) {
			t.Errorf("%s is not found", s.Name)
		}
	}
	for _, name := range []string{"", "release.yaml", "./release", "../builtin/release"} {
		if scenario.BuiltInYAML(name) != nil {
			t.Errorf("%q is taken for a built-in scenario", name)
		}
	}
}
