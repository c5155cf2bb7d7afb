package ruleset

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// DryRunOfReverted returns a replacement without what its release has added or changed. Unlike [DryRunOfRunning], it has no field
// that only the running pod has. So it lacks all that the API server, webhooks and controllers have added to that pod, and may refuse to
// see in a new one. But it also lacks what the release has removed.
func DryRunOfReverted(running, replacement *corev1.Pod) (*corev1.Pod, error) {
	written, err := templateFields(replacement)
	if err != nil {
		return nil, err
	}
	old, err := templateFields(running)
	if err != nil {
		return nil, err
	}
	var template corev1.PodTemplateSpec
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(revertedFields(written, old), &template); err != nil {
		return nil, fmt.Errorf("reverting the replacement of pod %s: %w", running.Name, err)
	}
	return PodFromTemplate(&template, running), nil
}

// templateFields returns the part of a pod that a template sets.
func templateFields(pod *corev1.Pod) (map[string]any, error) {
	template := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: pod.Labels, Annotations: pod.Annotations}, Spec: pod.Spec}
	return runtime.DefaultUnstructuredConverter.ToUnstructured(&template)
}

// revertedFields returns the fields that both objects have, with their old values.
func revertedFields(written, old map[string]any) map[string]any {
	fields := map[string]any{}
	for key, value := range written {
		before, had := old[key]
		if !had {
			continue
		}
		switch value := value.(type) {
		case map[string]any:
			oldFields, _ := before.(map[string]any)
			fields[key] = revertedFields(value, oldFields)
		case []any:
			oldItems, _ := before.([]any)
			fields[key] = revertedItems(value, oldItems)
		default:
			fields[key] = before
		}
	}
	return fields
}

// revertedItems returns the items that both lists have, with their old values. An item that no name identifies stays as written, such as
// a toleration or a term of an affinity.
func revertedItems(written, old []any) []any {
	var items []any
	for _, item := range written {
		fields, _ := item.(map[string]any)
		name, isNamed := fields["name"].(string)
		switch before := itemsNamed(name, old); {
		case !isNamed, len(before) > 1, len(before) == 1 && len(itemsNamed(name, written)) > 1: // a volume may be mounted twice
			items = append(items, item)
		case len(before) == 1:
			items = append(items, revertedFields(fields, before[0]))
		}
	}
	return items
}

func itemsNamed(name string, items []any) (named []map[string]any) {
	for _, item := range items {
		if fields, _ := item.(map[string]any); fields["name"] == name {
			named = append(named, fields)
		}
	}
	return named
}
