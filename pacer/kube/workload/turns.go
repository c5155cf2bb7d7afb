package workload

import (
	"cmp"
	"math/bits"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Outdated is a running pod that a rollout will replace.
type Outdated struct {
	Pod *corev1.Pod
	Age time.Duration
	// OnNode is how many pods of the workload run on its node.
	OnNode int
}

// CompareTurns ranks pods as a ReplicaSet does. That compares the time since they became Ready, for which their age stands here, and
// takes ages within the same power of two as equal. Source: ActivePodsWithRanks in Kubernetes.
func (d deployment) CompareTurns(a, b Outdated) int {
	return cmp.Or(
		cmp.Compare(a.deletionCost(), b.deletionCost()),
		cmp.Compare(b.OnNode, a.OnNode),
		cmp.Compare(a.ageRank(), b.ageRank()),
		cmp.Compare(a.Pod.UID, b.Pod.UID),
	)
}

func (o Outdated) deletionCost() int {
	text, hasCost := o.Pod.Annotations[corev1.PodDeletionCost]
	if !hasCost {
		return 0
	}
	cost, _ := strconv.Atoi(text) // 0 with an error
	return cost
}

func (o Outdated) ageRank() int { return bits.Len64(uint64(max(o.Age, 0))) }
