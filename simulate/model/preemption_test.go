package model

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/scenario"
)

// ranked returns a node of four places. Each priority has a workload, named p and that number, with so many running pods.
func ranked(pods map[int32]int, edit func(s *scenario.Spec)) *scenario.Spec {
	return spec(func(s *scenario.Spec) {
		s.NodePools[0].PodsPerNode = 4
		s.Workloads = nil
		for _, priority := range []int32{-20, -1, 0, 5} {
			s.Workloads = append(s.Workloads, scenario.Workload{
				Name: fmt.Sprint("p", priority), Kind: scenario.Deployment, Image: "app", Replicas: pods[priority], Priority: priority,
			})
		}
		edit(s)
	})
}

func scaleAt(at time.Duration, workload string, replicas int) scenario.Entry {
	return scenario.Entry{At: at, Scale: &scenario.Scale{Workload: workload, Replicas: replicas}}
}

func autoscaler(kind scenario.AutoscalerType) *scenario.Autoscaler {
	return &scenario.Autoscaler{Type: kind, Max: 20, BatchIdle: time.Second, BatchMax: time.Second, ScanInterval: time.Second, Boot: scenario.Distribution{Constant: new(time.Minute)}}
}

func TestPriorities(t *testing.T) {
	t.Parallel()
	const grace = 30 * time.Second
	tests := map[string]struct {
		pods map[int32]int
		edit func(s *scenario.Spec)
		want []string
	}{
		"the lowest priority is preempted first, and an equal one never": {
			pods: map[int32]int{-20: 1, -1: 1, 0: 2},
			edit: func(s *scenario.Spec) { s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p0", 5)} },
			want: []string{"1m0s p-20 gone", "1m0s p0 bound", "1m0s p-1 gone", "1m0s p0 bound"},
		},
		"a PodDisruptionBudget is spared while there is another victim": {
			pods: map[int32]int{-20: 1, -1: 1, 0: 2},
			edit: func(s *scenario.Spec) {
				s.Workloads[0].PodDisruptionBudget.MinAvailable = &scenario.Portion{Number: 1}
				s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p0", 4)}
			},
			want: []string{"1m0s p-1 gone", "1m0s p0 bound", "1m0s p-20 gone", "1m0s p0 bound"},
		},
		"a pod waits for its one victim to exit": {
			pods: map[int32]int{-1: 4},
			edit: func(s *scenario.Spec) {
				s.Workloads[1].TerminationGracePeriod = grace
				s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p0", 1)}
			},
			want: []string{"1m30s p-1 gone", "1m30s p0 bound"},
		},
		"no pod is preempted for a pod that its rules keep away": {
			pods: map[int32]int{-1: 4},
			edit: func(s *scenario.Spec) {
				s.Workloads[1].TerminationGracePeriod = grace
				s.Workloads[2].PodAntiAffinity = []scenario.AntiAffinityTerm{{TopologyKey: scenario.HostnameKey}}
				s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p0", 3)}
			},
			want: []string{"1m30s p-1 gone", "1m30s p0 bound"},
		},
		"room goes to the highest priority, although another has waited longer": {
			pods: map[int32]int{5: 4},
			edit: func(s *scenario.Spec) {
				s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p-1", 1), scaleAt(2*time.Minute, "p0", 1), scaleAt(3*time.Minute, "p5", 3)}
			},
			want: []string{"3m0s p5 gone", "3m0s p0 bound"},
		},
		"the scheduler's queue is sorted by priority": {
			edit: func(s *scenario.Spec) {
				s.Cluster = scenario.Cluster{BindQPS: 1, BindBurst: 1}
				s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p-1", 2), scaleAt(time.Minute, "p5", 1)}
			},
			want: []string{"1m0s p-1 bound", "1m1s p5 bound", "1m2s p-1 bound"},
		},
		// Four nominated pods and four replacements would need two nodes.
		"the autoscaler adds a node for the replacements, and none for nominated pods": {
			pods: map[int32]int{-1: 4},
			edit: func(s *scenario.Spec) {
				s.NodePools[0].Autoscaler = autoscaler(scenario.Karpenter)
				s.Workloads[1].TerminationGracePeriod = grace
				s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p0", 4)}
			},
			want: append(append([]string{"1m1s node ordered"}, times(4, "1m30s p-1 gone", "1m30s p0 bound")...), times(4, "2m1s p-1 bound")...),
		},
		"Karpenter adds a node for any priority": {
			pods: map[int32]int{0: 4},
			edit: func(s *scenario.Spec) {
				s.NodePools[0].Autoscaler = autoscaler(scenario.Karpenter)
				s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p-20", 1)}
			},
			want: []string{"1m1s node ordered", "2m1s p-20 bound"},
		},
		"cluster-autoscaler adds none below -10": {
			pods: map[int32]int{0: 4},
			edit: func(s *scenario.Spec) {
				s.NodePools[0].Autoscaler = autoscaler(scenario.ClusterAutoscaler)
				s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p-20", 1), scaleAt(5*time.Minute, "p-1", 1)}
			},
			want: []string{"5m0s node ordered", "6m0s p-1 bound", "6m0s p-20 bound"},
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var got []string
			play(t, ranked(tc.pods, tc.edit), &watcher{observe: func(w *World, e Event) {
				switch e.Kind {
				case NodeComing:
					got = append(got, fmt.Sprint(w.Now(), " node ordered"))
				case PodBound:
					got = append(got, fmt.Sprint(w.Now(), " ", w.pods[e.Pod].name(w), " bound"))
				case PodGone:
					got = append(got, fmt.Sprint(w.Now(), " ", w.pods[e.Pod].name(w), " gone"))
				}
			}})
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func times(n int, lines ...string) (out []string) {
	for range n {
		out = append(out, lines...)
	}
	return out
}

// A marked pod cannot preempt. Karpenter adds a node for it, but cluster-autoscaler expects it in the place of an expendable pod.
func TestAGatedPodDoesNotPreempt(t *testing.T) {
	t.Parallel()
	for kind, nodes := range map[scenario.AutoscalerType]int{scenario.Karpenter: 1, scenario.ClusterAutoscaler: 0} {
		o := play(t, ranked(map[int32]int{-20: 4}, func(s *scenario.Spec) {
			s.Horizon = 10 * time.Minute
			s.NodePools[0].Autoscaler = autoscaler(kind)
			s.Timeline = []scenario.Entry{scaleAt(time.Minute, "p0", 4)}
		}), &marker{})
		if o.NewNodes != nodes || o.Unfinished != 4 {
			t.Errorf("%s: %d new nodes and %d pods that are not ready, want %d and the 4 gated ones", kind, o.NewNodes, o.Unfinished, nodes)
		}
	}
}
