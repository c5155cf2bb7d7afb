// Package marks stores the marks of held deletions on running pods, for the webhook, the controller, the failsafe and the
// plugin. It decides no hold.
package marks

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
)

// Writer writes marks. It is safe for concurrent use.
type Writer struct {
	Pods client.Writer
	// Status writes the status subresource. It may be nil.
	Status client.SubResourceWriter
	// UpdateWithin is how long an update of the pod may take before the status subresource is tried.
	UpdateWithin time.Duration
	// AwaitsWebhooks says that it is tried only after a rejection, and not while a webhook is down.
	AwaitsWebhooks bool
}

// Write stores the difference between two states of a pod, which must be in Pace's labels and annotations.
//
// Policy engines judge every update of a pod as if it were new. They may be down or slow, or reject a pod that is older than their
// rules. So a failed update is repeated through the status subresource, which takes metadata too but cannot change the spec.
func (w Writer) Write(ctx context.Context, before, next *corev1.Pod, options ...client.MergeFromOption) error {
	patch := client.MergeFromWithOptions(before, options...)
	owner := client.FieldOwner(v1alpha1.FieldManager)
	updating, cancel := context.WithTimeout(ctx, w.UpdateWithin)
	defer cancel()
	failure := w.Pods.Patch(updating, withPath(next, false), patch, owner)
	if failure == nil || IsOutdated(failure) || w.Status == nil || w.AwaitsWebhooks && !refusal.IsFinal(failure) {
		return failure
	}
	log.FromContext(ctx).Info("pod not updated, marking it through its status", "pod", client.ObjectKeyFromObject(next).String(), "cause", failure.Error())
	if err := PatchViaStatus(ctx, w.Status, next, patch, owner); !errors.Is(err, errIgnored) {
		return err
	}
	return failure
}

var errIgnored = errors.New("the API server has ignored the metadata in a patch of the pod's status")

// PatchViaStatus stores a change of Pace's labels and annotations through the status subresource. It does not modify next.
func PatchViaStatus(ctx context.Context, status client.SubResourceWriter, next *corev1.Pod, patch client.Patch, owner client.FieldOwner) error {
	stored := withPath(next, true)
	wanted := stored.Annotations[v1alpha1.AnnotationDeletion]
	if err := status.Patch(ctx, stored, patch, owner); err != nil {
		return err
	}
	if stored.Annotations[v1alpha1.AnnotationDeletion] != wanted {
		return errIgnored
	}
	return nil
}

// withPath returns a copy of a pod whose mark, if it has one, says how it is written.
func withPath(pod *corev1.Pod, viaStatus bool) *corev1.Pod {
	pod = pod.DeepCopy()
	if mark, marked := gate.DeletionOf(pod); marked {
		mark.ViaStatus = viaStatus
		pod.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	}
	return pod
}

// IsOutdated reports whether a write failed because the pod has changed or gone.
func IsOutdated(err error) bool {
	return !refusal.Is(err) && (apierrors.IsConflict(err) || apierrors.IsNotFound(err))
}
