package kube

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// templateState stores what autoscalers would add, and computes what such a node pulls for itself.
type templateState struct {
	nodes    *nodeState
	pods     *podState
	groups   *groupState
	policies *policyState
	accounts *accountTracker

	nodePools  map[string]NodeTemplate // Karpenter's NodePools, by name
	preloaded  map[string][]core.Image // the images that nodes of a NodePool have from the start
	autoscaler bool                    // a cluster-autoscaler runs
}

func (s *templateState) additions() Additions {
	a := Additions{Autoscaler: s.autoscaler, NamespaceLabels: func(name string) map[string]string { return s.pods.namespace(name).labels }}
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
	for _, g := range s.groups.byOwner[Owner{Kind: daemonKind, Namespace: set.Namespace, Name: set.Name}] {
		complete := *set
		complete.Spec.Template.Spec.ImagePullSecrets = g.anyPod().object.Spec.ImagePullSecrets
		return &complete
	}
	return set
}

// nodeGroup returns the group of all nodes that pull the same images for themselves as this one,
// and what their DaemonSet pods request. Only paced images count.
func (s *templateState) nodeGroup(template NodeTemplate) (nodes engine.Group, daemonsTake engine.Spare) {
	bundle := s.additions().bundle(template, s.policies.rules, s.accounts.accountsFor)
	for _, set := range bundle.DaemonSets {
		daemonsTake = daemonsTake.Plus(podTakes(&corev1.Pod{Spec: s.nodes.daemonSets[set.Namespace+"/"+set.Name].Spec.Template.Spec}), 1)
	}
	uses := bundle.growth("", nil).Bundle
	nodes = engine.Group{
		Workload: Owner{Kind: "Node", Name: PoolName(template.Labels)}.String(), Revision: Digest(uses),
		Class: core.ClassNodeCritical, Images: uses, Pinned: true,
	}
	if p := s.policies.nodePolicy(); p != nil {
		p.spec.ApplyTo(&nodes, v1alpha1.NewNodes)
	}
	// Failed pulls are reported for pods and never for nodes, so the threshold does not distinguish groups of nodes.
	identity := nodes
	identity.PauseOn = feedback.Threshold{}
	nodes.ID = core.GroupID("nodes/" + Digest(identity))
	return nodes, daemonsTake
}

// setAdditions takes in what was read at once, before any node or pod.
func (s *templateState) setAdditions(a Additions) {
	s.autoscaler = a.Autoscaler
	for _, template := range a.NodePools {
		s.nodePools[template.Labels[LabelNodePool]] = template
	}
	for _, set := range a.DaemonSets {
		s.nodes.daemonSets[set.Namespace+"/"+set.Name] = set
	}
}
