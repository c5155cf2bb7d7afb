package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
)

// tapped runs a scenario with Pace, and returns its controller.
func tapped(t *testing.T, text string, listen func(engine.Record, *engine.Decision)) *controller {
	t.Helper()
	spec := &decode(t, text+"\n  policies: [{name: pace, pace: {}}]").Spec
	c, err := newController(spec, spec.Policies[0].Pace, 0)
	if err != nil {
		t.Fatal(err)
	}
	c.Tap(listen)
	model.Run(spec, 0, c)
	return c
}

// poolView describes what the engine knows of a pool, and of the capacity for a group there.
func poolView(p *engine.Pool, capacity *engine.Capacity) string {
	view := fmt.Sprintf("%d nodes", len(p.Nodes))
	switch g := p.Growth; {
	case g == nil:
	case g.Announced:
		view += ", announced"
	case g.Counted:
		view += fmt.Sprintf(", %d requested", g.Requested)
	default:
		view += ", grows"
	}
	if capacity != nil {
		view += fmt.Sprintf(", %d coming, %d per node", capacity.Coming, capacity.PerNode)
	}
	return view
}

// Eight more pods come at 60 s, and need two nodes of four places, which brings the pool to its maximum. Karpenter orders them at 61 s,
// and cluster-autoscaler at 60 s. They boot for 62 s. The status is read every 5 s, so at 65 s and 125 s.
func TestTheEngineSeesOnlyWhatTheAutoscalerShows(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		nodes      int
		autoscaler string
		want       []string
	}{
		"Karpenter, whose limit is not known": {1, "type: Karpenter", []string{
			"0s: 1 nodes, announced, 0 coming, 4 per node",
			"1m1s: 3 nodes, announced, 8 coming, 4 per node",
			"2m3s: 3 nodes, announced, 0 coming, 4 per node",
		}},
		"Karpenter and an empty pool": {0, "type: Karpenter", []string{
			"1m0s: 0 nodes, announced, 0 coming, 0 per node",
			"1m1s: 2 nodes, announced, 8 coming, 4 per node",
			"2m3s: 2 nodes, announced, 0 coming, 4 per node",
		}},
		"cluster-autoscaler": {1, "type: ClusterAutoscaler", []string{
			"0s: 1 nodes, 0 requested, 0 coming, 4 per node",
			"1m5s: 1 nodes, 2 requested, 0 coming, 4 per node",
			"2m2s: 3 nodes, 2 requested, 0 coming, 4 per node",
			"2m5s: 3 nodes",
		}},
		"cluster-autoscaler and an empty group": {0, "type: ClusterAutoscaler", []string{
			"1m0s: 0 nodes, 0 requested, 0 coming, 0 per node",
			"1m5s: 0 nodes, 2 requested, 0 coming, 0 per node",
			"2m2s: 2 nodes, 2 requested, 0 coming, 4 per node",
			"2m5s: 2 nodes",
		}},
		"no status": {1, "type: ClusterAutoscaler, statusUnavailable: true", []string{"0s: 1 nodes", "2m2s: 3 nodes"}},
		"no status and an empty group": {0, "type: ClusterAutoscaler, statusUnavailable: true", []string{
			"1m0s: 0 nodes, grows, 0 coming, 0 per node",
			"2m2s: 2 nodes",
		}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var (
				pool  *engine.Pool
				group *engine.Group
				got   []string
			)
			tapped(t, fmt.Sprintf(`
  registries: [{name: own, host: registry.example}]
  nodePools: [{name: general, nodes: %d, podsPerNode: 4, daemonSets: [logs], autoscaler: {%s, max: %d, boot: {constant: 62s}}}]
  workloads: [{name: web, replicas: %d, startup: {constant: 1m}}]
  timeline: [{at: 1m, scale: {workload: web, replicas: %d}}]`, tc.nodes, tc.autoscaler, tc.nodes+2, 4*tc.nodes, 4*tc.nodes+8),
				func(r engine.Record, d *engine.Decision) {
					for _, e := range eventsOf(r) {
						switch {
						case e.Pool != nil:
							pool = e.Pool
						case e.Group != nil && !e.Group.Pinned:
							group = e.Group
						case e.Pod != nil && strings.HasPrefix(string(e.Pod.ID), "claim") && tc.autoscaler != "type: Karpenter":
							t.Errorf("the engine hears of the pod %s on a node that it cannot see", e.Pod.ID)
						}
					}
					if d == nil || group == nil {
						return
					}
					if view := ": " + poolView(pool, group.Capacity); len(got) == 0 || !strings.HasSuffix(got[len(got)-1], view) {
						got = append(got, sinceStart(r.At).Truncate(time.Second).String()+view)
					}
				})
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// The surge begins at 600 s, and its nodes take five minutes. The controller is away from 700 s to 715 s.
func TestAScaleUpOutlastsTheController(t *testing.T) {
	t.Parallel()
	var before, after []engine.ScaleUp
	tapped(t, surge(120, ", boot: {constant: 5m}", "faults: [{at: 700s, for: 15s, controllerRestart: {}}]"), func(r engine.Record, d *engine.Decision) {
		switch {
		case d == nil:
		case sinceStart(r.At) <= 700*time.Second:
			before = slices.Clone(d.ScaleUps)
		case after == nil:
			after = slices.Clone(d.ScaleUps)
		}
	})
	if len(before) != 1 || len(after) != 1 || after[0].State != engine.ScaleUpNodesComing || !after[0].AwaitedSince.Equal(before[0].AwaitedSince) {
		t.Errorf("the scale-ups are %+v before the restart and %+v after it, want one that awaits its nodes since the same time", before, after)
	}
}

// The pods of the pool fixed cannot use the group spare, but its status does not say so until it has a node.
func TestAnEmptyNodeGroupSeemsToServeAllPods(t *testing.T) {
	t.Parallel()
	for nodes, want := range []bool{true, false} {
		grows := false
		tapped(t, fmt.Sprintf(`
  nodePools: [{name: fixed, nodes: 1}, {name: spare, nodes: %d, autoscaler: {type: ClusterAutoscaler, max: 5}}]
  workloads: [{name: web, replicas: 1, nodePools: [fixed]}]`, nodes), func(r engine.Record, _ *engine.Decision) {
			for _, e := range eventsOf(r) {
				grows = grows || e.Pool != nil && e.Pool.Name == "fixed" && e.Pool.Growth != nil
			}
		})
		if grows != want {
			t.Errorf("beside a group of %d nodes, the pool seems to grow: %v, want %v", nodes, grows, want)
		}
	}
}

func eventsOf(r engine.Record) []engine.Event {
	switch {
	case r.Replace != nil:
		return r.Replace.Events
	case r.Event != nil:
		return []engine.Event{*r.Event}
	}
	return nil
}

func TestTheEngineHearsOfSelectorsAndPriorities(t *testing.T) {
	t.Parallel()
	pools, got := map[string]*engine.Pool{}, []string{}
	tapped(t, `
  nodePools:
  - {name: spot, nodes: 2, labels: {type: [spot, on-demand]}, autoscaler: {type: Karpenter, max: 5}}
  - {name: fixed, nodes: 1, labels: {type: on-demand}}
  workloads: [{name: a, replicas: 1, nodeSelector: {type: spot}}, {name: b, replicas: 1, priority: -1}]`,
		func(r engine.Record, _ *engine.Decision) {
			for _, e := range eventsOf(r) {
				if e.Pool != nil {
					pools[string(e.Pool.ID)] = e.Pool
				}
				if g := e.Group; g != nil {
					pool := pools[string(g.Pool)]
					got = append(got, fmt.Sprintf("priority %d on %d nodes of %s", g.Priority, len(pool.Nodes), pool.Name))
				}
			}
		})
	if want := []string{"priority 0 on 2 nodes of spot", "priority -1 on 3 nodes of spot,fixed"}; !slices.Equal(got, want) {
		t.Errorf("the groups have %q, want %q", got, want)
	}
}
