package failsafe

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// stopAwaiting frees the ReplicaSets that await a kept pod which has finished. Its own ReplicaSet does not delete such a pod, so the
// garbage collector would never end their wait.
func (f *Failsafe) stopAwaiting(ctx context.Context, pod *corev1.Pod) error {
	isFinished := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	if !isFinished || pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] == "" {
		return nil
	}
	var sets appsv1.ReplicaSetList
	if err := f.live.List(ctx, &sets, client.InNamespace(pod.Namespace)); err != nil {
		return fmt.Errorf("listing ReplicaSets: %w", err)
	}
	var errs []error
	for _, set := range sets.Items {
		// If the pod is the last owner, the Deployment has been deleted. Without any owner, the ReplicaSet would never be collected.
		if gate.AwaitedPods(&set).Has(pod.UID) && len(set.OwnerReferences) > 1 {
			next := set.DeepCopy()
			gate.StopAwaiting(next, pod.UID)
			err := f.client.Patch(ctx, next, client.StrategicMergeFrom(&set), client.FieldOwner(v1alpha1.FieldManager))
			errs = append(errs, client.IgnoreNotFound(err))
		}
	}
	return errors.Join(errs...)
}
