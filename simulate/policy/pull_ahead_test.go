package policy

import (
	"fmt"
	"testing"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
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

// silentRegistry plays a scenario whose registry has a limit per hour that it does not report, beside its twin without Pace.
func silentRegistry(t *testing.T, limit int, lines string) (paced, alone *model.Outcome) {
	t.Helper()
	s, err := scenario.Decode(fmt.Appendf(nil, `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: test}
spec:
  horizon: 4h
  registries: [{name: own, host: registry.example.com, limiters: [{type: RollingLog, limit: %d, window: 1h, headers: false}]}]
  images: [{name: db, count: 2, registry: own}, {name: web, registry: own}]
  policies: [{name: unpaced, unpaced: {}}, {name: pace, pace: {}}]
%s`, limit, lines))
	if err != nil {
		t.Fatal(err)
	}
	return play(t, &s.Spec, "pace"), play(t, &s.Spec, "unpaced")
}

// When web loses its node, db has replaced 5 of its 12 pods.
func TestASlowRolloutLeavesQuotaToOtherPods(t *testing.T) {
	t.Parallel()
	for _, db := range []string{"kind: StatefulSet", "strategy: {maxSurge: 0, maxUnavailable: 1}"} {
		for _, limit := range []int{8, 12} {
			paced, alone := silentRegistry(t, limit, `  nodePools: [{name: general, nodes: 12}, {name: front, nodes: 1}]
  workloads:
  - {name: db, `+db+`, image: db-1, replicas: 12, startup: {constant: 5m}, nodePools: [general]}
  - {name: web, image: web, replicas: 1, nodePools: [front]}
  timeline:
  - {at: 1m, setImage: {workload: db, image: db-2}}
  - {at: 24m, addNodes: {pool: front, count: 1}}
  - {at: 25m, removeNodes: {pool: front, count: 1}}
`)
			if got, want := paced.Workloads[1].DownSeconds, alone.Workloads[1].DownSeconds; got > want || want == 0 {
				t.Errorf("%s, limit %d: web is down for %.2f s, and for %.2f s without Pace", db, limit, got, want)
			}
		}
	}
}

func TestOnCRIOAPodWithAlwaysPaysOnceUnderALimitThatIsNotReported(t *testing.T) {
	t.Parallel()
	paced, alone := silentRegistry(t, 100, `  nodePools: [{name: general, nodes: 6, runtime: {type: CRI-O}}]
  workloads: [{name: db, kind: StatefulSet, image: db-1, replicas: 6, imagePullPolicy: Always}]
  timeline: [{at: 1m, setImage: {workload: db, image: db-2}}]
`)
	if paced.Pulls != alone.Pulls {
		t.Errorf("the release costs %v pulls, and %v without Pace", paced.Pulls, alone.Pulls)
	}
}
