package workload

import (
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// asked is the deadline that the leader asked for before.
func asked(over gate.Over, deadline int32) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) {
		gate.Ask(d, over, &deadline)
		gate.ApplyRequest(d)
	}
}

// pausedUntil returns a Deployment whose rollout we keep from starting.
func pausedUntil(after time.Duration) *appsv1.Deployment {
	return kubetest.HeldDeployment(func(d *appsv1.Deployment) {
		gate.Restore(d)
		gate.Override(d, false, nil)
		gate.Pause(d, kubetest.Start.Add(after))
	})
}

func status(updated, total, available int32) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) {
		d.Status.UpdatedReplicas, d.Status.Replicas, d.Status.AvailableReplicas = updated, total, available
	}
}

func TestWhatOfAHoldIsOver(t *testing.T) {
	t.Parallel()
	const s = time.Second
	after := func(d time.Duration) time.Time { return kubetest.Start.Add(d) }
	cases := map[string]struct {
		altered Altered
		after   time.Duration
		want    string
	}{
		"not taken up yet":                           {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true}, after: time.Hour, want: "keep lifted"},
		"a pod is held":                              {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Held: true}, after: time.Hour, want: "keep lifted"},
		"a pod is held again":                        {altered: Altered{Deployment: kubetest.HeldDeployment(asked("", 600)), May: true, Seen: true, Held: true}, after: time.Hour, want: "keep lifted"},
		"held, bounds given back":                    {altered: Altered{Deployment: kubetest.HeldDeployment(asked(gate.OverStrategy, 700)), May: true, Seen: true, Held: true}, after: time.Hour, want: "keep lifted"},
		"may not be held":                            {altered: Altered{Deployment: kubetest.HeldDeployment(), Held: true}, want: "All lifted"},
		"complete":                                   {altered: Altered{Deployment: kubetest.HeldDeployment(status(4, 4, 4)), May: true, Seen: true}, want: "All lifted"},
		"complete but for old pods":                  {altered: Altered{Deployment: kubetest.HeldDeployment(status(4, 5, 5)), May: true, Seen: true, Coming: true}, after: s, want: "keep lifted"},
		"let go a moment ago":                        {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true, Released: after(59 * s)}, after: 60 * s, want: "keep lifted"},
		"let go a moment ago, none to come":          {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Released: after(59 * s)}, after: 60 * s, want: "keep lifted"},
		"let go, and nothing keeps the rest":         {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true, Spared: true, Released: after(57 * s)}, after: 60 * s, want: "Strategy lifted"},
		"nothing kept the rest, but a pod is held":   {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true, Spared: true, Held: true}, after: 60 * s, want: "keep lifted"},
		"quiet: counts from the release, rounded up": {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true, Released: after(60*s + 1)}, after: 66 * s, want: "keep 661"},
		"quiet, none to come":                        {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Released: after(60 * s)}, after: 66 * s, want: "Strategy 660"},
		"quiet, bounds given back":                   {altered: Altered{Deployment: kubetest.HeldDeployment(asked(gate.OverStrategy, 660)), May: true, Seen: true, Released: after(60 * s)}, after: 66 * s, want: "keep 660"},
		"progressed after the release":               {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true, Released: after(-60 * s)}, after: 6 * s, want: "keep 600"},
		"progressed, none to come":                   {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Released: after(-60 * s)}, after: 6 * s, want: "All lifted"},
		"never held":                                 {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true}, after: 6 * s, want: "keep 600"},
		"no room for a pod":                          {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true, NoCapacity: true, Released: after(60 * s)}, after: 66 * s, want: "Strategy 660"},
		"given up":                                   {altered: Altered{Deployment: kubetest.HeldDeployment(asked("", 660), func(d *appsv1.Deployment) { d.Status.Conditions[0].Status = corev1.ConditionFalse }), May: true, Seen: true, Coming: true, Released: after(60 * s)}, after: 66 * s, want: "All lifted"},
		"no room, but it may come":                   {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true, NoCapacity: true, Released: after(60 * s)}, after: 62 * s, want: "keep lifted"},
		"a short deadline is waited for half of it": {altered: Altered{May: true, Seen: true, Coming: true, Deployment: kubetest.HeldDeployment(func(d *appsv1.Deployment) {
			gate.Restore(d)
			d.Spec.ProgressDeadlineSeconds = new(int32(4))
			gate.Override(d, true, nil)
		})}, after: 2 * s, want: "keep 4"},
		"paused, not payable": {altered: Altered{Deployment: pausedUntil(time.Hour), May: true}, after: 59 * time.Minute, want: "keep lifted"},
		"paused, payable":     {altered: Altered{Deployment: pausedUntil(time.Hour), May: true, Payable: true}, want: "Pause lifted"},
		"paused for too long": {altered: Altered{Deployment: pausedUntil(time.Hour), May: true}, after: time.Hour, want: "Pause lifted"},
		"paused, may not be":  {altered: Altered{Deployment: pausedUntil(time.Hour)}, want: "All lifted"},
		"held for years":      {altered: Altered{Deployment: kubetest.HeldDeployment(), May: true, Seen: true, Coming: true, Released: after(1 << 62)}, after: 1<<62 + 6*s, want: "keep 2147483646"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			over, deadline := tc.altered.Next(kubetest.Start.Add(tc.after))
			got := "keep"
			if over != "" {
				got = string(over)
			}
			if deadline == nil {
				got += " lifted"
			} else {
				got += fmt.Sprintf(" %d", *deadline)
			}
			if got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func TestHowManyPodsARolloutBeginsWith(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		unavailable, surge string
		want               int
	}{
		"defaults":  {"25%", "25%", 2},
		"one":       {"1", "0", 1},
		"all":       {"100%", "100%", 4},
		"less than": {"0", "1%", 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := kubetest.HeldDeployment(func(d *appsv1.Deployment) {
				gate.Restore(d)
				r := d.Spec.Strategy.RollingUpdate
				r.MaxUnavailable, r.MaxSurge = new(intstr.Parse(tc.unavailable)), new(intstr.Parse(tc.surge))
				gate.Override(d, true, nil)
			})
			if got := (Altered{Deployment: d}).First(); got != tc.want {
				t.Errorf("got %d, want %d", got, tc.want)
			}
		})
	}
}
