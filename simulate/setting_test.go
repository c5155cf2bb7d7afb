package simulate_test

import (
	"testing"

	"github.com/pullpace/pace/simulate"
)

func TestTheSettingFollowsTheFields(t *testing.T) {
	t.Parallel()
	const hub = "; Docker Hub allows 100 pulls an hour per egress IP"
	const web = "nodePools: [{name: p, nodes: 4}], workloads: [{name: web, count: 2, replicas: 3}], "
	for spec, want := range map[string]string{
		web + "timeline: [{at: 0s, setImage: {workload: web-1}}, {at: 1m, rollback: {workload: web-1}}]":                                                "2 Deployments (6 pods) on 4 nodes roll out a new image and roll back" + hub,
		web + "timeline: [{at: 0s, scale: {workload: web, replicas: 5}}, {at: 0s, addNodes: {pool: p, count: 1}}]":                                      "2 Deployments (6 pods) on 4 nodes grow to 10 pods while 1 node joins" + hub,
		web + "timeline: [{at: 0s, replaceNodes: {pool: p, nodes: 50%}}], faults: [{at: 0s, for: 1m, outage: {registry: hub, mode: Reset}}]":            "2 Deployments (6 pods) on 4 nodes run unchanged while 2 nodes are replaced, with a registry outage" + hub,
		"registries: [{name: r, host: r.example.com}], nodePools: [{name: p, nodes: 1}], workloads: [{name: task, kind: Job, replicas: 7, cold: true}]": "1 Job on 1 node starts 7 pods; no rate limit is simulated",
	} {
		if got := run(t, withSpec(t, spec), simulate.Options{}).Setting; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
