package capture

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/simulate/scenario"
)

// assumeRegistriesRun names the workloads that serve the host of their own image, if the plan stops their pods before others
// have pulled. A simulated registry is always up, but such a one may never start again.
func (s *capture) assumeRegistriesRun(exposures manifest.Exposures, namespace string) {
	needsItself := func(w *workload) bool {
		stops := s.plan.ReplaceNodes || s.plan.RollOut && s.mayDeleteFirst(w)
		return stops && slices.ContainsFunc(w.pulls, func(p inspect.Pull) bool {
			return !slices.Contains(s.plan.Mirrors, p.Host) && exposures.Serves(w.sample, p.Host, namespace)
		})
	}
	s.assumeOf("workload", scenario.Assumption{
		Code: "RegistryNeedsItself", Weight: scenario.NotCounted, Objects: s.namesOf(needsItself),
		Message: "A registry in the cluster may never start again, because it serves the images of its own pods (%s). No pull from it would then succeed.",
		Action:  "Take these images from another registry. If a cache outside the cluster has them, use --mirror with the registry's host.",
	})
}

// mayDeleteFirst reports whether a rollout may stop a workload's pods before their replacements have pulled.
func (s *capture) mayDeleteFirst(w *workload) bool {
	d := objectOf[appsv1.Deployment](s, w.owner)
	if d == nil || d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
		return true
	}
	rolling := d.Spec.Strategy.RollingUpdate
	if rolling == nil || rolling.MaxUnavailable == nil {
		return false // the default of 25 % rounds down, so a pod always stays
	}
	unavailable, _ := intstr.GetScaledValueFromIntOrPercent(rolling.MaxUnavailable, w.replicas, false)
	return unavailable >= w.replicas
}
