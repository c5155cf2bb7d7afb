package kube

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/intake"
)

// followWishes returns how a pod with these rules goes to nodes that have its image, as its policy wishes. nil: it does not.
func followWishes(rules intake.Spread, wished *engine.Follow, p *corev1.Pod) *engine.Follow {
	kind := KindOf(OwnerOf(p).Kind)
	ofOperator := kind.Hold == NeverHeld && !runsToCompletion(p) && !ofCI(metav1.GetControllerOf(p))
	follow := rules.Follow(wished, kind.Name == deploymentKind, kind.Serves || ofOperator)
	if follow != nil && ofOperator {
		follow.Spare = false
	}
	return follow
}
