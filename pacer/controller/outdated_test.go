package controller

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/test/shop"
)

// rollingSet returns a StatefulSet whose controller has seen the release of v2, and whose three pods run v1.
func rollingSet() *appsv1.StatefulSet {
	db := shop.StatefulSet()
	db.Status = appsv1.StatefulSetStatus{ObservedGeneration: db.Generation, CurrentRevision: "v1", UpdateRevision: "v2", Replicas: 3, CurrentReplicas: 3}
	return db
}

// Without rollingUpdate, db-1 would return with v1 while db-2 runs that too. A hold does not depend on that, but only on the partition.
func TestAHoldLastsWhileTheRolloutIsToReplaceItsPod(t *testing.T) {
	t.Parallel()
	db := rollingSet()
	pods := []*corev1.Pod{keptPod(db, db, 1, "b")}
	b := pullFirstBench(t, 10, nil, db, pods[0])
	b.takeTurns(3)
	b.wantStates("without rollingUpdate", pods, pulling)
	rewrite(b, db, func(s *appsv1.StatefulSet) {
		s.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(2))}
	})
	b.wantStates("below the partition", pods, "")
}

// The controller of such a StatefulSet asks for db-0 first, and for no other pod while that is denied.
func TestARecreateStatefulSetKeepsAllPodsUntilAllNodesHavePulled(t *testing.T) {
	t.Parallel()
	db := rollingSet()
	db.Spec.UpdateStrategy.Type = appsv1.RecreateStatefulSetStrategyType
	pods := []*corev1.Pod{keptPod(db, db, 0, "a"), shop.OutdatedPod(db, 1, "b"), shop.OutdatedPod(db, 2, "c")}
	scaledAway := shop.OutdatedPod(db, 3, "c")
	b := pullFirstBench(t, 10, nil, db, pods[0], pods[1], pods[2], scaledAway)
	b.takeTurns(5)
	b.wantPullers("after the first denial", "a", "b", "c")
	b.wantStates("a pod without a replacement", []*corev1.Pod{scaledAway}, "")
	b.kubelet("a", "")
	b.kubelet("b", "")
	b.wantStates("while one node pulls", pods, pulling, pulling, pulling)
	b.kubelet("c", noSuchTag)
	b.wantStates("while one node fails", pods, failing, failing, failing)
	b.wantKeptByPolicy("while one node fails", pods, true, true, true)
	b.kubelet("c", "")
	b.wantStates("after the last pull", pods, released, released, released)
}

func TestARecreateStatefulSetWaitsForNodesThatPullAfterTheFirstHasTheImages(t *testing.T) {
	t.Parallel()
	db := rollingSet()
	db.Spec.UpdateStrategy.Type = appsv1.RecreateStatefulSetStrategyType
	warm := readyNode("d")
	warm.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:v2"}}}
	pods := []*corev1.Pod{keptPod(db, db, 0, "d"), shop.OutdatedPod(db, 1, "b")}
	b := pullFirstBench(t, 10, nil, db, warm, pods[0], pods[1])
	b.takeTurns(5)
	b.wantStates("while the other node pulls", pods, pulling, pulling)
}
