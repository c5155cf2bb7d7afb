package scenario_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/pullpace/pace/simulate/scenario"
)

const head = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: services}
spec:
  registries: [{name: hub, host: hub.test}]
  policies: [{name: none, unpaced: {}}]
`

// An entry with a count of two means the same as two entries that somebody writes out.
func TestACountIsWhatItStandsFor(t *testing.T) {
	t.Parallel()
	short := decoded(t, []byte(head+`
  nodePools: [{name: general, nodes: 9, warm: [logs, app]}]
  images:
  - {name: logs, registry: hub}
  - &app {name: app, count: 2, registry: hub, layers: [{digest: base, size: 30Mi}, {digest: code, size: 9Mi}]}
  - {<<: *app, name: next}
  workloads:
  - {name: web, count: 2, image: app, replicas: 3}
  - {name: proxy, count: 2, images: [logs, app]}
  - {name: api, image: logs}
  timeline:
  - {at: 1m, scale: {workload: api, replicas: 2}}
  - {at: 2m, setImage: {workload: web, image: next}}
  - {at: 3m, scale: {workload: web-2, replicas: 2}}
  - {at: 4m, rollback: {workload: web}}
`))
	long := decoded(t, []byte(head+`
  nodePools: [{name: general, nodes: 9, warm: [logs, app-1, app-2]}]
  images:
  - {name: logs, registry: hub}
  - {name: app-1, registry: hub, layers: [{digest: base, size: 30Mi}, {digest: code-1, size: 9Mi}]}
  - {name: app-2, registry: hub, layers: [{digest: base, size: 30Mi}, {digest: code-2, size: 9Mi}]}
  - {name: next-1, registry: hub, layers: [{digest: base, size: 30Mi}, {digest: code-1, size: 9Mi}]}
  - {name: next-2, registry: hub, layers: [{digest: base, size: 30Mi}, {digest: code-2, size: 9Mi}]}
  workloads:
  - {name: web-1, image: app-1, replicas: 3}
  - {name: web-2, image: app-2, replicas: 3}
  - {name: proxy-1, images: [logs, app-1]}
  - {name: proxy-2, images: [logs, app-2]}
  - {name: api, image: logs}
  timeline:
  - {at: 1m, scale: {workload: api, replicas: 2}}
  - {at: 2m, setImage: {workload: web-1, image: next-1}}
  - {at: 2m, setImage: {workload: web-2, image: next-2}}
  - {at: 3m, scale: {workload: web-2, replicas: 2}}
  - {at: 4m, rollback: {workload: web-1}}
  - {at: 4m, rollback: {workload: web-2}}
`))
	if diff := cmp.Diff(long, short, cmpopts.IgnoreUnexported(scenario.Scenario{})); diff != "" {
		t.Errorf("(-written out +with a count)\n%s", diff)
	}
	defaults := 0
	for _, row := range scenario.Explain(short) {
		if strings.HasPrefix(row.Path, "spec.workloads[0].") {
			defaults++
		}
		if strings.HasPrefix(row.Path, "spec.workloads[3].") {
			t.Errorf("%s is explained, but the file has three workloads", row.Path)
		}
	}
	if defaults != 7 { // kind, imagePullPolicy, class, namespace, startup, maxSurge, maxUnavailable
		t.Errorf("%d defaults of the first workload are explained, want each of the seven once", defaults)
	}
}

// A short file that stands for more than can be simulated is refused at once.
func TestCountsAreBounded(t *testing.T) {
	t.Parallel()
	many := strings.Repeat("  - {name: a, count: 10000, image: app, images: ["+strings.Repeat("app, ", 500)+"]}\n", 100)
	_, err := scenario.Decode([]byte(head + "  nodePools: [{name: general, nodes: 9}]\n  images: [{name: app, registry: hub}]\n  workloads:\n" + many))
	if err == nil || !strings.Contains(err.Error(), "line 11: spec.workloads[0]: expands to more than 524288 values") {
		t.Errorf("500 million names: %v", err)
	}
}
