package estimate

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// toBundle is a node, existing or to come, and what would run on it. bundleOf only reads the
// objects.
type toBundle struct {
	Node inspect.NodeTemplate
	// DaemonSets are those of the whole cluster, in any order.
	DaemonSets []*appsv1.DaemonSet
	Rules      *ruleset.Rules
	// NamespaceLabels returns the labels of a namespace. nil: none are known.
	NamespaceLabels func(namespace string) map[string]string
	// Sandbox is the image that the runtime uses for pod sandboxes. Empty: it is not known, and not
	// counted.
	Sandbox string
	// accounts returns the accounts that a pull to any node may draw on. nil: only the account of
	// this node counts.
	accounts AccountsFunc
}

// AccountsFunc returns the accounts that a pull from a host may draw on, whatever the node.
type AccountsFunc func(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) []core.AccountID

// Bundle is what a node pulls for itself, before any workload comes to it.
type Bundle struct {
	Images []BundleImage
	// Leaks are the DaemonSets whose pods start on a held node too, as they tolerate our taint.
	Leaks []workload.Owner
	// DaemonSets are all that would run there, sorted.
	DaemonSets []workload.Owner
}

// BundleImage is one image of a bundle.
type BundleImage struct {
	inspect.Pull
	// Accounts are those that a pull to some node may draw on, in order of preference. Account is
	// the one for this node, and Budget is the PullBudget that declares it. All are empty if no
	// PullBudget paces the image.
	Accounts []core.AccountID
	Account  core.AccountID
	Budget   string
	// Present says that the node need not ask for the image.
	Present bool
	// For are the DaemonSets that pull it. Empty: the runtime does.
	For []workload.Owner
}

// bundleOf returns what a node pulls for itself: the images of all DaemonSets that run there once
// it is ready, each once. They come in the order of the DaemonSets by namespace and name, init
// containers first.
func bundleOf(in toBundle) Bundle {
	in.Rules = cmp.Or(in.Rules, &ruleset.Rules{})
	if in.NamespaceLabels == nil {
		in.NamespaceLabels = func(string) map[string]string { return nil }
	}
	var b Bundle
	node := inspect.ReadyNode(in.Node)
	sets := slices.SortedFunc(slices.Values(in.DaemonSets), func(a, b *appsv1.DaemonSet) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	for _, set := range sets {
		if !runsOn(set, node) {
			continue
		}
		owner := workload.Owner{Kind: workload.DaemonSetKind, Namespace: set.Namespace, Name: set.Name}
		b.DaemonSets = append(b.DaemonSets, owner)
		if inspect.ToleratesHold(&set.Spec.Template.Spec) {
			b.Leaks = append(b.Leaks, owner)
		}
		for _, pull := range inspect.Pulls(&set.Spec.Template.Spec) {
			b.add(in.image(pull, &set.Spec.Template.Spec, set.Namespace, node), owner)
		}
	}
	if image, host, ok := inspect.NormalImage(in.Sandbox); ok && in.Sandbox != "" {
		b.add(in.image(inspect.Pull{Image: image, Host: host}, &corev1.PodSpec{}, "", node), workload.Owner{})
	}
	return b
}

// add adds an image, or another DaemonSet that pulls it.
func (b *Bundle) add(image BundleImage, owner workload.Owner) {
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
	if owner != (workload.Owner{}) && !slices.Contains(known.For, owner) {
		known.For = append(known.For, owner)
	}
}

func (in toBundle) image(pull inspect.Pull, spec *corev1.PodSpec, namespace string, node *corev1.Node) BundleImage {
	out := BundleImage{Pull: pull, Present: slices.Contains(in.Node.Images, pull.Image) && !(pull.Always && in.Node.AlwaysCosts)}
	budgets := ruleset.BudgetsFor(in.Rules, pull.Host, spec, in.NamespaceLabels(namespace))
	if b, group := ruleset.BudgetOnNode(budgets, node); b != nil {
		out.Account, out.Budget = b.AccountID(group), b.Name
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
	c, target := inspect.ConstraintsOf(spec)
	// The DaemonSet controller adds these to its pods. Its other tolerations are for taints that do not count here: those
	// of a node that starts.
	for _, key := range []string{corev1.TaintNodeDiskPressure, corev1.TaintNodeMemoryPressure, corev1.TaintNodePIDPressure, corev1.TaintNodeUnschedulable} {
		c.Tolerations = append(c.Tolerations, corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule})
	}
	return (target == "" || string(target) == node.Name) && c.Fits(node)
}

// GrowthOfBundle returns a new node in an egress group, which pulls the bundle and has some images from the
// start.
func GrowthOfBundle(b Bundle, egress string, present []core.Image) engine.Growth {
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
