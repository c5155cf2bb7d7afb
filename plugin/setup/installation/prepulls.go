package installation

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
)

// ServesPrePulls reports whether the controller carries out PrePulls. An installation without pacing does not, although it still has
// their CRD if it once had pacing.
func ServesPrePulls(ctx context.Context, c client.Reader) bool {
	err := c.List(ctx, &v1alpha1.PrePullList{}, client.Limit(1))
	return !meta.IsNoMatchError(err) && !cluster.InstallationOf(ctx, c).WithoutPacing
}
