package policy

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// fleet returns nodes that are full of pods of one workload, all of them pending at the start. Answers take a random time,
// and downloads share a link. The run ends before holds expire after a day.
func fleet(nodes, podsPerNode int, limiter, budget string) string {
	return fmt.Sprintf(`
  horizon: 23h59m
  cluster: {createQPS: 0, bindQPS: 0}
  registries:
  - {name: hub, host: docker.io, rtt: {lognormal: {p50: 40ms, p99: 300ms}}, limiters: [%s]}
  egress: [{name: nat, bandwidth: 100Gbps}]
  nodePools:
  - {name: general, nodes: %d, podsPerNode: %d, zones: [a, b, c], egress: nat, nic: 10Gbps}
  images:
  - {name: app, registry: hub, layers: [{digest: a, size: 30MB}, {digest: b, size: 60MB}, {digest: c, size: 5MB}]}
  workloads:
  - {name: web, image: app, replicas: %d, cold: true}
  policies:
  - {name: unpaced, unpaced: {}}
  - {name: pace, pace: {budgets: {hub: {%s}}}}
`, limiter, nodes, podsPerNode, nodes*podsPerNode, budget)
}

// uncapped lets Pace hold any number of pods.
func uncapped(spec string) string {
	return strings.Replace(spec, "pace: {", "pace: {policy: {maxGatedPerNamespace: 100000000}, ", 1)
}

// day returns nodes with ten workloads. Every two hours one gets a new image. A window of the limit allows three such
// rollouts, each with one pull per node.
func day(nodes, podsPerNode int) string {
	const workloads = 10
	var images, running, rollouts strings.Builder
	for i := range workloads {
		name := string(rune('a' + i))
		for _, version := range []string{"1", "2"} {
			fmt.Fprintf(&images, "  - {name: %s, registry: hub, multiArch: true, layers: [{digest: %[1]s, size: 100MB}]}\n", name+version)
		}
		fmt.Fprintf(&running, "  - {name: %s, image: %[1]s1, replicas: %d, strategy: {maxSurge: 25%%}}\n", name, nodes*podsPerNode/workloads)
		fmt.Fprintf(&rollouts, "  - {at: %dh, setImage: {workload: %s, image: %[2]s2}}\n", 2*i, name)
	}
	return fmt.Sprintf(`
  horizon: 24h
  cluster: {createQPS: 500, bindQPS: 500}
  registries:
  - {name: hub, host: docker.io, rtt: {lognormal: {p50: 40ms, p99: 300ms}}, limiters: [{type: RollingLog, counts: Pull, limit: %d, window: 6h}]}
  nodePools:
  - {name: general, nodes: %d, podsPerNode: %d, zones: [a, b, c]}
  images:
%s  workloads:
%s  timeline:
%s  policies:
  - {name: unpaced, unpaced: {}}
  - {name: pace, pace: {}}
`, 4*nodes, nodes, podsPerNode*5/4, images.String(), running.String(), rollouts.String())
}

// services returns nodes with many services. All get a new image at once, and the limit allows only a part of the pulls.
func services(count, pods, nodes int) string {
	var images, running, rollouts strings.Builder
	for i := range count {
		for version := 1; version <= 2; version++ {
			fmt.Fprintf(&images, "  - {name: web%d-%d, registry: hub, multiArch: true, layers: [{digest: base, size: 30Mi}, {digest: web%[1]d-%[2]d, size: 90Mi}]}\n", i, version)
		}
		fmt.Fprintf(&running, "  - {name: web%d, image: web%[1]d-1, replicas: %d}\n", i, pods)
		fmt.Fprintf(&rollouts, "  - {at: 0s, setImage: {workload: web%d, image: web%[1]d-2}}\n", i)
	}
	return fmt.Sprintf(`
  horizon: 24h
  registries:
  - {name: hub, host: docker.io, rtt: {lognormal: {p50: 50ms, p99: 500ms}}, limiters: [{type: RollingLog, limit: 100, window: 6h}]}
  nodePools:
  - {name: general, nodes: %d, podsPerNode: 30, zones: [a, b, c]}
  images:
%s  workloads:
%s  timeline:
%s  policies:
  - {name: unpaced, unpaced: {}}
  - {name: pace, pace: {policy: {maxGatedPerNamespace: 100000000}}}
`, nodes, images.String(), running.String(), rollouts.String())
}

// BenchmarkRun runs whole simulations, paced and unpaced, with the garbage collector set as in the command. In a starved
// day every pod that is not held gets 429s all day. The largest cases lift maxGatedPerNamespace: the pods beyond it would
// have the engine classify many millions of failures, which takes too long for a benchmark.
func BenchmarkRun(b *testing.B) {
	const declared = "limit: {source: Fixed, rate: %d, burst: %d}"
	cases := []struct{ name, spec string }{
		{"1k nodes 10k pods", fleet(1000, 10, "{type: TokenBucket, rate: 10/s, burst: 10}", fmt.Sprintf(declared, 10, 10))},
		{"1k nodes 10k pods all held", uncapped(fleet(1000, 10, "{type: TokenBucket, rate: 10/s, burst: 10}", fmt.Sprintf(declared, 10, 10)))},
		{"5k nodes 150k pods 24h", day(5000, 30)},
		{"5k nodes 150k pods 24h starved", uncapped(fleet(5000, 30, "{type: RollingLog, limit: 1000, window: 6h}", ""))},
		{"40 services of 100 pods on 300 nodes", services(40, 100, 300)},
		{"100k nodes 1M pods", uncapped(fleet(100_000, 10, "{type: TokenBucket, rate: 1000/s, burst: 1000}", fmt.Sprintf(declared, 1000, 1000)))},
	}
	for _, c := range cases {
		s := decode(b, c.spec)
		for i, name := range []string{"unpaced", "paced"} {
			b.Run(c.name+"/"+name, func(b *testing.B) {
				defer memory.Settle(&s.Spec, 1)()
				b.ReportAllocs()
				resetPeak()
				var events, throttled int64
				for b.Loop() {
					pacer, err := New(&s.Spec, s.Spec.Policies[i])
					if err != nil {
						b.Fatal(err)
					}
					o := model.Run(&s.Spec, 0, pacer)
					events += o.Events
					throttled = o.Throttled
				}
				b.ReportMetric(float64(throttled), "429s")
				b.ReportMetric(float64(events)/b.Elapsed().Seconds()/1e6, "Mevents/s")
				if peak := peakMB(); peak > 0 {
					b.ReportMetric(peak, "peak-MB")
				}
				if i == 1 {
					b.ReportMetric(100*share(b, &s.Spec), "%engine")
				}
			})
		}
	}
}

func decode(b testing.TB, spec string) *scenario.Scenario {
	s, err := scenario.Decode([]byte("apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: bench}\nspec:" + spec))
	if err != nil {
		b.Fatal(err)
	}
	return s
}

// BenchmarkTenfold measures the processor time of a paced run with many services and nodes, and of one with a tenth of
// both.
func BenchmarkTenfold(b *testing.B) {
	took := func(count, pods, nodes int) float64 {
		s := decode(b, services(count, pods, nodes))
		defer memory.Settle(&s.Spec, 1)()
		pacer, err := New(&s.Spec, s.Spec.Policies[1])
		if err != nil {
			b.Fatal(err)
		}
		resetPeak()
		began := busy()
		model.Run(&s.Spec, 0, pacer)
		return busy() - began
	}
	for b.Loop() {
		tenth, whole := took(40, 100, 300), took(400, 100, 3000)
		b.ReportMetric(tenth, "s/40-services")
		b.ReportMetric(whole, "s/400-services")
		b.ReportMetric(whole/tenth, "times")
		b.ReportMetric(peakMB(), "peak-MB")
	}
}

// busy returns the processor time of the process in seconds, to a hundredth, or 0 if the system does not report it.
func busy() float64 {
	stat, _ := os.ReadFile("/proc/self/stat")
	_, after, _ := strings.Cut(string(stat), ") ") // the name can contain anything
	var user, system float64
	if fields := strings.Fields(after); len(fields) > 12 {
		fmt.Sscan(fields[11]+" "+fields[12], &user, &system)
	}
	return (user + system) / 100
}

// resetPeak makes the system forget the highest memory use of the process so far.
func resetPeak() {
	debug.FreeOSMemory()
	os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) //nolint:errcheck // without it there is no figure
}

// peakMB returns the highest memory use since resetPeak, including the program, or 0 if the system does not report it.
func peakMB() float64 {
	status, _ := os.ReadFile("/proc/self/status")
	_, after, _ := strings.Cut(string(status), "VmHWM:")
	kB := 0.0
	fmt.Sscan(after, &kB)
	return kB * 1024 / 1e6
}

// share returns which part of a run's time the engine takes.
func share(b *testing.B, spec *scenario.Spec) float64 {
	pacer, err := New(spec, spec.Policies[1])
	if err != nil {
		b.Fatal(err)
	}
	watched := &stopwatch{}
	pacer.(*controller).newEngine = func(seed uint64) decider {
		watched.Engine = engine.New(engine.Config{Seed: seed})
		return watched
	}
	began := time.Now()
	model.Run(spec, 0, pacer)
	return watched.in.Seconds() / time.Since(began).Seconds()
}

// stopwatch is an engine that measures how long it works.
type stopwatch struct {
	*engine.Engine
	in time.Duration
}

func (s *stopwatch) Observe(now time.Time, ev engine.Event) {
	began := time.Now()
	s.Engine.Observe(now, ev)
	s.in += time.Since(began)
}

func (s *stopwatch) Decide(now time.Time) engine.Decision {
	began := time.Now()
	d := s.Engine.Decide(now)
	s.in += time.Since(began)
	return d
}

func (s *stopwatch) Brief(now time.Time) (engine.Decision, bool) {
	began := time.Now()
	d, brief := s.Engine.Brief(now)
	s.in += time.Since(began)
	return d, brief
}
