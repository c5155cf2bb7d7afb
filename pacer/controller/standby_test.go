package controller

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/test/shop"
)

// A replica takes over when no pod of a ReplicaSet is ready, and a new one waits. It replaces a lost one if pods served
// before, and were still wanted.
func TestTheNextLeaderKnowsWhichPodsAreRepairs(t *testing.T) {
	t.Parallel()
	set := func(wanted, ready int32) *appsv1.ReplicaSet {
		rs := shop.ReplicaSet("v1", 1)
		rs.UID, rs.Spec.Replicas, rs.Status.ReadyReplicas = "set", &wanted, ready
		return rs
	}
	for name, tc := range map[string]struct {
		seen []*appsv1.ReplicaSet
		want engine.Lane
	}{
		"a drain took its pods":   {[]*appsv1.ReplicaSet{set(4, 4), set(4, 1), set(4, 0)}, engine.LaneRepair},
		"they never served":       {[]*appsv1.ReplicaSet{set(4, 0)}, engine.LaneNormal},
		"it was scaled to 0 once": {[]*appsv1.ReplicaSet{set(4, 4), set(0, 0), set(4, 0)}, engine.LaneNormal},
	} {
		waiting, feed, objects := &standby{served: map[types.UID]*appsv1.ReplicaSet{}}, newFeed(), newObjects()
		for _, rs := range tc.seen {
			waiting.see(nil, rs)
		}
		for _, object := range []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(5), set(4, 0), shop.Pod(1)} {
			feed.put(object, false)
		}
		cluster, got := feed.take(), engine.Lane("no group")
		waiting.handOver(objects.tracker, cluster)
		for _, event := range objects.observe(shop.Start, cluster) {
			if event.Group != nil {
				got = event.Group.Lane
			}
		}
		if got != tc.want {
			t.Errorf("%s: the lane is %q, want %q", name, got, tc.want)
		}
	}
}

// The last pod of a rollout gets ready, and a drain takes half of the pods, all between two cycles.
func TestADrainRightAfterARolloutLeavesRepairs(t *testing.T) {
	t.Parallel()
	feed, objects := newFeed(), newObjects()
	putSet := func(ready int32) {
		rs := shop.ReplicaSet("v1", 1)
		rs.Spec.Replicas = new(int32(8))
		rs.Status = appsv1.ReplicaSetStatus{Replicas: 8, ReadyReplicas: ready}
		feed.put(rs, false)
	}
	for _, object := range []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(5)} {
		feed.put(object, false)
	}
	putSet(7)
	objects.observe(shop.Start, feed.take())

	putSet(8)
	putSet(4)
	feed.put(shop.Pod(1), false)
	got := engine.Lane("no group")
	for _, event := range objects.observe(shop.Start, feed.take()) {
		if event.Group != nil {
			got = event.Group.Lane
		}
	}
	if got != engine.LaneRepair {
		t.Errorf("the lane is %q, want %q", got, engine.LaneRepair)
	}
}
