package estimate

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// ToPrice is what is to be priced, and what is known around it. The objects are only read. What
// is missing makes the price less certain.
type ToPrice struct {
	// Namespace and Template describe the pods. Replicas is how many of them start.
	Namespace *corev1.Namespace
	Template  *corev1.PodTemplateSpec
	Replicas  int
	// EachNode says that one pod starts on each node, whatever Replicas says.
	EachNode bool
	// Follow says how they go to nodes that have their images. nil: the scheduler
	// alone chooses.
	Follow *engine.Follow
	// Fleet has the nodes.
	Fleet *Fleet
	Rules *ruleset.Rules
	// Adds is what autoscalers add if the pods find no capacity.
	Adds Additions
	// PerPull returns what a pull of an image is charged to an account. That is zero where a mirror
	// answers. nil, or false: not known.
	PerPull func(core.Image, core.AccountID) (each plan.Span, known bool)
}

// PriceRow is what the pulls of one image may be charged to one account.
type PriceRow struct {
	Image core.Image
	// Account is empty for an image that no PullBudget paces.
	Account core.AccountID
	// Budget is the PullBudget that declares the account.
	Budget string
	// Cold nodes lack the image, Unknown ones may have it, and Warm ones have it.
	Cold, Unknown, Warm int
	Units               plan.Span
	// Why explains why Units is a range, or zero.
	Why string
}

// These are the values of Why in a PriceRow.
const (
	WhyNoBudget  = "no PullBudget paces it"
	WhyWarm      = "every node that it may use has it"
	WhyTruncated = "some nodes list only their 50 largest images"
	WhySecret    = "kubelets may check the pull secret again for an image that is there"
	WhyPlacement = "depends on where the scheduler puts the pods"
	WhyManifests = "not known whether a pull is charged once or for each of its manifests"
	WhyMirror    = "pulls of it are charged nothing, as where a mirror answers"
	WhyExempt    = "the image is exempt from the rate limit"
	WhyEachPod   = "CRI-O requests the manifests for each pod that starts before the node has the image, or that has imagePullPolicy Always"
	WhyNewNodes  = "nodes may be added for these pods, and pull it"
)

const whyEachStart = "each container with imagePullPolicy Always sends requests that the registry counts, even on a node that has the image"

// takeCensus counts the nodes that the pods may use: for each image and account, in the order of the images in the pod.
func (in ToPrice) takeCensus(nodes []*fleetNode) (all []census) {
	spec := &in.Template.Spec
	onePerNode := in.EachNode || inspect.OnePerNode(in.Template, in.Replicas, len(nodes))
	for _, image := range inspect.Pulls(spec) {
		counts := countNodes(image, len(spec.ImagePullSecrets) > 0, nodes, ruleset.BudgetsFor(in.Rules, image.Host, spec, in.namespaceLabels()))
		order := plan.Order{Pods: in.Replicas, OnePerNode: onePerNode, PerPull: plan.Span{Min: 1, Max: 1}}
		for _, c := range counts {
			order.Nodes = append(order.Nodes, plan.NodeCount{Account: c.Account, Cold: c.Cold, Unknown: c.Unknown, Warm: c.Warm})
		}
		for i, pulls := range plan.Price(order) {
			if counts[i].pulls = pulls; counts[i].Account != "" || len(counts) == 1 { // nodes without an account matter only if there are no others
				all = append(all, counts[i])
			}
		}
	}
	return all
}

func (in ToPrice) namespaceLabels() map[string]string {
	return cmp.Or(in.Namespace, &corev1.Namespace{}).Labels
}

// row returns what some pulls cost, and why that is a range or zero.
func (c census) row(pulls, perPull plan.Span) PriceRow {
	r := c.PriceRow
	r.Units = plan.Span{Min: pulls.Min * perPull.Min, Max: pulls.Max * perPull.Max}
	switch {
	case r.Account == "":
		r.Units, r.Why = plan.Span{}, WhyNoBudget
	case c.exempt:
		r.Why = WhyExempt
	case pulls.Max > core.Units(r.Cold+r.Unknown) && c.eachPod:
		r.Why = WhyEachPod
	case pulls.Max > core.Units(r.Cold+r.Unknown):
		r.Why = WhyNewNodes
	case r.Cold+r.Unknown == 0:
		r.Why = WhyWarm
	case pulls.Max > 0 && r.Units.Max == 0:
		r.Why = WhyMirror
	case r.Units.Exact():
	case c.rechecking > 0:
		r.Why = WhySecret
	case r.Unknown > 0:
		r.Why = whyTruncated(c.shortestList)
	case pulls.Exact():
		r.Why = WhyManifests
	default:
		r.Why = WhyPlacement
	}
	return r
}

// whyTruncated is [WhyTruncated] for any length of the list.
func whyTruncated(listed int) string {
	switch {
	case listed == 0:
		return "some nodes list none of their images"
	case listed < inspect.ListedImages:
		return fmt.Sprintf("some nodes list only their %d largest images", listed)
	}
	return WhyTruncated
}

// census is a row without its units: the nodes of one account, by whether they have one image.
type census struct {
	PriceRow
	pulls      plan.Span // how many of them pull it if the scheduler alone chooses
	rechecking int       // how many have it, and may ask the registry for the sake of a pull secret
	eachPod    bool      // a node that may pull it runs CRI-O
	exempt     bool      // the rate limit does not apply to the image
	// shortestList is the fewest images that a node lists which may have this one unlisted.
	shortestList int
}

// countNodes counts nodes by account, and by whether they have the image. budgets are those that
// cover the image. secret says that the pods have pull secrets.
func countNodes(image inspect.Pull, secret bool, nodes []*fleetNode, budgets []*ruleset.Budget) []census {
	var out []census
	index := map[core.AccountID]int{}
	for _, n := range nodes {
		entry := census{PriceRow: PriceRow{Image: image.Image}, shortestList: inspect.ListedImages}
		if b, group := ruleset.BudgetOnNode(budgets, n.object); b != nil {
			entry.Account, entry.Budget = b.AccountID(group), b.Name
		}
		i, known := index[entry.Account]
		if !known {
			i, out = len(out), append(out, entry)
			index[entry.Account] = i
		}
		chance := n.pullOf(image, secret)
		if inspect.RunsCRIO(n.object) && (chance == pullSure || chance == pullPossible) {
			out[i].eachPod = true
		}
		switch chance {
		case pullSure:
			out[i].Cold++
		case pullPossible:
			out[i].Unknown++
			out[i].shortestList = min(out[i].shortestList, len(n.object.Status.Images))
		case pullForSecret:
			out[i].Unknown++
			out[i].rechecking++
		default:
			out[i].Warm++
		}
	}
	slices.SortFunc(out, func(a, b census) int { return cmp.Compare(a.Account, b.Account) })
	return out
}
