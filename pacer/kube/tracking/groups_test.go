package tracking

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func TestPodsAlikeAreOneGroup(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	first := tr.Pod(kubetest.Start, kubetest.Pod("v1", 1))
	second := tr.Pod(kubetest.Start, kubetest.Pod("v1", 2))
	if n := len(groupsOf(first)); n != 1 {
		t.Fatalf("first pod announced %d groups, want 1", n)
	}
	if n := len(groupsOf(second)); n != 0 {
		t.Errorf("second pod announced %d groups, want none", n)
	}
	g := groupsOf(first)[0]
	want := engine.Group{
		ID: g.ID, Namespace: "shop", Workload: "Deployment/shop/web", Revision: "v1", Class: core.ClassRollout, Weight: 1,
		Images: []engine.ImageUse{{Image: "docker.io/acme/web:v1", Accounts: []core.AccountID{"docker.io/anonymous"}}},
		Pool:   g.Pool, Waves: engine.Waves{By: "Node"}, Follow: &engine.Follow{MinNodes: 3, Nominate: true, NewNodes: true},
		PauseOn: feedback.Threshold{FailurePercent: 20, MinPods: 5, Window: 2 * time.Minute},
		Mode:    engine.Enforce, RollsOut: true, Owner: engine.Owner{Replaces: true, Gated: true},
	}
	if diff := cmp.Diff(want, g); diff != "" {
		t.Errorf("group (-want +got):\n%s", diff)
	}
	wantPod := engine.Pod{ID: "shop/web-v1-2/uid-web-v1-2", Group: g.ID, Phase: engine.PodGated,
		Created: kubetest.Start.Add(2 * time.Second), HoldUntil: kubetest.Start.Add(time.Hour)}
	if diff := cmp.Diff([]engine.Pod{wantPod}, podsOf(second)); diff != "" {
		t.Errorf("pod (-want +got):\n%s", diff)
	}
	if again := tr.Pod(kubetest.Start, kubetest.Pod("v1", 2)); len(again) != 0 {
		t.Errorf("the same pod again announced %d events, want none", len(again))
	}
}

func TestPodPhases(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		edit func(*corev1.Pod)
		want engine.PodPhase
	}{
		"held":    {func(*corev1.Pod) {}, engine.PodGated},
		"let go":  {kubetest.Ungated, engine.PodUnbound},
		"bound":   {kubetest.Bound("n1"), engine.PodBound},
		"running": {kubetest.Running("n1"), engine.PodPulled},
		"image fetched": {func(p *corev1.Pod) {
			kubetest.Running("n1")(p)
			p.Status.ContainerStatuses[0].State = corev1.ContainerState{}
		}, engine.PodPulled},
		"no node found":  {func(p *corev1.Pod) { kubetest.Ungated(p); p.Status.Conditions = unschedulable() }, engine.PodUnschedulable},
		"held by others": {func(p *corev1.Pod) { kubetest.Ungated(p); p.Spec.SchedulingGates = foreign() }, engine.PodUnschedulable},
		"init container has not started": {func(p *corev1.Pod) {
			kubetest.Running("n1")(p)
			p.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "acme/init"}}
		}, engine.PodBound},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := podsOf(makeTracker(t).Pod(kubetest.Start, kubetest.Pod("v1", 1, tc.edit)))
			if len(got) != 1 || got[0].Phase != tc.want {
				t.Errorf("pods = %+v, want one in phase %s", got, tc.want)
			}
		})
	}
}

func unschedulable() []corev1.PodCondition {
	return []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
}

func foreign() []corev1.PodSchedulingGate {
	return []corev1.PodSchedulingGate{{Name: "other.dev/gate"}}
}

func TestFinishedAndDeletedPodsAreGone(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	g := groupsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"))))[0]
	done := kubetest.Pod("v1", 1, kubetest.Running("n1"))
	done.Status.Phase = corev1.PodSucceeded
	want := []engine.Event{{PodGone: inspect.PodID(done)}, {GroupGone: g.ID}, {PoolGone: g.Pool}}
	got := tr.Pod(kubetest.Start, done)
	// When it was last seen, it was pulling. By now its node has the image, and nothing else will
	// tell that soon.
	if pulled := podsOf(got); len(pulled) != 1 || pulled[0].Phase != engine.PodPulled {
		t.Errorf("pods = %+v, want one past its pulls", pulled)
	}
	if diff := cmp.Diff(want, got[1:]); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
	if got := tr.PodGone(inspect.PodID(done)); got != nil {
		t.Errorf("gone twice announced %v, want nothing", got)
	}
}

// TestWhoStartsAgainAsksAgain: a container with imagePullPolicy Always asks for its image at each
// start, and one with IfNotPresent does not. Restarts before the pod was first seen do not count.
func TestWhoStartsAgainAsksAgain(t *testing.T) {
	t.Parallel()
	for policy, want := range map[corev1.PullPolicy][]int{corev1.PullAlways: {0, 0, 2, 0, 1}, corev1.PullIfNotPresent: {0, 0, 0, 0, 0}} {
		tr := makeTracker(t)
		for i, restarts := range []int32{3, 3, 5, 5, 6} {
			p := kubetest.Pod("v1", 1, kubetest.Running("n1"))
			p.Spec.Containers[0].ImagePullPolicy = policy
			p.Status.ContainerStatuses[0].RestartCount = restarts
			got := 0
			for _, ev := range tr.Pod(kubetest.Start, p) {
				if ev.Again != nil && ev.Again.Pod == inspect.PodID(p) && ev.Again.Image == "docker.io/acme/web:v1" {
					got += ev.Again.Times
				}
			}
			if got != want[i] {
				t.Errorf("%s, %d restarts: told of %d, want %d", policy, restarts, got, want[i])
			}
		}
	}
}
