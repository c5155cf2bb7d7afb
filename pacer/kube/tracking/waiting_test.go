package tracking

import (
	"fmt"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// addAltered adds a Deployment that Pace changed, with a ReplicaSet that has a copy of the annotation.
func addAltered(tr *Tracker, name string) {
	tr.Deployment(kubetest.Deployment(1, false, func(d *appsv1.Deployment) {
		d.Name = name
		d.Annotations = map[string]string{v1alpha1.AnnotationSaved: "{}"}
	}))
	set := kubetest.ReplicaSet("a", 1, 1, 0, 0)
	set.Name = name + "-a"
	set.OwnerReferences[0].Name = name
	set.Annotations[v1alpha1.AnnotationSaved] = "{}"
	tr.ReplicaSet(set)
}

func TestAlteredDeploymentsHaveOnlyTheirOwnReplicaSets(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	addAltered(tr, "web")
	addAltered(tr, "api")
	var got []string
	for _, a := range tr.Altered() {
		for _, set := range a.Sets {
			got = append(got, a.Deployment.Name+": "+set.Name)
		}
	}
	if want := []string{"api: api-a", "web: web-a"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// BenchmarkAltered lists the Deployments that Pace changed, which every reconcile does.
func BenchmarkAltered(b *testing.B) {
	for _, count := range []int{200, 2000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			tr := NewTracker()
			for i := range count {
				addAltered(tr, fmt.Sprint("web-", i))
			}
			for b.Loop() {
				if got := len(tr.Altered()); got != count {
					b.Fatalf("%d Deployments, want %d", got, count)
				}
			}
		})
	}
}

func TestGatedPodsAreCountedUntilTheyAreReleasedOrGone(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	for _, i := range []int{0, 1, 2, 2} {
		tr.Pod(kubetest.Start, kubetest.Pod("a", i))
	}
	if got := tr.pods.gatedIn("shop"); got != 3 {
		t.Fatalf("%d gated pods, want 3", got)
	}
	tr.Pod(kubetest.Start, kubetest.Pod("a", 0, kubetest.Ungated))
	tr.PodGone(inspect.PodID(kubetest.Pod("a", 1)))
	if got := tr.pods.gatedIn("shop"); got != 1 {
		t.Errorf("%d gated pods after a release and a deletion, want 1", got)
	}
}
