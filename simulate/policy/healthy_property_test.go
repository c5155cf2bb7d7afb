package policy

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/simulate/model"
)

// Whatever else makes pods wait, Pace leaves them alone while the registry keeps up. The slowest node takes 6 MB a second,
// which is a link of 50 Mbit/s.
func TestAHealthyRegistryCostsNothing(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		pick := func(name string, values ...string) string { return rapid.SampledFrom(values).Draw(r, name) }
		pool := func(name string) string {
			return fmt.Sprintf("{name: %s, nodes: %d, nic: %s, kubelet: {%s}, runtime: {unpack: %s, sandbox: {constant: %s}}}",
				name, rapid.IntRange(4, 24).Draw(r, "nodes"), pick("link", "50Mbps", "100Mbps", "1Gbps", "25Gbps"), pick("kubelet", "", "provider: EKS"),
				pick("disk", "15MBps", "25MBps", "100MBps", "1000MBps"), pick("sandbox", "1s", "20s", "3m"))
		}
		workload := func(name string) string {
			return fmt.Sprintf("{name: %s, namespace: %[1]s, image: %[1]s, replicas: %d, nodePools: [%s], volumeWait: {constant: %s}%s}",
				name, rapid.IntRange(2, 24).Draw(r, "replicas"), pick("pools", "a", "b", "a, b"), pick("volumes", "0s", "30s", "5m"),
				pick("init", "", ", initContainers: [{image: init, runs: {constant: 4m}}]", ", initContainers: [{image: init, restartPolicy: Always}]"))
		}
		image := func(name string) string {
			return fmt.Sprintf("{name: %s, layers: [{digest: %[1]s, size: %s}]}", name, pick("size", "5MB", "80MB", "600MB", "8GB"))
		}
		s := decode(t, fmt.Sprintf(`
  horizon: 12h
  registries: [{name: reg, host: registry.example}]
  nodePools: [%s, %s]
  images: [%s, %s, %s, %s]
  workloads: [%s, %s, %s]
  timeline:
  - {at: 10m, setImage: {workload: web}}
  - {at: 10m, scale: {workload: api, replicas: 40}}
  - {at: %s, setImage: {workload: db}}
  policies: [{name: pace, pace: {}}]`,
			pool("a"), pool("b"), image("init"), image("web"), image("api"), image("db"), workload("web"), workload("api"), workload("db"),
			pick("later", "10m", "15m", "2h")))
		paced, heard, _ := listen(t, &s.Spec)
		evictions := 0
		for _, w := range paced.Workloads {
			evictions += int(w.Evictions)
		}
		sameTimes := slices.Equal(paced.ReadyAt, model.Run(&s.Spec, 0, nil).ReadyAt)
		if len(heard.releases) > 0 || evictions > 0 || !sameTimes {
			r.Fatalf("%d pods were gated and %d evicted, and pods are ready as without Pace: %t", len(heard.releases), evictions, sameTimes)
		}
	})
}

// Five pods that never get a sandbox have taken all slots. Those of another namespace start once the slots have expired.
func TestPodsThatDoNotPullGiveUpTheirSlots(t *testing.T) {
	t.Parallel()
	for name, faults := range map[string]string{
		"one leader":         "",
		"a change of leader": "{at: 30s, for: 2s, controllerRestart: {}}",
	} {
		s := decode(t, `
  horizon: 1h
  registries: [{name: reg, host: registry.example}]
  nodePools: [{name: storage, nodes: 5, runtime: {sandbox: {constant: 24h}}}, {name: general, nodes: 5}]
  workloads:
  - {name: db, namespace: data, replicas: 5, cold: true, nodePools: [storage]}
  - {name: web, namespace: shop, replicas: 0, cold: true, nodePools: [general]}
  timeline: [{at: 1m, scale: {workload: web, replicas: 5}}]
  faults: [`+faults+`]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {budgets: {reg: {limit: {maxInFlight: 5}}}}}]`)
		alone, paced := bothOf(t, &s.Spec)
		with, without := paced.Workloads[1].ReadySeconds, alone.Workloads[1].ReadySeconds
		if with == nil {
			t.Errorf("%s: web is never ready with Pace", name)
		} else if *with > *without+1 {
			t.Errorf("%s: web is ready at second %.0f with Pace, and at %.0f without", name, *with, *without)
		}
	}
}
