//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// followedAsTyped runs `rollout` without a flag, after a change and on a complete rollout.
func followedAsTyped(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	next := s.Host.Name() + "/api:2"
	if err := errors.Join(s.Deploy(ctx, "api", stage.Nodes), s.Push(ctx, next)); err != nil {
		return err
	}
	if err := s.Await(ctx, "api"); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "set", "image", "deploy/api", "app="+next, "-n", s.Name); out.Code != 0 {
		return fmt.Errorf("rolling out: %s", out)
	}
	for _, when := range []string{"during", "after"} {
		out := s.Kubectl(ctx, "pace", "rollout", "deploy/api", "-n", s.Name)
		r.Note(when, fmt.Sprintf("%q", out.Stderr))
		if out.Code != 0 || !strings.Contains(out.Stdout, "state=done") || !strings.Contains(out.Stdout, "images="+next) {
			return fmt.Errorf("%s the rollout, want it to end with the new image: %s", when, out)
		}
		if !strings.Contains(out.Stderr, s.Host.Name()) || !strings.Contains(out.Stderr, "default") {
			return fmt.Errorf("%s the rollout, want the budget and the policy to be named: %s", when, out)
		}
	}
	return nil
}

// ownWaves rolls out to four nodes with a canary of one and waves of two. Each pull takes some seconds, so waves cannot overlap by chance.
func ownWaves(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const pullTakes = 4 * time.Second
	next := s.Host.Name() + "/next:1"
	if err := errors.Join(s.Deploy(ctx, "api", stage.Nodes), s.Push(ctx, next)); err != nil {
		return err
	}
	if err := s.Await(ctx, "api"); err != nil {
		return err
	}
	defer s.Host.Inject(registry.Fault{Name: "slow", Kinds: []registry.Kind{registry.ManifestGET}, Repo: "next", Delay: pullTakes})()
	out := s.Kubectl(ctx, "pace", "rollout", "deploy/api", "-n", s.Name, "--image", "app="+next, "--canary", "1", "--wave-size", "2")
	if out.Code != 0 {
		return fmt.Errorf("rolling out in waves: %s", out)
	}
	r.Note("said", fmt.Sprintf("%q", out.Stderr))
	releases, err := s.Releases(ctx, "api")
	if err != nil {
		return err
	}
	releases = releases[max(0, len(releases)-stage.Nodes):] // old pods may still be there
	var waves []int
	for i, release := range releases {
		if i == 0 || release.At.Sub(releases[i-1].At) >= pullTakes/2 {
			waves = append(waves, 0)
		}
		waves[len(waves)-1]++
	}
	if !slices.Equal(waves, []int{1, 2, 1}) {
		return fmt.Errorf("the waves had %v pods, want 1, 2 and 1: %+v", waves, releases)
	}
	return checkIgnoredPolicySaysSo(ctx, s)
}

// checkIgnoredPolicySaysSo creates a second policy for the stage's pods, to which the older default policy applies.
func checkIgnoredPolicySaysSo(ctx context.Context, s *stage.Stage) error {
	second := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: s.Name}, Spec: v1alpha1.PacePolicySpec{
		Mode:              v1alpha1.Enforce,
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"kubernetes.io/metadata.name": s.Name}},
	}}
	if err := s.Client.Create(ctx, second); err != nil {
		return fmt.Errorf("creating a second policy: %w", err)
	}
	return stage.Poll(ctx, "the second policy to say that it applies to no pod", func(ctx context.Context) (bool, string, error) {
		err := s.Client.Get(ctx, client.ObjectKeyFromObject(second), second)
		c := meta.FindStatusCondition(second.Status.Conditions, v1alpha1.ConditionApplies)
		return c != nil && c.Status == metav1.ConditionFalse && strings.Contains(c.Message, "default"), fmt.Sprint(second.Status.Conditions), err
	})
}
