package simulate_test

import (
	"fmt"
	"strings"
	"testing"
)

// firstBurst starts a Job with a node for each pod.
func firstBurst(pods int, limiters string) string {
	return fmt.Sprintf(`registries: [{name: r, host: registry.example.com, rtt: {constant: 30ms}, limiters: [%[2]s]}],
		images: [{name: job, registry: r}], nodePools: [{name: p, nodes: %[1]d, podsPerNode: 1}],
		workloads: [{name: job, kind: Job, replicas: %[1]d, cold: true}]`, pods, limiters)
}

const twentyInTenSeconds = "{type: RollingLog, limit: 20, window: 10s, headers: false}"

func TestAnUnreportedLimitIsDeclared(t *testing.T) {
	t.Parallel()
	for want, spec := range map[string]string{
		"pulls: 20, window: 10s":   firstBurst(100, twentyInTenSeconds),
		"rate: 2/s, burst: 10":     firstBurst(100, "{type: TokenBucket, rate: 2/s, burst: 10, headers: false}"),
		"pulls: 30, window: 15s":   firstBurst(100, "{type: RollingLog, limit: 500, window: 1h, headers: false}, {type: RollingLog, limit: 30, window: 15s, headers: false}"),
		"needs its own PullBudget": firstBurst(200, twentyInTenSeconds) + ", egress: [{name: default, ips: 2}]",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			d := withRemedies(t, withSpec(t, spec)).Declaration()
			if d == nil || !strings.Contains(d.PullBudgets[0].Manifest+d.PullBudgets[0].Caution, want) {
				t.Errorf("got %+v", d)
			}
		})
	}
}

func TestNoLimitIsDeclaredInVain(t *testing.T) {
	t.Parallel()
	const policies = ", policies: [{name: none, unpaced: {}}, {name: pace, pace: {%s}}]"
	for name, spec := range map[string]string{
		"reported":          firstBurst(100, "{type: RollingLog, limit: 20, window: 10s}"),
		"declared":          firstBurst(100, twentyInTenSeconds) + fmt.Sprintf(policies, "budgets: {r: {limit: {source: Fixed, pulls: 99, window: 1s}}}"),
		"not reached":       firstBurst(20, twentyInTenSeconds),
		"Pace only watches": firstBurst(100, twentyInTenSeconds) + fmt.Sprintf(policies, "policy: {mode: Shadow}"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if d := withRemedies(t, withSpec(t, spec)).Declaration(); d != nil {
				t.Errorf("got %+v", d)
			}
		})
	}
}
