package simulate_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/model"
)

// Images have no layers here, so a pod is Ready after the default startup of 5 s.
func TestWhenPodsOfStatefulSetsAndCronJobsAreReady(t *testing.T) {
	t.Parallel()
	const (
		stateful = "kind: StatefulSet, replicas: 3"
		rollout  = "{at: 0s, setImage: {workload: w}}"
		// Jobs are due at 0, 600 and 1,200 s, and each pod completes 705 s after its creation.
		slowJobs = `kind: CronJob, schedule: "*/10 * * * *", runs: {constant: 700s}`
	)
	for name, tc := range map[string]struct {
		workload, timeline string
		want               []float64
	}{
		"one after the other":        {stateful + ", cold: true", "", []float64{5, 10, 15}},
		"in parallel":                {stateful + ", cold: true, podManagementPolicy: Parallel", "", []float64{5, 5, 5}},
		"a scale-up":                 {stateful, "{at: 0s, scale: {workload: w, replicas: 5}}", []float64{5, 10}},
		"a scale-down in a rollout":  {stateful, rollout + ", {at: 1s, scale: {workload: w, replicas: 1}}", []float64{6}},
		"updates are never parallel": {stateful + ", podManagementPolicy: Parallel", rollout, []float64{5, 10, 15}},
		"each pod exits first":       {stateful + ", terminationGracePeriod: 30s", rollout, []float64{35, 70, 105}},
		"Jobs overlap":               {slowJobs, "", []float64{5, 605, 1205}},
		"a missed Job starts late":   {slowJobs + ", concurrencyPolicy: Forbid", "", []float64{5, 710}},
		"unready Jobs are replaced":  {slowJobs + ", concurrencyPolicy: Replace, startup: {constant: 601s}", "", []float64{1801}},
		"a time of day":              {`kind: CronJob, replicas: 2, schedule: "15 8 * * MON"`, "", []float64{905, 905}},
	} {
		s := withSpec(t, `start: "08:00", horizon: 31m, nodePools: [{name: p, nodes: 3}], images: [{name: w}], workloads: [{name: w, `+tc.workload+"}], timeline: ["+tc.timeline+"]")
		out, err := model.RunChecked(&s.Spec, 0, nil)
		var got []float64
		for _, at := range out.ReadyAt {
			got = append(got, at.Round(time.Second).Seconds())
		}
		if diff := cmp.Diff(tc.want, got); diff != "" || err != nil || out.Unfinished > 0 || out.Workloads[0].Restarts > 0 {
			t.Errorf("%s: %v, %d unfinished, %d restarts (-want +got)\n%s", name, err, out.Unfinished, out.Workloads[0].Restarts, diff)
		}
	}
}

// Four pods need a node each, and the quota has two pulls an hour.
func TestPaceHoldsPodsOfCronJobsButNotOfStatefulSets(t *testing.T) {
	t.Parallel()
	for kind, wantHeld := range map[string]bool{"StatefulSet, cold: true": false, `CronJob, schedule: "@daily", runs: {constant: 3h}`: true} {
		s := withSpec(t, "registries: [{name: r, host: r.example.com, limiters: [{type: RollingLog, limit: 2, window: 1h}]}], "+
			"nodePools: [{name: p, nodes: 4, podsPerNode: 1}], workloads: [{name: w, replicas: 4, kind: "+kind+"}]")
		p := run(t, s, simulate.Options{}).Policies[1]
		// Admission gates a StatefulSet's pod for 15 s at most.
		if held := p.LongestHoldSeconds > 15; held != wantHeld || p.Evictions+p.UnfinishedPods > 0 {
			t.Errorf("%s: held for %v s, %d evictions, %d pods unfinished", kind, p.LongestHoldSeconds, p.Evictions, p.UnfinishedPods)
		}
	}
}

// Nodes are replaced one at a time, and each has at most one of the three pods.
func TestAStatefulSetSurvivesANodeUpgrade(t *testing.T) {
	t.Parallel()
	for _, p := range run(t, planning(t, "statefulset"), simulate.Options{}).Policies {
		if w := p.Workloads[0]; w.LowestReadyPods != 2 || w.Restarts < 3 || p.UnfinishedPods > 0 {
			t.Errorf("%s: %+v, want each pod to move while two are Ready", p.Name, w)
		}
	}
}
