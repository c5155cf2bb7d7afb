package simulate_test

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

// hubDay is a day on Docker Hub, by default with 100 pulls an hour, 20 nodes and one release of the workload service.
type hubDay struct {
	limiter, heads, pool, images, workloads, timeline string
}

func (d hubDay) play(t *testing.T) (alone, paced report.Policy) {
	t.Helper()
	text := fmt.Sprintf(`
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: prices}
spec:
  registries: [{name: hub, host: docker.io, limiters: [{%s, headWhenEmpty: %s}]}]
  nodePools: [{name: general, %s}]
  %s
  workloads: [%s]
  timeline: [%s]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
`, cmp.Or(d.limiter, "type: RollingLog, limit: 100, window: 1h"), d.heads, cmp.Or(d.pool, "nodes: 20"), d.images, d.workloads,
		cmp.Or(d.timeline, "{at: 0s, setImage: {workload: service}}"))
	result := run(t, decoded(t, text), simulate.Options{})
	alone, paced = result.Policies[0], result.Policies[1]
	if alone.MakespanSeconds == nil || paced.MakespanSeconds == nil {
		t.Fatal("pods are not ready after a day")
	}
	return alone, paced
}

// TestAlwaysIsNotThrottledOnAnEmptyAccount needs more pulls than the limit has, on a registry that throttles HEAD requests
// while the account is empty. With Pace no pull is throttled, only Pace's own probes, and the last pod is ready no later
// than without.
func TestAlwaysIsNotThrottledOnAnEmptyAccount(t *testing.T) {
	t.Parallel()
	const services = "{name: service, count: 55, replicas: 8, imagePullPolicy: Always}"
	for name, day := range map[string]hubDay{
		"55 services":    {workloads: services},
		"a token bucket": {workloads: services, limiter: "type: TokenBucket, rate: 100/h, burst: 100"},
		"a small limit": {
			limiter:   "type: RollingLog, limit: 10, window: 1h",
			pool:      "nodes: 6",
			workloads: "{name: service, count: 8, replicas: 6, imagePullPolicy: Always}",
		},
		"a scale-up after others emptied the account": {
			workloads: "{name: web, replicas: 20, imagePullPolicy: Always}, {name: service, count: 120, replicas: 1}",
			timeline:  "{at: 0s, setImage: {workload: service}}, {at: 10m, scale: {workload: web, replicas: 60}}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			day.heads = "Deny"
			alone, paced := day.play(t)
			if paced.ThrottledAttempts > 0 || alone.ThrottledAttempts == 0 {
				t.Errorf("%d pulls are throttled, and %d without Pace; want none, and some", paced.ThrottledAttempts, alone.ThrottledAttempts)
			}
			if *paced.MakespanSeconds > *alone.MakespanSeconds {
				t.Errorf("the last pod is ready after %.0f s, without Pace after %.0f s", *paced.MakespanSeconds, *alone.MakespanSeconds)
			}
		})
	}
}

// TestAReleaseThatFitsWaitsForNoRefill: each of these releases can do with the 100 pulls of one window. A pod that waited
// for a refill would be ready after an hour.
func TestAReleaseThatFitsWaitsForNoRefill(t *testing.T) {
	t.Parallel()
	for name, day := range map[string]hubDay{
		// 25 services in pairs on 4 nodes each need all 100 pulls, also the one that is kept back at first.
		"Always, HEAD is answered": {heads: "Allow", workloads: "{name: service, count: 25, replicas: 8, imagePullPolicy: Always}"},
		// 30 services on 3 nodes each need 90 pulls, if none of the other 270 pods joins a running pull.
		"CRI-O": {heads: "Allow", pool: "nodes: 20, runtime: {type: CRI-O}", workloads: "{name: service, count: 30, replicas: 12}"},
		// 150 nodes pull an image that is not counted.
		"exempt": {
			heads:     "Deny",
			pool:      "nodes: 150, podsPerNode: 1",
			images:    "images: [{name: app, registry: hub, exempt: true}]",
			workloads: "{name: service, image: app, replicas: 0, cold: true}",
			timeline:  "{at: 0s, scale: {workload: service, replicas: 150}}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if _, paced := day.play(t); paced.Throttled > 0 || *paced.MakespanSeconds >= 3600 {
				t.Errorf("%d requests are throttled and the last pod is ready after %.0f s, want none and less than an hour", paced.Throttled, *paced.MakespanSeconds)
			}
		})
	}
}
