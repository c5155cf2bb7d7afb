package ruleset

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
)

// TestClassOfCI: the owner of a pod tells whether it runs a CI job. Such pods are held no longer
// than others. Those with a controller that we do not know are not held at all.
func TestClassOfCI(t *testing.T) {
	t.Parallel()
	spec := v1alpha1.PacePolicySpec{Classes: []v1alpha1.ClassMapping{{PriorityClass: "release", Class: "serving"}}}
	p, err := newPolicy(&v1alpha1.PacePolicy{Spec: spec})
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		owner    *metav1.OwnerReference
		priority string
		want     core.Class
	}{
		"GitLab Runner, Jenkins":       {nil, "", core.ClassCI},
		"GitHub's runner scale sets":   {&metav1.OwnerReference{APIVersion: "actions.github.com/v1alpha1", Kind: "EphemeralRunner"}, "", core.ClassCI},
		"GitHub's runners before them": {&metav1.OwnerReference{APIVersion: "actions.summerwind.dev/v1alpha1", Kind: "Runner"}, "", core.ClassCI},
		"Tekton":                       {&metav1.OwnerReference{APIVersion: "tekton.dev/v1", Kind: "TaskRun"}, "", core.ClassCI},
		"Argo Workflows":               {&metav1.OwnerReference{APIVersion: "argoproj.io/v1alpha1", Kind: "Workflow"}, "", core.ClassCI},
		"a Workflow of somebody else":  {&metav1.OwnerReference{APIVersion: "example.com/v1", Kind: "Workflow"}, "", core.ClassRollout},
		"a Deployment":                 {&metav1.OwnerReference{APIVersion: "apps/v1", Kind: "ReplicaSet"}, "", core.ClassRollout},
		"a job of CI that is mapped":   {&metav1.OwnerReference{APIVersion: "tekton.dev/v1", Kind: "TaskRun"}, "release", core.ClassServing},
	} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{PriorityClassName: tc.priority}}
		if tc.owner != nil {
			tc.owner.Controller = new(true)
			pod.OwnerReferences = []metav1.OwnerReference{*tc.owner}
		}
		if got := p.ClassOf(pod); got != tc.want {
			t.Errorf("%s: class %s, want %s", name, got, tc.want)
		}
	}
}
