//go:build linux

package pullfirst

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/test/e2e/stage"
)

// unknownToPace is a private registry for which Pace has no credentials, so that no probe can help.
func unknownToPace() stage.Options {
	return stage.Options{Login: true, Strict: true, Unlimited: true, NoBudget: true}
}

// logIn names the stage's pull secret in the templates.
func logIn(_ context.Context, r *release) error {
	r.pullSecret = r.Name
	return nil
}

func expirePassword(_ context.Context, r *release) error {
	r.Tokens.SetPasswords(r.Name, "renewed")
	return nil
}

// giveServiceAccount makes a new pull secret the only one of the pods' ServiceAccount.
func giveServiceAccount(secret, password string) step {
	return func(ctx context.Context, r *release) error {
		if err := r.PullSecret(ctx, r.Name, secret, r.Host.Name(), r.Name, password); err != nil {
			return err
		}
		account := fmt.Sprintf("{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: %s}, imagePullSecrets: [{name: %s}]}", r.Name, secret)
		if err := r.Apply(ctx, "---\n"+account); err != nil {
			return err
		}
		return r.awaitAdmission(ctx, func(sample *corev1.Pod, _ error) bool {
			return slices.Equal(sample.Spec.ImagePullSecrets, []corev1.LocalObjectReference{{Name: secret}})
		})
	}
}
