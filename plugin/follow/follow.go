// Package follow is another name for package progress.
package follow

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/progress"
)

// These are the types of package progress.
type (
	World = progress.World
	Watch = progress.Watch
)

// Start is [progress.Start].
func Start(ctx context.Context, c client.WithWatch, d *appsv1.Deployment) (*Watch, error) {
	return progress.Start(ctx, c, d)
}

// StartArgo is [progress.StartArgo].
func StartArgo(ctx context.Context, c client.WithWatch, a *cluster.Argo) (*Watch, error) {
	return progress.StartArgo(ctx, c, a)
}
