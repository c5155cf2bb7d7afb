//go:build linux

package ordinary

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// controller is the name of the controller's Deployment and of its ClusterRole.
const controller = "pacer"

// withoutEvents repeats both cases on waiting pods with a controller that is not permitted to read Events.
func withoutEvents(ctx context.Context, s *stage.Stage, r *suite.Report) (err error) {
	var role rbacv1.ClusterRole
	if err := s.Client.Get(ctx, client.ObjectKey{Name: controller}, &role); err != nil {
		return fmt.Errorf("reading the controller's ClusterRole: %w", err)
	}
	readsEvents := func(rule rbacv1.PolicyRule) bool {
		return slices.Contains(rule.Resources, "events") && slices.Contains(rule.Verbs, "watch")
	}
	if err := restartWithRules(ctx, s, &role, slices.DeleteFunc(role.Rules, readsEvents)); err != nil {
		return err
	}
	err = stage.Poll(ctx, "the controller to log that it cannot read Events", func(ctx context.Context) (bool, string, error) {
		out := s.Kubectl(ctx, "logs", "-n", v1alpha1.Namespace, "-l", "app.kubernetes.io/name="+controller, "--tail=-1")
		return strings.Contains(out.Stdout, "Events are not watched"), "it has not", out.Tells(0)
	})
	if err != nil {
		return err
	}
	limited, err := s.New(ctx, s.Name+"-slots", fewSlots())
	if err != nil {
		return err
	}
	var both errgroup.Group
	both.Go(func() error { return waitWithoutPulling(ctx, s, r) })
	both.Go(func() error { return releaseBesideWaitingPods(ctx, limited, r) })
	return both.Wait()
}

// restartWithRules changes the controller's permissions. It needs a restart, because the API server authorizes a watch only
// when it begins.
func restartWithRules(ctx context.Context, s *stage.Stage, role *rbacv1.ClusterRole, rules []rbacv1.PolicyRule) error {
	role.Rules = rules
	if err := s.Client.Update(ctx, role); err != nil {
		return fmt.Errorf("changing the controller's ClusterRole: %w", err)
	}
	if err := s.Kubectl(ctx, "rollout", "restart", "deploy/"+controller, "-n", v1alpha1.Namespace).Tells(0); err != nil {
		return err
	}
	if err := s.AwaitRollout(ctx, v1alpha1.Namespace, controller); err != nil {
		return err
	}
	s.FavourControllers(ctx)
	return nil
}
