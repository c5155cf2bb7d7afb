//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// giveOneOwner lets a ConfigMap own all services, as the custom resource of an operator does.
func giveOneOwner(ctx context.Context, r *release) error {
	owner := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: r.Name, Name: "storage-cluster"}}
	if err := r.Client.Create(ctx, owner); err != nil {
		return fmt.Errorf("creating the owner: %w", err)
	}
	patch := fmt.Sprintf(`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":%q,"uid":%q,"controller":true}]}}`, owner.Name, owner.UID)
	for _, s := range r.services {
		if err := kubectl("patch", s.String(), "-p", patch)(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// updateWithTimeouts stands in for Rook. It checks that all services are up, updates one, and goes on when that takes too long.
func updateWithTimeouts(ctx context.Context, r *release) error {
	for _, s := range r.services {
		if err := setImage(s, missingTag)(ctx, r); err != nil {
			return err
		}
		waited := r.Kubectl(ctx, "rollout", "status", s.String(), "-n", r.Name, "--timeout=5s")
		if err := errors.Join(waited.Tells(1), r.checkUndisturbed(r.services...)); err != nil {
			return err
		}
	}
	return staysUp(ctx, r)
}

// restartedOneByOne returns an error if a service lost a pod while another was restarting.
func restartedOneByOne(_ context.Context, r *release) error {
	all, err := r.outcomes()
	for s, o := range all {
		for other, earlier := range all {
			if other != s && earlier.firstDeletion <= o.firstDeletion && o.firstDeletion < earlier.done {
				err = errors.Join(err, fmt.Errorf("%s lost a pod after %s, and %s was back after %s", s, seconds(o.firstDeletion), other, seconds(earlier.done)))
			}
		}
	}
	return err
}
