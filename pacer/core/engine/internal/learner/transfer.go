package learner

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

const (
	// manyPulls is the number of pulls in flight from which they may slow each other down. In a small cluster fewer count, but
	// not below fewestOfMany.
	manyPulls    = 16
	fewestOfMany = 6
)

// Many returns the number of pulls in flight that may slow each other down, in a cluster of that many nodes. A kubelet pulls
// one image at a time by default, so 8 nodes never show 16 pulls. There, three quarters of the nodes are many.
func Many(nodes int) int { return min(manyPulls, max(fewestOfMany, 3*nodes/4)) }

// Transfer is a pull that a kubelet has announced, and whose image has a known size.
type Transfer struct {
	Node      core.NodeID
	Namespace string
	Image     core.Image
	Bytes     int64
	Took      time.Duration // so far, if it has not ended
	// OnNode is how many pulls shared the node's disk and link at most, and Load how many nodes pulled from the registry. Both
	// include this pull.
	OnNode, Load int
}

// rate returns the most bytes a second that the node may have received meanwhile.
func (t Transfer) rate() float64 {
	return float64(t.Bytes) * float64(max(t.OnNode, 1)) / max(t.Took.Seconds(), 0.001)
}
