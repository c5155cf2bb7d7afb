package evictions

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

const (
	// MaxFailures is after how many useless restarts in a row a revision is left as it is. One may be bad luck, such as a
	// successor that missed the webhook.
	MaxFailures = 2
	// FailureBackOff is the least time between a useless restart and the next one.
	FailureBackOff = 2 * time.Minute
)

// Spread measures how the running pods of a revision share nodes.
type Spread struct {
	Pods int `json:"pods"`
	// Pairs counts the pairs of pods on the same node. It falls exactly if a pod moves to a node where it has fewer siblings, so
	// nobody has to know which pod is the successor.
	//
	// Example: 3 pods on one node are 3 pairs. 2 and 1 are 1 pair, and so are 1 and 2.
	Pairs int `json:"pairs"`
}

// Rebalancing is how the restarts of one revision have gone.
type Rebalancing struct {
	Revision string `json:"revision,omitempty"`
	// Pod was evicted so that its successor would run on Node. It is empty once the result is known.
	Pod  core.PodID  `json:"pod,omitempty"`
	Node core.NodeID `json:"node,omitempty"`
	// Before is the spread that the restart has to improve.
	Before Spread `json:"before"`
	// Failures counts the restarts in a row that did not. Avoid is the last node that a successor failed to reach.
	Failures int         `json:"failures,omitempty"`
	Avoid    core.NodeID `json:"avoid,omitempty"`
}

// Begin returns the state after the eviction of a pod was requested.
func (r Rebalancing) Begin(pod core.PodID, to core.NodeID, now Spread) Rebalancing {
	r.Pod = pod
	r.Node = to
	// A restart that only undoes the harm of the last one is no progress: the two could alternate forever.
	if r.Failures == 0 || now.Pods != r.Before.Pods || now.Pairs < r.Before.Pairs {
		r.Before = now
	}
	return r
}

// Cancel returns the state without an open restart.
func (r Rebalancing) Cancel() Rebalancing {
	r.Pod = ""
	r.Node = ""
	return r
}

// Finish returns the state once the successor runs. If the workload was scaled down meanwhile, fewer pairs prove nothing.
func (r Rebalancing) Finish(now Spread) Rebalancing {
	switch {
	case now.Pairs >= r.Before.Pairs:
		r.Failures++
		r.Avoid = r.Node
	case now.Pods >= r.Before.Pods:
		r.Failures = 0
	}
	return r.Cancel()
}

// GaveUp reports whether the revision is no longer rebalanced.
func (r Rebalancing) GaveUp() bool { return r.Failures >= MaxFailures }
