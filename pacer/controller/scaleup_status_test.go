package controller

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/test/shop"
)

// storedScaleUp returns the only scale-up of the PullBudget, and the whole status.
func (b *bench) storedScaleUp() (v1alpha1.ScaleUpStatus, v1alpha1.PullBudgetStatus) {
	b.t.Helper()
	budget := shop.Budget(0)
	if err := b.client.Get(b.t.Context(), client.ObjectKeyFromObject(budget), budget); err != nil {
		b.t.Fatal(err)
	}
	if len(budget.Status.ScaleUps) != 1 {
		b.t.Fatalf("the status has the scale-ups %+v, want one", budget.Status.ScaleUps)
	}
	return budget.Status.ScaleUps[0], budget.Status
}

// The only node takes one pod, and has one. Eight more need nodes, with a quota of 5, and the autoscaler never answers.
func TestANewLeaderKeepsTheDeadlineOfAScaleUp(t *testing.T) {
	t.Parallel()
	node := shop.Node("n1")
	node.Labels["eks.amazonaws.com/nodegroup"] = "workers"
	node.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1")}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	running := &corev1.Pod{}
	running.Namespace = "other"
	running.Name = "running"
	running.Spec.NodeName = node.Name
	objects := []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(5), autoscalerConfigMap(), node, running}
	pods := []int{0, 1, 2, 3, 4, 5, 6, 7}
	for _, i := range pods {
		objects = append(objects, shop.Pod(i))
	}
	b := makeBench(t, interceptor.Funcs{}, objects...)
	take := func(after time.Duration) {
		t.Helper()
		if err := b.take(after); err != nil {
			t.Fatal(err)
		}
	}
	take(3 * time.Second)
	first, _ := b.storedScaleUp()
	if first.State != string(engine.ScaleUpNodesRequested) {
		t.Fatalf("the scale-up is %+v, want nodes to be requested", first)
	}

	b.clock.Step(first.Deadline.Sub(b.clock.Now()) / 2)
	b = b.restart()
	take(0)
	take(3 * time.Second)
	if second, _ := b.storedScaleUp(); second.State != first.State || !second.Deadline.Equal(first.Deadline) || len(b.held(pods...)) != len(pods) {
		t.Fatalf("the new leader holds the pods %v in %+v, want all in %+v", b.held(pods...), second, first)
	}

	take(first.Deadline.Sub(b.clock.Now()))
	last, status := b.storedScaleUp()
	condition := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionNodesRequested)
	if last.State != string(engine.ScaleUpUnanswered) || condition.Reason != "NoNodeCame" || len(b.held(pods...)) > 0 {
		t.Errorf("at the deadline the pods %v are held in %+v, with the condition %+v", b.held(pods...), last, condition)
	}
	if got := shop.Scrape(b.metrics)["pullpace_scale_up_state{pool=workers,state=Unanswered}"]; got != 1 {
		t.Errorf("the metric of the state is %v, want 1", got)
	}
}

func TestBootTimesOutlastAChangeOfLeader(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(100)
	budget.Status.BootTimes = v1alpha1.NewBootTimes([]engine.BootTime{{Pool: "general", Took: 40 * time.Second}})
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), budget)
	b.runCycles(3)
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(budget), budget); err != nil {
		t.Fatal(err)
	}
	if got := v1alpha1.BootTimeOf([]v1alpha1.PullBudget{*budget}, "general"); len(budget.Status.Accounts) == 0 || got != 40*time.Second {
		t.Errorf("the new leader has written %+v", budget.Status)
	}
}
