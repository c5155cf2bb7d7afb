package marks

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

func TestAFailedUpdateIsRepeatedThroughTheStatus(t *testing.T) {
	t.Parallel()
	rejected := apierrors.NewBadRequest(`admission webhook "a" denied the request`)
	down := apierrors.NewInternalError(errors.New("failed calling webhook"))
	conflict := apierrors.NewConflict(corev1.Resource("pods"), "db-0", errors.New("it has changed"))
	for name, tc := range map[string]struct {
		update                  error // context.DeadlineExceeded: it hangs
		awaits, ignoresMetadata bool
		wantErr                 error
	}{
		"rejected":                   {update: rejected},
		"down":                       {update: down},
		"hangs":                      {update: context.DeadlineExceeded},
		"rejected, awaits webhooks":  {update: rejected, awaits: true},
		"down, awaits webhooks":      {update: down, awaits: true, wantErr: down},
		"the pod has changed":        {update: conflict, wantErr: conflict},
		"the status takes no labels": {update: rejected, ignoresMetadata: true, wantErr: rejected},
	} {
		before := shop.OutdatedPod(shop.StatefulSet(), 0, "a")
		funcs := interceptor.Funcs{Patch: func(ctx context.Context, _ client.WithWatch, _ client.Object, _ client.Patch, _ ...client.PatchOption) error {
			if tc.update == context.DeadlineExceeded {
				<-ctx.Done()
			}
			return tc.update
		}}
		if !tc.ignoresMetadata {
			funcs.SubResourcePatch = shop.StatusTakesMetadata
		}
		c := shop.Cluster(before).WithInterceptorFuncs(funcs).Build()
		next := before.DeepCopy()
		gate.Keep(next, v1alpha1.DeletionMark{Revision: "r", Since: shop.Start, State: v1alpha1.DeletionQueued}, shop.Start, "Queued: -")
		err := Writer{Pods: c, Status: c.Status(), UpdateWithin: time.Millisecond, AwaitsWebhooks: tc.awaits}.Write(t.Context(), before, next)
		var stored corev1.Pod
		if err := c.Get(t.Context(), client.ObjectKeyFromObject(before), &stored); err != nil {
			t.Fatal(err)
		}
		if mark, _ := gate.DeletionOf(&stored); !errors.Is(err, tc.wantErr) || mark.ViaStatus != (tc.wantErr == nil) {
			t.Errorf("%s: error %v and mark %v, want the error %v", name, err, mark, tc.wantErr)
		}
	}
}
