package kube

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/internal/kube/kubetest"
	"github.com/pullpace/pace/pacer/gate"
)

func TestARolloutWithoutAGuard(t *testing.T) {
	t.Parallel()
	set := func(hash string, replicas int, edit ...func(*appsv1.ReplicaSet)) appsv1.ReplicaSet {
		rs := kubetest.ReplicaSet(hash, 1, replicas, 0, 0)
		rs.OwnerReferences[0].UID = "web"
		rs.Spec.Template.Spec.Containers = kubetest.Pod(hash, 0).Spec.Containers
		for _, e := range edit {
			e(rs)
		}
		return *rs
	}
	bare := kubetest.HeldDeployment(func(d *appsv1.Deployment) { gate.Clean(d) })
	keeps := kubetest.HeldDeployment(func(d *appsv1.Deployment) {
		gate.Clean(d)
		d.Spec.Strategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt32(0))
	})
	cases := map[string]struct {
		deployment *appsv1.Deployment
		sets       []appsv1.ReplicaSet
		want       bool
	}{
		"old pods serve":                   {bare, []appsv1.ReplicaSet{set("a", 4), set("b", 1)}, true},
		"no old pods":                      {bare, []appsv1.ReplicaSet{set("a", 0), set("b", 1)}, false},
		"scaled at rest":                   {bare, []appsv1.ReplicaSet{set("b", 4)}, false},
		"guarded":                          {kubetest.HeldDeployment(), []appsv1.ReplicaSet{set("a", 4), set("b", 1)}, false},
		"keeps its pods anyway":            {keeps, []appsv1.ReplicaSet{set("a", 4), set("b", 1)}, false},
		"its write is not seen yet":        {bare, []appsv1.ReplicaSet{set("a", 4), set("c", 1, func(rs *appsv1.ReplicaSet) { rs.Name = "web-b" })}, false},
		"its set is not seen yet":          {bare, []appsv1.ReplicaSet{set("a", 4)}, false},
		"a set of somebody of that name":   {bare, []appsv1.ReplicaSet{set("a", 4, func(rs *appsv1.ReplicaSet) { rs.OwnerReferences[0].UID = "other" }), set("b", 1)}, false},
		"a set that belongs to nobody":     {bare, []appsv1.ReplicaSet{set("a", 4, func(rs *appsv1.ReplicaSet) { rs.OwnerReferences = nil }), set("b", 1)}, false},
		"an old set with default replicas": {bare, []appsv1.ReplicaSet{set("a", 4, func(rs *appsv1.ReplicaSet) { rs.Spec.Replicas = nil }), set("b", 1)}, true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := tc.deployment.DeepCopy()
			d.UID = "web"
			if got := Unguarded(d, "web-b", tc.sets); got != tc.want {
				t.Errorf("got %v, want %v", got, tc.want)
			}
		})
	}
}
