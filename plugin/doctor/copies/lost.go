// Package copies finds the images that exist only on nodes, for the commands that warn of them: those that the controller has
// recorded as lost, and those whose imagePullPolicy is Never.
package copies

import (
	"iter"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/doctor/audit"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// AnyLost reports whether a PullBudget records a lost image. If none does, no pod has to be read.
func AnyLost(budgets []v1alpha1.PullBudget) bool {
	return slices.ContainsFunc(budgets, func(b v1alpha1.PullBudget) bool { return b.Status.Images != nil && len(b.Status.Images.Lost) > 0 })
}

// Everywhere is the scope that has all pods.
func Everywhere(*corev1.Pod) bool { return true }

// Lost returns the lost images of the pods in a scope, the worst first. The nodes of all pods count as copies.
func Lost(budgets []v1alpha1.PullBudget, pods []corev1.Pod, inScope func(*corev1.Pod) bool) []view.NodeOnlyImage {
	return lost(budgets, pods, inScope, nil)
}

// OnReplaced returns the images that the pods of some nodes would not get on the nodes that replace these. The next pods of an
// idle workload may go to any node, so their lost images count too.
func OnReplaced(budgets []v1alpha1.PullBudget, pods, idle []corev1.Pod, nodes []corev1.Node) view.NodeOnlyImages {
	replaced := namesOf(nodes)
	isReplaced := func(p *corev1.Pod) bool { return replaced.Has(p.Spec.NodeName) }
	needsNewNode := func(p *corev1.Pod) bool { return isReplaced(p) || audit.IsTemplate(p) }
	return view.NodeOnlyImages{LostImages: lost(budgets, slices.Concat(pods, idle), needsNewNode, replaced), PreloadedImages: Preloaded(pods, isReplaced)}
}

// OnNodes returns the scope that has the pods of some nodes.
func OnNodes(nodes []corev1.Node) func(*corev1.Pod) bool {
	names := namesOf(nodes)
	return func(p *corev1.Pod) bool { return names.Has(p.Spec.NodeName) }
}

func namesOf(nodes []corev1.Node) sets.Set[string] {
	return sets.New(lists.Map(nodes, func(n corev1.Node) string { return n.Name })...)
}

func lost(budgets []v1alpha1.PullBudget, pods []corev1.Pod, inScope func(*corev1.Pod) bool, replaced sets.Set[string]) (images []view.NodeOnlyImage) {
	if !AnyLost(budgets) {
		return nil
	}
	holders := map[string][]string{}
	for _, found := range audit.Lost(budgets, podsIn(pods, Everywhere)) {
		holders[found.Image] = append(holders[found.Image], found.Nodes...)
	}
	for _, found := range audit.Lost(budgets, podsIn(pods, inScope)) {
		nodes := sets.New(holders[found.Image]...).Delete("")
		image := view.NodeOnlyImage{
			Image: found.Image, Why: found.Why, Always: found.Always, Workloads: found.Workloads,
			Nodes: sets.List(nodes), ReplacedNodes: sets.List(nodes.Intersection(replaced)), LastCopies: len(nodes) > 0 && replaced.IsSuperset(nodes),
		}
		image.Summary = view.LostSentence(image, found.Text)
		images = append(images, image)
	}
	return images
}

func podsIn(pods []corev1.Pod, inScope func(*corev1.Pod) bool) iter.Seq[*corev1.Pod] {
	return func(yield func(*corev1.Pod) bool) {
		for i := range pods {
			if inScope(&pods[i]) && !yield(&pods[i]) {
				return
			}
		}
	}
}

// Without returns the pods that need none of the lost images. A simulation would let the others pull, and advise on their waits.
func Without(pods []corev1.Pod, lost []view.NodeOnlyImage) []corev1.Pod {
	if len(lost) == 0 {
		return pods
	}
	names := sets.New(lists.Map(lost, func(i view.NodeOnlyImage) string { return i.Image })...)
	return lists.Filter(pods, func(p corev1.Pod) bool {
		return !slices.ContainsFunc(inspect.Pulls(&p.Spec), func(pull inspect.Pull) bool { return names.Has(string(pull.Image)) })
	})
}
