package policy

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/model"
)

// drained plays the replacement of 3 nodes under a workload, from minute 10 on.
func drained(t *testing.T, policy, workload, faults string) *model.Outcome {
	t.Helper()
	spec := cluster(t, "policy: {placement: {}, pullFirst: {"+policy+"}}", fmt.Sprintf(`  nodePools: [{name: general, nodes: 3}]
  workloads: [{name: app, image: v1, %s}]
  timeline: [{at: 10m, replaceNodes: {pool: general, every: 1m}}]
  faults: [%s]
`, workload, faults))
	pacer, err := New(spec, spec.Policies[1])
	if err != nil {
		t.Fatal(err)
	}
	out, err := model.RunChecked(spec, 0, pacer)
	if err != nil {
		t.Fatal(err)
	}
	if out.Replacing > 0 {
		t.Fatal("the nodes were not replaced")
	}
	return out
}

// The trouble lasts until minute 60. A pod is missing while it starts, which takes 5 s, and for two cycles at its gate.
func TestEvictedPodsRunUntilTheirReplacementsCanPull(t *testing.T) {
	t.Parallel()
	for _, workload := range []string{"replicas: 1", "replicas: 2", "kind: StatefulSet, replicas: 1", "replicas: 1, imagePullPolicy: Always",
		"replicas: 3, podDisruptionBudget: {maxUnavailable: 1}, podAntiAffinity: [{topologyKey: kubernetes.io/hostname}]"} {
		for _, fault := range []string{quotaIsSpent, registryIsDown} {
			app := drained(t, "drains: WhenAtRisk, maxDrainHold: 24h", workload, fault).Workloads[0]
			if app.Restarts == 0 || app.MissingPodSeconds > 5.5*float64(app.Restarts) {
				t.Errorf("%s, %s: %.1f pod-seconds are missing in %d restarts", workload, fault, app.MissingPodSeconds, app.Restarts)
			}
		}
	}
}

func TestADrainIsHeldNoLongerThanItsLimit(t *testing.T) {
	t.Parallel()
	unheld := drained(t, "", "replicas: 1", registryIsDown)
	held := drained(t, "drains: WhenAtRisk", "replicas: 1", registryIsDown)
	if unheld.Replaced > 13*time.Minute || held.LongestHold != 10*time.Minute {
		t.Errorf("by default the last node goes at %s, want minute 12; the longest hold is %s, want 10m", unheld.Replaced, held.LongestHold)
	}
}

func TestAControllerThatIsAwayHoldsNoEviction(t *testing.T) {
	t.Parallel()
	out := drained(t, "drains: WhenAtRisk, maxDrainHold: 24h", "replicas: 1", registryIsDown+", {at: 20m, for: 10m, controllerRestart: {}}")
	if out.Replaced > 23*time.Minute {
		t.Errorf("the last node goes at %s, want the first at minute 20 and one a minute from then on", out.Replaced)
	}
}

// A budget that allows one missing pod makes the two pods of a node go one after the other. One that allows none gives way after an hour.
func TestADrainRespectsPodDisruptionBudgets(t *testing.T) {
	t.Parallel()
	if app := drained(t, "", "replicas: 6, podDisruptionBudget: {maxUnavailable: 1}", "").Workloads[0]; app.LowestReadyPods != 5 {
		t.Errorf("%d of 6 pods are Ready at worst, want 5", app.LowestReadyPods)
	}
	if out := drained(t, "drains: Always", "replicas: 1, podDisruptionBudget: {minAvailable: 1}", ""); out.Replaced < 70*time.Minute {
		t.Errorf("the last node goes at %s, want more than an hour after minute 10", out.Replaced)
	}
}
