package kube

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
)

func TestGuardsSayWhyPodsWouldNotWaitForNodes(t *testing.T) {
	t.Parallel()
	workload := func(kind, namespace string, edit ...func(*corev1.Pod)) GrowingWorkload {
		template := &corev1.PodTemplateSpec{Spec: makePod("v1", 1, append(edit, ungated)...).Spec}
		return GrowingWorkload{Owner: Owner{Kind: kind, Namespace: namespace, Name: "web"}, Template: template}
	}
	hostPort := func(p *corev1.Pod) { p.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 80}} }
	cases := map[string]struct {
		workload   GrowingWorkload
		autoscaler bool
		want       engine.UnguardedReason
	}{
		"a template":      {workload(deploymentKind, "shop"), true, ""},
		"a running pod":   {GrowingWorkload{Pod: makePod("v1", 1, running("n1"))}, true, ""},
		"no autoscaler":   {workload(deploymentKind, "shop"), false, engine.UnguardedAutoscalerUnknown},
		"not opted in":    {workload(deploymentKind, "other"), true, engine.UnguardedNotOptedIn},
		"a StatefulSet":   {workload(statefulKind, "shop"), true, engine.UnguardedNeverHeld},
		"one pod in each": {workload(deploymentKind, "shop", hostPort), true, engine.UnguardedOnePodPerNode},
	}
	enforce := makePolicy("default", func(p *v1alpha1.PacePolicy) { p.Spec.Mode = v1alpha1.Enforce })
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := Guards(ToGuard{
				Adds: Additions{Autoscaler: tc.autoscaler}, Nodes: []corev1.Node{*makeNode("n1")}, Namespaces: []corev1.Namespace{*makeNamespace("shop")},
				Rules: mustRules(t, []v1alpha1.PullBudget{makeBudget("hub", "docker.io")}, enforce), Now: start, Workloads: []GrowingWorkload{tc.workload},
			})[0]
			if got.Unguarded != tc.want || (got.Growth != nil) != tc.autoscaler {
				t.Errorf("got %+v, want the reason %q, and growth only with an autoscaler", got, tc.want)
			}
		})
	}
}
