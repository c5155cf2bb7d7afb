package policy

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// edited reads a scenario of testdata. edits are pairs of a text that it must contain, and its replacement.
func edited(t *testing.T, name string, edits ...string) *scenario.Spec {
	t.Helper()
	file, err := os.ReadFile("testdata/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := string(file)
	for edit := range slices.Chunk(edits, 2) {
		if !strings.Contains(text, edit[0]) {
			t.Fatalf("%s does not contain %q", name, edit[0])
		}
		text = strings.Replace(text, edit[0], edit[1], 1)
	}
	return scenarioOf(t, text)
}

// Each rollout has a sound spread on 4 nodes, so the 12 pulls cover all three. Sandboxes and starts take 20 s, and the gate up to a second.
func TestEarlyReleasesLeaveALateOneItsPulls(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		edits []string
		last  time.Duration // when the last release begins
	}{
		"half a second late":   {last: 500 * time.Millisecond},
		"three seconds apart":  {[]string{"at: 500ms", "at: 3s", "0s, setImage: {workload: search", "6s, setImage: {workload: search"}, 6 * time.Second},
		"thirty seconds apart": {[]string{"at: 500ms", "at: 30s", "0s, setImage: {workload: search", "60s, setImage: {workload: search"}, time.Minute},
		"a window of a minute": {[]string{"window: 90s", "window: 1m"}, 500 * time.Millisecond},
		"a fixed window":       {[]string{"RollingLog", "FixedWindow", "window: 90s", "window: 5m"}, 500 * time.Millisecond},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out := play(t, edited(t, "late-release", tc.edits...), "pace")
			if end, want := slices.Max(out.ReadyAt), tc.last+22*time.Second; end > want || out.Throttled > 0 || out.Unfinished > 0 {
				t.Errorf("ends at %v with %d answers of 429 and %d unfinished pods, want at most %v and none", end, out.Throttled, out.Unfinished, want)
			}
			for workload, nodes := range out.Nodes {
				if nodes < 4 {
					t.Errorf("%s runs on %d nodes, want at least 4", workload, nodes)
				}
			}
		})
	}
}

// These are parts of testdata/always-on-a-request-limit.yaml, in which two bursts of 200 pods are an hour apart.
const (
	alwaysCase    = "always-on-a-request-limit"
	requestBucket = "type: TokenBucket, rate: 5/s, burst: 25, counts: Request, headers: false"
	endOfCase     = "  horizon: 2h\n"
)

// withLimit returns the end of that scenario with a PullBudget that has these fields in its limit.
func withLimit(fields string) string {
	return endOfCase + "  policies: [{name: none, unpaced: {}}, {name: pace, pace: {budgets: {r: {limit: {" + fields + "}}}}}]\n"
}

// bursts returns how long the two bursts took.
func bursts(t *testing.T, out *model.Outcome) (first, second time.Duration) {
	t.Helper()
	if out.Unfinished > 0 {
		t.Fatalf("%d pods did not start", out.Unfinished)
	}
	for _, at := range out.ReadyAt {
		if at < time.Hour {
			first = max(first, at)
		} else {
			second = max(second, at-time.Hour)
		}
	}
	return first, second
}

// A burst sends 400 requests. The bucket needs (400 - 25) / 5 = 75 s for them, and a window of 100 a minute needs 180 s. Pace adds a
// few seconds to each window, in which it does not know yet that the requests were sent.
func TestStartsCountAgainstAKnownLimitOnRequests(t *testing.T) {
	t.Parallel()
	const window = "type: RollingLog, limit: 101, window: 1m, counts: Request" // one request is for Pace's lookup of the image
	tests := map[string]struct {
		limiter, end string
		latest       time.Duration
	}{
		"a declared rate":   {requestBucket, withLimit("source: Fixed, counts: Requests, rate: 5, burst: 25"), 89 * time.Second},
		"a declared window": {window + ", headers: false", withLimit("source: Fixed, counts: Requests, pulls: 100, window: 1m"), 205 * time.Second},
		"a reported window": {window + ", headers: true", endOfCase, 205 * time.Second},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out := play(t, edited(t, alwaysCase, requestBucket, tc.limiter, endOfCase, tc.end), "pace")
			if first, second := bursts(t, out); max(first, second) > tc.latest || out.Throttled > 0 {
				t.Errorf("the bursts take %v and %v with %d answers of 429, want at most %v and none", first, second, out.Throttled, tc.latest)
			}
		})
	}
}

// withInitContainers returns the edits that give each pod of that scenario two init containers of its own image.
func withInitContainers() []string {
	const container = "{image: exec, imagePullPolicy: Always, runs: {constant: 1s}}"
	const end = "imagePullPolicy: Always}\n"
	const withInit = "imagePullPolicy: Always, initContainers: [" + container + ", " + container + "]}\n"
	return []string{end, withInit, end, withInit}
}

// A burst has 200 pods with 3 containers, each of which sends 2 requests. A window of 120 takes 20 pods, so the last pods start after 9
// windows. Pace adds up to 10 s to each, in which it does not know yet that the requests were sent.
func TestEachContainerCountsAgainstAKnownLimitOnRequests(t *testing.T) {
	t.Parallel()
	const limiter = "type: RollingLog, limit: 121, window: 1m, counts: Request, headers: false" // one is for Pace's lookup of the image
	declared := withLimit("source: Fixed, counts: Requests, pulls: 120, window: 1m")
	out := play(t, edited(t, alwaysCase, append(withInitContainers(), requestBucket, limiter, endOfCase, declared)...), "pace")
	const latest = 9 * 70 * time.Second
	if first, second := bursts(t, out); max(first, second) > latest || out.Throttled > 0 {
		t.Errorf("the bursts take %v and %v with %d answers of 429, want at most %v and none", first, second, out.Throttled, latest)
	}
}

// A start on CRI-O requests /v2/, the one manifest and the config. The bucket needs (200 * 3 - 25) / 5 = 115 s for a burst. Pace may add
// the 14 s that it may add on containerd.
func TestStartsOnCRIOCountAgainstAKnownLimitOnRequests(t *testing.T) {
	t.Parallel()
	declared := withLimit("source: Fixed, counts: Requests, rate: 5, burst: 25")
	out := play(t, edited(t, alwaysCase, "runtime: {", "runtime: {type: CRI-O, ", endOfCase, declared), "pace")
	const earliest, latest = 115 * time.Second, 129 * time.Second
	if first, second := bursts(t, out); min(first, second) < earliest || max(first, second) > latest || out.Throttled > 0 {
		t.Errorf("the bursts take %v and %v with %d answers of 429, want %v to %v and none", first, second, out.Throttled, earliest, latest)
	}
}

// The bucket needs (1200 - 25) / 5 = 235 s for the requests of a burst. Pace measures the limit in the first burst, and keeps at least
// 80 % of a rate that was too high. So the second takes at most 235 / 0.8 = 294 s.
func TestEachContainerCountsAgainstAMeasuredRate(t *testing.T) {
	t.Parallel()
	const latest = 294 * time.Second
	if _, second := bursts(t, play(t, edited(t, alwaysCase, withInitContainers()...), "pace")); second > latest {
		t.Errorf("the second burst takes %v, want at most %v", second, latest)
	}
}

// Pace measures the limit in the first burst. Pods that are spaced by hand, at 2.4 a second, take 89 s. A start that finds the limit is
// throttled, and may wait for two back-offs, which are 30 s.
func TestStartsAreSpacedByAMeasuredRate(t *testing.T) {
	t.Parallel()
	const restart = "  faults: [{at: 30m, for: 10s, controllerRestart: {}}]\n"
	for name, end := range map[string]string{
		"nothing is declared":       endOfCase,
		"pulls are declared":        withLimit("source: Fixed, rate: 0.5, burst: 3"),
		"the controller has failed": restart + endOfCase,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := edited(t, alwaysCase, endOfCase, end)
			alone, paced := play(t, spec, "none"), play(t, spec, "pace")
			if _, second := bursts(t, paced); second > 119*time.Second {
				t.Errorf("the second burst takes %v, want at most 1m59s", second)
			}
			// The first burst has half of the throttled attempts without Pace. The second may have a fifth of its half.
			if most := alone.ThrottledAttempts * 6 / 10; paced.ThrottledAttempts > most {
				t.Errorf("%d attempts are throttled, want at most %d", paced.ThrottledAttempts, most)
			}
		})
	}
}

func TestStartsAreFreeUnlessRequestsAreLimited(t *testing.T) {
	t.Parallel()
	tests := map[string]struct{ limiter, end string }{
		"Docker Hub's quota":         {"type: RollingLog, limit: 100, window: 6h, counts: Pull", endOfCase},
		"a reported short window":    {"type: RollingLog, limit: 10, window: 1m, counts: Pull", endOfCase},
		"a declared rate of pulls":   {"type: TokenBucket, rate: 1/s, burst: 1, counts: Pull, headers: false", withLimit("source: Fixed, rate: 1, burst: 1")},
		"an ample limit on requests": {"type: RollingLog, limit: 60000, window: 1m, counts: Request", endOfCase},
		"a limit that is never met":  {"type: TokenBucket, rate: 500/s, burst: 500, counts: Request, headers: false", endOfCase},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := edited(t, alwaysCase, requestBucket, tc.limiter, endOfCase, tc.end)
			alone, _ := bursts(t, play(t, spec, "none"))
			// A gate is removed in the next scheduling cycle, which is at most a second away.
			if first, second := bursts(t, play(t, spec, "pace")); max(first, second) > alone+2*time.Second {
				t.Errorf("the bursts take %v and %v, and %v without Pace", first, second, alone)
			}
		})
	}
}

// A pull of 60 MB takes a minute. If it kept its requests for that long, 300 pulls would take half an hour in place of 29 s. The release of
// a pod and the next scheduling cycle add up to a second to each window.
func TestABriefWindowOfRequestsDoesNotWaitForTheEndOfPulls(t *testing.T) {
	t.Parallel()
	spec := world{
		pods:    300,
		limiter: "{type: RollingLog, limit: 60, window: 1s, counts: Request, headers: false}",
		pace:    ", budgets: {hub: {limit: {source: Fixed, counts: Requests, pulls: 60, window: 1s}}}",
		size:    "60MB",
	}.decode(t)
	within(t, play(t, spec, "pace"), 300, 2*bound(spec, 300*6, 0)) // Pace takes a pull for 6 requests
}

// Pods wait for their node's pull rather than send requests of their own, but the first pod there may take minutes to get that far. All
// 40 pods can be ready 5 minutes after they start, and the limit needs 12 s for their requests at most.
func TestPodsDoNotWaitForAnotherPodsInitContainer(t *testing.T) {
	t.Parallel()
	spec := scenarioOf(t, `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: long-init}
spec:
  registries: [{name: r, host: r.example, limiters: [{type: TokenBucket, rate: 20/s, burst: 20, counts: Request, headers: false}]}, {name: free, host: free.example}]
  images: [{name: app, registry: r, layers: [{digest: app, size: 1MB}]}, {name: migrate, registry: free, layers: [{digest: migrate, size: 1MB}]}]
  nodePools: [{name: general, nodes: 40}]
  workloads: [{name: job, kind: Job, replicas: 0, image: app, initContainers: [{image: migrate, runs: {constant: 5m}}]}]
  timeline: [{at: 1m, scale: {workload: job, replicas: 40}}]
  policies: [{name: pace, pace: {budgets: {r: {limit: {source: Fixed, counts: Requests, rate: 20, burst: 20}}}}}]
`)
	out := play(t, spec, "pace")
	// The wait for the first pod's pull is 30 s at most. Pace cannot space requests that follow an init container, so the kubelets' first
	// two back-offs may come on top.
	if longest := slices.Max(out.ReadyAfter); longest > 7*time.Minute || out.Unfinished > 0 {
		t.Errorf("the last pod is ready after %v and %d are not, want at most 7m", longest, out.Unfinished)
	}
}
