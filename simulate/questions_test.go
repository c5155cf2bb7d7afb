package simulate_test

import (
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

const newNodes = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: new-nodes}
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 10, window: 1h}]}]
  nodePools: [{name: nodes, nodes: 0, daemonSets: [cni, proxy, dns, csi, logs, metrics, mesh, scanner, gpu, backup]}]
  timeline: [{at: 0s, addNodes: {pool: nodes, count: 10}}]
  goals: [{policy: pace, metric: nodesReadySeconds, op: "<=", value: 10m}]
`

// TestNewNodesWaitForTheirDaemonSets: ten nodes with ten images each need 100 pulls. At 10 an hour the last ten can begin
// after nine hours. Nothing else runs there, so these pods alone tell how long it takes.
func TestNewNodesWaitForTheirDaemonSets(t *testing.T) {
	t.Parallel()
	r := run(t, decoded(t, newNodes), simulate.Options{})
	for _, p := range r.Policies {
		const hour = 3600
		for name, seconds := range map[string]*float64{"the last pod": p.MakespanSeconds, "the last node": p.NodesReadySeconds, "the longest wait": p.PodReadySeconds.Max} {
			if seconds == nil || *seconds < 9*hour || *seconds > 9.5*hour {
				t.Errorf("%s: %s is at %s, want a little over nine hours", p.Name, name, report.Span(seconds))
			}
		}
	}
	if r.Missed() != 1 {
		t.Error("the goal of ten minutes is met")
	}
	cut := run(t, decoded(t, strings.Replace(newNodes, "spec:", "spec:\n  horizon: 30m", 1)), simulate.Options{})
	for _, p := range cut.Policies {
		if p.UnfinishedPods != 90 || p.NodesReadySeconds != nil {
			t.Errorf("%s: after half an hour %d pods are unfinished and the nodes ready at %s, want 90 and never: one window gave ten pulls", p.Name, p.UnfinishedPods, report.Span(p.NodesReadySeconds))
		}
	}
}

// TestAnUpgradeIsAnsweredInThreeLines: how long, how many refusals, and what would help.
func TestAnUpgradeIsAnsweredInThreeLines(t *testing.T) {
	t.Parallel()
	r := run(t, story(t, "node-upgrade"), simulate.Options{})
	answer := r.Answer()
	first, all := strings.Join(answer[:3], "\n"), strings.Join(answer, "\n")
	for _, text := range []string{"With Pace", "; without it, after", "throttled instead of", "What limits you: Docker Hub, 100 an hour per egress IP. "} {
		if !strings.Contains(first, text) {
			t.Errorf("the first three lines do not say %q:\n%s", text, first)
		}
	}
	for _, text := range []string{"With a login: ", "With a mirror: ", "With peers: "} {
		if !strings.Contains(all, text) {
			t.Errorf("the answer does not say %q:\n%s", text, all)
		}
	}
	// 60 nodes pull three images each, and services theirs: more than 180 pulls at 100 an hour take more than an hour.
	// A mirror and peers pull each image once, so the upgrade takes its own 55 minutes.
	for _, p := range r.Policies {
		limited := p.Option == ""
		if took := *p.MakespanSeconds; took < 55*60 || limited != (took > 3600) && p.Option != "a login" {
			t.Errorf("%s took %s", p.Name, report.Span(p.MakespanSeconds))
		}
	}
}

const paused = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: paused}
spec:
  nodePools: [{name: nodes, nodes: 30, daemonSets: [cni, logs, metrics, csi, mesh], autoscaler: {type: Karpenter, max: 60}}]
  workloads: [{name: service, count: 5, replicas: 8}]
  timeline: [{at: 0s, replaceNodes: {pool: nodes, step: 3}}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {policy: {nodes: {pauseDisruption: true}}}}]
`

// TestKarpenterReplacesNodesAsTheLimitAllows: thirty nodes need 150 pulls for their DaemonSets alone, and 100 an hour are
// allowed. With nodes.pauseDisruption no pull is refused.
func TestKarpenterReplacesNodesAsTheLimitAllows(t *testing.T) {
	t.Parallel()
	r := run(t, decoded(t, paused), simulate.Options{})
	alone, pace := r.Policies[0], r.Policies[1]
	if alone.Throttled == 0 || pace.Throttled != 0 || pace.UnfinishedPods != 0 {
		t.Errorf("left alone %d pulls are refused, paused %d, and %d pods are unfinished; want some, none, none", alone.Throttled, pace.Throttled, pace.UnfinishedPods)
	}
	if *pace.MakespanSeconds > *alone.MakespanSeconds {
		t.Errorf("the upgrade takes %s, and %s left alone", report.Span(pace.MakespanSeconds), report.Span(alone.MakespanSeconds))
	}
	for _, note := range run(t, decoded(t, strings.Replace(paused, ", autoscaler: {type: Karpenter, max: 60}", "", 1)), simulate.Options{}).Policies[1].Notes {
		if strings.Contains(note, "nodes.pauseDisruption had no effect") {
			return
		}
	}
	t.Error("without Karpenter nothing says that the field does nothing")
}

const imagesOnly = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: images-only}
spec:
  images: [{name: app, registry: hub, count: 10}]
  nodePools: [{name: general, nodes: 20, cold: true}]
  workloads: [{name: app, count: 10, image: app, replicas: 0, cold: true}]
  timeline: [{at: 0s, prePull: {workload: app, nodes: "100%"}}]
`

// TestARunGoesOnUntilImagesAreThere: ten images on twenty nodes are 200 pulls. At 100 an hour the last one can begin after
// one hour, although no pod waits for any of them. A horizon before that ends the run.
func TestARunGoesOnUntilImagesAreThere(t *testing.T) {
	t.Parallel()
	paced := func(text string) report.Policy { return run(t, decoded(t, text), simulate.Options{}).Policies[1] }
	if p := paced(imagesOnly); p.Pulls != 200 || p.LastPullStartSeconds == nil || *p.LastPullStartSeconds < 3600 || *p.LastPullStartSeconds > 3900 {
		t.Errorf("%d pulls, the last one at %s; want 200 and a little over an hour", p.Pulls, report.Span(p.LastPullStartSeconds))
	}
	if p := paced(strings.Replace(imagesOnly, "spec:", "spec:\n  horizon: 30m", 1)); p.Pulls < 90 || p.Pulls > 100 {
		t.Errorf("%d pulls in half an hour, want those of one window", p.Pulls)
	}
}

// TestTheAnswerNamesWhatLimits: each file is short of one thing only.
func TestTheAnswerNamesWhatLimits(t *testing.T) {
	t.Parallel()
	const nodes, cold = "nodePools: [{name: p, nodes: 5}], ", "workloads: [{name: app, count: 10, replicas: 1, cold: true}]"
	const images = "workloads: [{name: app, count: 30}], timeline: [{at: 1h, prePull: {workload: app, nodes: 100%}}], "
	for spec, want := range map[string]string{
		"nodePools: [{name: p, nodes: 1}], workloads: [{name: job, kind: Job, replicas: 50, imagePullPolicy: Always, cold: true}]":       "What limits you: the kubelets' own pull rate limit",
		"nodePools: [{name: p, nodes: 5, nic: 10Mbps}], " + cold:                                                                         "What limits you: how fast images reach nodes (network",
		"nodePools: [{name: p, nodes: 1, podsPerNode: 4, warm: [app]}], workloads: [{name: app, replicas: 9, cold: true}]":               "What limits you: nodes",
		"nodePools: [{name: p, nodes: 20, warm: [app]}], workloads: [{name: app, replicas: 2000, cold: true}]":                           "What limits you: how fast the control plane",
		nodes + "workloads: [{name: app}], timeline: [{at: 0s, scale: {workload: app, replicas: 500}}]":                                  "What limits you: how fast the control plane",
		nodes + "workloads: [{name: app, replicas: 5, cold: true, startup: {constant: 3m}}]":                                             "What limits you: how long the applications take",
		nodes + cold + ", faults: [{at: 0s, for: 30m, outage: {registry: hub, mode: Timeout}}]":                                          "What limits you: a registry that is down",
		nodes + cold + ", horizon: 1h, registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 0, window: 1h}]}]": "What limits you: Docker Hub, 0 an hour",
		nodes + cold + ", policies: [{name: none, unpaced: {}}, {name: pace, pace: {budgets: {hub: {share: {maxPerWindow: 4}}}}}]":       "What limits you: Pace itself",
		"clusters: [a, b], nodePools: [{name: a, cluster: a, nodes: 1}, {name: b, cluster: b, nodes: 120}], workloads: [{name: app, cluster: b, replicas: 120, cold: true}], " +
			"policies: [{name: pace, pace: {policy: {maxGatedPerNamespace: 5}}}]": "others started without being paced in cluster b",
		// 150 pulls at 100 an hour: the last one begins an hour after the first.
		nodes + images + "horizon: 90m":     "images are still missing after 1 hour 30 minutes",
		nodes + images + "options: [peers]": "all images are pulled after 1 hour",
	} {
		answer := run(t, decoded(t, "{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: short}, spec: {"+spec+"}}"), simulate.Options{}).Answer()
		if all := strings.Join(answer, "\n"); !strings.Contains(strings.Join(answer[:min(3, len(answer))], "\n"), want) || strings.Contains(all, "less than a second") {
			t.Errorf("%s\nwant %q in\n%s", spec, want, all)
		}
	}
}

func TestKarpenterIsSlowedDownInOneOfSeveralClustersToo(t *testing.T) {
	t.Parallel()
	text := strings.NewReplacer("spec:\n", "spec:\n  clusters: [east, west]\n", "[{name: nodes,", "[{name: idle, cluster: west, nodes: 1}, {name: nodes, cluster: east,",
		"name: service,", "name: service, cluster: east,").Replace(paused)
	r := run(t, decoded(t, text), simulate.Options{})
	if alone, pace := r.Policies[0], r.Policies[1]; alone.Throttled == 0 || pace.Throttled != 0 {
		t.Errorf("left alone %d pulls are refused, paused %d; want some, none", alone.Throttled, pace.Throttled)
	}
}
