package plugin

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/pullpace/pace/simulate/report"
)

func TestPlanAnswersFor5000Deployments(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("simulates 5,000 workloads")
	}
	var text strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&text, `---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: checkout-service-%[1]d, namespace: team-%[1]d}, spec: {replicas: 1, selector: {matchLabels: {app: a}},
  template: {metadata: {labels: {app: a}}, spec: {
    topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: a}}}],
    containers: [{name: application, image: "registry.example.com/platform/applications/checkout-service-%[1]d:2027.1.1-0123456789abcdef"},
      {name: envoy-sidecar, image: "docker.io/envoyproxy/envoy:v1.31.0@sha256:%[2]s"}]}}}}
`, i, strings.Repeat("0", 64))
	}
	synctest.Test(t, func(t *testing.T) { // the harness would interrupt a slow run
		h := simulateHarness(t, map[string]string{"apps.yaml": text.String()})
		const flags = "-f apps.yaml --nodes 100 --grow-to 220"
		// Each of the 120 new nodes pulls the sidecar.
		plan, code := planned(t, h, flags)
		if code != ExitHold || plan.Verdict.Quotas[0].Needed != 120 {
			t.Errorf("plan exits with code %d and has the quotas %+v, want 120 pulls", code, plan.Verdict.Quotas)
		}
		if !slices.ContainsFunc(plan.Remedies, func(r report.Remedy) bool { return r.Name == "Pace" }) {
			t.Errorf("the answer leaves out Pace: %+v", plan.Remedies)
		}
		// The import fails unless `simulate` can read its file, which has over 2 MiB.
		h.expect(h.run(strings.Fields("simulate import "+flags)...), ExitOK)
	})
}
