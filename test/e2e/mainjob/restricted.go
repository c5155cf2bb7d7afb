//go:build linux

package mainjob

import (
	"context"
	"errors"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// restricted takes away all that docs/threat-model.md offers, names viewers, and then changes the mode with the plugin.
// The restrictions must last, and the controller must still hold pods.
func restricted(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(string) error {
		const (
			viewers    = `{"subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"Group","name":"operators"}]}`
			controller = "--as=system:serviceaccount:" + v1alpha1.Namespace + ":pacer"
		)
		err := errors.Join(
			s.Install(ctx, "--without-evictions", "--without-prepulls"),
			s.Kubectl(ctx, "patch", "clusterrolebinding", "pace-view", "--type=merge", "-p", viewers).Tells(0),
			s.Install(ctx, stage.Enforcing()...),
			s.Kubectl(ctx, "rollout", "status", "deployment/pacer", "-n", v1alpha1.Namespace).Tells(0),
			s.Kubectl(ctx, "auth", "can-i", "create", "pods", "-n", s.Name, controller).Tells(1, "no"),
			s.Kubectl(ctx, "auth", "can-i", "create", "pods", "--subresource=eviction", "-n", s.Name, controller).Tells(1, "no"),
			s.Kubectl(ctx, "auth", "can-i", "list", "pullbudgets", "--as=tenant").Tells(1, "no"),
			s.Kubectl(ctx, "auth", "can-i", "list", "pullbudgets", "--as=kim", "--as-group=operators").Tells(0, "yes"),
		)
		if err != nil {
			return err
		}
		return holdAService(ctx, s)
	})
}
