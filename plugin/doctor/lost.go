package doctor

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/doctor/copies"
	"github.com/pullpace/pace/plugin/view"
)

// maxLostFacts is how many lost images a finding describes.
const maxLostFacts = 10

func (e *exam) lostImages() []view.NodeOnlyImage {
	if !copies.AnyLost(e.Budgets) {
		return nil
	}
	return copies.Lost(e.Budgets, slices.Concat(e.Pods, e.IdlePods), e.podInScope)
}

// checkLostImages warns of the images in use that the controller has recorded as lost.
func (e checks) checkLostImages() {
	lost := e.lostImages()
	if len(lost) == 0 {
		return
	}
	workloads := sets.New[string]()
	namespaces := sets.New[string]()
	var facts []view.Fact
	for _, image := range lost {
		for _, name := range image.Workloads {
			namespace, _, _ := strings.Cut(name, "/")
			namespaces.Insert(namespace)
			workloads.Insert(name)
		}
		facts = append(facts, optionalFact("image", image.Summary, Budgets)...)
	}
	if more := len(facts) - maxLostFacts; more > 0 {
		facts = append(facts[:maxLostFacts], optionalFact("more", prose.Plural(more, "more image")+"; -o json lists all", Budgets)...)
	}
	e.addWarning(view.Finding{
		Text:      prose.Plural(len(lost), "image") + " can no longer be pulled, so " + firstThree(sets.List(workloads)) + " cannot start on a new node",
		Workloads: len(workloads), Namespaces: len(namespaces), Objects: sets.List(workloads), Facts: facts,
		Fix: "push each image again, restore access to it, or give its workloads another image. Until then, keep the nodes that have a copy",
	})
}

// whyImagesUnchecked returns why a running image may be lost although no PullBudget says so, or "".
func (e *exam) whyImagesUnchecked() string {
	hosts := sets.New[string]()
	for _, p := range e.activePods {
		for _, pull := range e.pullsOf(p) {
			hosts.Insert(pull.Host)
		}
	}
	for host := range hosts {
		isChecked := func(b v1alpha1.PullBudget) bool {
			images := b.Status.Images
			return ruleset.Covers(b, host) && images != nil && images.Checked >= images.Running && len(images.Unsure) == 0
		}
		if !slices.ContainsFunc(e.Budgets, isChecked) {
			return "not all running images were checked; `kubectl pace audit -A` checks them"
		}
	}
	return ""
}
