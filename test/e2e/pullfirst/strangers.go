//go:build linux

package pullfirst

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strconv"

	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/e2e/stage"
)

// changesNoHold fails if a pod is marked or released by a step.
func changesNoHold(do step) step {
	return func(ctx context.Context, r *release) error {
		before, err := r.marks(ctx)
		if err := errors.Join(err, do(ctx, r)); err != nil {
			return err
		}
		after, err := r.marks(ctx)
		if err == nil && !after.Equal(before) {
			err = fmt.Errorf("the holds were %q, and now are %q", sets.List(before), sets.List(after))
		}
		return err
	}
}

func (r *release) marks(ctx context.Context) (sets.Set[string], error) {
	marks := sets.New[string]()
	pods, err := r.Pods(ctx, "")
	for _, p := range pods {
		if mark, marked := gate.DeletionOf(&p); marked {
			marks.Insert(fmt.Sprint(p.Name, " since ", mark.Since, ", kept: ", gate.Kept(&p)))
		}
	}
	return marks, err
}

// sendMadeUpRequests has a pod without credentials post to every route of every pod of Pace.
func sendMadeUpRequests(ctx context.Context, r *release) error {
	bodies, err := r.madeUpRequests(ctx)
	if err != nil {
		return err
	}
	urls, err := r.routes(ctx)
	if err != nil {
		return err
	}
	var args []string
	for _, body := range bodies {
		args = append(args, "-post", body)
	}
	stranger := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: r.Name}, Spec: corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever, AutomountServiceAccountToken: new(false),
		Containers: []corev1.Container{{Name: "stranger", Image: stage.Unmetered, Args: append(args, urls...)}},
	}}
	if err := r.Client.Create(ctx, stranger); err != nil {
		return fmt.Errorf("creating a pod that sends requests: %w", err)
	}
	r.Cleanup(func(ctx context.Context) error { return r.Client.Delete(ctx, stranger) })
	err = stage.Poll(ctx, "all requests to be answered", func(ctx context.Context) (bool, string, error) {
		err := r.Client.Get(ctx, client.ObjectKeyFromObject(stranger), stranger)
		return inspect.Finished(stranger), string(stranger.Status.Phase), err
	})
	if err == nil && stranger.Status.Phase != corev1.PodSucceeded {
		err = fmt.Errorf("not all requests were answered: %s", r.Kubectl(ctx, "logs", stranger.Name, "-n", stranger.Namespace))
	}
	return err
}

// madeUpRequests claim that Pace's namespace is deleted, and that each pod is deleted by its controller, or evicted.
func (r *release) madeUpRequests(ctx context.Context) ([]string, error) {
	const system = "system:serviceaccount:kube-system:"
	requests := []admissionv1.AdmissionRequest{
		{Operation: admissionv1.Delete, Name: v1alpha1.Namespace},
		{Operation: admissionv1.Delete, Namespace: v1alpha1.Namespace, Name: "pacer", UserInfo: authenticationv1.UserInfo{Username: system + "namespace-controller"}},
	}
	pods, err := r.Pods(ctx, "")
	if err != nil {
		return nil, err
	}
	for _, pod := range pods {
		if isPrePull(&pod) {
			continue
		}
		pod.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}
		pod.ManagedFields = nil
		gate.Unkeep(&pod)
		user := authenticationv1.UserInfo{Username: "system:kube-controller-manager"}
		requests = append(requests,
			admissionv1.AdmissionRequest{Operation: admissionv1.Delete, Namespace: pod.Namespace, Name: pod.Name, UserInfo: user, OldObject: runtime.RawExtension{Object: &pod}},
			admissionv1.AdmissionRequest{Operation: admissionv1.Create, Namespace: pod.Namespace, Name: pod.Name, UserInfo: user, Object: runtime.RawExtension{Object: &pod}})
	}
	var bodies []string
	for _, request := range requests {
		request.UID = "made-up"
		body, err := json.Marshal(admissionv1.AdmissionReview{TypeMeta: metav1.TypeMeta{APIVersion: "admission.k8s.io/v1", Kind: "AdmissionReview"}, Request: &request})
		if err != nil {
			return nil, err
		}
		bodies = append(bodies, string(body))
	}
	return bodies, nil
}

// routes returns a URL for each webhook and endpoint, on each port of Pace's pods.
func (r *release) routes(ctx context.Context) (urls []string, err error) {
	var config registrationv1.MutatingWebhookConfiguration
	var pods corev1.PodList
	if err := errors.Join(r.Client.Get(ctx, client.ObjectKey{Name: "pacer"}, &config), r.Client.List(ctx, &pods, client.InNamespace(v1alpha1.Namespace))); err != nil {
		return nil, fmt.Errorf("reading the installation: %w", err)
	}
	paths := sets.New(status.BudgetsPath, workload.GatePath, "/remove-namespace", "/metrics", "/healthz", "/readyz")
	for _, hook := range config.Webhooks {
		paths.Insert(*hook.ClientConfig.Service.Path)
	}
	for _, pod := range pods.Items {
		if pod.DeletionTimestamp != nil || pod.Status.PodIP == "" {
			continue
		}
		for _, port := range pod.Spec.Containers[0].Ports {
			scheme := "http://"
			if port.Name == "webhook" || port.Name == "metrics" && pod.Labels["app.kubernetes.io/name"] == "pacer" {
				scheme = "https://"
			}
			for path := range paths {
				urls = append(urls, scheme+net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(int(port.ContainerPort)))+path)
			}
		}
	}
	return urls, nil
}

const keepsPaceNamespace = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: keeps-pace}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [namespaces], resourceNames: [pullpace-system]}]
  validations: [{expression: "false"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: keeps-pace}
spec: {policyName: keeps-pace, validationActions: [Deny]}
`

// failToDeletePace deletes Pace's namespace while an admission policy forbids that.
func failToDeletePace(ctx context.Context, r *release) error {
	r.Cleanup(func(ctx context.Context) error {
		return r.Kubectl(ctx, "delete", "validatingadmissionpolicies,validatingadmissionpolicybindings", "keeps-pace", "--ignore-not-found").Tells(0)
	})
	if err := r.Apply(ctx, keepsPaceNamespace); err != nil {
		return err
	}
	err := stage.Poll(ctx, "the policy to apply", func(ctx context.Context) (bool, string, error) {
		said := r.Kubectl(ctx, "delete", "namespace", v1alpha1.Namespace, "--dry-run=server")
		return said.Tells(1, "keeps-pace") == nil, said.String(), nil
	})
	if err != nil {
		return err
	}
	return r.Kubectl(ctx, "delete", "namespace", v1alpha1.Namespace).Tells(1, "keeps-pace")
}
