package tracking

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// NodePolicy returns the name of the policy that holds nodes, or nothing.
func (t *Tracker) NodePolicy() string {
	if p := t.policies.nodePolicy(); p != nil {
		return p.Name
	}
	return ""
}

// TaintUnknown says why cluster-autoscaler keeps Pace from holding nodes. It is empty if it does not.
func (t *Tracker) TaintUnknown() string { return t.arrivalTracker.taintUnknown }

// AutoscalerNamespace returns where cluster-autoscaler writes its status, or nothing.
func (t *Tracker) AutoscalerNamespace() string { return t.nodeGroups.status.Namespace }

// AutoscalerAccounts returns the ServiceAccounts of the pods that seem to run cluster-autoscaler, sorted.
func (t *Tracker) AutoscalerAccounts() []types.NamespacedName {
	var accounts []types.NamespacedName
	for _, p := range t.pods.autoscalers {
		accounts = append(accounts, types.NamespacedName{Namespace: p.Namespace, Name: p.Spec.ServiceAccountName})
	}
	slices.SortFunc(accounts, func(a, b types.NamespacedName) int { return cmp.Compare(a.String(), b.String()) })
	return slices.Compact(accounts)
}

// PausesDisruption reports whether a policy lets Karpenter replace only as many nodes as the limits
// pay for.
func (t *Tracker) PausesDisruption() bool {
	return slices.ContainsFunc(ruleset.Policies(t.policies.rules), func(p *ruleset.Policy) bool { return p.Spec.PausesDisruption() })
}

// NodeRelease is a node to release, and why.
type NodeRelease struct {
	Node   *corev1.Node
	Reason core.Reason
}

// FreedNodes returns held nodes that must be released at once, whatever the engine decides, as no
// node may be held any more. The oldest is first.
func (t *Tracker) FreedNodes() []NodeRelease {
	reason := t.arrivalTracker.whyNoHolds()
	if reason == "" || !t.arrivalTracker.nodesHoldable {
		return nil
	}
	var out []NodeRelease
	for _, n := range t.arrivals.waitingNodes(func(a *arrival) bool { return gate.NodeHeld(a.node) }) {
		out = append(out, NodeRelease{Node: n, Reason: reason})
	}
	return out
}

// NodesWithStaleMarks returns nodes whose marks must go: somebody else released them, or our taint came back
// after we did. They are sorted, and never held again.
func (t *Tracker) NodesWithStaleMarks(now time.Time) []NodeRelease {
	var out []NodeRelease
	for id, a := range inspect.InOrder(t.arrivals.byNode) {
		if t.arrivalTracker.stageOf(now, t.nodes.byID[id]) != stageFreed {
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
func (t *Tracker) Waiting(d engine.Decision) (hold, exempt []WaitingNode) {
	released := map[core.NodeID]bool{}
	for _, r := range d.Releases {
		for _, n := range t.ChooseNodes(r) {
			released[core.NodeID(n.Name)] = true
		}
	}
	notYetHeld := t.arrivals.waitingNodes(func(a *arrival) bool { return !released[a.standIn.Node] && !gate.NodeHeld(a.node) })
	waiting := append(notYetHeld, t.arrivals.waitingNodes(func(a *arrival) bool { return !released[a.standIn.Node] && gate.NodeHeld(a.node) })...)
	if len(waiting) == 0 {
		return nil, nil
	}
	poolSizes := map[string]int{}
	ready := 0
	for _, n := range t.nodes.byID {
		poolSizes[inspect.PoolName(n.object.Labels)]++
		if n.isOpen() {
			ready++
		}
	}
	held := map[string]int{}
	for _, n := range slices.Backward(waiting) {
		pool := inspect.PoolName(n.Labels)
		standIn := t.arrivals.byNode[core.NodeID(n.Name)].standIn
		w := WaitingNode{Node: n, Group: standIn.Group, Until: standIn.HoldUntil}
		if !(plan.Standing{Pool: poolSizes[pool], Held: held[pool], Others: ready}).MayHold() {
			exempt = append(exempt, w)
			continue
		}
		held[pool]++
		if !inspect.HasHoldMarks(n) && !inspect.IsUnregistered(n) {
			hold = append(hold, w)
		}
	}
	slices.Reverse(hold) // the oldest is ready first
	return hold, exempt
}

// Granted returns why a node may run pods. It is false while the node is held or can still be held.
func (t *Tracker) Granted(name string) (reason core.Reason, granted bool) {
	n := t.nodes.byID[core.NodeID(name)]
	a := t.arrivals.byNode[core.NodeID(name)]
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
func (t *Tracker) WhyNotHeld(name string) string {
	n := t.nodes.byID[core.NodeID(name)]
	a := t.arrivals.byNode[core.NodeID(name)]
	if n == nil || !gate.NodeReleasedAt(n.object).IsZero() {
		return ""
	}
	pool, ofKarpenter := n.object.Labels[inspect.LabelNodePool]
	switch {
	case a != nil && a.notHeldFor == core.Excluded:
		return "holding it would have left too few schedulable nodes"
	case a != nil && a.notHeldFor == core.HoldsSuspended:
		return "the API server rejected the release of a node, so Pace has suspended node holds"
	case a != nil && a.notHeldFor != "":
		return "the API server rejected the taint"
	case a != nil && t.TaintUnknown() != "":
		return t.TaintUnknown()
	case ofKarpenter && !t.templates.nodePools[pool].DeclaresHold():
		return "startupTaints of NodePool " + pool + " do not name the taint " + v1alpha1.Taint
	}
	return "pods were scheduled on it before it could be held"
}

// Untold returns nodes whose status does not say yet that they were released, new ones first, at most
// limit of them. It returns none while no policy holds nodes.
func (t *Tracker) Untold(limit int) []*corev1.Node {
	if t.policies.nodePolicy() == nil || !t.arrivalTracker.nodesHoldable {
		return nil
	}
	var out []*corev1.Node
	add := func(id core.NodeID) {
		if _, granted := t.Granted(string(id)); granted && len(out) < limit {
			out = append(out, t.nodes.byID[id].object)
		}
	}
	for id := range t.arrivals.byNode {
		if t.nodes.untold[id] {
			add(id)
		}
	}
	for id := range t.nodes.untold {
		if len(out) == limit {
			break
		}
		if t.arrivals.byNode[id] == nil {
			add(id)
		}
	}
	return out
}

// NodePoolAccounts returns the accounts that nodes of a NodePool draw on for themselves, sorted.
func (t *Tracker) NodePoolAccounts(name string) []core.AccountID {
	template, known := t.templates.nodePools[name]
	if !known {
		return nil
	}
	var out []core.AccountID
	group, _ := t.templates.nodeGroup(template)
	for _, use := range group.Images {
		out = append(out, use.Accounts...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// QuoteUpgrade prices the replacement of all nodes of a NodePool. price returns what one pull
// costs.
func (t *Tracker) QuoteUpgrade(now time.Time, pool string, budgets []v1alpha1.PullBudget, price func(core.Image, core.AccountID) core.Units) estimate.NodesQuote {
	in := estimate.ToQuoteNodes{Node: t.templates.nodePools[pool], Replaced: true, Rules: t.policies.rules, Budgets: budgets, Now: now, ControllerRuns: true}
	for _, n := range t.nodes.byID {
		if n.object.Labels[inspect.LabelNodePool] == pool {
			in.Present = append(in.Present, *n.object)
		}
	}
	in.Count = len(in.Present)
	for _, p := range t.pods.byID {
		if n := t.nodes.byID[p.announced.Node]; n != nil && n.object.Labels[inspect.LabelNodePool] == pool && p.object().Spec.NodeName != "" {
			in.Pods = append(in.Pods, *p.object())
		}
	}
	in.DaemonSets = t.templates.additions().DaemonSets
	for _, ns := range t.pods.namespaces {
		if ns.object != nil {
			in.Namespaces = append(in.Namespaces, *ns.object)
		}
	}
	q := estimate.QuoteNodes(in)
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

// ChooseNodes returns the nodes that a release means. For a release of pods it returns none.
func (t *Tracker) ChooseNodes(r engine.Release) []*corev1.Node {
	if !t.IsNodeGroup(r.Group) {
		return nil // most releases are for pods, and must not search the new nodes
	}
	out := t.arrivals.waitingNodes(func(a *arrival) bool {
		return a.standIn.Group == r.Group && (len(r.Pods) == 0 || slices.Contains(r.Pods, a.standIn.ID))
	})
	return out[:min(len(out), r.Count)]
}

// HeldNodes returns the nodes of a group that have our taint, oldest first.
func (t *Tracker) HeldNodes(id core.GroupID) []*corev1.Node {
	return t.arrivals.waitingNodes(func(a *arrival) bool { return a.standIn.Group == id && gate.NodeHeld(a.node) })
}

// TaintedNodes counts the nodes that have our taint.
func (t *Tracker) TaintedNodes() int {
	worn := 0
	for _, a := range t.arrivals.byNode {
		if gate.NodeHeld(a.node) {
			worn++
		}
	}
	return worn
}

// IsNodeGroup reports whether a group consists of new nodes.
func (t *Tracker) IsNodeGroup(id core.GroupID) bool { return t.arrivals.bundles[id] != nil }

// Undeclared returns the names of NodePools that do not declare our taint, sorted. Their nodes are
// never held.
func (t *Tracker) Undeclared() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.templates.nodePools)), func(name string) bool { return t.templates.nodePools[name].DeclaresHold() })
}

// KnownNode reports whether the node that a pod stands for exists.
func (t *Tracker) KnownNode(id core.PodID) bool {
	parts := strings.Split(string(id), "/")
	n := t.nodes.byID[core.NodeID(parts[min(1, len(parts)-1)])]
	return n != nil && inspect.NodePodID(n.object) == id
}

// Hostnames returns the hostname labels of nodes, which node affinity can name. There are at most
// as many as fit into one term.
func (t *Tracker) Hostnames(nodes []core.NodeID) []string {
	var names []string
	for _, id := range nodes {
		if n := t.nodes.byID[id]; n != nil && n.object.Labels[corev1.LabelHostname] != "" && len(names) < gate.MaxHostnames {
			names = append(names, n.object.Labels[corev1.LabelHostname])
		}
	}
	return names
}
