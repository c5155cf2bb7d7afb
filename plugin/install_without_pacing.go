package plugin

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

// argoRole is the ClusterRole of the integration with Argo Rollouts.
const argoRole = "pacer-rollouts-act"

// checkNothingNeedsPacing refuses --without-pacing while something waits, or will wait, that Pace could then not release.
func (o *installOptions) checkNothingNeedsPacing(ctx context.Context, c *cluster.Cluster, _ *view.Install) error {
	if !o.override.WithoutPacing {
		return nil
	}
	if o.override.NodeWaves || o.override.PauseDisruption {
		return fmt.Errorf("node holds and pauseDisruption need pacing; nothing was changed. Pass --without-pacing=false, or turn both off and run `%s uninstall` first", o.s.Program())
	}
	hasArgo, err := installation.ReadIfPresent(ctx, c.Client, "", argoRole, &rbacv1.ClusterRole{})
	if err != nil {
		return err
	}
	if hasArgo {
		return fmt.Errorf("the steps of Argo Rollouts that ask Pace would wait forever without pacing; nothing was changed. Remove them and the ClusterRole %s first", argoRole)
	}
	held, err := firstHeldBesidesPods(ctx, c.Client)
	if err != nil || held == "" {
		return err
	}
	return fmt.Errorf("%s is held, and Pace could not release it without pacing; nothing was changed. Run `%s install --pull-first-only`, and repeat this command when that hold has ended", held, o.s.Program())
}

// firstHeldBesidesPods names a Deployment or a node that Pace holds, or nothing.
func firstHeldBesidesPods(ctx context.Context, c client.Reader) (string, error) {
	var nodes corev1.NodeList
	if err := c.List(ctx, &nodes); err != nil {
		return "", fmt.Errorf("listing nodes: %w", err)
	}
	for i := range nodes.Items {
		if gate.NodeHeld(&nodes.Items[i]) {
			return "node " + nodes.Items[i].Name, nil
		}
	}
	var deployments appsv1.DeploymentList
	if err := c.List(ctx, &deployments, client.HasLabels{v1alpha1.LabelHeld}); err != nil {
		return "", fmt.Errorf("listing held Deployments: %w", err)
	}
	if len(deployments.Items) > 0 {
		return "Deployment " + client.ObjectKeyFromObject(&deployments.Items[0]).String(), nil
	}
	return "", nil
}
