//go:build linux

package stage

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestEvictsPodThatRan(t *testing.T) {
	t.Parallel()
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{}}
	exited := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{StartedAt: metav1.Now()}}
	pod := func(disruption string, status corev1.ContainerStatus) *corev1.Pod {
		p := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "app"}, {Name: "proxy"}}}}
		status.Name = "app"
		p.Status.ContainerStatuses = []corev1.ContainerStatus{status, {Name: "proxy", State: running}}
		if disruption != "" {
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: disruption, LastTransitionTime: metav1.Now()}}
		}
		return p
	}
	const evicted = "EvictionByEvictionAPI"
	runs := corev1.ContainerStatus{State: running}
	waits := corev1.ContainerStatus{State: waiting}
	crashed := corev1.ContainerStatus{State: waiting, LastTerminationState: exited}
	for name, tc := range map[string]struct {
		before, after *corev1.Pod
		want          bool
	}{
		"it runs":                      {pod("", runs), pod(evicted, runs), true},
		"it has crashed":               {pod("", crashed), pod(evicted, crashed), true},
		"only its proxy runs":          {pod("", waits), pod(evicted, waits), false},
		"it starts after the eviction": {pod(evicted, waits), pod(evicted, runs), false},
		"it was evicted earlier":       {pod(evicted, runs), pod(evicted, runs), false},
		"its node is lost":             {pod("", runs), pod("DeletionByTaintManager", runs), false},
	} {
		if got := EvictsPodThatRan(tc.before, tc.after); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}
