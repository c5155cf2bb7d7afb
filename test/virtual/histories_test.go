//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/twins/history"
	"github.com/pullpace/pace/test/twins/play"
	"github.com/pullpace/pace/test/virtual/cluster"
)

// A fixed history is played for every change. Only its invariants count, because times depend on chance.
type fixed struct {
	name, history string
	setup         play.Setup
}

func (f fixed) trial(t *testing.T) play.Trial {
	t.Helper()
	h, err := history.Parse(f.history)
	if err != nil {
		t.Fatal(err)
	}
	f.setup.Kubernetes = cmp.Or(f.setup.Kubernetes, newestKubernetes)
	return play.Trial{Name: f.name, History: h, Setup: f.setup}
}

// regressions have each broken an invariant.
func regressions() []fixed {
	small := play.Setup{WithoutPacing: true}
	return []fixed{
		{name: "a small installation is stopped", history: "statefulset replicas=3: break 10s pace-stops 20s release", setup: small},
		{name: "undo of a held Recreate release", history: "recreate replicas=2: release 20s break 10s undo"},
		{name: "undo in a small installation", history: "recreate replicas=2: break 10s undo", setup: small},
		{name: "a pause after a rollback", history: "recreate stop=40s: release 60s revert 60s break 10s pause 10s push 60s resume"},
		{name: "a pause outlasts the controller", history: "recreate replicas=2 stop=40s: release 60s revert 60s break 10s controller-stops 5s pause 6m resume", setup: small},
		{name: "a paused return to an earlier revision is edited", history: "recreate: release 20s release 20s revert 20s outage revert 10s pause 5s release 5s recover 60s resume"},
		{name: "a kept pod fails without the controller", history: "recreate: break 10s controller-stops 5s fail 5s push"},
		{name: "waves of a Recreate release without pre-pulls", history: "statefulset-recreate replicas=6 pod-quota waves: release"},
		{name: "waves of a rolling update without pre-pulls", history: "no-surge-half replicas=6 pod-quota waves: break 20s push", setup: small},
		{name: "a drainer gives up and returns", history: "statefulset replicas=3: break 10s drain-in-tries 13m push"},
		{name: "a drainer only taints", history: "statefulset replicas=3: break 10s drain-by-taint 13m push"},
		{name: "a pod would return with the old template", history: "statefulset replicas=3 anti-affinity bare-strategy: break 10s drain-other 13m push"},
		{name: "a running pod cannot be created again", history: "statefulset replicas=3 match-label-keys: break-account 20s push"},
		{name: "a Parallel set's pod is unready", history: "statefulset-parallel replicas=3: break 10s unready-other 20s push"},
		{name: "a Deployment's pod is unready", history: "no-surge replicas=3: break 10s unready-other 20s push"},
		{name: "a daemon's pod is unready, and only a probe fails", history: "daemonset replicas=3 pod-quota: break 4s unready-other 20s release"},
		{name: "a released pod outlasts the controller", history: "statefulset replicas=2 stop=40s max-unavailable: release 20s controller-stops 7s revert"},
		{name: "a Recreate set is sound", history: "statefulset-recreate replicas=3: release"},
		{name: "a packed service gets its quota back", history: "rolling replicas=2 reported=20/7m: release 30s spend-quota 40s scale=6 14m"},
		{name: "the failsafe's update is rejected", history: "statefulset replicas=3: break 10s webhook-rejects controller-stops 10s release 6m"},
	}
}

// ordersOfEvents has what happens to a failing hold, and how it ends.
func ordersOfEvents() []string {
	return []string{
		"release",
		"restart",
		"break 10s push",
		"break 10s undo",
		"break 10s break 10s release",
		"break-account 10s revert",
		"break 10s evict 5s delete 10s push",
		"outage release 20s recover",
		"spend-quota release",
		"webhook-fails release 20s",
		"break 10s pace-restarts 30s push",
		"break 10s pace-crashes 30s push",
		"break 10s pace-removed 20s release",
		"break 10s node-lost 90s node-returns 10s push",
	}
}

func fixedHistories() []fixed {
	all := regressions()
	for _, workload := range []string{"statefulset", "daemonset", "recreate", "no-surge"} {
		for _, steps := range ordersOfEvents() {
			all = append(all, fixed{history: workload + " replicas=3 stop=10s sidecar: " + steps})
		}
	}
	return append(all,
		fixed{history: "no-surge replicas=2: break 10s pause 10s release 10s resume"},
		fixed{history: "no-surge replicas=3: break 10s scale=5 10s scale=1 10s push"},
		fixed{history: "recreate replicas=2: break 10s pause 10s resume 10s push"},
		fixed{history: "recreate stop=40s slow-start sidecar host-port pdb: break 20s scale=3 1s restart 20s push"},
		fixed{history: "no-surge replicas=2 stop=40s anti-affinity host-port pdb: release 2s scale=4 1s delete"},
		fixed{history: "no-surge replicas=1: break 10s fail 10s revert"},
		fixed{history: "no-surge replicas=1 pod-quota: break 3m push"},
		fixed{history: "statefulset replicas=3 partition volume pdb: break 70m push"},
		fixed{history: "statefulset replicas=3 pull-secret always: break 10s push", setup: play.Setup{Kubernetes: oldestKubernetes}},
		fixed{history: "statefulset replicas=4 sidecar slow-image: release 30s revert"},
		fixed{history: "statefulset replicas=4 slow-image: release 30s pace-crashes"},
		fixed{history: "statefulset-parallel replicas=4 always slow-image: release 45s outage 20s unready-other 60s recover"},
		fixed{history: "no-surge replicas=4 pod-quota slow-image: release"},
		fixed{history: "no-surge replicas=3 stop=10s anti-affinity slow-image: release 30s drain-other"},
		fixed{history: "daemonset replicas=4 slow-image: release 30s break 30s push"},
		fixed{history: "rolling replicas=2 pull-secret: deny-image scale=6 1m recover 5m"},
		fixed{history: "rolling replicas=2 always: delete-image scale=6 1m pace-crashes 2m"},
		fixed{history: "rolling replicas=3 reported=4/1m others=2: release-others job=4 5s release"},
		fixed{history: "no-surge replicas=3 declared=4/1m others=1: release-others release"},
		fixed{history: "statefulset replicas=3 silent=4/1m others=1: release-others release"},
	)
}

func TestHistories(t *testing.T) {
	p, err := newPlayer() // a process can have only one
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range fixedHistories() {
		t.Run(cmp.Or(f.name, f.history), func(t *testing.T) {
			report := p.play(t, f.trial(t))
			if v := report.Verdict(); v != play.Passed && v != play.Worse {
				t.Errorf("%s: %s %v\n%s", v, report.Result.Failure(), report.Err, report.Trace)
			}
		})
	}
	t.Run("pods follow a deleted image", func(t *testing.T) {
		// A node takes half of the pods at most, so two must have the image. Pace moves pods once their pulls have failed for about 90 s.
		// match-label-keys spreads the first two pods. The scheduler's default constraints do so only once its cache has their ReplicaSet.
		report := p.play(t, fixed{history: "rolling replicas=2 match-label-keys: delete-image scale=6 20m"}.trial(t))
		if r := report.Result; report.Verdict() != play.Passed || r.Paced.Missed > r.Twin.Missed/4 {
			t.Errorf("%s: with Pace %s, and without %s: %v\n%s", report.Verdict(), r.Paced, r.Twin, report.Err, report.Trace)
		}
	})
	t.Run("without Pace, a broken release loses a pod", func(t *testing.T) {
		trial := fixed{history: "statefulset replicas=3: break 10s push"}.trial(t)
		trial.Mode.Noise = true
		report := p.play(t, trial)
		if !slices.Contains(report.Result.Violations, play.Violation{Fault: play.LosesPod, Detail: "app-2"}) {
			t.Errorf("the invariant has missed the loss: %v %v\n%s", report.Result.Violations, report.Err, report.Trace)
		}
	})
	t.Run("an eviction that no step asked for breaks an invariant", func(t *testing.T) {
		h := fixed{history: "statefulset replicas=3: scale=3 10m"}.trial(t).History
		var result play.Result
		err := p.lab.Run(t, cluster.Options{Nodes: play.NodesFor(h), Kubernetes: newestKubernetes}, func(ctx context.Context, c *cluster.Cluster) (err error) {
			evicted := make(chan error)
			go func() {
				_, clientset := c.Clients()
				pod := metav1.ObjectMeta{Namespace: "history-pace", Name: "app-1"}
				evicted <- errors.Join(stage.Pass(ctx, 5*time.Minute), clientset.PolicyV1().Evictions(pod.Namespace).Evict(ctx, &policyv1.Eviction{ObjectMeta: pod}))
			}()
			result, err = play.Play(ctx, c, h, play.Options{Name: "history", EndsWithin: endsWithin, Trace: &play.Trace{}})
			return errors.Join(err, <-evicted)
		})
		if err != nil || !slices.Contains(result.Violations, play.Violation{Fault: play.RestartsPod, Detail: "app-1"}) {
			t.Errorf("the invariant has missed the eviction: %v %v", result.Violations, err)
		}
	})
}
