package webhook

import (
	"context"
	"errors"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pullpod"
)

// Reverts reports whether the webhook reverts foreign mutations in the retried release of such an object.
func Reverts(object client.Object) bool {
	switch object.(type) {
	case *corev1.Pod, *corev1.Node, *appsv1.Deployment:
		return true
	}
	return false
}

// holdFields returns the fields of a kind's spec that ending a hold may change. Admission plugins add tolerations to
// every write of a pod, and reject it if they are missing.
func holdFields(kind string) []string {
	switch kind {
	case "Pod":
		return []string{"schedulingGates", "affinity", "tolerations"}
	case "Node":
		return []string{"taints"}
	case "Deployment":
		return []string{"paused", "strategy", "progressDeadlineSeconds"}
	}
	return nil
}

// revert undoes what other admission controllers changed in a release that the controller retries. Their changes count
// as Pace's, so the policy pacer-updates rejects a release to which one of them adds a finalizer or a new image.
//
// This weakens no policy. Without Pace the object would not have been written at all, and every validation, Pace's own
// included, still sees the result. The objects are unstructured, so that fields of a newer Kubernetes are reverted too.
func (w *Webhook) revert(ctx context.Context, req admission.Request) admission.Response {
	if !w.own(req) {
		return admission.Allowed("")
	}
	if req.Operation == admissionv1.Create {
		return w.stripPrePull(ctx, req)
	}
	var old, mutated unstructured.Unstructured
	if err := errors.Join(old.UnmarshalJSON(req.OldObject.Raw), mutated.UnmarshalJSON(req.Object.Raw)); err != nil {
		log.FromContext(ctx).Error(err, "object not decoded, admitted unchanged", "kind", req.Kind.Kind)
		return admission.Allowed("")
	}
	reverted := mutated.DeepCopy()
	reverted.SetFinalizers(old.GetFinalizers())
	reverted.SetOwnerReferences(old.GetOwnerReferences())
	marksPod := old.GetAnnotations()[v1alpha1.AnnotationDeletion] != "" || mutated.GetAnnotations()[v1alpha1.AnnotationDeletion] != ""
	if req.Kind.Kind == "Node" || marksPod { // the policy accepts foreign labels and annotations in other writes
		reverted.SetLabels(withOwnKeys(old.GetLabels(), mutated.GetLabels()))
		reverted.SetAnnotations(withOwnKeys(old.GetAnnotations(), mutated.GetAnnotations()))
	}
	oldSpec, _ := old.Object["spec"].(map[string]any)
	mutatedSpec, _ := mutated.Object["spec"].(map[string]any)
	reverted.Object["spec"] = merge(oldSpec, mutatedSpec, func(field string) bool { return slices.Contains(holdFields(req.Kind.Kind), field) })
	return patched(ctx, "", &mutated, reverted)
}

// stripPrePull undoes what injectors have added to a pre-pull pod, which the policy pacer-prepulls would deny.
func (w *Webhook) stripPrePull(ctx context.Context, req admission.Request) admission.Response {
	_, pod := read[corev1.Pod](ctx, w, req)
	if pod == nil || !inspect.PullsFirst(pod) {
		return admission.Allowed("")
	}
	stripped := pod.DeepCopy()
	pullpod.Strip(&stripped.Spec)
	return patched(ctx, "", pod, stripped)
}

func withOwnKeys(old, next map[string]string) map[string]string {
	return merge(old, next, func(key string) bool { return strings.HasPrefix(key, v1alpha1.Group+"/") })
}

// merge returns the entries of next whose keys may change, and all other entries of old.
func merge[V any](old, next map[string]V, mayChange func(key string) bool) map[string]V {
	merged := map[string]V{}
	for key, value := range old {
		if !mayChange(key) {
			merged[key] = value
		}
	}
	for key, value := range next {
		if mayChange(key) {
			merged[key] = value
		}
	}
	return merged
}
