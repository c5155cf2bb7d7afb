package plugin

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/shop"
)

func policyIn(name string, mode v1alpha1.Mode, edit ...func(*v1alpha1.PacePolicy)) *v1alpha1.PacePolicy {
	p := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: newPolicy(mode, setup.Override{})}
	for _, e := range edit {
		e(p)
	}
	return p
}

func onlyIn(namespace string) func(*v1alpha1.PacePolicy) {
	return func(p *v1alpha1.PacePolicy) {
		p.Spec.NamespaceSelector = &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: namespace}}
	}
}

func optedInNamespace(name string) *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled, corev1.LabelMetadataName: name}}}
}

func bound(role string) client.Object {
	return &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: role}}
}

// modeHarness has the opted-in namespace shop. Its clock advances by a second with each look of a command that waits, and
// meanwhile is called then. The controller's heartbeat is fresh for as long as controllerWorks says.
type modeHarness struct {
	*harness
	clock           time.Time
	controllerWorks bool
	meanwhile       func()
}

func newModeHarness(t *testing.T, hooks interceptor.Funcs, objects ...client.Object) *modeHarness {
	t.Helper()
	h := &modeHarness{clock: now, controllerWorks: true, meanwhile: func() {}}
	hooks.Get = func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
		lease, isLease := obj.(*coordinationv1.Lease)
		if !isLease {
			return c.Get(ctx, key, obj, opts...)
		}
		h.clock = h.clock.Add(time.Second)
		h.meanwhile()
		*lease = *heartbeat(now.Add(-time.Hour))
		if h.controllerWorks {
			*lease = *heartbeat(h.clock)
		}
		return nil
	}
	h.harness = newHarness(t, hooks, append(objects, optedInNamespace("shop"))...)
	h.env.Now = func() time.Time { return h.clock }
	h.env.Tick = func(time.Duration) (<-chan time.Time, func()) {
		tick := make(chan time.Time)
		close(tick)
		return tick, func() {}
	}
	return h
}

func (h *modeHarness) expectMode(policy string, want v1alpha1.Mode) {
	h.t.Helper()
	if got := read(h.harness, &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: policy}}).Spec.Mode; got != want {
		h.t.Errorf("PacePolicy %s is in %s mode, want %s", policy, got, want)
	}
}

func (h *modeHarness) update(obj client.Object) {
	h.t.Helper()
	if err := h.client.Update(h.t.Context(), obj); err != nil {
		h.t.Fatal(err)
	}
}

func TestModeShowsEachPolicyWithItsNamespaces(t *testing.T) {
	t.Parallel()
	h := newModeHarness(t, interceptor.Funcs{}, optedInNamespace("web"), policyIn("a", v1alpha1.Shadow, onlyIn("web")), policyIn("b", ""))
	h.expect(h.run("mode"), ExitOK, "Shadow   web", "Enforce  shop")
	h.expect(h.run("mode", "-o", "name", "--policy", "b"), ExitOK, "pacepolicy.pullpace.dev/b")
	h.expectNone("/a")
	h.controllerWorks = false
	h.expect(h.run("mode"), ExitOK, "not running")
}

func TestModeRejectsWhatItCannotDo(t *testing.T) {
	t.Parallel()
	h := newModeHarness(t, interceptor.Funcs{}, policyIn("a", v1alpha1.Shadow), policyIn("b", v1alpha1.Shadow))
	h.expect(h.run("mode", "loud"), ExitUsage, "use shadow, enforce or off")
	h.expect(h.run("mode", "--force"), ExitUsage, "require a mode")
	h.expect(h.run("mode", "off", "--timeout=0"), ExitUsage, "above zero")
	h.expect(h.run("mode", "off", "--policy="), ExitUsage, "needs the name")
	h.expect(h.run("mode", "off", "--policy=c"), ExitError, `no PacePolicy "c"`)
	h.expect(h.run("mode", "enforce"), ExitUsage, "several PacePolicies (a, b)")
	h.controllerWorks = false
	h.expect(h.run("mode", "enforce", "--policy=a"), ExitError, "has not reconciled", "nothing was changed")
	h.expectMode("a", v1alpha1.Shadow)

	empty := newModeHarness(t, interceptor.Funcs{})
	empty.expect(empty.run("mode"), ExitOK, "no PacePolicy")
	empty.expect(empty.run("mode", "enforce"), ExitError, "no PacePolicy", "policy.mode")
}

func TestModeEnforceListsWhatChangesInThisCluster(t *testing.T) {
	t.Parallel()
	deletesFirst := func(p *v1alpha1.PacePolicy) { p.Spec.PullFirst = nil }
	holdsNodes := func(p *v1alpha1.PacePolicy) { p.Spec.Nodes = v1alpha1.InstalledNodes() }
	for name, tc := range map[string]struct {
		objects []client.Object
		says    []string
	}{
		"the defaults": {
			objects: []client.Object{policyIn("default", v1alpha1.Shadow), bound(manifests.Evictions), bound(manifests.PrePulls), budget(5)},
			says:    []string{"namespaces   shop\n", "docker.io", "up to 1d", "no running pod is evicted", "for held deletions", "nodes        none is changed"},
		},
		"without pull first": {
			objects: []client.Object{policyIn("default", v1alpha1.Shadow, deletesFirst), bound(manifests.PrePulls)},
			says:    []string{"pre-pulls    none"},
		},
		"without permissions": {
			objects: []client.Object{policyIn("default", v1alpha1.Shadow, holdsNodes)},
			says:    []string{"evictions    none", "pre-pulls    none", "nodes        none is changed"},
		},
		"with node holds": {
			objects: []client.Object{policyIn("default", v1alpha1.Off, holdsNodes), bound(installation.NodeWavesRole)},
			says:    []string{"any new node of the cluster may be tainted for up to 10m"},
		},
		"for no namespace": {
			objects: []client.Object{policyIn("default", v1alpha1.Shadow, onlyIn("web"))},
			says:    []string{"namespaces   none yet"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := tc.objects[0].(*v1alpha1.PacePolicy).Spec.Mode
			h := newModeHarness(t, interceptor.Funcs{}, tc.objects...)
			for _, dry := range []string{"--dry-run", "--dry-run=server"} {
				h.expect(h.run("mode", "enforce", dry), ExitOK, append(tc.says, "nothing was changed")...)
				h.expectMode("default", before)
			}
			h.expect(h.run("mode", "Enforce", "--context=prod"), ExitOK, append(tc.says, "is now in Enforce mode", "kubectl pace mode shadow --context=prod")...)
			h.expectMode("default", v1alpha1.Enforce)
			h.expect(h.run("mode", "enforce"), ExitOK, "in Enforce mode already")
		})
	}
}

func TestModeWaitsUntilTheControllerUsesIt(t *testing.T) {
	t.Parallel()
	h := newModeHarness(t, interceptor.Funcs{}, policyIn("default", v1alpha1.Shadow, func(p *v1alpha1.PacePolicy) { p.Generation = 2 }))
	h.expect(h.run("mode", "enforce", "--timeout=5s"), ExitPaused, "has not confirmed")
	h.expect(h.run("mode", "off", "--timeout=5s"), ExitPaused, "has not confirmed")
	h.expect(h.run("mode", "shadow", "--wait=false"), ExitOK, "is now in Shadow mode")
}

func TestModeShadowWaitsForTheReleases(t *testing.T) {
	t.Parallel()
	pod := shop.Pod(1)
	h := newModeHarness(t, interceptor.Funcs{}, policyIn("default", v1alpha1.Enforce), pod)
	h.expect(h.run("mode", "shadow", "--timeout=10s"), ExitPaused, "1 held pod will be released at once", "still held   1 pod", "expedite --all --now")
	h.expectMode("default", v1alpha1.Shadow)
	if !gate.Gated(read(h.harness, pod)) {
		t.Fatal("the command released a pod although the controller works")
	}

	releaseAt := h.clock.Add(5 * time.Second)
	h.meanwhile = func() {
		if h.clock.Equal(releaseAt) {
			gate.Release(pod, gate.ReleaseOptions{})
			h.update(pod)
		}
	}
	h.expect(h.run("mode", "off", "-o", "json"), ExitOK)
	var got view.Mode
	if err := json.Unmarshal(h.out.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if got.Result != view.ModeDone || got.Held.Pods != 1 || got.Left.Pods != 0 || got.Policies[0].Previous != "Shadow" || got.Policies[0].Mode != "Off" {
		t.Errorf("got %s", h.out.String())
	}
}

// The controller leaves its gate on a pod for as long as the pod has another one.
func TestModeRemovesTheGateBesideAnotherControllers(t *testing.T) {
	t.Parallel()
	pod := heldPod("api-1", "api")
	h := newModeHarness(t, interceptor.Funcs{}, policyIn("default", v1alpha1.Enforce), pod)
	h.expect(h.run("mode", "shadow"), ExitOK)
	if gates := read(h.harness, &corev1.Pod{ObjectMeta: pod.ObjectMeta}).Spec.SchedulingGates; len(gates) != 1 || gates[0].Name == v1alpha1.Gate {
		t.Errorf("the pod has the gates %v, want only the other controller's", gates)
	}
}

func TestModeEndsTheHoldsItselfIfTheControllerIsDown(t *testing.T) {
	t.Parallel()
	node := shop.Node("new")
	gate.HoldNode(node, now.Add(time.Minute))
	prePull := &v1alpha1.PrePull{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "mine"}}
	ownPod := shop.Pod(2, func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: v1alpha1.GroupVersion().String(), Kind: "PrePull", Name: "mine", Controller: new(true)}}
	})
	h := newModeHarness(t, interceptor.Funcs{}, policyIn("default", v1alpha1.Enforce), shop.Pod(1), shop.HeldDeployment(), node, prePull, ownPod)
	h.controllerWorks = false
	h.expect(h.run("mode", "off", "--dry-run"), ExitOK, "1 held pod", "1 node will", "1 Deployment will", "keep 1 pre-pull pod gated")
	if !gate.Gated(read(h.harness, shop.Pod(1))) {
		t.Fatal("a dry run released a pod")
	}
	h.expect(h.run("mode", "off"), ExitOK, "the controller is down")
	web := read(h.harness, &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}})
	if got, want := shop.Fields(web), shop.Fields(shop.Deployment()); got != want {
		t.Errorf("the Deployment has %s, want %s", got, want)
	}
	if gate.Gated(read(h.harness, &corev1.Pod{ObjectMeta: shop.Pod(1).ObjectMeta})) || gate.NodeHeld(read(h.harness, shop.Node("new"))) {
		t.Error("the pod or the node is still held")
	}
	read(h.harness, prePull)
}

func TestModeLeavesTheHoldsOfAnotherPolicy(t *testing.T) {
	t.Parallel()
	inWeb := func(p *corev1.Pod) { p.Namespace = "web" }
	h := newModeHarness(t, interceptor.Funcs{}, optedInNamespace("web"), policyIn("a", v1alpha1.Enforce, onlyIn("web")), policyIn("b", v1alpha1.Enforce), shop.Pod(1), shop.Pod(2, inWeb))
	h.controllerWorks = false
	h.expect(h.run("mode", "shadow", "--policy=a"), ExitOK, "1 held pod", "PacePolicy b stays in Enforce mode")
	isGated := func(p *corev1.Pod) bool { return gate.Gated(read(h.harness, &corev1.Pod{ObjectMeta: p.ObjectMeta})) }
	if !isGated(shop.Pod(1)) || isGated(shop.Pod(2, inWeb)) {
		t.Error("want only the pod in shop held")
	}
	h.expect(h.run("mode", "off"), ExitOK)
	h.expectMode("a", v1alpha1.Off)
	h.expectMode("b", v1alpha1.Off)
}

func TestModeLeavesAManagedPolicyToItsTool(t *testing.T) {
	t.Parallel()
	const chartValue = `policy.mode: "Off" in the chart's values`
	for name, tc := range map[string]struct {
		labels, annotations map[string]string
		says                []string
	}{
		"Helm": {
			annotations: map[string]string{"meta.helm.sh/release-name": "pace", "helm.sh/resource-policy": "keep"},
			says:        []string{"Helm (release pace)", chartValue, "the next upgrade"},
		},
		"Argo CD": {
			annotations: map[string]string{"argocd.argoproj.io/tracking-id": "infra_pace:pullpace.dev/PacePolicy:pullpace-system/default", "helm.sh/resource-policy": "keep"},
			says:        []string{chartValue, "argocd app set infra/pace --sync-policy none"},
		},
		"a HelmRelease of Flux": {
			labels:      map[string]string{"helm.toolkit.fluxcd.io/name": "pace", "helm.toolkit.fluxcd.io/namespace": "flux-system"},
			annotations: map[string]string{"meta.helm.sh/release-name": "pace", "helm.sh/resource-policy": "keep"},
			says:        []string{chartValue, `kubectl patch helmreleases.helm.toolkit.fluxcd.io pace -n flux-system --type merge -p '{"spec":{"suspend":true}}'`},
		},
		"a Kustomization of Flux": {
			labels: map[string]string{"kustomize.toolkit.fluxcd.io/name": "infra", "kustomize.toolkit.fluxcd.io/namespace": "flux-system"},
			says:   []string{`spec.mode: "Off" in the manifest`, "kubectl patch kustomizations.kustomize.toolkit.fluxcd.io infra -n flux-system"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			policy := policyIn("default", v1alpha1.Enforce)
			policy.Labels = tc.labels
			policy.Annotations = tc.annotations
			h := newModeHarness(t, interceptor.Funcs{}, policy)
			h.expect(h.run("mode", "off", "--policy=default"), ExitHold, append(tc.says, "kubectl pace mode off --force --policy default")...)
			h.expectMode("default", v1alpha1.Enforce)
			h.expect(h.run("mode", "off", "--force"), ExitOK, "may change the mode back")
			h.expectMode("default", v1alpha1.Off)
			h.expect(h.run("mode", "off"), ExitOK, "in Off mode already")
		})
	}
}

func TestModeNoticesThatASyncChangesItBack(t *testing.T) {
	t.Parallel()
	h := newModeHarness(t, interceptor.Funcs{}, policyIn("default", v1alpha1.Enforce), shop.Pod(1))
	h.meanwhile = func() {
		policy := read(h.harness, policyIn("default", ""))
		policy.Spec.Mode = v1alpha1.Enforce
		h.update(policy)
	}
	h.expect(h.run("mode", "shadow"), ExitError, "another client has set PacePolicy default to Enforce mode")
}

func TestModeDoesNotClaimWhatTheUserMayNotSee(t *testing.T) {
	t.Parallel()
	hooks := interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if _, isNodes := list.(*corev1.NodeList); isNodes {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "nodes"}, "", errText("kim may not"))
		}
		return c.List(ctx, list, opts...)
	}}
	h := newModeHarness(t, hooks, policyIn("default", v1alpha1.Enforce))
	h.expect(h.run("mode", "shadow"), ExitUnknown, "held nodes, because you lack the permission")
	h.expectNone("nothing is held")
	h.expectMode("default", v1alpha1.Shadow)
}

func TestModeWarnsOfARuleThatWouldBlockNewNodes(t *testing.T) {
	t.Parallel()
	rule := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "readiness.node.x-k8s.io/v1alpha1", "kind": "NodeReadinessRule", "metadata": map[string]any{"name": "pull-budget"},
		"spec": map[string]any{"conditions": []any{map[string]any{"type": v1alpha1.ConditionPullBudgetGranted}}},
	}}
	h := newModeHarness(t, interceptor.Funcs{}, rule, policyIn("default", v1alpha1.Enforce, func(p *v1alpha1.PacePolicy) { p.Spec.Nodes = v1alpha1.InstalledNodes() }))
	h.expect(h.run("mode", "shadow"), ExitOK, "NodeReadinessRule pull-budget waits")
}

func TestStatusSaysThatTheAutoscalerStopsNodeHolds(t *testing.T) {
	t.Parallel()
	h := newModeHarness(t, interceptor.Funcs{}, policyIn("default", v1alpha1.Enforce, func(p *v1alpha1.PacePolicy) {
		p.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionNodesHeld, Status: metav1.ConditionFalse, Reason: "TaintUnknown", Message: "no node is held"}}
	}))
	h.expect(h.run("status"), ExitOK, "TaintUnknown: no node is held")
}
