package ruleset

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// Station is a group of nodes where a probe must run, since the registry counts by address.
type Station struct {
	// Egress names the group of nodes. With PerNode each node is a group of its own.
	Egress  string
	PerNode bool
	// Nodes selects the nodes.
	Nodes []corev1.NodeSelectorRequirement
}

// Name returns the name of the workload that runs the probe.
func (s Station) Name() string { return "pacer-probe-" + inspect.Digest(s.key()) }

// key tells stations apart. One probe serves all accounts of a group. With PerNode, one probe on
// each node serves all accounts of that node.
func (s Station) key() any {
	if s.PerNode {
		return s.Nodes
	}
	return s.Egress
}

// Stations returns where probes must run, sorted by name. Only accounts that the registry counts by
// address need one: a declared limit is not read, and a limit by user is the same from everywhere.
func Stations(budgets []v1alpha1.PullBudget) []Station {
	stations := map[string]Station{}
	for i := range budgets {
		spec := &budgets[i].Spec
		b, err := newBudget(&budgets[i])
		if err != nil || b.coversAllNodes() || !spec.MeteredByAddress() {
			continue
		}
		s := Station{PerNode: b.PerNode}
		if !s.PerNode {
			s.Egress = b.egressName
		}
		for _, r := range b.onNodes {
			s.Nodes = append(s.Nodes, corev1.NodeSelectorRequirement{Key: r.Key, Operator: corev1.NodeSelectorOperator(r.Operator), Values: r.Values})
		}
		if _, known := stations[s.Name()]; !known {
			stations[s.Name()] = s
		}
	}
	return slices.SortedFunc(maps.Values(stations), func(a, b Station) int { return cmp.Compare(a.Name(), b.Name()) })
}
