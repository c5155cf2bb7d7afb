package estimate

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
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/nodegroups"
	"github.com/pullpace/pace/pacer/kube/internal/nodepools"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// Additions is what autoscalers add to a cluster when pods find no capacity, as far as is known.
type Additions struct {
	// NodePools are the nodes that Karpenter makes.
	NodePools []inspect.NodeTemplate
	// Autoscaler says that a cluster-autoscaler runs, which may add nodes of any kind.
	Autoscaler bool
	// DaemonSets run on the new nodes.
	DaemonSets []*appsv1.DaemonSet
	// NamespaceLabels returns the labels of a namespace by its name.
	NamespaceLabels func(string) map[string]string

	// offers has what the NodePools allow, by name. One that is missing allows the labels of its template.
	offers map[string]inspect.NodePoolOffer
	// status is that of cluster-autoscaler.
	status inspect.AutoscalerStatus
}

// AdditionsOf returns additions that have no node pools and no DaemonSets yet. offers has what the NodePools allow, by name.
func AdditionsOf(status inspect.AutoscalerStatus, offers map[string]inspect.NodePoolOffer) Additions {
	return Additions{Autoscaler: status.Runs, status: status, offers: offers}
}

// AutoscalerOf returns the status of cluster-autoscaler, without its namespace.
func AutoscalerOf(a Additions) inspect.AutoscalerStatus {
	status := a.status
	status.Runs = a.Autoscaler
	status.Namespace = ""
	return status
}

// ReadAdditions reads what autoscalers add to a cluster. It leaves out what does not exist or may
// not be read.
func ReadAdditions(ctx context.Context, c client.Reader) (Additions, error) {
	var a Additions
	pools, kind := &unstructured.UnstructuredList{}, inspect.NodePoolKind()
	pools.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := c.List(ctx, pools); err != nil && !inspect.IsUnavailable(err) {
		return a, fmt.Errorf("listing node pools: %w", err)
	}
	a.offers = map[string]inspect.NodePoolOffer{}
	for i := range pools.Items {
		if template, offer, err := inspect.ReadNodePool(&pools.Items[i]); err == nil {
			a.NodePools = append(a.NodePools, template)
			a.offers[pools.Items[i].GetName()] = offer
		}
	}
	status, err := inspect.ReadAutoscalerStatus(ctx, c)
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

func BundleFor(a Additions, node inspect.NodeTemplate, rules *ruleset.Rules, accounts AccountsFunc) Bundle {
	return bundleOf(toBundle{Node: node, DaemonSets: a.DaemonSets, Rules: rules, NamespaceLabels: a.NamespaceLabels, accounts: accounts})
}

// AddedNodes is what one autoscaler would add for the pods of a pool.
type AddedNodes struct {
	Kinds []NodeShape
	// NodePools has the names of the NodePools that create them. If there are none, cluster-autoscaler does.
	NodePools []string
	// counted says that the status of cluster-autoscaler reports the nodes that it requests.
	counted bool
	// Requested is how many are on their way, with a size that is not known yet.
	Requested int
}

// NodeShape is one kind of node that may be added.
type NodeShape struct {
	template inspect.NodeTemplate
	// fixedLabels are those labels of the template that all such nodes have. Only they tell the egress group.
	fixedLabels map[string]string
}

// ServingGroup is a node group that may add nodes to a pool.
type ServingGroup struct {
	nodegroups.Group
	Sample    *corev1.Node // one of its nodes in the pool. nil: none is known
	Requested int
}

// FromKarpenter returns a node from each NodePool that would create one for pods with such constraints.
func FromKarpenter(a Additions, c inspect.Constraints) AddedNodes {
	var out AddedNodes
	tolerates := inspect.Constraints{Tolerations: c.Tolerations}.Matcher()
	for _, template := range a.NodePools {
		name := template.Labels[inspect.LabelNodePool]
		offer := OfferOf(a, template)
		if offer.IgnoresPods || !tolerates(inspect.ReadyNode(template)) {
			continue
		}
		if match, ok := offer.Requirements.Match(c.NodeSelector, c.Required); ok {
			template.Labels = match.Labels
			out.Kinds = append(out.Kinds, NodeShape{template: template, fixedLabels: match.Fixed})
			out.NodePools = append(out.NodePools, name)
		}
	}
	return out
}

func OfferOf(a Additions, template inspect.NodeTemplate) inspect.NodePoolOffer {
	if offer, ok := a.offers[template.Labels[inspect.LabelNodePool]]; ok {
		return offer
	}
	return inspect.NodePoolOffer{Requirements: nodepools.New(template.Labels, nil)}
}

// FromAutoscaler returns what cluster-autoscaler would add for pods with such constraints: more of the nodes that its
// groups have. present is a node that the pods may use, or nil.
func FromAutoscaler(a Additions, c inspect.Constraints, present *corev1.Node, groups []ServingGroup) AddedNodes {
	out := AddedNodes{counted: inspect.ParsedStatus(a.status) != nil}
	var samples []*corev1.Node
	if a.Autoscaler && !out.counted && present != nil {
		samples = append(samples, present)
	}
	for _, g := range groups {
		out.Requested += g.Requested
		if sample := cmp.Or(g.Sample, present); !slices.Contains(samples, sample) {
			samples = append(samples, sample)
		}
	}
	for _, sample := range samples {
		if sample != nil {
			template := inspect.TemplateOfNode(sample)
			template.Name = ""
			template.Images = nil
			out.Kinds = append(out.Kinds, NodeShape{template: template, fixedLabels: template.Labels})
		} else if match, ok := nodepools.Unknown().Match(c.NodeSelector, c.Required); ok {
			// No node shows what would come, but it must suit the pods.
			out.Kinds = append(out.Kinds, NodeShape{template: inspect.NodeTemplate{Labels: match.Labels}, fixedLabels: match.Fixed})
		}
	}
	return out
}

// GrowthFor returns what is added for pods with such constraints, which may use the present nodes, or nil. It does not see
// the other nodes of the cluster, so any node group that can grow may serve the pods.
func GrowthFor(a Additions, c inspect.Constraints, present []*corev1.Node, rules *ruleset.Rules, accounts AccountsFunc) *engine.Growth {
	added := FromKarpenter(a, c)
	if len(added.Kinds) == 0 && len(present) > 0 {
		var groups []ServingGroup
		if slices.ContainsFunc(inspect.NodeGroupsOf(a.status), nodegroups.Group.CanGrow) {
			groups = []ServingGroup{{Sample: present[0]}}
		}
		added = FromAutoscaler(a, c, present[0], groups)
	}
	return GrowthOf(a, added, false, rules, accounts)
}

// GrowthOf returns new nodes as the engine sees them, or nil. empty says that their pool has no node, and that none is coming.
func GrowthOf(a Additions, added AddedNodes, empty bool, rules *ruleset.Rules, accounts AccountsFunc) *engine.Growth {
	var growths []engine.Growth
	for _, kind := range added.Kinds {
		egress := ruleset.NodeEgress(rules, inspect.ReadyNode(inspect.NodeTemplate{Labels: kind.fixedLabels}))
		growth := GrowthOfBundle(BundleFor(a, kind.template, rules, accounts), egress, kind.template.Images)
		growth.Held = kind.template.DeclaresHold()
		growth.Announced = len(added.NodePools) > 0
		growth.Counted = added.counted
		growths = append(growths, growth)
	}
	if len(growths) > 0 {
		growths[0].Requested = added.Requested // it is the sum over all kinds
	}
	growth := intake.Growth(growths, empty)
	if growth != nil && slices.ContainsFunc(ruleset.Budgets(rules), func(b *ruleset.Budget) bool { return b.PerNode }) {
		growth.Egress = nil // each new node is an egress group that does not exist yet
	}
	return growth
}
