package controller

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

const (
	autoscalerImage = "registry.k8s.io/autoscaling/cluster-autoscaler:v1.34.3"
	startupTaint    = "--startup-taint=pullpace.dev/held"
)

// systemPod returns a running pod as the controller's cache has it.
func systemPod(t *testing.T, namespace, name, image string, command ...string) *corev1.Pod {
	t.Helper()
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID(name)}}
	p.Spec.NodeName = "old-0"
	p.Spec.Containers = []corev1.Container{{Name: "main", Image: image, Command: command[:min(len(command), 1)], Args: command[min(len(command), 1):]}}
	if _, err := tracking.NewTrimmer().Pod(p); err != nil {
		t.Fatal(err)
	}
	return p
}

func (b *bench) create(objects ...client.Object) {
	b.t.Helper()
	for _, o := range objects {
		if err := b.client.Create(b.t.Context(), o); err != nil {
			b.t.Fatal(err)
		}
	}
	b.see()
}

func (b *bench) nodesHeldCondition() metav1.Condition {
	b.t.Helper()
	var policy v1alpha1.PacePolicy
	if err := b.client.Get(b.t.Context(), client.ObjectKey{Name: "default"}, &policy); err != nil {
		b.t.Fatal(err)
	}
	return *meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.ConditionNodesHeld)
}

func TestNodeHoldsStopWhenAnAutoscalerAppearsThatLacksTheTaint(t *testing.T) {
	t.Parallel()
	autoscaler := func(namespace string, flags ...string) *corev1.Pod {
		return systemPod(t, namespace, "scaler"+strings.Repeat("-flag", len(flags)), autoscalerImage, append([]string{"./cluster-autoscaler"}, flags...)...)
	}
	const outside = "whose flags Pace cannot see"
	for name, tc := range map[string]struct {
		appears  []client.Object
		declared bool
		says     string // empty: nodes stay held
	}{
		"only its status":               {appears: []client.Object{autoscalerConfigMap()}, says: outside},
		"only its status, but declared": {appears: []client.Object{autoscalerConfigMap()}, declared: true},
		"without the flag":              {appears: []client.Object{autoscalerConfigMap(), autoscaler("kube-system")}, says: "pod kube-system/scaler"},
		"in another namespace":          {appears: []client.Object{autoscaler("scaling")}, says: "pod scaling/scaler"},
		"with the flag":                 {appears: []client.Object{autoscalerConfigMap(), autoscaler("kube-system", startupTaint)}},
		"with the flag, elsewhere":      {appears: []client.Object{autoscaler("scaling", startupTaint)}},
		"with the older flag":           {appears: []client.Object{autoscaler("kube-system", "--ignore-taint", v1alpha1.Taint)}},
		"with a prefix":                 {appears: []client.Object{autoscaler("kube-system", "--startup-taint-prefix=pullpace.dev/")}},
		"with the flag in a script":     {appears: []client.Object{systemPod(t, "kube-system", "sh", autoscalerImage, "sh", "-c", "exec /ca --startup-taint='pullpace.dev/held'")}},
		"with a status taint":           {appears: []client.Object{autoscaler("kube-system", "--status-taint=pullpace.dev/held")}, says: "does not know"},
		"with another taint":            {appears: []client.Object{autoscaler("kube-system", startupTaint+"-too")}, says: "does not know"},
		"one of two lacks the flag":     {appears: []client.Object{autoscaler("kube-system"), autoscaler("kube-system", startupTaint)}, says: "does not know"},
		"known only by its command":     {appears: []client.Object{systemPod(t, "machines", "ca", "quay.io/release:4", "cluster-autoscaler")}, says: "pod machines/ca"},
		"a tenant vouches for it":       {appears: []client.Object{autoscalerConfigMap(), autoscaler("shop", startupTaint)}, says: outside},
		"only its operator":             {appears: []client.Object{systemPod(t, "machines", "operator", "quay.io/cluster-autoscaler-operator:4")}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects := scaleUp(1, fourNewNodes()...)
			for _, o := range objects {
				if policy, ok := o.(*v1alpha1.PacePolicy); ok {
					policy.Spec.Nodes.AutoscalerKnowsTaint = tc.declared
				}
			}
			b := makeBench(t, interceptor.Funcs{}, objects...)
			b.runCycles(2)
			b.wantHeldNodes("before", "new-1", "new-2", "new-3")
			b.create(tc.appears...)
			b.poll(autoscalerUrgentInterval)
			b.runCycles(2)
			c := b.nodesHeldCondition()
			if tc.says == "" {
				if b.wantHeldNodes("afterwards", "new-1", "new-2", "new-3"); c.Status != metav1.ConditionTrue {
					t.Errorf("condition %+v, want True", c)
				}
				return
			}
			b.create(newNode("late"), newNode("tainted", registersHeld))
			b.runCycles(2)
			b.wantHeldNodes("afterwards")
			if got := releaseReason(b.node("new-3")); got != core.TaintUnknown {
				t.Errorf("released for %q, want TaintUnknown", got)
			}
			if c.Status != metav1.ConditionFalse || c.Reason != string(core.TaintUnknown) || !strings.Contains(c.Message, tc.says) {
				t.Errorf("condition %+v, want TaintUnknown that says %q", c, tc.says)
			}
			// Readiness rules wait for this condition.
			b.cycle.explainer.Flush(t.Context())
			isGranted := func(c corev1.NodeCondition) bool {
				return c.Type == v1alpha1.ConditionPullBudgetGranted && c.Status == corev1.ConditionTrue
			}
			if conditions := b.node("late").Status.Conditions; !slices.ContainsFunc(conditions, isGranted) {
				t.Errorf("a node that is not held has the conditions %+v", conditions)
			}
		})
	}
}

func TestNodeHoldsResumeWhenTheAutoscalerGetsTheFlag(t *testing.T) {
	t.Parallel()
	old := systemPod(t, "kube-system", "old", autoscalerImage)
	b := makeBench(t, interceptor.Funcs{}, scaleUp(1, old, autoscalerConfigMap())...)
	b.runCycles(2)
	if c := b.nodesHeldCondition(); c.Reason != string(core.TaintUnknown) {
		t.Fatalf("condition %+v without the flag, want TaintUnknown", c)
	}
	if err := b.client.Delete(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	b.cycle.feed.put(old, true)
	b.create(systemPod(t, "kube-system", "new", autoscalerImage, "./cluster-autoscaler", startupTaint))
	b.runCycles(1)
	b.create(fourNewNodes()...)
	b.runCycles(2)
	b.wantHeldNodes("with the flag", "new-1", "new-2", "new-3")
	if c := b.nodesHeldCondition(); c.Status != metav1.ConditionTrue {
		t.Errorf("condition %+v with the flag, want True", c)
	}
}

// The same trouble gets Events in an opted-in namespace, and none in another, nor on its node.
func TestOnlyOptedInNamespacesGetEvents(t *testing.T) {
	t.Parallel()
	for _, optedIn := range []bool{true, false} {
		namespace := shop.Namespace(nil)
		namespace.Labels["team"] = "shop"
		if !optedIn {
			delete(namespace.Labels, v1alpha1.LabelPace)
		}
		budget := shop.Budget(5)
		budget.Spec.Identity = v1alpha1.Credentials
		budget.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: []string{"hub"}, NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"team": "shop"}}}
		b := makeBench(t, interceptor.Funcs{}, namespace, shop.Policy(), budget, shop.Node("a"), shop.Deployment(), shop.Pod(1, failedPull("ErrImagePull", noSuch)))
		failing := feedback.View{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.NotFound, Failed: 1, Pods: 1}, Since: shop.Start}
		b.newEvents()
		status.NewAlarms(b.client, b.events, b.cycle.metrics).Report(t.Context(), b.cycle.summary(engine.Decision{Failing: []engine.Failing{
			{Workload: "Deployment/shop/web", Revision: "v1", View: failing}, {Node: "a", View: failing},
		}}))
		said := strings.Join(b.newEvents(), "\n")
		for _, reason := range []string{"ImageFailing", "PullsFailing", "IdentityMismatch"} {
			if strings.Contains(said, reason) != optedIn {
				t.Errorf("opted in: %t; the Events, which want %s only then:\n%s", optedIn, reason, said)
			}
		}
	}
}
