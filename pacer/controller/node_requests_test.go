package controller

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

func threeHeldPods(t *testing.T, funcs interceptor.Funcs) *bench {
	return makeBench(t, funcs, shop.Budget(0), shop.Policy(), shop.Namespace(nil), shop.Deployment(), shop.Pod(0), shop.Pod(1), shop.Pod(2))
}

// requestNodesFor acts on a decision that wants nodes for that many of the three pods, and returns the marked ones.
func (b *bench) requestNodesFor(pods int) []int {
	b.t.Helper()
	d := engine.Decision{ID: "d", At: shop.Start, Holds: []engine.Hold{{Group: webGroup(b), Count: 3, NodesFor: pods}}}
	b.cycle.releaser.requestNodes(b.t.Context(), d)
	return slices.DeleteFunc([]int{0, 1, 2}, func(i int) bool { return !gate.RequestsNode(b.pod(i)) })
}

func TestMarksFollowTheDecisionAcrossLeaders(t *testing.T) {
	t.Parallel()
	b := threeHeldPods(t, interceptor.Funcs{})
	for _, want := range [][]int{{0, 1}, {0, 1, 2}, {0}, {}} {
		if got := b.requestNodesFor(len(want)); !slices.Equal(got, want) || len(b.held(0, 1, 2)) != 3 {
			t.Fatalf("pods %v are marked and %v gated, want %v and all", got, b.held(0, 1, 2), want)
		}
		b = b.restart()
	}
}

func TestAPodThatLostItsGateMeanwhileIsNotMarked(t *testing.T) {
	t.Parallel()
	b := threeHeldPods(t, interceptor.Funcs{})
	released := b.pod(1)
	released.Spec.SchedulingGates = nil
	if err := b.client.Update(t.Context(), released); err != nil {
		t.Fatal(err)
	}
	if got := b.requestNodesFor(3); !slices.Equal(got, []int{0, 2}) {
		t.Errorf("pods %v are marked, want 0 and 2", got)
	}
}

func TestARefusedMarkIsAnnouncedOnce(t *testing.T) {
	t.Parallel()
	b := threeHeldPods(t, interceptor.Funcs{
		SubResourcePatch: func(_ context.Context, _ client.Client, _ string, o client.Object, _ client.Patch, _ ...client.SubResourcePatchOption) error {
			return apierrors.NewForbidden(corev1.Resource("pods"), o.GetName(), errors.New("denied by a policy"))
		},
	})
	b.requestNodesFor(3)
	if said := strings.Join(b.newEvents(), "\n"); strings.Count(said, "does not let Pace ask for nodes") != 1 {
		t.Errorf("want one warning for the workload, got:\n%s", said)
	}
}
