package view

import (
	"fmt"

	"github.com/pullpace/pace/pacer/text/prose"
)

// PulledNodes says how far the nodes of a rollout have pulled ahead of it.
type PulledNodes struct {
	Namespace string `json:"namespace"`
	Workload  string `json:"workload"`
	// Nodes counts those that still run an old pod, and Pulled those among them that have the new images.
	Nodes  int `json:"nodes"`
	Pulled int `json:"pulled"`
}

func (n PulledNodes) sentence() string {
	return fmt.Sprintf("%d of %s with old pods %s pulled the new images.", n.Pulled, prose.Plural(n.Nodes, "node"), prose.ByCount(n.Pulled, "has", "have"))
}

// addTo adds the counts to a line for scripts.
func (n PulledNodes) addTo(l *line) {
	l.add("nodes_pulled", when(n.Nodes > 0, fmt.Sprintf("%d/%d", n.Pulled, n.Nodes)))
}

// pulledNodes adds the first rollouts whose nodes pull ahead.
func (p *page) pulledNodes(all []PulledNodes, limit statusLimits) {
	for _, n := range shownOf(p, all, limit.deletions, "rollout") {
		p.field("pulled", "%s: %s", painted{n.Namespace + "/" + n.Workload, bold}, n.sentence())
	}
}
