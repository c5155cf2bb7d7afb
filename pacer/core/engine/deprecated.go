package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Follow is the earlier name of CatchUp.
//
// Deprecated: use [Engine.CatchUp].
func (e *Engine) Follow(now time.Time, from *Engine, moved func(core.AccountID, Readings) core.Units) {
	e.CatchUp(now, from, moved)
}

// Copies returns the copies of [Engine.Rebalance].
//
// Deprecated: use [Engine.Rebalance].
func (e *Engine) Copies(now time.Time) []Copies {
	copies, _ := e.Rebalance(now)
	return copies
}
