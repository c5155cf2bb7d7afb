package controller

import (
	"context"
	"errors"
	"io"
	"net/url"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// The API server stops before it answers. A release that counts as failed gives its quota to other pods, so it must have failed.
func TestAReleaseWhoseAnswerIsLostCountsIfItWasStored(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		stored, released bool
		downFor          time.Duration
	}{
		"stored":                    {stored: true, downFor: 6 * time.Second, released: true},
		"not stored":                {downFor: 6 * time.Second},
		"the API server stays down": {stored: true, downFor: time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			pod := shop.Pod(1, func(p *corev1.Pod) { gate.Hold(p, began, time.Hour) })
			c := shop.Cluster(pod).WithInterceptorFuncs(interceptor.Funcs{
				Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) (err error) {
					if tc.stored {
						err = c.Patch(ctx, obj, patch, opts...)
					}
					return errors.Join(err, &url.Error{Op: "Patch", Err: io.ErrUnexpectedEOF})
				},
				Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
					if time.Since(began) < tc.downFor {
						return syscall.ECONNREFUSED
					}
					return c.Get(ctx, key, obj, opts...)
				},
			}).Build()
			err := (&writer{client: c, live: c}).releasePod(t.Context(), pod, gate.ReleaseOptions{})
			if (err == nil) != tc.released || time.Since(began) > outcomeWithin {
				t.Errorf("%s: %v after %s", name, err, time.Since(began))
			}
		})
	}
}
