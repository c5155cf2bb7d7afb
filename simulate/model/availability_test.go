package model

import (
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// TestDowntimeAndMissingPods: 4 pods on 10 nodes get a new image at 60 s. They take 30 s to exit and 10 s to start, and a pull takes no time.
func TestDowntimeAndMissingPods(t *testing.T) {
	t.Parallel()
	const s = time.Second
	scale := func(at time.Duration, replicas int) scenario.Entry {
		return scenario.Entry{At: at, Scale: &scenario.Scale{Workload: "web", Replicas: replicas}}
	}
	tests := map[string]struct {
		edit                 func(*scenario.Spec, *scenario.Workload)
		down, missing, ready float64
	}{
		"Recreate starts the new pods when the old ones have exited": {
			edit: func(*scenario.Spec, *scenario.Workload) {},
			down: 40, missing: 4 * 40, ready: 100,
		},
		"a rollback does not wait for pods of its own revision to exit": {
			edit: func(spec *scenario.Spec, _ *scenario.Workload) {
				spec.Timeline = append(spec.Timeline, scenario.Entry{At: 65 * s, Rollback: &scenario.Rollback{Workload: "web"}})
			},
			down: 15, missing: 4 * 15, ready: 75,
		},
		"a StatefulSet lacks one pod at a time": {
			edit: func(_ *scenario.Spec, w *scenario.Workload) {
				w.Kind, w.Strategy = scenario.StatefulSet, scenario.Strategy{}
			},
			missing: 4 * 40, ready: 220,
		},
		"a DaemonSet lacks a pod on each node once": {
			edit: func(_ *scenario.Spec, w *scenario.Workload) {
				w.Kind, w.Replicas, w.Strategy = scenario.DaemonSet, 0, scenario.Strategy{MaxUnavailable: percent(50)}
			},
			missing: 10 * 40, ready: 140,
		},
		"a cold start, a scale to zero and a scale-up are no outages": {
			edit: func(spec *scenario.Spec, w *scenario.Workload) {
				w.Cold = true
				spec.Timeline = []scenario.Entry{scale(60*s, 0), scale(120*s, 8)}
			},
			ready: 130,
		},
		"an outage that does not end counts until the horizon": {
			edit: func(spec *scenario.Spec, _ *scenario.Workload) {
				spec.Horizon = 1000 * s
				spec.Timeline = []scenario.Entry{{At: 60 * s, RemoveNodes: &scenario.RemoveNodes{Pool: "general", Count: 10}}}
			},
			down: 940, missing: 4 * 940, ready: -1,
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := rollout(scenario.Portion{}, scenario.Portion{})
			w := &spec.Workloads[0]
			w.Replicas, w.Strategy.Type, w.TerminationGracePeriod = 4, scenario.Recreate, 30*s
			tc.edit(spec, w)
			got := play(t, spec, nil).Workloads[0]
			ready := -1.0
			if got.ReadySeconds != nil {
				ready = *got.ReadySeconds
			}
			near := func(a, b float64) bool { return a-b < 0.001 && b-a < 0.001 }
			if !near(got.DownSeconds, tc.down) || !near(got.MissingPodSeconds, tc.missing) || !near(ready, tc.ready) {
				t.Errorf("down for %v s, %v pod-seconds missing, ready at %v s; want %v, %v, %v",
					got.DownSeconds, got.MissingPodSeconds, ready, tc.down, tc.missing, tc.ready)
			}
		})
	}
}
