package kube

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/gate"
)

// nodeFacts answers which new nodes are held, why, and what new ones cost.
type nodeFacts struct{ *facts }

// NodePolicy returns the name of the policy that holds nodes, or nothing.
func (f *nodeFacts) NodePolicy() string {
	if p := f.nodePolicy(); p != nil {
		return p.name
	}
	return ""
}

// PausesDisruption reports whether a policy lets Karpenter replace only as many nodes as the limits
// pay for.
func (f *nodeFacts) PausesDisruption() bool {
	return slices.ContainsFunc(f.rules.policies, func(p *policy) bool { return p.spec.PausesDisruption() })
}

// NodeRelease is a node to release, and why.
type NodeRelease struct {
	Node   *corev1.Node
	Reason core.Reason
}

// FreedNodes returns held nodes that must be released at once, whatever the engine decides, as no
// policy holds nodes any more. The oldest is first.
func (f *nodeFacts) FreedNodes() []NodeRelease {
	if f.nodePolicy() != nil || !f.nodesHoldable {
		return nil
	}
	var out []NodeRelease
	for _, n := range f.waitingNodes(func(a *arrival) bool { return gate.NodeHeld(a.node) }) {
		out = append(out, NodeRelease{Node: n, Reason: core.NotOptedIn})
	}
	return out
}

// LooseNodes returns nodes whose marks must go: somebody else released them, or our taint came back
// after we did. They are sorted, and never held again.
func (f *nodeFacts) LooseNodes(now time.Time) []NodeRelease {
	var out []NodeRelease
	for id, a := range inOrder(f.arrivals) {
		if f.stageOf(now, f.nodes[id]) != stageFreed {
			continue
		}
		reason := core.Override
		if mark, err := v1alpha1.ParseReleaseMark(a.node.Annotations[v1alpha1.AnnotationRelease]); err == nil {
			reason = core.Reason(mark.Reason)
		}
		out = append(out, NodeRelease{Node: a.node, Reason: reason})
	}
	return out
}

// WaitingNode is a new node that a decision does not release.
type WaitingNode struct {
	Node  *corev1.Node
	Group core.GroupID
	// Until is when its hold must end.
	Until time.Time
}

// Waiting returns the new nodes that a decision does not release, in two lists: those that must
// still get our taint, and those that may not be held, since too few other nodes would take pods.
// If not all may be held, the youngest are held: older ones have waited longer.
func (f *nodeFacts) Waiting(d engine.Decision) (hold, exempt []WaitingNode) {
	released := map[core.NodeID]bool{}
	for _, r := range d.Releases {
		for _, n := range f.ChooseNodes(r) {
			released[core.NodeID(n.Name)] = true
		}
	}
	notYetHeld := f.waitingNodes(func(a *arrival) bool { return !released[a.standIn.Node] && !gate.NodeHeld(a.node) })
	waiting := append(notYetHeld, f.waitingNodes(func(a *arrival) bool { return !released[a.standIn.Node] && gate.NodeHeld(a.node) })...)
	if len(waiting) == 0 {
		return nil, nil
	}
	poolSizes, ready := map[string]int{}, 0
	for _, n := range f.nodes {
		poolSizes[PoolName(n.object.Labels)]++
		if isOpen(n.object) {
			ready++
		}
	}
	held := map[string]int{}
	for _, n := range slices.Backward(waiting) {
		pool, standIn := PoolName(n.Labels), f.arrivals[core.NodeID(n.Name)].standIn
		w := WaitingNode{Node: n, Group: standIn.Group, Until: standIn.HoldUntil}
		if !(plan.Standing{Pool: poolSizes[pool], Held: held[pool], Others: ready}).MayHold() {
			exempt = append(exempt, w)
			continue
		}
		held[pool]++
		if !hasHoldMarks(n) && !unregistered(n) {
			hold = append(hold, w)
		}
	}
	slices.Reverse(hold) // the oldest is ready first
	return hold, exempt
}

// Granted returns why a node may run pods. It is false while the node is held or can still be held.
func (f *nodeFacts) Granted(name string) (reason core.Reason, granted bool) {
	n, a := f.nodes[core.NodeID(name)], f.arrivals[core.NodeID(name)]
	switch {
	case n == nil:
		return "", false
	case a != nil && a.standIn.Phase == engine.PodGated, gate.NodeHeld(n.object):
		return core.NodeHeld, false
	}
	if mark, err := v1alpha1.ParseReleaseMark(n.object.Annotations[v1alpha1.AnnotationRelease]); err == nil {
		return core.Reason(mark.Reason), true
	}
	if a != nil && a.notHeldFor != "" {
		return a.notHeldFor, true
	}
	return core.Excluded, true
}

// WhyNotHeld tells a person why nobody held a node. It is empty if the node was held, or released
// by a decision.
func (f *nodeFacts) WhyNotHeld(name string) string {
	n, a := f.nodes[core.NodeID(name)], f.arrivals[core.NodeID(name)]
	if n == nil || !gate.NodeReleasedAt(n.object).IsZero() {
		return ""
	}
	pool, ofKarpenter := n.object.Labels[LabelNodePool]
	switch {
	case a != nil && a.notHeldFor == core.Excluded:
		return "too few nodes would have been left to take pods"
	case a != nil && a.notHeldFor != "":
		return "the API server refused to have it held"
	case ofKarpenter && !f.nodePools[pool].DeclaresHold():
		return "startupTaints of NodePool " + pool + " do not name the taint " + v1alpha1.Taint
	}
	return "it took pods before it could be held"
}

// Untold returns nodes whose status does not say yet that they were released, new ones first, at most
// limit of them. It returns none while no policy holds nodes.
func (f *nodeFacts) Untold(limit int) []*corev1.Node {
	if f.nodePolicy() == nil || !f.nodesHoldable {
		return nil
	}
	var out []*corev1.Node
	add := func(id core.NodeID) {
		if _, granted := f.Granted(string(id)); granted && len(out) < limit {
			out = append(out, f.nodes[id].object)
		}
	}
	for id := range f.arrivals {
		if f.untold[id] {
			add(id)
		}
	}
	for id := range f.untold {
		if len(out) == limit {
			break
		}
		if f.arrivals[id] == nil {
			add(id)
		}
	}
	return out
}

// NodePoolAccounts returns the accounts that nodes of a NodePool draw on for themselves, sorted.
func (f *nodeFacts) NodePoolAccounts(name string) []core.AccountID {
	template, known := f.nodePools[name]
	if !known {
		return nil
	}
	var out []core.AccountID
	group, _ := f.nodeGroup(template)
	for _, use := range group.Images {
		out = append(out, use.Accounts...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// QuoteUpgrade prices the replacement of all nodes of a NodePool. price returns what one pull
// costs.
func (f *nodeFacts) QuoteUpgrade(now time.Time, pool string, budgets []v1alpha1.PullBudget, price func(core.Image, core.AccountID) core.Units) NodesQuote {
	in := ToQuoteNodes{Node: f.nodePools[pool], Replaced: true, Rules: f.rules, Budgets: budgets, Now: now, Turning: true}
	for _, n := range f.nodes {
		if n.object.Labels[LabelNodePool] == pool {
			in.Present = append(in.Present, *n.object)
		}
	}
	in.Count = len(in.Present)
	for _, p := range f.pods {
		if n := f.nodes[core.NodeID(p.object.Spec.NodeName)]; n != nil && n.object.Labels[LabelNodePool] == pool {
			in.Pods = append(in.Pods, *p.object)
		}
	}
	in.DaemonSets = f.additions().DaemonSets
	for _, ns := range f.namespaces {
		if ns.object != nil {
			in.Namespaces = append(in.Namespaces, *ns.object)
		}
	}
	q := QuoteNodes(in)
	for i := range q.Accounts {
		a := &q.Accounts[i]
		a.Needs.Max = 0
		for _, image := range q.Images {
			if image.Account == a.Account {
				a.Needs.Max += int64(image.Cold+image.Unsure) * int64(price(core.Image(image.Image), core.AccountID(a.Account)))
			}
		}
	}
	return q
}
