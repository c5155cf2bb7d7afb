package quota

import "github.com/pullpace/pace/pacer/core"

// Follow is another name for CatchUp.
//
// Deprecated: Use [Ledger.CatchUp].
func (l *Ledger) Follow(from *Ledger, moved core.Units) { l.CatchUp(from, moved) }
