//go:build linux

package ordinary

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// onOwnNodes keeps pods from the nodes of those with the same labels, and the same values for some more keys.
func onOwnNodes(matchLabelKeys ...string) trait {
	return func(t *corev1.PodTemplateSpec) {
		siblings := corev1.PodAffinityTerm{
			TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: t.Labels}, MatchLabelKeys: matchLabelKeys,
		}
		t.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{siblings},
		}}
	}
}

// restartBesideOldPods restarts two services of one pod each, whose first pulls have spent the quota. Only the old pod's node has
// the image. The new pod of one service may not go there and must wait. That of the other may, because of matchLabelKeys.
func restartBesideOldPods(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const excluded, allowed = "excluded", "allowed"
	for _, service := range []struct {
		name string
		rule trait
	}{{excluded, onOwnNodes()}, {allowed, onOwnNodes(appsv1.DefaultDeploymentUniqueLabelKey)}} {
		if err := deploy(ctx, s, service.name, 1, service.rule); err != nil {
			return err
		}
		if err := s.Await(ctx, service.name); err != nil {
			return err
		}
	}
	if err := s.Kubectl(ctx, "rollout", "restart", "deployment", excluded, allowed, "-n", s.Name).Tells(0); err != nil {
		return err
	}
	waits := stage.HeldFor(core.WaitingForBudget)
	pods, err := s.AwaitPods(ctx, excluded, "the new pod to wait for quota or to get a node", func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return p.Spec.NodeName != "" || waits(p) }) == 2
	})
	if err != nil {
		return err
	}
	if stage.Count(pods, waits) != 1 {
		return fmt.Errorf("the pods of %s are on %s and %s, want the new one to wait for quota", excluded, pods[0].Spec.NodeName, pods[1].Spec.NodeName)
	}
	if err := s.AwaitRollout(ctx, s.Name, allowed); err != nil {
		return err
	}
	r.Note("429", s.Throttled(time.Time{}))
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(2))
}
