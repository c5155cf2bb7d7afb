package inspect

import (
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/imagelist"
	"github.com/pullpace/pace/pacer/kube/internal/nodepools"
)

// NodeTemplate describes a node, existing or to come, as far as it decides what runs there and what
// it pulls.
type NodeTemplate struct {
	// Name is empty for a node to come.
	Name   string
	Labels map[string]string
	// Taints stay. StartupTaints go when the node is ready.
	Taints, StartupTaints []corev1.Taint
	// Images are those that the node has. Truncated says that there may be more.
	Images    []core.Image
	Truncated bool
	// AlwaysCosts says that its runtime sends a GET even for images that it has.
	AlwaysCosts bool
	// Lasts is the time after which Karpenter replaces it. Zero: never.
	Lasts time.Duration
	// Provider is the provider ID of a NodeClaim's node, and Capacity what it will have. Both are empty until its launch.
	Provider string
	Capacity engine.Spare
}

// TemplateOfNode describes an existing node.
func TemplateOfNode(n *corev1.Node) NodeTemplate {
	t := NodeTemplate{Name: n.Name, Labels: n.Labels, Images: NodeImages(n), Truncated: MayHaveMoreImages(n, &imagelist.Caps{}),
		AlwaysCosts: RunsCRIO(n)}
	for _, taint := range n.Spec.Taints {
		if isStartupTaint(taint.Key) {
			t.StartupTaints = append(t.StartupTaints, taint)
		} else {
			t.Taints = append(t.Taints, taint)
		}
	}
	return t
}

// ReadyNode returns the node once it is ready and nobody holds it.
func ReadyNode(t NodeTemplate) *corev1.Node {
	n := &corev1.Node{}
	n.Name, n.Labels = t.Name, t.Labels
	n.Spec.Taints = slices.DeleteFunc(slices.Clone(t.Taints), func(taint corev1.Taint) bool {
		return slices.ContainsFunc(t.StartupTaints, func(s corev1.Taint) bool { return s.MatchTaint(&taint) })
	})
	return n
}

// DeclaresHold reports whether Karpenter knows that nodes start with our taint. Then it waits for a
// held node. Otherwise it would make another one in its place.
func (t NodeTemplate) DeclaresHold() bool {
	return slices.ContainsFunc(t.StartupTaints, func(taint corev1.Taint) bool {
		return taint.Key == v1alpha1.Taint && taint.Effect == corev1.TaintEffectNoSchedule
	})
}

// NodePoolKind is the kind of a group of nodes that Karpenter makes.
func NodePoolKind() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: "karpenter.sh", Version: "v1", Kind: "NodePool"}
}

// NodeClaimKind is the kind of a node that Karpenter asked for.
func NodeClaimKind() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: "karpenter.sh", Version: "v1", Kind: "NodeClaim"}
}

// claimSpec is what NodePools and NodeClaims say of their nodes in the same form.
type claimSpec struct {
	Requirements  []corev1.NodeSelectorRequirement `json:"requirements"`
	Taints        []corev1.Taint                   `json:"taints"`
	StartupTaints []corev1.Taint                   `json:"startupTaints"`
	ExpireAfter   string                           `json:"expireAfter"`
	NodeClass     nodepools.NodeClass              `json:"nodeClassRef"`
}

// NodePoolTemplate describes the nodes that a NodePool makes. It includes labels that can have one
// value only. If the NodePool leaves them open, the operating system is linux and the platform
// amd64.
func NodePoolTemplate(pool *unstructured.Unstructured) (NodeTemplate, error) {
	template, _, err := ReadNodePool(pool)
	return template, err
}

// NodePoolOffer says for which pods a NodePool creates nodes.
type NodePoolOffer struct {
	Requirements nodepools.Requirements
	// IgnoresPods says that it creates none for pods, because it has a fixed number of nodes or is being deleted.
	IgnoresPods bool
}

func ReadNodePool(pool *unstructured.Unstructured) (NodeTemplate, NodePoolOffer, error) {
	var o struct {
		Spec struct {
			Replicas *int64 `json:"replicas"`
			Nodes    struct {
				Metadata metav1.ObjectMeta `json:"metadata"`
				Spec     claimSpec         `json:"spec"`
			} `json:"template"`
		} `json:"spec"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(pool.Object, &o); err != nil {
		return NodeTemplate{}, NodePoolOffer{}, fmt.Errorf("reading NodePool %q: %w", pool.GetName(), err)
	}
	nodes := o.Spec.Nodes
	t := nodes.Spec.template(nodes.Metadata.Labels)
	t.Labels[LabelNodePool] = pool.GetName()
	labels := nodepools.AddedLabels(nodes.Spec.NodeClass)
	maps.Copy(labels, nodes.Metadata.Labels)
	labels[LabelNodePool] = pool.GetName()
	return t, NodePoolOffer{
		Requirements: nodepools.New(labels, nodes.Spec.Requirements),
		IgnoresPods:  o.Spec.Replicas != nil || pool.GetDeletionTimestamp() != nil,
	}, nil
}

// NodeClaimTemplate describes the node that a NodeClaim asks for. It has a name once the node has
// one.
func NodeClaimTemplate(claim *unstructured.Unstructured) (NodeTemplate, error) {
	var o struct {
		Spec   claimSpec `json:"spec"`
		Status struct {
			NodeName    string              `json:"nodeName"`
			ProviderID  string              `json:"providerID"`
			Allocatable corev1.ResourceList `json:"allocatable"`
		} `json:"status"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(claim.Object, &o); err != nil {
		return NodeTemplate{}, fmt.Errorf("reading NodeClaim %q: %w", claim.GetName(), err)
	}
	t := o.Spec.template(claim.GetLabels())
	t.Name, t.Provider, t.Capacity = o.Status.NodeName, o.Status.ProviderID, AmountOf(o.Status.Allocatable)
	return t, nil
}

// IsLaunched reports whether the cloud has chosen a machine for a NodeClaim. Only then are its size and labels known.
func IsLaunched(t NodeTemplate) bool { return t.Capacity != engine.Spare{} }

func (s claimSpec) template(labels map[string]string) NodeTemplate {
	t := NodeTemplate{Taints: s.Taints, StartupTaints: s.StartupTaints,
		Labels: map[string]string{corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64"}}
	t.Lasts, _ = time.ParseDuration(s.ExpireAfter) // zero for "Never"
	for _, r := range s.Requirements {
		if r.Operator == corev1.NodeSelectorOpIn && len(r.Values) == 1 {
			t.Labels[r.Key] = r.Values[0]
		}
	}
	maps.Copy(t.Labels, labels)
	return t
}

// EngineNode returns a node as the engine sees it.
func EngineNode(n *corev1.Node, egress string, caps *imagelist.Caps) engine.Node {
	return engine.Node{
		ID:           core.NodeID(n.Name),
		Egress:       egress,
		Zone:         n.Labels[corev1.LabelTopologyZone],
		BootID:       n.Status.NodeInfo.BootID,
		Images:       NodeImages(n),
		Truncated:    MayHaveMoreImages(n, caps),
		DiskPressure: HasCondition(n, corev1.NodeDiskPressure),
		AlwaysCosts:  RunsCRIO(n),
		Created:      n.CreationTimestamp.Time,
	}
}
