package inspect

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func TestNodePoolTemplate(t *testing.T) {
	t.Parallel()
	taint := func(key string) any { return map[string]any{"key": key, "effect": "NoSchedule"} }
	requirement := func(key, operator string, values ...any) any {
		return map[string]any{"key": key, "operator": operator, "values": values}
	}
	cases := map[string]struct {
		template map[string]any
		want     NodeTemplate
		declares bool
		wantErr  bool
	}{
		"nothing said": {nil, NodeTemplate{Labels: map[string]string{LabelNodePool: "general", corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64"}}, false, false},
		"labels, requirements and taints": {map[string]any{
			"metadata": map[string]any{"labels": map[string]any{"team": "a"}},
			"spec": map[string]any{
				"requirements": []any{requirement(corev1.LabelArchStable, "In", "arm64"), requirement("zone", "In", "a", "b"), requirement("gpu", "Exists")},
				"taints":       []any{taint("dedicated")}, "startupTaints": []any{taint("agent"), taint(v1alpha1.Taint)},
			}},
			NodeTemplate{
				Labels: map[string]string{LabelNodePool: "general", corev1.LabelOSStable: "linux", corev1.LabelArchStable: "arm64", "team": "a"},
				Taints: []corev1.Taint{kubetest.NoSchedule("dedicated")}, StartupTaints: []corev1.Taint{kubetest.NoSchedule("agent"), kubetest.NoSchedule(v1alpha1.Taint)},
			}, true, false},
		"junk": {map[string]any{"spec": "junk"}, NodeTemplate{}, false, true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := NodePoolTemplate(kubetest.NodePool("general", tc.template))
			if diff := cmp.Diff(tc.want, got); diff != "" || (err != nil) != tc.wantErr {
				t.Errorf("template (-want +got):\n%serror: %v", diff, err)
			}
			if got.DeclaresHold() != tc.declares {
				t.Errorf("declares the taint: %v, want %v", got.DeclaresHold(), tc.declares)
			}
		})
	}
}

func TestNodeClaimTemplate(t *testing.T) {
	t.Parallel()
	u := &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": "general-x7", "labels": map[string]any{LabelNodePool: "general"}},
		"spec":     map[string]any{"startupTaints": []any{map[string]any{"key": v1alpha1.Taint, "effect": "NoSchedule"}}},
		"status":   map[string]any{"nodeName": "n7", "providerID": "aws:///i-7", "allocatable": map[string]any{"pods": "58", "cpu": "1930m"}},
	}}
	got, err := NodeClaimTemplate(u)
	want := NodeTemplate{Name: "n7", StartupTaints: []corev1.Taint{kubetest.NoSchedule(v1alpha1.Taint)},
		Provider: "aws:///i-7", Capacity: engine.Spare{Pods: 58, Size: engine.Size{MilliCPU: 1930}},
		Labels: map[string]string{LabelNodePool: "general", corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64"}}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("template (-want +got):\n%serror: %v", diff, err)
	}
}

func TestTemplateOfNode(t *testing.T) {
	t.Parallel()
	n := kubetest.Node("n1", kubetest.Listing("acme/cni:1"), kubetest.WithCRIO, func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{kubetest.NoSchedule(corev1.TaintNodeNotReady), kubetest.NoSchedule("dedicated")}
	})
	want := NodeTemplate{Name: "n1", Labels: n.Labels, Taints: []corev1.Taint{kubetest.NoSchedule("dedicated")},
		StartupTaints: []corev1.Taint{kubetest.NoSchedule(corev1.TaintNodeNotReady)}, Images: []core.Image{"docker.io/acme/cni:1"}, AlwaysCosts: true}
	if diff := cmp.Diff(want, TemplateOfNode(n)); diff != "" {
		t.Errorf("template (-want +got):\n%s", diff)
	}
}
