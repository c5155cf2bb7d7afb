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
