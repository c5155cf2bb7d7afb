package scenario

import (
	"math"
	"slices"
	"strconv"
	"time"
)

// MaxPods is the kubelet's default for the pods on a node.
const MaxPods = 110

// PodsPerFullNode returns how many pods a node is assumed to take if a cluster grows: its share, and one more. A cluster grows because its
// nodes are full. With [MaxPods], Pace would seem to need no pull at all: it would put every new pod on the old nodes, which in truth lack
// the CPU and memory.
func PodsPerFullNode(podsBefore, nodesBefore, podsAfter, nodesAfter int) int {
	share := func(pods, nodes int) int { return (pods + nodes - 1) / max(nodes, 1) }
	return max(share(podsBefore, nodesBefore), share(podsAfter, nodesAfter)) + 1
}

// FullNodes returns [PodsPerFullNode] for a scenario whose workloads grow on one pool without an autoscaler, or 0 for any other.
func (s *Spec) FullNodes() int {
	isCronJob := func(w Workload) bool { return w.Kind == CronJob }
	isOther := func(e Entry) bool { return e.Scale == nil && e.AddNodes == nil }
	if len(s.NodePools) != 1 || s.NodePools[0].Autoscaler != nil || slices.ContainsFunc(s.Workloads, isCronJob) || slices.ContainsFunc(s.Timeline, isOther) {
		return 0
	}
	before, after := 0, 0
	most := s.Pods()
	for _, w := range s.Workloads {
		if w.RunsAtStart() {
			before += w.Replicas
		}
		after += most[w.Name]
	}
	if after == before {
		return 0
	}
	nodes := s.NodePools[0].Nodes
	return min(PodsPerFullNode(before, nodes, after, nodes+s.NewNodes()), MaxPods)
}

// fillCapacity gives a pool that grows with its workloads the default that `plan` has too.
func (d *decoder) fillCapacity() {
	row, isDefault := d.rowAt["spec.nodePools[0].podsPerNode"]
	if full := d.FullNodes(); isDefault && full > 0 && d.addsNodesForPods() {
		d.NodePools[0].PodsPerNode = full
		d.rows[row].Value, d.rows[row].Source = strconv.Itoa(full), sourceAssumed
	}
}

// addsNodesForPods reports whether nodes join, and none before the first workload scales. Nodes that come ahead show no lack of room.
func (s *Spec) addsNodesForPods() bool {
	scales, joins := time.Duration(math.MaxInt64), time.Duration(math.MaxInt64)
	for _, e := range s.Timeline {
		if e.Scale != nil {
			scales = min(scales, e.At)
		} else if e.AddNodes != nil {
			joins = min(joins, e.At)
		}
	}
	return s.NewNodes() > 0 && joins >= scales
}

// GuessesCapacity reports whether a scenario leaves podsPerNode to its default, or was imported with a guess for it.
func (s *Scenario) GuessesCapacity() bool {
	return slices.ContainsFunc(s.defaulted, func(r Row) bool { return fieldInDefaults(r.Path) == "nodePools[].podsPerNode" }) ||
		slices.ContainsFunc(s.Spec.Assumptions, func(a Assumption) bool { return a.Code == FullNodesCode })
}

// FullNodesCode is the code of the assumption in which an import says how many pods a node takes.
const FullNodesCode = "NodeCapacity"
