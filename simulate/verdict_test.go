package simulate_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

const (
	unpaced = ", policies: [{name: none, unpaced: {}}]"
	// twoAgents needs two pulls from Docker Hub for each node that joins.
	twoAgents  = "nodePools: [{name: p, nodes: 1, daemonSets: [logs, metrics]}], "
	lacksChart = "assumptions: [{code: Size, weight: Assumed, message: Images are small.}, {code: Charts, weight: NotCounted, message: A chart is missing.}], "
	// onePerNode has nine pods for five nodes.
	onePerNode = "{name: db, replicas: 9, cold: true, podAntiAffinity: [{topologyKey: kubernetes.io/hostname}]}"
)

func joining(nodes string) string {
	return "timeline: [{at: 0s, addNodes: {pool: p, count: " + nodes + "}}]"
}

func hubAllows(limiter string) string {
	return "registries: [{name: hub, host: docker.io, limiters: [" + limiter + "]}], "
}

func judged(t *testing.T, spec string) report.Result {
	t.Helper()
	return run(t, withSpec(t, spec+unpaced), simulate.Options{Verdict: true})
}

func TestTheVerdictComparesNeededWithAllowed(t *testing.T) {
	t.Parallel()
	const cannotTell = "Cannot tell whether the pulls succeed"
	for name, tc := range map[string]struct {
		spec     string
		want     report.Finding
		headline string
		margin   *int64
	}{
		"room to spare":                {twoAgents + joining("20"), report.Hold, "uses 40 of 100 pulls at Docker Hub, which leaves a margin of 60.", new(int64(60))},
		"the whole quota":              {twoAgents + joining("50"), report.Hold, "uses 100 of 100 pulls at Docker Hub, which leaves no margin.", new(int64(0))},
		"one node more":                {twoAgents + joining("51"), report.DoNotHold, "102 pulls are needed, and Docker Hub allows 100 an hour per egress IP.", new(int64(-2))},
		"more than the horizon allows": {"horizon: 90m, " + twoAgents + joining("200"), report.DoNotHold, "400 pulls are needed, and", new(int64(-300))},
		"two egress IPs": {"egress: [{name: default, ips: 2}], " + twoAgents + joining("120"), report.DoNotHold,
			"120 pulls are needed within 1 hour (240 in total), and", new(int64(-20))},
		"two waves in different windows": {twoAgents + "timeline: [{at: 0s, addNodes: {pool: p, count: 30}}, {at: 2h, addNodes: {pool: p, count: 45}}]", report.Hold,
			"uses 90 of 100 pulls at Docker Hub at its peak (150 in total)", new(int64(10))},
		// The others take one pull a minute, and have taken 30 after half an hour.
		"other clients": {"egress: [{name: default, foreign: {perWindow: 60}}], " + twoAgents + "timeline: [{at: 30m, addNodes: {pool: p, count: 10}}]", report.Hold,
			"uses 50 of 100 pulls at Docker Hub together with other clients", new(int64(50))},
		"a token bucket": {hubAllows("{type: TokenBucket, rate: 1/m, burst: 10}") + twoAgents + joining("15"), report.DoNotHold,
			"30 pulls are needed, and Docker Hub allows 1 a minute, 10 at once per egress IP.", new(int64(-20))},
		"the tighter of two limits": {hubAllows("{type: RollingLog, limit: 500, window: 6h}, {type: RollingLog, limit: 50, window: 1h}") + twoAgents + joining("20"), report.Hold,
			"uses 40 of 50 pulls", new(int64(10))},
		"a limit that is lowered": {"faults: [{at: 0s, for: 2h, quota: {registry: hub, limit: 10}}], " + twoAgents + "timeline: [{at: 1m, addNodes: {pool: p, count: 20}}]", report.DoNotHold,
			"40 pulls are needed, and Docker Hub allows 10 after its rate limit changes.", new(int64(-30))},
		"an outage": {hubAllows("") + "faults: [{at: 0s, for: 1h, outage: {registry: hub, mode: Reset}}], " + twoAgents + joining("5"), report.DoNotHold,
			"10 pulls are needed from Docker Hub, which is down.", nil},
		"no rate limit": {hubAllows("") + twoAgents + joining("5"), report.Hold, "needs 10 pulls, for which no rate limit is assumed.", nil},
		"a warm mirror": {"mirrors: [{name: m, for: [hub], warm: [logs, metrics]}], " + twoAgents + joining("5"), report.Hold,
			"needs 10 pulls, and thanks to the mirror none counts against the rate limit of Docker Hub.", nil},
		// 100 images of 100 MB are 80 Gbit, which take 800 s.
		"slow downloads": {hubAllows("") + "egress: [{name: default, bandwidth: 100Mbps}], " + twoAgents + joining("50"), report.DoNotHold,
			"no pull is throttled, but downloads keep pods waiting for over 10 minutes.", nil},
		// Each of 60 nodes unpacks for 20 s, one after the other.
		"a slow rollout of quick pulls": {hubAllows("") + "nodePools: [{name: p, nodes: 60, runtime: {unpack: 5MBps}}], workloads: [{name: agent, kind: DaemonSet}], timeline: [{at: 0s, setImage: {workload: agent}}]",
			report.Hold, "needs 60 pulls", nil},
		"something is missing":                  {lacksChart + twoAgents + joining("20"), report.CannotTell, cannotTell, nil},
		"what is counted is too much already":   {lacksChart + twoAgents + joining("51"), report.DoNotHold, "102 pulls are needed", new(int64(-2))},
		"pods that get no node":                 {"nodePools: [{name: p, nodes: 5}], workloads: [" + onePerNode + "]", report.CannotTell, cannotTell, nil},
		"the run ends before the pods have run": {"horizon: 1m, nodePools: [{name: p, nodes: 1}], workloads: [{name: db, kind: StatefulSet, replicas: 50, cold: true}]", report.CannotTell, cannotTell, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := judged(t, tc.spec)
			headline, _ := r.Summary()
			if r.Verdict.Result != tc.want || !strings.Contains(headline, tc.headline) {
				t.Errorf("got %s: %s\nwant %s: %s", r.Verdict.Result, headline, tc.want, tc.headline)
			}
			if diff := cmp.Diff(tc.margin, r.Verdict.Margin.Pulls); diff != "" {
				t.Errorf("margin (-want +got)\n%s", diff)
			}
		})
	}
}

// Each of 10 pulls fails with a probability of 2 %, so about one replication in five has a failure.
func TestThePullsSucceedOnlyIfTheyDoInEveryReplication(t *testing.T) {
	t.Parallel()
	spec := "registries: [{name: hub, host: docker.io, failures: {fraction: 0.02}}], " + twoAgents + joining("5")
	if first := judged(t, spec).Verdict.Result; first != report.Hold {
		t.Fatalf("the first replication gives %s, so this test needs another seed", first)
	}
	if all := judged(t, spec+", replications: 50").Verdict.Result; all != report.DoNotHold {
		t.Errorf("50 replications give %s", all)
	}
}

func TestOnlyARunWithoutPacingIsJudged(t *testing.T) {
	t.Parallel()
	r := run(t, withSpec(t, lacksChart+twoAgents+joining("5")+", policies: [{name: pace, pace: {}}]"), simulate.Options{Trials: simulate.CheapTrials})
	if answer := strings.Join(r.Answer(), "\n"); r.Verdict != nil || len(r.Missing()) != 1 || strings.Contains(answer, "What limits you: nothing") {
		t.Errorf("verdict %+v, missing %+v, answer:\n%s", r.Verdict, r.Missing(), answer)
	}
}

func TestAVerdictOnAPrePullSaysThatItLacksThePrePull(t *testing.T) {
	t.Parallel()
	if _, detail := run(t, decoded(t, imagesOnly), simulate.Options{Verdict: true}).Summary(); !strings.Contains(detail, "pre-pulls nothing") {
		t.Errorf("the verdict goes on with %q", detail)
	}
}

// 1 January 2024 is a Monday.
func TestAssumptionsComeByWeightAndNameIdleCronJobs(t *testing.T) {
	t.Parallel()
	const cronJobs = `workloads: [{name: fridays, kind: CronJob, schedule: "*/5 * * * FRI"}, {name: mondays, kind: CronJob, schedule: "0 3 * * MON"}, {name: june, kind: CronJob, schedule: "0 0 1 6 *"}], `
	r := withRemedies(t, withSpec(t, lacksChart+cronJobs+twoAgents+joining("60")+unpaced))
	var got []string
	for _, a := range r.Assumptions {
		got = append(got, strings.TrimSpace(a.Code+" "+a.Remedy+strings.Join(a.Objects, ",")))
	}
	want := []string{"Charts", "CronJobsNeverDue fridays,june", "Size", "Remedy a login", "Remedy a mirror", "Remedy peers", "Remedy a paid login", "Remedy baked images"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestGuessedDefaultsAreAssumptions(t *testing.T) {
	t.Parallel()
	all := judged(t, twoAgents+joining("1")).Assumptions
	if len(all) != 1 || !slices.Contains(all[0].Objects, "egress.bandwidth: 10Gbps") {
		t.Errorf("the assumptions are %+v", all)
	}
}

// Four of nine pods find no node among five. The 120 other images need a second window, unless there is a login.
func TestUnschedulablePodsHideNoRemedy(t *testing.T) {
	t.Parallel()
	for name, stuck := range map[string]string{
		"a Deployment":                          onePerNode,
		"a StatefulSet that stops at the first": strings.Replace(onePerNode, "name: db", "name: db, kind: StatefulSet", 1),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := withRemedies(t, withSpec(t, "horizon: 3h, nodePools: [{name: p, nodes: 5}], workloads: [{name: app, count: 120, replicas: 1, cold: true}, "+stuck+"]"))
			wantInAnswer(t, r, "Do first: pull from Docker Hub with credentials", "The waits leave out 4 pods")
			for _, c := range r.Choices() {
				if c.Run.PodReadySeconds.Max == nil {
					t.Errorf("the longest wait with %s is never", c.Name)
				}
			}
			if missing := r.Missing(); len(missing) != 1 || missing[0].Sentence(60) != "No node is found for 4 pods (db)." {
				t.Errorf("missing: %+v", missing)
			}
		})
	}
}

// One node joins after about 90 s, and then unpacks 8 x 2.2 GB at 40 MB/s. With more pods per node, no pull would be needed.
func TestAPoolBelowItsMaximumDoesNotLackCapacity(t *testing.T) {
	t.Parallel()
	const spec = `registries: [{name: gcr, host: gcr.io}],
		images: [{name: env, count: 8, registry: gcr, layers: [{digest: base, size: 700MB}, {digest: top, size: 1500MB}]}],
		nodePools: [{name: pool, nodes: 4, podsPerNode: 40, runtime: {unpack: 40MBps}, autoscaler: {type: ClusterAutoscaler, max: 8}}],
		workloads: [{name: session, count: 8, image: env, replicas: 20}], timeline: [{at: 0s, scale: {workload: session, replicas: 24}}]`
	for variant, want := range map[string]string{
		spec: "how fast the nodes' disks unpack images",
		strings.Replace(spec, "40MBps", "4000MBps", 1): "how long new nodes take to boot",
		strings.Replace(spec, "max: 8", "max: 4", 1):   "the nodes' capacity",
	} {
		if got, _ := withRemedies(t, withSpec(t, variant)).Bottleneck(); got.Limit != want {
			t.Errorf("the limit is %q, want %q", got.Limit, want)
		}
	}
}

// Pods start in 1 s and the given time. A tenth of 32 s saves less than 30 s.
func TestShortWaitsGetNoAdvice(t *testing.T) {
	t.Parallel()
	for startup, want := range map[string]bool{"16s": false, "32s": false, "40s": true} {
		answer := answerTo(t, "nodePools: [{name: p, nodes: 1}], workloads: [{name: w, replicas: 1, cold: true, startup: {constant: "+startup+"}}]")
		if strings.Contains(answer, "Try next") != want || strings.Contains(answer, "Do first") {
			t.Errorf("with a startup of %s, the answer is\n%s", startup, answer)
		}
	}
}

// The second node's pull is throttled, and gets through after one back-off of 10 s.
func TestPullsThatAreThrottledBrieflyGetARemedy(t *testing.T) {
	t.Parallel()
	const spec = "registries: [{name: r, host: quay.io, limiters: [{type: RollingLog, limit: 1, window: 5s}]}], nodePools: [{name: p, nodes: 1, daemonSets: [logs]}], "
	wantInAnswer(t, withRemedies(t, withSpec(t, spec+joining("2")+unpaced)), "Do first: set up a pull-through cache", "0 pulls are throttled instead of 1")
}

func TestDoubtsAreTried(t *testing.T) {
	t.Parallel()
	// 60 pulls and, two hours later, 60 more fit into two windows of an hour, but not into one of six.
	twoWaves := twoAgents + "timeline: [{at: 0s, addNodes: {pool: p, count: 30}}, {at: 2h, addNodes: {pool: p, count: 30}}]"
	wantInAnswer(t, withRemedies(t, withSpec(t, twoWaves+unpaced)), "Uncertain: if Docker Hub counts pulls over 6 hours, as its documentation says, the longest wait of a pod is 4 hours")
	// 1,000 images of 100 MB take 80 s at 10 Gbit/s.
	wantInAnswer(t, withRemedies(t, withSpec(t, twoAgents+joining("500")+unpaced)), "if the mirror delivers 10 Gbit/s, the longest wait of a pod is 1 minute 2")
}

func TestOnlyWorkloadsThatRunOnSomeNodesHaveARowOfNodes(t *testing.T) {
	t.Parallel()
	r := judged(t, "nodePools: [{name: p, nodes: 2}], workloads: [{name: agent, kind: DaemonSet}, {name: report, kind: CronJob}, {name: web, replicas: 2}]")
	if diff := cmp.Diff([][]string{{"web", "2 (50%)"}}, r.Breakdowns()[1].Rows); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}
