package view

import (
	"fmt"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// summary says how many workloads a scale-up would not guard, and what that costs.
func (g *ScaleUpGuard) summary() string {
	unguarded := lists.Sum(g.Unguarded, func(u UnguardedWorkloads) int { return u.Workloads })
	return fmt.Sprintf("if nodes are added while pulls are short, Pace would not guard %d of %s, so %s pulls may be throttled",
		unguarded, prose.Plural(g.Workloads, "workload"), prose.ByCount(unguarded, "its", "their"))
}

// names returns "shop/api, shop/web and 12 more".
func (u UnguardedWorkloads) names() string {
	shown := u.Objects[:min(len(u.Objects), maxDescribed)]
	more := u.Workloads - len(shown)
	return strings.Join(shown, ", ") + when(more > 0, fmt.Sprintf(" and %d more", more))
}

func (u UnguardedWorkloads) sentence() string {
	return joined(" ", u.names()+", because "+u.Cause+".", u.Advice)
}

// guardEntries adds to a diagnosis the workloads that a scale-up would not guard.
func (p *page) guardEntries(g *ScaleUpGuard) {
	if g == nil || len(g.Unguarded) == 0 {
		return
	}
	p.entry(painted{text: "next"}, "scale-up", g.summary())
	for _, u := range g.Unguarded {
		p.entry(painted{}, u.Reason, u.sentence())
	}
	p.entry(painted{}, "see", clustersSection)
}

// guardFields adds the same to the check of a pool.
func (p *page) guardFields(g *ScaleUpGuard) {
	if g == nil {
		return
	}
	if len(g.Unguarded) > 0 {
		p.field("scale-up", "%s", painted{g.summary(), warn})
		for _, u := range g.Unguarded {
			p.field("  unguarded", "%s", u.sentence())
		}
		p.field("see", "%s", clustersSection)
	}
	p.optional("unknown", g.Unknown, warn)
}

// maxDescribed is how many objects the page names. It only counts the others.
const maxDescribed = 3
