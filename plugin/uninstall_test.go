package plugin

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/plugin/cluster"
)

// installedCluster has an installation with held pods and a held node. Its controller does not work.
func installedCluster(t *testing.T) *harness {
	t.Helper()
	saved := deployment("web")
	saved.Annotations[v1alpha1.AnnotationSaved] = `{"maxUnavailable":"25%","progressDeadlineSeconds":600}`
	saved.Annotations[v1alpha1.AnnotationPaused] = `{"by":"kim","reason":"leaks"}`
	h := newHarness(t, readyDeployments(), deployment("api"), saved, heldPod("api-1", "api"), heldPod("api-2", "api"), taintedNode(), budget(1))
	h.expect(h.run("install"), ExitOK)
	return h
}

func TestUninstallLeavesNothing(t *testing.T) {
	t.Parallel()
	h := installedCluster(t)
	h.expect(h.run("uninstall", "--now"), ExitOK, "2 pods released", "1 node untainted",
		"left behind  0 gates, 0 taints, 0 pauses, 0 annotations, 0 webhooks, 0 roles   (searched 1 nodes, 2 pods, 3 workloads)",
		"kept         3 CRDs, 1 PullBudget, 1 PacePolicy")
	pod := read(h, heldPod("api-1", "api"))
	if len(pod.Spec.SchedulingGates) != 1 || pod.Annotations["kept"] != "yes" || len(pod.Annotations) != 1 {
		t.Errorf("gates %v, annotations %v", pod.Spec.SchedulingGates, pod.Annotations)
	}
	web := read(h, deployment("web"))
	if web.Spec.Strategy.RollingUpdate == nil || web.Spec.Strategy.RollingUpdate.MaxUnavailable.String() != "25%" || web.Spec.ProgressDeadlineSeconds == nil || *web.Spec.ProgressDeadlineSeconds != 600 {
		t.Errorf("not restored: %+v", web.Spec.Strategy)
	}
	if worker := read(h, taintedNode()); len(worker.Spec.Taints) != 1 || len(worker.Status.Conditions) != 1 {
		t.Errorf("taints %v, conditions %v, want one of others each", worker.Spec.Taints, worker.Status.Conditions)
	}
	read(h, &apiextensionsv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: "pullbudgets.pullpace.dev"}})
	h.expect(h.run("uninstall", "--now", "--crds"), ExitOK, "customresourcedefinition/pullbudgets.pullpace.dev")
}

func TestAPolicyThatStaysNoLongerSaysThatItGates(t *testing.T) {
	t.Parallel()
	h := installedCluster(t)
	policy := read(h, &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}})
	policy.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionGateActive, Status: metav1.ConditionTrue}}
	if err := h.client.Update(t.Context(), policy); err != nil {
		t.Fatal(err)
	}
	// This fake keeps the status of a policy in the object itself.
	h.client = interceptor.NewClient(h.client, interceptor.Funcs{
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, obj client.Object, patch client.Patch, options ...client.SubResourcePatchOption) error {
			if _, isPolicy := obj.(*v1alpha1.PacePolicy); isPolicy {
				return c.Patch(ctx, obj, patch)
			}
			return c.SubResource(name).Patch(ctx, obj, patch, options...)
		},
	})
	h.expect(h.run("uninstall", "--now"), ExitOK)
	if left := read(h, &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}}).Status.Conditions; len(left) > 0 {
		t.Errorf("the policy still has %+v", left)
	}
}

// uninstall also removes what people added from the manifests: roles and templates for Argo by their label, and the
// budget on NodePools. What others wrote on NodePools stays.
func TestUninstallTakesWhatWasAdded(t *testing.T) {
	t.Parallel()
	h := installedCluster(t)
	label := map[string]string{"app.kubernetes.io/part-of": "pullpace"}
	for _, obj := range []client.Object{
		&rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "pacer-disruption", Labels: label}},
		&rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: "pacer-disruption", Labels: label}},
		&rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "of-others"}},
	} {
		if err := h.client.Create(t.Context(), obj); err != nil {
			t.Fatal(err)
		}
	}
	pool := karpenterPool("general", func(spec map[string]any) {
		spec["disruption"] = map[string]any{"budgets": []any{map[string]any{"nodes": "10%"}}}
	})
	gate.PauseDisruption(&pool, now)
	if err := h.client.Create(t.Context(), &pool); err != nil {
		t.Fatal(err)
	}
	for name, labels := range map[string]map[string]string{"pull-budget": label, "success-rate": nil} {
		template := unstructured.Unstructured{Object: map[string]any{"apiVersion": "argoproj.io/v1alpha1", "kind": "ClusterAnalysisTemplate"}}
		template.SetName(name)
		template.SetLabels(labels)
		if err := h.client.Create(t.Context(), &template); err != nil {
			t.Fatal(err)
		}
	}
	h.expect(h.run("uninstall", "--dry-run"), ExitOK, "clusterrole/pacer-disruption", "clusteranalysistemplate/pull-budget")
	h.expect(h.run("uninstall", "--now"), ExitOK, "clusteranalysistemplate/pull-budget", "clusterrole/pacer-disruption", "clusterrolebinding/pacer-disruption", "resumed      1 NodePool of Karpenter", "0 roles")
	read(h, &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "of-others"}})
	other := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "argoproj.io/v1alpha1", "kind": "ClusterAnalysisTemplate"}}
	other.SetName("success-rate")
	read(h, other)
	got := read(h, pool.DeepCopy())
	if budgets, _, _ := unstructured.NestedSlice(got.Object, "spec", "disruption", "budgets"); len(budgets) != 1 || gate.DisruptionPaused(got) {
		t.Errorf("budgets %v, annotations %v", budgets, got.GetAnnotations())
	}
}

// --print prints the page of the docs, and asks no cluster.
func TestUninstallPrintsTheScriptOfTheDocs(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{})
	h.env.Connect = func(*genericclioptions.ConfigFlags, cluster.Options) (*cluster.Cluster, error) {
		return nil, errText("no cluster")
	}
	h.expect(h.run("uninstall", "--print"), ExitOK)
	script, err := os.ReadFile("../docs/removal.sh")
	if err != nil {
		t.Fatal(err)
	}
	if text := h.out.String(); len(text) == 0 || text != string(script) {
		t.Errorf("docs/removal.sh does not have what is printed:\n%s", text)
	}
}

func TestUninstallDryRun(t *testing.T) {
	t.Parallel()
	h := installedCluster(t)
	h.expect(h.run("uninstall", "--dry-run"), ExitOK, "nothing was changed", "2 pods would be released", "would delete", "deployment/pacer")
	read(h, &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}})
	if len(read(h, heldPod("api-1", "api")).Spec.SchedulingGates) != 2 {
		t.Error("a dry run released a pod")
	}
}

// One unit is free, so one pod starts at once and the next one when the limit refills. The command never is silent for
// long.
func TestUninstallDrips(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h, began := installedCluster(t), time.Now()
		h.env.Now = func() time.Time { return now.Add(time.Since(began)) }
		h.env.Tick = System().Tick
		// It looks every 2 s, and prints a line every 5 s or later.
		h.expect(h.run("uninstall"), ExitOK, "releasing 2 pods: 1 now, then one per 36s", "\n1 pod held; the next is released in 34s\n1 pod held; the next is released in 28s\n", "2 pods released", "0 gates")
	})
}

// Whatever starts nodes with Pace's taint, or waits for Pace's condition, blocks the removal. The edits are printed in
// a safe order.
func TestUninstallBlocked(t *testing.T) {
	t.Parallel()
	object := func(kind, version, name string, spec map[string]any) unstructured.Unstructured {
		return unstructured.Unstructured{Object: map[string]any{"apiVersion": version, "kind": kind, "metadata": map[string]any{"name": name}, "spec": spec}}
	}
	registered := poolNode("fresh", "agentpool", "pool1")
	registered.Spec.Taints = []corev1.Taint{{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule}}
	tests := map[string]struct {
		objects []unstructured.Unstructured
		nodes   []client.Object
		configz string
		words   []string
	}{
		"a NodePool": {[]unstructured.Unstructured{karpenterPool("general", startupTaint)}, []client.Object{poolNode("a", "karpenter.sh/nodepool", "general")}, "", []string{
			"BLOCKED", "NodePool general declares the startup taint pullpace.dev/held, so without Pace", "its nodes drift (1)",
			`1            kubectl patch nodepool general --type json -p '[{"op":"add","path":"/spec/disruption/budgets/-","value":{"nodes":"0","reasons":["Drifted"]}}]'`,
			`2            kubectl patch nodepool general --type json -p '[{"op":"test","path":"/spec/template/spec/startupTaints/1/key","value":"pullpace.dev/held"},{"op":"remove","path":"/spec/template/spec/startupTaints/1"}]'`,
			"3            kubectl pace uninstall", "later        NodePool general: remove the disruption budget",
		}},
		"an admission policy": {[]unstructured.Unstructured{object("MutatingAdmissionPolicy", "admissionregistration.k8s.io/v1", "hold-nodes", map[string]any{"mutations": []any{"add pullpace.dev/held"}})}, nil, "",
			[]string{"MutatingAdmissionPolicy hold-nodes puts pullpace.dev/held on every new node", "Only if it does nothing else, run: kubectl delete mutatingadmissionpolicy hold-nodes"}},
		"a readiness rule": {[]unstructured.Unstructured{object("NodeReadinessRule", "readiness.node.x-k8s.io/v1alpha1", "pull-budget", map[string]any{"conditions": []any{map[string]any{"type": v1alpha1.ConditionPullBudgetGranted}}})}, nil, "",
			[]string{"NodeReadinessRule pull-budget waits for the condition pullpace.dev/PullBudgetGranted", "kubectl delete nodereadinessrule pull-budget"}},
		"a gate of Argo Rollouts": {[]unstructured.Unstructured{
			object("ClusterAnalysisTemplate", "argoproj.io/v1alpha1", "pull-budget", nil),
			object("Rollout", "argoproj.io/v1alpha1", "web", map[string]any{"strategy": map[string]any{"canary": map[string]any{"steps": []any{
				map[string]any{"analysis": map[string]any{"templates": []any{map[string]any{"templateName": "pull-budget", "clusterScope": true}}}}}}}}),
			object("Rollout", "argoproj.io/v1alpha1", "other", map[string]any{"strategy": map[string]any{"canary": map[string]any{"steps": []any{map[string]any{"setWeight": int64(10)}}}}}),
		}, nil, "", []string{"BLOCKED", "rollout /web uses Pace's analysis template pull-budget", "remove the analysis step pull-budget: kubectl edit rollout web", "2            kubectl pace uninstall"}},
		"a node that came with it":   {nil, []client.Object{registered}, "", []string{"node fresh registered with the taint", "kubectl taint nodes --all pullpace.dev/held-"}},
		"a kubelet that gives it on": {nil, []client.Object{poolNode("a", "agentpool", "pool1")}, `{"kubeletconfig":{"registerWithTaints":[{"key":"pullpace.dev/held","effect":"NoSchedule"}]}}`, []string{"the kubelet of node a registers its node with the taint"}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, listing(tc.objects...), append(tc.nodes, heldPod("api-1", "api"))...)
			if tc.configz != "" {
				h.kubelet = func(context.Context, string) ([]byte, error) { return []byte(tc.configz), nil }
			}
			h.expect(h.run("uninstall"), ExitHold, append(tc.words, "BLOCKED", "Nothing was changed")...)
			h.expect(h.run("uninstall", "--dry-run"), ExitHold, "BLOCKED")
			if len(read(h, heldPod("api-1", "api")).Spec.SchedulingGates) != 2 {
				t.Error("a pod was released")
			}
		})
	}
}

// If only the taint keeps Pace, all but the failsafe can go. The failsafe keeps the rights that it needs to free nodes.
func TestUninstallKeepsTheFailsafe(t *testing.T) {
	t.Parallel()
	h := installedCluster(t)
	pool := karpenterPool("general", startupTaint)
	if err := h.client.Create(t.Context(), &pool); err != nil {
		t.Fatal(err)
	}
	h.expect(h.run("uninstall", "--now"), ExitHold, "BLOCKED", "kubectl pace uninstall --keep-failsafe")
	h.expect(h.run("uninstall", "--now", "--keep-failsafe"), ExitError, "no running failsafe to keep")
	lease := heartbeat(now)
	lease.Name = v1alpha1.FailsafeHeartbeat
	if err := h.client.Create(t.Context(), lease); err != nil {
		t.Fatal(err)
	}
	h.expect(h.run("uninstall", "--now", "--keep-failsafe", "--dry-run"), ExitOK, "kept", "the failsafe")
	h.expect(h.run("uninstall", "--now", "--keep-failsafe"), ExitOK, "2 pods released", "1 node untainted", "0 roles", "kept         the failsafe, in namespace pullpace-system", "kept         3 CRDs")
	meta := metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: cluster.FailsafeName}
	read(h, &appsv1.Deployment{ObjectMeta: meta})
	read(h, &corev1.ServiceAccount{ObjectMeta: meta})
	read(h, &rbacv1.RoleBinding{ObjectMeta: meta})
	read(h, &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: cluster.FailsafeName}})
	read(h, &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: "pacer-updates"}})
	read(h, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.Namespace}})
	controller := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}}
	if err := h.client.Get(t.Context(), client.ObjectKeyFromObject(controller), controller); !apierrors.IsNotFound(err) {
		t.Errorf("reading the controller's Deployment: %v, want that it is gone", err)
	}
	if err := h.client.Delete(t.Context(), &pool); err != nil {
		t.Fatal(err)
	}
	h.expect(h.run("uninstall"), ExitOK, "deployment/pacer-failsafe", "0 roles")
}

// A failsafe frees nodes, but it does not answer Argo Rollouts. So Pace must stay here.
func TestAFailsafeThatStaysIsNotEnoughForOthers(t *testing.T) {
	t.Parallel()
	rule := unstructured.Unstructured{Object: map[string]any{"apiVersion": "readiness.node.x-k8s.io/v1alpha1", "kind": "NodeReadinessRule",
		"metadata": map[string]any{"name": "pull-budget"}, "spec": map[string]any{"conditions": []any{map[string]any{"type": v1alpha1.ConditionPullBudgetGranted}}}}}
	lease := heartbeat(now)
	lease.Name = v1alpha1.FailsafeHeartbeat
	h := newHarness(t, listing(rule, karpenterPool("general", startupTaint)), lease)
	h.expect(h.run("uninstall", "--now", "--keep-failsafe"), ExitHold, "BLOCKED", "NodePool general", "NodeReadinessRule pull-budget")
	if strings.Contains(h.out.String(), "uninstall --keep-failsafe") {
		t.Error("it is offered all the same")
	}
}

// Nodes that Pace itself has tainted do not block, nor does anything else without Pace's taint.
func TestUninstallIsNotBlockedByWhatPaceDid(t *testing.T) {
	t.Parallel()
	h := newHarness(t, listing(karpenterPool("general")), taintedNode())
	h.kubelet = func(context.Context, string) ([]byte, error) { return nil, errText("no proxy") }
	h.expect(h.run("uninstall", "--now"), ExitOK, "1 node untainted", "requires the get permission on nodes/proxy")
}

// A controller releases one pod each time that the plugin looks. The plugin releases none, and ends the pause.
func TestUninstallLeavesHeldPodsToAControllerThatWorks(t *testing.T) {
	t.Parallel()
	h := installedCluster(t)
	for _, name := range []string{"api-1", "api-2"} {
		pod := read(h, heldPod(name, "api"))
		pod.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: v1alpha1.Gate}}
		if err := h.client.Update(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
	}
	if err := h.client.Create(t.Context(), heartbeat(now)); err != nil {
		t.Fatal(err)
	}
	waits, looks := false, 0
	ticks := make(chan time.Time)
	close(ticks)
	h.client = interceptor.NewClient(h.client, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if _, jobs := list.(*batchv1.JobList); jobs { // it looks for pauses just before it waits
			waits = true
		}
		if _, pods := list.(*corev1.PodList); pods && waits {
			if looks++; looks <= 2 {
				pod := heldPod(fmt.Sprint("api-", looks), "api")
				if err := c.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
					return err
				}
				gate.Release(pod, gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Decision: "d", Time: now, Reason: "Budget"}})
				if err := c.Update(ctx, pod); err != nil {
					return err
				}
			}
		}
		return c.List(ctx, list, opts...)
	}})
	h.env.Tick = func(time.Duration) (<-chan time.Time, func()) { return ticks, func() {} }
	h.expect(h.run("uninstall"), ExitOK, "waiting for the controller to release 2 held pods", "2 pods released", "0 gates")
	if strings.Contains(h.err.String(), "one per") {
		t.Errorf("pods were let go from here: %s", h.err.String())
	}
}

// The controller may find a registry until it has stopped.
func TestUninstallTakesAPullBudgetThatCameMeanwhile(t *testing.T) {
	t.Parallel()
	hooks := readyDeployments()
	hooks.Delete = func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
		if obj.GetObjectKind().GroupVersionKind().Kind == "Deployment" && obj.GetName() == cluster.ControllerName {
			late := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "late", Labels: map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace}}}
			if err := c.Create(ctx, late); err != nil {
				return err
			}
		}
		return c.Delete(ctx, obj, opts...)
	}
	h := newHarness(t, hooks, budget(1))
	h.expect(h.run("install"), ExitOK)
	h.expect(h.run("uninstall", "--now"), ExitOK, "pullbudget/late", "3 CRDs, 1 PullBudget")
	if names := budgetNames(h); len(names) != 1 || names[0] != budget(1).Name {
		t.Errorf("PullBudgets %v are left, want the one that people wrote", names)
	}
}
