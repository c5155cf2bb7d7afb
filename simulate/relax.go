package simulate

import (
	"reflect"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/internal/edit"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// relaxation removes one thing that may limit a result, or makes it ten times as fast. Its words are those of [report.Trial].
type relaxation struct {
	limit, change, advice string
	// apply changes a shallow copy of a scenario. It replaces the lists that it edits, because the original shares them.
	apply func(*scenario.Spec)
}

const (
	tenfold = 10
	// maxOfOneKind is how many registries, or kinds of fault, get a trial of their own.
	maxOfOneKind = 4
)

// applicable returns the relaxations that change a scenario. In each list the more specific explanation comes first, because it
// wins a tie.
func applicable(spec *scenario.Spec, all []relaxation) []relaxation {
	return slices.DeleteFunc(all, func(x relaxation) bool {
		relaxed := *spec
		x.apply(&relaxed)
		return reflect.DeepEqual(&relaxed, spec)
	})
}

// together returns a relaxation that applies several, and has no words.
func together(all []relaxation) relaxation {
	return relaxation{apply: func(s *scenario.Spec) {
		for _, x := range all {
			x.apply(s)
		}
	}}
}

func eachPool(change func(*scenario.NodePool)) func(*scenario.Spec) {
	return func(s *scenario.Spec) { edit.Each(&s.NodePools, change) }
}

func eachWorkload(change func(*scenario.Workload)) func(*scenario.Spec) {
	return func(s *scenario.Spec) { edit.Each(&s.Workloads, change) }
}

func dropFaults(s *scenario.Spec, matches func(scenario.Fault) bool) {
	s.Faults = slices.DeleteFunc(slices.Clone(s.Faults), matches)
}

// shorten makes each draw from a distribution a tenth as long.
func shorten(d *scenario.Distribution) {
	switch {
	case d.Constant != nil:
		d.Constant = new(*d.Constant / tenfold)
	case d.LogNormal != nil:
		d.LogNormal = &scenario.LogNormal{P50: max(d.LogNormal.P50/tenfold, time.Nanosecond), P99: max(d.LogNormal.P99/tenfold, time.Nanosecond)}
	case d.Uniform != nil:
		d.Uniform = &scenario.Uniform{Min: d.Uniform.Min / tenfold, Max: d.Uniform.Max / tenfold}
	case d.Exponential != nil:
		d.Exponential = &scenario.Exponential{Mean: d.Exponential.Mean / tenfold}
	}
}

const (
	tryMirror = "a pull-through cache. To simulate one, add `options: [mirror]` to the scenario"
	tryLogin  = "credentials or a pull-through cache. To compare them, add `options: [login, mirror]`"
	tryPeers  = "a mirror or peer-to-peer pulls. To compare them, add `options: [mirror, peers]`"
	tryBaking = "pre-pull the images, or bake them into the machine image (`prePull`, `nodePools[].warm`)"
)

// beyondRemedies replaces advice to try a standard remedy, for an answer that has compared those already.
func beyondRemedies(advice string) string {
	switch advice {
	case tryMirror, tryLogin, tryPeers, tryBaking:
		return "pull the images ahead of time (`prePull`), or from another registry"
	}
	return advice
}

// eachThenAll returns relaxations of one kind, and one for all of them together. Of very many it returns only that one.
func eachThenAll(each []relaxation, all relaxation) []relaxation {
	all.apply = together(each).apply
	switch {
	case len(each) < 2:
		return each
	case len(each) > maxOfOneKind:
		return []relaxation{all}
	}
	return append(slices.Clip(each), all)
}

func ofPullPolicy() []relaxation {
	return []relaxation{{
		limit:  "`imagePullPolicy: Always`, with which every container start asks the registry",
		change: "with `IfNotPresent`",
		advice: "`imagePullPolicy: IfNotPresent`, with tags that are never overwritten",
		apply:  func(s *scenario.Spec) { s.PullIfNotPresent() },
	}}
}

func ofFaults(spec *scenario.Spec, baseline report.Policy) []relaxation {
	var each []relaxation
	for _, f := range spec.Faults {
		name := faultName(f)
		if slices.ContainsFunc(each, func(x relaxation) bool { return x.limit == "the "+name }) {
			continue
		}
		alike := slices.DeleteFunc(slices.Clone(spec.Faults), func(other scenario.Fault) bool { return faultName(other) != name })
		each = append(each, relaxation{
			limit:  "the " + name,
			change: "without that fault",
			advice: faultAdvice(alike, baseline.FailedImages),
			apply: func(s *scenario.Spec) {
				dropFaults(s, func(other scenario.Fault) bool { return faultName(other) == name })
			},
		})
	}
	all := eachThenAll(each, relaxation{limit: "the faults together", change: "without them", advice: faultAdvice(spec.Faults, baseline.FailedImages)})
	return append(all, relaxation{
		limit:  "the registry's random failures",
		change: "without them",
		advice: tryMirror,
		apply: func(s *scenario.Spec) {
			edit.Each(&s.Registries, func(r *scenario.Registry) { r.Failures = scenario.Failures{} })
		},
	})
}

func ofRateLimits(spec *scenario.Spec) []relaxation {
	var each []relaxation
	for _, r := range limitedRegistries(spec) {
		each = append(each, relaxation{
			limit:  "the rate limit of " + registryName(r),
			change: "without that limit",
			advice: rateLimitAdvice(spec, r),
			apply:  func(s *scenario.Spec) { s.DropRateLimits(r.Name) },
		})
	}
	return eachThenAll(each, relaxation{limit: "the rate limits of several registries", change: "without them", advice: tryMirror})
}

func rateLimitAdvice(spec *scenario.Spec, r *scenario.Registry) string {
	switch {
	case slices.ContainsFunc(spec.Mirrors, func(m scenario.Mirror) bool { return slices.Contains(m.For, r.Name) }):
		return "a higher rate limit. `simulate solve` finds the lowest one that meets a goal"
	case core.RegistryHost(r.Host) == core.DockerHub && r.Limiters[0].Per == scenario.PerEgressIP:
		return tryLogin
	}
	return tryMirror
}

func ofMirrors(base report.Policy) []relaxation {
	advice := "a mirror that merges concurrent requests for an image (`mirrors[].singleFlight`)"
	if base.WastefulMirror != "" {
		advice = "`waves: {canary: 1}` in the policy, so that one node fills the mirror's cache first"
	}
	return []relaxation{{
		limit:  "the mirror, which fetches an uncached image again for each node that asks",
		change: "with one fetch for each image",
		advice: advice,
		apply: func(s *scenario.Spec) {
			edit.Each(&s.Mirrors, func(m *scenario.Mirror) { m.SingleFlight = m.SingleFlight || !m.Peers })
		},
	}}
}

func ofNodes() []relaxation {
	return []relaxation{{
		limit:  "how fast the nodes' disks unpack images",
		change: "with disks ten times as fast",
		advice: "faster disks or smaller images (`nodePools[].runtime.unpack`, `images[].layers`)",
		apply: eachPool(func(p *scenario.NodePool) {
			p.Runtime.Unpack *= tenfold
			p.Runtime.Disk *= tenfold
		}),
	}, {
		limit:  "how long new nodes take to boot",
		change: "with a tenth of the boot time",
		advice: "spare nodes, or a machine image that boots faster (`nodePools[].autoscaler.boot`)",
		apply: eachPool(func(p *scenario.NodePool) {
			if p.Autoscaler != nil {
				p.Autoscaler = new(*p.Autoscaler)
				shorten(&p.Autoscaler.Boot)
			}
		}),
	}, {
		limit:  "how long sandboxes and containers take to start",
		change: "with a tenth of that time",
		advice: "check the CNI plugin and the container runtime (`nodePools[].runtime`)",
		apply: eachPool(func(p *scenario.NodePool) {
			shorten(&p.Runtime.Sandbox)
			shorten(&p.Runtime.Start)
		}),
	}}
}

func ofNetwork() []relaxation {
	const faster = "with ten times the bandwidth"
	links := []relaxation{{
		limit:  "the registry's bandwidth",
		change: faster,
		advice: tryPeers,
		apply: func(s *scenario.Spec) {
			edit.Each(&s.Registries, func(r *scenario.Registry) {
				r.Bandwidth *= tenfold
				if r.Knee != nil {
					r.Knee = &scenario.Knee{Pulls: r.Knee.Pulls, Floor: r.Knee.Floor * tenfold}
				}
			})
		},
	}, {
		limit:  "the egress bandwidth that the nodes share",
		change: faster,
		advice: tryPeers,
		apply:  func(s *scenario.Spec) { edit.Each(&s.Egress, func(e *scenario.Egress) { e.Bandwidth *= tenfold }) },
	}, {
		limit:  "the mirror's bandwidth",
		change: faster,
		advice: "more replicas of the mirror, or smaller images (`mirrors[].bandwidth`)",
		apply:  func(s *scenario.Spec) { edit.Each(&s.Mirrors, func(m *scenario.Mirror) { m.Bandwidth *= tenfold }) },
	}, {
		limit:  "each node's network bandwidth",
		change: faster,
		advice: "nodes with a faster network, or smaller images (`nodePools[].nic`, `images[].layers`)",
		apply:  eachPool(func(p *scenario.NodePool) { p.NIC *= tenfold }),
	}}
	return append(links, relaxation{
		limit:  "the bandwidth of several network links",
		change: faster + " on all of them",
		advice: "smaller images, or pre-pulling (`images[].layers`, `prePull`)",
		apply:  together(links).apply,
	}, relaxation{
		limit:  "the registry's response time",
		change: "with a tenth of the round-trip time",
		advice: "a registry or a mirror that is closer to the nodes (`registries[].rtt`)",
		apply:  func(s *scenario.Spec) { edit.Each(&s.Registries, func(r *scenario.Registry) { shorten(&r.RTT) }) },
	})
}

func ofPods(spec *scenario.Spec) []relaxation {
	all := []relaxation{{
		limit:  "how fast the control plane creates and schedules pods",
		change: "without its rate limits",
		advice: "a higher API QPS for the controller manager and the scheduler (`cluster.createQPS`)",
		apply:  func(s *scenario.Spec) { s.Cluster = scenario.Cluster{} },
	}, {
		limit:  "how long the applications take to start",
		change: "with a tenth of that time",
		advice: "shorter init containers and readiness delays (`workloads[].startup`)",
		apply: eachWorkload(func(w *scenario.Workload) {
			shorten(&w.Startup)
			edit.Each(&w.InitContainers, func(c *scenario.InitContainer) { shorten(&c.Runs) })
		}),
	}, {
		limit:  "how long volumes take to mount",
		change: "with a tenth of that time",
		advice: "check the CSI driver's attach and mount times (`workloads[].volumeWait`)",
		apply:  eachWorkload(func(w *scenario.Workload) { shorten(&w.VolumeWait) }),
	}, {
		limit:  "StatefulSets that start one pod at a time",
		change: "with parallel starts",
		advice: "`podManagementPolicy: Parallel`, if the application allows it",
		apply: eachWorkload(func(w *scenario.Workload) {
			if w.Kind == scenario.StatefulSet {
				w.PodManagementPolicy = scenario.Parallel
			}
		}),
	}}
	if !slices.ContainsFunc(spec.Timeline, func(e scenario.Entry) bool { return e.SetImage != nil }) {
		return all
	}
	return append(all, relaxation{
		limit:  "your rollout strategy",
		change: "with all pods replaced at once",
		advice: "a higher `maxSurge` or `maxUnavailable`, or fewer canary steps",
		apply:  eachWorkload(replaceAtOnce),
	})
}

// ofScheduling returns nothing unless pods wait for nodes. Looser rules also let pods stay on nodes that have their images,
// which would be credited with the time of the pulls.
func ofScheduling(base report.Policy) []relaxation {
	if !base.Unschedulable && base.Waits[report.ForNode] < slices.Max(base.Waits[:]) {
		return nil
	}
	return []relaxation{{
		limit:  "the nodes' capacity",
		change: "with ten times the capacity",
		advice: "more or larger nodes (`nodePools[].nodes`, `podsPerNode`, `autoscaler.max`)",
		apply: eachPool(func(p *scenario.NodePool) {
			if p.Autoscaler == nil {
				p.PodsPerNode *= tenfold
				return
			}
			// Below its maximum, an autoscaled pool has all the capacity that pods ask for.
			p.Autoscaler = new(*p.Autoscaler)
			p.Autoscaler.Max = tenfold * max(p.Autoscaler.Max, 1)
		}),
	}, {
		limit:  "the rules that keep pods apart",
		change: "without them",
		advice: "more nodes, or preferred instead of required spreading (`podAntiAffinity`)",
		apply: eachWorkload(func(w *scenario.Workload) {
			w.PodAntiAffinity = nil
			w.TopologySpreadConstraints = nil
		}),
	}}
}

func replaceAtOnce(w *scenario.Workload) {
	all := scenario.Portion{Number: 100, Percent: true}
	w.Steps = nil
	w.Strategy = scenario.Strategy{MaxSurge: all, MaxUnavailable: all}
	if w.Kind == scenario.DaemonSet {
		w.Strategy.MaxSurge = scenario.Portion{} // a DaemonSet has only one of the two
	}
}
