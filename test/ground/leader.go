//go:build linux

package ground

import (
	"context"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Leader returns the name of the controller's pod that holds the leader election Lease.
func (g *Ground) Leader(ctx context.Context) (string, error) {
	lease, err := g.Cluster.Client().CoordinationV1().Leases(v1alpha1.Namespace).Get(ctx, "pullpace-leader", metav1.GetOptions{})
	if err != nil {
		return "", fmt.Errorf("getting the leader election Lease: %w", err)
	}
	// The identity is the pod's name, an underscore and a UUID.
	name, _, _ := strings.Cut(ptr.Deref(lease.Spec.HolderIdentity, ""), "_")
	if name == "" {
		return "", errors.New("the controller has no leader")
	}
	return name, nil
}

// KillLeader kills the leader's process; see [Ground.KillPod].
func (g *Ground) KillLeader(ctx context.Context) error {
	name, err := g.Leader(ctx)
	if err != nil {
		return err
	}
	return g.KillPod(ctx, v1alpha1.Namespace, name)
}
