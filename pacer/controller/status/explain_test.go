package status

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

// A user who may not read PullBudgets needs one explained pod in each workload.
func TestTheOldestPodOfAHoldIsToldFirst(t *testing.T) {
	t.Parallel()
	e := NewExplainer(nil, nil, clocktesting.NewFakePassiveClock(shop.Start))
	for i := range 500 {
		pod := shop.Pod(i)
		e.tell(inspect.PodID(pod), pod, explanation{reason: core.WaitingForBudget, held: true})
	}
	oldest := inspect.PodID(shop.Pod(7))
	e.putFirst(oldest)
	if id, _ := e.take(false); id != oldest {
		t.Errorf("told first is %s, want %s", id, oldest)
	}
}

// Some tools let a node take pods only when its condition says that it was released. Held pods by the hundred must not
// delay that.
func TestAReleasedNodeIsToldBeforeHeldPods(t *testing.T) {
	t.Parallel()
	var first client.Object
	c := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		SubResourcePatch: func(_ context.Context, _ client.Client, _ string, object client.Object, _ client.Patch, _ ...client.SubResourcePatchOption) error {
			if first == nil {
				first = object
			}
			return nil
		},
	}).Build()
	e := NewExplainer(c, events.NewFakeRecorder(1000), clocktesting.NewFakePassiveClock(shop.Start))
	for i := range 500 {
		pod := shop.Pod(i)
		e.tell(inspect.PodID(pod), pod, explanation{reason: core.WaitingForBudget, held: true})
	}
	node := shop.Node("new")
	e.tell(inspect.NodePodID(node), node, explanation{reason: core.Budget})
	e.next(t.Context(), false)
	if told, isNode := first.(*corev1.Node); !isNode || told.Name != "new" {
		t.Errorf("told first is %T, want the node that was released", first)
	}
}
