package model

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/scenario"
)

// turnover notes when nodes join and go, and allows so many to be replaced at a time.
type turnover struct {
	watcher
	allowed      func(now time.Duration) int
	joined, gone []time.Duration
}

func (p *turnover) MayReplace(PoolID) int {
	if p.allowed == nil {
		return 1000
	}
	return p.allowed(p.world.Now())
}

func (p *turnover) Observe(e Event) {
	switch e.Kind {
	case NodeAdded:
		p.joined = append(p.joined, p.world.Now())
	case NodeGone:
		p.gone = append(p.gone, p.world.Now())
	}
}

// TestNodesAreReplacedInSteps: a step begins when its time has come and the last one is done, and an old node goes when
// its successor takes pods.
func TestNodesAreReplacedInSteps(t *testing.T) {
	t.Parallel()
	const m = time.Minute
	boots := 7 * m
	for name, tc := range map[string]struct {
		replaced     scenario.ReplaceNodes
		boots        *time.Duration
		allowed      func(time.Duration) int
		joined, gone []time.Duration
	}{
		"two at a time":        {replaced: scenario.ReplaceNodes{Step: 2, Every: 5 * m}, joined: []time.Duration{m, m, 6 * m, 6 * m, 11 * m}, gone: []time.Duration{m, m, 6 * m, 6 * m, 11 * m}},
		"a part":               {replaced: scenario.ReplaceNodes{Step: 1, Every: m, Nodes: percent(30)}, joined: []time.Duration{m, 2 * m}, gone: []time.Duration{m, 2 * m}},
		"after they booted":    {replaced: scenario.ReplaceNodes{Step: 3, Every: 5 * m}, boots: &boots, joined: []time.Duration{8 * m, 8 * m, 8 * m, 15 * m, 15 * m}, gone: []time.Duration{8 * m, 8 * m, 8 * m, 15 * m, 15 * m}},
		"lost before they did": {replaced: scenario.ReplaceNodes{Step: 3, Every: 5 * m, LostFirst: true}, boots: &boots, joined: []time.Duration{8 * m, 8 * m, 8 * m, 15 * m, 15 * m}, gone: []time.Duration{m, m, m, 8 * m, 8 * m}},
		"as the pacer allows": {replaced: scenario.ReplaceNodes{Step: 4, Every: m}, allowed: func(now time.Duration) int { // one in the first three minutes, none in the next
			return map[bool]int{true: 1, false: 0}[now < 3*m] + map[bool]int{true: 9, false: 0}[now > 5*m]
		}, joined: []time.Duration{m, 2 * m, 6 * m, 6 * m, 6 * m}, gone: []time.Duration{m, 2 * m, 6 * m, 6 * m, 6 * m}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pacer := &turnover{allowed: tc.allowed}
			o := play(t, spec(func(s *scenario.Spec) {
				s.NodePools[0].Nodes = 5
				s.Workloads[0].Replicas, s.Workloads[0].Cold = 5, false
				if tc.boots != nil {
					s.NodePools[0].Autoscaler = &scenario.Autoscaler{Type: scenario.Karpenter, Max: 20, Boot: scenario.Distribution{Constant: tc.boots}}
				}
				tc.replaced.Pool = "general"
				s.Timeline = []scenario.Entry{{At: m, ReplaceNodes: &tc.replaced}}
			}), pacer)
			if diff := cmp.Diff(tc.joined, pacer.joined); diff != "" {
				t.Errorf("nodes joined (-want +got)\n%s", diff)
			}
			if diff := cmp.Diff(tc.gone, pacer.gone); diff != "" {
				t.Errorf("nodes went (-want +got)\n%s", diff)
			}
			if o.Unfinished != 0 {
				t.Errorf("%d pods are unfinished", o.Unfinished)
			}
		})
	}
}

// kube-scheduler sends a pod whose node goes to a random node. If a share x of the nodes is still old, the pod restarts
// f(x) = 1 + ∫f = e^x times on average, which is between 1 and 3.
func TestPodsDoNotRunAheadOfAReplacement(t *testing.T) {
	t.Parallel()
	const replicas = 3
	for _, nodes := range []int{12, 36, 96, 240} { // of 240 nodes, the scheduler scores a sample
		o := play(t, spec(func(s *scenario.Spec) {
			s.NodePools[0].Nodes, s.NodePools[0].Zones = nodes, []string{"a", "b", "c"}
			s.Workloads[0].Replicas, s.Workloads[0].Cold = replicas, false
			s.Timeline = []scenario.Entry{{ReplaceNodes: &scenario.ReplaceNodes{Pool: "general", Step: nodes / 12, Every: 5 * time.Minute}}}
		}), nil)
		if restarts := o.Workloads[0].Restarts; restarts < replicas || restarts > 3*replicas {
			t.Errorf("on %d nodes, %d pods restart %d times, want 1 to 3 times each", nodes, replicas, restarts)
		}
	}
}
