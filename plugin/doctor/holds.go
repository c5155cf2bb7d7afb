package doctor

import (
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

// AutoscalerPatience is how long cluster-autoscaler waits for a new node by default. Then it adds another and backs
// off. The flags are --max-node-provision-time and --max-node-startup-time.
const AutoscalerPatience = 15 * time.Minute

// overdue reports whether a node is still held after its longest wait. The failsafe frees such nodes within seconds, so
// after a minute something is wrong.
func (e *exam) overdue(n *corev1.Node) bool {
	h, held := cluster.HeldNode(n)
	if h.Until.IsZero() {
		h.Until = h.Since.Add(v1alpha1.DefaultNodeHold)
	}
	return held && e.Now.After(h.Until.Add(time.Minute))
}

// checkHeldNodes finds nodes with Pace's taint. It is a failure only if nobody freed them in time.
func (e checks) checkHeldNodes() {
	held := e.nodesInScope(gate.NodeHeld)
	if len(held) == 0 {
		return
	}
	f := view.Finding{Nodes: len(held), Objects: held, To: e.Now,
		Text: fmt.Sprintf("Pace has tainted %s to keep pods from starting there until the registry can serve their pulls", prose.Plural(len(held), "new node")),
		Fix:  "wait, or run `kubectl pace expedite node/NAME --reason ...`. For details, run `kubectl pace explain node/NAME`"}
	var last time.Time
	for _, name := range held {
		h, _ := cluster.HeldNode(e.nodes[name])
		f.From, last = quota.Earlier(f.From, h.Since), quota.Later(last, h.Until)
	}
	if !last.IsZero() {
		f.Facts = optionalFact("at the latest", "the last of these nodes is due for release by "+last.UTC().Format("15:04:05 UTC"), Nodes)
	}
	if late := e.nodesInScope(e.overdue); len(late) > 0 {
		f.Severity, f.Nodes, f.Objects = fail, len(late), late
		f.Text = fmt.Sprintf("Pace's taint is still on %s after nodes.maxHold expired, because neither the controller nor its failsafe removed it", prose.Plural(len(late), "node"))
		f.Facts = append(f.Facts, optionalFact("controller", e.controller(), Budgets)...)
		f.Fix = "remove the taint from these nodes, then check the failsafe's logs"
	}
	e.addWarning(f)
}

// poolsLeftPaused returns the NodePools that Pace keeps Karpenter from disrupting, although no policy asks for that any
// more or no controller would end it.
func (e *exam) poolsLeftPaused() []cluster.KarpenterPool {
	asked := e.lacks(Budgets) || e.Controller.Alive(e.Now) && slices.ContainsFunc(e.Policies, func(p v1alpha1.PacePolicy) bool { return p.Spec.PausesDisruption() })
	return lists.Filter(e.NodePools, func(p cluster.KarpenterPool) bool { return p.Paused && !asked })
}

// checkPausedDisruption finds NodePools with a disruption budget that Pace left behind.
func (e checks) checkPausedDisruption() {
	pools := e.poolsLeftPaused()
	if len(pools) == 0 {
		return
	}
	f := view.Finding{Facts: optionalFact("controller", e.controller(), Budgets),
		Text: fmt.Sprintf("Pace left a disruption budget behind in %s, which slows or stops Karpenter's replacement of nodes", prose.Plural(len(pools), "NodePool")),
		Fix:  "remove the disruption budget and the annotation " + v1alpha1.AnnotationDisruption}
	for _, p := range pools {
		f.Nodes, f.Objects = f.Nodes+len(p.Among(e.Nodes)), append(f.Objects, p.Name)
	}
	e.addWarning(f)
}

// mayHoldNodes reports whether the whole cluster is examined, and has a policy that holds new nodes or that could not be read.
func (e *exam) mayHoldNodes() bool {
	return e.scope.wholeCluster() && (e.HoldsNodes() || e.lacks(Budgets))
}

func (e *exam) undeclaredPools() []cluster.KarpenterPool {
	return slices.DeleteFunc(slices.Clone(e.NodePools), func(p cluster.KarpenterPool) bool { return p.Template.DeclaresHold() })
}

// checkUndeclaredTaint finds NodePools of Karpenter that do not declare Pace's taint, although a policy holds nodes.
// Karpenter would think that a tainted node is full and create another. So Pace holds no node there.
func (e checks) checkUndeclaredTaint() {
	pools := e.undeclaredPools()
	if !e.HoldsNodes() || len(pools) == 0 {
		return
	}
	f := view.Finding{Fix: `add a disruption budget with nodes: "0" and the reason Drifted to the NodePool, then declare the startup taint. Remove that budget when you are ready to have the nodes replaced. You can also leave the NodePool unchanged`}
	for _, p := range pools {
		n := len(p.Among(e.Nodes))
		f.Nodes, f.Objects = f.Nodes+n, append(f.Objects, p.Name)
		f.Facts = append(f.Facts, optionalFact(p.Name, prose.Plural(n, "node")+" would drift", NodePools)...)
	}
	f.Text = fmt.Sprintf("PacePolicy %s is set to delay pulls on new nodes, but %s %s not declare the startup taint %s, so new nodes there pull without being paced. If you declare the taint, Karpenter marks %s as drifted",
		e.policiesThatHoldNodes()[0].Name, prose.Plural(len(pools), "Karpenter NodePool"), prose.ByCount(len(pools), "does", "do"), v1alpha1.Taint, prose.Plural(f.Nodes, "node"))
	e.addWarning(f)
}

// checkToleratedTaint finds DaemonSets with paced images that start even on held nodes.
func (e checks) checkToleratedTaint() {
	paced := func(namespace string, spec *corev1.PodSpec) bool {
		return slices.ContainsFunc(e.Budgets, func(b v1alpha1.PullBudget) bool { return ruleset.CoversPod(&b, namespace, spec) })
	}
	var names []string
	for _, d := range e.DaemonSets {
		if spec := &d.Spec.Template.Spec; inspect.ToleratesHold(spec) && paced(d.Namespace, spec) {
			names = append(names, d.Namespace+"/"+d.Name)
		}
	}
	slices.Sort(names)
	if len(names) > 0 {
		e.addWarning(view.Finding{Workloads: len(names), Objects: names, Facts: optionalFact("daemonsets", firstThree(names), DaemonSets),
			Text: fmt.Sprintf("the pods of %s tolerate the taint %s, so Pace cannot delay their pulls on new nodes", prose.Plural(len(names), "DaemonSet"), v1alpha1.Taint),
			Fix:  "make the DaemonSets tolerate specific taints instead of all taints (operator Exists without a key), or bake their images into the nodes. Pace counts the DaemonSets' pulls in any case"})
	}
}

// checkLongNodeHolds finds policies that may hold a node for longer than cluster-autoscaler waits for it.
func (e checks) checkLongNodeHolds() {
	others := e.nodesInScope(func(n *corev1.Node) bool { return n.Labels[inspect.LabelNodePool] == "" })
	if len(others) == 0 {
		return
	}
	for _, p := range e.policiesThatHoldNodes() {
		if longest, _ := p.Spec.HoldsNodes(); longest >= AutoscalerPatience {
			e.addWarning(view.Finding{Objects: []string{p.Name},
				Text:  fmt.Sprintf("PacePolicy %s may keep a new node tainted for %s, but cluster-autoscaler waits only %s for a node. The autoscaler then adds another node, and removes the tainted node 5m later", p.Name, report.Short(longest), report.Short(AutoscalerPatience)),
				Facts: optionalFact("nodes", prose.Plural(len(others), "node")+" not managed by Karpenter, which has no such timeout", Nodes),
				Fix:   "set nodes.maxHold below 15m, or raise cluster-autoscaler's --max-node-provision-time and --max-node-startup-time above nodes.maxHold"})
		}
	}
}

// checkHoldsLeft finds Deployments and pods with marks of a hold that nobody will end. That happens if somebody saves a
// manifest during a hold, and applies it in a cluster without Pace or without the annotation that Pace needs to undo it.
func (e checks) checkHoldsLeft() {
	withoutPace := !e.Controller.Installed && !e.lacks(Budgets)
	f := view.Finding{Fix: "apply the original manifests, without the " + v1alpha1.Group + "/* annotations. If Pace is not installed, `kubectl pace uninstall` cleans up for you"}
	for i := range e.Deployments {
		d := &e.Deployments[i]
		inScope := e.scope.wholeCluster() || e.scope.Owner == workload.Owner{Kind: "Deployment", Namespace: d.Namespace, Name: d.Name}
		if inScope && holdLeftOn(d, withoutPace) {
			f.Workloads, f.Objects = f.Workloads+1, append(f.Objects, d.Namespace+"/"+d.Name)
		}
	}
	for _, p := range e.activePods {
		if withoutPace && gate.Gated(p) { // it never starts
			f.Severity, f.Pods, f.Objects = fail, f.Pods+1, append(f.Objects, p.Namespace+"/"+p.Name)
		}
	}
	if len(f.Objects) > 0 {
		f.Text = fmt.Sprintf("Pace's temporary changes, such as scheduling gates, remain on %s and %s, and no controller will undo them: %s", prose.Plural(f.Workloads, "Deployment"), prose.Plural(f.Pods, "pod"), firstThree(f.Objects))
		e.addWarning(f)
	}
}

// holdLeftOn reports whether a Deployment has marks of a hold that nobody will undo.
func holdLeftOn(d *appsv1.Deployment, withoutPace bool) bool {
	if _, canBeUndone := d.Annotations[v1alpha1.AnnotationSaved]; canBeUndone {
		return withoutPace
	}
	return ptr.Deref(d.Spec.ProgressDeadlineSeconds, 0) == gate.Lifted
}
