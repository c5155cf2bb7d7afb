package imagecheck

import (
	"maps"
	"slices"
	"strings"

	"github.com/distribution/reference"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// addCopy notes the node of a running pod as one that can be asked about an image.
func (in *Inventory) addCopy(use *Use, pod *corev1.Pod) {
	if len(use.Copies) == maxCopies && use.Copies[0].rank() == 0 {
		return
	}
	digest, imported := in.digestOn(pod, use.Key.Image)
	use.Imported = use.Imported || imported
	if digest != "" && pod.DeletionTimestamp == nil {
		in.offer(use, in.copyOf(pod, use.Key.Image, digest))
	}
}

func (in *Inventory) copyOf(pod *corev1.Pod, image, digest core.Image) Copy {
	requester := in.requesterLike(pod, image)
	requester.Owner = &metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID, Controller: new(true)}
	return Copy{Node: pod.Spec.NodeName, Digest: digest, MayAsk: in.MayAsk == nil || in.MayAsk(pod), Requester: requester}
}

// rank is 0 for the best copies: those that may be asked, and cost no quota.
func (c Copy) rank() int {
	switch {
	case !c.MayAsk:
		return 2
	case c.UsesQuota:
		return 1
	}
	return 0
}

// offer adds a copy to those of a use, if its node can run a pod. A use keeps only copies of the best rank, so that a check which was
// announced as free stays free on the next node.
func (in *Inventory) offer(use *Use, c Copy) {
	n := in.nodes[c.Node]
	cannotRun := n != nil && (inspect.IsNotReady(n) || !inspect.RunsPrePulls(n))
	if cannotRun || slices.ContainsFunc(use.Copies, func(known Copy) bool { return known.Node == c.Node }) {
		return
	}
	if !isPinned(use.Key.Image) {
		c.OtherDigests = otherDigests(n, c.Digest)
	}
	c.UsesQuota = strings.HasPrefix(in.Runtime(c.Node), "cri-o://")
	switch {
	case len(use.Copies) == 0 || c.rank() < use.Copies[0].rank():
		use.Copies = []Copy{c}
	case c.rank() == use.Copies[0].rank() && len(use.Copies) < maxCopies:
		use.Copies = append(use.Copies, c)
	}
}

func (in *Inventory) noteFinished(pod *corev1.Pod) {
	for _, image := range inspect.StartedImages(pod) {
		isGone := len(in.nodes) > 0 && in.nodes[pod.Spec.NodeName] == nil
		if isGone || len(in.finished[image]) == maxCopies {
			continue
		}
		if digest, _ := in.digestOn(pod, image); digest != "" {
			in.finished[image] = append(in.finished[image], in.copyOf(pod, image, digest))
		}
	}
}

// findIdleCopies looks for the images of workloads without pods, on the nodes of finished pods and in the nodes' lists.
func (in *Inventory) findIdleCopies(uses []*Use) {
	idle := map[core.Image][]*Use{}
	for _, use := range uses {
		if !use.Runs() {
			idle[use.Key.Image] = append(idle[use.Key.Image], use)
		}
	}
	if len(idle) == 0 {
		return
	}
	add := func(image core.Image, c Copy) {
		for _, use := range idle[image] {
			use.Nodes.Insert(c.Node)
			own := Copy{Node: c.Node, Digest: c.Digest, MayAsk: in.MayAsk == nil, Requester: *use.idle}
			if c.Requester.Namespace == own.Requester.Namespace {
				own.Requester.Owner = c.Requester.Owner
				own.MayAsk = c.MayAsk
			}
			if c.Digest != "" && !use.Key.Never {
				in.offer(use, own)
			}
		}
	}
	for image, copies := range in.finished {
		for _, c := range copies {
			add(image, c)
		}
	}
	for _, node := range slices.Sorted(maps.Keys(in.nodes)) {
		for _, listed := range in.nodes[node].Status.Images {
			for _, name := range listed.Names {
				if image := core.Image(name); idle[image] != nil {
					add(image, Copy{Node: node, Digest: digestAmong(listed.Names, image)})
				}
			}
		}
	}
}

// digestOn returns the reference by digest of an image that the node of a pod has, or nothing. imported says that the node does not
// know the image by any digest of a registry.
func (in *Inventory) digestOn(pod *corev1.Pod, image core.Image) (digest core.Image, imported bool) {
	if isPinned(image) {
		return image, false
	}
	var id string
	inspect.EachContainer(pod, func(c *corev1.Container, s *corev1.ContainerStatus) {
		if named, _, _ := inspect.NormalImage(c.Image); named == image && s != nil && s.ImageID != "" {
			id = s.ImageID
		}
	})
	if digest = digestAmong([]string{id}, image); digest != "" {
		return digest, false
	}
	// If a node has pulled one image from two repositories, the status may name the other one.
	if n := in.nodes[pod.Spec.NodeName]; n != nil {
		for _, listed := range n.Status.Images {
			if slices.Contains(listed.Names, string(image)) {
				digest = digestAmong(listed.Names, image)
			}
		}
	}
	// containerd names what it imports docker.io/library/import-DATE@DIGEST.
	return digest, digest == "" && id != "" && (!strings.Contains(id, "@") || strings.HasPrefix(id, "docker.io/library/import-"))
}

// digestAmong returns the first of the names that is a digest in the repository of an image, or nothing.
func digestAmong(names []string, image core.Image) core.Image {
	for _, name := range names {
		if named, _, ok := inspect.NormalImage(name); ok && isPinned(named) && inspect.RepositoryOf(named) == inspect.RepositoryOf(image) {
			return named
		}
	}
	return ""
}

// maxOtherDigests bounds the checks of an image that was rebuilt many times without a change.
const maxOtherDigests = 5

// otherDigests returns the further digests of the same repository under which a node lists an image.
func otherDigests(n *corev1.Node, digest core.Image) (others []core.Image) {
	if n == nil {
		return nil
	}
	for _, listed := range n.Status.Images {
		if !slices.Contains(listed.Names, string(digest)) {
			continue
		}
		for _, name := range listed.Names {
			if other := digestAmong([]string{name}, digest); other != "" && other != digest && len(others) < maxOtherDigests {
				others = append(others, other)
			}
		}
	}
	return others
}

// repositoryAsWritten returns the repository of an image as some pods spell it, if they name its registry. A kubelet matches pull
// secrets by that host, so one for registry-1.docker.io does not apply to docker.io.
func repositoryAsWritten(spec *corev1.PodSpec, image core.Image) string {
	for _, c := range inspect.ImageUsers(spec) {
		host, _, hasPath := strings.Cut(c.Image, "/")
		if named, _, _ := inspect.NormalImage(c.Image); named == image && hasPath && strings.ContainsAny(host, ".:") {
			return inspect.RepositoryOf(core.Image(c.Image))
		}
	}
	return ""
}

func isPinned(image core.Image) bool { return strings.Contains(string(image), "@") }

// refusesShortNames reports whether a runtime may be CRI-O 1.34 or later. That refuses names without a registry if they
// are ambiguous. An alias or a single search registry resolves them (pkg/shortnames of go.podman.io/image).
func refusesShortNames(runtime string) bool {
	crioVersion, isCRIO := strings.CutPrefix(runtime, "cri-o://")
	if !isCRIO {
		return false
	}
	parsed, err := version.ParseGeneric(crioVersion)
	return err != nil || parsed.AtLeast(version.MustParseGeneric("1.34"))
}

// namedWithoutRegistry reports whether a pod names an image without its registry, as "acme/api:1".
func namedWithoutRegistry(spec *corev1.PodSpec, image core.Image) bool {
	return slices.ContainsFunc(inspect.ImageUsers(spec), func(c corev1.Container) bool {
		named, _, _ := inspect.NormalImage(c.Image)
		full, err := reference.ParseNormalizedNamed(c.Image)
		return named == image && err == nil && reference.Domain(full) == core.DockerHub && !strings.Contains(c.Image, "docker.io/")
	})
}
