package controller

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// Pace has put four pods on one node, and another node has their image. The policy is one that asked for restarts and spare copies.
func TestCrowdedPodsAreReportedAndKeepRunning(t *testing.T) {
	t.Parallel()
	policy := shop.Policy()
	policy.Spec.Placement = &v1alpha1.Placement{Rebalance: true, SpareCopies: true}
	set := shop.ReplicaSet("v1", 4)
	set.Spec.Replicas = new(int32(4))
	set.Status.ReadyReplicas = 4
	objects := []client.Object{shop.Namespace(nil), policy, shop.Budget(100), set}
	sentToN1 := func(p *corev1.Pod) {
		gate.Release(p, gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: shop.Start}, Hostnames: []string{"n1"}})
	}
	for i := range 4 {
		objects = append(objects, shop.Pod(i, sentToN1, runningOn("n1")))
	}
	for _, name := range []string{"n1", "n2"} {
		n := readyNode(name)
		n.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:1"}}}
		objects = append(objects, n)
	}
	b := makeBench(t, interceptor.Funcs{}, objects...)
	for range 30 {
		b.mustTake(time.Minute)
	}
	var prePulls v1alpha1.PrePullList
	if err := b.client.List(t.Context(), &prePulls); err != nil {
		t.Fatal(err)
	}
	if pods := b.list(&corev1.Pod{}); len(pods) != 4 || len(prePulls.Items) > 0 {
		t.Errorf("there are %d pods and %d PrePulls, want 4 and none", len(pods), len(prePulls.Items))
	}
	if shown := shop.Scrape(b.metrics)["pullpace_crowded_workloads{}"]; shown != 1 {
		t.Errorf("the metric is %v, want 1", shown)
	}
	want := &v1alpha1.CrowdedStatus{Workloads: 1, Worst: []v1alpha1.CrowdedWorkload{
		{Workload: "Deployment/shop/web", Pods: 4, Fullest: 4, Nodes: 1, Spread: 2, Stays: true},
	}}
	if diff := cmp.Diff(want, b.hubStatus().Crowded); diff != "" {
		t.Errorf("the status (-want +got):\n%s", diff)
	}
}
