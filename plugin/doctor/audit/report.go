package audit

import (
	"cmp"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Lost returns the lost images that the controller has recorded and that one of the pods needs, the worst first. Each has its
// workloads and the nodes with its last copies. It sends no request.
func Lost(budgets []v1alpha1.PullBudget, pods iter.Seq[*corev1.Pod]) []view.LostImage {
	inventory := imagecheck.NewInventory(nil)
	for pod := range pods {
		if IsTemplate(pod) {
			inventory.AddWorkload(imagecheck.Template{Owner: workload.OwnerOf(pod), Pod: &corev1.PodTemplateSpec{Spec: pod.Spec}, Idle: true})
		} else {
			inventory.AddPod(pod)
		}
	}
	losses := lossesIn(budgets)
	var results []result
	for _, use := range inventory.Uses() {
		if lost, found := losses.of(use); found {
			results = append(results, result{use: use, verdict: verdictOf(lost), since: lost.Since.Time})
		}
	}
	return report(inventory, results).Images
}

// IsTemplate reports whether a pod does not exist, and only stands for the next pods of a workload that runs none.
func IsTemplate(pod *corev1.Pod) bool { return pod.Status.Phase == "" && pod.ResourceVersion == "" }

// result is the verdict about an image with one set of credentials.
type result struct {
	use     *imagecheck.Use
	verdict imagecheck.Verdict
	// since is when the controller first saw the loss, or zero.
	since time.Time
	// platformsUnchecked says that the image may lack the manifest for a platform of the nodes.
	platformsUnchecked bool
}

// report sums up results by image. An image that is lost for one workload and unsure for another is in both lists.
func report(inventory *imagecheck.Inventory, results []result) view.Audit {
	byImage := map[core.Image][]result{}
	for _, r := range results {
		byImage[r.use.Key.Image] = append(byImage[r.use.Key.Image], r)
	}
	model := view.Audit{Running: int32(len(byImage))}
	for _, image := range slices.Sorted(maps.Keys(byImage)) {
		byState := map[imagecheck.State][]result{}
		for _, r := range byImage[image] {
			byState[r.verdict.State] = append(byState[r.verdict.State], r)
		}
		if lost := byState[imagecheck.Lost]; lost != nil {
			model.Images = append(model.Images, describe(inventory, lost))
		}
		if local := byState[imagecheck.OnlyOnNodes]; local != nil {
			model.OnlyOnNodes = append(model.OnlyOnNodes, describe(inventory, local))
		}
		if unsure := byState[imagecheck.Unsure]; unsure != nil {
			model.Unsure = append(model.Unsure, view.UnsureImage{Image: string(image), Why: unsure[0].verdict.Why})
			continue
		}
		if byState[imagecheck.DigestPullable] != nil {
			model.TagsUnchecked = append(model.TagsUnchecked, string(image))
			continue
		}
		model.Checked++
		if slices.ContainsFunc(byState[imagecheck.Pullable], func(r result) bool { return r.platformsUnchecked }) {
			model.PlatformsUnchecked = append(model.PlatformsUnchecked, string(image))
		}
	}
	slices.SortStableFunc(model.Images, worstFirst)
	return model
}

// worstFirst sorts first the images that the next restart of a container pulls, and then those on the fewest nodes.
func worstFirst(a, b view.LostImage) int {
	switch {
	case a.Always && !b.Always:
		return -1
	case b.Always && !a.Always:
		return 1
	}
	return cmp.Compare(len(a.Nodes), len(b.Nodes))
}

// describe names the workloads and nodes of one image that cannot be pulled.
func describe(inventory *imagecheck.Inventory, results []result) view.LostImage {
	first := results[0]
	image := view.LostImage{Image: string(first.use.Key.Image), Why: string(first.verdict.Cause), Since: first.since}
	image.Text, image.Remedy = imagecheck.Describe(first.verdict.Cause)
	if first.verdict.State == imagecheck.OnlyOnNodes {
		image.Why = "OnlyOnNodes"
		image.Text = first.verdict.Why
		image.Remedy = "make sure that new nodes get the image, or push it to a registry and let the pods pull it"
	}
	workloads := sets.New[string]()
	nodes := sets.New[string]()
	for _, r := range results {
		image.Always = image.Always || r.use.Always
		image.Failing += r.use.Failing
		maps.Copy(nodes, r.use.Nodes)
		for owner := range r.use.Workloads {
			workloads.Insert(owner.Namespace + "/" + cluster.Target{Kind: cluster.Kind(owner.Kind), Name: owner.Name}.String())
		}
	}
	image.Workloads = sets.List(workloads)
	image.Nodes = sets.List(nodes)
	if len(image.Nodes) > 0 {
		image.Save, image.SaveFiles = saveCommands(inventory.Runtime(image.Nodes[0]), inventory.Node(image.Nodes[0]), image.Image)
	}
	return image
}

// saveCommands returns what writes an image to a file on a node that has it, and what saves only its files if that fails. containerd
// may throw layers away once they are unpacked (discard_unpacked_layers). It always does on EKS, and by default on GKE and Talos.
func saveCommands(runtime string, n *corev1.Node, image string) (save, otherwise string) {
	// The file may be the last copy of the image. Each image gets a new directory, so that no later command overwrites it.
	dir := "saved-" + notInFileName.ReplaceAllString(image, "-")
	files := func(dir string) string {
		return "mkdir " + dir + " && " + shell.Command(`rootfs=$(mktemp -d) && ctr -n k8s.io images mount %s "$rootfs" && tar -C "$rootfs" -cf %s/files.tar . && ctr -n k8s.io images unmount "$rootfs"`, image, dir)
	}
	switch {
	case strings.HasPrefix(runtime, "cri-o://"):
		return "mkdir " + dir + " && " + shell.Command("podman save -o %s/image.tar %s", dir, image), ""
	case n != nil && strings.HasPrefix(n.Spec.ProviderID, "aws://"):
		return files(dir), ""
	}
	return "mkdir " + dir + " && " + shell.Command("ctr -n k8s.io images export %s/image.tar %s", dir, image), files(dir + "-files")
}

var notInFileName = regexp.MustCompile(`[^\w.]+`)
