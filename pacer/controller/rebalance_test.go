package controller

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/test/shop"
)

// Pace put four pods on one node near a limit, and another node has their image. Once the limit is far one pod moves, if
// all are ready and the policy says so.
func TestCrowdedPodsMoveOneByOne(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		rebalance bool
		ready     int32
		left      int // how many of the pods stay
		rollsOut  bool
	}{
		"all are ready":            {true, 4, 3, false},
		"one is not ready":         {true, 3, 4, false},
		"the policy does not want": {false, 4, 4, false},
		"a rollout replaces them":  {true, 4, 4, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			policy, set := shop.Policy(), shop.ReplicaSet("v1", 4)
			policy.Spec.Placement = &v1alpha1.Placement{Rebalance: tc.rebalance}
			set.Spec.Replicas, set.Status.ReadyReplicas = new(int32(4)), tc.ready
			objects := []client.Object{shop.Namespace(nil), policy, shop.Budget(100), set}
			if tc.rollsOut {
				objects = append(objects, shop.Deployment(shop.Tag("2")))
			}
			for i := range 4 {
				objects = append(objects, shop.Pod(i, func(p *corev1.Pod) {
					gate.Release(p, gate.Letting{Mark: v1alpha1.ReleaseMark{Time: shop.Start}, Hostnames: []string{"n1"}})
					p.Spec.NodeName, p.Status.Phase = "n1", corev1.PodRunning
					p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
				}))
			}
			for _, name := range []string{"n1", "n2"} {
				n := readyNode(name)
				n.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:1"}}}
				objects = append(objects, n)
			}
			b := makeBench(t, interceptor.Funcs{}, objects...)
			b.mustTake(settled)
			var pods corev1.PodList
			if err := b.client.List(t.Context(), &pods, client.InNamespace("shop")); err != nil {
				t.Fatal(err)
			}
			if len(pods.Items) != tc.left {
				t.Errorf("%d pods are left, want %d", len(pods.Items), tc.left)
			}
			if said := strings.Join(b.newEvents(), "\n"); strings.Contains(said, "stands on few nodes") != (tc.left < 4) {
				t.Errorf("said %q, want why a pod moves if one does", said)
			}
			if shown := shop.Scrape(b.metrics)["pullpace_crowded_workloads{}"]; shown != 1 {
				t.Errorf("the metric is %v, want 1", shown)
			}
			want := &v1alpha1.CrowdedStatus{Workloads: 1, Worst: []v1alpha1.CrowdedWorkload{
				{Workload: "Deployment/shop/web", Pods: 4, Fullest: 4, Nodes: 1, Spread: 2, Stays: !tc.rebalance},
			}}
			if diff := cmp.Diff(want, b.list(&v1alpha1.PullBudget{})[0].(*v1alpha1.PullBudget).Status.Crowded); diff != "" {
				t.Errorf("the status (-want +got):\n%s", diff)
			}
		})
	}
}

// The mark of a moving pod has its time, and no other pod inherits it.
func TestMarksOfMovingPods(t *testing.T) {
	t.Parallel()
	p := shop.Pod(1)
	gate.MarkMoving(p, shop.Start)
	if since := gate.MovingSince(p); !since.Equal(shop.Start.Truncate(time.Second)) {
		t.Errorf("moving since %v, want %v", since, shop.Start)
	}
	if gate.Anew(p); !gate.MovingSince(p).IsZero() {
		t.Error("a pod made from the manifest of another has its mark")
	}
}
