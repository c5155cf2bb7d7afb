package manifest

import (
	"fmt"
	"reflect"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/text/redact"
)

// wrongChoice is a value that a field with a fixed set of values does not take.
type wrongChoice struct {
	path, value string
	valid       []string
	severity    severity
}

// choicesOf returns the values of an enumeration that estimates or simulations depend on, and how serious another value is.
// JSON decoding accepts any string for these types.
func choicesOf(t reflect.Type) ([]string, severity) {
	switch t {
	case reflect.TypeFor[corev1.PullPolicy]():
		return []string{"Always", "IfNotPresent", "Never"}, miscounts
	case reflect.TypeFor[corev1.NodeSelectorOperator]():
		return []string{"In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"}, miscounts
	case reflect.TypeFor[corev1.TolerationOperator]():
		return []string{"Equal", "Exists", "Gt", "Lt"}, miscounts
	case reflect.TypeFor[corev1.TaintEffect]():
		return []string{"NoSchedule", "PreferNoSchedule", "NoExecute"}, miscounts
	case reflect.TypeFor[corev1.RestartPolicy](), reflect.TypeFor[corev1.ContainerRestartPolicy]():
		return []string{"Always", "OnFailure", "Never"}, invalid
	case reflect.TypeFor[corev1.UnsatisfiableConstraintAction]():
		return []string{"DoNotSchedule", "ScheduleAnyway"}, invalid
	case reflect.TypeFor[appsv1.DeploymentStrategyType]():
		return []string{"RollingUpdate", "Recreate"}, invalid
	case reflect.TypeFor[appsv1.DaemonSetUpdateStrategyType]():
		return []string{"RollingUpdate", "OnDelete"}, invalid
	case reflect.TypeFor[appsv1.PodManagementPolicyType]():
		return []string{"OrderedReady", "Parallel"}, invalid
	case reflect.TypeFor[batchv1.ConcurrencyPolicy]():
		return []string{"Allow", "Forbid", "Replace"}, invalid
	}
	return nil, 0
}

// asError names the valid values.
func (c wrongChoice) asError() error {
	return fieldError{path: c.path, value: c.value, problem: fmt.Sprintf("is %.40q, want one of %s", redact.Value(c.value), strings.Join(c.valid, ", "))}
}
