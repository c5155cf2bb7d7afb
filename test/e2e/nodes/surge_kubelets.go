//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// booting is a taint of nodes that take no pods yet.
const booting = "node.cloudprovider.kubernetes.io/uninitialized:NoSchedule"

// surgedOnKubelets starts 4 services of 4 pods on 4 new nodes with kubelets. On two nodes each they need 8 pulls, which is the quota.
// Karpenter cannot make such nodes, so the case opens them once all pods look unschedulable.
func surgedOnKubelets(ctx context.Context, s *scene, r *suite.Report) error {
	if err := s.patchPool(ctx, fmt.Sprintf(`{"limits":{"cpu":"0"},"template":{"metadata":{"labels":{%q:%q}}}}`, labelGroup, s.Name)); err != nil {
		return err
	}
	f := &fleet{Stage: s.Stage}
	names := f.namesOf("kubelet", kubeletNodes)
	group, starting := errgroup.WithContext(ctx)
	for i, machine := range stage.Machines(kubeletNodes) {
		machine.Name = names[i]
		machine.Labels = map[string]string{labelGroup: s.Name}
		machine.Taints = []string{stage.PoolTaint + "=" + s.Name + ":NoSchedule", booting}
		group.Go(func() error { return s.AddNode(starting, machine) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	var node corev1.Node
	if err := s.Client.Get(ctx, client.ObjectKey{Name: names[0]}, &node); err != nil {
		return fmt.Errorf("reading a node: %w", err)
	}
	paced, err := s.surgeOnto(ctx, &node)
	r.Note("paced", paced)
	if err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "delete", "deployments", "--all", "--cascade=foreground", "-n", s.Name); out.Code != 0 {
		return fmt.Errorf("emptying the nodes: %s", out)
	}
	control, err := s.unpaced(ctx)
	if err != nil {
		return err
	}
	alone, err := control.surgeOnto(ctx, &node)
	r.Note("alone", alone)
	if err == nil && (paced.throttled > 0 || alone.throttled == 0 || paced.pulls >= alone.pulls) {
		err = fmt.Errorf("with Pace %s and without %s, want fewer pulls, and 429s only without", paced, alone)
	}
	return err
}

// surgeOnto runs the services on the nodes that are like one node.
func (s *scene) surgeOnto(ctx context.Context, like *corev1.Node) (surgeOutcome, error) {
	const each = 4
	taint := func(change string) error {
		if out := s.Kubectl(ctx, "taint", "nodes", "--overwrite", "-l", labelGroup+"="+like.Labels[labelGroup], change); out.Code != 0 {
			return fmt.Errorf("tainting the nodes: %s", out)
		}
		return nil
	}
	if err := taint(booting); err != nil {
		return surgeOutcome{}, err
	}
	for i := range fewServices {
		d, err := s.workload(ctx, fmt.Sprint("service-", i), each, fmt.Sprintf("%dm", like.Status.Allocatable.Cpu().MilliValue()*9/10/each))
		if err != nil {
			return surgeOutcome{}, err
		}
		d.Spec.Template.Spec.NodeSelector = map[string]string{labelGroup: like.Labels[labelGroup]}
		if err := s.Create(ctx, d); err != nil {
			return surgeOutcome{}, err
		}
	}
	_, err := s.awaitServices(ctx, fewServices*each, "unschedulable", func(p *corev1.Pod) bool {
		return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Reason == corev1.PodReasonUnschedulable })
	})
	if err := errors.Join(err, taint(booting+"-")); err != nil {
		return surgeOutcome{}, err
	}
	return s.measureSurge(ctx, fewServices*each, inspect.PullFails) // no quota returns during the case
}
