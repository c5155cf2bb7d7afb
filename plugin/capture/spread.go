package capture

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
)

// spreadFields returns the topology spread constraints and the anti-affinity of a workload, and names the rules that a
// scenario cannot express. The names say nothing of the cluster, because the file may be anonymous.
func (s *capture) spreadFields(w *workload) (fields, leftOut []string) {
	zoneless := slices.ContainsFunc(s.pools, func(p *pool) bool {
		return len(p.zones) == 0 && w.mayUse(p)
	})
	var constraints, terms []string
	for _, r := range kube.SpreadRules(w.sample) {
		switch {
		case !r.OwnPods:
			leftOut = view.AppendNew(leftOut, "a spread rule about other pods")
		case r.TopologyKey != corev1.LabelHostname && r.TopologyKey != corev1.LabelTopologyZone:
			leftOut = view.AppendNew(leftOut, "a spread rule with a topology key other than hostname and zone")
		case r.TopologyKey == corev1.LabelTopologyZone && r.Required && zoneless:
			leftOut = view.AppendNew(leftOut, "a spread rule over zones, because some nodes have no zone")
		case r.MaxSkew > 0 && r.Required:
			constraints = view.AppendNew(constraints, fmt.Sprintf("{topologyKey: %s, maxSkew: %d}", r.TopologyKey, r.MaxSkew))
		case r.MaxSkew > 0:
			constraints = view.AppendNew(constraints, fmt.Sprintf("{topologyKey: %s, maxSkew: %d, whenUnsatisfiable: ScheduleAnyway}", r.TopologyKey, r.MaxSkew))
		case r.Required:
			terms = view.AppendNew(terms, fmt.Sprintf("{topologyKey: %s}", r.TopologyKey))
		default:
			terms = view.AppendNew(terms, fmt.Sprintf("{topologyKey: %s, preferred: true}", r.TopologyKey))
		}
	}
	if len(constraints) > 0 {
		fields = append(fields, "topologySpreadConstraints: ["+strings.Join(constraints, ", ")+"]")
	}
	if len(terms) > 0 {
		fields = append(fields, "podAntiAffinity: ["+strings.Join(terms, ", ")+"]")
	}
	return fields, leftOut
}
