//go:build linux

package main

import (
	"context"
	"fmt"
	"os"

	"github.com/pullpace/pace/cmd/release/artifacts"
)

const scenarioNames = "scale-up, release, replacement, agents, shop, million or services"

// printScenario prints a scenario, for example to profile it.
func printScenario(ctx context.Context, p plugin, source artifacts.Tree, name string, nodes int) error {
	if text, known := map[string]string{"million": million, "services": services}[name]; known {
		_, err := fmt.Print(text)
		return err
	}
	importers := map[string]importer{}
	for _, s := range shapes() {
		importers[s.name] = s.importCommand
	}
	for _, s := range samples(source) {
		importers[s.name] = s.importCommand
	}
	imports, known := importers[name]
	if !known {
		return fmt.Errorf("unknown scenario %q: use %s", name, scenarioNames)
	}
	text, _, err := p.run(ctx, imports(nodes))
	if err != nil {
		return err
	}
	_, err = os.Stdout.Write(text)
	return err
}

// services gives 1,800 services of five pods a new image at once.
const services = `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: services}
spec:
  registries: [{name: hub, host: reg.test, limiters: [{type: RollingLog, limit: 100, window: 1h}]}]
  nodePools: [{name: general, nodes: 300}]
  workloads: [{name: service, count: 1800, replicas: 5}]
  timeline: [{at: 0s, setImage: {workload: service}}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
`

// million starts a million pods on 100,000 nodes. Responses take a random time, and downloads share a link.
const million = `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: million}
spec:
  seed: 1
  horizon: 24h
  cluster: {createQPS: 0, bindQPS: 0}
  registries:
  - name: reg
    host: registry.internal
    limiters: [{type: TokenBucket, per: Registry, counts: Pull, rate: 2000/s, burst: 5000}]
    rtt: {lognormal: {p50: 40ms, p99: 300ms}}
  egress: [{name: nat, ips: 16, bandwidth: 400Gbps}]
  nodePools: [{name: p, nodes: 100000, egress: nat, nic: 10Gbps, podsPerNode: 20}]
  images: [{name: app, registry: reg, multiArch: true, layers: [{digest: a, size: 30Mi}, {digest: b, size: 40Mi}]}]
  workloads: [{name: api, kind: Deployment, image: app, replicas: 1000000, cold: true, startup: {constant: 1s}}]
  policies: [{name: none, unpaced: {}}]
`
