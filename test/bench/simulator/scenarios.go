//go:build linux

package main

import "fmt"

// The policies of a scenario.
const (
	unpaced = "{name: none, unpaced: {}}"
	paced   = "{name: pace, pace: {}}"
	both    = unpaced + ", " + paced
)

// manyServices is how many services are simulated with Pace and without.
const manyServices = 1800

// printScenario prints a scenario, for example to profile it.
func printScenario(name string) error {
	text, known := map[string]string{"million": million, "services": services(manyServices, both)}[name]
	if !known {
		return fmt.Errorf("unknown scenario %q: use million or services", name)
	}
	_, err := fmt.Print(text)
	return err
}

// services returns a scenario in which that many services of five pods get a new image at once.
func services(count int, policies string) string {
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: services}
spec:
  registries: [{name: hub, host: reg.test, limiters: [{type: RollingLog, limit: 100, window: 1h}]}]
  nodePools: [{name: general, nodes: 300}]
  workloads: [{name: service, count: %d, replicas: 5}]
  timeline: [{at: 0s, setImage: {workload: service}}]
  policies: [%s]
`, count, policies)
}

// throttledJob returns a scenario with more pods than maxGatedPerNamespace, so that Pace too sees their 429s for three hours.
func throttledJob(scale int, policies string) string {
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: throttled-job}
spec:
  horizon: 3h
  registries: [{name: hub, host: reg.test, limiters: [{type: RollingLog, limit: 10, window: 1h}]}]
  nodePools: [{name: general, nodes: %d, podsPerNode: 30}]
  workloads: [{name: job, kind: Job, replicas: 0}]
  timeline: [{at: 1s, scale: {workload: job, replicas: %d}}]
  policies: [%s]
`, 500*scale, 12000*scale, policies)
}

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
  policies: [` + unpaced + `]
`
