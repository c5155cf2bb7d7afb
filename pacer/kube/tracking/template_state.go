package tracking

import (
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/nodepools"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// templateState stores what autoscalers would add, and computes what such a node pulls for itself.
type templateState struct {
	nodes      *nodeState
	nodeGroups *nodeGroupState
	pods       *podState
	groups     *groupState
	policies   *policyState
	accounts   *accountTracker

	nodePools  map[string]inspect.NodeTemplate  // Karpenter's NodePools, by name
	preloaded  map[string][]core.Image          // the images that nodes of a NodePool have from the start
	offers     map[string]inspect.NodePoolOffer // for which pods each NodePool creates nodes
	launched   map[string]inspect.NodeTemplate  // the launched NodeClaims, with or without a node, by provider ID
	providerOf map[core.NodeID]string           // their provider IDs, by claimNode
}

func (s *templateState) additions() estimate.Additions {
	a := estimate.AdditionsOf(s.nodeGroups.status, s.offers)
	a.NamespaceLabels = func(name string) map[string]string { return s.pods.namespace(name).labels }
	for name, template := range inspect.InOrder(s.nodePools) {
		template.Images = s.preloaded[name]
		a.NodePools = append(a.NodePools, template)
	}
	for _, set := range s.nodes.daemonSets {
		a.DaemonSets = append(a.DaemonSets, s.withSecrets(set))
	}
	return a
}

// withSecrets returns a DaemonSet with the pull secrets that its pods get from their
// ServiceAccount. One of its pods shows them, as admission wrote them there.
func (s *templateState) withSecrets(set *appsv1.DaemonSet) *appsv1.DaemonSet {
	if len(set.Spec.Template.Spec.ImagePullSecrets) > 0 {
		return set
	}
	for _, g := range s.groups.byOwner[workload.Owner{Kind: workload.DaemonSetKind, Namespace: set.Namespace, Name: set.Name}] {
		complete := *set
		complete.Spec.Template.Spec.ImagePullSecrets = g.anyPod().object().Spec.ImagePullSecrets
		return &complete
	}
	return set
}

// nodeGroup returns the engine's group for new nodes of a template, and the resources that their DaemonSet pods request. Nodes
// share a group if they pull the same paced images when they start.
func (s *templateState) nodeGroup(template inspect.NodeTemplate) (nodes engine.Group, daemonsTake engine.Spare) {
	bundle := estimate.BundleFor(s.additions(), template, s.policies.rules, s.accounts.accountsFor)
	for _, set := range bundle.DaemonSets {
		daemonsTake = daemonsTake.Plus(inspect.PodTakes(&corev1.Pod{Spec: s.nodes.daemonSets[set.Namespace+"/"+set.Name].Spec.Template.Spec}), 1)
	}
	uses := estimate.GrowthOfBundle(bundle, "", nil).Bundle
	nodes = engine.Group{
		Workload: workload.Owner{Kind: "Node", Name: inspect.PoolName(template.Labels)}.String(), Revision: inspect.Digest(uses),
		Class: core.ClassNodeCritical, Images: uses, Pinned: true,
	}
	if p := s.policies.nodePolicy(); p != nil {
		p.Spec.ApplyTo(&nodes, v1alpha1.NewNodes)
	}
	// Failed pulls are reported for pods and never for nodes, so the threshold does not distinguish groups of nodes.
	identity := nodes
	identity.PauseOn = feedback.Threshold{}
	nodes.ID = core.GroupID("nodes/" + inspect.Digest(identity))
	return nodes, daemonsTake
}

// setAdditions takes in what was read at once, before any node or pod.
func (s *templateState) setAdditions(a estimate.Additions) {
	s.nodeGroups.setStatus(estimate.AutoscalerOf(a))
	for _, template := range a.NodePools {
		s.nodePools[template.Labels[inspect.LabelNodePool]] = template
		s.offers[template.Labels[inspect.LabelNodePool]] = estimate.OfferOf(a, template)
	}
	for _, set := range a.DaemonSets {
		s.nodes.daemonSets[set.Namespace+"/"+set.Name] = set
	}
}

// noteLaunched stores what a NodeClaim declares of its node. The zero template forgets it.
func (s *templateState) noteLaunched(id core.NodeID, template inspect.NodeTemplate) {
	delete(s.launched, s.providerOf[id])
	note(s.providerOf, id, template.Provider, template.Provider != "")
	note(s.launched, template.Provider, template, template.Provider != "")
}

// settled returns a node as it will be once Karpenter has initialized it, and whether a declared startup taint still keeps
// pods away. Karpenter counts on such a node, and creates no other for the pods that fit there.
func (s *templateState) settled(now time.Time, n *corev1.Node) (settled *corev1.Node, starting bool) {
	claim, isClaimed := s.launched[n.Spec.ProviderID]
	ofKarpenter := isClaimed || n.Labels[inspect.LabelNodePool] != ""
	if !ofKarpenter || !isYoung(now, n) || n.Labels[nodepools.LabelInitialized] == "true" {
		return n, false
	}
	settled = new(*n)
	if isClaimed && inspect.IsUnregistered(n) { // registration copies these from the claim
		settled.Labels = maps.Clone(claim.Labels)
		maps.Copy(settled.Labels, n.Labels)
		settled.Spec.Taints = slices.Concat(n.Spec.Taints, claim.Taints)
	}
	declared := slices.Concat(claim.StartupTaints, s.nodePools[settled.Labels[inspect.LabelNodePool]].StartupTaints)
	isDeclared := func(taint corev1.Taint) bool {
		return inspect.Repels(&taint) && slices.ContainsFunc(declared, func(d corev1.Taint) bool { return d.MatchTaint(&taint) })
	}
	settled.Spec.Taints = slices.DeleteFunc(slices.Clone(settled.Spec.Taints), isDeclared)
	return settled, slices.ContainsFunc(n.Spec.Taints, isDeclared)
}
