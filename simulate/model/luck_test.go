package model

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// reverser releases all pods in reverse order, one every 7 s. That changes the order of pulls, their times and their nodes.
type reverser struct {
	watcher
	held []PodID
}

func (r *reverser) Gate(id PodID) bool {
	r.held = append(r.held, id)
	r.world.SetTimer(time.Duration(id)*7*time.Second, 0)
	return true
}

func (r *reverser) Observe(e Event) {
	if last := len(r.held) - 1; e.Kind == TimerFired {
		r.world.Release(r.held[last], nil)
		r.held = r.held[:last]
	}
	r.watcher.Observe(e)
}

func TestPoliciesThatNeedTheSamePullsMeetTheSameFailures(t *testing.T) {
	t.Parallel()
	for seed := range uint64(5) {
		s := spec(func(s *scenario.Spec) {
			s.Seed, s.Registries[0].Failures.Fraction = seed, 0.4
			s.NodePools[0].Nodes, s.NodePools[0].PodsPerNode = 60, 1
			s.Images = append(s.Images, scenario.Image{Name: "tool", Registry: "hub"})
			s.Workloads[0].Replicas = 30
			s.Workloads = append(s.Workloads, scenario.Workload{Name: "tool", Kind: scenario.Job, Image: "tool", Replicas: 30, Cold: true})
		})
		var failures [2][2]int // by policy and image
		count := func(policy int) watcher {
			return watcher{observe: func(_ *World, e Event) {
				if e.Kind == PullFailed {
					failures[policy][e.Image]++
				}
			}}
		}
		play(t, s, new(count(0)))
		play(t, s, &reverser{watcher: count(1)})
		if failures[0] != failures[1] || slices.Contains(failures[0][:], 0) {
			t.Errorf("seed %d: the images fail %v times, and %v times in another order", seed, failures[0], failures[1])
		}
	}
}
