package controller

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

func budgetsIn(t *testing.T, c client.Reader) (budgets []v1alpha1.PullBudget, names []string) {
	t.Helper()
	var list v1alpha1.PullBudgetList
	if err := c.List(t.Context(), &list); err != nil {
		t.Fatal(err)
	}
	for _, b := range list.Items {
		names = append(names, b.Name)
	}
	return list.Items, names
}

// Pace makes a PullBudget for each registry and each login that it has, and takes one away when a person has written
// another.
func TestRegistriesGetPullBudgetsUntilPeopleWriteThem(t *testing.T) {
	t.Parallel()
	c := shop.Cluster().WithStatusSubresource(&v1alpha1.PullBudget{}).Build()
	r := &registries{client: c, logins: func(context.Context, string) ([]string, error) { return []string{"hub"}, nil }}
	hub := &ruleset.RegistryUse{}
	hub.Add(3, []corev1.LocalObjectReference{{Name: "hub"}, {Name: "of-another-registry"}})
	uses := map[string]*ruleset.RegistryUse{"docker.io": hub, "hub.corp": {Pods: 1}}
	expect := func(want ...string) {
		t.Helper()
		budgets, _ := budgetsIn(t, c)
		if err := r.update(t.Context(), budgets, uses); err != nil {
			t.Fatal(err)
		}
		if _, got := budgetsIn(t, c); cmp.Diff(want, got) != "" {
			t.Fatalf("PullBudgets %v, want %v", got, want)
		}
	}
	expect("docker-hub", "docker-hub-hub", "hub.corp")
	expect("docker-hub", "docker-hub-hub", "hub.corp")
	own := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "mine"}, Spec: v1alpha1.PullBudgetSpec{Registry: "hub.corp"}}
	if err := c.Create(t.Context(), own); err != nil {
		t.Fatal(err)
	}
	expect("docker-hub", "docker-hub-hub", "hub.corp", "mine") // what is known of the account is not written there yet
	own.Status.Accounts = []v1alpha1.AccountStatus{{Account: "hub.corp/anonymous"}}
	if err := c.Status().Update(t.Context(), own); err != nil {
		t.Fatal(err)
	}
	expect("docker-hub", "docker-hub-hub", "mine")
}

// emptyNodeGroup is a status of cluster-autoscaler.
const emptyNodeGroup = `
autoscalerStatus: Running
nodeGroups:
- name: workers
  health: {status: Healthy, cloudProviderTarget: 0, minSize: 0, maxSize: 10}
`

// The pod comes between two regular searches for registries, in a cluster with no PullBudget, whose only node group is empty.
func TestTheFirstPodFromDockerHubAsksForANodeOnlyWithQuota(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		remaining int64
		forbidden bool
		wantHeld  bool
		wantAsks  bool // for a node, with or without its gate
	}{
		"no quota is left": {wantHeld: true},
		"plenty is left":   {remaining: 100, wantAsks: true},
		"discovery is off": {forbidden: true, wantAsks: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			create := func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
				if _, isBudget := o.(*v1alpha1.PullBudget); isBudget && tc.forbidden {
					return apierrors.NewForbidden(schema.GroupResource{Resource: "pullbudgets"}, o.GetName(), errors.New("no role"))
				}
				return c.Create(ctx, o, options...)
			}
			autoscaler := autoscalerConfigMap()
			autoscaler.Data = map[string]string{"status": emptyNodeGroup}
			b := makeBench(t, interceptor.Funcs{Create: create}, shop.Policy(), shop.Namespace(nil), autoscaler)
			b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{
				Limit: 100, HasLimit: true, Remaining: core.Units(tc.remaining), HasRemaining: true, Window: time.Hour}}
			if err := errors.Join(b.take(0), b.client.Create(t.Context(), shop.Pod(1))); err != nil {
				t.Fatal(err)
			}
			b.see()
			for _, after := range []time.Duration{time.Millisecond, time.Millisecond, time.Second, time.Second} {
				if err := b.take(after); err != nil {
					t.Fatal(err)
				}
			}
			if held := len(b.held(1)) > 0; held != tc.wantHeld {
				t.Errorf("held: %t, want %t. Its annotations: %v", held, tc.wantHeld, b.pod(1).Annotations)
			}
			if asks := !gate.Gated(b.pod(1)) || gate.RequestsNode(b.pod(1)); asks != tc.wantAsks {
				t.Errorf("asks for a node: %t, want %t", asks, tc.wantAsks)
			}
			if probed := b.registry.probes > 0; probed == tc.forbidden {
				t.Errorf("%d probes were sent", b.registry.probes)
			}
		})
	}
}

func TestPodsThatAskForNodesUnpacedAreReportedUntilTheirRegistryIsDeclared(t *testing.T) {
	t.Parallel()
	passed := shop.Pod(1, func(p *corev1.Pod) {
		p.Spec.SchedulingGates = nil
		p.Spec.Containers[0].Image = "hub.corp/web:1"
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
	})
	b := makeBench(t, interceptor.Funcs{}, shop.Policy(), shop.Namespace(nil), passed)
	condition := func() *metav1.Condition {
		t.Helper()
		if err := errors.Join(b.take(10*time.Second), b.take(10*time.Second)); err != nil {
			t.Fatal(err)
		}
		return meta.FindStatusCondition(b.list(&v1alpha1.PacePolicy{})[0].(*v1alpha1.PacePolicy).Status.Conditions, v1alpha1.ConditionUnknownRegistry)
	}
	if c := condition(); c == nil || !strings.HasPrefix(c.Message, "1 pod ") || !strings.HasSuffix(c.Message, " Run: "+ruleset.PaceIt("hub.corp")) {
		t.Errorf("condition %+v, want the pod and the command", c)
	}
	if _, names := budgetsIn(t, b.client); len(names)+b.registry.probes > 0 {
		t.Errorf("PullBudgets %v and %d probes, want none", names, b.registry.probes)
	}
	declared := shop.Budget(5)
	declared.Spec.Registry = "hub.corp"
	if err := b.client.Create(t.Context(), declared); err != nil {
		t.Fatal(err)
	}
	if c := condition(); c != nil {
		t.Errorf("condition %+v, although the registry is declared", c)
	}
}
