package workload

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/pullpod"
)

// LabelsForPullPods returns sets of a pod's labels that a pre-pull pod may have. The first keeps as many values as it can. The second
// keeps only the keys, because a value may call an injector. selector is that of the pod's workload, or nil.
func LabelsForPullPods(ctx context.Context, live client.Reader, pod *corev1.Pod, selector *metav1.LabelSelector) []map[string]string {
	own := maps.Clone(pod.Labels)
	maps.DeleteFunc(own, func(key, _ string) bool {
		return strings.HasPrefix(key, v1alpha1.Group+"/") || slices.Contains(ControllerLabels(), key)
	})
	selectors, err := selectorsAround(ctx, live, pod, selector)
	if err != nil {
		log.FromContext(ctx).Error(err, "selectors not read, so the pre-pull pod gets no label of its workload", "namespace", pod.Namespace)
		return []map[string]string{nil}
	}
	keys := map[string]string{}
	for key := range own {
		keys[key] = pullpod.Placeholder
	}
	if selector == nil {
		return []map[string]string{pullpod.Unselected(keys, selectors)}
	}
	return []map[string]string{pullpod.Unselected(own, selectors), pullpod.Unselected(keys, selectors)}
}

// selectorsAround returns those of the workload, of its anti-affinity, and of the Services and PodDisruptionBudgets in its namespace.
func selectorsAround(ctx context.Context, live client.Reader, pod *corev1.Pod, own *metav1.LabelSelector) ([]labels.Selector, error) {
	var services corev1.ServiceList
	var budgets policyv1.PodDisruptionBudgetList
	namespace := client.InNamespace(pod.Namespace)
	if err := errors.Join(live.List(ctx, &services, namespace), live.List(ctx, &budgets, namespace)); err != nil {
		return nil, err
	}
	written := []*metav1.LabelSelector{own}
	for _, service := range services.Items {
		written = append(written, &metav1.LabelSelector{MatchLabels: service.Spec.Selector})
	}
	for _, budget := range budgets.Items {
		written = append(written, budget.Spec.Selector)
	}
	if affinity := pod.Spec.Affinity; affinity != nil && affinity.PodAntiAffinity != nil {
		for _, term := range affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			written = append(written, term.LabelSelector)
		}
	}
	var selectors []labels.Selector
	for _, s := range written {
		if selector, err := metav1.LabelSelectorAsSelector(s); err == nil { // an invalid one selects nothing
			selectors = append(selectors, selector)
		}
	}
	return selectors, nil
}
