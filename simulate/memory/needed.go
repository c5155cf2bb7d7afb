package memory

import (
	"bytes"

	"github.com/pullpace/pace/simulate/scenario"
)

// Bytes that the figures of a run keep until all runs are done.
const (
	perResult         = 1000
	perWorkloadResult = 300
)

// Needed returns about how many bytes a scenario needs at most, if this many runs go on at the same time.
func Needed(spec *scenario.Spec, atATime int) int64 {
	var largest, runs, results int64
	for _, v := range spec.Variants() {
		count := int64(len(v.Spec.Policies) * max(v.Spec.Replications, 1))
		largest = max(largest, kept(&v.Spec)+onNodes(&v.Spec))
		runs += count
		results += count * oneResult(&v.Spec)
	}
	return withGarbage(largest*min(runs, int64(max(atATime, 1)))) + results
}

// Results returns about how many bytes the result of a scenario keeps, which has one run of each policy.
func Results(spec *scenario.Spec) int64 {
	var sum int64
	for _, v := range spec.Variants() {
		sum += int64(len(v.Spec.Policies)) * oneResult(&v.Spec)
	}
	return sum
}

func oneResult(spec *scenario.Spec) int64 {
	return perResult + perWorkloadResult*int64(len(spec.Workloads))
}

// onNodes returns what Kept leaves out because it depends on the run: the pods of CronJobs, nodes that autoscalers may add, and for every node
// the pods of DaemonSets and the record of its images.
func onNodes(spec *scenario.Spec) int64 {
	var pods, daemonSets, bits, scheduled int64
	for _, n := range spec.Pods() {
		pods += int64(n)
	}
	for i := range spec.Workloads {
		if spec.Workloads[i].Kind == scenario.DaemonSet {
			daemonSets++
		}
		for range spec.JobTimes(&spec.Workloads[i]) {
			scheduled += int64(spec.Workloads[i].Replicas)
		}
	}
	for i := range spec.Images {
		bits += 4 + int64(len(spec.Images[i].Layers))
	}
	var sum, largest int64
	for i := range spec.NodePools {
		pool := &spec.NodePools[i]
		each := perPod*(daemonSets+int64(len(pool.DaemonSets))) + bits/8
		largest = max(largest, each)
		sum += each * int64(pool.Nodes)
		if pool.Autoscaler != nil {
			sum += (each + perNode) * min(int64(pool.Autoscaler.Max-pool.Nodes), pods)
		}
	}
	return sum + perPod*scheduled + largest*int64(spec.NewNodes())
}

// Bytes that the parts of a trace take once they are decoded: the largest struct that an object can become, and a string
// in a list that has just grown.
const (
	perObject = 400
	perValue  = 40
)

// ToReplay returns about how many bytes it takes at most to replay a trace. The three bytes "{}," can become a whole struct,
// so the size of the text alone says little.
func ToReplay(trace []byte) int64 {
	count := func(mark string) int64 { return int64(bytes.Count(trace, []byte(mark))) }
	return withGarbage(2*int64(len(trace)) + perObject*count("{") + perValue*(count(",")+count("\n")))
}

// withGarbage adds the room that the garbage collector needs beside what is kept.
func withGarbage(kept int64) int64 { return kept * 7 / 4 }
