package manifest

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/input"
)

// Origin says where a text comes from.
type Origin struct {
	// Name is a path, "-" for standard input, or what the text was rendered from.
	Name string
	// Found says that the user has not named the text, so it may be empty or have nothing to do with Kubernetes.
	Found bool
	// Lenient says that a mistake is no error of the command. The object is still not counted.
	Lenient bool
	// Rendered says that no file has the text.
	Rendered bool
	// Namespace is that of the objects which name none, or is empty.
	Namespace string
	// Metadata is added to each object.
	Metadata Metadata
	// Scope tells apart namesakes without a namespace, which are installed separately.
	Scope string
	// Outcomes says what became of the objects that deploy other manifests. The Reader handles those that it lacks.
	Outcomes map[ID]*Outcome
}

// Metadata is what a tool adds to the objects that it deploys.
type Metadata struct {
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

func (m Metadata) addTo(u *unstructured.Unstructured) {
	if len(m.Labels) > 0 {
		u.SetLabels(labels.Merge(u.GetLabels(), m.Labels))
	}
	if len(m.Annotations) > 0 {
		u.SetAnnotations(labels.Merge(u.GetAnnotations(), m.Annotations))
	}
}

// ID identifies an object within a text, as it is written there.
type ID struct{ Group, Kind, Namespace, Name string }

// IDOf returns the ID of an object.
func IDOf(u *unstructured.Unstructured) ID {
	return ID{Group: u.GroupVersionKind().Group, Kind: u.GetKind(), Namespace: u.GetNamespace(), Name: u.GetName()}
}

// Documents returns the mappings in a text, with the items of Lists in place of the Lists. It passes over mistakes and over
// text beyond the limits, which a Reader reports.
func Documents(text []byte) (all []*unstructured.Unstructured) {
	if separators, _ := input.CountSeparators(text, maxSeparators); separators > maxSeparators {
		return nil
	}
	var add func(value any)
	add = func(value any) {
		for _, fields := range mapsIn(value) {
			if items, isList := fields["items"].([]any); isList && fields["spec"] == nil && listSuffix.MatchString(textIn(fields, "kind")) {
				add(items)
			} else {
				all = append(all, &unstructured.Unstructured{Object: fields})
			}
		}
	}
	var guard input.YAMLGuard
	text, _ = withoutHelmText(text)
	for d := range documents(text) {
		if _, err := d.tree(&guard); err == nil {
			value, _ := d.value()
			add(value)
		}
	}
	return all
}

// Images returns the images of the pods that an object describes. hasPods is true even if it leaves them to an operator.
func Images(u *unstructured.Unstructured) (images []string, hasPods bool) {
	if kind := u.GetKind(); kind == "" || kind == "Secret" || kind == "CustomResourceDefinition" || countMappings(u.Object) > maxMappings {
		return nil, false
	}
	if group := u.GroupVersionKind().Group; group == "skaffold" || group == v1alpha1.Group || RoleOf(u).isConfig() {
		return nil, false
	}
	workloads, err := parseWorkloads(u, nil, func(OwnerKey) (int64, []string) { return 0, nil })
	for _, w := range workloads {
		images = append(images, ContainerImages(w.Description.Template.Spec)...)
	}
	return images, len(workloads) > 0 || err != nil
}

// ShapeOf returns a text that differs between objects which need different numbers of pulls. It is empty for an object that neither
// has pods nor scales any.
func ShapeOf(u *unstructured.Unstructured) string {
	images, hasPods := Images(u)
	if !hasPods && !isAutoscaler(u) {
		return ""
	}
	parts := []string{u.GetKind()}
	for _, image := range images {
		parts = append(parts, repositoryOf(image))
	}
	for _, field := range []string{"replicas", "instances", "parallelism", "minReplicas", "maxReplicas", "minReplicaCount", "maxReplicaCount"} {
		parts = append(parts, field+"="+textAt(u, "spec", field))
	}
	slices.Sort(parts) // a sidecar may be an init container
	return strings.Join(parts, " ")
}
