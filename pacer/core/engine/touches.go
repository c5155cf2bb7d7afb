package engine

import (
	"github.com/pullpace/pace/pacer/core/deadline"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// Events touch the nodes whose pulls they change, so that the indexes of pullindex.go look at those again.

// touch has a node looked at again for this account.
func (a *account) touch(node int) {
	a.slots.due.Set(node, stamp.None)
	a.starvation.due.Set(node, stamp.None)
}

// touchPulls notes that the pulls of a node, their pods or their announcements change. n may be nil.
func (n *node) touchPulls() {
	if n == nil {
		return
	}
	var last *account
	for _, p := range n.pulls {
		if p.key.account != last {
			last = p.key.account
			last.touch(n.index)
		}
	}
}

// touchPulls is [node.touchPulls] for the nodes where pods of the group pull.
func (g *group) touchPulls() {
	for _, p := range g.bound.pods {
		p.node.Get().touchPulls()
	}
}

// touchAllPulls has all nodes looked at again, because the question has changed or is about an earlier time.
func (a *account) touchAllPulls(due *deadline.Queue[stamp.Time]) {
	for _, p := range a.pulls {
		due.Set(p.key.node.index, stamp.None)
	}
}
