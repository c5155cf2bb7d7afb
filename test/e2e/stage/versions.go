//go:build linux

package stage

import (
	"context"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// LastHoldingVersion is the last version whose plugin turned node holds on by default.
const LastHoldingVersion = "b3f96ffe"

// AwaitVersion waits until a controller of that version has completed the last turn.
func (l *Lab) AwaitVersion(ctx context.Context, version string) error {
	return Poll(ctx, "a turn of "+version, func(ctx context.Context) (bool, string, error) {
		var beat coordinationv1.Lease
		err := l.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: v1alpha1.Heartbeat}, &beat)
		found := beat.Annotations[v1alpha1.AnnotationVersion]
		return found == version, "the last turn was of " + found, err
	})
}

// RemoveWithCRDs uninstalls Pace, and waits until its namespace, its policies and its budgets are gone.
func (l *Lab) RemoveWithCRDs(ctx context.Context) error {
	if err := l.Kubectl(ctx, "pace", "uninstall", "--now", "--crds").Tells(0); err != nil {
		return err
	}
	return l.Kubectl(ctx, "wait", "--for=delete", "namespace/"+v1alpha1.Namespace, "crd/pullbudgets.pullpace.dev", "crd/pacepolicies.pullpace.dev", "--timeout=2m").Tells(0)
}
