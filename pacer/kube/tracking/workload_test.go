package tracking

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/workload"
)

func TestLanes(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		sets     []*appsv1.ReplicaSet
		complete bool
		shadow   bool
		pods     []*corev1.Pod
		want     engine.Lane // of the last pod
	}{
		"first rollout":        {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 1, 2, 0, 0)}, pods: []*corev1.Pod{kubetest.Pod("v1", 1), kubetest.Pod("v1", 2)}},
		"replaces a lost pod":  {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 1, 2, 2, 0)}, complete: true, pods: []*corev1.Pod{kubetest.Pod("v1", 1, kubetest.Running("n1")), kubetest.Pod("v1", 3)}, want: engine.LaneRepair},
		"scaled up":            {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 1, 3, 2, 0)}, complete: true, pods: []*corev1.Pod{kubetest.Pod("v1", 1, kubetest.Running("n1")), kubetest.Pod("v1", 2, kubetest.Running("n2")), kubetest.Pod("v1", 3)}},
		"replaced while ended": {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 1, 1, 1, 0)}, complete: true, pods: []*corev1.Pod{kubetest.Pod("v1", 1, kubetest.Running("n1"), ending), kubetest.Pod("v1", 2)}, want: engine.LaneRepair},
		"new revision":         {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 1, 2, 2, 0), kubetest.ReplicaSet("v2", 2, 1, 0, time.Hour)}, pods: []*corev1.Pod{kubetest.Pod("v2", 1)}},
		"back to the old":      {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 3, 1, 0, 0), kubetest.ReplicaSet("v2", 2, 2, 0, time.Hour)}, pods: []*corev1.Pod{kubetest.Pod("v1", 1)}, want: engine.LaneRollback},
		"back, the other empty": {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 3, 2, 0, 0), kubetest.ReplicaSet("v2", 2, 0, 0, time.Hour)},
			pods: []*corev1.Pod{kubetest.Pod("v1", 1)}, want: engine.LaneRollback},
		"back to one made in the same second": {sets: []*appsv1.ReplicaSet{returned(kubetest.ReplicaSet("v1", 3, 1, 0, 0)), kubetest.ReplicaSet("v2", 2, 2, 0, 0)},
			pods: []*corev1.Pod{kubetest.Pod("v1", 1)}, want: engine.LaneRollback},
		"scaled up long after going back": {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 3, 2, 0, 0), kubetest.ReplicaSet("v2", 2, 0, 0, time.Hour)},
			complete: true, pods: []*corev1.Pod{kubetest.Pod("v1", 1)}},
		"forward again after going back": {sets: []*appsv1.ReplicaSet{kubetest.ReplicaSet("v1", 3, 2, 2, 0), kubetest.ReplicaSet("v2", 4, 1, 0, time.Hour)}, pods: []*corev1.Pod{kubetest.Pod("v2", 1)}},
		"tried again after going back": {sets: []*appsv1.ReplicaSet{returned(kubetest.ReplicaSet("v1", 3, 2, 2, 0)), wasRevision("2", kubetest.ReplicaSet("v2", 4, 1, 0, time.Hour))},
			pods: []*corev1.Pod{kubetest.Pod("v2", 1)}},
		"tried again, all made in the same second": {sets: []*appsv1.ReplicaSet{wasRevision("1,3", kubetest.ReplicaSet("v1", 5, 2, 2, 0)), wasRevision("2,4", kubetest.ReplicaSet("v2", 6, 1, 0, 0))},
			pods: []*corev1.Pod{kubetest.Pod("v2", 1)}},
		// Shadow holds no pod, so the ReplicaSet may report a pod before we see it.
		"first rollout, in Shadow, served before it was seen": {sets: []*appsv1.ReplicaSet{having(2, kubetest.ReplicaSet("v1", 1, 2, 2, 0))}, shadow: true, pods: []*corev1.Pod{kubetest.Pod("v1", 1, kubetest.Running("n1"), passed)}},
		"first rollout, in Shadow, another served before":     {sets: []*appsv1.ReplicaSet{having(2, kubetest.ReplicaSet("v1", 1, 2, 1, 0))}, shadow: true, pods: []*corev1.Pod{kubetest.Pod("v1", 1, passed)}},
		"replaces a lost pod, in Shadow":                      {sets: []*appsv1.ReplicaSet{having(2, kubetest.ReplicaSet("v1", 1, 2, 2, 0))}, complete: true, shadow: true, pods: []*corev1.Pod{kubetest.Pod("v1", 1, kubetest.Running("n1"), passed), kubetest.Pod("v1", 3, passed)}, want: engine.LaneRepair},
		"unknown ReplicaSet":                                  {pods: []*corev1.Pod{kubetest.Pod("v1", 1)}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			if tc.shadow {
				tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, shadowPolicy()))
			}
			tr.Deployment(kubetest.Deployment(3, tc.complete))
			for _, rs := range tc.sets {
				tr.ReplicaSet(rs)
			}
			for _, p := range tc.pods {
				tr.Pod(kubetest.Start, p)
			}
			g, ok := tr.Group(tr.pods.byID[inspect.PodID(tc.pods[len(tc.pods)-1])].group)
			if !ok || g.Lane != tc.want {
				t.Errorf("lane %q, want %q", g.Lane, tc.want)
			}
		})
	}
}

// TestRollbackIsFoundWhateverIsSeenFirst shows the revision that makes it a rollback after the pod.
func TestRollbackIsFoundWhateverIsSeenFirst(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Deployment(kubetest.Deployment(3, false))
	tr.ReplicaSet(kubetest.ReplicaSet("v1", 1, 0, 0, 0))
	tr.ReplicaSet(kubetest.ReplicaSet("v2", 2, 2, 0, time.Hour))
	p := kubetest.Pod("v1", 1)
	tr.Pod(kubetest.Start, p)
	if g, _ := tr.Group(tr.pods.byID[inspect.PodID(p)].group); g.Lane != engine.LaneNormal {
		t.Fatalf("lane %q before the revision is seen, want normal", g.Lane)
	}
	events := tr.ReplicaSet(kubetest.ReplicaSet("v1", 3, 1, 0, 0))
	if g, _ := tr.Group(tr.pods.byID[inspect.PodID(p)].group); g.Lane != engine.LaneRollback {
		t.Errorf("lane %q after it, want rollback", g.Lane)
	}
	moved := false
	for _, ev := range events {
		moved = moved || ev.Pod != nil && ev.Pod.ID == inspect.PodID(p)
	}
	if !moved {
		t.Errorf("events %+v do not say that the pod is in another group", events)
	}
}

// returned returns a ReplicaSet that was revision 1 before, as its controller writes it.
func returned(rs *appsv1.ReplicaSet) *appsv1.ReplicaSet { return wasRevision("1", rs) }

func wasRevision(history string, rs *appsv1.ReplicaSet) *appsv1.ReplicaSet {
	rs.Annotations[workload.HistoryAnnotation] = history
	return rs
}

// having returns a ReplicaSet that reports so many pods.
func having(pods int32, rs *appsv1.ReplicaSet) *appsv1.ReplicaSet {
	rs.Status.Replicas = pods
	return rs
}

func ending(p *corev1.Pod) { p.DeletionTimestamp = &metav1.Time{Time: kubetest.Start} }

func TestAScaleDownForgetsWhatServed(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Deployment(kubetest.Deployment(3, true))
	tr.ReplicaSet(kubetest.ReplicaSet("v1", 1, 3, 3, 0))
	tr.ReplicaSet(kubetest.ReplicaSet("v1", 1, 1, 1, 0))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1")))
	tr.ReplicaSet(kubetest.ReplicaSet("v1", 1, 3, 1, 0))
	p := kubetest.Pod("v1", 2)
	tr.Pod(kubetest.Start, p)
	if g, _ := tr.Group(tr.pods.byID[inspect.PodID(p)].group); g.Lane != engine.LaneNormal {
		t.Errorf("lane %q of a scale-up, want normal", g.Lane)
	}
}

func TestMoreCountsPodsStillToCome(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Deployment(kubetest.Deployment(10, false))
	tr.ReplicaSet(kubetest.ReplicaSet("v1", 1, 3, 0, 0))
	g := groupsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1)))
	if len(g) == 0 || g[len(g)-1].More != 9 {
		t.Errorf("groups %+v, want 9 more to come", g)
	}
	g = groupsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 2)))
	if len(g) != 1 || g[0].More != 8 {
		t.Errorf("groups %+v, want 8 more to come", g)
	}
}

func TestBackIsWhatARollbackOfALiveRolloutWouldRun(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Deployment(kubetest.Deployment(2, false))
	old := kubetest.ReplicaSet("v1", 1, 2, 2, 0)
	old.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/web:0"}, {Name: "side", Image: "elsewhere.example/side:1"}}
	tr.ReplicaSet(old)
	tr.ReplicaSet(kubetest.ReplicaSet("v2", 2, 1, 0, time.Hour))
	g := groupsOf(tr.Pod(kubetest.Start, kubetest.Pod("v2", 1)))
	if len(g) == 0 || len(g[len(g)-1].Back) != 1 || g[len(g)-1].Back[0].Image != "docker.io/acme/web:0" {
		t.Fatalf("groups %+v, want the paced image of the revision before", g)
	}
	if g = groupsOf(tr.Deployment(kubetest.Deployment(2, true))); len(g) != 1 || len(g[0].Back) != 0 {
		t.Errorf("groups %+v of a complete rollout, want nothing to go back to", g)
	}
}
