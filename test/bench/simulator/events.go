//go:build linux

package main

import "fmt"

// event is a scenario that grows with one number.
type event struct {
	name string
	size int // the larger one
	spec func(size int) string
}

// events returns what makes a scheduling cycle look at many workloads, pulls or nodes.
func events() []event {
	const unlimited = "registries: [{name: own, host: registry.example.com}], "
	rollOut := func(registries, kind string) func(int) string {
		return func(count int) string {
			return fmt.Sprintf("%snodePools: [{name: p, nodes: 400}], workloads: [{name: w, kind: %s, count: %d, replicas: 3}], timeline: [{at: 0s, setImage: {workload: w}}]",
				registries, kind, count)
		}
	}
	return []event{
		{"Deployments roll out", 3500, rollOut(unlimited, "Deployment")},
		{"Deployments roll out from Docker Hub", 1000, rollOut("", "Deployment")},
		{"StatefulSets roll out", 3500, rollOut(unlimited, "StatefulSet")},
		{"nodes roll out one Deployment", 10_000, func(nodes int) string {
			return fmt.Sprintf("%snodePools: [{name: p, nodes: %d}], workloads: [{name: w, replicas: %d}], timeline: [{at: 0s, setImage: {workload: w}}]", unlimited, nodes, 2*nodes)
		}},
		{"nodes join", 8000, func(nodes int) string {
			return fmt.Sprintf("%snodePools: [{name: p, nodes: 100, daemonSets: [cni, logs, metrics]}], timeline: [{at: 0s, addNodes: {pool: p, count: %d}}]", unlimited, nodes)
		}},
	}
}

func (b *benchmark) addEvents(p plugin) {
	for i, e := range events() {
		run := func(size int, policy, with string) *measurement {
			scenario := "{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: event}, spec: {" + e.spec(size) + "}}"
			return b.measure(fmt.Sprintf("%d %s, %s Pace", size, e.name, with), p, singleRun(scenario, policy))
		}
		small, large := run(e.size/growth, "pace", "with"), run(e.size, "pace", "with")
		b.ratios = append(b.ratios, ratio{name: e.name + ": ten times the size, with Pace", of: large, to: small, goal: linear()})
		if i == 0 {
			b.ratios = append(b.ratios, ratio{name: e.name + ": with Pace / without", of: large, to: run(e.size, "none", "without"), goal: cpuAtMost(4)})
		}
	}
}

func linear() goal {
	return goal{
		text:  "CPU at most 15, memory at most 10",
		isMet: func(r ratio) bool { return r.cpu() <= 15 && r.memory() <= growth },
	}
}
