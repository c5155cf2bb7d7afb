package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/view"
)

func TestStatus(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(0), heldPod("api-1", "api"), heldPod("api-2", "api"), taintedNode())...)
	h.expect(h.run("status"), ExitOK, "Pace is holding 2 pods and 1 node.", "deploy/api", "WaitingForBudget", "20m", "needs 1, 0 free?[31m", "kubectl pace explain deploy/api -n shop")
	if strings.Contains(h.out.String(), "\x1b") {
		t.Error("an escape of the cluster reached the terminal")
	}
}

func TestStatusSaysWhatIsAtRisk(t *testing.T) {
	t.Parallel()
	hub, quay := budget(0), budget(0)
	quay.Name = "quay"
	backBy := metav1.NewTime(now.Add(25 * time.Minute))
	api := v1alpha1.WorkloadAtRisk{Workload: "Deployment/shop/api", Node: "n1", Waiting: 1, Pods: 1, ImageNodes: 1, ImageOn: []string{"n1"}, Account: "docker.io/anonymous", Need: 1}
	web := v1alpha1.WorkloadAtRisk{Workload: "Deployment/shop/web", Node: "n1\x1b[2J", Waiting: 5, Pods: 8, ImageNodes: 2, ImageOn: []string{"n1", "n2"}, Account: "quay.io/anonymous", Need: 1,
		Expected: &v1alpha1.Forecast{From: backBy, To: backBy}}
	hub.Status.AtRisk = &v1alpha1.AtRiskStatus{Workloads: 12, Worst: []v1alpha1.WorkloadAtRisk{api}}
	quay.Status.AtRisk = &v1alpha1.AtRiskStatus{Workloads: 1, Worst: []v1alpha1.WorkloadAtRisk{web}}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(hub, quay)...)
	h.env.Location = time.FixedZone("", 3600)
	h.expect(h.run("status"), ExitOK,
		"at risk      shop/deploy/web: if n1?[2J is lost, 5 of 8 pods will wait until 15:35. The image is only on n1 and n2, and quay.io has no quota left.\n"+
			"at risk      shop/deploy/api: if n1 is lost, its only pod will wait for quota. The image is only on n1, and Docker Hub has no quota left."+
			" and 11 more\n")
	h.expect(h.run("status", "-o", "json"), ExitOK, `"workloads": 13`, `"workload": "deploy/web"`)
	h = newHarness(t, interceptor.Funcs{}, pacedCluster(budget(0))...) // a controller that says nothing about it
	if h.expect(h.run("status"), ExitOK); strings.Contains(h.out.String(), "at risk") {
		t.Errorf("names a risk that nobody reported:\n%s", h.out.String())
	}
}

func TestStatusSaysWhatIsCrowded(t *testing.T) {
	t.Parallel()
	hub, quay := budget(0), budget(0)
	quay.Name = "quay"
	hub.Status.Crowded = &v1alpha1.CrowdedStatus{Workloads: 4, Worst: []v1alpha1.CrowdedWorkload{
		{Workload: "Deployment/shop/web", Pods: 8, Fullest: 4, Nodes: 2, Spread: 6},
		{Workload: "Deployment/shop/api", Pods: 8, Fullest: 3, Nodes: 6, Spread: 6},
	}}
	quay.Status.Crowded = &v1alpha1.CrowdedStatus{Workloads: 1, Worst: []v1alpha1.CrowdedWorkload{
		{Workload: "Deployment/shop/cart", Pods: 3, Fullest: 2, Nodes: 2, Spread: 3},
	}}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(hub, quay)...)
	h.expect(h.run("status"), ExitOK,
		"concentrated shop/deploy/cart: to save pulls, 3 pods run on 2 nodes instead of 3, with 2 on one node. They stay there until the next rollout.\n"+
			"concentrated shop/deploy/web: to save pulls, 8 pods run on 2 nodes instead of 6, with 4 on one node. They stay there until the next rollout.\n"+
			"concentrated shop/deploy/api: to save pulls, 8 pods run on 6 nodes, with 3 on one node. They stay there until the next rollout."+
			" and 2 more\n")
	h.expect(h.run("status", "-o", "json"), ExitOK, `"workloads": 5`, `"spread": 6`)
}

func TestStatusSaysWhetherTheGateWorksAndWhatSlippedBy(t *testing.T) {
	t.Parallel()
	asked := metav1.NewTime(now.Add(-40 * time.Second))
	policy := func(status metav1.ConditionStatus, reason, message string) *v1alpha1.PacePolicy {
		p := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "proven"}}
		p.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionGateActive, Status: status, Reason: reason, Message: message}}
		p.Status.GateAskedAt = &asked
		return p
	}
	slipped := policy(metav1.ConditionFalse, "NotCalled", "the webhook did not answer\x1b[2J")
	slipped.Status.Slipped, slipped.Status.NewestSlipped = 7, []string{"shop/api-7", "shop/api-6"}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(policy(metav1.ConditionTrue, "Proven", "a dry-run pod was gated in 7 ms"))...)
	h.expect(h.run("status"), ExitOK, "gate         active: a dry-run pod was gated in 7 ms (checked 40s ago)")
	if strings.Contains(h.out.String(), "bypassed") {
		t.Errorf("says that pods started without a gate, and there are none:\n%s", h.out.String())
	}
	h = newHarness(t, interceptor.Funcs{}, pacedCluster(slipped)...)
	h.expect(h.run("status"), ExitOK, "The admission webhook is not gating pods, so new pods start without being paced", "NOT active: the webhook did not answer?[2J",
		"7 pods bypassed the admission webhook", "shop/api-7, shop/api-6, ...")
	h.expect(h.run("status", "-o", "json"), ExitOK, `"state": "broken"`, `"pods": 7`)
}

func TestStatusNamesWhatItMayNotSee(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if _, ok := list.(*corev1.NodeList); ok {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "nodes"}, "", errText(`User "kim" cannot list resource "nodes" in API group "" at the cluster scope`))
		}
		return c.List(ctx, list, opts...)
	}}, pacedCluster()...)
	h.expect(h.run("status"), ExitOK, `held nodes: forbidden: user "kim" cannot list nodes in the whole cluster`)
}

// A user who may only read one namespace sees the pods that wait there. The answer does not deny what this user may not
// see.
func TestStatusSaysNothingOfWhatItMayNotSee(t *testing.T) {
	t.Parallel()
	no := func(namespace string) error {
		if namespace == "shop" {
			return nil
		}
		return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "", errText(`User "kim" cannot list resource "pods" in API group "" at the cluster scope`))
	}
	h := newHarness(t, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			o := &client.ListOptions{}
			return errors.Join(no(o.ApplyOptions(opts).Namespace), c.List(ctx, list, opts...))
		},
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, object client.Object, opts ...client.GetOption) error {
			if err := no(key.Namespace); err != nil {
				return err
			}
			return c.Get(ctx, key, object, opts...)
		},
	}, pacedCluster(budget(0), heldPod("api-1", "api"), heldPod("api-2", "api"))...)
	h.expect(h.run("status"), ExitOK, "Pace is holding 2 pods that you have permission to see.", "controller   not known", "webhook      not known", "opted in     not known", "kubectl pace explain deploy/api -n shop")
	if strings.Contains(h.out.String(), "not installed") {
		t.Errorf("denies what it cannot know:\n%s", h.out.String())
	}
}

func TestStatusTellsOfWhatARemovedPaceLeft(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, heldPod("api-1", "api"))
	h.expect(h.run("status"), ExitOK, "Pace is not installed, but 1 pod is still held. To release it, run `kubectl pace uninstall`.")
}

// shadowPolicy has counted in mode Shadow for two days.
func shadowPolicy() *v1alpha1.PacePolicy {
	p := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "watching"}, Spec: v1alpha1.PacePolicySpec{Mode: v1alpha1.Shadow}}
	hour := func(ago time.Duration, c v1alpha1.ShadowCounts) v1alpha1.ShadowHour {
		return v1alpha1.ShadowHour{Start: metav1.NewTime(now.Add(-ago).Truncate(time.Hour)), ShadowCounts: c}
	}
	p.Status.Shadow = &v1alpha1.ShadowStatus{
		Since: metav1.NewTime(now.Add(-48 * time.Hour)),
		ShadowCounts: v1alpha1.ShadowCounts{Pods: 100, Rollouts: 9, HeldForNothing: 3, Throttled: 500, Saved: 480, Paged: 5,
			LongestSeconds: 7200, LongestWorkload: "Deployment/shop/old"},
		Hours: []v1alpha1.ShadowHour{
			hour(20*time.Hour, v1alpha1.ShadowCounts{Pods: 30, Rollouts: 3, Throttled: 90, Saved: 80, LongestSeconds: 1320, LongestWorkload: "Deployment/shop/api"}),
			hour(time.Hour, v1alpha1.ShadowCounts{Pods: 7, Rollouts: 1, HeldForNothing: 1, Throttled: 10, Saved: 10, Paged: 2, LongestSeconds: 60, LongestWorkload: "Deployment/shop/web"}),
		},
		Workloads: []v1alpha1.ShadowWorkload{{Workload: "Deployment/shop/api", Pods: 30}},
		Holds: []v1alpha1.ShadowHold{{Workload: "Deployment/shop/api", Pods: 12, Reason: "WaitingForBudget", Message: "0 free",
			Since:    metav1.NewTime(now.Add(-5 * time.Minute)),
			Expected: &v1alpha1.Forecast{From: metav1.NewTime(now.Add(20 * time.Minute)), To: metav1.NewTime(now.Add(40 * time.Minute))}}},
	}
	return p
}

func TestStatusShadow(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(shadowPolicy())...)
	h.expect(h.run("status", "--shadow"), ExitOK, "37 pods in 4 rollouts, 0 nodes; longest 22m (shop/deploy/api); nothing in kube-system",
		"90 of 100 throttled pulls (429)", "1 pod (", "KubePodNotReady 2x", "kubectl pace mode enforce --policy watching")
	h.expect(h.run("status", "--shadow", "--since", "2h"), ExitOK, "7 pods in 1 rollout", "10 of 10 throttled pulls", "longest 5m (shop/deploy/api)")
	h.expect(h.run("status", "--shadow", "--since", "200h"), ExitOK, "100 pods in 9 rollouts", "480 of 500 throttled pulls", "longest 2h (shop/deploy/old)", "(2d ago)")
	h.expect(h.run("status", "--shadow", "-o", "name"), ExitOK, "pacepolicy.pullpace.dev/watching")
	if code := h.run("status", "--shadow", "-o", "json"); code != ExitOK {
		t.Fatal(h.err.String())
	}
	var model view.Shadow
	if err := json.Unmarshal(h.out.Bytes(), &model); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"watching"}, model.Watching); diff != "" || model.Pods != 37 || len(model.Holds) != 1 {
		t.Errorf("%+v", model)
	}
	h.expect(h.run("status", "--since", "2h"), ExitUsage, "--since requires --shadow")
	h.expect(h.run("status", "--shadow", "--since", "0s"), ExitUsage, "above zero")
}

func TestStatusShadowAfterItWasSwitchedOn(t *testing.T) {
	t.Parallel()
	p := shadowPolicy()
	p.Spec.Mode = v1alpha1.Enforce
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(p)...)
	h.expect(h.run("status", "--shadow"), ExitOK, "37 pods")
	if strings.Contains(h.out.String(), "kubectl patch") {
		t.Errorf("asks to switch on what is on:\n%s", h.out.String())
	}
	h = newHarness(t, interceptor.Funcs{}, pacedCluster()...)
	h.expect(h.run("status", "--shadow"), ExitOK, "There is nothing to report")
}
