package placement

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// Node is a node as the pods of one workload see it.
type Node struct {
	Index         int // identifies it to the caller
	Zone          int // the index in [Plan.PodsInZone]
	Pods          int // the pods of the workload that are there or on their way
	Capacity      int // how many more of them fit
	MissingImages int // counting those that it is pulling
	Busy          int // the pulls and pods of all workloads that are under way there
	// PullingSince is when the node began to pull the missing images, or [stamp.Never].
	PullingSince stamp.Time
	// Tiebreak differs between workloads, so that not all choose the same node.
	Tiebreak   uint64
	Throttled  bool // its pull began without quota
	JoinCosts  bool // a pod that joins its pull is charged too
	JoinAsks   bool // such a pod sends only a few requests, which count against a limit
	Leaving    bool // it will probably be replaced soon
	LastResort bool // pods go there only if they would wait otherwise
}

// HasImages reports whether a pod starts on the node without a pull.
func (n *Node) HasImages() bool { return n.MissingImages == 0 }

// A kubelet begins 10 pulls at once, and 5 a second after that. Further pods fail and wait for ten seconds, even if
// all want the same image. These are the defaults of registryBurst and registryPullQPS.
const (
	pullsAtOnce  = 10
	pullsASecond = 5
)

// joinAfter is how long pods wait at most for the end of a pull that they would have to pay for too. The first pod may be
// stuck, for example in an init container that waits for the others.
const joinAfter = 10 * time.Minute

// askAfter is how long they wait at most if joining the pull costs only a few requests.
const askAfter = 30 * time.Second

// OpensAt returns when the node takes one more pod; [stamp.None]: at any time.
//
// CRI-O requests the manifests for every pod that comes during a pull. 12 pods on 3 nodes cost 12 pulls if they go at
// once, and 3 if 9 of them go when the image is there. They could not have started earlier anyway.
func (n *Node) OpensAt(now stamp.Time) stamp.Time {
	switch {
	case n.HasImages():
		return stamp.None
	case n.JoinCosts:
		return min(n.PullingSince, now).Add(joinAfter)
	case n.JoinAsks && now < min(n.PullingSince, now).Add(askAfter):
		return min(n.PullingSince, now).Add(askAfter)
	case n.Pods < pullsAtOnce:
		return stamp.None
	}
	return min(n.PullingSince, now).Add(time.Duration((n.Pods-pullsAtOnce)/pullsASecond+1) * time.Second)
}

// Unused passes the nodes that have no pod of the workload.
func Unused(n *Node) bool { return n.Pods == 0 && !n.LastResort }
