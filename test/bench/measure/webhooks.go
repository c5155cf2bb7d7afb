//go:build linux

package measure

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strconv"

	admissionv1 "k8s.io/api/admission/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// Leader returns the name of the replica that runs the scheduling cycles. Its webhook is the slower one.
func Leader(ctx context.Context, l *stage.Lab) (string, error) {
	lease, err := l.Cluster.Client().CoordinationV1().Leases(v1alpha1.Namespace).Get(ctx, v1alpha1.Heartbeat, metav1.GetOptions{})
	if err != nil {
		return "", fmt.Errorf("reading the heartbeat: %w", err)
	}
	return ptr.Deref(lease.Spec.HolderIdentity, ""), nil
}

// Webhook returns calls that go straight to one replica.
func Webhook(ctx context.Context, l *stage.Lab, name, replica string, request Request) (*Calls, error) {
	pod, err := l.Cluster.Client().CoreV1().Pods(v1alpha1.Namespace).Get(ctx, replica, metav1.GetOptions{})
	if err != nil {
		return nil, fmt.Errorf("reading the address of a replica: %w", err)
	}
	config, err := l.Cluster.Client().AdmissionregistrationV1().MutatingWebhookConfigurations().Get(ctx, "pacer", metav1.GetOptions{})
	if err != nil {
		return nil, fmt.Errorf("reading the webhook's CA bundle: %w", err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(config.Webhooks[0].ClientConfig.CABundle)
	server := "https://" + net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(v1alpha1.WebhookPort))
	return newCalls(name, server, &tls.Config{RootCAs: roots, ServerName: "pacer." + v1alpha1.Namespace + ".svc"}, request), nil
}

// ReplicaSetController is the user that creates and deletes the pods of Deployments.
const ReplicaSetController = "system:serviceaccount:kube-system:replicaset-controller"

// Creation returns the request for another pod like this one. The answer must have inPatch in its patch.
func Creation(sibling *corev1.Pod, inPatch string) Request {
	pod := sibling.DeepCopy()
	gate.StripMarks(pod)
	delete(pod.Annotations, v1alpha1.AnnotationSeen)
	pod.ObjectMeta = metav1.ObjectMeta{
		Namespace: pod.Namespace, GenerateName: pod.GenerateName, Labels: pod.Labels, Annotations: pod.Annotations,
		OwnerReferences: pod.OwnerReferences, ManagedFields: pod.ManagedFields,
	}
	pod.Spec.NodeName = ""
	pod.Status = corev1.PodStatus{}
	review := reviewOf(admissionv1.Create, ReplicaSetController, pod)
	review.Object = runtime.RawExtension{Object: pod}
	return Request{Path: "/mutate-pods", Review: review, InPatch: inPatch}
}

// Deletion returns the request of a controller to delete a pod like this one, which is Ready on a node.
func Deletion(user string, sibling *corev1.Pod, node string) Request {
	pod := sibling.DeepCopy()
	gate.StripMarks(pod)
	pod.Spec.NodeName = node
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}}
	review := reviewOf(admissionv1.Delete, user, pod)
	review.OldObject = runtime.RawExtension{Object: pod}
	return Request{Path: "/validate-deletions", Review: review}
}

// reviewOf also sets the kind of the pod, which clients leave out.
func reviewOf(operation admissionv1.Operation, user string, pod *corev1.Pod) *admissionv1.AdmissionRequest {
	pod.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}
	return &admissionv1.AdmissionRequest{
		UID: uuid.NewUUID(), Operation: operation, UserInfo: authenticationv1.UserInfo{Username: user},
		Kind: metav1.GroupVersionKind{Version: "v1", Kind: "Pod"}, Resource: metav1.GroupVersionResource{Version: "v1", Resource: "pods"},
		Namespace: pod.Namespace, Name: pod.Name,
	}
}
