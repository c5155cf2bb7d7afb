//go:build linux

package ordinary

import (
	"context"
	"errors"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// findAutoscaler shows with the API server's own RBAC that Pace finds the status of cluster-autoscaler outside kube-system. A tenant's
// copy is there first, and stays when the real one goes.
func findAutoscaler(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	const tenant, trusted = "look-alike", "autoscaling"
	for _, namespace := range []string{tenant, trusted} {
		if err := s.AddAutoscalerPod(ctx, namespace); err != nil {
			return err
		}
		if err := s.Kubectl(ctx, "create", "configmap", "cluster-autoscaler-status", "-n", namespace).Tells(0); err != nil {
			return err
		}
	}
	await := func(namespace string) error {
		return stage.Poll(ctx, fmt.Sprintf("the autoscaler's namespace to be %q", namespace), func(ctx context.Context) (bool, string, error) {
			var policy v1alpha1.PacePolicy
			err := s.Client.Get(ctx, client.ObjectKey{Name: "default"}, &policy)
			return err == nil && policy.Status.AutoscalerNamespace == namespace, policy.Status.AutoscalerNamespace, err
		})
	}
	if err := errors.Join(s.LetAutoscalerUpdateNodes(ctx, trusted), await(trusted)); err != nil {
		return err
	}
	return errors.Join(s.RemoveAutoscalerPod(ctx, trusted), await(""), s.RemoveAutoscalerPod(ctx, tenant))
}
