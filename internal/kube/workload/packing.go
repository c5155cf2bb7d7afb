package workload

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/intake"
)

// FollowOf returns how a pod with these rules goes to nodes that have its image, as its policy wishes. nil: it does not.
func FollowOf(rules intake.Spread, wished *engine.Follow, p *corev1.Pod) *engine.Follow {
	kind := KindOf(OwnerOf(p).Kind)
	ofOperator := kind.Hold == NeverHeld && !inspect.RunsToCompletion(p) && !IsOfCI(metav1.GetControllerOf(p))
	follow := rules.Follow(wished, kind.Name == DeploymentKind, kind.Serves || ofOperator)
	if follow != nil && ofOperator {
		follow.Spare = false
	}
	return follow
}
