package doctor

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/lists"
)

// imageCopy is what one node has under a tag. CRI-O lists two digests: that of the index, and that of its platform's manifest.
type imageCopy struct {
	node    string
	digests sets.Set[string]
}

// digestIn returns the digest of a reference, or "" if the reference is not to the image's repository.
func (e *exam) digestIn(ref string, image core.Image) string {
	repository, digest, _ := strings.Cut(string(e.imageOf(ref).Image), "@")
	if !strings.HasPrefix(string(image), repository+":") {
		return ""
	}
	return digest
}

// listedDigests returns what nodes list for a tag. An image that was built on a node has no digest.
func (e *exam) listedDigests(image core.Image) []imageCopy {
	var copies []imageCopy
	for _, l := range e.listings()[image] {
		digests := sets.New(lists.Map(l.names, func(name string) string { return e.digestIn(name, image) })...).Delete("")
		if len(digests) > 0 {
			copies = append(copies, imageCopy{l.node, digests})
		}
	}
	return copies
}

// listing is an entry of a node's list of images.
type listing struct {
	node  string
	names []string
	bytes int64
}

func (e *exam) indexListings() map[core.Image][]listing {
	index := map[core.Image][]listing{}
	for i := range e.Nodes {
		for _, listed := range e.Nodes[i].Status.Images {
			for _, name := range listed.Names {
				image := e.imageOf(name).Image
				index[image] = append(index[image], listing{node: e.Nodes[i].Name, names: listed.Names, bytes: listed.SizeBytes})
			}
		}
	}
	delete(index, "")
	return index
}

// runningDigests returns what the containers of some pods run, or last ran, under a tag.
func (e *exam) runningDigests(image core.Image, pods []*corev1.Pod) []imageCopy {
	var copies []imageCopy
	for _, p := range pods {
		containers := slices.Concat(p.Spec.InitContainers, p.Spec.Containers)
		for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			named := slices.ContainsFunc(containers, func(c corev1.Container) bool { return c.Name == s.Name && e.imageOf(c.Image).Image == image })
			if digest := e.digestIn(s.ImageID, image); named && digest != "" {
				copies = append(copies, imageCopy{p.Spec.NodeName, sets.New(digest)})
			}
		}
	}
	return copies
}

var (
	// releaseTag matches a full version or a commit. Publishers move shorter versions, such as 1.27, with each patch.
	releaseTag = regexp.MustCompile(`:[^:/]*(\d+\.\d+\.\d+|[0-9a-f]{7})[^:/]*$`)
	// versionTag matches any tag with a number, unlike latest, stable or main.
	versionTag = regexp.MustCompile(`:[^:/]*\d[^:/]*$`)
)

// pinned returns the reference with which the pods of a workload keep their present image under IfNotPresent, or the reason why
// there is none.
func (e *exam) pinned(ref string, pods []*corev1.Pod) (pinned, refusal string) {
	if strings.Contains(ref, "@") {
		return ref, ""
	}
	image := e.imageOf(ref).Image
	copies := e.runningDigests(image, pods)
	if len(copies) == 0 {
		copies = e.listedDigests(image)
	}
	if len(copies) == 0 {
		if versionTag.MatchString(ref) {
			return ref, ""
		}
		return "", "the tag of " + ref + " can move, and no node reports its digest"
	}
	common := copies[0].digests
	for _, c := range copies {
		if common = common.Intersection(c.digests); len(common) == 0 {
			return "", fmt.Sprintf("nodes disagree on the digest of %s (%.19s on %s, %.19s on %s), so choose one yourself",
				ref, sets.List(copies[0].digests)[0], copies[0].node, sets.List(c.digests)[0], c.node)
		}
	}
	switch {
	case releaseTag.MatchString(ref):
		return ref, ""
	case e.mayFitOnePlatform(copies):
		return "", "the digest that CRI-O reports for " + ref + " may fit only one of the cluster's architectures"
	}
	return ref + "@" + sets.List(common)[0], ""
}

// mayFitOnePlatform reports whether a digest could break pods on other nodes. containerd always reports that of the index.
func (e *exam) mayFitOnePlatform(copies []imageCopy) bool {
	seen := sets.New[string]()
	for _, c := range copies {
		n := e.nodes[c.node]
		if n == nil || !strings.HasPrefix(n.Status.NodeInfo.ContainerRuntimeVersion, "cri-o://") {
			return false
		}
		seen.Insert(n.Status.NodeInfo.Architecture)
	}
	return len(seen) == 1 && slices.ContainsFunc(e.Nodes, func(n corev1.Node) bool { return !seen.Has(n.Status.NodeInfo.Architecture) })
}
