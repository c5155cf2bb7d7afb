package simulate_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

// anyScenario returns a small scenario with a random rate limit, timeline and policy. Some of the policies are bad ideas.
func anyScenario(seed uint64) string {
	draw := rand.New(rand.NewPCG(seed, 2))
	between := func(low, high int) int { return low + draw.IntN(high-low+1) }
	oneOf := func(texts ...string) string { return texts[draw.IntN(len(texts))] }
	nodes := between(4, 12)
	limiter := oneOf(
		fmt.Sprintf("type: RollingLog, limit: %d, window: 20m", between(4, 60)),
		fmt.Sprintf("type: FixedWindow, limit: %d, window: 5m, headers: false", between(3, 30)),
		fmt.Sprintf("type: TokenBucket, rate: %d/m, burst: 4, status: %s", between(1, 20), oneOf("429", "503")),
		"type: RollingLog, limit: 100000, window: 1h")
	var timeline []string
	for range between(1, 3) {
		timeline = append(timeline, fmt.Sprintf("{at: %dm, %s}", between(0, 30), oneOf(
			"setImage: {workload: app}",
			fmt.Sprintf("scale: {workload: app, replicas: %d}", between(4, 12)),
			fmt.Sprintf("addNodes: {pool: p, count: %d}", between(1, 8)),
			"removeNodes: {pool: p, count: 1}",
			"replaceNodes: {pool: p, step: 2}")))
	}
	pace := oneOf("{}", "{policy: {nodes: {hold: true}}}", "{policy: {mode: Shadow}}", "{policy: {waves: {size: 1}}}", "{policy: {placement: {follow: Never}}}",
		"{budgets: {hub: {share: {maxPerWindow: 3}}}}")
	return fmt.Sprintf(`
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: any}
spec:
  seed: %d
  horizon: 2h
  registries: [{name: hub, host: docker.io, limiters: [{%s}]}]
  egress: [{name: nat, foreign: {per: 1, every: %s}}]
  nodePools: [{name: p, nodes: %d, egress: nat, podsPerNode: 12, daemonSets: [%s]%s}]
  workloads: [{name: app, count: %d, replicas: %d, cold: %s}]
  timeline: [%s]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: %s}]
`, seed, limiter, oneOf("3m", "24h"), nodes, oneOf("", "logs"), oneOf("", ", autoscaler: {type: Karpenter, max: 30}"),
		between(1, 5), between(2, 6), oneOf("true", "false"), strings.Join(timeline, ", "), pace)
}

// addNumbers adds all numbers of decoded JSON by their paths, in which entries of lists have their names. Null is a time
// that never came.
func addNumbers(into map[string]float64, path string, value any) {
	switch v := value.(type) {
	case float64:
		into[path] = v
	case nil:
		into[path] = math.Inf(1)
	case map[string]any:
		for name, field := range v {
			addNumbers(into, strings.TrimPrefix(path+"."+name, "."), field)
		}
	case []any:
		for _, item := range v {
			if fields, ok := item.(map[string]any); ok {
				addNumbers(into, fmt.Sprint(path, ".", fields["name"]), item)
			}
		}
	}
}

func numbersOf(t *testing.T, p report.Policy) map[string]float64 {
	t.Helper()
	text, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	var decoded any
	if err := json.Unmarshal(text, &decoded); err != nil {
		t.Fatal(err)
	}
	numbers := map[string]float64{}
	addNumbers(numbers, "", decoded)
	return numbers
}

// wordsFor returns a pattern for what a reader needs to see if a figure is worse. It is empty if the figure is neither good
// nor bad. A figure that this test does not know must be named by its path.
func wordsFor(path string) string {
	for _, figure := range [][2]string{
		{`^events$|^bound\.|^ratioToBound$|PullStartSeconds$|^heldNeverCharged$|evictions$|^concentration$|^crowdedSeconds$|^longestWait\.|\.lowestReady(Pods|Of)$`, ""},
		{`^unfinishedPods$`, `pods? never ready`},
		{`downSeconds$`, `down for longer`},
		{`lowestAvailability$|missingPodSeconds$`, `less available`},
		{`^makespanSeconds$`, `the last pod is`},
		{`^halfReadySeconds$`, `the last pod is|half of the pods are`},
		{`^podReadySeconds\.`, `wait of a pod`},
		{`\.readySeconds$`, `complete later`},
		{`^nodesReadySeconds$`, `the last new node`},
		{`^throttledAttempts$`, `throttled pulls? instead of`},
		{`^throttled$`, `throttled (pulls?|with 429) instead of`},
		{`^failedAttempts$`, `failed pulls? instead of`},
		{`^foreignThrottled$`, `other clients that share`},
		{`^kubeletRefusedPods$`, `throttled by their kubelet`},
		{`restarts$`, `restarts? instead of`},
		{`^nodesPerWorkload\.|^fullestNode\.|\.meanFullestNode$|\.crowdedSeconds$`, `on fewer nodes`},
		{`^pulls$|^unitsCharged$`, `\d pulls? instead of|quota used`},
		{`^idleNodeHours$`, `idle node-hours instead of [0-9.]+ \((no|an) extra cost`},
		{`^nodeHours$`, `billed node-hours`},
	} {
		if regexp.MustCompile(figure[0]).MatchString(path) {
			return figure[1]
		}
	}
	return regexp.QuoteMeta(path)
}

// isWorse applies the rule of docs/reference/simulate.md: more than 5 %, and for times at least a second.
func isWorse(path string, with, without float64) bool {
	switch {
	case strings.HasSuffix(path, "lowestAvailability") || strings.HasPrefix(path, "nodesPerWorkload"):
		return with < 0.95*without
	case strings.Contains(strings.ToLower(path), "fullestnode") && without == 0: // no pod had a node
		return false
	case strings.Contains(path, "Seconds"):
		return with > 1.05*without && with >= without+1
	case strings.HasSuffix(path, "Hours"):
		return with > 1.05*without && with >= without+1.0/3600
	}
	return with > 1.05*without
}

// The figures are read from the JSON, as a script would read them, and not with the code that writes the answer.
func TestNoFigureIsWorseWithPaceUnlessTheDetailsSaySo(t *testing.T) {
	t.Parallel()
	seen, unchanged := map[string]bool{}, 0
	for seed := range uint64(180) {
		r := run(t, decoded(t, anyScenario(seed)), simulate.Options{})
		details := strings.Join(r.Details(), "\n")
		changesNothing := strings.Contains(strings.Join(r.Answer(), " "), "changes nothing")
		if changesNothing {
			unchanged++
		}
		without := numbersOf(t, r.Policies[0])
		for path, with := range numbersOf(t, r.Policies[1]) {
			worse, better := isWorse(path, with, without[path]), isWorse(path, without[path], with)
			if !worse && !better {
				continue
			}
			words := wordsFor(path)
			if words == "" {
				continue
			}
			if changesNothing {
				t.Errorf("seed %d: %s is %v instead of %v, but Pace is said to change nothing", seed, path, with, without[path])
			}
			if !worse {
				continue
			}
			seen[words] = true
			if !regexp.MustCompile(`^Worse with Pace: .*(` + words + `)`).MatchString(details) {
				t.Errorf("seed %d: %s is %v instead of %v, but the details are:\n%s", seed, path, with, without[path], details)
			}
		}
	}
	if len(seen) < 10 || unchanged == 0 {
		t.Errorf("the scenarios show too little: Pace changes nothing in %d, and only this is worse in any: %v", unchanged, seen)
	}
}
