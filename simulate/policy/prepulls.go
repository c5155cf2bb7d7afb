package policy

import (
	"fmt"
	"slices"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// prePulls brings images to nodes before pods need them, as the scenario asks.
type prePulls struct {
	*feed
	nodes     *nodes
	nodePulls *nodePulls
	workloads *workloads
	all       []*prePull
}

// prePull is the images of a workload on their way to some nodes.
type prePull struct {
	spec     *scenario.PrePull
	workload *workload // nil if another cluster has it, or the policy only watches
	images   []model.ImageID
	group    engine.Group
	chosen   bool           // nodes are
	nodes    []model.NodeID // still to get the images, in this order
}

// start begins nodePulls for the next nodes that lack images, some at a time as the controller does.
func (p *prePulls) start() {
	for _, spec := range p.world.PrePulls()[len(p.all):] {
		p.add(spec)
	}
	for _, pull := range p.all {
		if pull.workload != nil && !pull.chosen {
			p.chooseNodes(pull)
		}
		if len(pull.nodes) == 0 {
			continue
		}
		waiting, underWay := p.nodePulls.count(pull.group.ID)
		count := intake.MoreAhead(len(pull.nodes), waiting, underWay)
		for _, node := range pull.nodes[:count] {
			p.nodePulls.begin(engine.Pod{Phase: engine.PodGated}, pull.group, node, pull.images) // it waits as long as it takes
		}
		pull.nodes = pull.nodes[count:]
	}
}

func (p *prePulls) add(spec *scenario.PrePull) {
	i := slices.IndexFunc(p.spec.Workloads, func(w scenario.Workload) bool { return w.Name == spec.Workload })
	pull := &prePull{spec: spec, workload: p.workloads.all[i]}
	if !p.enforce {
		pull.workload = nil
	}
	if w := pull.workload; w != nil {
		pull.images = p.world.Images(w.id, p.world.Workload(w.id).Revision)
		if spec.Image != "" {
			image := slices.IndexFunc(p.spec.Images, func(i scenario.Image) bool { return i.Name == spec.Image })
			pull.images = p.world.ImagesWith(w.id, spec.Container, model.ImageID(image))
		}
		name := fmt.Sprintf("PrePull/%s/%s-%d", w.spec.Namespace, spec.Workload, len(p.all))
		pull.group = engine.Group{ID: core.GroupID(name), Namespace: w.spec.Namespace, Workload: name, Class: core.ClassBatch,
			Pinned: true, Pool: w.pool.id}
		p.policy.ApplyTo(&pull.group, v1alpha1.UnplaceablePods)
	}
	p.all = append(p.all, pull)
}

// underway reports whether nodes still lack images that the scenario brings ahead.
func (p *prePulls) underway() bool {
	return len(p.all) < len(p.world.PrePulls()) || slices.ContainsFunc(p.all, func(pull *prePull) bool {
		if pull.workload == nil {
			return false
		}
		return !pull.chosen || len(pull.nodes)+len(p.nodePulls.byGroup[pull.group.ID]) > 0
	})
}

// nodesChanged chooses again the nodes of PrePulls that are to reach later nodes too.
func (p *prePulls) nodesChanged() {
	for _, pull := range p.all {
		pull.chosen = pull.chosen && !pull.spec.Keep
	}
}

// chooseNodes picks the nodes that are to have the images, and keeps those that lack one.
func (p *prePulls) chooseNodes(pull *prePull) {
	pull.chosen = true
	runsPods := p.world.NodesWithPods(pull.workload.id)
	lacks := func(node model.NodeID) bool {
		return !slices.ContainsFunc(p.nodePulls.byNode[node], func(e *nodePull) bool { return e.Group == pull.group.ID }) &&
			slices.ContainsFunc(pull.images, func(image model.ImageID) bool { return !p.world.Holds(node, image) })
	}
	var nodes []model.NodeID
	for id := range model.NodeID(len(p.nodes.names)) {
		if n := p.world.Node(id); !n.Gone && slices.Contains(pull.workload.pool.members, n.Pool) {
			nodes = append(nodes, id)
		}
	}
	candidates := make([]engine.PrePullNode, len(nodes))
	for i, id := range nodes {
		node := p.world.Node(id)
		candidates[i] = engine.PrePullNode{Zone: node.ZoneName, Runs: runsPods[id], Has: !lacks(id), Capacity: node.Capacity}
	}
	count := pull.spec.Nodes.OfUp(len(nodes))
	switch {
	case count > 0:
	case pull.workload.spec.Kind == scenario.DaemonSet:
		count = len(nodes)
	default:
		count = intake.AheadOn(len(runsPods), p.world.Workload(pull.workload.id).Replicas, int(v1alpha1.DefaultMinNodes))
	}
	pull.nodes = nil
	for _, i := range engine.ChoosePrePullNodes(candidates, count) {
		if !candidates[i].Has {
			pull.nodes = append(pull.nodes, nodes[i])
		}
	}
}
