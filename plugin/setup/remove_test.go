package setup

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/test/shop"
)

// The pod's node is lost, so the pod never goes. client-go refuses a request whose deadline comes before its turn.
func TestUninstallGoesOnIfAControllerPodNeverStops(t *testing.T) {
	t.Parallel()
	c := shop.Cluster(shop.Pod(1)).WithInterceptorFuncs(interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) <= poll {
				return errors.New("rate: Wait(n=1) would exceed context deadline")
			}
			return c.List(ctx, list, opts...)
		},
	}).Build()
	synctest.Test(t, func(t *testing.T) {
		if err := AwaitStopped(t.Context(), c, t.Logf); err != nil {
			t.Errorf("got %v, want the removal to go on", err)
		}
	})
}
