package simulate_test

import (
	"os"
	"slices"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

// Without Pace, a small service gets its few pulls before the DaemonSets of a large scale-up have used the quota.
func TestTheGuardMakesNoSmallServiceLater(t *testing.T) {
	t.Parallel()
	const turnsTake = 5 // seconds: the first probe, and the controller's writes
	for file, services := range map[string][]string{"service-behind-daemonsets": {"gateway", "worker"}, "latecomer": {"small", "fixed"}} {
		text, err := os.ReadFile("testdata/precedence/" + file + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		result, err := simulate.Run(t.Context(), decoded(t, string(text)), simulate.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, service := range services {
			alone, paced := readyAfter(t, result.Policies[0], service), readyAfter(t, result.Policies[1], service)
			if paced > alone+turnsTake {
				t.Errorf("%s: %s is ready after %.0f s with Pace, and after %.0f s without", file, service, paced, alone)
			}
		}
	}
}

func readyAfter(t *testing.T, policy report.Policy, workload string) float64 {
	t.Helper()
	i := slices.IndexFunc(policy.Workloads, func(w report.Workload) bool { return w.Name == workload })
	if i < 0 || policy.Workloads[i].ReadySeconds == nil {
		t.Fatalf("%s is never ready under the policy %s", workload, policy.Name)
	}
	return *policy.Workloads[i].ReadySeconds
}
