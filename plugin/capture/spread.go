package capture

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// spreadOf returns the topology spread constraints and the anti-affinity of a workload, and names the rules that a
// scenario cannot express. The names say nothing of the cluster, because the file may be anonymous.
func (s *capture) spreadOf(w *workload) (constraints []draft.SpreadConstraint, terms []draft.AntiAffinityTerm, leftOut []string) {
	zoneless := slices.ContainsFunc(s.pools, func(p *pool) bool {
		return len(p.zones) == 0 && w.mayUse(p)
	})
	for _, r := range inspect.SpreadRules(w.sample) {
		switch {
		case !r.OwnPods:
			leftOut = lists.AppendNew(leftOut, "a spread rule about other pods")
		case r.TopologyKey != corev1.LabelHostname && r.TopologyKey != corev1.LabelTopologyZone:
			leftOut = lists.AppendNew(leftOut, "a spread rule with a topology key other than hostname and zone")
		case r.TopologyKey == corev1.LabelTopologyZone && r.Required && zoneless:
			leftOut = lists.AppendNew(leftOut, "a spread rule over zones, because some nodes have no zone")
		case r.MaxSkew > 0 && r.Required:
			constraints = lists.AppendNew(constraints, draft.SpreadConstraint{TopologyKey: r.TopologyKey, MaxSkew: r.MaxSkew})
		case r.MaxSkew > 0:
			constraints = lists.AppendNew(constraints, draft.SpreadConstraint{TopologyKey: r.TopologyKey, MaxSkew: r.MaxSkew, WhenUnsatisfiable: scenario.ScheduleAnyway})
		default:
			terms = lists.AppendNew(terms, draft.AntiAffinityTerm{TopologyKey: r.TopologyKey, Preferred: !r.Required})
		}
	}
	return constraints, terms, leftOut
}
