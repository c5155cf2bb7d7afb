package inspect

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func TestFits(t *testing.T) {
	t.Parallel()
	taint := func(key string, effect corev1.TaintEffect) func(*corev1.Node) {
		return func(n *corev1.Node) { n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: key, Effect: effect}) }
	}
	cases := map[string]struct {
		node *corev1.Node
		c    Constraints
		want bool
	}{
		"free":          {node: kubetest.Node("n"), want: true},
		"tainted":       {node: kubetest.Node("n", taint("a", corev1.TaintEffectNoSchedule))},
		"tolerated":     {node: kubetest.Node("n", taint("a", corev1.TaintEffectNoSchedule)), c: Constraints{Tolerations: []corev1.Toleration{{Key: "a", Operator: corev1.TolerationOpExists}}}, want: true},
		"preferred":     {node: kubetest.Node("n", taint("a", corev1.TaintEffectPreferNoSchedule)), want: true},
		"not ready yet": {node: kubetest.Node("n", taint(corev1.TaintNodeNotReady, corev1.TaintEffectNoExecute)), want: true},
		"cordoned":      {node: kubetest.Node("n", func(n *corev1.Node) { n.Spec.Unschedulable = true })},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := tc.c.Fits(tc.node); got != tc.want {
				t.Errorf("fits = %v, want %v", got, tc.want)
			}
		})
	}
}
