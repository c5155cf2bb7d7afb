package tracking

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/workload"
)

func TestGuardsSayWhyPodsWouldNotWaitForNodes(t *testing.T) {
	t.Parallel()
	object := func(kind, namespace string, edit ...func(*corev1.Pod)) GrowingWorkload {
		template := &corev1.PodTemplateSpec{Spec: kubetest.Pod("v1", 1, append(edit, kubetest.Ungated)...).Spec}
		return GrowingWorkload{Owner: workload.Owner{Kind: kind, Namespace: namespace, Name: "web"}, Template: template}
	}
	hostPort := func(p *corev1.Pod) { p.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 80}} }
	cases := map[string]struct {
		workload   GrowingWorkload
		autoscaler bool
		want       engine.UnguardedReason
	}{
		"a template":      {object(workload.DeploymentKind, "shop"), true, ""},
		"a running pod":   {GrowingWorkload{Pod: kubetest.Pod("v1", 1, kubetest.Running("n1"))}, true, ""},
		"no autoscaler":   {object(workload.DeploymentKind, "shop"), false, engine.UnguardedAutoscalerUnknown},
		"not opted in":    {object(workload.DeploymentKind, "other"), true, engine.UnguardedNotOptedIn},
		"a StatefulSet":   {object(workload.StatefulSetKind, "shop"), true, engine.UnguardedNeverHeld},
		"one pod in each": {object(workload.DeploymentKind, "shop", hostPort), true, engine.UnguardedOnePodPerNode},
	}
	enforce := kubetest.Policy("default", func(p *v1alpha1.PacePolicy) { p.Spec.Mode = v1alpha1.Enforce })
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := Guards(ToGuard{
				Adds: estimate.Additions{Autoscaler: tc.autoscaler}, Nodes: []corev1.Node{*kubetest.Node("n1")}, Namespaces: []corev1.Namespace{*kubetest.Namespace("shop")},
				Rules: mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, enforce), Now: kubetest.Start, Workloads: []GrowingWorkload{tc.workload},
			})[0]
			if got.Unguarded != tc.want || (got.Growth != nil) != tc.autoscaler {
				t.Errorf("got %+v, want the reason %q, and growth only with an autoscaler", got, tc.want)
			}
		})
	}
}
