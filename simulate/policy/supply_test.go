package policy

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/simulate/model"
)

// The pods cannot be evicted once they run, so sharing a node costs 10 minutes. 4 nodes get the image, and 7 pods need them.
func TestAPodWaitsNoLongerThanItsPriceOnARegistryWithoutHeaders(t *testing.T) {
	t.Parallel()
	s := decode(t, `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 2, window: 6h, headers: false}]}]
  horizon: 8h
  nodePools: [{name: general, nodes: 12}]
  workloads: [{name: web, replicas: 2, localStorage: true}]
  timeline: [{at: 10m, scale: {workload: web, replicas: 7}}]`)
	if _, pace := bothOf(t, &s.Spec); last(pace) > 11*time.Minute || pace.Workloads[0].ReadySeconds == nil {
		t.Errorf("the last pod is ready after %v, want all within their price and a minute", last(pace))
	}
}

// fullest returns how many of its replicas a workload has on one node. The run is long, so the mean is the final state.
func fullest(o *model.Outcome, replicas int) int {
	return int(math.Round(o.Workloads[0].MeanFullestNode * float64(replicas)))
}

func TestAFaultShorterThanAMinuteCausesNoLastingPacking(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		replicas := rapid.IntRange(3, 12).Draw(r, "replicas")
		fault := rapid.SampledFrom([]string{`outage: {registry: hub, mode: "503"}`, "outage: {registry: hub, mode: Timeout}", "controllerRestart: {}", "quota: {registry: hub, limit: 1}"}).Draw(r, "fault")
		// Headers that state an exhausted quota would be true evidence of a long wait.
		headers := !strings.HasPrefix(fault, "quota") && rapid.Bool().Draw(r, "headers")
		s := decode(t, fmt.Sprintf(`
  horizon: 24h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1000, window: 6h, headers: %t}]}]
  nodePools: [{name: general, nodes: 12}]
  workloads: [{name: web, replicas: 2, localStorage: true}]
  faults: [{at: 600s, for: %ds, %s}]
  timeline: [{at: %ds, scale: {workload: web, replicas: %d}}]`, headers, rapid.IntRange(1, 59).Draw(r, "seconds"), fault, rapid.IntRange(595, 660).Draw(r, "scale-up"), replicas))
		_, pace := bothOf(t, &s.Spec)
		if sound := max(1, replicas/4); fullest(pace, replicas) > sound {
			r.Fatalf("%d of %d pods stay on one node, want at most %d", fullest(pace, replicas), replicas, sound)
		}
	})
}

func TestRepairsAfterAChangeOfLeaderAreNotPackedWithAFullQuota(t *testing.T) {
	t.Parallel()
	s := decode(t, `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1000, window: 6h}]}]
  horizon: 3h
  nodePools: [{name: general, nodes: 6}]
  workloads: [{name: web, replicas: 6}]
  faults: [{at: 10m, for: 2s, controllerRestart: {}}]
  timeline: [{at: 1m, addNodes: {pool: general, count: 6}}, {at: 10m3s, removeNodes: {pool: general, count: 4}}]`)
	if _, pace := bothOf(t, &s.Spec); fullest(pace, 6) != 1 || pace.Workloads[0].Evictions > 0 {
		t.Errorf("%d pods share a node after %d evictions, want a node each from the start", fullest(pace, 6), pace.Workloads[0].Evictions)
	}
}

// 40 services of 6 pods need 40 pulls from the registry, and it gives 30 at first. 15 s are forgiven, as in test/corpus.
func TestPaceDoesNotSlowAClusterWithAMirror(t *testing.T) {
	t.Parallel()
	for _, limiter := range []string{"FixedWindow, window: 1m, headers: false", "RollingLog, window: 1h"} {
		for _, mirror := range []string{"peers: true", "singleFlight: true"} {
			s := decode(t, `
  horizon: 6h
  registries: [{name: hub, host: docker.io, limiters: [{limit: 30, type: `+limiter+`}]}]
  mirrors: [{name: m, for: [hub], `+mirror+`}]
  nodePools: [{name: general, nodes: 20, podsPerNode: 30}]
  workloads: [{name: web, count: 40, replicas: 6}]
  timeline: [{at: 10m, setImage: {workload: web}}]`)
			mean := func(o *model.Outcome) (seconds float64) {
				for _, w := range o.Workloads {
					seconds += (*w.ReadySeconds - 600 + 15) / 40
				}
				return seconds
			}
			if none, pace := bothOf(t, &s.Spec); mean(pace) > 1.15*mean(none) {
				t.Errorf("%s, %s: a rollout takes %.0f s, and %.0f s without Pace", limiter, mirror, mean(pace), mean(none))
			}
		}
	}
}
