package mirror

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Sample returns up to perPool nodes of each pool. It prefers new nodes, because they show what the pool's next nodes will do.
// label names the pool, and may be empty.
func Sample(nodes []corev1.Node, label string, perPool int) []view.MirrorNode {
	usable := lists.Filter(nodes, func(n corev1.Node) bool {
		return inspect.TakesPods(&n) && !gate.NodeHeld(&n) && n.DeletionTimestamp == nil && n.Status.NodeInfo.OperatingSystem != "windows"
	})
	slices.SortFunc(usable, func(a, b corev1.Node) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	sample := []view.MirrorNode{}
	taken := map[string]int{}
	for _, n := range usable {
		pool := cmp.Or(n.Labels[label], inspect.PoolName(n.Labels))
		taken[pool]++
		if taken[pool] <= perPool {
			sample = append(sample, view.MirrorNode{Name: n.Name, Pool: pool, Architecture: n.Status.NodeInfo.Architecture, Result: view.MirrorUnknown, Evidence: "not tested"})
		}
	}
	slices.SortFunc(sample, func(a, b view.MirrorNode) int {
		return cmp.Or(cmp.Compare(a.Architecture, b.Architecture), cmp.Compare(a.Pool, b.Pool), cmp.Compare(a.Name, b.Name))
	})
	return sample
}

// Holders has the nodes that are known to have each image. Nodes list only their largest images, so others may have it too.
type Holders map[string]sets.Set[string]

// FindHolders reads which images nodes list, and which their pods use.
func FindHolders(nodes []corev1.Node, pods []corev1.Pod) Holders {
	byRef := Holders{}
	for i := range nodes {
		for _, image := range nodes[i].Status.Images {
			for _, name := range image.Names {
				byRef.add(name, nodes[i].Name)
			}
		}
	}
	for i := range pods {
		for _, s := range slices.Concat(pods[i].Status.InitContainerStatuses, pods[i].Status.ContainerStatuses) {
			if s.ImageID != "" {
				byRef.add(s.Image, pods[i].Spec.NodeName)
			}
		}
	}
	holders := Holders{}
	for ref, names := range byRef {
		if image, _, ok := inspect.NormalImage(ref); ok {
			holders.add(string(image), names.UnsortedList()...)
		}
	}
	return holders
}

func (h Holders) add(image string, nodes ...string) {
	if h[image] == nil {
		h[image] = sets.New[string]()
	}
	h[image].Insert(nodes...)
}

// DefaultImages returns small images of Docker Hub, first those that no node is known to have.
func DefaultImages(holders Holders) []string {
	tags := []string{"1.36.0", "1.35.0", "1.34.1", "1.34.0", "1.33.1", "1.33.0", "1.32.1", "1.32.0", "1.31.1", "1.31.0"}
	images := lists.Map(tags, func(tag string) string { return core.DockerHub + "/library/busybox:" + tag })
	slices.SortStableFunc(images, func(a, b string) int { return cmp.Compare(holders[a].Len(), holders[b].Len()) })
	return images
}
