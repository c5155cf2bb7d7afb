package engine

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
)

// TestNodesWithCapacityStayInOrder changes the capacity on nodes, and compares the index for each size of pods with a new
// one.
func TestNodesWithCapacityStayInOrder(t *testing.T) {
	t.Parallel()
	sizes := []Size{{}, {MilliCPU: 500}, {MilliCPU: 200, Memory: 100}}
	rapid.Check(t, func(t *rapid.T) {
		e, pool := New(Config{}), Pool{ID: "all"}
		for i := range 6 {
			pool.Nodes = append(pool.Nodes, core.NodeID(fmt.Sprint(i)))
			e.Observe(epoch, Event{Node: &Node{ID: pool.Nodes[i]}})
		}
		e.Observe(epoch, Event{Pool: &pool})
		for range rapid.IntRange(1, 30).Draw(t, "changes") {
			e.Observe(epoch, Event{Spare: &Spare{
				Node: rapid.SampledFrom(pool.Nodes).Draw(t, "node"), Pods: rapid.IntRange(0, 3).Draw(t, "pods"),
				Size: Size{MilliCPU: rapid.Int64Range(0, 1500).Draw(t, "cpu"), Memory: rapid.Int64Range(0, 300).Draw(t, "memory")},
			}})
			if rapid.Bool().Draw(t, "more") {
				continue
			}
			var listed, found [][]core.NodeID
			for _, size := range sizes {
				listed = append(listed, idsOf(e, size))
			}
			clear(e.cluster.spareIndexes)
			for _, size := range sizes {
				found = append(found, idsOf(e, size))
			}
			if diff := cmp.Diff(found, listed); diff != "" {
				t.Fatalf("nodes with room, by size (-found anew +listed):\n%s", diff)
			}
		}
	})
}

func idsOf(e *Engine, size Size) []core.NodeID {
	var out []core.NodeID
	for n := range e.cluster.nodes.emptiest(e.cluster.nodesWithCapacity("all", size), nil) {
		out = append(out, n.ID)
	}
	return out
}
