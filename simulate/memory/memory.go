// Package memory estimates what simulations need, and tunes the garbage collector for them. It is the only part of the
// simulator that changes settings of the process. No result depends on it.
package memory

import (
	"math"
	"runtime"
	"runtime/debug"

	"github.com/pullpace/pace/simulate/scenario"
)

// Bytes that a paced run keeps, measured with a million pods on 100,000 nodes.
const (
	perPod      = 400
	perReplaced = 100
	perNode     = 600
)

// perContainer is what each container but the first adds to a pod: its state, in a list that grows.
const perContainer = 32

// gcPercent lets the heap grow fivefold between collections. With a higher value, touching new memory costs more than
// collecting. minLimit is the memory from which on garbage is collected more often. The limit is higher for runs that
// need more.
const (
	gcPercent = 400
	minLimit  = 400 << 20
)

// Settle makes garbage collection rare while this many runs of a scenario go on at the same time, until restore is
// called. A run takes a second and needs a few MB: with Go's default a fifth of its time would go into collections. GOGC
// and GOMEMLIMIT take precedence.
func Settle(spec *scenario.Spec, atATime int) (restore func()) {
	percent := debug.SetGCPercent(gcPercent)
	if percent != 100 {
		debug.SetGCPercent(percent)
		return func() {}
	}
	limit := debug.SetMemoryLimit(-1)
	if limit == math.MaxInt64 {
		need := withGarbage(kept(spec) * int64(max(atATime, 1)))
		if debug.SetMemoryLimit(max(minLimit, need)); need > minLimit {
			debug.SetGCPercent(-1) // a run keeps most of what it allocates, so earlier collections would find little
		}
	}
	return func() {
		debug.SetMemoryLimit(limit)
		debug.SetGCPercent(percent)
	}
}

// Collect frees what a large run has left. Otherwise [Settle] would let the next run add to that garbage, and double the peak.
func Collect(spec *scenario.Spec) {
	if withGarbage(kept(spec)) > minLimit {
		runtime.GC()
	}
}

// kept returns about how many bytes a paced run of a scenario keeps at its end.
func kept(spec *scenario.Spec) int64 {
	pods, replaced, nodes := spec.Pods(), map[string]int{}, spec.NewNodes()
	for i := range spec.Timeline {
		switch e := &spec.Timeline[i]; {
		case e.SetImage != nil:
			replaced[e.SetImage.Workload] += pods[e.SetImage.Workload]
		case e.Rollback != nil:
			replaced[e.Rollback.Workload] += pods[e.Rollback.Workload]
		}
	}
	for i := range spec.NodePools {
		nodes += spec.NodePools[i].Nodes
	}
	total := perNode * nodes
	for i := range spec.Workloads {
		w := &spec.Workloads[i]
		containers := perContainer * (len(w.AllContainers()) - 1)
		total += (perPod+containers)*pods[w.Name] + (perReplaced+containers)*replaced[w.Name]
	}
	return int64(total)
}
