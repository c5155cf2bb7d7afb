package tracking

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/pullpace/pace/internal/kube/kubetest"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/gate"
)

// TestPodsInBackOffAreRenewedWhenUnitsAreFree: a kubelet keeps pods waiting after a 429. One pod
// for each node is evicted, and only if that does no harm.
func TestPodsInBackOffAreRenewedWhenUnitsAreFree(t *testing.T) {
	t.Parallel()
	pending := func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending }
	waits := func(number int, node string, edits ...func(*corev1.Pod)) *corev1.Pod {
		return kubetest.Pod("v1", number, append([]func(*corev1.Pod){kubetest.Ungated, kubetest.Bound(node), kubetest.Waiting("ImagePullBackOff", "Back-off pulling image: "+refused), pending}, edits...)...)
	}
	const hub = core.AccountID("docker.io/anonymous")
	shows := func(sentAt time.Time, remaining core.Units) engine.Decision {
		return engine.Decision{At: sentAt, Accounts: []engine.View{{Account: hub, Breaker: feedback.View{State: feedback.OK}, Books: quota.Books{Remaining: remaining, SentAt: sentAt}}}}
	}
	one := func(core.Image, core.AccountID) core.Units { return 1 }
	tests := map[string]struct {
		pods  []*corev1.Pod
		after time.Duration
		free  core.Units
		want  []string
	}{
		"one for each node":     {pods: []*corev1.Pod{waits(1, "n1"), waits(2, "n1"), waits(3, "n2")}, after: 20 * time.Second, free: 10, want: []string{"web-v1-1", "web-v1-3"}},
		"no more than is free":  {pods: []*corev1.Pod{waits(1, "n1"), waits(3, "n2")}, after: 20 * time.Second, free: 1, want: []string{"web-v1-1"}},
		"nothing is free":       {pods: []*corev1.Pod{waits(1, "n1")}, after: 20 * time.Second},
		"it asks soon":          {pods: []*corev1.Pod{waits(1, "n1")}, after: 19 * time.Second, free: 10},
		"it fails for itself":   {pods: []*corev1.Pod{waits(1, "n1", kubetest.Waiting("ImagePullBackOff", missing))}, after: time.Hour, free: 10},
		"nobody makes another":  {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.OwnerReferences = nil })}, after: time.Hour, free: 10},
		"a Job would count it":  {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.OwnerReferences[0].Kind = workload.JobKind })}, after: time.Hour, free: 10},
		"a pipeline fails":      {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "TaskRun" })}, after: time.Hour, free: 10},
		"one of a StatefulSet":  {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "StatefulSet" })}, after: time.Hour, free: 10},
		"it ran before":         {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.Status.ContainerStatuses[0].ImageID = "sha256:1" })}, after: time.Hour, free: 10},
		"the cluster needs it":  {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.Spec.PriorityClassName = "system-node-critical" })}, after: time.Hour, free: 10},
		"a pod of a DaemonSet":  {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.OwnerReferences[0].Kind = workload.DaemonSetKind })}, after: time.Hour, free: 10, want: []string{"web-v1-1"}},
		"it is being replaced":  {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.DeletionTimestamp = &p.CreationTimestamp })}, after: time.Hour, free: 10},
		"its pull is under way": {pods: []*corev1.Pod{waits(1, "n1", kubetest.Waiting("ErrImagePull", refused))}, after: time.Hour, free: 10},
		"nobody paces the shop": {pods: []*corev1.Pod{waits(1, "n1", func(p *corev1.Pod) { p.Namespace = "elsewhere" })}, after: time.Hour, free: 10},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			for _, p := range tc.pods {
				tr.Pod(kubetest.Start, p)
			}
			now := kubetest.Start.Add(tc.after)
			var got []string
			for _, p := range tr.Renewable(shows(now, tc.free), one) {
				got = append(got, p.Name)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("renewed (-want +got):\n%s", diff)
			}
		})
	}
	tr := makeTracker(t)
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default", func(p *v1alpha1.PacePolicy) { p.Spec.Mode = v1alpha1.Shadow })))
	tr.Pod(kubetest.Start, waits(1, "n1"))
	if got := tr.Renewable(shows(kubetest.Start.Add(time.Hour), 10), one); len(got) != 0 {
		t.Error("a pod is replaced although its policy only watches")
	}
}

// A kubelet reports a refused attempt at once, and the back-off after it only with its next sync of the pod.
func TestARefusedPodMovesBeforeItsStatusSaysBackOff(t *testing.T) {
	t.Parallel()
	tr, e := makeTracker(t), engine.New(engine.Config{})
	rebalances := func(p *v1alpha1.PacePolicy) { p.Spec.Placement = &v1alpha1.Placement{Rebalance: true} } // one 429 is not worth lasting packing
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default", rebalances)))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n2")))
	tr.Node(kubetest.Start, kubetest.Node("n2", func(n *corev1.Node) {
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("10")}
	}, ready))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 2, kubetest.Running("n3")))
	failure := tr.Pod(kubetest.Start, kubetest.Pod("v1", 3, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", refused), func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending }))
	tr.Advance(kubetest.Start)
	e.Replace(kubetest.Start, tr.World())
	for _, ev := range failure { // a world has no failures
		e.Observe(kubetest.Start, ev)
	}
	if got := tr.Movable(kubetest.Start, e); len(got) != 1 || got[0].Name != "web-v1-3" {
		t.Errorf("%d pods move, want the refused one", len(got))
	}
}

// An earlier version bound pods to nodes. Those that still wait for room there after an upgrade must be made again.
func TestWhoFindsNoPlaceWhereItWasToldToGoIsMadeAgain(t *testing.T) {
	t.Parallel()
	bound := func(p *corev1.Pod) {
		gate.Release(p, gate.Letting{Mark: v1alpha1.ReleaseMark{Time: kubetest.Start, Only: true}})
	}
	noRoom := func(p *corev1.Pod) {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
	}
	tr := makeTracker(t)
	tr.MayEvict(true)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, bound, noRoom))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 2, bound))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 3, kubetest.Ungated, noRoom))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 4, bound, noRoom, func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "TaskRun" })) // it would fail
	if early, _ := tr.Stuck(kubetest.Start.Add(stuckFor-time.Second), 9); len(early) != 0 {
		t.Errorf("%d pods are given up too early", len(early))
	}
	if stuck, _ := tr.Stuck(kubetest.Start.Add(stuckFor), 9); len(stuck) != 1 || stuck[0].Name != "web-v1-1" {
		t.Errorf("stuck %v, want the one that was told where to go and finds no room", stuck)
	}
	if again, _ := tr.Stuck(kubetest.Start.Add(stuckFor+time.Second), 9); len(again) != 0 {
		t.Error("it is given up twice at once")
	}
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, bound, func(p *corev1.Pod) { p.Spec.NodeName = "n1" }))
	if late, _ := tr.Stuck(kubetest.Start.Add(time.Hour), 9); len(late) != 0 {
		t.Errorf("stuck %v after it found room, want none", late)
	}
}
