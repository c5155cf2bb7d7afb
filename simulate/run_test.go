package simulate_test

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// small is a scale-up of 40 pods on 40 cold nodes against 10 pulls a minute, with many kinds of random draws.
const small = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: small}
spec:
  seed: 7
  replications: 3
  horizon: 2h
  registries:
  - {name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 10, window: 1m}], rtt: {lognormal: {p50: 40ms, p99: 200ms}}}
  egress: [{name: nat, bandwidth: 1Gbps}]
  nodePools: [{name: general, nodes: 40, egress: nat, podsPerNode: 1}]
  images: [{name: app, registry: hub, multiArch: true, layers: [{digest: app, size: 20Mi}]}]
  workloads: [{name: web, image: app, replicas: 40, cold: true, startup: {exponential: {mean: 2s}}}]
  policies: [{name: none, unpaced: {}}, {name: two, fixedParallelism: {nodes: 2}}, {name: pace, pace: {}}]
  goals:
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: none, metric: throttled, op: "==", value: 0}
  - {policy: pace, metric: podReadySeconds.max, op: "<=", value: 20m}
`

func decoded(t testing.TB, text string, edits ...scenario.Edit) *scenario.Scenario {
	t.Helper()
	s, err := scenario.With([]byte(text), edits...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func run(t testing.TB, s *scenario.Scenario, o simulate.Options) report.Result {
	t.Helper()
	r, err := simulate.Run(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// sameButTime ignores how long the simulation took.
func sameButTime() cmp.Option {
	return cmpopts.IgnoreFields(report.Result{}, "WallSeconds", "EventsPerSecond")
}

// TestRunIsTheSameHoweverItIsRun: the result does not depend on the number of processors or workers, nor on earlier
// runs.
func TestRunIsTheSameHoweverItIsRun(t *testing.T) {
	before := runtime.GOMAXPROCS(0)
	defer runtime.GOMAXPROCS(before)
	var first report.Result
	for _, processors := range []int{1, 2} {
		runtime.GOMAXPROCS(processors)
		for _, workers := range []int{0, 1, 2, 8} {
			r := run(t, decoded(t, small), simulate.Options{Workers: workers})
			if first.LogSHA256 == "" {
				first = r
			}
			if diff := cmp.Diff(first, r, sameButTime()); diff != "" {
				t.Errorf("with %d processors and %d workers (-first +now)\n%s", processors, workers, diff)
			}
		}
	}
	if other := run(t, decoded(t, small, scenario.Edit{Path: "seed", Value: "8"}), simulate.Options{}); other.LogSHA256 == first.LogSHA256 {
		t.Error("another seed gives the same log")
	}
}

// TestLogIsOverRunsInOrder plays the runs one by one, the last first, and hashes their digests by policy and then by
// replication.
func TestLogIsOverRunsInOrder(t *testing.T) {
	t.Parallel()
	s := decoded(t, small)
	var digests [][]byte
	for _, p := range slices.Backward(s.Spec.Policies) {
		for replication := s.Spec.Replications - 1; replication >= 0; replication-- {
			pacer, err := policy.New(&s.Spec, p)
			if err != nil {
				t.Fatal(err)
			}
			out := model.Run(&s.Spec, replication, pacer)
			digests = append(digests, out.Digest[:])
		}
	}
	slices.Reverse(digests)
	hash := sha256.New()
	for _, d := range digests {
		hash.Write(d)
	}
	if got, want := run(t, s, simulate.Options{}).LogSHA256, hex.EncodeToString(hash.Sum(nil)); got != want {
		t.Errorf("the log is %s, want %s", got, want)
	}
}

// TestReplicationsDoNotDependOnHowManyThereAre: the first of three replications equals the only one of a single run.
// Each policy gets the same random draws, whichever other policies run.
func TestReplicationsDoNotDependOnHowManyThereAre(t *testing.T) {
	t.Parallel()
	three := run(t, decoded(t, small), simulate.Options{})
	one := run(t, decoded(t, small, scenario.Edit{Path: "replications", Value: "1"}), simulate.Options{})
	for i, p := range three.Policies {
		if p.Spread == nil || one.Policies[i].Spread != nil {
			t.Errorf("%s: a spread is there with three runs and not with one", p.Name)
		}
		p.Spread = nil
		if diff := cmp.Diff(one.Policies[i], p); diff != "" {
			t.Errorf("(-one +three)\n%s", diff)
		}
	}
	alone := decoded(t, small)
	alone.Spec.Policies, alone.Spec.Goals = alone.Spec.Policies[2:], nil
	if diff := cmp.Diff(three.Policies[2], run(t, alone, simulate.Options{}).Policies[0]); diff != "" {
		t.Errorf("(-beside others +alone)\n%s", diff)
	}
}

// TestGoalsAreInTheOrderOfTheScenario, and are met only if all replications meet them.
func TestGoalsAreInTheOrderOfTheScenario(t *testing.T) {
	t.Parallel()
	r := run(t, decoded(t, small), simulate.Options{Version: "v1"})
	var got []string
	for _, g := range r.Goals {
		got = append(got, fmt.Sprintf("%s %s met=%v missed=%d", g.Policy, g.Metric, g.Met, g.MissedIn))
	}
	want := []string{"pace unfinishedPods met=true missed=0", "none throttled met=false missed=3", "pace podReadySeconds.max met=true missed=0"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if r.Version != "v1" || r.Replications != 3 || r.Seed != 7 || r.HorizonSeconds != 7200 || len(r.ScenarioSHA256) != 64 || r.Missed() != 1 {
		t.Errorf("the result is of another run: %+v", r)
	}
}

// TestCurvesAgreeWithTheFigures: the curves end where the figures say.
func TestCurvesAgreeWithTheFigures(t *testing.T) {
	t.Parallel()
	for _, p := range run(t, decoded(t, small), simulate.Options{}).Policies {
		last := map[report.Kind]float64{}
		for _, s := range p.Series {
			if len(s.Points) < 2 || s.Points[0].Seconds != 0 {
				t.Errorf("%s: a curve has %d points from %v", p.Name, len(s.Points), s.Points)
				continue
			}
			last[s.Kind] = s.Points[len(s.Points)-1].Value
		}
		want := map[report.Kind]float64{report.Nodes: 40, report.Serving: 40, report.Ready: 40, report.Throttled: float64(p.ThrottledAttempts), report.InFlight: last[report.InFlight], report.Remaining: last[report.Remaining]}
		if diff := cmp.Diff(want, last); diff != "" {
			t.Errorf("%s (-figures +curves)\n%s", p.Name, diff)
		}
		if len(last) != 6 || last[report.Remaining] > 10 {
			t.Errorf("%s has curves %v, want six and at most 10 remaining", p.Name, last)
		}
	}
}

func TestRunTellsItsProgressAndItsTime(t *testing.T) {
	t.Parallel()
	var told []int
	clock := time.Unix(0, 0)
	r := run(t, decoded(t, small), simulate.Options{Workers: 3,
		Progress: func(done, total int) { told = append(told, done, total) },
		Now:      func() time.Time { clock = clock.Add(2 * time.Second); return clock }})
	want := []int{}
	for i := range 9 {
		want = append(want, i+1, 9)
	}
	if diff := cmp.Diff(want, told); diff != "" {
		t.Errorf("(-want +told)\n%s", diff)
	}
	first := int64(0) // a policy's figures come from its first run
	for _, p := range r.Policies {
		first += p.Events
	}
	if r.Events <= first || r.WallSeconds != 2 || r.EventsPerSecond != float64(r.Events)/2 {
		t.Errorf("%d events in %v s, %v a second: want more than %d in 2 s, and half of them a second", r.Events, r.WallSeconds, r.EventsPerSecond, first)
	}
}

func TestRunEndsWithItsContext(t *testing.T) {
	t.Parallel()
	enough := errors.New("enough")
	ctx, cancel := context.WithCancelCause(t.Context())
	_, err := simulate.Run(ctx, decoded(t, small), simulate.Options{Workers: 1, Progress: func(int, int) { cancel(enough) }})
	if !errors.Is(err, enough) {
		t.Errorf("got %v, want the context's cause", err)
	}
}

func TestGoalOfAPolicyThatIsNotThere(t *testing.T) {
	t.Parallel()
	s := decoded(t, small)
	s.Spec.Policies = s.Spec.Policies[:1]
	if _, err := simulate.Run(t.Context(), s, simulate.Options{}); err == nil {
		t.Error("a goal of a policy that did not run was passed over")
	}
}

// BenchmarkReplications runs a thousand replications of a scale-up of ten thousand pods on a thousand cold nodes,
// unpaced and paced, on all processors.
func BenchmarkReplications(b *testing.B) {
	for i, name := range []string{"unpaced", "paced"} {
		b.Run(name, func(b *testing.B) {
			s := decoded(b, large)
			s.Spec.Policies = s.Spec.Policies[i : i+1]
			defer memory.Settle(&s.Spec, runtime.GOMAXPROCS(0))()
			events, runs := int64(0), 0
			for b.Loop() {
				r := run(b, s, simulate.Options{})
				events += r.Policies[0].Events * int64(r.Replications) // all runs have about as many events
				runs += r.Replications
			}
			b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
			b.ReportMetric(float64(runs)/b.Elapsed().Seconds(), "runs/s")
		})
	}
}

// large has a thousand nodes and ten thousand pods. Its bucket refuses most of them at first.
const large = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: large}
spec:
  replications: 1000
  cluster: {createQPS: 0, bindQPS: 0}
  registries: [{name: hub, host: docker.io, limiters: [{type: TokenBucket, rate: 100/s, burst: 100}]}]
  egress: [{name: nat}]
  nodePools: [{name: general, nodes: 1000, egress: nat, podsPerNode: 10, zones: [a, b, c]}]
  images: [{name: app, registry: hub, multiArch: true, layers: [{digest: app, size: 1kB}]}]
  workloads: [{name: web, image: app, replicas: 10000, cold: true}]
  policies:
  - {name: unpaced, unpaced: {}}
  - {name: paced, pace: {policy: {maxGatedPerNamespace: 10000}, budgets: {hub: {limit: {source: Fixed, rate: 100, burst: 100}}}}}
`

// TestOptionsRunAsFilesOfTheirOwn: a policy with an option has the same result as in a file with those changes. Without
// an option, it has the same result as in a file without options.
func TestOptionsRunAsFilesOfTheirOwn(t *testing.T) {
	t.Parallel()
	const path, twice = "registries[hub].limiters[0].limit", "20"
	options := scenario.Edit{Path: "options", Value: "[{name: twice the limit, registries: [{name: hub, limiters: [{type: RollingLog, limit: 20, window: 1m}]}]}]"}
	both := run(t, decoded(t, small, options), simulate.Options{})
	var want []report.Policy
	var goals []report.Goal
	for _, alone := range []report.Result{run(t, decoded(t, small), simulate.Options{}), run(t, decoded(t, small, scenario.Edit{Path: path, Value: twice}), simulate.Options{})} {
		option := ""
		if len(want) > 0 {
			option = "twice the limit"
		}
		for _, p := range alone.Policies {
			want = append(want, p.With(option))
		}
		for _, g := range alone.Goals {
			g.Policy = report.Named(g.Policy, option)
			goals = append(goals, g)
		}
	}
	if diff := cmp.Diff(want, both.Policies); diff != "" {
		t.Errorf("(-files of their own +options)\n%s", diff)
	}
	if diff := cmp.Diff(goals, both.Goals); diff != "" {
		t.Errorf("(-files of their own +options)\n%s", diff)
	}
	if both.Policies[3].Name != "none, twice the limit" {
		t.Errorf("the fourth row is %q, want none, twice the limit", both.Policies[3].Name)
	}
}

// TestOptionsMayHaveOtherWorkloads: each cell is about the workload of its row, and has a dash where an option lacks it.
func TestOptionsMayHaveOtherWorkloads(t *testing.T) {
	t.Parallel()
	r := run(t, decoded(t, `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: fewer}
spec:
  nodePools: [{name: nodes, nodes: 4}]
  workloads: [{name: web, count: 2, replicas: 1}, {name: db, replicas: 4}]
  policies: [{name: none, unpaced: {}}]
  options: [{name: one site, workloads: [{name: web, count: 1}]}]
`), simulate.Options{})
	want := [][]string{{"web-1", "1 (100%)", "1 (100%)"}, {"web-2", "1 (100%)", "-"}, {"db", "4 (25%)", "4 (25%)"}}
	if diff := cmp.Diff(want, r.Breakdowns()[1].Rows); diff != "" {
		t.Errorf("nodes (-want +got):\n%s", diff)
	}
}

// TestTheBoundMindsWhenDemandBeginsAndWhatOthersTook: 250 pulls at 100 an hour take two hours from when they are wanted.
// If others share the account, no policy is faster than the bound.
func TestTheBoundMindsWhenDemandBeginsAndWhatOthersTook(t *testing.T) {
	t.Parallel()
	const file = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: late}
spec:
  horizon: 12h
  egress: [{name: nat, foreign: {perWindow: %d}}]
  nodePools: [{name: nodes, nodes: 250, podsPerNode: 1}]
  workloads: [{name: web, replicas: 0}]
  timeline: [{at: %v, scale: {workload: web, replicas: 250}}]
`
	for scaledAt, others := range map[time.Duration]int{0: 0, 10 * time.Minute: 0, 5 * time.Hour: 0, time.Second: 30, 30 * time.Minute: 30, time.Hour: 90} {
		for _, p := range run(t, decoded(t, fmt.Sprintf(file, others, scaledAt)), simulate.Options{}).Policies {
			if others == 0 && *p.Bound.Seconds != (scaledAt+2*time.Hour).Seconds() {
				t.Errorf("%s from %v: the bound is %v s, want two hours later", p.Name, scaledAt, *p.Bound.Seconds)
			}
			if *p.RatioToBound < 1 || *p.RatioToBound > 1.1 {
				t.Errorf("%s from %v beside %d others: the ratio is %v, want 1 to 1.1", p.Name, scaledAt, others, *p.RatioToBound)
			}
		}
	}
}
