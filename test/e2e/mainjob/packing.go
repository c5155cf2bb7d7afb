//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

const shrinkingApp = "shrinking"

// scaledDown packs 7 pods on two nodes, and then scales them to 3. The ReplicaSet controller ranks its pods only once, so left
// alone it deletes all four of the fuller node.
func scaledDown(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	control, err := s.New(ctx, s.Name+"-alone", stage.Options{NotPaced: true, NoBudget: true})
	if err != nil {
		return err
	}
	alone, err := shrink(ctx, control, func(p *corev1.PodSpec) {
		two := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{stage.FakeWorker(0), stage.FakeWorker(1)}}
		p.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{two}}},
		}}}
	})
	if err != nil {
		return fmt.Errorf("without Pace: %w", err)
	}
	paced, err := shrink(ctx, s, func(p *corev1.PodSpec) { p.TopologySpreadConstraints = nil })
	if err != nil {
		return err
	}
	r.Note("pods", paced)
	r.Note("pods_without_pace", alone)
	switch {
	case len(alone) != 1:
		return fmt.Errorf("without Pace the pods remain on %v, so the case shows nothing", alone)
	case len(paced) != 2:
		return fmt.Errorf("the pods remain on %v, want two nodes", paced)
	}
	return errors.Join(s.CheckNoneRefused(),
		s.Says(ctx, 0, []string{"PackedUntilRollout"}, "get", "events", "-n", s.Name, "--field-selector", "involvedObject.kind=Deployment,type=Warning"))
}

// shrink starts 4 + 3 pods, scales them to 3, and returns how many each node has then.
func shrink(ctx context.Context, s *stage.Stage, edit func(*corev1.PodSpec)) (map[string]int, error) {
	const before, after = 7, 3
	d, err := s.Deployment(ctx, shrinkingApp, before)
	if err != nil {
		return nil, err
	}
	edit(&d.Spec.Template.Spec)
	if err := s.Create(ctx, d); err != nil {
		return nil, err
	}
	if err := s.Await(ctx, shrinkingApp); err != nil {
		return nil, err
	}
	pods, err := s.Pods(ctx, shrinkingApp)
	if err != nil {
		return nil, err
	}
	if byNode := stage.ReadyByNode(pods); !slices.Equal(slices.Sorted(maps.Values(byNode)), []int{3, 4}) {
		return nil, fmt.Errorf("the pods run on %v, want 4 + 3", byNode)
	}
	if err := s.Kubectl(ctx, "scale", "deploy/"+shrinkingApp, fmt.Sprint("--replicas=", after), "-n", s.Name).Tells(0); err != nil {
		return nil, err
	}
	pods, err = s.AwaitPods(ctx, shrinkingApp, "the other pods to be gone", func(pods []corev1.Pod) bool { return len(pods) == after })
	return stage.ReadyByNode(pods), err
}

// onePrivatePull is a stage whose images need a login, and whose first pod spends the quota.
func onePrivatePull() stage.Options {
	return stage.Options{Limit: 100, Taken: 99, Window: anHour, Login: true, Strict: true}
}

// foreignPrivateImage starts two pods with a private image that one node has, while the quota is spent. Pace sends the pod of the
// owner's namespace there. It must choose no node for the pod of another namespace, whose own pull would be denied.
func foreignPrivateImage(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	const app = "private"
	if err := errors.Join(s.Deploy(ctx, app, 1), s.Await(ctx, app)); err != nil {
		return err
	}
	if err := s.AwaitAccount(ctx, "the quota to be spent", func(a v1alpha1.AccountStatus) bool { return a.Remaining == 0 }); err != nil {
		return err
	}
	stranger, err := s.OtherNamespace(ctx, "stranger", true)
	if err != nil {
		return err
	}
	// The PullBudget selects pods by the name of their pull secret.
	if err := s.PullSecret(ctx, stranger.Name, s.Name, s.Host.Name(), "stranger", "wrong"); err != nil {
		return err
	}
	const copied = "copied"
	for _, side := range []*stage.Stage{stranger, s} {
		d := ground.Deployment(side.Name, copied, s.Image(app), 1)
		d.Spec.Template.Spec.TopologySpreadConstraints = nil
		d.Spec.Template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: s.Name}}
		if err := side.Create(ctx, d); err != nil {
			return err
		}
		_, err := side.AwaitPods(ctx, copied, "the pod to get a node or to wait for quota", func(pods []corev1.Pod) bool {
			return len(pods) > 0 && (pods[0].Spec.NodeName != "" || stage.HeldReason(&pods[0]) == core.WaitingForBudget)
		})
		if err != nil {
			return err
		}
	}
	own, err := s.Pods(ctx, copied)
	if err != nil {
		return err
	}
	if stage.Count(own, gate.Placed) == 0 {
		return errors.New("the owner's pod got no node from Pace, so the case shows nothing")
	}
	foreign, err := stranger.Pods(ctx, copied)
	for i := range foreign {
		if p := &foreign[i]; gate.Placed(p) || p.Spec.Affinity != nil {
			return fmt.Errorf("the stranger's pod %s got the node %s from Pace", p.Name, p.Spec.NodeName)
		}
	}
	return err
}
