package workload_test

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/shop"
)

// The expected revisions are those of newVersionedStatefulSetPod in Kubernetes, with the status as it is once the pod has gone.
func TestWhichPodsOfAStatefulSetReturnFromItsNewestTemplate(t *testing.T) {
	t.Parallel()
	partition := func(at int32) func(*appsv1.StatefulSet) {
		return func(s *appsv1.StatefulSet) {
			s.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: &at}
		}
	}
	strategy := func(name appsv1.StatefulSetUpdateStrategyType) func(*appsv1.StatefulSet) {
		return func(s *appsv1.StatefulSet) { s.Spec.UpdateStrategy.Type = name }
	}
	for name, tc := range map[string]struct {
		change func(*appsv1.StatefulSet)
		want   []bool // for three pods, from the lowest ordinal up
	}{
		"without rollingUpdate, only the highest": {func(*appsv1.StatefulSet) {}, []bool{false, false, true}},
		"one of the three is missing already":     {func(s *appsv1.StatefulSet) { s.Status.CurrentReplicas = 2 }, []bool{false, true, true}},
		"the ordinals start at 5":                 {func(s *appsv1.StatefulSet) { s.Spec.Ordinals = &appsv1.StatefulSetOrdinals{Start: 5} }, []bool{false, false, true}},
		"the controller has not seen the release": {func(s *appsv1.StatefulSet) { s.Status = statusAtV1(1, "v1") }, []bool{false, false, true}},
		"no rollout is under way":                 {func(s *appsv1.StatefulSet) { s.Status = statusAtV1(2, "v1") }, []bool{true, true, true}},
		"partition 0":                             {partition(0), []bool{true, true, true}},
		"partition 1":                             {partition(1), []bool{false, true, true}},
		"OnDelete":                                {strategy(appsv1.OnDeleteStatefulSetStrategyType), []bool{true, true, true}},
		"Recreate":                                {strategy(appsv1.RecreateStatefulSetStrategyType), []bool{true, true, true}},
	} {
		db := shop.StatefulSet()
		db.Status = statusAtV1(db.Generation, "v2")
		tc.change(db)
		first := 0
		if db.Spec.Ordinals != nil {
			first = int(db.Spec.Ordinals.Start)
		}
		var got []bool
		for i := range 3 {
			got = append(got, workload.ReturnsFromNewestTemplate(db, nil, shop.OutdatedPod(db, first+i, "a")))
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: %v, want %v", name, got, tc.want)
		}
	}
}

// statusAtV1 is the status of a StatefulSet whose three pods have the revision v1.
func statusAtV1(observed int64, newest string) appsv1.StatefulSetStatus {
	return appsv1.StatefulSetStatus{ObservedGeneration: observed, CurrentRevision: "v1", UpdateRevision: newest, CurrentReplicas: 3}
}
