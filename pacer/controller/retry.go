package controller

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/controller/webhook"
	"github.com/pullpace/pace/pacer/kube/refusal"
)

// retryingClient repeats a rejected patch once, in a way that makes Pace's webhook revert what other admission
// controllers changed in it. The first attempt avoids that webhook, which would add a round trip to every release.
type retryingClient struct {
	client.Client
}

// Patch returns the error of the last attempt, which names the obstacle that remains.
func (c retryingClient) Patch(ctx context.Context, object client.Object, patch client.Patch, options ...client.PatchOption) error {
	err := c.Client.Patch(ctx, object, patch, options...)
	if !refusal.Is(err) || !webhook.Reverts(object) {
		return err
	}
	return c.Client.Patch(ctx, object, patch, append(options, client.FieldOwner(refusal.RetryManager))...)
}
