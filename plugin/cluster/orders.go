package cluster

import (
	"context"
	"fmt"
	"maps"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/marks"
	"github.com/pullpace/pace/pacer/kube/refusal"
)

// SetOrder writes a person's order on an object.
func SetOrder(obj client.Object, key string, o v1alpha1.Order) {
	obj.SetAnnotations(labels.Merge(obj.GetAnnotations(), labels.Set{key: o.String()}))
}

// ClearOrder removes an order. It returns false if there is none.
func ClearOrder(obj client.Object, key string) bool {
	notes := obj.GetAnnotations()
	_, there := notes[key]
	delete(notes, key)
	obj.SetAnnotations(notes)
	return there
}

// PausedBy says why an object is paused and who paused it. It is empty if nobody did.
func PausedBy(obj metav1.Object) string {
	text, ok := obj.GetAnnotations()[v1alpha1.AnnotationPaused]
	if !ok {
		return ""
	}
	o, err := v1alpha1.ParseOrder(text)
	if err != nil || o.Reason == "" {
		return "somebody, for an unknown reason"
	}
	return fmt.Sprintf("%s (%s)", o.Reason, o.By)
}

// WhoAmI returns the name of the user, or "unknown" if the API server does not tell.
func WhoAmI(ctx context.Context, c client.Client) string {
	review := &authenticationv1.SelfSubjectReview{}
	if err := c.Create(ctx, review); err != nil || review.Status.UserInfo.Username == "" {
		return "unknown"
	}
	return review.Status.UserInfo.Username
}

// Patch applies a patch to an object. If the API server rejects the patch of a scheduled pod, Patch repeats it through the status
// subresource, as the controller does. So a policy that rejects updates of running pods does not keep users from ending a hold or
// removing Pace. For a scheduled pod, the patch must not change the spec.
func Patch(ctx context.Context, c client.Client, obj client.Object, patch client.Patch) error {
	failure := c.Patch(ctx, obj, patch, client.FieldOwner(FieldManager))
	pod, isPod := obj.(*corev1.Pod)
	// A pod without a node may have a scheduling gate, which only an update removes.
	if !isPod || pod.Spec.NodeName == "" || !refusal.Is(failure) {
		return failure
	}
	if err := marks.PatchViaStatus(ctx, c.Status(), pod, patch, FieldManager); err == nil || marks.IsOutdated(err) {
		return err
	}
	return failure // it names the policy, while most users merely lack the permission for the subresource
}

// PatchLocked writes a change unless somebody else has changed the object since it was read. A new status does not count:
// during a rollout it changes all the time.
func PatchLocked(ctx context.Context, c client.Client, before, after client.Object) error {
	before = before.DeepCopyObject().(client.Object)
	for try := 1; ; try++ {
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		err := Patch(ctx, c, after, patch)
		if !apierrors.IsConflict(err) || try == 10 {
			return err
		}
		current := before.DeepCopyObject().(client.Object)
		if again := c.Get(ctx, client.ObjectKeyFromObject(before), current); again != nil {
			return fmt.Errorf("reading it again after %w: %w", err, again)
		}
		if !onlyStatusChanged(before, current) {
			return err
		}
		before.SetResourceVersion(current.GetResourceVersion())
		after.SetResourceVersion(current.GetResourceVersion())
	}
}

// onlyStatusChanged reports whether spec, labels and annotations of an object are the same. The generation tells that for
// the spec; an object without one may have changed.
func onlyStatusChanged(before, after client.Object) bool {
	sameSpec := after.GetGeneration() > 0 && before.GetGeneration() == after.GetGeneration()
	sameMarks := maps.Equal(before.GetLabels(), after.GetLabels()) &&
		maps.Equal(writtenByPeople(before.GetAnnotations()), writtenByPeople(after.GetAnnotations()))
	return before.GetUID() == after.GetUID() && sameSpec && sameMarks
}

// writtenByPeople returns the annotations without those of the workload's own controller.
func writtenByPeople(all map[string]string) map[string]string {
	rest := maps.Clone(all)
	maps.DeleteFunc(rest, func(key, _ string) bool {
		return strings.HasPrefix(key, "deployment.kubernetes.io/") || strings.HasPrefix(key, "rollout.argoproj.io/")
	})
	return rest
}
