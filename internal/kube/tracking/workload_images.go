package tracking

import (
	"slices"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// workloadImages tells which nodes have the images of a workload. A node lists an image only some seconds after its pull, and only its
// largest ones, so the workload's running pods count too.
type workloadImages struct {
	nodes   *nodeState
	running inspect.Index[core.NodeID, core.Image, bool]
}

// workloadImagesOf returns where the images of a pod's workload are.
func workloadImagesOf(kept *trackedPod, nodes *nodeState, groups *groupState) workloadImages {
	images := workloadImages{nodes: nodes, running: inspect.Index[core.NodeID, core.Image, bool]{}}
	add := func(p *trackedPod) {
		if p.announced.Phase != engine.PodPulled {
			return
		}
		for _, use := range groups.byID[p.group].announced.Images {
			images.running.Note(p.announced.Node, use.Image, true, true)
		}
	}
	if workload.IsPerNode(kept.owner()) { // its thousands of siblings are on other nodes
		add(kept)
		return images
	}
	for _, g := range groups.byOwner[kept.owner()] {
		for _, p := range g.pods {
			add(p)
		}
	}
	return images
}

func (i workloadImages) has(id core.NodeID, image core.Image) bool {
	n := i.nodes.byID[id]
	return n != nil && (i.running[id][image] || slices.Contains(n.announced.Images, image))
}

func (i workloadImages) hasAll(id core.NodeID, pulls []inspect.Pull) bool {
	return !slices.ContainsFunc(pulls, func(p inspect.Pull) bool { return !i.has(id, p.Image) })
}
