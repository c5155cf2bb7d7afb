package view

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// Terms say how Pace treats the rollouts of a workload.
type Terms struct {
	// Policy is the PacePolicy that applies, and Mode is its mode. Both are empty if there is none.
	Policy, Mode string
	// Unpaced completes "because ..." if Pace leaves the rollout alone.
	Unpaced string
	// Ignored are the newer policies that select the pods too.
	Ignored []string
	// Waves are those of the policy, and OwnWaves those of the workload's annotations.
	Waves, OwnWaves Waves
	// Invalid says which annotations have no valid value.
	Invalid []string
	// PauseOn is empty if failing pulls pause nothing but a pre-pull.
	PauseOn PauseOn
}

// Waves limit the pulls of a rollout. A zero is no limit.
type Waves struct {
	By           string // Node, Zone or Egress; empty is Node
	Size, Canary int
}

// PauseOn is the rate of failing pulls that pauses a rollout.
type PauseOn struct {
	Percent, MinPods int
	Window           time.Duration
}

// sentence says which policy applies, and what it does.
func (t Terms) sentence() string {
	if t.Unpaced != "" {
		return "Pace does not pace this rollout, because " + t.Unpaced + "."
	}
	ignored := when(len(t.Ignored) > 0, "It takes precedence over the newer "+prose.ByCount(len(t.Ignored), "policy ", "policies ")+prose.Few(t.Ignored, 3)+".")
	pauses := when(t.PauseOn.Percent > 0, fmt.Sprintf("It pauses the rollout if all new pods fail to pull, or %d%% of at least %d within %s.",
		t.PauseOn.Percent, t.PauseOn.MinPods, duration(t.PauseOn.Window)))
	if t.Mode != "Enforce" {
		pauses = "It holds nothing in that mode."
	}
	return joined(" ", fmt.Sprintf("PacePolicy %s applies, in %s mode.", t.Policy, t.Mode), pauses, ignored)
}

// byNode returns the narrowest waves that count nodes.
func (t Terms) byNode() Waves {
	waves := Waves{Size: t.OwnWaves.Size, Canary: core.SmallerLimit(t.Waves.Canary, t.OwnWaves.Canary)}
	if cmp.Or(t.Waves.By, "Node") == "Node" {
		waves.Size = core.SmallerLimit(waves.Size, t.Waves.Size)
	}
	return waves
}

// waves returns "1 canary pod, then 2 nodes at a time", or nothing.
func (t Terms) waves() string {
	if t.Unpaced != "" || t.Mode != "Enforce" {
		return ""
	}
	nodes := t.byNode()
	unit := map[string]string{"Zone": "zone", "Egress": "egress group"}[t.Waves.By]
	size := joined(" and ", when(unit != "" && t.Waves.Size > 0, prose.Plural(t.Waves.Size, unit)), when(nodes.Size > 0, prose.Plural(nodes.Size, "node")))
	switch {
	case nodes.Canary > 0:
		return prose.Plural(nodes.Canary, "canary pod") + ", then " + cmp.Or(when(size != "", size+" at a time"), "all others")
	case size != "":
		return size + " at a time"
	}
	return ""
}

// count returns how many waves that many nodes need.
//
// Example: with a canary of 1 and a size of 2, five nodes need 3.
func (w Waves) count(nodes int) (waves int) {
	if w.Canary > 0 && nodes > 0 {
		waves, nodes = 1, max(nodes-w.Canary, 0)
	}
	size := cmp.Or(w.Size, nodes, 1)
	return waves + (nodes+size-1)/size
}

// wave returns "wave 2 of 3" while nodes pull in waves. A node begins as soon as another has pulled, so waves overlap.
func (t Tree) wave() string {
	if t.Terms == nil || t.Terms.waves() == "" || t.Terms.byNode() == (Waves{}) || t.State == Done {
		return ""
	}
	var pulled, pulling, untried int
	for _, n := range t.Nodes {
		switch {
		case n.State == TreePulling, n.State == TreeThrottled, n.State == TreeFailing:
			pulling++
		case n.State == TreeNext:
			untried++
		case len(n.Pods) > 0 || n.State == TreeHasImage:
			pulled++
		}
	}
	toCome := len(t.Pending) + max(t.Wanted-len(t.Pods()), 0)
	if t.AllNodes {
		toCome = min(toCome, untried)
	}
	if pulling+toCome == 0 {
		return ""
	}
	waves := t.Terms.byNode()
	return fmt.Sprintf("wave %d of %d", waves.count(pulled+1), waves.count(pulled+pulling+toCome))
}

// terms adds the policy and the waves.
func (p *page) terms(t Tree) {
	if t.Terms == nil {
		return
	}
	p.field("policy", "%s", t.Terms.sentence())
	p.optional("waves", joined(": ", t.wave(), t.Terms.waves()))
	p.repeated("warning", t.Terms.Invalid, warn)
}

// sentences returns the terms for a log.
func (t Terms) sentences() []string {
	all := []string{t.sentence(), when(t.waves() != "", "Its pulls go in waves: "+t.waves()+".")}
	for _, text := range t.Invalid {
		all = append(all, "Warning: "+strings.TrimSuffix(text, ".")+".")
	}
	return lists.Filter(all, func(s string) bool { return s != "" })
}
