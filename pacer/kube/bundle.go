package kube

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/intake"
)

// ToBundle is a node, existing or to come, and what would run on it. BundleOf only reads the
// objects.
type ToBundle struct {
	Node NodeTemplate
	// DaemonSets are those of the whole cluster, in any order.
	DaemonSets []*appsv1.DaemonSet
	Rules      *Rules
	// NamespaceLabels returns the labels of a namespace. nil: none are known.
	NamespaceLabels func(namespace string) map[string]string
	// Sandbox is the image that the runtime uses for pod sandboxes. Empty: it is not known, and not
	// counted.
	Sandbox string
	// accounts returns the accounts that a pull to any node may draw on. nil: only the account of
	// this node counts.
	accounts accountsFunc
}

// accountsFunc returns the accounts that a pull from a host may draw on, whatever the node.
type accountsFunc func(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) []core.AccountID

// Bundle is what a node pulls for itself, before any workload comes to it.
type Bundle struct {
	Images []BundleImage
	// Leaks are the DaemonSets whose pods start on a held node too, as they tolerate our taint.
	Leaks []Owner
	// DaemonSets are all that would run there, sorted.
	DaemonSets []Owner
}

// BundleImage is one image of a bundle.
type BundleImage struct {
	Pull
	// Accounts are those that a pull to some node may draw on, in order of preference. Account is
	// the one for this node, and Budget is the PullBudget that declares it. All are empty if no
	// PullBudget paces the image.
	Accounts []core.AccountID
	Account  core.AccountID
	Budget   string
	// Present says that the node need not ask for the image.
	Present bool
	// For are the DaemonSets that pull it. Empty: the runtime does.
	For []Owner
}

// BundleOf returns what a node pulls for itself: the images of all DaemonSets that run there once
// it is ready, each once. They come in the order of the DaemonSets by namespace and name, init
// containers first.
func BundleOf(in ToBundle) Bundle {
	in.Rules = cmp.Or(in.Rules, &Rules{})
	if in.NamespaceLabels == nil {
		in.NamespaceLabels = func(string) map[string]string { return nil }
	}
	var b Bundle
	node := in.Node.ready()
	sets := slices.SortedFunc(slices.Values(in.DaemonSets), func(a, b *appsv1.DaemonSet) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	for _, set := range sets {
		if !runsOn(set, node) {
			continue
		}
		owner := Owner{Kind: daemonKind, Namespace: set.Namespace, Name: set.Name}
		b.DaemonSets = append(b.DaemonSets, owner)
		if ToleratesHold(&set.Spec.Template.Spec) {
			b.Leaks = append(b.Leaks, owner)
		}
		for _, pull := range Pulls(&set.Spec.Template.Spec) {
			b.add(in.image(pull, &set.Spec.Template.Spec, set.Namespace, node), owner)
		}
	}
	if image, host, ok := NormalImage(in.Sandbox); ok && in.Sandbox != "" {
		b.add(in.image(Pull{Image: image, Host: host}, &corev1.PodSpec{}, "", node), Owner{})
	}
	return b
}

// Cold returns the images that the node has yet to pull.
func (b Bundle) Cold() []BundleImage {
	return slices.DeleteFunc(slices.Clone(b.Images), func(image BundleImage) bool { return image.Present })
}

// add adds an image, or another DaemonSet that pulls it.
func (b *Bundle) add(image BundleImage, owner Owner) {
	i := slices.IndexFunc(b.Images, func(known BundleImage) bool { return known.Image == image.Image })
	if i < 0 {
		i = len(b.Images)
		b.Images = append(b.Images, image)
	}
	known := &b.Images[i]
	known.Always = known.Always || image.Always
	known.Present = known.Present && image.Present
	if known.Account == "" {
		known.Accounts, known.Account, known.Budget = image.Accounts, image.Account, image.Budget
	}
	if owner != (Owner{}) && !slices.Contains(known.For, owner) {
		known.For = append(known.For, owner)
	}
}

func (in ToBundle) image(pull Pull, spec *corev1.PodSpec, namespace string, node *corev1.Node) BundleImage {
	out := BundleImage{Pull: pull, Present: slices.Contains(in.Node.Images, pull.Image) && !(pull.Always && in.Node.AlwaysCosts)}
	budgets := in.Rules.budgetsFor(pull.Host, spec, in.NamespaceLabels(namespace))
	if b, group := budgetOnNode(budgets, node); b != nil {
		out.Account, out.Budget = b.accountID(group), b.name
		out.Accounts = []core.AccountID{out.Account}
	}
	if in.accounts != nil {
		out.Accounts = in.accounts(pull.Host, spec, in.NamespaceLabels(namespace))
	}
	return out
}

// runsOn reports whether a DaemonSet runs a pod on a node.
func runsOn(set *appsv1.DaemonSet, node *corev1.Node) bool {
	spec := &set.Spec.Template.Spec
	if set.DeletionTimestamp != nil || spec.NodeName != "" && spec.NodeName != node.Name {
		return false
	}
	c, target := podConstraints(spec)
	// The DaemonSet controller adds these to its pods. Its other tolerations are for taints that do not count here: those
	// of a node that starts.
	for _, key := range []string{corev1.TaintNodeDiskPressure, corev1.TaintNodeMemoryPressure, corev1.TaintNodePIDPressure, corev1.TaintNodeUnschedulable} {
		c.Tolerations = append(c.Tolerations, corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule})
	}
	return (target == "" || string(target) == node.Name) && c.fits(node)
}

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
	for i := range pools.Items {
		if template, err := NodePoolTemplate(&pools.Items[i]); err == nil {
			a.NodePools = append(a.NodePools, template)
		}
	}
	// A cluster-autoscaler writes its status there.
	a.Autoscaler = c.Get(ctx, client.ObjectKey{Namespace: metav1.NamespaceSystem, Name: "cluster-autoscaler-status"}, &corev1.ConfigMap{}) == nil
	return a, nil
}

// isUnavailable reports whether a kind is not installed or may not be read.
func isUnavailable(err error) bool {
	return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) || apierrors.IsForbidden(err)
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

// growth returns what is added to the nodes that pods with such constraints may use, or nil.
// present has one of these nodes, if there is any. empty says that there is none, and that none is
// coming.
func (a Additions) growth(c constraints, present []*corev1.Node, empty bool, rules *Rules, accounts accountsFunc) *engine.Growth {
	fits := c.matcher()
	templates := slices.DeleteFunc(slices.Clone(a.NodePools), func(t NodeTemplate) bool { return !fits(t.ready()) })
	byKarpenter := len(templates) > 0
	if len(templates) == 0 && a.Autoscaler && len(present) > 0 { // a cluster-autoscaler adds more of the same
		template := TemplateOfNode(present[0])
		template.Name, template.Images = "", nil
		templates = append(templates, template)
	}
	var growths []engine.Growth
	for _, template := range templates {
		growth := a.bundle(template, rules, accounts).growth(nodeEgress(rules.budgets, template.ready()), template.Images)
		growth.Held = template.DeclaresHold()
		growth.Announced = byKarpenter
		growths = append(growths, growth)
	}
	growth := intake.Growth(growths, empty)
	if growth != nil && slices.ContainsFunc(rules.budgets, func(b *budget) bool { return b.perNode }) {
		growth.Egress = nil // each new node is an egress group that does not exist yet
	}
	return growth
}

// growth returns a new node in an egress group, which pulls the bundle and has some images from the
// start.
func (b Bundle) growth(egress string, present []core.Image) engine.Growth {
	out := engine.Growth{Images: present}
	if egress != "" {
		out.Egress = []string{egress}
	}
	for _, image := range b.Images {
		if len(image.Accounts) > 0 {
			out.Bundle = append(out.Bundle, engine.ImageUse{Image: image.Image, Accounts: image.Accounts, Always: image.Always})
		}
	}
	return out
}
