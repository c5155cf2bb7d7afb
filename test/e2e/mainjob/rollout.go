//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// paced is the main job without any fault. The plugin starts one of the six rollouts.
func paced(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	names, err := s.Fleet(ctx, pulls/stage.Nodes-1)
	if err != nil {
		return err
	}
	// The sixth first runs an image without a limit, and is then rolled out.
	d, err := s.Deployment(ctx, "rolled", stage.Nodes)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.Containers[0].Image = stage.Unmetered
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	if err := s.Await(ctx, "rolled"); err != nil {
		return err
	}
	out := s.Kubectl(ctx, "pace", "rollout", "deploy/rolled", "-n", s.Name, "--image", "app="+s.Image("rolled"))
	if out.Code != 0 {
		return fmt.Errorf("rolling out: %s", out)
	}
	if err := s.Await(ctx, append(names, "rolled")...); err != nil {
		return err
	}
	r.Note("spread", s.Spread().Round(100*time.Millisecond))
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(pulls))
}

// minNodes is the default of placement.minNodes: on how many nodes pods stand at least.
const minNodes = 3

// followTheImage starts two pods for each node, three times. With three pulls an hour they use three nodes, even if they
// prefer separate nodes, as many charts say. They use all nodes only if they must be spread evenly.
func followTheImage(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	like := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "apart"}}
	apart := func(p *corev1.PodSpec) {
		p.TopologySpreadConstraints = nil
		p.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{
				Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: like}}}}}
	}
	var wrong error
	for _, w := range []struct {
		app   string
		edit  func(*corev1.PodSpec)
		pulls int64
	}{
		{"anywhere", func(p *corev1.PodSpec) { p.TopologySpreadConstraints = nil }, minNodes},
		{"apart", apart, minNodes},
		{"even", func(*corev1.PodSpec) {}, stage.Nodes},
	} {
		s, err := lab.New(ctx, lab.Case+"-"+w.app, stage.Options{Limit: w.pulls, Window: anHour})
		if err != nil {
			return err
		}
		d, err := s.Deployment(ctx, w.app, 2*stage.Nodes)
		if err != nil {
			return err
		}
		w.edit(&d.Spec.Template.Spec)
		if err := s.Create(ctx, d); err != nil {
			return err
		}
		if err := s.Await(ctx, w.app); err != nil {
			return err
		}
		got := s.Charges(w.app)
		r.Note(w.app, got)
		if got != w.pulls {
			wrong = errors.Join(wrong, fmt.Errorf("%d pods of %s were %d pulls, want %d", 2*stage.Nodes, w.app, got, w.pulls))
		}
		wrong = errors.Join(wrong, s.CheckNoneRefused())
	}
	return wrong
}

// ownSteps rolls out 8 pods that become available only after half a minute, with enough pulls for
// every node. The rollout must replace as many at a time as its strategy says: a quarter more than
// wanted and a quarter less, so 4. If Pace kept the old pods it would be 2.
func ownSteps(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const replicas, atOnce = 8, 4
	d, err := s.Deployment(ctx, "slow", replicas)
	if err != nil {
		return err
	}
	d.Spec.MinReadySeconds = 30
	d.Spec.Strategy = appsv1.DeploymentStrategy{} // the default
	if err := errors.Join(s.Create(ctx, d), s.Await(ctx, d.Name), s.Push(ctx, s.Image("next"))); err != nil {
		return err
	}
	if err := s.Kubectl(ctx, "set", "image", "deploy/slow", "app="+s.Image("next"), "-n", s.Name).Tells(0); err != nil {
		return err
	}
	replaced := int32(0)
	err = stage.Poll(ctx, "the first new pod to be available", func(ctx context.Context) (bool, string, error) {
		var sets appsv1.ReplicaSetList
		if err := s.Client.List(ctx, &sets, client.InNamespace(s.Name)); err != nil {
			return false, "", err
		}
		for _, rs := range sets.Items {
			if rs.Spec.Template.Spec.Containers[0].Image == s.Image("next") {
				if rs.Status.AvailableReplicas > 0 {
					return true, "", nil
				}
				replaced = max(replaced, rs.Status.Replicas)
			}
		}
		return false, fmt.Sprintf("%d new pods", replaced), nil
	})
	r.Note("at_once", int(replaced))
	if err == nil && replaced != atOnce {
		err = fmt.Errorf("%d pods were replaced at a time, want %d as without Pace", replaced, atOnce)
	}
	return errors.Join(err, s.CheckNoneRefused(), s.Await(ctx, d.Name))
}

// scaledMidHold scales Deployments up and down while their pods wait.
func scaledMidHold(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	for app, replicas := range map[string]int32{"steady": stage.Nodes, "grows": 2, "shrinks": stage.Nodes, "stops": stage.Nodes, "late": stage.Nodes} {
		d, err := s.Deployment(ctx, app, replicas)
		if err != nil {
			return err
		}
		// Pods without a grace period may cost others a 429, which deletedMidPull bounds.
		d.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(1))
		if err := s.Create(ctx, d); err != nil {
			return err
		}
	}
	// 18 pods need a pull and 8 are allowed, so 10 wait after the first wave.
	if _, err := s.AwaitCharged(ctx, 1); err != nil {
		return err
	}
	for app, replicas := range map[string]string{"grows": "4", "shrinks": "2", "stops": "0"} {
		if out := s.Kubectl(ctx, "scale", "deploy/"+app, "--replicas="+replicas, "-n", s.Name); out.Code != 0 {
			return fmt.Errorf("scaling: %s", out)
		}
	}
	if err := s.Await(ctx, "steady", "grows", "shrinks", "stops", "late"); err != nil {
		return err
	}
	// 4 + 4 + 2 + 0 + 4 pods are left and each has pulled. Up to 2 pods of "shrinks" and 4 of
	// "stops" may have pulled before they were removed.
	lowest, highest := int64(14), int64(20)
	if got := s.Charges(""); got < lowest || got > highest {
		return errors.Join(s.CheckNoneRefused(), fmt.Errorf("the nodes were charged %d units, want %d to %d", got, lowest, highest))
	}
	return s.CheckNoneRefused()
}
