//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// heldObjects are objects that are held just as Pace holds them.
type heldObjects struct {
	deployment *appsv1.Deployment
	node       string
}

// holdByHand creates a Deployment whose fields Pace changes, and a tainted node.
func holdByHand(ctx context.Context, s *stage.Stage) (heldObjects, error) {
	b := heldObjects{node: s.Cluster.Nodes()[0].Name()}
	var err error
	if b.deployment, err = s.Deployment(ctx, "changed", 1); err != nil {
		return b, err
	}
	quarter, one := intstr.FromString("25%"), intstr.FromInt32(1)
	b.deployment.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: &quarter, MaxSurge: &one}
	b.deployment.Spec.ProgressDeadlineSeconds = new(int32(600))
	if err := s.Create(ctx, b.deployment); err != nil {
		return b, err
	}
	var imposed appsv1.Deployment
	if err := s.Client.Get(ctx, client.ObjectKeyFromObject(b.deployment), &imposed); err != nil {
		return b, fmt.Errorf("reading a Deployment: %w", err)
	}
	if _, saved := gate.SavedOf(&imposed); !saved || *imposed.Spec.ProgressDeadlineSeconds != gate.Lifted {
		return b, fmt.Errorf("no field of a Deployment was changed: %+v, deadline %d", imposed.Annotations, *imposed.Spec.ProgressDeadlineSeconds)
	}
	var node corev1.Node
	if err := s.Client.Get(ctx, client.ObjectKey{Name: b.node}, &node); err != nil {
		return b, fmt.Errorf("reading a node: %w", err)
	}
	before := node.DeepCopy()
	node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule})
	gate.MarkHeld(&node, time.Now().Add(time.Hour))
	if err := s.Client.Patch(ctx, &node, client.MergeFrom(before)); err != nil {
		return b, fmt.Errorf("tainting a node: %w", err)
	}
	return b, nil
}

// awaitFree waits until all of them are as they were.
func (b heldObjects) awaitFree(ctx context.Context, s *stage.Stage) error {
	return stage.Poll(ctx, "workloads and nodes to be as they were", func(ctx context.Context) (bool, string, error) {
		var d appsv1.Deployment
		var n corev1.Node
		err := errors.Join(s.Client.Get(ctx, client.ObjectKeyFromObject(b.deployment), &d),
			s.Client.Get(ctx, client.ObjectKey{Name: b.node}, &n))
		if err != nil {
			return false, "", err
		}
		var wrong []string
		if r := d.Spec.Strategy.RollingUpdate; rolloutFields(&d) != "25% 1 600" {
			wrong = append(wrong, fmt.Sprintf("deployment %s, %s, %d", r.MaxUnavailable, r.MaxSurge, *d.Spec.ProgressDeadlineSeconds))
		}
		if slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == v1alpha1.Taint }) {
			wrong = append(wrong, "the node is tainted")
		}
		for _, o := range []client.Object{&d, &n} {
			if o.GetLabels()[v1alpha1.LabelHeld] != "" || o.GetAnnotations()[v1alpha1.AnnotationSaved] != "" {
				wrong = append(wrong, fmt.Sprintf("%s is marked: %v", o.GetName(), o.GetAnnotations()))
			}
		}
		return len(wrong) == 0, strings.Join(wrong, "; "), nil
	})
}
