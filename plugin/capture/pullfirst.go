package capture

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/simulate/scenario"
)

// assumePullFirst names the workloads that a real Pace treats otherwise than pullFirst of the scenario's policy says.
func (s *capture) assumePullFirst() {
	simulated := v1alpha1.InstalledPullFirst().Rollouts
	if len(s.Policies) > 0 {
		simulated = s.Policies[0].Spec.PullFirstFor(nil)
	}
	var objects []string
	for _, w := range s.sortedWorkloads() {
		if own, why := s.ownPullFirst(w); why != "" && own != simulated {
			objects = append(objects, w.name+": "+why)
		}
	}
	s.assumeOf("workload", scenario.Assumption{
		Code: "PullFirstExceptions", Weight: scenario.LeftOut, Objects: objects,
		Message: "The run with Pace applies `pullFirst.rollouts: " + string(simulated) + "` even to %s with another setting, so the real downtime may differ.",
		Action:  "To see their downtime, set `pullFirst.rollouts` in the scenario's policy.",
	})
}

// ownPullFirst returns the setting of a workload that does not follow its policy, and why. why is empty for other workloads, and
// for those whose simulated rollout starts new pods first.
func (s *capture) ownPullFirst(w *workload) (own v1alpha1.PullFirstWhen, why string) {
	switch w.owner.Kind {
	case jobKind, cronJobKind, podKind, kube.RolloutKind:
		return "", ""
	case deploymentKind, daemonSetKind, statefulSetKind:
	default:
		return v1alpha1.PullFirstNever, "Never, because of its kind"
	}
	object, wasRead := s.objects[w.owner].(client.Object)
	if !wasRead || !kube.DeletesBeforeCreating(object) { // UnsupportedRules names the strategy OnDelete
		return "", ""
	}
	if kube.WhyNeverHeld(w.sample) != "" {
		return v1alpha1.PullFirstNever, "Never, because its pods are exempt"
	}
	if own, valid := v1alpha1.ParsePullFirst(object.GetAnnotations()[v1alpha1.AnnotationPullFirst]); valid {
		return own, string(own) + ", by its annotation"
	}
	return "", ""
}
