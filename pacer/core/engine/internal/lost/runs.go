// Package lost remembers which images a registry refuses although nodes have them, and on which nodes a workload has run its images.
package lost

import (
	"iter"
	"maps"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// KeptFor is how long a record outlasts its last evidence. A workload that is scaled to zero overnight still finds its nodes.
const KeptFor = 24 * time.Hour

// Use is an image in the pods of a workload, of any revision.
type Use struct {
	Workload string
	Image    core.Image
}

// Runs has the nodes on which workloads have run their images. N identifies a node. The zero value is ready to use.
type Runs[N comparable] struct {
	byUse map[Use]*run[N]
}

type run[N comparable] struct {
	nodes  map[N]struct{}
	seenAt time.Time // when the workload last had a pod
	once   bool      // the workload does not come back under its name, as with a Job
}

// Add notes that a container has started on a node. once says that the workload does not come back after its last pod is gone.
func (r *Runs[N]) Add(now time.Time, use Use, node N, once bool) {
	known := r.byUse[use]
	if known == nil {
		if r.byUse == nil {
			r.byUse = map[Use]*run[N]{}
		}
		known = &run[N]{nodes: map[N]struct{}{}, once: once}
		r.byUse[use] = known
	}
	known.nodes[node] = struct{}{}
	known.seenAt = now
}

// Remove forgets one node.
func (r *Runs[N]) Remove(use Use, node N) {
	if known := r.byUse[use]; known != nil {
		delete(known.nodes, node)
	}
}

// Has reports whether a workload has run an image on a node.
func (r *Runs[N]) Has(use Use, node N) bool {
	known := r.byUse[use]
	if known == nil {
		return false
	}
	_, ran := known.nodes[node]
	return ran
}

// Nodes yields the nodes on which a workload has run an image, in no order.
func (r *Runs[N]) Nodes(use Use) iter.Seq[N] {
	var nodes map[N]struct{}
	if known := r.byUse[use]; known != nil {
		nodes = known.nodes
	}
	return maps.Keys(nodes)
}

// Sweep forgets the nodes that no longer have an image, and the workloads that have had no pod for [KeptFor].
func (r *Runs[N]) Sweep(now time.Time, hasPods func(workload string) bool, hasImage func(N, core.Image) bool) {
	maps.DeleteFunc(r.byUse, func(use Use, known *run[N]) bool {
		if hasPods(use.Workload) {
			known.seenAt = now
		} else if known.once || now.Sub(known.seenAt) >= KeptFor {
			return true
		}
		maps.DeleteFunc(known.nodes, func(node N, _ struct{}) bool { return !hasImage(node, use.Image) })
		return len(known.nodes) == 0
	})
}
