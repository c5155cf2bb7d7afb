package webhook

import (
	"context"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
)

// holdForOperator answers the deletion or eviction of a pod by an operator that some policy names. An operator may retry only after
// minutes, so it is not denied if the hold ends in a moment, as it does when the node has the images.
func (w *Webhook) holdForOperator(ctx context.Context, user authenticationv1.UserInfo, pod *corev1.Pod) admission.Response {
	if !workload.Is[workload.Ordered](workload.OwnerOf(pod).Kind) || ruleset.ByItself(user, pod) {
		return admission.Allowed("")
	}
	moment, cancel := context.WithTimeout(ctx, chosenWithin)
	defer cancel()
	response := w.holdDeletion(ctx, user.Username, pod)
	// If the pod was already marked as released, that was for an earlier template, and isReleasedSoon could still find that mark.
	if before, _ := gate.DeletionOf(pod); !response.Allowed && before.State != v1alpha1.DeletionReleased && w.isReleasedSoon(moment, pod) {
		return admission.Allowed("")
	}
	return response
}

// evictionByOperator is holdForOperator for a request that does not carry the pod.
func (w *Webhook) evictionByOperator(ctx context.Context, req admission.Request) admission.Response {
	if !w.rules.Load().NamesOperator(req.UserInfo.Username) {
		return admission.Allowed("")
	}
	pod, _ := w.readPod(ctx, client.ObjectKey{Namespace: req.Namespace, Name: req.Name})
	if pod == nil {
		return admission.Allowed("")
	}
	return w.holdForOperator(ctx, req.UserInfo, pod)
}
