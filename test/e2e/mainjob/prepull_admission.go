//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// prePullAdmission pre-pulls in a namespace with a LimitRange and a sidecar injector. The pods opt out of the injector,
// request the minimum and keep their user.
func prePullAdmission(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	// Without resources of its own, a container would request the maximum.
	limits := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "limits"}}
	limits.Spec.Limits = []corev1.LimitRangeItem{
		{
			Type:                 corev1.LimitTypeContainer,
			Min:                  corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("20m")},
			Max:                  corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1000"), corev1.ResourceMemory: resource.MustParse("1Ti")},
			MaxLimitRequestRatio: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("2")},
		},
		{Type: corev1.LimitTypePod, Min: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("32Mi")}},
	}
	if err := errors.Join(s.Client.Create(ctx, limits), s.Push(ctx, s.Image("known"))); err != nil {
		return err
	}
	// Kuma adds its sidecar to each pod of a namespace that lacks this label.
	if err := addInjector(ctx, s, "kuma", "object.metadata.?labels[?'kuma.io/sidecar-injection'].orValue('') != 'disabled'"); err != nil {
		return err
	}
	known := &v1alpha1.PrePull{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "known", Annotations: keepPods()}}
	known.Spec.Images = []v1alpha1.PrePullImage{{Image: s.Image("known")}}
	if err := s.Client.Create(ctx, known); err != nil {
		return fmt.Errorf("creating a PrePull: %w", err)
	}
	if err := s.Kubectl(ctx, "wait", "--for=condition=Ready", "prepull/known", "-n", s.Name, "--timeout=1m").Tells(0); err != nil {
		return err
	}
	return checkSmallestPods(ctx, s)
}

// checkSmallestPods returns an error unless each node has a pre-pull pod with a user and the minimums of the LimitRange.
func checkSmallestPods(ctx context.Context, s *stage.Stage) error {
	var pods corev1.PodList
	if err := s.Client.List(ctx, &pods, client.InNamespace(s.Name), client.HasLabels{v1alpha1.LabelPrePull}); err != nil {
		return fmt.Errorf("listing pre-pull pods: %w", err)
	}
	if len(pods.Items) != stage.Nodes {
		return fmt.Errorf("%d pre-pull pods, want %d", len(pods.Items), stage.Nodes)
	}
	for _, pod := range pods.Items {
		requests := pod.Spec.Containers[0].Resources.Requests
		if requests.Cpu().String() != "20m" || requests.Memory().String() != "32Mi" {
			return fmt.Errorf("pod %s requests %s CPU and %s memory, want 20m and 32Mi", pod.Name, requests.Cpu(), requests.Memory())
		}
		if pod.Spec.SecurityContext.RunAsUser == nil {
			return fmt.Errorf("pod %s has no user, so the kubelet would create no container from an image that runs as root", pod.Name)
		}
	}
	return nil
}

const injector = `apiVersion: %[1]s
kind: MutatingAdmissionPolicy
metadata: {name: %[2]s-%[3]s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[2]s}}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  matchConditions: [{name: injected, expression: %[4]q}]
  reinvocationPolicy: Never
  mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: %[5]q}}]
---
apiVersion: %[1]s
kind: MutatingAdmissionPolicyBinding
metadata: {name: %[2]s-%[3]s}
spec: {policyName: %[2]s-%[3]s}
`

// addInjector returns when the API server adds an init container to the new pods of the namespace that meet a condition.
func addInjector(ctx context.Context, s *stage.Stage, name, condition string) error {
	apiVersion, err := s.PolicyAPIVersion("MutatingAdmissionPolicy")
	if err != nil {
		return err
	}
	mutation := fmt.Sprintf("Object{spec: Object.spec{initContainers: [Object.spec.initContainers{name: %q, image: %q}]}}", name, stage.Unmetered)
	if err := s.Apply(ctx, fmt.Sprintf(injector, apiVersion, s.Name, name, condition, mutation)); err != nil {
		return err
	}
	return stage.Poll(ctx, "the injector to take effect", func(ctx context.Context) (bool, string, error) {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "sample"}}
		pod.Spec.Containers = []corev1.Container{{Name: "app", Image: stage.Unmetered}}
		err := s.Client.Create(ctx, pod, client.DryRunAll)
		return len(pod.Spec.InitContainers) == 1 && pod.Spec.InitContainers[0].Name == name, fmt.Sprint(len(pod.Spec.InitContainers), " init containers"), err
	})
}
