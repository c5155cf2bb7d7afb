package kube

import (
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/intake"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
)

// facts is all that is known of a cluster. Its methods are the questions that span several parts. It has no way to
// emit an event, so neither has any type that only embeds it.
type facts struct {
	rules *Rules
	asked claimReader // the steps of Rollouts that wait at our gate, or went through it

	accountState
	nodeState
	arrivalState
	podState
	workloadState
	failureState
}

// claimReader is the part of [intake.Steps] that changes nothing.
type claimReader interface {
	Of(rollouts.Step) *intake.Claim[rollouts.Step]
	Quiet(now time.Time, silence time.Duration) []*intake.Claim[rollouts.Step]
}

// changes is the facts as those see them that take changes in: with the events that tell the engine.
type changes struct {
	*facts
	steps  intake.Steps[rollouts.Step]
	events []engine.Event // emitted, and not yet returned by any method
	seenAt time.Time      // when something was last seen, for changes that come without a time
}

// takeEvents returns the events that were emitted since the last call.
func (c *changes) takeEvents() []engine.Event {
	events := c.events
	c.events = nil
	return events
}

// emit keeps an event for the method that returns next.
func (c *changes) emit(ev engine.Event) { c.events = append(c.events, ev) }

// podPolicy returns the policy that applies to a pod, or nil.
func (f *facts) podPolicy(p *corev1.Pod) *policy {
	return policyFor(f.rules.policies, f.namespace(p.Namespace).labels, p.Labels)
}

// groupPolicy returns the policy that applies to a group, or nil. All its pods have the same one.
func (f *facts) groupPolicy(g *trackedGroup) *policy { return f.podPolicy(g.anyPod().object) }

// nodePolicy returns the oldest policy that holds nodes, or nil.
func (f *facts) nodePolicy() *policy {
	for _, p := range f.rules.policies {
		if _, holds := p.spec.HoldsNodes(); holds {
			return p
		}
	}
	return nil
}

// freeReason returns why a pod must not be held any more. Empty: it may be held.
func (f *facts) freeReason(p *corev1.Pod) core.Reason {
	ns := f.namespace(p.Namespace)
	if ns.object == nil || OnlyPulls(p) {
		return "" // the namespace was not seen yet, or nobody waits for the pod
	}
	policy := f.podPolicy(p)
	if !ns.paced || policy == nil {
		return core.NotOptedIn
	}
	if policy.spec.Mode != v1alpha1.Enforce {
		return core.Shadow
	}
	return policy.refuses(f.knownWorkload(OwnerOf(p)).deployment)
}

// accountListFor returns the accounts that a pull from the host may draw on. The node decides which
// of them it is.
func (f *facts) accountListFor(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) accountList {
	budgets := f.rules.budgetsFor(host, spec, namespaceLabels)
	var key strings.Builder
	for _, b := range budgets {
		key.WriteString(b.name + "/")
	}
	list, known := f.accountLists[key.String()]
	if !known {
		list.accounts = accountIDs(budgets, f.egress)
		list.digest = list.accounts
		if len(list.accounts) > 1 {
			list.digest = []core.AccountID{core.AccountID(Digest(list.accounts))}
		}
		f.accountLists[key.String()] = list
	}
	return list
}

func (f *facts) accountsFor(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) []core.AccountID {
	return f.accountListFor(host, spec, namespaceLabels).accounts
}

// imageUses returns the images of pods with their accounts, and the same in the short form that
// names groups.
func (f *facts) imageUses(spec *corev1.PodSpec, namespaceLabels map[string]string) (uses, identified []engine.ImageUse) {
	for _, image := range Pulls(spec) {
		list := f.accountListFor(image.Host, spec, namespaceLabels)
		uses = append(uses, engine.ImageUse{Image: image.Image, Always: image.Always, Accounts: list.accounts})
		identified = append(identified, engine.ImageUse{Image: image.Image, Always: image.Always, Accounts: list.digest})
	}
	return uses, identified
}

// failuresIn returns the failed pulls of a pod.
func (f *facts) failuresIn(p *trackedPod) podFailures {
	return f.failing[core.NodeID(p.object.Spec.NodeName)][p.id]
}

// accountOf returns the account that a failed pull was charged to, or nothing if no PullBudget
// paces it.
func (f *facts) accountOf(p *trackedPod, failure PullFailure) core.AccountID {
	if failure.Image == "" {
		return ""
	}
	egress := ""
	if n := f.nodes[core.NodeID(p.object.Spec.NodeName)]; n != nil {
		egress = n.announced.Egress
	}
	for _, id := range f.accountsFor(failure.Host, &p.object.Spec, f.namespace(p.object.Namespace).labels) {
		if a := f.accounts[id]; a.Egress == "" || a.Egress == egress {
			return id
		}
	}
	return ""
}

// unreachable reports whether the node of a pod is not ready.
func (f *facts) unreachable(p *trackedPod) bool {
	n := f.nodes[core.NodeID(p.object.Spec.NodeName)]
	return n != nil && notReady(n.object)
}

func (f *facts) additions() Additions {
	a := Additions{Autoscaler: f.autoscaler, NamespaceLabels: func(name string) map[string]string { return f.namespace(name).labels }}
	for _, set := range f.daemonSets {
		a.DaemonSets = append(a.DaemonSets, f.withSecrets(set))
	}
	return a
}

// withSecrets returns a DaemonSet with the pull secrets that its pods get from their
// ServiceAccount. One of its pods shows them, as admission wrote them there.
func (f *facts) withSecrets(set *appsv1.DaemonSet) *appsv1.DaemonSet {
	if len(set.Spec.Template.Spec.ImagePullSecrets) > 0 {
		return set
	}
	for _, g := range f.byOwner[Owner{Kind: daemonKind, Namespace: set.Namespace, Name: set.Name}] {
		complete := *set
		complete.Spec.Template.Spec.ImagePullSecrets = g.anyPod().object.Spec.ImagePullSecrets
		return &complete
	}
	return set
}

// nodeGroup returns the group of all nodes that pull the same images for themselves as this one,
// and what their DaemonSet pods request. Only paced images count.
func (f *facts) nodeGroup(template NodeTemplate) (nodes engine.Group, daemonsTake engine.Spare) {
	bundle := f.additions().bundle(template, f.rules, f.accountsFor)
	for _, set := range bundle.DaemonSets {
		daemonsTake = daemonsTake.Plus(podTakes(&corev1.Pod{Spec: f.daemonSets[set.Namespace+"/"+set.Name].Spec.Template.Spec}), 1)
	}
	uses := bundle.growth("", nil).Bundle
	nodes = engine.Group{
		Workload: Owner{Kind: "Node", Name: PoolName(template.Labels)}.String(), Revision: Digest(uses),
		Class: core.ClassNodeCritical, Images: uses, Pinned: true,
	}
	if p := f.nodePolicy(); p != nil {
		nodes.Waves = p.spec.EngineNodeWaves()
	}
	nodes.ID = core.GroupID("nodes/" + Digest(nodes))
	return nodes, daemonsTake
}

// stageOf returns how far a node is. It goes by what the object says, so that it is the same after
// a restart. Only that a node was ready or rebooted has to be remembered.
func (f *facts) stageOf(now time.Time, n *trackedNode) arrivalStage {
	object, a := n.object, f.arrivals[n.announced.ID]
	released := gate.NodeReleasedAt(object)
	switch {
	case object.DeletionTimestamp != nil:
		return stageOver
	case gate.NodeHeld(object) && !released.IsZero():
		return stageFreed // the taint came back after we released the node, for example as it registered late
	case gate.NodeHeld(object):
		return stageHeld
	case object.Labels[v1alpha1.LabelHeld] != "":
		return stageFreed
	case n.daemonsTell:
		return stageOver
	case !released.IsZero():
		if now.Sub(released) < maxPullTime {
			return stagePulling
		}
		return stageOver
	case a != nil && a.hadTaint:
		return stageFreed
	case !n.isNew(now):
		if a != nil && a.standIn.ID != "" && now.Sub(object.CreationTimestamp.Time) < maxPullTime {
			return stagePulling
		}
		return stageOver
	case object.Annotations[v1alpha1.AnnotationOverride] != "":
		return stageFreed
	case a != nil && a.notHeldFor != "", !f.mayHoldNode(object):
		return stagePulling
	}
	return stageHoldable
}

// mayHoldNode reports whether a node can still be held. On Karpenter's nodes only Karpenter itself
// puts our taint, if their NodePool declares it. If we added a taint that is not declared,
// Karpenter would take the node for full and make another one.
func (f *facts) mayHoldNode(n *corev1.Node) bool {
	if f.nodePolicy() == nil || !f.nodesHoldable {
		return false
	}
	pool, ofKarpenter := n.Labels[LabelNodePool]
	return !ofKarpenter || f.nodePools[pool].DeclaresHold() && unregistered(n)
}
