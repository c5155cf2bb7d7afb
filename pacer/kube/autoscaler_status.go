package kube

import (
	"context"
	"fmt"
	"reflect"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/internal/nodegroups"
)

// AutoscalerStatus is what cluster-autoscaler says in its ConfigMap. The zero value means that there is none.
type AutoscalerStatus struct {
	// Runs says that the ConfigMap exists.
	Runs bool
	// parsed is nil if its content is not understood.
	parsed *nodegroups.Status
}

// AutoscalerStatusOf returns what the ConfigMap of cluster-autoscaler says.
func AutoscalerStatusOf(c *corev1.ConfigMap) AutoscalerStatus {
	parsed, _ := nodegroups.Parse(c.Data["status"]) // any other content still shows that the autoscaler runs
	return AutoscalerStatus{Runs: true, parsed: parsed}
}

// ReadAutoscalerStatus reads the status of cluster-autoscaler. It is no error if that does not exist or may not be read.
func ReadAutoscalerStatus(ctx context.Context, c client.Reader) (AutoscalerStatus, error) {
	var status corev1.ConfigMap
	err := c.Get(ctx, client.ObjectKey{Namespace: metav1.NamespaceSystem, Name: "cluster-autoscaler-status"}, &status)
	switch {
	case isUnavailable(err):
		return AutoscalerStatus{}, nil
	case err != nil:
		return AutoscalerStatus{}, fmt.Errorf("reading the status of cluster-autoscaler: %w", err)
	}
	return AutoscalerStatusOf(&status), nil
}

// Equal reports whether two statuses say the same about the nodes that can come.
func (s AutoscalerStatus) Equal(other AutoscalerStatus) bool { return reflect.DeepEqual(s, other) }

// groups returns the node groups, if they are known.
func (s AutoscalerStatus) groups() []nodegroups.Group {
	if s.parsed == nil {
		return nil
	}
	return s.parsed.Groups
}

// isUnavailable reports whether a kind is not installed or may not be read.
func isUnavailable(err error) bool {
	return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) || apierrors.IsForbidden(err)
}
