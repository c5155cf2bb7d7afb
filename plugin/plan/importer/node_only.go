package importer

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/doctor/copies"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
)

// LostImagesCode is the code of the assumption that names the lost images whose pods a scenario lacks.
const LostImagesCode = "LostImages"

func (o *Importer) addsNodes() bool {
	return o.Plan.ReplaceNodes || o.Plan.GrowTo > 0 || o.Plan.GrowBy > 0
}

// nodeOnlyInCluster returns the images that the new nodes of the plan would not get.
func (o *Importer) nodeOnlyInCluster(ctx context.Context, c client.Reader, live capture.Cluster) (images view.NodeOnlyImages) {
	if !o.addsNodes() {
		return images
	}
	workers := lists.Filter(live.Nodes, func(n corev1.Node) bool { return !inspect.InControlPlane(&n) })
	onWorkers := copies.OnNodes(workers)
	if o.Plan.ReplaceNodes {
		images = copies.OnReplaced(live.Budgets, live.Pods, copies.ReadIdle(ctx, c, live.Budgets), workers)
	} else {
		images.LostImages = copies.Lost(live.Budgets, live.Pods, onWorkers)
	}
	pods := slices.Clip(live.Pods)
	for _, job := range live.CronJobs { // between two runs, they have no pod
		if !ptr.Deref(job.Spec.Suspend, false) {
			pods = append(pods, copies.PodOf(workload.CronJobKind, job.Namespace, job.Name, job.Spec.JobTemplate.Spec.Template.Spec))
		}
	}
	images.PreloadedImages = copies.Preloaded(pods, func(p *corev1.Pod) bool { return p.Spec.NodeName == "" || onWorkers(p) })
	return images
}

// nodeOnlyInFiles is nodeOnlyInCluster for manifests, which do not tell of lost images.
func (o *Importer) nodeOnlyInFiles(files capture.Manifests) view.NodeOnlyImages {
	if !o.addsNodes() {
		return view.NodeOnlyImages{}
	}
	var pods []corev1.Pod
	for _, w := range files.Files.Workloads {
		d := w.Description
		pods = append(pods, copies.PodOf(string(d.Kind), cmp.Or(d.Namespace, files.Namespace), d.Name, d.Template.Spec))
	}
	return view.NodeOnlyImages{PreloadedImages: copies.Preloaded(pods, copies.Everywhere)}
}

// withoutNames removes all names if the user has asked for that.
func (o *Importer) withoutNames(images view.NodeOnlyImages) view.NodeOnlyImages {
	if !o.anonymize {
		return images
	}
	var hidden view.NodeOnlyImages
	for _, i := range images.LostImages {
		image := view.NodeOnlyImage{Why: i.Why, Always: i.Always, LastCopies: i.LastCopies}
		image.Summary = view.LostSentence(image, "")
		hidden.LostImages = append(hidden.LostImages, image)
	}
	for _, i := range images.PreloadedImages {
		image := view.NodeOnlyImage{Why: i.Why}
		image.Summary = view.PreloadedSentence(image)
		hidden.PreloadedImages = append(hidden.PreloadedImages, image)
	}
	return hidden
}

// noteLost keeps a saved scenario that lacks the pods of lost images from giving an all-clear.
func noteLost(d *draft.Scenario, lost []view.NodeOnlyImage) {
	const mostObjects = 200 // a scenario file has limits
	if len(lost) == 0 {
		return
	}
	a := draft.Assumption{
		Code: LostImagesCode, Weight: scenario.NotCounted,
		Message: "The pods of " + prose.Plural(len(lost), "lost image") + " are not counted, because they cannot start on a new node.",
		Action:  "Make each image available again, and then read the cluster again.",
	}
	for _, i := range lost[:min(len(lost), mostObjects)] {
		if i.Image != "" {
			a.Objects = append(a.Objects, prose.Clean(i.Image))
		}
	}
	d.Spec.Assumptions = slices.Insert(d.Spec.Assumptions, 0, a)
}
