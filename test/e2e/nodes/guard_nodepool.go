//go:build linux

package nodes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
)

// addNodePool creates the NodePool of a run, with its first nodes. These register at once.
func (r *guardRun) addNodePool(ctx context.Context) error {
	if err := errors.Join(r.delayRegistration(ctx, 0), r.scene.addPool(ctx, nil)); err != nil {
		return err
	}
	requirements, err := json.Marshal(r.nodePoolRequirements())
	if err != nil {
		return fmt.Errorf("writing the requirements of a NodePool: %w", err)
	}
	patch := fmt.Sprintf(`{"template":{"metadata":{"annotations":{%q:"0s"}},"spec":{"nodeClassRef":{"name":%q},"requirements":%s}}}`,
		cluster.AnnotationReadyAfter, r.Name, requirements)
	if err := r.patchPool(ctx, patch); err != nil {
		return err
	}
	if err := r.addFirstNodes(ctx); err != nil {
		return err
	}
	return r.delayRegistration(ctx, r.setup.boot.fastest)
}

// delayRegistration sets how long the next nodes take. To delay their readiness would not do: a node of the KWOK provider registers
// without a Ready condition, so Kubernetes removes its not-ready taint at once, and the scheduler fills it while it boots.
func (r *guardRun) delayRegistration(ctx context.Context, delay time.Duration) error {
	return r.Apply(ctx, fmt.Sprintf(`apiVersion: karpenter.kwok.sh/v1alpha1
kind: KWOKNodeClass
metadata: {name: %s}
spec: {nodeRegistrationDelay: %s}
`, r.Name, delay))
}

func (r *guardRun) nodePoolRequirements() []corev1.NodeSelectorRequirement {
	capacityTypes := []string{"on-demand"}
	if r.setup.selectsSpot {
		capacityTypes = append(capacityTypes, "spot")
	}
	return []corev1.NodeSelectorRequirement{
		{Key: corev1.LabelInstanceTypeStable, Operator: corev1.NodeSelectorOpIn, Values: []string{instanceType}},
		{Key: labelCapacityType, Operator: corev1.NodeSelectorOpIn, Values: capacityTypes},
		{Key: corev1.LabelTopologyZone, Operator: corev1.NodeSelectorOpIn, Values: poolZones()},
	}
}

// addFirstNodes leaves empty nodes, one in each zone, by running pods that need a node each. For the first pods of the services
// alone, Karpenter would use only two of three zones.
func (r *guardRun) addFirstNodes(ctx context.Context) error {
	d, err := r.poolWorkload(ctx, "filler", int32(r.setup.firstNodes()))
	if err != nil {
		return err
	}
	container := &d.Spec.Template.Spec.Containers[0]
	container.Image = stage.Unmetered
	container.Resources.Requests[corev1.ResourceCPU] = resource.MustParse(oneANode)
	if len(r.setup.zones) > 0 {
		spreadOverZones(d)
	}
	if err := r.Create(ctx, d); err != nil {
		return err
	}
	if err := r.AwaitRollout(ctx, r.Name, d.Name); err != nil {
		return err
	}
	if out := r.Kubectl(ctx, "delete", "deployment", d.Name, "--cascade=foreground", "-n", r.Name); out.Code != 0 {
		return fmt.Errorf("emptying the first nodes: %s", out)
	}
	return nil
}
