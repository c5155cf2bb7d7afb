package model

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// failure is a failed pull as a pacer sees it.
type failure struct {
	cause   Cause
	at      time.Duration
	fetched bool
}

// playFailing runs a world and returns its failed pulls in order.
func playFailing(t *testing.T, s *scenario.Spec) (*Outcome, []failure) {
	t.Helper()
	var seen []failure
	o := play(t, s, &watcher{observe: func(w *World, e Event) {
		if e.Kind == PullFailed {
			seen = append(seen, failure{e.Cause, w.Now(), e.Fetched})
		}
	}})
	return o, seen
}

func atOnce(limit int64, status scenario.Status) scenario.Limiter {
	return scenario.Limiter{Type: scenario.Concurrency, Per: scenario.PerRegistry, Counts: scenario.CountPull, Limit: limit, Status: status}
}

// statuses has what a kubelet and a probe see of each status, if answers take no time.
var statuses = map[scenario.Status]struct {
	cause Cause
	after time.Duration
	probe int
}{
	scenario.Status500:     {Unavailable, 0, 500},
	scenario.Status502:     {Unavailable, 0, 502},
	scenario.Status503:     {Unavailable, 0, 503},
	scenario.Status504:     {Unavailable, 0, 504},
	scenario.StatusReset:   {WasReset, 0, 0},
	scenario.StatusTimeout: {TimedOut, 30 * time.Second, 0},
}

// Five nodes pull for a second each from a registry that serves three at once. Two fail, once: their back-off of 10 s
// outlasts the other pulls.
func TestAnOverloadedRegistryFailsThePullsAboveItsLimit(t *testing.T) {
	t.Parallel()
	for status, want := range statuses {
		t.Run(string(status), func(t *testing.T) {
			t.Parallel()
			o, seen := playFailing(t, spec(func(s *scenario.Spec) {
				apart(5, atOnce(3, status))(s)
				s.NodePools[0].NIC = 8
			}))
			each := failure{cause: want.cause, at: want.after}
			if len(seen) != 2 || seen[0] != each || seen[1] != each {
				t.Errorf("failures are %+v, want twice %+v", seen, each)
			}
			if o.FailedAttempts != 2 || o.Throttled != 0 || o.ThrottledAttempts != 0 || o.UnitsCharged != 5 || o.Unfinished != 0 {
				t.Errorf("%d failed, %d answers of 429, %d throttled, %d units, %d unfinished; want 2, 0, 0, 5, 0",
					o.FailedAttempts, o.Throttled, o.ThrottledAttempts, o.UnitsCharged, o.Unfinished)
			}
		})
	}
}

// A pull needs five requests before its layer: HEAD twice, two manifests and the config. The sixth exceeds the limit.
func TestALayerCanTimeOut(t *testing.T) {
	t.Parallel()
	limit := hourly(5)
	limit.Counts = scenario.CountRequest
	limit.Status = scenario.StatusTimeout
	_, seen := playFailing(t, spec(apart(1, limit)))
	if want := (failure{TimedOut, 30 * time.Second, true}); len(seen) == 0 || seen[0] != want {
		t.Errorf("failures are %+v, want %+v first", seen, want)
	}
}

// The mirror waits 30 s for the registry. Then the node asks the registry itself, and waits as long.
func TestATimeoutBehindAMirrorCostsTwice(t *testing.T) {
	t.Parallel()
	_, seen := playFailing(t, spec(func(s *scenario.Spec) {
		apart(1, atOnce(0, scenario.StatusTimeout))(s)
		s.Horizon = 61 * time.Second
		s.Mirrors = []scenario.Mirror{{Name: "zot", For: []string{"hub"}, Egress: "nat"}}
	}))
	if want := (failure{cause: TimedOut, at: time.Minute}); len(seen) != 1 || seen[0] != want {
		t.Errorf("failures are %+v, want %+v", seen, want)
	}
}

func TestTheFirstLimiterThatRefusesAnswers(t *testing.T) {
	t.Parallel()
	for want, limiters := range map[Cause][]scenario.Limiter{
		Throttled:   {atOnce(0, scenario.Status429), atOnce(0, scenario.Status502)},
		Unavailable: {atOnce(1, scenario.StatusReset), atOnce(0, scenario.Status502), hourly(0)},
	} {
		if _, seen := playFailing(t, spec(apart(1, limiters...))); len(seen) == 0 || seen[0].cause != want {
			t.Errorf("failures are %+v, want cause %d", seen, want)
		}
	}
}

// probesOnce is a watcher that sends one probe at the start.
type probesOnce struct{ watcher }

func (*probesOnce) Begin(w *World) { w.Probe(0, 0, 0, 0) }

func TestAFailedProbeShowsItsStatusAndNoLimit(t *testing.T) {
	t.Parallel()
	for status, want := range statuses {
		limit := hourly(0)
		limit.HeadWhenEmpty = scenario.HeadDeny
		limit.Status = status
		var got []Reading
		play(t, spec(apart(1, limit)), &probesOnce{watcher{answer: func(r Reading) { got = append(got, r) }}})
		if len(got) != 1 || got[0] != (Reading{Status: want.probe, At: want.after}) {
			t.Errorf("%s: probes got %+v, want only status %d after %v", status, got, want.probe, want.after)
		}
	}
}

// If an attempt fails with probability p, a pull fails p/(1-p) times on average, with a variance of p/(1-p)². For 2,000
// pulls and p = 0.2 that is 500 failures with a standard deviation of 25. The test allows four of those.
func TestAShareOfPullsFails(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		limit  scenario.Limiter
		exempt bool
		units  int64
	}{
		"failures are not charged":          {hourly(5000), false, 2000},
		"retries of a 429 add no failures":  {bucket(50, 200), false, 2000},
		"an image that no limit counts too": {hourly(5000), true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, seen := playFailing(t, spec(func(s *scenario.Spec) {
				apart(2000, tc.limit)(s)
				s.Images[0].Exempt = tc.exempt
				s.Registries[0].Failures = scenario.Failures{Fraction: 0.2, Status: scenario.FailureReset}
			}))
			resets := int64(0)
			for _, f := range seen {
				if f.cause == WasReset {
					resets++
				}
			}
			if resets < 400 || resets > 600 || o.FailedAttempts != resets || o.UnitsCharged != tc.units || o.Unfinished != 0 {
				t.Errorf("%d resets, %d counted, %d units, %d unfinished; want 400 to 600 of both, %d, 0", resets, o.FailedAttempts, o.UnitsCharged, o.Unfinished, tc.units)
			}
		})
	}
}

// withKnee has nodes pull 100 MB each, all at once, from a registry of 100 MB/s with a knee at 10 pulls.
func withKnee(nodes int, edit func(s *scenario.Spec)) *scenario.Spec {
	return spec(func(s *scenario.Spec) {
		apart(nodes)(s)
		s.Images[0].Layers[0].Size = 100e6
		s.Registries[0].Bandwidth = 800e6
		s.Registries[0].Knee = &scenario.Knee{Pulls: 10}
		edit(s)
	})
}

// n equal pulls above the knee share 10/n of the bandwidth and end together, after n × n/10 seconds.
func TestThroughputFallsPastTheKnee(t *testing.T) {
	t.Parallel()
	nothing := func(*scenario.Spec) {}
	for name, tc := range map[string]struct {
		nodes   int
		edit    func(s *scenario.Spec)
		seconds time.Duration
	}{
		"below the knee":      {5, nothing, 5},
		"at the knee":         {10, nothing, 10},
		"twice the knee":      {20, nothing, 40},
		"four times the knee": {40, nothing, 160},
		"a floor of 40 MB/s":  {40, func(s *scenario.Spec) { s.Registries[0].Knee.Floor = 320e6 }, 100},
		"an egress as wide":   {20, func(s *scenario.Spec) { s.Egress[0].Bandwidth = 800e6 }, 40},
		"two layers are one pull": {20, func(s *scenario.Spec) {
			s.Images[0].Layers = []scenario.Layer{{Digest: "a", Size: 30e6}, {Digest: "b", Size: 70e6}}
		}, 40},
		"a mirror that fetches for each node": {20, func(s *scenario.Spec) {
			s.Mirrors = []scenario.Mirror{{Name: "zot", For: []string{"hub"}, Egress: "nat"}}
		}, 40},
		// 20 pulls get 2.5 MB/s each until the small ones end, after 20 s. The other 10 get 10 MB/s for their last 50 MB.
		"the bandwidth recovers": {20, func(s *scenario.Spec) {
			s.Images = append(s.Images, scenario.Image{Name: "small", Registry: "hub", Layers: []scenario.Layer{{Digest: "small", Size: 50e6}}})
			s.Workloads[0].Replicas = 10
			s.Workloads = append(s.Workloads, scenario.Workload{Name: "small", Kind: scenario.Deployment, Image: "small", Replicas: 10, Cold: true})
		}, 25},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := play(t, withKnee(tc.nodes, tc.edit), nil)
			if len(o.ReadyAt) != tc.nodes {
				t.Fatalf("%d pods are ready, want %d", len(o.ReadyAt), tc.nodes)
			}
			within(t, "the last pod's start", o.ReadyAt[tc.nodes-1], tc.seconds*time.Second, time.Microsecond)
		})
	}
}

// docs/fidelity.md says that the knee comes within a quarter of the times that Volcano Engine published:
// cncf.io/blog/2023/04/13/volcano-engine-distributed-image-acceleration-practice-based-on-dragonfly.
func TestTheKneeFitsAPublishedCollapse(t *testing.T) {
	t.Parallel()
	const file = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: collapse}
spec:
  registries: [{name: registry, host: registry.example.com, bandwidth: 10Gbps, knee: {pulls: %[1]d, floor: 1.1Gbps}}]
  nodePools: [{name: nodes, nodes: %[2]d, podsPerNode: 1}]
  images: [{name: app, layers: [{digest: app, size: %[3]s}]}]
  workloads: [{name: app, replicas: %[2]d, cold: true}]
`
	for size, tc := range map[string]struct {
		knee    int
		seconds map[int]time.Duration // by pods
	}{
		"500MB": {100, map[int]time.Duration{50: 35, 100: 65, 200: 135, 500: 1020}},
		"3GB":   {22, map[int]time.Duration{50: 260, 100: 1380, 200: 4245, 500: 10800}},
	} {
		for pods, seconds := range tc.seconds {
			s, err := scenario.Decode(fmt.Appendf(nil, file, tc.knee, pods, size))
			if err != nil {
				t.Fatal(err)
			}
			published := seconds * time.Second
			within(t, fmt.Sprintf("the start of %d pods of %s", pods, size), Run(&s.Spec, 0, nil).ReadyAt[pods-1], published, published/4+time.Second)
		}
	}
}
