package policy

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// Twelve pods would pull on twelve nodes, and the limit serves two pulls an hour.
const jobOnAShortQuota = `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: job-deadline}
spec:
  horizon: 12h
  registries: [{name: r, host: r.example, limiters: [{type: FixedWindow, limit: 2, window: 1h}]}]
  images: [{name: app, registry: r, layers: [{digest: app, size: 1MB}]}]
  nodePools: [{name: general, nodes: 12}]
  workloads: [{name: job, kind: Job, replicas: 0, image: app, %s}]
  timeline: [{at: 1m, scale: {workload: job, replicas: 12}}]
  policies: [{name: pace, pace: {}}]
`

func TestPodsOfAJobWithADeadlineAreNotHeld(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]struct{ throttled, readyAtOnce bool }{
		"neverPack: true":                {},
		"neverPack: true, deadline: 10m": {throttled: true},
		"deadline: 10m":                  {readyAtOnce: true}, // they share the nodes that pull
		"deadline: 40s":                  {throttled: true},
	} {
		out := play(t, scenarioOf(t, fmt.Sprintf(jobOnAShortQuota, fields)), "pace")
		longest := slices.Max(out.ReadyAfter)
		if out.Throttled > 0 != want.throttled || longest < time.Minute != want.readyAtOnce {
			t.Errorf("%s: %d pulls are throttled, and the last pod is ready after %s; want %+v", fields, out.Throttled, longest, want)
		}
	}
}
