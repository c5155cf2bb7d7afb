package workload

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// 2^47 ns are 39 hours, so pods of 40 and of 70 hours count as equally old.
func TestThePodsOfADeploymentGoInTheOrderOfItsReplicaSet(t *testing.T) {
	t.Parallel()
	outdated := func(uid types.UID, hours time.Duration, onNode int, cost string) Outdated {
		meta := metav1.ObjectMeta{UID: uid, Annotations: map[string]string{corev1.PodDeletionCost: cost}}
		return Outdated{Pod: &corev1.Pod{ObjectMeta: meta}, Age: hours * time.Hour, OnNode: onNode}
	}
	want := []Outdated{
		outdated("f", 70, 1, "-1"), outdated("e", 70, 2, "0"), outdated("d", 1, 1, "0"),
		outdated("b", 70, 1, "0"), outdated("c", 40, 1, "0"), outdated("a", 1, 3, "1"),
	}
	got := slices.Clone(want)
	slices.Reverse(got)
	slices.SortFunc(got, deployment{}.CompareTurns)
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("pod %s has turn %d, want pod %s", got[i].Pod.UID, i, want[i].Pod.UID)
		}
	}
}
