//go:build unix

package artifacts_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// decoded returns one of the objects as its Go type. Unknown fields are errors.
func decoded[T any](t *testing.T, all map[string]any, name string) (object T) {
	t.Helper()
	text, err := yaml.Marshal(all[name])
	if err == nil {
		err = yaml.UnmarshalStrict(text, &object)
	}
	if err != nil || all[name] == nil {
		t.Fatalf("%s is missing or wrong: %v", name, err)
	}
	return object
}

// withValues renders the chart with a file of values.
func withValues(t *testing.T, values string) map[string]any {
	t.Helper()
	file := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(file, []byte(values), 0o644); err != nil {
		t.Fatal(err)
	}
	return objects(t, rendered(t, "--values", file))
}

func TestChartPassesThePolicyOn(t *testing.T) {
	t.Parallel()
	all := withValues(t, `{nodeWaves: true, policy: {mode: Enforce, placement: {minNodes: 2}, nodes: {size: 3}}}`)
	want := v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, Placement: &v1alpha1.Placement{MinNodes: new(int32(2))}, Nodes: &v1alpha1.Nodes{Hold: true, Size: 3},
		PullFirst: v1alpha1.InstalledPullFirst()}
	if diff := cmp.Diff(want, decoded[v1alpha1.PacePolicy](t, all, "PacePolicy default").Spec); diff != "" {
		t.Errorf("policy (-want +got):\n%s", diff)
	}
}

// Values in Git and those that `helm upgrade --reuse-values` repeats may have fields that Pace ignores.
func TestChartPassesIgnoredPlacementFieldsOn(t *testing.T) {
	t.Parallel()
	all := withValues(t, `{policy: {mode: Enforce, placement: {spareCopies: true, rebalance: true}}}`)
	want := &v1alpha1.Placement{SpareCopies: true, Rebalance: true}
	if diff := cmp.Diff(want, decoded[v1alpha1.PacePolicy](t, all, "PacePolicy default").Spec.Placement); diff != "" {
		t.Errorf("placement (-want +got):\n%s", diff)
	}
}

// Helm 3 patches a custom resource with the difference between two manifests. If the new one lacked placement, the patch
// would also delete a placement.follow that was set with kubectl.
func TestChartHasAnEmptyPlacementByDefault(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{
		"a new installation": nil,
		"an upgrade":         {"--is-upgrade"},
	} {
		all := objects(t, rendered(t, append(flags, "--set", "policy.mode=Enforce")...))
		if diff := cmp.Diff(&v1alpha1.Placement{}, decoded[v1alpha1.PacePolicy](t, all, "PacePolicy default").Spec.Placement); diff != "" {
			t.Errorf("placement of %s (-want +got):\n%s", name, diff)
		}
	}
}

func TestChartAddsToPodsAndKeepsTheirSelector(t *testing.T) {
	t.Parallel()
	all := withValues(t, `
egress: {httpsProxy: "http://proxy.example:3128"}
controller: {podLabels: {team: infra, app.kubernetes.io/name: other}, podAnnotations: {linkerd.io/inject: disabled}}
failsafe: {podLabels: {team: oncall}}`)
	controller := decoded[appsv1.Deployment](t, all, "Deployment pacer").Spec.Template
	if diff := cmp.Diff(map[string]string{"team": "infra", "app.kubernetes.io/name": "pacer"}, controller.Labels); diff != "" {
		t.Errorf("labels (-want +got):\n%s", diff)
	}
	if controller.Annotations["linkerd.io/inject"] != "disabled" || controller.Annotations["pullpace.dev/egress"] == "" {
		t.Errorf("annotations %v, want the user's beside Pace's", controller.Annotations)
	}
	if got := decoded[appsv1.Deployment](t, all, "Deployment pacer-failsafe").Spec.Template.Labels["team"]; got != "oncall" {
		t.Errorf("the failsafe's team is %q", got)
	}
}

func TestChartMovesTheWebhookToTheNode(t *testing.T) {
	t.Parallel()
	all := withValues(t, `{webhook: {hostNetwork: true, port: 10260}, controller: {ports: {metrics: 9402}}}`)
	pod := decoded[appsv1.Deployment](t, all, "Deployment pacer").Spec.Template.Spec
	if !pod.HostNetwork || pod.DNSPolicy != corev1.DNSClusterFirstWithHostNet {
		t.Errorf("hostNetwork %t, dnsPolicy %s", pod.HostNetwork, pod.DNSPolicy)
	}
	ports := map[string]int32{}
	for _, port := range pod.Containers[0].Ports {
		ports[port.Name] = port.ContainerPort
	}
	if diff := cmp.Diff(map[string]int32{"webhook": 10260, "metrics": 9402, "health": 8081, "gate": 8083}, ports); diff != "" {
		t.Errorf("ports (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"controller", "--webhook-port=10260", "--metrics-address=:9402"}, pod.Containers[0].Args); diff != "" {
		t.Errorf("arguments (-want +got):\n%s", diff)
	}
	// The levels baseline and restricted forbid hostNetwork.
	if got := decoded[corev1.Namespace](t, all, "Namespace pullpace-system").Labels["pod-security.kubernetes.io/enforce"]; got != "privileged" {
		t.Errorf("the namespace enforces %q", got)
	}
}

func TestChartHasTheMonitoringOfKustomize(t *testing.T) {
	t.Parallel()
	all := withValues(t, `monitoring: {podMonitors: true, rules: true, dashboard: true, labels: {release: prometheus}}`)
	for _, want := range documents(t, kustomize(t, "../../../manifests/monitoring")) {
		labels := want.GetLabels()
		labels["release"] = "prometheus"
		want.SetLabels(labels)
		name := want.GetKind() + " " + want.GetName()
		if diff := cmp.Diff(any(want.Object), all[name]); diff != "" {
			t.Errorf("%s (-kustomize +helm):\n%s", name, diff)
		}
	}
}

// A released chart has the embedded files, and a checkout has those that .helmignore leaves.
func TestChartHasTheAnalysisTemplatesOfKustomize(t *testing.T) {
	t.Parallel()
	embedded := t.TempDir()
	if err := os.CopyFS(embedded, manifests.Files()); err != nil {
		t.Fatal(err)
	}
	want := objects(t, slices.Concat(kustomized(t, nil), []byte("---\n"), kustomize(t, "../../../manifests/integrations/argo-rollouts")))
	for major, helm := range helms(t) {
		for _, chart := range []string{"../../../manifests", embedded} {
			got := objects(t, run(t, helm, "template", "pace", chart, "--kube-version", "1.37", "--set", "argoRollouts=true"))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("Helm %s with %s (-kustomize +helm):\n%s", major, chart, diff)
			}
		}
	}
}

func TestChartRestrictsWhoReadsOfOtherTenants(t *testing.T) {
	t.Parallel()
	all := withValues(t, `
rbac: {viewers: [{kind: Group, name: platform}]}
metrics: {secure: false, readers: [{kind: ServiceAccount, name: prometheus, namespace: monitoring}], tokenSecret: scrape}
monitoring: {podMonitors: true}`)
	// `helm upgrade --reuse-values` passes secure: false, which was the default.
	args := decoded[appsv1.Deployment](t, all, "Deployment pacer").Spec.Template.Spec.Containers[0].Args
	if diff := cmp.Diff([]string{"controller"}, args); diff != "" {
		t.Errorf("arguments (-want +got):\n%s", diff)
	}
	if _, found := all["Secret pacer-scraper"]; found || strings.Contains(fmt.Sprint(all["PodMonitor pacer"]), "pacer-scraper") {
		t.Error("the chart has a token of its own, although metrics.tokenSecret is set")
	}
	// Argo CD and `kubectl apply` may prune nothing, so a binding that is left out would keep its subjects.
	if subjects := decoded[rbacv1.ClusterRoleBinding](t, withValues(t, `{}`), "ClusterRoleBinding pace-view").Subjects; len(subjects) > 0 {
		t.Errorf("by default, pace-view is bound to %v", subjects)
	}
	for name, want := range map[string]string{"pace-view": "platform", "pace-metrics": "prometheus"} {
		binding := decoded[rbacv1.ClusterRoleBinding](t, all, "ClusterRoleBinding "+name)
		if len(binding.Subjects) != 1 || binding.Subjects[0].Name != want {
			t.Errorf("%s is bound to %v, want %s", name, binding.Subjects, want)
		}
	}
	for name, want := range map[string]bool{"pacer": true, "pacer-failsafe": false} {
		if got := strings.Contains(fmt.Sprint(all["PodMonitor "+name]), "scheme:https"); got != want {
			t.Errorf("PodMonitor %s uses HTTPS: %t, want %t", name, got, want)
		}
	}
	if _, bound := withValues(t, `rbac: {viewers: []}`)["ClusterRoleBinding pace-view"]; bound {
		t.Error("an empty list of viewers leaves the binding")
	}
}

// The API server and Argo Rollouts reach the controller through its Service, so a closed port would stop all pacing.
func TestNetworkPolicyOpensEachPortOfTheService(t *testing.T) {
	t.Parallel()
	all := withValues(t, `networkPolicy: {enabled: true, metricsFrom: [{podSelector: {}}], egress: [{ports: [{port: 443}]}]}`)
	policy := decoded[networkingv1.NetworkPolicy](t, all, "NetworkPolicy pacer").Spec
	for _, port := range decoded[corev1.Service](t, all, "Service pacer").Spec.Ports {
		i := slices.IndexFunc(policy.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool { return *rule.Ports[0].Port == port.TargetPort })
		if i < 0 {
			t.Fatalf("port %s is closed", port.Name)
		}
		if restricted := len(policy.Ingress[i].From) > 0; restricted != (port.Name == "metrics") {
			t.Errorf("port %s is open to %v", port.Name, policy.Ingress[i].From)
		}
	}
	if len(policy.Egress) != 1 || !slices.Contains(policy.PolicyTypes, networkingv1.PolicyTypeEgress) {
		t.Errorf("egress %v, types %v", policy.Egress, policy.PolicyTypes)
	}
}

// The examples for Argo CD and Flux have values that the chart takes, and ignore the CA bundle of every webhook.
func TestExamplesForGitOps(t *testing.T) {
	t.Parallel()
	example := func(file, kind string, valuesAt ...string) (spec, all map[string]any) {
		text, err := os.ReadFile("../../../manifests/integrations/" + file)
		if err != nil {
			t.Fatal(err)
		}
		found := documents(t, text)
		i := slices.IndexFunc(found, func(obj unstructured.Unstructured) bool { return obj.GetKind() == kind })
		if i < 0 {
			t.Fatalf("%s has no %s", file, kind)
		}
		spec, _, _ = unstructured.NestedMap(found[i].Object, "spec")
		values, _, _ := unstructured.NestedMap(spec, valuesAt...)
		if text, err = yaml.Marshal(values); err != nil {
			t.Fatal(err)
		}
		all = withValues(t, string(text))
		if mode := decoded[v1alpha1.PacePolicy](t, all, "PacePolicy default").Spec.Mode; mode != v1alpha1.Shadow {
			t.Errorf("%s gives the mode %q", file, mode)
		}
		return spec, all
	}
	argo, _ := example("argocd/application.yaml", "Application", "source", "helm", "valuesObject")
	flux, all := example("flux/helmrelease.yaml", "HelmRelease", "values")

	config := decoded[admissionv1.MutatingWebhookConfiguration](t, all, "MutatingWebhookConfiguration pacer")
	var pointers []any
	for i := range config.Webhooks {
		pointers = append(pointers, fmt.Sprintf("/webhooks/%d/clientConfig/caBundle", i))
	}
	ignored, _, _ := unstructured.NestedSlice(flux, "driftDetection", "ignore")
	want := []any{map[string]any{"target": map[string]any{"kind": config.Kind, "name": config.Name}, "paths": pointers}}
	if diff := cmp.Diff(want, ignored); diff != "" {
		t.Errorf("what Flux ignores (-want +got):\n%s", diff)
	}
	want = []any{map[string]any{"group": admissionv1.GroupName, "kind": config.Kind, "name": config.Name, "jqPathExpressions": []any{".webhooks[].clientConfig.caBundle"}}}
	if diff := cmp.Diff(any(want), argo["ignoreDifferences"]); diff != "" {
		t.Errorf("what Argo CD ignores (-want +got):\n%s", diff)
	}
}

func TestChartPausesDisruptionWithoutHoldingNodes(t *testing.T) {
	t.Parallel()
	all := withValues(t, `{pauseDisruption: true, policy: {mode: Enforce, pullFirst: {drains: Always}}}`)
	spec := decoded[v1alpha1.PacePolicy](t, all, "PacePolicy default").Spec
	if _, holds := spec.HoldsNodes(); holds || !spec.PausesDisruption() || spec.PullFirst.Drains != v1alpha1.PullFirstAlways {
		t.Errorf("nodes %+v, pullFirst %+v", spec.Nodes, spec.PullFirst)
	}
	if all["ClusterRoleBinding "+manifests.Disruption] == nil || all["ClusterRole pacer-node-waves"] != nil {
		t.Error("want the permission to patch NodePools, and none to patch nodes")
	}
	all = withValues(t, `{pauseDisruption: true, policy: {mode: Enforce, nodes: {pauseDisruption: false}}}`)
	if spec := decoded[v1alpha1.PacePolicy](t, all, "PacePolicy default").Spec; spec.PausesDisruption() {
		t.Error("the policy cannot turn the setting off while the permission stays")
	}
}
