package capture

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/simulate/scenario"
)

// pullFirstOf returns the setting of a workload that does not follow its PacePolicy. It is empty for other workloads.
func (s *capture) pullFirstOf(w *workload) v1alpha1.PullFirstWhen {
	if s.exclusionOf(w) != "" {
		return v1alpha1.PullFirstNever
	}
	facts, _ := s.coverageOf(w)
	return facts.Annotation
}

// exclusionOf returns why Pace would hold no deletion in a cluster, although the scenario's rollout of a workload deletes first.
func (s *capture) exclusionOf(w *workload) pullfirst.Gap {
	switch w.kind() {
	case jobKind, cronJobKind, podKind, kubeworkload.RolloutKind:
		return ""
	case deploymentKind, daemonSetKind, statefulSetKind:
	default:
		return pullfirst.OtherKind // the scenario has it as a Deployment with maxSurge 0
	}
	if facts, deletesFirst := s.coverageOf(w); deletesFirst {
		return facts.Exclusion()
	}
	return ""
}

// coverageOf judges a workload as the run with Pace does, which enforces the first PacePolicy in all namespaces.
func (s *capture) coverageOf(w *workload) (facts pullfirst.Workload, deletesFirst bool) {
	object, wasRead := s.objects[w.owner].(client.Object)
	template := corev1.PodTemplateSpec{ObjectMeta: w.sample.ObjectMeta, Spec: w.sample.Spec}
	switch {
	case wasRead:
	case w.owner.Kind == daemonSetKind:
		object = &appsv1.DaemonSet{Spec: appsv1.DaemonSetSpec{Template: template}}
	case w.owner.Kind == statefulSetKind:
		object = &appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Template: template}}
	}
	optedIn := metav1.ObjectMeta{Name: w.owner.Namespace, Labels: map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled}}
	facts, deletesFirst = new(ruleset.Rules).Coverage(object, &corev1.Namespace{ObjectMeta: optedIn})
	facts.Policy = &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce}
	if len(s.Policies) > 0 {
		facts.Policy.PullFirst = s.Policies[0].Spec.PullFirst
	}
	controller := kubeworkload.Owner{Kind: deploymentKind, Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}
	if d, isInstalled := s.objects[controller].(*appsv1.Deployment); isInstalled {
		facts.Installation.KubeSystem = cluster.PermitsKubeSystem(d)
	}
	return facts, deletesFirst
}

// assumeNeverKept names the workloads whose rollouts the scenario cannot express as they are. That matters only in a rollout.
func (s *capture) assumeNeverKept() {
	if !s.plan.RollOut {
		return
	}
	s.assumeOf("workload", scenario.Assumption{
		Code: "NeverPullsFirst", Weight: scenario.Assumed, Objects: s.namesOf(func(w *workload) bool { return s.exclusionOf(w) != "" }),
		Message: "Pace does not pull first for %s.",
	})
	s.assumeOf("OnDelete StatefulSet", scenario.Assumption{
		Code: "NamedOperator", Weight: scenario.Assumed,
		Objects: s.namesOf(func(w *workload) bool {
			facts, _ := s.coverageOf(w)
			return facts.OnDelete && facts.Exclusion() == ""
		}),
		Message: "An operator that the PacePolicy names replaces the pods of %s, one at a time.",
	})
}
