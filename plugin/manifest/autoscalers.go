package manifest

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/plugin/cluster"
)

// kedaMaxReplicas is the maximum of a ScaledObject, a ScaledJob or an HTTPScaledObject that sets none.
const kedaMaxReplicas = 100

// autoscaler is a HorizontalPodAutoscaler, a ScaledObject of KEDA, or any other object with a scaleTargetRef.
type autoscaler struct {
	source           *object
	target           OwnerKey
	minimum, maximum int64 // a maximum of 0 is not known
}

func isAutoscaler(u *unstructured.Unstructured) bool {
	return mapAt(u.Object, "spec", "scaleTargetRef") != nil || isHPA(u.GetKind()) || strings.EqualFold(u.GetKind(), "ScaledObject")
}

func isHPA(kind string) bool {
	return strings.EqualFold(kind, "HorizontalPodAutoscaler")
}

// missingField is the error for an autoscaler that lacks the field with this path.
type missingField string

func (m missingField) Error() string { return string(m) + " is missing" }

func parseAutoscaler(source *object, u *unstructured.Unstructured) (autoscaler, error) {
	ref := mapAt(u.Object, "spec", "scaleTargetRef")
	a := autoscaler{source: source, target: OwnerKey{
		Kind:      cmp.Or(textIn(ref, "kind"), string(cluster.Deployment)),
		Namespace: u.GetNamespace(),
		Name:      cmp.Or(textIn(ref, "name"), textIn(ref, "deploymentName"), textIn(ref, "deployment")), // the last two in older KEDA
	}}
	if a.target.Name == "" {
		return a, missingField("spec.scaleTargetRef.name")
	}
	minimum, _, err := replicasAt(u, "spec.minReplicas", "spec.minReplicaCount", "spec.replicas.min")
	if err != nil {
		return a, err
	}
	maximum, path, err := replicasAt(u, "spec.maxReplicas", "spec.maxReplicaCount", "spec.replicas.max")
	switch {
	case err != nil:
		return a, err
	case path == "" && isHPA(u.GetKind()):
		return a, missingField("spec.maxReplicas")
	case path == "" && strings.HasSuffix(strings.ToLower(u.GetKind()), "scaledobject"):
		maximum = max(kedaMaxReplicas, minimum)
	case path != "" && (maximum < minimum || maximum == 0 && isHPA(u.GetKind())):
		return a, fieldError{path: path, problem: fmt.Sprintf("is %d, want %d or more", maximum, max(minimum, 1))}
	}
	a.minimum = minimum
	a.maximum = maximum
	if scheduled, isKnown := scheduledReplicas(u); isKnown {
		a.maximum = min(maximum, max(scheduled, minimum, 1))
	}
	return a, nil
}

// scheduledReplicas returns the most pods that KEDA asks for, if all triggers are schedules. Any other can reach the maximum.
func scheduledReplicas(u *unstructured.Unstructured) (most int64, isKnown bool) {
	spec := mapAt(u.Object, "spec")
	triggers := mapsIn(spec["triggers"])
	for _, trigger := range triggers {
		desired, err := strconv.ParseInt(fmt.Sprint(mapAt(trigger, "metadata")["desiredReplicas"]), 10, 32)
		if textIn(trigger, "type") != "cron" || err != nil {
			return 0, false
		}
		most = max(most, desired)
	}
	hasFormula := mapAt(spec, "advanced", "scalingModifiers") != nil
	return max(most, number(mapAt(spec, "fallback")["replicas"])), len(triggers) > 0 && !hasFormula
}

// replicasAt returns the number in the first of some fields that the object has, and the path of that field.
func replicasAt(u *unstructured.Unstructured, paths ...string) (replicas int64, path string, err error) {
	for _, path := range paths {
		value, _, _ := unstructured.NestedFieldNoCopy(u.Object, strings.Split(path, ".")...)
		if value == nil {
			continue
		}
		if fmt.Sprint(number(value)) != kindOf(value) {
			return 0, path, fieldError{path: path, problem: fmt.Sprintf("is %s, want a whole number from 0 to %d", kindOf(value), math.MaxInt32), value: value}
		}
		return number(value), path, nil
	}
	return 0, "", nil
}

// scale raises a workload to the maximum of the autoscaler. If the workload starts with more replicas, or another autoscaler
// allows more, that number stays: those pods pull too.
func (a autoscaler) scale(w *Workload) {
	w.Autoscaled = true
	w.guessed = false
	pods := min(a.maximum*int64(max(w.perReplica, 1)), math.MaxInt32)
	if pods < int64(w.Description.Replicas) {
		return
	}
	fewest := int32(min(a.minimum*int64(max(w.perReplica, 1)), pods))
	w.Unscaled = cmp.Or(w.Unscaled, new(max(fewest, w.Description.Replicas)))
	w.Description.Scale(int32(pods))
	w.countedBy = fmt.Sprintf("the number of pods: %s scales from %d to %d, so %d are counted", a.source.subject, max(a.minimum, 1), a.maximum, a.maximum)
}
