// Package proof checks whether Pace's gate works in a cluster. It sends the dry run of a pod to the API server, which
// asks the same webhook that holds pods, and looks whether the pod comes back gated. The controller does so every
// minute, and an installation does so before it reports success.
//
// What it does not do: it repairs nothing, and it decides on no hold.
package proof

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// The reasons of an Answer. The condition GateActive has the same.
const (
	// Proven: the pod came back gated.
	Proven = "Proven"
	// NotGating: the webhook answered, and says why it gates nothing.
	NotGating = "NotGating"
	// NotCalled: the pod came back unchanged. The webhook was not asked, or did not answer in time.
	NotCalled = "NotCalled"
	// WebhookMissing: the cluster has no webhook to ask.
	WebhookMissing = "WebhookMissing"
	// Refused: the API server did not accept the dry run.
	Refused = "Refused"
)

// Answer is the result of a dry run.
type Answer struct {
	Reason string
	// Took is how long the API server took, with the webhook.
	Took time.Duration
	// Detail says why, for a person. Empty: the Reason says it all.
	Detail string
	// Err is the error of the API server, if the Reason is Refused.
	Err error
}

// Gated reports whether the gate works.
func (a Answer) Gated() bool { return a.Reason == Proven }

// String describes the result in one sentence.
func (a Answer) String() string {
	switch a.Reason {
	case Proven:
		return fmt.Sprintf("a dry-run pod was gated in %d ms", a.Took.Milliseconds())
	case NotGating:
		return "the webhook does not gate pods: " + a.Detail
	case NotCalled:
		return fmt.Sprintf("a dry-run pod was not gated after %d ms: the webhook timed out, or the API server cannot reach or does not trust it", a.Took.Milliseconds())
	case WebhookMissing:
		return "there is no webhook: " + a.Detail
	}
	return "the API server rejected a dry-run pod: " + a.Detail
}

// Pod returns the pod for the dry run. It is as restricted as a namespace can demand, so that only the gate is
// tested.
func Pod(namespace, image string) *corev1.Pod {
	size := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1m"), corev1.ResourceMemory: resource.MustParse("1Mi")}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, GenerateName: "pace-proof-",
			Labels:      map[string]string{"app.kubernetes.io/part-of": "pullpace"},
			Annotations: map[string]string{v1alpha1.AnnotationProof: v1alpha1.AskProof},
		},
		Spec: corev1.PodSpec{
			AutomountServiceAccountToken: new(false),
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: "proof", Image: image,
				Resources: corev1.ResourceRequirements{Requests: size, Limits: size},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true),
					Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
			}},
		},
	}
}

// Asked reports whether a pod, in a namespace with these labels, is such a test. The caller checks that it is a dry
// run. The annotation has the first answer if the API server calls the webhook a second time.
func Asked(pod *corev1.Pod, namespace map[string]string) bool {
	return pod.Annotations[v1alpha1.AnnotationProof] != "" && namespace[v1alpha1.LabelPace] == v1alpha1.LabelPaceProof
}

// Asker sends dry runs.
type Asker struct {
	Client client.Client
	// Live reads from the API server and not from a cache, to find out why a pod came back unchanged.
	Live client.Reader
	// Namespace is our own. Webhook is the name of the configuration that must exist.
	Namespace, Webhook string
	// Owner is the field manager of the dry run.
	Owner string
	// Now returns the current time.
	Now func() time.Time
}

// Ask sends the dry run of a pod with this image.
func (a Asker) Ask(ctx context.Context, image string) Answer {
	pod := Pod(a.Namespace, image)
	sent := a.Now()
	err := a.Client.Create(ctx, pod, client.DryRunAll, client.FieldOwner(a.Owner))
	took := a.Now().Sub(sent)
	isGate := func(g corev1.PodSchedulingGate) bool { return g.Name == v1alpha1.Gate }
	switch webhookSays := pod.Annotations[v1alpha1.AnnotationProof]; {
	case err != nil:
		return Answer{Reason: Refused, Took: took, Detail: err.Error(), Err: err}
	case slices.ContainsFunc(pod.Spec.SchedulingGates, isGate):
		return Answer{Reason: Proven, Took: took}
	case webhookSays == v1alpha1.ProofGated:
		return Answer{Reason: NotGating, Took: took, Detail: "another admission webhook removed the scheduling gate that Pace added"}
	case webhookSays != v1alpha1.AskProof && webhookSays != "":
		return Answer{Reason: NotGating, Took: took, Detail: webhookSays}
	}
	return a.why(ctx, took)
}

// why returns the reason for which a pod came back unchanged.
func (a Asker) why(ctx context.Context, took time.Duration) Answer {
	var hook admissionv1.MutatingWebhookConfiguration
	switch err := a.Live.Get(ctx, client.ObjectKey{Name: a.Webhook}, &hook); {
	case apierrors.IsNotFound(err):
		return Answer{Reason: WebhookMissing, Took: took, Detail: "MutatingWebhookConfiguration " + a.Webhook + " does not exist"}
	case err == nil && !slices.ContainsFunc(hook.Webhooks, admitsPods):
		return Answer{Reason: WebhookMissing, Took: took, Detail: "MutatingWebhookConfiguration " + a.Webhook + " has no entry for pods"}
	}
	var ns corev1.Namespace
	if err := a.Live.Get(ctx, client.ObjectKey{Name: a.Namespace}, &ns); err == nil && ns.Labels[v1alpha1.LabelPace] != v1alpha1.LabelPaceProof {
		return Answer{Reason: WebhookMissing, Took: took,
			Detail: fmt.Sprintf("it does not receive dry runs in namespace %s without the label %s=%s", a.Namespace, v1alpha1.LabelPace, v1alpha1.LabelPaceProof)}
	}
	return Answer{Reason: NotCalled, Took: took}
}

func admitsPods(w admissionv1.MutatingWebhook) bool {
	return slices.ContainsFunc(w.Rules, func(r admissionv1.RuleWithOperations) bool {
		return slices.ContainsFunc(r.Resources, func(name string) bool { return strings.HasPrefix(name, "pods") })
	})
}
