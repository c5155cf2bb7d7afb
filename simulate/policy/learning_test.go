package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
)

// silentDay is eight services on 100 nodes, and a registry that sends no rate limit headers. After ten minutes the services
// are scaled from 4 pods to 24.
type silentDay struct {
	registry, layer, budget, policy, faults string
}

func (d silentDay) play(t *testing.T) (alone, paced *model.Outcome, heard *listener) {
	t.Helper()
	var images, workloads, timeline strings.Builder
	for i := range 8 {
		fmt.Fprintf(&images, "  - {name: s%d, registry: reg, layers: [{digest: s%[1]d, size: %s}]}\n", i, d.layer)
		fmt.Fprintf(&workloads, "  - {name: s%d, image: s%[1]d, replicas: 4, startup: {constant: 2s}}\n", i)
		fmt.Fprintf(&timeline, "  - {at: 10m, scale: {workload: s%d, replicas: 24}}\n", i)
	}
	s := decode(t, fmt.Sprintf(`
  horizon: 6h
  registries: [{name: reg, host: registry.example, %s}]
  nodePools: [{name: general, nodes: 100, podsPerNode: 15, nic: 10Gbps}]
  images:
%s  workloads:
%s  timeline:
%s  faults: [%s]
  policies: [{name: pace, pace: {policy: {%s}, budgets: {reg: {%s}}}}]
`, d.registry, &images, &workloads, &timeline, d.faults, d.policy, d.budget))
	paced, heard, _ = listen(t, &s.Spec)
	return model.Run(&s.Spec, 0, nil), paced, heard
}

// took returns how long the scale-up took.
func took(o *model.Outcome) time.Duration { return slices.Max(o.ReadyAt) - 10*time.Minute }

const silent = "per: Registry, counts: Pull, headers: false"

// Left alone, 160 pods are 160 pulls. With Pace they share the nodes that have their images.
func TestARegistryThatStatesNoLimitIsMeasured(t *testing.T) {
	t.Parallel()
	days := map[string]silentDay{
		"a rate":        {layer: "100MB", registry: "limiters: [{type: TokenBucket, rate: 30/1m, burst: 5, " + silent + "}]"},
		"a window":      {layer: "100MB", registry: "limiters: [{type: FixedWindow, limit: 30, window: 1m, " + silent + "}]"},
		"connections":   {layer: "300MB", registry: "bandwidth: 5Gbps, limiters: [{type: Concurrency, limit: 10, " + silent + "}]"},
		"502 by load":   {layer: "300MB", registry: "bandwidth: 5Gbps, limiters: [{type: Concurrency, limit: 10, status: 502, " + silent + "}]"},
		"a narrow link": {layer: "800MB", registry: "bandwidth: 1Gbps"},
		"503":           {layer: "100MB", registry: "bandwidth: 100Gbps", faults: "{at: 8m, for: 1h, outage: {registry: reg, mode: '503'}}"},
		"no answer":     {layer: "100MB", registry: "bandwidth: 100Gbps", faults: "{at: 8m, for: 1h, outage: {registry: reg, mode: Timeout}}"},
	}
	for name, day := range days {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			alone, paced, _ := day.play(t)
			if 2*took(paced) > took(alone) || 3*paced.Throttled > alone.Throttled {
				t.Errorf("%v and %d answers of 429 with Pace, %v and %d without; want half the time and a third of the answers",
					took(paced), paced.Throttled, took(alone), alone.Throttled)
			}
		})
	}
}

// Left alone, 8 nodes pull 4 images each: 32 pulls of 100 MB at 100 Mbit/s take 256 s. Pace gates nothing before it has seen a
// stall, and by then half of the pods of the first release pull. The others stand in pairs, which makes 24 pulls. In the second
// release all stand in pairs: 16 pulls of 8 s each, and 10 s to start for each of the rollout's two steps.
func TestANarrowLinkIsFoundInASmallCluster(t *testing.T) {
	t.Parallel()
	for releases, fraction := range map[int]float64{1: 24.0 / 32, 2: (16*8 + 2*10) / 200.0} {
		var workloads, timeline strings.Builder
		for i := 1; i <= 4; i++ {
			fmt.Fprintf(&workloads, "  - {name: s%d, image: s-%[1]d, replicas: 8}\n", i)
		}
		for i := range 4 * releases {
			fmt.Fprintf(&timeline, "  - {at: %dm, setImage: {workload: s%d}}\n", 10*(1+i/4), 1+i%4)
		}
		s := decode(t, fmt.Sprintf(`
  horizon: 1h
  registries: [{name: reg, host: registry.example, bandwidth: 100Mbps}]
  nodePools: [{name: general, nodes: 8}]
  images: [{name: s, count: 4, registry: reg, layers: [{digest: app, size: 100MB}]}]
  workloads:
%s  timeline:
%s  policies: [{name: pace, pace: {}}]
`, &workloads, &timeline))
		meanRollout := func(o *model.Outcome) (seconds float64) {
			for _, w := range o.Workloads {
				seconds += (*w.ReadySeconds - float64(600*releases)) / float64(len(o.Workloads))
			}
			return seconds
		}
		paced, _, _ := listen(t, &s.Spec)
		if with, without := meanRollout(paced), meanRollout(model.Run(&s.Spec, 0, nil)); with > fraction*without {
			t.Errorf("release %d: a rollout takes %.0f s with Pace and %.0f s without; want at most %.2f of that", releases, with, without, fraction)
		}
	}
}

func TestARegistryThatKeepsUpIsNotPaced(t *testing.T) {
	t.Parallel()
	alone, paced, heard := silentDay{layer: "300MB", registry: "bandwidth: 400Gbps"}.play(t)
	if len(heard.releases) > 0 || took(paced) != took(alone) {
		t.Errorf("%d releases and %v with Pace, %v without; want no pod gated", len(heard.releases), took(paced), took(alone))
	}
}

// A node takes 50 s to unpack such an image, which looks like a stall.
func TestLargeImagesOnAFastRegistryAreNotLater(t *testing.T) {
	t.Parallel()
	alone, paced, _ := silentDay{layer: "5GB", registry: "bandwidth: 4000Gbps"}.play(t)
	if took(paced) > took(alone)+time.Second {
		t.Errorf("%v with Pace, %v without", took(paced), took(alone))
	}
}

func TestLearningCanBeTurnedOff(t *testing.T) {
	t.Parallel()
	alone, paced, heard := silentDay{layer: "800MB", registry: "bandwidth: 1Gbps", budget: "limit: {learn: false}"}.play(t)
	if len(heard.releases) > 0 || took(paced) != took(alone) {
		t.Errorf("%d releases and %v with Pace, %v without; want no pod gated", len(heard.releases), took(paced), took(alone))
	}
}

func TestADeclaredBoundHoldsForAllWorkloadsTogether(t *testing.T) {
	t.Parallel()
	day := silentDay{layer: "100MB", registry: "limiters: [{type: Concurrency, limit: 10, " + silent + "}]", budget: "limit: {maxInFlight: 10, learn: false}"}
	if alone, paced, _ := day.play(t); alone.Throttled == 0 || paced.Throttled > 0 {
		t.Errorf("%d answers of 429 with the bound and %d without Pace, want none and some", paced.Throttled, alone.Throttled)
	}
}

// The limit of 20 pulls an hour makes pods follow their image, and no workload needs 10 nodes for that.
func TestAWaveThatNeverFillsChangesNothing(t *testing.T) {
	t.Parallel()
	day := silentDay{layer: "100MB", registry: "limiters: [{type: RollingLog, limit: 20, window: 1h}]"}
	_, without, _ := day.play(t)
	day.policy = "waves: {size: 10}"
	if _, with, _ := day.play(t); took(with) != took(without) {
		t.Errorf("%v with the wave, %v without", took(with), took(without))
	}
}

func TestAMeasuredLimitSurvivesARestart(t *testing.T) {
	t.Parallel()
	_, _, heard := silentDay{layer: "100MB", registry: "limiters: [{type: TokenBucket, rate: 30/1m, burst: 5, " + silent + "}]"}.play(t)
	state := heard.Export()
	before := state.Accounts[0].Learned
	next := engine.New(engine.Config{})
	next.Restore(clock(7*time.Hour), state)
	next.Replace(clock(7*time.Hour), engine.World{Events: []engine.Event{{Account: &engine.Account{ID: state.Accounts[0].Account, Learn: true}}}})
	after := next.Decide(clock(7 * time.Hour)).Accounts[0].Learned
	if before == nil || after == nil || *after != *before {
		t.Errorf("learned %+v before the restart and %+v after it", before, after)
	}
}

// The registry serves 7 pulls at once, and then one every 3 s. Pace has learned that in the first release. In the second, one
// throttled pull shows that the burst is spent, and few more follow while Pace tries shorter intervals. Lowering the bound by one
// for each 429 took 12 throttled pulls of 16.
func TestAKnownRateIsNotLearnedAgainFromEach429(t *testing.T) {
	t.Parallel()
	throttledPulls := func(releases int) int64 {
		var timeline strings.Builder
		for i := range releases {
			fmt.Fprintf(&timeline, "  - {at: %dm, setImage: {workload: s}}\n", 10+2*i)
		}
		s := decode(t, `
  horizon: 1h
  registries: [{name: reg, host: registry.example, limiters: [{type: TokenBucket, per: Registry, rate: 20/m, burst: 7, counts: Pull, headers: false}]}]
  nodePools: [{name: general, nodes: 8, kubelet: {serializeImagePulls: false}}]
  workloads: [{name: s, count: 4, replicas: 8}]
  timeline:
`+timeline.String())
		_, paced := bothOf(t, &s.Spec)
		return paced.Throttled / requestsOfAThrottledPull
	}
	if second := throttledPulls(2) - throttledPulls(1); second > 6 {
		t.Errorf("%d pulls of the second release are throttled, want at most half of 12", second)
	}
}

// requestsOfAThrottledPull is how often containerd asks before it gives up.
const requestsOfAThrottledPull = 5

// Two pulls are served seconds before the outage. They must not make the registry look merely busy. Four pods on a node are
// worth a wait of five minutes, which is expected once pulls have failed for 75 s. Another 15 s are for the replacements.
func TestPodsAreRescuedFromAnOutageRightAfterAServedPull(t *testing.T) {
	t.Parallel()
	s := decode(t, `
  horizon: 1h
  registries: [{name: reg, host: registry.example}]
  nodePools: [{name: general, nodes: 8}]
  workloads: [{name: web, replicas: 0}]
  timeline: [{at: 590s, scale: {workload: web, replicas: 2}}, {at: 600s, scale: {workload: web, replicas: 8}}]
  faults: [{at: 599s, for: 30m, outage: {registry: reg, mode: '503'}}]
  policies: [{name: pace, pace: {}}]
`)
	if paced, _, _ := listen(t, &s.Spec); took(paced) > 90*time.Second {
		t.Errorf("the scale-up takes %v, want at most 1m30s", took(paced))
	}
}

// Sixteen more pods join 16. Their pulls of 125 MB share 100 Mbit/s, so they all take 160 s. That they still progress must not make
// the registry look merely busy. The stall shows after a minute, and the pods then start on the nodes that have the image, within half
// of the 160 s.
func TestPodsAreRescuedFromPullsThatStallForUnderThreeMinutes(t *testing.T) {
	t.Parallel()
	s := decode(t, `
  horizon: 1h
  registries: [{name: reg, host: registry.example, bandwidth: 100Mbps}]
  nodePools: [{name: general, nodes: 32}]
  images: [{name: web, registry: reg, layers: [{digest: app, size: 125MB}]}]
  workloads: [{name: web, image: web, replicas: 16}]
  timeline: [{at: 10m, scale: {workload: web, replicas: 32}}]
  policies: [{name: pace, pace: {}}]
`)
	if paced, _, _ := listen(t, &s.Spec); took(paced) > 80*time.Second {
		t.Errorf("the scale-up takes %v, want at most 1m20s", took(paced))
	}
}
