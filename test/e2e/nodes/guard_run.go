//go:build linux

package nodes

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/test/e2e/stage"
)

const (
	labelCapacityType = "karpenter.sh/capacity-type"
	// placeholder is the name of the workload with the low priority, and of its PriorityClass.
	placeholder = "placeholder"
)

// guardRun is the scale-up of a guardCluster in one namespace, which has its own pool and quota.
type guardRun struct {
	*scene
	setup guardCluster
	// group is nil if the pool is a NodePool.
	group    *nodeGroup
	services []*appsv1.Deployment
	// firstPulls is how many pulls the registry had served when the scale-up began.
	firstPulls int64
	statusErr  error
	outcome    guardOutcome
}

func newGuardRun(s *scene, c guardCluster) *guardRun {
	run := &guardRun{scene: s, setup: c}
	if c.usesClusterAutoscaler {
		run.group = newNodeGroup(s.Stage, c.firstNodes(), c.boot)
	}
	return run
}

// poolLabel returns the label whose value on the nodes of the pool is the name of the run.
func (r *guardRun) poolLabel() string {
	if r.group != nil {
		return labelGroup
	}
	return labelPool
}

func (r *guardRun) addPool(ctx context.Context) error {
	if err := r.RunAgent(ctx, r.poolLabel()); err != nil {
		return err
	}
	if r.group != nil {
		return r.group.create(ctx)
	}
	return r.addNodePool(ctx)
}

// startServices returns when the first pods run.
func (r *guardRun) startServices(ctx context.Context) error {
	if r.group != nil {
		if err := r.group.awaitDiscovered(ctx, r.setup.statusNamespace()); err != nil {
			return err
		}
	}
	for i := range guardServices {
		if err := r.addService(ctx, fmt.Sprint("service-", i)); err != nil {
			return err
		}
	}
	if err := r.scale(ctx, r.setup.firstReplicas); err != nil {
		return err
	}
	if r.setup.hasPlaceholder {
		if err := r.addPlaceholder(ctx); err != nil {
			return err
		}
	}
	err := stage.PollEvery(ctx, guardPollEvery, "the first pods to be ready", func(ctx context.Context) (bool, string, error) {
		p, err := r.progress(ctx)
		return p.isSettled() && p.ready == guardServices*r.setup.firstReplicas, fmt.Sprintf("%+v", p), err
	})
	r.firstPulls = r.Charges("")
	return err
}

// addService creates a Deployment without pods. They have a sidecar from a registry without a limit.
func (r *guardRun) addService(ctx context.Context, name string) error {
	d, err := r.poolWorkload(ctx, name, 0)
	if err != nil {
		return err
	}
	pod := &d.Spec.Template.Spec
	pod.Containers = append(pod.Containers, corev1.Container{Name: "sidecar", Image: stage.Unmetered})
	// Pace replaces a throttled pod whose sidecar runs only if it knows which container is the main one.
	metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, "kubectl.kubernetes.io/default-container", pod.Containers[0].Name)
	if len(r.setup.zones) > 0 {
		spreadOverZones(d)
	}
	r.services = append(r.services, d)
	return r.Create(ctx, d)
}

func spreadOverZones(d *appsv1.Deployment) {
	d.Spec.Template.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
		MaxSkew: 1, TopologyKey: corev1.LabelTopologyZone, WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: d.Spec.Selector,
	}}
}

func (r *guardRun) addPlaceholder(ctx context.Context) error {
	class := &schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: placeholder}, Value: -1}
	if err := r.Client.Create(ctx, class); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("creating a PriorityClass: %w", err)
	}
	d, err := r.poolWorkload(ctx, placeholder, 1)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.PriorityClassName = class.Name
	d.Spec.Template.Spec.Containers[0].Image = stage.Unmetered
	if err := r.Create(ctx, d); err != nil {
		return err
	}
	return r.AwaitRollout(ctx, r.Name, d.Name)
}

// poolWorkload returns a Deployment whose pods select the pool.
func (r *guardRun) poolWorkload(ctx context.Context, name string, replicas int32) (*appsv1.Deployment, error) {
	d, err := r.workload(ctx, name, replicas, guardPodCPU)
	if err != nil {
		return nil, err
	}
	selector := map[string]string{r.poolLabel(): r.Name}
	if r.setup.selectsSpot {
		selector[labelCapacityType] = "spot"
	}
	d.Spec.Template.Spec.NodeSelector = selector
	return d, nil
}

func (r *guardRun) scale(ctx context.Context, replicas int) error {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas))
	for _, d := range r.services {
		if err := r.Client.Patch(ctx, d, patch); err != nil {
			return fmt.Errorf("scaling %s: %w", d.Name, err)
		}
	}
	return nil
}

func (r *guardRun) scaleUp(ctx context.Context) error {
	began := time.Now()
	for step := range surgeSteps {
		if err := stage.Pass(ctx, time.Until(began.Add(time.Duration(step)*stepEvery))); err != nil {
			return err
		}
		if err := r.scale(ctx, r.setup.replicasAfter(step)); err != nil {
			return err
		}
	}
	if r.setup.checksStatus && !r.Options.NotPaced {
		r.statusErr = r.awaitState(ctx, engine.ScaleUpNodesComing)
	}
	return nil
}
