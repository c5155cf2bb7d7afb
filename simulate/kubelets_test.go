package simulate_test

import (
	"fmt"
	"strings"
	"testing"
)

// queued has a small image that is wanted 10 s after some large ones, on one node.
func queued(large int, kubelet string) string {
	return fmt.Sprintf(`registries: [{name: r, host: registry.example.com, rtt: {constant: 30ms}}],
		images: [{name: user, count: %[1]d, registry: r, layers: [{digest: u, size: 3GB}]}, {name: api, registry: r}],
		nodePools: [{name: general, nodes: 1, runtime: {unpack: 45MBps}, kubelet: {%[2]s}}],
		workloads: [{name: user, count: %[1]d, kind: Job, replicas: 0}, {name: api, replicas: 1}],
		timeline: [{at: 0s, scale: {workload: user, replicas: 1}}, {at: 10s, setImage: {workload: api}}]`, large, kubelet)
}

func TestTheKubeletsQueueIsNamed(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		spec string
		want []string
	}{
		"behind six large images": {queued(6, ""), []string{
			"What limits you: the kubelet's queue", "Do first: configure the kubelets with `serializeImagePulls: false`",
			"api is ready after 15 seconds instead of 7 minutes 15 seconds, and the last pod is ready after 3 minutes 13 seconds",
		}},
		"behind one, which takes as long either way": {queued(1, ""), []string{
			"The pulls of api wait in the kubelet's queue", "With `serializeImagePulls: false`, api is ready after 15 seconds",
		}},
		"with two pulls at a time": {queued(6, "maxParallelImagePulls: 2"), []string{
			"The pulls of api wait in the kubelet's queue", "With no `maxParallelImagePulls`, api is ready after 15 seconds",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := withRemedies(t, withSpec(t, tc.spec))
			wantInAnswer(t, r, tc.want...)
			if said := strings.Join(r.Plan().Kubelets, " "); !strings.Contains(said, "api is ready after 15 seconds") {
				t.Errorf("a plan says %q", said)
			}
		})
	}
}

func TestSlowDisksAreNoQueue(t *testing.T) {
	t.Parallel()
	alone := strings.Replace(queued(1, ""), "at: 10s", "at: 80s", 1) // the large image is there by then
	for _, spec := range []string{alone, queued(6, "provider: EKS")} {
		if answer := answerTo(t, spec); strings.Contains(answer, "queue") || !strings.Contains(answer, "disks") {
			t.Errorf("want the disks and no queue in\n%s", answer)
		}
	}
}
