package manifest

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/plugin/cluster"
)

// This file decides which mistakes are likely to change the number of pulls. By default only those are errors, because a field
// that Pace does not know may belong to a newer Kubernetes or to another tool.

var (
	// podFields say how many pods there are and which images they run.
	podFields = []string{"replicas", "parallelism", "completions", "maxReplicas", "scaleTargetRef", "workloadRef", "containers", "initContainers", "image"}
	// pricedFields add those that decide whether a pod pulls, on which nodes, and from which quota.
	pricedFields = slices.Concat(podFields, []string{"imagePullPolicy", "imagePullSecrets", "nodeName", "nodeSelector", "affinity", "nodeAffinity", "tolerations"})
	// enclosingFields lead to priced fields. Their names are too common to mean anything in another place.
	enclosingFields = []string{"spec", "template", "jobTemplate", "items"}
	// inPricedField matches the paths inside of priced fields of which every part counts.
	inPricedField = regexp.MustCompile(`\.(nodeAffinity\.required|tolerations\[|imagePullSecrets\[|image\.|scaleTargetRef\.|workloadRef\.)`)
	// otherCounts matches what autoscalers, operators and other platforms call a number of pods. These words are too common to
	// mean that outside of a workload's spec.
	otherCounts = regexp.MustCompile(`(?i)^(desired|initial|target|total|min|max|num(ber)?(of)?)?_?(count|size|scale|pods|copies|number|quantity|parallel|concurrency|(replica|instance|pod|task|worker)s?_?(count)?)$`)
)

// miscount says why an unknown field of a workload, an autoscaler or a List is likely to change the count. It returns "" if the
// field is not.
func (s *fieldSurvey) miscount(f unknownField, kind cluster.Kind) string {
	// One pod is the default, so "replica: 1" changes nothing.
	if isEmpty(f.value) || f.value == int64(1) || inStatus(f.path) {
		return ""
	}
	name := usualName(f, kind)
	if meant := f.meant(name); meant != "" {
		return "did you mean " + meant + "?"
	}
	if priced := input.Closest(name, pricedFields); priced != "" && !s.priced[priced] && hasField(kind, priced) {
		return priced + " has no effect in this place, so check the indentation"
	}
	if strings.Contains(f.path, ".nodeAffinity.required") {
		return "it would not limit the nodes that the pods can run on"
	}
	// Tools keep their own data at the top of an object, such as YAML anchors and the metadata of sops.
	isToolData := f.path == f.name && (s.priced["containers"] || s.priced["workloadRef"] || s.priced["scaleTargetRef"])
	if !isToolData && s.hidesImage(f.value) {
		return "the images in it would not be counted"
	}
	return ""
}

// usualName translates the names that the values of Helm charts and other kinds have for a priced field.
func usualName(f unknownField, kind cluster.Kind) string {
	isCount := (countFields.MatchString(f.name) || f.isCountOfAnotherKind(kind)) && number(f.value) > 0
	switch {
	case isCount && isJob(kind):
		return "parallelism"
	case isCount:
		return "replicas"
	case f.name == "pullPolicy" || f.name == "pullSecrets":
		return "imageP" + f.name[1:]
	case f.name == "maxReplicaCount":
		return "maxReplicas"
	}
	return f.name
}

// isCountOfAnotherKind reports whether a field in the spec of a workload is named as other kinds name their number of pods,
// such as parallelism in a Deployment.
func (f unknownField) isCountOfAnotherKind(kind cluster.Kind) bool {
	if kind == "" || f.path != "spec."+f.name && f.path != "spec.jobTemplate.spec."+f.name {
		return false
	}
	ofJobs := input.Closest(f.name, []string{"parallelism", "completions"}) != ""
	if ofJobs {
		return !isJob(kind)
	}
	return otherCounts.MatchString(f.name) || input.Closest(f.name, []string{"replicas"}) != ""
}

// meant returns the priced field that is missing from the mapping and that the name resembles, or "".
func (f unknownField) meant(name string) string {
	candidates := slices.Concat(pricedFields, enclosingFields)
	if inPricedField.MatchString(f.path) {
		candidates = slices.Sorted(maps.Keys(f.allowed))
	}
	if meant := input.Closest(name, candidates); f.allowed[meant] != nil && isEmpty(f.siblings[meant]) {
		return meant
	}
	return ""
}

// hasField reports whether a priced field belongs anywhere in a kind. The replicas of a DaemonSet, for example, mean nothing
// wherever they stand. kind is empty for an object that is no workload.
func hasField(kind cluster.Kind, field string) bool {
	switch field {
	case "maxReplicas", "scaleTargetRef":
		return kind == ""
	case "workloadRef":
		return kind == cluster.Rollout
	case "parallelism", "completions":
		return isJob(kind)
	case "replicas":
		return kind != "" && !isJob(kind) && kind != cluster.DaemonSet && kind != cluster.Pod
	}
	return kind != ""
}

// hidesImage reports whether a value has a field "image" with an image that the object does not run.
func (s *fieldSurvey) hidesImage(value any) bool {
	for _, mapping := range mapsIn(value) {
		if image := mapping["image"]; !isEmpty(image) && !s.images[textIn(mapping, "image")] {
			return true
		}
		for _, inner := range mapping {
			if s.hidesImage(inner) {
				return true
			}
		}
	}
	return false
}

// describesPods reports whether a part of a document has a field that says how many pods there are or which images they run.
func describesPods(n *yaml.Node) bool {
	n = resolved(n)
	for i, child := range n.Content {
		isKey := n.Kind == yaml.MappingNode && i%2 == 0
		if isKey && isPodField(child.Value) || !isKey && describesPods(child) {
			return true
		}
	}
	return false
}

// isPodField also knows the names that custom resources have for podFields.
func isPodField(name string) bool {
	return slices.Contains(podFields, name) || countFields.MatchString(name) || mostFields.MatchString(name)
}

// dropsPricedValue reports whether the count is likely to change if a repeated key loses its first value to the last.
func dropsPricedValue(key string, first, last *yaml.Node) bool {
	first = resolved(first)
	isSet := len(first.Content) > 0 || first.Value != "" && first.Tag != "!!null"
	return isSet && !sameValue(first, last) && (slices.Contains(pricedFields, key) || isPodField(key) || describesPods(first))
}
