package controller

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

// runningOn makes a pod run on a node.
func runningOn(node string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.SchedulingGates, p.Spec.NodeName = nil, node
		p.Status.Phase = corev1.PodRunning
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", Image: "acme/web:1", ImageID: "x", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	}
}

// Both pods of a workload run on the one node that has their image. The limit is 1 pull in ten minutes. They are at
// risk while another pod has taken that pull.
func TestWhatIsAtRiskIsToldWhileItIs(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(1)
	budget.Spec.Limit.Window.Duration = 10 * time.Minute
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), budget, shop.Node("n1"), shop.Node("n2"), shop.Pod(0, runningOn("n1")), shop.Pod(1, runningOn("n1")))
	atRisk := []v1alpha1.WorkloadAtRisk{{
		Workload: "Deployment/shop/web", Revision: "v1", Node: "n1", Waiting: 2, Pods: 2, ImageNodes: 1, ImageOn: []string{"n1"}, Account: "docker.io/anonymous", Need: 1,
	}}
	for _, step := range []struct {
		after time.Duration
		pulls bool
		want  []v1alpha1.WorkloadAtRisk
	}{{time.Second, false, nil}, {risksEvery, true, atRisk}, {11 * time.Minute, false, nil}} {
		if step.pulls {
			b.createPods(shop.Pod(2, runningOn("n2"), func(p *corev1.Pod) {
				p.Spec.Containers[0].Image, p.Labels, p.OwnerReferences = "acme/other:1", nil, nil
			}))
		}
		b.mustTake(step.after)
		got := b.list(&v1alpha1.PullBudget{})[0].(*v1alpha1.PullBudget).Status.AtRisk
		if got == nil || int(got.Workloads) != len(step.want) {
			t.Fatalf("after %v at risk are %+v, want %d", step.after, got, len(step.want))
		}
		if diff := cmp.Diff(step.want, got.Worst, cmpopts.EquateEmpty(), cmpopts.IgnoreFields(v1alpha1.WorkloadAtRisk{}, "Expected")); diff != "" {
			t.Errorf("after %v (-want +got):\n%s", step.after, diff)
		}
		if shown, ok := shop.Scrape(b.metrics)["pullpace_workloads_at_risk{budget=hub}"]; !ok || int(shown) != len(step.want) {
			t.Errorf("after %v the metric is %v (shown: %t), want %d", step.after, shown, ok, len(step.want))
		}
	}
}
