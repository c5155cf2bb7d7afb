package simulate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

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

// TestAnUpgradeIsAnswered: what limits it, and what would help.
func TestAnUpgradeIsAnswered(t *testing.T) {
	t.Parallel()
	r := run(t, story(t, "node-upgrade"), simulate.Options{Trials: simulate.CheapTrials})
	all := strings.Join(r.Answer(), "\n")
	for _, text := range []string{"throttled instead of", ": the rate limit of Docker Hub. ", "With a login: ", "With a mirror: ", "With peers: ", "Do first: set up a pull-through cache"} {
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

// With a login the release is within the rate limit, so there is no wait to save that would be worth a restart.
func TestAReleaseWithALoginRestartsNothing(t *testing.T) {
	t.Parallel()
	r := run(t, story(t, "release"), simulate.Options{Trials: simulate.CheapTrials})
	i := slices.IndexFunc(r.Policies, func(p report.Policy) bool { return p.Name == "pace, a login" })
	if i < 0 {
		t.Fatal("Pace with a login was not simulated")
	}
	if p := r.Policies[i]; p.Restarts != 0 || p.Throttled != 0 {
		t.Errorf("%d restarts and %d throttled pulls, want none", p.Restarts, p.Throttled)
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
	// The benchmarks name this price of nodes.pauseDisruption: the last step waits for the quota of a whole node.
	if *pace.MakespanSeconds > *alone.MakespanSeconds+(10*time.Minute).Seconds() {
		t.Errorf("the upgrade takes %s, and %s left alone", report.Span(pace.MakespanSeconds), report.Span(alone.MakespanSeconds))
	}
	for _, note := range run(t, decoded(t, strings.Replace(paused, ", autoscaler: {type: Karpenter, max: 60}", "", 1)), simulate.Options{}).Policies[1].Notes {
		if strings.Contains(note, "nodes.pauseDisruption had no effect") {
			return
		}
	}
	t.Error("without Karpenter nothing says that the field does nothing")
}

const daemonsOnARate = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: daemons-on-a-rate}
spec:
  registries: [{name: ecr, host: public.ecr.aws, limiters: [{type: RollingLog, limit: 1, window: 1s, headers: false}]}]
  nodePools: [{name: nodes, nodes: 40}]
  workloads: [{name: agent, kind: DaemonSet, image: "public.ecr.aws/acme/agent:1"}]
  timeline: [{at: 0s, addNodes: {pool: nodes, count: 400}}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
`

// The pods of a DaemonSet get no gate, so nothing would keep their successors within the registry's rate.
func TestDaemonsOnAnUnstatedRateAreThrottledNoMoreThanLeftAlone(t *testing.T) {
	t.Parallel()
	r := run(t, decoded(t, daemonsOnARate), simulate.Options{})
	alone, pace := r.Policies[0], r.Policies[1]
	if alone.ThrottledAttempts == 0 || pace.Evictions > 0 || pace.ThrottledAttempts > alone.ThrottledAttempts {
		t.Errorf("%d pulls are throttled after %d evictions, and %d left alone", pace.ThrottledAttempts, pace.Evictions, alone.ThrottledAttempts)
	}
	if *pace.MakespanSeconds > *alone.MakespanSeconds {
		t.Errorf("the last pod is ready after %s, and after %s left alone", report.Span(pace.MakespanSeconds), report.Span(alone.MakespanSeconds))
	}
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

func TestTheAnswerSaysWhatFiguresDoNot(t *testing.T) {
	t.Parallel()
	const images = "nodePools: [{name: p, nodes: 5}], workloads: [{name: app, count: 30}], timeline: [{at: 1h, prePull: {workload: app, nodes: 100%}}], "
	for spec, want := range map[string]string{
		"clusters: [a, b], nodePools: [{name: a, cluster: a, nodes: 1}, {name: b, cluster: b, nodes: 120}], workloads: [{name: app, cluster: b, replicas: 120, cold: true}], " +
			"policies: [{name: pace, pace: {policy: {maxGatedPerNamespace: 5}}}]": "others started without being paced in cluster b",
		// 150 pulls at 100 an hour: the last one begins an hour after the first.
		images + "horizon: 90m":     "images are still missing after 1 hour 30 minutes",
		images + "options: [peers]": "all images are pulled after 1 hour",
		// Each of 3 kubelets gets 200 pods at once, and allows a burst of 10 pulls.
		"policies: [{name: none, unpaced: {}}], cluster: {createQPS: 0, bindQPS: 0}, registries: [{name: r, host: registry.example.com}], nodePools: [{name: ci, nodes: 3, podsPerNode: 250, kubelet: {provider: EKS}}], " +
			"workloads: [{name: task, kind: Job, replicas: 600, cold: true, imagePullPolicy: Always}]": "Kubelets reject a pull for 570 pods",
	} {
		if all := answerTo(t, spec); !strings.Contains(all, want) || strings.Contains(all, "less than a second") {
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
