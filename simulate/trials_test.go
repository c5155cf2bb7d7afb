package simulate_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

func withSpec(t *testing.T, spec string) *scenario.Scenario {
	t.Helper()
	return decoded(t, "{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: short}, spec: {"+spec+"}}")
}

func answerTo(t *testing.T, spec string) string {
	t.Helper()
	return strings.Join(run(t, withSpec(t, spec), simulate.Options{Trials: simulate.CheapTrials}).Answer(), "\n")
}

// Each scenario is short of one thing only.
func TestTrialsFindWhatLimits(t *testing.T) {
	t.Parallel()
	const (
		free    = "registries: [{name: r, host: registry.example.com}], "
		nodes   = "nodePools: [{name: p, nodes: 5}], "
		cold    = "workloads: [{name: app, count: 10, replicas: 1, cold: true}]"
		large   = "images: [{name: llm, layers: [{digest: weights, size: 13GB}]}], "
		rollout = "workloads: [{name: llm, replicas: 40}], timeline: [{at: 10m, setImage: {workload: llm}}]"
	)
	for name, tc := range map[string]struct{ spec, want string }{
		// Two batches each download for 4.2 s, unpack for 520 s and start in 5 s. Unpacking in 52 s leaves 2 x 61 s. One batch takes 529 s.
		"slow disks in a rollout": {free + large + "nodePools: [{name: p, nodes: 40, nic: 25Gbps, runtime: {unpack: 25MBps}}], " + rollout,
			"how fast the nodes' disks unpack images. With disks ten times as fast, the last pod is ready after 2 minutes 2 seconds."},
		"slow links in a rollout": {free + large + "nodePools: [{name: p, nodes: 40, nic: 100Mbps}], " + rollout, "each node's network bandwidth"},
		// 40 steps of 6 s. Faster starts would leave 40 x 1.7 s, and a single step 6 s.
		"one pod at a time": {free + "nodePools: [{name: p, nodes: 40}], " + strings.Replace(rollout, "40}", "40, strategy: {maxSurge: 1, maxUnavailable: 0}}", 1), "your rollout strategy"},
		"a shared link":     {free + large + "egress: [{name: default, bandwidth: 1Gbps}], " + nodes + "workloads: [{name: llm, replicas: 5, cold: true}]", "the egress bandwidth"},
		"a slow registry":   {"registries: [{name: r, host: registry.example.com, bandwidth: 50Mbps}], " + nodes + cold, "the registry's bandwidth"},
		"serial pulls": {"registries: [{name: r, host: registry.example.com, rtt: {constant: 2s}}], nodePools: [{name: p, nodes: 1, kubelet: {registryPullQPS: 0}}], " +
			"images: [{name: app, count: 40, layers: [{digest: app, size: 1MB}]}], workloads: [{name: app, count: 40, replicas: 1, cold: true}]", "the kubelet's queue"},
		"the kubelet":          {free + "nodePools: [{name: p, nodes: 1}], workloads: [{name: job, kind: Job, replicas: 50, imagePullPolicy: Always, cold: true}]", "the kubelets' own pull rate limit"},
		"full nodes":           {"nodePools: [{name: p, nodes: 1, podsPerNode: 4, warm: [app]}], workloads: [{name: app, replicas: 9, cold: true}]", "the nodes' capacity"},
		"anti-affinity":        {nodes + "workloads: [{name: app, replicas: 9, cold: true, podAntiAffinity: [{topologyKey: kubernetes.io/hostname}]}]", "the rules that keep pods apart"},
		"booting nodes":        {"nodePools: [{name: p, nodes: 0, autoscaler: {type: ClusterAutoscaler, max: 5}}], " + cold, "how long new nodes take to boot"},
		"sandboxes":            {"nodePools: [{name: p, nodes: 5, runtime: {sandbox: {constant: 90s}}}], " + cold, "how long sandboxes and containers take to start"},
		"volumes":              {nodes + "workloads: [{name: app, replicas: 5, cold: true, volumeWait: {uniform: {min: 1m, max: 2m}}}]", "how long volumes take to mount"},
		"a large scale-up":     {"nodePools: [{name: p, nodes: 20}], workloads: [{name: app}], timeline: [{at: 0s, scale: {workload: app, replicas: 2000}}]", "how fast the control plane"},
		"slow applications":    {nodes + "workloads: [{name: app, replicas: 5, cold: true, startup: {constant: 3m}}]", "how long the applications take"},
		"an outage":            {nodes + cold + ", faults: [{at: 0s, for: 30m, outage: {registry: hub, mode: Timeout}}]", "the registry outage"},
		"a rate limit of zero": {nodes + cold + ", horizon: 1h, registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 0, window: 1h}]}]", "the rate limit of Docker Hub"},
		"the second of two rate limits": {nodes + "workloads: [{name: quay.io/app, count: 10, replicas: 1, cold: true}], egress: [{name: default, foreign: {perWindow: 1}}], registries: [" +
			"{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1, window: 1h}]}, {name: quay, host: quay.io, limiters: [{type: RollingLog, limit: 5, window: 1h}]}]", "the rate limit of quay.io"},
		"a cap in the policy": {nodes + cold + ", policies: [{name: none, unpaced: {}}, {name: pace, pace: {budgets: {hub: {share: {maxPerWindow: 4}}}}}]", "Pace itself"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			answer := answerTo(t, tc.spec)
			if !strings.Contains(answer, "What limits you: "+tc.want) || !strings.Contains(answer, "Try next: ") && !strings.Contains(answer, "Do first: ") {
				t.Errorf("want %q and some advice in\n%s", tc.want, answer)
			}
			if !strings.Contains(tc.spec, "setImage") && strings.Contains(answer, "rollout") {
				t.Errorf("there is no rollout, but the answer is\n%s", answer)
			}
		})
	}
}

// Pods wait for sandboxes, for volumes, for their images and to start, and the scenario shares lists and pointers with its trials.
func TestTrialsChangeNeitherTheScenarioNorItsFigures(t *testing.T) {
	t.Parallel()
	const spec = `nodePools: [{name: p, nodes: 0, autoscaler: {type: Karpenter, max: 5}, runtime: {sandbox: {constant: 1m}}}],
		workloads: [{name: app, replicas: 5, cold: true, volumeWait: {constant: 1m}, initContainers: [{image: init, runs: {constant: 1m}}]}],
		faults: [{at: 0s, for: 1s, quota: {registry: hub, limit: 50}}], policies: [{name: pace, pace: {budgets: {hub: {}}}}]`
	s := withSpec(t, spec)
	with := run(t, s, simulate.Options{Trials: simulate.AllTrials})
	if diff := cmp.Diff(withSpec(t, spec).Spec, s.Spec); diff != "" || len(with.Trials) < 5 {
		t.Errorf("%d trials changed the scenario (-before +after)\n%s", len(with.Trials), diff)
	}
	without := run(t, s, simulate.Options{})
	if with.LogSHA256 != without.LogSHA256 || with.Events != without.Events || without.Tried {
		t.Errorf("%d events with trials and %d without, or another hash, or trials that nobody asked for", with.Events, without.Events)
	}
}

// A search affords 20 runs of 62,500 events with Pace. Each of 20,000 pods is created, bound, started and becomes Ready.
func TestLargeScenariosGetTrialsOnlyOnRequest(t *testing.T) {
	t.Parallel()
	s := withSpec(t, `nodePools: [{name: p, nodes: 200, warm: [app]}], workloads: [{name: app, replicas: 20000, cold: true}],
		faults: [{at: 0s, for: 1s, quota: {registry: hub, limit: 50}}], policies: [{name: pace, pace: {}}]`)
	if r := run(t, s, simulate.Options{Trials: simulate.CheapTrials}); r.Tried || !r.TooLargeForTrials || len(r.Trials) > 0 {
		t.Errorf("%d trials were made after %d events", len(r.Trials), r.Events)
	}
	if testing.Short() {
		return
	}
	if best, _ := run(t, s, simulate.Options{Trials: simulate.AllTrials}).Bottleneck(); !strings.Contains(best.Limit, "control plane") {
		t.Errorf("20,000 pods with cached images are limited by %q", best.Limit)
	}
}

const (
	// 150 nodes need a pull each, and the quota is 100.
	throttledAgents = "nodePools: [{name: p, nodes: 1, daemonSets: [agent]}], timeline: [{at: 0s, addNodes: {pool: p, count: 150}}]"
	slowStarts      = "nodePools: [{name: p, nodes: 5}], workloads: [{name: app, replicas: 5, cold: true, startup: {constant: 5m}}]"
	slowDownloads   = `images: [{name: llm, layers: [{digest: weights, size: 13GB}]}], nodePools: [{name: p, nodes: 5, nic: 100Mbps}],
		workloads: [{name: llm, replicas: 5, cold: true}]`
)

func TestPlanTrialsAreThoseThatChangeThePlan(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		spec      string
		wantTried bool
	}{
		"a remedy ends the throttling":    {spec: throttledAgents},
		"the waits are not about pulls":   {spec: slowStarts},
		"downloads keep the pods waiting": {spec: slowDownloads, wantTried: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := run(t, withSpec(t, tc.spec), simulate.Options{Trials: simulate.AllTrials})
			few := run(t, withSpec(t, tc.spec), simulate.Options{Trials: simulate.PlanTrials})
			if diff := cmp.Diff(all.Plan(), few.Plan()); diff != "" {
				t.Errorf("the plan differs (-all trials +plan trials)\n%s", diff)
			}
			if !all.Tried || few.Tried != tc.wantTried {
				t.Errorf("tried: %t with all trials and %t for a plan, want true and %t", all.Tried, few.Tried, tc.wantTried)
			}
		})
	}
}

func TestVerdictAndRemediesComeBeforeAnyRunWithPace(t *testing.T) {
	t.Parallel()
	var latest, beforePace report.Result
	var paceStarts sync.Once
	whole := run(t, withSpec(t, throttledAgents), simulate.Options{
		Trials:  simulate.PlanTrials,
		Partial: func(r report.Result) { latest = r },
		Reached: func(run string, _ time.Duration) {
			if strings.HasPrefix(run, "pace") {
				paceStarts.Do(func() { beforePace = latest })
			}
		},
	})
	want := whole.Plan()
	want.Remedies = slices.DeleteFunc(want.Remedies, func(r report.Remedy) bool { return strings.Contains(r.Name, "Pace") })
	got := beforePace.Plan()
	if diff := cmp.Diff(want.Remedies, got.Remedies); diff != "" || got.Summary != want.Summary || len(got.Remedies) < 2 {
		t.Errorf("summary %q, want %q; remedies (-at the end +before Pace)\n%s", got.Summary, want.Summary, diff)
	}
}
