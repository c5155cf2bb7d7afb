package workload

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// FollowOf returns how a pod with these rules goes to nodes that have its image, as its policy wishes. nil: it does not.
func FollowOf(rules intake.Spread, wished *engine.Follow, p *corev1.Pod) *engine.Follow {
	kind := KindOf(OwnerOf(p).Kind)
	return rules.Follow(wished, kind.Name == DeploymentKind, kind.Serves || isOfOperator(kind, p))
}

// IsStateful reports whether a pod of a workload may hold data or a quorum. Pace cannot know what an operator runs, so its pods count too.
func IsStateful(owner Owner, p *corev1.Pod) bool {
	kind := KindOf(owner.Kind)
	return Is[Ordered](owner.Kind) || isOfOperator(kind, p) || (kind.Serves && inspect.HasPersistentStorage(p))
}

// isOfOperator reports whether a pod runs for good, and belongs to a kind that Pace does not know.
func isOfOperator(kind Kind, p *corev1.Pod) bool {
	return kind.Hold == NeverHeld && !inspect.RunsToCompletion(p) && !IsOfCI(metav1.GetControllerOf(p))
}
