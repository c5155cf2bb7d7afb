package plugin

import (
	"fmt"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/view"
)

// pullingAhead returns the StatefulSet db with four pods on four nodes. One is new, one node has pulled ahead, and one is pulling.
func pullingAhead() []client.Object {
	set := database()
	set.Spec.Replicas = new(int32(4))
	objects := []client.Object{set}
	var pods []*corev1.Pod
	for i := range 4 {
		pod := runningPod(fmt.Sprint("db-", i), "StatefulSet", "db")
		pod.Spec.NodeName = fmt.Sprint("node-", i)
		delete(pod.Labels, appsv1.DefaultDeploymentUniqueLabelKey)
		pods = append(pods, pod)
		objects = append(objects, pod)
	}
	pods[3].Labels[appsv1.StatefulSetRevisionLabel] = "new"
	mark := v1alpha1.DeletionMark{Revision: "new", Since: now}
	gate.MarkPulled(pods[2], mark)
	return pullingFirst(pacedCluster(append(objects, inspect.AheadStandIn(pods[1], &set.Spec.Template.Spec, mark, now))...))
}

func TestStatusShowsHowManyNodesHavePulled(t *testing.T) {
	t.Parallel()
	for _, hooks := range []interceptor.Funcs{{}, onlyInShop()} {
		h := newHarness(t, hooks, pullingAhead()...)
		for _, args := range [][]string{{"status"}, {"status", "sts/db"}} {
			h.expect(h.run(args...), ExitOK, "1 of 3 nodes with old pods has pulled the new images.")
		}
		s := printedAs[view.Status](h, "status")
		if want := []view.PulledNodes{{Namespace: "shop", Workload: "sts/db", Nodes: 3, Pulled: 1}}; !slices.Equal(s.PulledNodes, want) || len(s.HeldDeletions) > 0 {
			t.Errorf("pulled %+v and held %+v, want %+v and no held deletion", s.PulledNodes, s.HeldDeletions, want)
		}
	}
}
