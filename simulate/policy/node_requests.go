package policy

import (
	"cmp"

	"github.com/pullpace/pace/pacer/core/engine"
)

// requestNodes marks as many held pods of each group as a decision asks for, and unmarks the rest.
func (c *controller) requestNodes(d engine.Decision) {
	wanted := d.NodeRequests()
	if len(wanted) == 0 && !c.mayHaveMarks {
		return
	}
	c.mayHaveMarks = len(wanted) > 0
	for _, g := range c.workloads.groups {
		want := wanted[g.announced.ID]
		for i := 0; i < len(g.line) && g.marked != want; i++ {
			state := &c.pods.states[g.line[i]]
			if mark := g.marked < want; state.held && state.marked != mark {
				state.marked = mark
				g.marked += cmp.Compare(want, g.marked)
				c.writtenAt = max(c.writtenAt, c.world.RequestNode(g.line[i], mark))
			}
		}
	}
}
