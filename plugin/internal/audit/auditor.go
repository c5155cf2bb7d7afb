// Package audit finds the running images that could not be pulled again.
package audit

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Auditor goes through running pods and collects their images that could not be pulled again.
type Auditor struct {
	budgets []v1alpha1.PullBudget
	lost    map[string]v1alpha1.LostImage // by image, as the controller found them
	unsure  map[string]string             // by image: why the controller could not find out
	Nodes   map[string]*corev1.Node       // by name; empty if they may not be read
	found   map[string]*view.LostImage    // by image
	open    map[string]string             // by image: why nobody knows whether it can be pulled again
	result  view.Audit
}

// runtimeOf returns what runs the containers of a pod, such as "cri-o://1.34.2". Without its node the version is left out.
func (a *Auditor) runtimeOf(pod *corev1.Pod) string {
	if n := a.Nodes[pod.Spec.NodeName]; n != nil {
		return n.Status.NodeInfo.ContainerRuntimeVersion
	}
	for _, c := range pod.Status.ContainerStatuses { // "cri-o://" and the container's ID
		if name, _, ok := strings.Cut(c.ContainerID, "://"); ok {
			return name + "://"
		}
	}
	return ""
}

// AddPod notes what is known of the images of a running pod.
func (a *Auditor) AddPod(pod *corev1.Pod) {
	if pod.Status.Phase != corev1.PodRunning {
		return
	}
	for _, pull := range inspect.Pulls(&pod.Spec) {
		name := string(pull.Image)
		lost, isLost := a.lost[name]
		if !isLost {
			if why := a.whyOpen(pod, pull); why != "" {
				a.open[name] = why
			}
			continue
		}
		image := a.found[name]
		if image == nil {
			info := feedback.Class(lost.Why).Info()
			image = &view.LostImage{Image: name, Why: lost.Why, Text: info.Text, Remedy: info.Remedy, Since: lost.Since.Time, Save: saveCommand(a.runtimeOf(pod), a.Nodes[pod.Spec.NodeName], name)}
			a.found[name] = image
		}
		image.Always = image.Always || pull.Always
		image.Workloads = append(image.Workloads, pod.Namespace+"/"+cmp.Or(cluster.OwnerOf(pod), "pod/"+pod.Name))
		image.Nodes = append(image.Nodes, pod.Spec.NodeName)
	}
}

// whyOpen says why nobody knows whether an image can be pulled again. It is empty for images that can.
func (a *Auditor) whyOpen(pod *corev1.Pod, pull inspect.Pull) string {
	covering := slices.IndexFunc(a.budgets, func(b v1alpha1.PullBudget) bool { return ruleset.Covers(b, pull.Host) })
	switch why := a.unsure[string(pull.Image)]; {
	case covering < 0:
		return "there is no PullBudget for " + pull.Host + ", so Pace does not check it"
	case a.budgets[covering].Status.Images == nil:
		return "Pace has not checked the registry yet"
	case why != "":
		return why
	case refusesShortNames(a.runtimeOf(pod)) && namedWithoutRegistry(&pod.Spec, pull):
		return "its name has no registry, which CRI-O rejects if registries.conf lists several search registries and no alias"
	}
	return ""
}

// Sorted returns what was found, the worst first: images that the next restart of a container pulls, then images
// on the fewest nodes.
func (a *Auditor) Sorted() view.Audit {
	for _, image := range a.found {
		slices.Sort(image.Workloads)
		slices.Sort(image.Nodes)
		image.Workloads, image.Nodes = slices.Compact(image.Workloads), slices.Compact(image.Nodes)
		a.result.Images = append(a.result.Images, *image)
	}
	slices.SortFunc(a.result.Images, func(x, y view.LostImage) int {
		if x.Always != y.Always {
			return map[bool]int{true: -1, false: 1}[x.Always]
		}
		return cmp.Or(len(x.Nodes)-len(y.Nodes), cmp.Compare(x.Image, y.Image))
	})
	for _, image := range slices.Sorted(maps.Keys(a.open)) {
		a.result.Unsure = append(a.result.Unsure, view.UnsureImage{Image: image, Why: a.open[image]})
	}
	return a.result
}

func New(budgets []v1alpha1.PullBudget) *Auditor {
	a := &Auditor{budgets: budgets, lost: map[string]v1alpha1.LostImage{}, unsure: map[string]string{}, Nodes: map[string]*corev1.Node{}, found: map[string]*view.LostImage{}, open: map[string]string{}}
	for _, b := range budgets {
		if images := b.Status.Images; images != nil {
			a.result.Running += images.Running
			a.result.Checked += images.Checked
			for _, lost := range images.Lost {
				a.lost[lost.Image] = lost
			}
			for _, unsure := range images.Unsure {
				a.unsure[unsure.Image] = unsure.Why
			}
			if len(images.Unsure) == v1alpha1.MostLost {
				a.result.Unknown = append(a.result.Unknown, fmt.Sprintf("further images of %s: PullBudget %s lists only the first %d that could not be checked", b.Spec.Registry, b.Name, v1alpha1.MostLost))
			}
		}
	}
	return a
}

// refusesShortNames reports whether a runtime may be CRI-O 1.34 or later. That refuses names without a registry if they
// are ambiguous. An alias or a single search registry resolves them (pkg/shortnames of go.podman.io/image).
func refusesShortNames(runtime string) bool {
	crioVersion, isCRIO := strings.CutPrefix(runtime, "cri-o://")
	parsed, err := version.ParseGeneric(crioVersion)
	return isCRIO && (err != nil || parsed.AtLeast(version.MustParseGeneric("1.34")))
}

// saveCommand returns what writes an image to a file on a node that has it. Nodes of EKS throw layers away once they are
// unpacked (discard_unpacked_layers in nodeadm's configuration of containerd), so there only the files can be saved.
func saveCommand(runtime string, n *corev1.Node, image string) string {
	// The file may be the last copy of the image. Each image gets a new directory, so that no later command overwrites it.
	dir := "saved-" + notInFileName.ReplaceAllString(image, "-")
	mkdir := "mkdir " + dir + " && "
	switch {
	case strings.HasPrefix(runtime, "cri-o://"):
		return mkdir + shell.Command("podman save -o %s/image.tar %s", dir, image)
	case n != nil && strings.HasPrefix(n.Spec.ProviderID, "aws://"):
		return mkdir + shell.Command(`rootfs=$(mktemp -d) && ctr -n k8s.io images mount %s "$rootfs" && tar -C "$rootfs" -cf %s/files.tar . && ctr -n k8s.io images unmount "$rootfs"`, image, dir)
	}
	return mkdir + shell.Command("ctr -n k8s.io images export %s/image.tar %s", dir, image)
}

var notInFileName = regexp.MustCompile(`[^\w.]+`)

// namedWithoutRegistry reports whether the pod names the image without its registry, as "acme/api:1".
func namedWithoutRegistry(spec *corev1.PodSpec, pull inspect.Pull) bool {
	return slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) bool {
		image, _, _ := inspect.NormalImage(c.Image)
		ref, err := name.ParseReference(c.Image, name.WithDefaultRegistry(""))
		return image == pull.Image && err == nil && ref.Context().RegistryStr() == ""
	})
}
