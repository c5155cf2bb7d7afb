package inspect

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// The main container of each pod waits for its image.
func TestAWaitingPodThatMayHaveDataIsProtected(t *testing.T) {
	t.Parallel()
	beside := func(container string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Annotations = map[string]string{defaultContainer: p.Spec.Containers[0].Name}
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

// One container of each pod runs, and the others wait for their images.
func TestAPodWorksIfTheContainerThatRunsMayBeItsMainOne(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		containers []string
		named      string
		runs       string
		want       bool
	}{
		"a worker behind a log shipper":         {containers: []string{"logs", "worker"}, runs: "worker", want: true},
		"a worker before a log shipper":         {containers: []string{"worker", "logs"}, runs: "worker", want: true},
		"the container that the pod names":      {containers: []string{"logs", "worker"}, named: "worker", runs: "worker", want: true},
		"a sidecar of the named container":      {containers: []string{"logs", "worker"}, named: "worker", runs: "logs"},
		"the named container is not in the pod": {containers: []string{"logs", "worker"}, named: "app", runs: "worker", want: true},
		"the proxy of a service mesh":           {containers: []string{"linkerd-proxy", "worker"}, runs: "linkerd-proxy"},
		"a gateway":                             {containers: []string{"istio-proxy"}, runs: "istio-proxy", want: true},
	} {
		p := kubetest.Pod("v1", 1)
		p.Annotations = map[string]string{defaultContainer: tc.named}
		p.Spec.Containers = nil
		for _, container := range tc.containers {
			p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: container})
		}
		p.Status.Phase = corev1.PodPending
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: tc.runs, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		if got := HasWorkInProgress(p); got != tc.want {
			t.Errorf("%s: works is %t, want %t", name, got, tc.want)
		}
	}
}
