//go:build linux

package feedback

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// The failing workload has enough pods for a rate of failures. More are added later.
const (
	failingPods = 6
	addedPods   = 4
)

// badTag rolls out an image that does not exist, beside other workloads on the same account. They
// must not be affected. More pods of the bad one must wait until somebody pushes the image.
func badTag(ctx context.Context, s *scene, r *suite.Report) error {
	bad, err := s.Deployment(ctx, "bad", failingPods)
	if err != nil {
		return err
	}
	missing := s.Host.Name() + "/bad:typo"
	bad.Spec.Template.Spec.Containers[0].Image = missing
	if err := s.Create(ctx, bad); err != nil {
		return err
	}
	// Only a new image that is served after the first failure shows that the registry works.
	if _, err := s.AwaitPods(ctx, "bad", "a pull to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, inBackOff) > 0 }); err != nil {
		return err
	}
	good, err := s.Fleet(ctx, 5)
	if err != nil {
		return err
	}
	// For a minute the registry may be a cache that can fetch nothing now.
	says := []string{string(core.ImageFailing), "image does not exist", "not found"}
	if err := errors.Join(s.Await(ctx, good...), s.Says(ctx, 0, says, "pace", "explain", "deploy/bad", "-n", s.Name)); err != nil {
		return err
	}
	if err := checkMorePodsWait(ctx, s, "bad", feedback.NotFound); err != nil {
		return err
	}
	if err := s.Push(ctx, missing); err != nil {
		return err
	}
	return errors.Join(s.Await(ctx, "bad"), checkUntouched(s.witness, good))
}

// checkMorePodsWait waits until a pull of an app fails for the expected reason, and adds pods. All
// pods of the app must then fail or wait because of it. Pace may try one of those that it holds.
func checkMorePodsWait(ctx context.Context, s *scene, app string, want feedback.Class) error {
	if err := stage.Poll(ctx, "a pull to fail", func(context.Context) (bool, string, error) {
		seen, err := failedPulls(s.witness, app)
		for _, f := range seen {
			if got := feedback.Classify(f.Waiting, f.Message, s.Host.Name()).Class; got != want {
				return false, fmt.Sprintf("%s is taken for %s, want %s", f.Message, got, want), nil
			}
		}
		return len(seen) > 0, "none has", err
	}); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "scale", "deploy/"+app, "-n", s.Name, fmt.Sprintf("--replicas=%d", failingPods+addedPods)); out.Code != 0 {
		return fmt.Errorf("scaling: %s", out)
	}
	_, err := s.AwaitPods(ctx, app, fmt.Sprintf("%d of its pods or more to be held as ImageFailing, and the others to fail", addedPods-1), func(pods []corev1.Pod) bool {
		held := stage.Count(pods, stage.HeldFor(core.ImageFailing))
		return held >= addedPods-1 && held+stage.Count(pods, inBackOff)+stage.Count(pods, running) == len(pods)
	})
	return err
}

// spareSecretName is a second pull secret of the stage's account.
const spareSecretName = "spare"

// revokedSecret rolls out two workloads that log in to one account with different passwords, and
// revokes one. The other must not be affected. The images of the first are fine, so Pace
// names the login. They must go on when the Secret has a valid password.
func revokedSecret(ctx context.Context, s *scene, r *suite.Report) error {
	const own, next = "a password of its own", "the next password"
	s.Tokens.SetPasswords(s.Name, stage.Password, own)
	if err := s.PullSecret(ctx, s.Name, spareSecretName, s.Host.Name(), s.Name, own); err != nil {
		return err
	}
	if err := showSecretsToNodes(ctx, s, s.Name, spareSecretName); err != nil {
		return err
	}
	d, err := s.Deployment(ctx, "revoked", failingPods)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: spareSecretName}}
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	if err := s.Await(ctx, "revoked"); err != nil {
		return err
	}
	s.Tokens.SetPasswords(s.Name, stage.Password)
	good, err := s.Fleet(ctx, 5)
	if err != nil {
		return err
	}
	second := s.Host.Name() + "/revoked:2"
	if err := s.Push(ctx, second); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "set", "image", "deploy/revoked", "app="+second, "-n", s.Name); out.Code != 0 {
		return fmt.Errorf("rolling out: %s", out)
	}
	says := []string{"rejects " + s.Name + "/" + spareSecretName, "renew", "images are fine"}
	if err := errors.Join(s.Await(ctx, good...), s.Says(ctx, 0, says, "pace", "explain", "deploy/revoked", "-n", s.Name)); err != nil {
		return err
	}
	s.Tokens.SetPasswords(s.Name, stage.Password, next)
	if err := s.Cluster.Client().CoreV1().Secrets(s.Name).Delete(ctx, spareSecretName, metav1.DeleteOptions{}); err != nil {
		return fmt.Errorf("replacing a Secret: %w", err)
	}
	if err := s.PullSecret(ctx, s.Name, spareSecretName, s.Host.Name(), s.Name, next); err != nil {
		return err
	}
	return errors.Join(s.Await(ctx, "revoked"), checkUntouched(s.witness, good))
}
