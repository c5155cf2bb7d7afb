package tracking

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// TestARestartInAHoldKeepsWhatServes restarts a rollout that is held. Its old ReplicaSet has no
// pods any more, and the new one has none yet. The fields stay until the new one had time to make
// some. Otherwise the Deployment would lose a pod that serves.
func TestARestartInAHoldKeepsWhatServes(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Namespace(kubetest.Namespace("shop"))
	tr.Deployment(kubetest.HeldDeployment())
	rs := kubetest.ReplicaSet("b", 2, 1, 0, 0)
	rs.Spec.Template.Spec.Containers = kubetest.Pod("b", 0).Spec.Containers
	rs.CreationTimestamp = metav1.NewTime(kubetest.Start.Add(time.Hour))
	tr.ReplicaSet(rs)
	for after, want := range map[time.Duration]gate.Over{0: "", intake.RolloutQuietTime - 1: "", intake.RolloutQuietTime: gate.OverAll} {
		if got, _ := tr.Altered()[0].Next(kubetest.Start.Add(time.Hour + after)); got != want {
			t.Errorf("%v after the restart %q is over, want %q", after, got, want)
		}
	}
}

func TestWhatIsKnownOfAnAlteredDeployment(t *testing.T) {
	t.Parallel()
	set := func(hash string, revision, replicas int, edit ...func(*appsv1.ReplicaSet)) *appsv1.ReplicaSet {
		rs := kubetest.ReplicaSet(hash, revision, replicas, 0, 0)
		rs.Spec.Template.Spec.Containers = kubetest.Pod(hash, 0).Spec.Containers
		rs.Spec.Template.Labels = map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: hash}
		for _, e := range edit {
			e(rs)
		}
		return rs
	}
	copied := func(rs *appsv1.ReplicaSet) { rs.Annotations[v1alpha1.AnnotationSaved] = `{"maxUnavailable":1}` }
	type known struct {
		May, Seen, Held, Coming, NoCapacity bool
		Released                            time.Duration
		Sets, Copies                        int
	}
	freed := func(age time.Duration) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			gate.Release(p, gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: kubetest.Start.Add(age)}})
		}
	}
	unschedulable := func(p *corev1.Pod) {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
	}
	cases := map[string]struct {
		deployment *appsv1.Deployment
		sets       []*appsv1.ReplicaSet
		pods       []*corev1.Pod
		namespace  func(*corev1.Namespace)
		want       known
	}{
		"its set is not known yet": {deployment: kubetest.HeldDeployment(), sets: []*appsv1.ReplicaSet{set("a", 1, 4)}, want: known{May: true}},
		"not observed yet":         {deployment: kubetest.HeldDeployment(func(d *appsv1.Deployment) { d.Generation = 7 }), sets: []*appsv1.ReplicaSet{set("a", 1, 4), set("b", 2, 1)}, want: known{May: true}},
		"its set is of a template before": {deployment: kubetest.HeldDeployment(func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers = kubetest.Pod("c", 0).Spec.Containers }),
			sets: []*appsv1.ReplicaSet{set("a", 1, 4), set("b", 2, 1)}, want: known{May: true}},
		"pods are not made yet":     {deployment: kubetest.HeldDeployment(), sets: []*appsv1.ReplicaSet{set("a", 1, 4), set("b", 2, 1)}, want: known{May: true, Seen: true, Coming: true, NoCapacity: true}},
		"a pod is held":             {deployment: kubetest.HeldDeployment(), sets: []*appsv1.ReplicaSet{set("b", 2, 1)}, pods: []*corev1.Pod{kubetest.Pod("b", 1)}, want: known{May: true, Held: true}},
		"let go, more to come":      {deployment: kubetest.HeldDeployment(), sets: []*appsv1.ReplicaSet{set("b", 2, 2)}, pods: []*corev1.Pod{kubetest.Pod("b", 1, freed(7)), kubetest.Pod("b", 2, freed(5))}, want: known{May: true, Seen: true, Coming: true, Released: 7}},
		"let go, fits nowhere":      {deployment: kubetest.HeldDeployment(), sets: []*appsv1.ReplicaSet{set("b", 2, 1)}, pods: []*corev1.Pod{kubetest.Pod("b", 1, freed(7), unschedulable)}, want: known{May: true, Seen: true, Coming: true, NoCapacity: true, Released: 7}},
		"copies belong to it":       {deployment: kubetest.HeldDeployment(), sets: []*appsv1.ReplicaSet{set("a", 1, 0, copied), set("b", 2, 0, copied)}, want: known{May: true, Seen: true, Coming: true, Sets: 2}},
		"copies of nothing":         {deployment: kubetest.Deployment(4, true), sets: []*appsv1.ReplicaSet{set("a", 1, 0, copied), set("b", 2, 0)}, want: known{Copies: 1}},
		"namespace is switched off": {deployment: kubetest.HeldDeployment(), namespace: func(n *corev1.Namespace) { n.Annotations = map[string]string{v1alpha1.AnnotationPace: "off"} }, want: known{}},
		"namespace is opted out":    {deployment: kubetest.HeldDeployment(), namespace: func(n *corev1.Namespace) { n.Labels = nil }, want: known{}},
		"image of no budget":        {deployment: kubetest.HeldDeployment(func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Image = "ghcr.io/a/b" }), want: known{}},
		"recreated by now":          {deployment: kubetest.HeldDeployment(func(d *appsv1.Deployment) { d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType }), want: known{}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			if tc.namespace != nil {
				tr.Namespace(kubetest.Namespace("shop", tc.namespace))
			}
			tr.Deployment(tc.deployment)
			for _, rs := range tc.sets {
				tr.ReplicaSet(rs)
			}
			for _, p := range tc.pods {
				tr.Pod(kubetest.Start, p)
			}
			got := known{Copies: len(tr.Copies())}
			for _, a := range tr.Altered() {
				got.May, got.Seen, got.Held, got.Coming, got.NoCapacity, got.Sets = a.May, a.Seen, a.Held, a.Coming, a.NoCapacity, len(a.Sets)
				if !a.Released.IsZero() {
					got.Released = a.Released.Sub(kubetest.Start)
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			tr.DeploymentGone("shop", "web")
			if left := tr.Altered(); len(left) > 0 {
				t.Errorf("a Deployment that is gone is altered still: %+v", left)
			}
		})
	}
}
