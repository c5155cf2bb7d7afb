package inspect

import (
	"context"
	"fmt"
	"reflect"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/internal/nodegroups"
)

// AutoscalerStatus is what cluster-autoscaler says in its ConfigMap. The zero value means that there is none.
type AutoscalerStatus struct {
	// Runs says that the ConfigMap exists.
	Runs bool
	// Namespace is that of the ConfigMap.
	Namespace string
	// parsed is nil if its content is not understood.
	parsed *nodegroups.Status
}

// AutoscalerStatusOf returns what the ConfigMap of cluster-autoscaler says.
func AutoscalerStatusOf(c *corev1.ConfigMap) AutoscalerStatus {
	parsed, _ := nodegroups.Parse(c.Data["status"]) // any other content still shows that the autoscaler runs
	return AutoscalerStatus{Runs: true, Namespace: c.Namespace, parsed: parsed}
}

// ReadAutoscalerStatus reads the status of cluster-autoscaler in kube-system, or else in the namespace where the controller has
// found it. It is no error if that does not exist or may not be read.
func ReadAutoscalerStatus(ctx context.Context, c client.Reader) (AutoscalerStatus, error) {
	status, err := ReadAutoscalerStatusIn(ctx, c, metav1.NamespaceSystem)
	if status.Runs || err != nil {
		return status, err
	}
	var policies v1alpha1.PacePolicyList
	if err := c.List(ctx, &policies); err != nil && !IsUnavailable(err) && !runtime.IsNotRegisteredError(err) {
		return status, fmt.Errorf("finding the namespace of cluster-autoscaler: %w", err)
	}
	for i := range policies.Items {
		if namespace := policies.Items[i].Status.AutoscalerNamespace; namespace != "" && namespace != metav1.NamespaceSystem {
			return ReadAutoscalerStatusIn(ctx, c, namespace)
		}
	}
	return status, nil
}

// ReadAutoscalerStatusIn is [ReadAutoscalerStatus] for one namespace. Any tenant can write such a ConfigMap in its own.
func ReadAutoscalerStatusIn(ctx context.Context, c client.Reader, namespace string) (AutoscalerStatus, error) {
	var status corev1.ConfigMap
	err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "cluster-autoscaler-status"}, &status)
	switch {
	case IsUnavailable(err):
		return AutoscalerStatus{}, nil
	case err != nil:
		return AutoscalerStatus{}, fmt.Errorf("reading the status of cluster-autoscaler: %w", err)
	}
	return AutoscalerStatusOf(&status), nil
}

// Equal reports whether two statuses say the same about the nodes that can come.
func (s AutoscalerStatus) Equal(other AutoscalerStatus) bool { return reflect.DeepEqual(s, other) }

// ParsedStatus returns the content of a status, or nil if that is not understood.
func ParsedStatus(s AutoscalerStatus) *nodegroups.Status { return s.parsed }

// NodeGroupsOf returns the node groups, if they are known.
func NodeGroupsOf(s AutoscalerStatus) []nodegroups.Group {
	if s.parsed == nil {
		return nil
	}
	return s.parsed.Groups
}

// IsUnavailable reports whether a kind is not installed or may not be read.
func IsUnavailable(err error) bool {
	return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) || apierrors.IsForbidden(err)
}
