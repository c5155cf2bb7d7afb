package failsafe

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// ownerOf returns the controller of a pod, or the zero value.
func ownerOf(pod *corev1.Pod) metav1.OwnerReference {
	return ptr.Deref(metav1.GetControllerOfNoCopy(pod), metav1.OwnerReference{})
}

// whyNotReplaceable returns why deleting a held pod would do harm. It is empty if the pod's owner creates another one.
// The admission policy pacer-replacements lists the same owners.
func (f *Failsafe) whyNotReplaceable(ctx context.Context, pod *corev1.Pod) (string, error) {
	switch owner := ownerOf(pod); owner.APIVersion + " " + owner.Kind {
	case "apps/v1 ReplicaSet", "apps/v1 StatefulSet":
		return "", nil
	case "batch/v1 Job":
		var job batchv1.Job
		var pods corev1.PodList
		if err := f.live.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: owner.Name}, &job); err != nil {
			return "", fmt.Errorf("reading the Job: %w", err)
		}
		if err := f.client.List(ctx, &pods, client.InNamespace(pod.Namespace), client.HasLabels{v1alpha1.LabelHeld}, client.UnsafeDisableDeepCopy); err != nil {
			return "", fmt.Errorf("listing the Job's held pods: %w", err)
		}
		if jobSurvives(&job, pod, pods.Items) {
			return "", nil
		}
		return "deleting the pod could make its Job fail", nil
	}
	return "no controller would replace the pod", nil
}

// jobSurvives reports whether a Job goes on if all its held pods are deleted, each of which counts as a failure.
// Example: with backoffLimit 6 and 1 failure so far, it survives the loss of 5 pods, but not of 6.
func jobSurvives(job *batchv1.Job, pod *corev1.Pod, heldPods []corev1.Pod) bool {
	if ptr.Deref(job.Spec.ManagedBy, batchv1.JobControllerName) != batchv1.JobControllerName {
		return false
	}
	// A pod that never ran has no exit code, but its conditions can match a rule.
	rules := ptr.Deref(job.Spec.PodFailurePolicy, batchv1.PodFailurePolicy{}).Rules
	if slices.ContainsFunc(rules, failsOnCondition) {
		return false
	}
	if limit := job.Spec.BackoffLimitPerIndex; limit != nil {
		failures, err := strconv.Atoi(pod.Annotations[batchv1.JobIndexFailureCountAnnotation])
		if err != nil || failures >= int(*limit) {
			return false
		}
	}
	failures := int(job.Status.Failed) + len(ptr.Deref(job.Status.UncountedTerminatedPods, batchv1.UncountedTerminatedPods{}).Failed)
	for i := range heldPods {
		if other := &heldPods[i]; ownerOf(other).UID == job.UID && gate.Gated(other) && other.DeletionTimestamp == nil {
			failures++
		}
	}
	return failures <= int(ptr.Deref(job.Spec.BackoffLimit, 0))
}

func failsOnCondition(rule batchv1.PodFailurePolicyRule) bool {
	fails := rule.Action == batchv1.PodFailurePolicyActionFailJob || rule.Action == batchv1.PodFailurePolicyActionFailIndex
	return fails && len(rule.OnPodConditions) > 0
}
