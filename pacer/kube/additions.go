package kube

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/intake"
	"github.com/pullpace/pace/pacer/kube/internal/nodegroups"
	"github.com/pullpace/pace/pacer/kube/internal/nodepools"
)

// Additions is what autoscalers add to a cluster when pods find no room, as far as is known.
type Additions struct {
	// NodePools are the nodes that Karpenter makes.
	NodePools []NodeTemplate
	// Autoscaler says that a cluster-autoscaler runs, which may add nodes of any kind.
	Autoscaler bool
	// DaemonSets run on the new nodes.
	DaemonSets []*appsv1.DaemonSet
	// NamespaceLabels returns the labels of a namespace by its name.
	NamespaceLabels func(string) map[string]string

	// offers has what the NodePools allow, by name. One that is missing allows the labels of its template.
	offers map[string]nodePoolOffer
	// status is that of cluster-autoscaler.
	status AutoscalerStatus
}

// additionsOf returns additions that have no node pools and no DaemonSets yet. offers has what the NodePools allow, by name.
func additionsOf(status AutoscalerStatus, offers map[string]nodePoolOffer) Additions {
	return Additions{Autoscaler: status.Runs, status: status, offers: offers}
}

// autoscalerOf returns the status of cluster-autoscaler, without its namespace.
func autoscalerOf(a Additions) AutoscalerStatus {
	status := a.status
	status.Runs = a.Autoscaler
	status.Namespace = ""
	return status
}

// ReadAdditions reads what autoscalers add to a cluster. It leaves out what does not exist or may
// not be read.
func ReadAdditions(ctx context.Context, c client.Reader) (Additions, error) {
	var a Additions
	pools, kind := &unstructured.UnstructuredList{}, NodePoolKind()
	pools.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := c.List(ctx, pools); err != nil && !isUnavailable(err) {
		return a, fmt.Errorf("listing node pools: %w", err)
	}
	a.offers = map[string]nodePoolOffer{}
	for i := range pools.Items {
		if template, offer, err := readNodePool(&pools.Items[i]); err == nil {
			a.NodePools = append(a.NodePools, template)
			a.offers[pools.Items[i].GetName()] = offer
		}
	}
	status, err := ReadAutoscalerStatus(ctx, c)
	a.Autoscaler = status.Runs
	a.status = status
	return a, err
}

// WithDaemonSets replaces the DaemonSets that run on new nodes.
func (a Additions) WithDaemonSets(sets []appsv1.DaemonSet) Additions {
	a.DaemonSets = nil
	for i := range sets {
		a.DaemonSets = append(a.DaemonSets, &sets[i])
	}
	return a
}

func (a Additions) bundle(node NodeTemplate, rules *Rules, accounts accountsFunc) Bundle {
	return BundleOf(ToBundle{Node: node, DaemonSets: a.DaemonSets, Rules: rules, NamespaceLabels: a.NamespaceLabels, accounts: accounts})
}

// newNodes is what one autoscaler would add for the pods of a pool.
type newNodes struct {
	kinds []newNode
	// nodePools has the names of the NodePools that create them. If there are none, cluster-autoscaler does.
	nodePools []string
	// counted says that the status of cluster-autoscaler reports the nodes that it requests.
	counted bool
	// requested is how many are on their way, with a size that is not known yet.
	requested int
}

// newNode is one kind of node that may be added.
type newNode struct {
	template NodeTemplate
	// fixedLabels are those labels of the template that all such nodes have. Only they tell the egress group.
	fixedLabels map[string]string
}

// servingGroup is a node group that may add nodes to a pool.
type servingGroup struct {
	nodegroups.Group
	sample    *corev1.Node // one of its nodes in the pool. nil: none is known
	requested int
}

// fromKarpenter returns a node from each NodePool that would create one for pods with such constraints.
func (a Additions) fromKarpenter(c constraints) newNodes {
	var out newNodes
	tolerates := constraints{Tolerations: c.Tolerations}.matcher()
	for _, template := range a.NodePools {
		name := template.Labels[LabelNodePool]
		offer := a.offerOf(template)
		if offer.ignoresPods || !tolerates(template.ready()) {
			continue
		}
		if match, ok := offer.requirements.Match(c.NodeSelector, c.Required); ok {
			template.Labels = match.Labels
			out.kinds = append(out.kinds, newNode{template: template, fixedLabels: match.Fixed})
			out.nodePools = append(out.nodePools, name)
		}
	}
	return out
}

func (a Additions) offerOf(template NodeTemplate) nodePoolOffer {
	if offer, ok := a.offers[template.Labels[LabelNodePool]]; ok {
		return offer
	}
	return nodePoolOffer{requirements: nodepools.New(template.Labels, nil)}
}

// fromAutoscaler returns what cluster-autoscaler would add for pods with such constraints: more of the nodes that its
// groups have. present is a node that the pods may use, or nil.
func (a Additions) fromAutoscaler(c constraints, present *corev1.Node, groups []servingGroup) newNodes {
	out := newNodes{counted: parsedStatus(a.status) != nil}
	var samples []*corev1.Node
	if a.Autoscaler && !out.counted && present != nil {
		samples = append(samples, present)
	}
	for _, g := range groups {
		out.requested += g.requested
		if sample := cmp.Or(g.sample, present); !slices.Contains(samples, sample) {
			samples = append(samples, sample)
		}
	}
	for _, sample := range samples {
		if sample != nil {
			template := TemplateOfNode(sample)
			template.Name = ""
			template.Images = nil
			out.kinds = append(out.kinds, newNode{template: template, fixedLabels: template.Labels})
		} else if match, ok := nodepools.Unknown().Match(c.NodeSelector, c.Required); ok {
			// No node shows what would come, but it must suit the pods.
			out.kinds = append(out.kinds, newNode{template: NodeTemplate{Labels: match.Labels}, fixedLabels: match.Fixed})
		}
	}
	return out
}

// growth returns what is added for pods with such constraints, which may use the present nodes, or nil. It does not see
// the other nodes of the cluster, so any node group that can grow may serve the pods.
func (a Additions) growth(c constraints, present []*corev1.Node, rules *Rules, accounts accountsFunc) *engine.Growth {
	added := a.fromKarpenter(c)
	if len(added.kinds) == 0 && len(present) > 0 {
		var groups []servingGroup
		if slices.ContainsFunc(a.status.groups(), nodegroups.Group.CanGrow) {
			groups = []servingGroup{{sample: present[0]}}
		}
		added = a.fromAutoscaler(c, present[0], groups)
	}
	return a.growthOf(added, false, rules, accounts)
}

// growthOf returns new nodes as the engine sees them, or nil. empty says that their pool has no node, and that none is coming.
func (a Additions) growthOf(added newNodes, empty bool, rules *Rules, accounts accountsFunc) *engine.Growth {
	var growths []engine.Growth
	for _, kind := range added.kinds {
		egress := nodeEgress(rules, NodeTemplate{Labels: kind.fixedLabels}.ready())
		growth := a.bundle(kind.template, rules, accounts).growth(egress, kind.template.Images)
		growth.Held = kind.template.DeclaresHold()
		growth.Announced = len(added.nodePools) > 0
		growth.Counted = added.counted
		growths = append(growths, growth)
	}
	if len(growths) > 0 {
		growths[0].Requested = added.requested // it is the sum over all kinds
	}
	growth := intake.Growth(growths, empty)
	if growth != nil && slices.ContainsFunc(budgetsIn(rules), func(b *budget) bool { return b.perNode }) {
		growth.Egress = nil // each new node is an egress group that does not exist yet
	}
	return growth
}
