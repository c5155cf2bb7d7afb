package deletions

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// workloadImages tells which nodes have the images of a workload. A node lists an image only some seconds after its pull, and only its
// largest ones, so the workload's running pods count too.
type workloadImages struct {
	cluster Cluster
	running inspect.Index[core.NodeID, core.Image, bool]
}

// workloadImagesOf returns where the images of a pod's workload are.
func (t *Tracker) workloadImagesOf(kept Pod) workloadImages {
	images := workloadImages{cluster: t.cluster, running: inspect.Index[core.NodeID, core.Image, bool]{}}
	add := func(p Pod) {
		if p.Announced().Phase != engine.PodPulled {
			return
		}
		for _, use := range t.cluster.ImagesOf(p.Announced().Group) {
			images.running.Note(p.Announced().Node, use.Image, true, true)
		}
	}
	if workload.IsPerNode(kept.Owner()) { // its thousands of siblings are on other nodes
		add(kept)
		return images
	}
	for p := range t.cluster.PodsOf(kept.Owner()) {
		add(p)
	}
	return images
}

func (i workloadImages) has(id core.NodeID, image core.Image) bool {
	n := i.cluster.Node(id)
	return n != nil && (i.running[id][image] || slices.Contains(n.Announced().Images, image))
}

func (i workloadImages) hasAll(id core.NodeID, pulls []inspect.Pull) bool {
	return !slices.ContainsFunc(pulls, func(p inspect.Pull) bool { return !i.has(id, p.Image) })
}

// nodeLists reports whether the status of a node has all of some images.
func (t *Tracker) nodeLists(id core.NodeID, pulls []inspect.Pull) bool {
	return workloadImages{cluster: t.cluster}.hasAll(id, pulls)
}
