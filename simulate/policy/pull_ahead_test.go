package policy

import (
	"fmt"
	"testing"

	"github.com/pullpace/pace/simulate/model"
)

// slowRelease plays a release at 10m, beside its twin without Pace. Each of six nodes has one pod, which starts in 5 s. The image has
// 1 kB, so its download over 80 bit/s takes 100 s.
func slowRelease(t *testing.T, workload, policy string, limit int64) (paced, alone *model.Outcome) {
	t.Helper()
	spec := cluster(t, "policy: {"+policy+"}", fmt.Sprintf(`  nodePools: [{name: general, nodes: 6, nic: 80bps}]
  workloads: [{name: app, image: v1, %s}]
  timeline: [{at: 10m, setImage: {workload: app, image: v2}}]
`, workload))
	spec.Registries[0].Limiters[0].Limit = limit
	return play(t, spec, "pace"), play(t, spec, "unpaced")
}

func TestHowManyDownloadsARolloutWaitsFor(t *testing.T) {
	t.Parallel()
	const download = 100
	for _, workload := range []string{
		"kind: StatefulSet, replicas: 6",
		"kind: DaemonSet",
		"replicas: 6, strategy: {maxSurge: 0, maxUnavailable: 1}",
	} {
		for name, tc := range map[string]struct {
			policy    string
			limit     int64
			downloads int
		}{
			"one node, and then the other five": {limit: 1000, downloads: 2},
			"one node, and then waves of two":   {policy: "waves: {by: Node, canary: 1, size: 2}", limit: 1000, downloads: 4},
			"near the limit, one after another": {limit: 10, downloads: 6},
		} {
			t.Run(workload+": "+name, func(t *testing.T) {
				t.Parallel()
				paced, alone := slowRelease(t, workload, tc.policy, tc.limit)
				// Six starts take less than another download.
				if took := *paced.Workloads[0].ReadySeconds - 600; int(took/download) != tc.downloads || paced.Pulls != 6 {
					t.Errorf("the rollout takes %.0f s and %d pulls, want the time of %d downloads and 6 pulls", took, paced.Pulls, tc.downloads)
				}
				if took := *alone.Workloads[0].ReadySeconds - 600; int(took/download) != 6 {
					t.Errorf("without Pace it takes %.0f s, want the time of 6 downloads", took)
				}
			})
		}
	}
}
