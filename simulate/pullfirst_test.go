package simulate_test

import (
	"os"
	"slices"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

func runsOfDowntimeCase(t *testing.T, name string) []report.Policy {
	t.Helper()
	text, err := os.ReadFile("testdata/downtime/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	return run(t, decoded(t, string(text)), simulate.Options{}).Policies
}

func workloadNamed(p report.Policy, name string) report.Workload {
	return p.Workloads[slices.IndexFunc(p.Workloads, func(w report.Workload) bool { return w.Name == name })]
}

// Two DaemonSets need 120 of 100 pulls from 15m on, so without Pace the pods that are deleted at 30m get no image before 6h15m. With
// Pace, each pod is missing for the 5 s of its start, and a moment at the gate.
func TestAPlatformUpgradeStopsItsDatabaseOnlyForSeconds(t *testing.T) {
	t.Parallel()
	runs := runsOfDowntimeCase(t, "platform-upgrade")
	alone, paced := runs[0], runs[1]
	for _, name := range []string{"db", "wiki"} {
		if down := workloadNamed(alone, name).DownSeconds; down < 5.75*3600 {
			t.Errorf("without Pace %s is down for %.0f s, want 5h45m at least", name, down)
		}
		if down := workloadNamed(paced, name).DownSeconds; down < 5 || down > 6 {
			t.Errorf("with Pace %s is down for %.1f s, want 5 to 6 s", name, down)
		}
	}
	if paced.ThrottledAttempts > 0 || paced.UnfinishedPods > 0 || paced.Pulls > alone.Pulls {
		t.Errorf("with Pace %d attempts are throttled, %d pods are unfinished, and there are %d pulls; want 0, 0 and at most %d",
			paced.ThrottledAttempts, paced.UnfinishedPods, paced.Pulls, alone.Pulls)
	}
}

// 30 nodes that pull 2 GB at once overload the registry, and take 30 minutes. Waves of 4 stay below its knee: the 60 GB take 480 s,
// and each of 8 waves unpacks for 20 s and is seen within 2 s. Each pod is then missing only for the 5 s of its start.
func TestWavesPaceADaemonSet(t *testing.T) {
	t.Parallel()
	runs := runsOfDowntimeCase(t, "daemonset-herd")
	alone, waves := workloadNamed(runs[0], "warmer"), workloadNamed(runs[2], "warmer")
	const began = 600
	if took := *alone.ReadySeconds - began; took < 1800 || alone.DownSeconds < 1800 {
		t.Errorf("without Pace the rollout takes %.0f s, and no pod is Ready for %.0f s; want 30 minutes at least", took, alone.DownSeconds)
	}
	if took := *waves.ReadySeconds - began; took < 480 || took > 480+8*22+5 {
		t.Errorf("in waves the rollout takes %.0f s, want 480 to 661 s", took)
	}
	if waves.DownSeconds > 0 || waves.MissingPodSeconds > 30*5.001 || runs[2].Pulls != 30 {
		t.Errorf("in waves: down for %.0f s, %.0f pod-seconds missing, %d pulls; want 0, 150 and 30", waves.DownSeconds, waves.MissingPodSeconds, runs[2].Pulls)
	}
}
