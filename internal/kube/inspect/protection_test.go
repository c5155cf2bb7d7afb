package inspect

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/kubetest"
)

// The main container of each pod waits for its image.
func TestAWaitingPodThatMayHaveDataIsProtected(t *testing.T) {
	t.Parallel()
	beside := func(container string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
			p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: container})
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: container, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		}
	}
	for name, tc := range map[string]struct {
		edit func(*corev1.Pod)
		want string
	}{
		"a second container runs": {edit: beside("worker"), want: "the local volume data"},
		"only a mesh proxy runs":  {edit: beside("istio-proxy")},
		"Velero restored it":      {edit: func(p *corev1.Pod) { p.Labels["velero.io/restore-name"] = "monday" }, want: "the label velero.io/restore-name"},
	} {
		if got := Protection(kubetest.Pod("v1", 1, tc.edit)); got != tc.want {
			t.Errorf("%s: protected by %q, want %q", name, got, tc.want)
		}
	}
}
