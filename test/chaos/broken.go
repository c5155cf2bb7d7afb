//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// labelBroken is on the pods of broken releases, because kubectl drain selects pods only by their labels.
const labelBroken = "pace.test/broken"

// deletingFirst returns a workload of one pod for each strategy that deletes first.
func deletingFirst(s *stage.Stage) []client.Object {
	deployment := func(name string, maxSurge int) *appsv1.Deployment {
		d := ground.Deployment(s.Name, name, stage.Unmetered, 1)
		d.Spec.Template.Spec.TopologySpreadConstraints = nil
		d.Spec.Template.Labels[labelBroken] = "true"
		d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxSurge: new(intstr.FromInt(maxSurge)), MaxUnavailable: new(intstr.FromInt(1))}
		return d
	}
	recreate, db, agent := deployment("recreate", 0), deployment("db", 0), deployment("agent", 0)
	recreate.Spec.Strategy = appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType}
	agent.Spec.Template.Spec.NodeSelector = map[string]string{corev1.LabelHostname: s.Cluster.Nodes()[0].Name()}
	return []client.Object{
		recreate, deployment("no-surge", 0), deployment("all-unavailable", 1),
		&appsv1.StatefulSet{ObjectMeta: db.ObjectMeta, Spec: appsv1.StatefulSetSpec{Selector: db.Spec.Selector, Template: db.Spec.Template}},
		&appsv1.DaemonSet{ObjectMeta: agent.ObjectMeta, Spec: appsv1.DaemonSetSpec{Selector: agent.Spec.Selector, Template: agent.Spec.Template}},
	}
}

// breakReleases starts such workloads in a new namespace, and gives them a missing tag. It returns when all their holds fail.
func (r *round) breakReleases(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, calmDown)
	defer cancel()
	s, err := r.lab.New(ctx, fmt.Sprintf("r%d-%s", r.number, name), stage.Options{Limit: 10_000, Window: time.Hour})
	if err != nil {
		return err
	}
	r.broken = append(r.broken, s)
	workloads := deletingFirst(s)
	for _, w := range workloads {
		if err := s.Client.Create(ctx, w); err != nil {
			return fmt.Errorf("creating %s: %w", w.GetName(), err)
		}
	}
	_, err = s.AwaitPods(ctx, "", "all pods to be Ready", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == len(workloads) })
	if err := errors.Join(err, r.kubectl(ctx, "-n", s.Name, "set", "image", "deploy,sts,ds", "--all", "app="+s.Image("missing"))); err != nil {
		return err
	}
	_, err = s.AwaitPods(ctx, "", "all pre-pulls to fail", func(pods []corev1.Pod) bool {
		return stage.Count(pods, gate.KeptByPolicy)+len(r.watch.takenDown(s.Name)) >= len(workloads)
	})
	return err
}

// checkStayedUp reports the pods that broken releases have taken down.
func (r *round) checkStayedUp(s *stage.Stage) {
	lost := r.watch.takenDown(s.Name)
	r.logf("round %d  %s has lost %d of %d pods", r.number, s.Name, len(lost), len(deletingFirst(s)))
	for pod, at := range lost {
		r.violate(r.number, "a broken release took pod %s/%s down at %s", s.Name, pod, at.Format(time.TimeOnly))
	}
}
