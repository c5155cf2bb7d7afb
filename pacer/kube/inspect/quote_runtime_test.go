package inspect

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core/engine"
)

func TestATaintedNodeWithoutAHostnameIsNoDomainOfASpreadConstraint(t *testing.T) {
	t.Parallel()
	for hostname, want := range map[string]engine.NodeAccess{"a": engine.NodeClosed, "": engine.NodeNotSelected} {
		n := &corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: "dedicated", Effect: corev1.TaintEffectNoSchedule}}}}
		if hostname != "" {
			n.Labels = map[string]string{corev1.LabelHostname: hostname}
		}
		if got := (Constraints{}).Access()(n); got != want {
			t.Errorf("with the hostname %q, its access is %d, want %d", hostname, got, want)
		}
	}
}
