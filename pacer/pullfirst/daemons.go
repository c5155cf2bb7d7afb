package pullfirst

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// The pods of some DaemonSets become Ready only when all old ones have gone, as Longhorn's managers do. One pod that is kept on a node
// which cannot pull then stops all the others.

// BlocksNewPods ends the holds of such a DaemonSet. Its controller still deletes no more pods than maxUnavailable allows.
const BlocksNewPods core.Reason = "BlocksNewPods"

// awaitedFor is how long the new pods get to become Ready by themselves. If they are only slow, the kept pods go as they would without Pace.
const awaitedFor = 30 * time.Second

// Daemons counts the pods of a DaemonSet during a rollout.
type Daemons struct {
	// Old pods have yet to be deleted, and New ones have started. Ready counts among both.
	Old, New, Ready int
}

// MayAwaitOldPods reports whether no new pod is Ready, and more could become so than would be lost.
//
// Example: of 6 nodes, 1 keeps its old pod, 5 run the new one, and 1 pod is Ready. Without the old pod, 5 may be.
func (d Daemons) MayAwaitOldPods() bool { return d.Ready <= d.Old && d.New > d.Old }
