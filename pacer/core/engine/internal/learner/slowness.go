package learner

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// slowness is what transfers have shown.
type slowness struct {
	starved  starvedPulls            // those that have ended lately
	busy     map[core.Image]Transfer // the slowest starved pull of some images
	nodeRate map[core.NodeID]float64 // of nodes that are slow even while few others pull
	fed      []time.Time             // when pulls ended beside many others that got twice the rate of a starved one
	fastAt   time.Time               // when a pull was last fast beside many others
}

func (s slowness) clone() slowness {
	return slowness{starved: s.starved.clone(), busy: maps.Clone(s.busy), nodeRate: maps.Clone(s.nodeRate), fed: slices.Clone(s.fed), fastAt: s.fastAt}
}
