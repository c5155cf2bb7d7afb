package scenario

import "github.com/pullpace/pace/pacer/core/intake"

// TopologyKey is the node label that pods are spread over.
type TopologyKey string

// The keys that a scenario's nodes have.
const (
	HostnameKey TopologyKey = intake.HostnameKey
	ZoneKey     TopologyKey = intake.ZoneKey
)

// Unsatisfiable is what the scheduler does with a pod that would exceed maxSkew.
type Unsatisfiable string

// The choices of Kubernetes.
const (
	DoNotSchedule  Unsatisfiable = "DoNotSchedule"
	ScheduleAnyway Unsatisfiable = "ScheduleAnyway"
)

// SpreadConstraint is a topology spread constraint that selects the workload's own pods.
type SpreadConstraint struct {
	// TopologyKey is kubernetes.io/hostname or topology.kubernetes.io/zone.
	TopologyKey TopologyKey `json:"topologyKey" want:"kubernetes.io/hostname, topology.kubernetes.io/zone"`
	// MaxSkew is how many more pods a node or zone may have than the node or zone with the fewest pods.
	MaxSkew int `json:"maxSkew,omitempty" want:"1..10000000"`
	// WhenUnsatisfiable is DoNotSchedule or ScheduleAnyway. The simulated scheduler always
	// prefers to spread pods, so ScheduleAnyway changes nothing.
	WhenUnsatisfiable Unsatisfiable `json:"whenUnsatisfiable,omitempty" want:"DoNotSchedule, ScheduleAnyway"`
}

// AntiAffinityTerm keeps the workload's own pods apart.
type AntiAffinityTerm struct {
	// TopologyKey is kubernetes.io/hostname or topology.kubernetes.io/zone.
	TopologyKey TopologyKey `json:"topologyKey" want:"kubernetes.io/hostname, topology.kubernetes.io/zone"`
	// Preferred lets pods share a node or zone if there is no alternative. By default, the anti-affinity is required.
	Preferred bool `json:"preferred,omitempty"`
}

// SpreadRules returns the topology spread constraints and the anti-affinity as Pace reads them from a pod.
func (w *Workload) SpreadRules() (rules []intake.SpreadRule) {
	for _, c := range w.TopologySpreadConstraints {
		rules = append(rules, intake.SpreadRule{TopologyKey: string(c.TopologyKey), MaxSkew: c.MaxSkew, Required: c.WhenUnsatisfiable != ScheduleAnyway, OwnPods: true})
	}
	for _, term := range w.PodAntiAffinity {
		rules = append(rules, intake.SpreadRule{TopologyKey: string(term.TopologyKey), Required: !term.Preferred, OwnPods: true})
	}
	return rules
}
