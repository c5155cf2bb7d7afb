package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const renderImage = "harbor.corp/shop/render:2.0"

// joined adds a node that is 16 minutes old, so it joined a minute before the pulls of [builder.pulled] begin.
func (b builder) joined(node int) {
	b.node(fmt.Sprint("node-", node), "containerd://2.2.1", "amd64", 16*time.Minute)
}

// slowNewNodes lets ten new nodes pull for 400 s. The Events of the old nodes' pulls have expired.
func slowNewNodes(b builder) {
	for node := 11; node <= 20; node++ {
		b.joined(node)
		b.pulled("render", node, 0, 400, 0)
	}
}

// pulledGigabytes adds a pull of a large image on a new node.
func pulledGigabytes(size int, took float64) func(builder) {
	return func(b builder) {
		b.joined(11)
		event := b.pulled("render", 11, 0, took, 0)
		event.Message = strings.Replace(event.Message, "400000000", fmt.Sprint(size, "000000000"), 1)
	}
}

// stillPulls adds a pod whose kubelet began a pull some time ago.
func (b builder) stillPulls(node string, since time.Duration) *corev1.Pod {
	p := b.pod("shop", "render", "two", renderImage, node, since)
	b.event("Pod", "shop", p.Name, "Pulling", fmt.Sprintf("Pulling image %q", renderImage), since)
	return p
}

func TestLongPullsNeedNoComparison(t *testing.T) {
	t.Parallel()
	const cache = "put a pull-through cache"
	checkIncidents(t, map[string]incident{
		"ten new nodes": {slowNewNodes, []string{"WARN slow-pull pulling " + renderImage + " took 6m40s on 10 new nodes", "node-11", "node-20", "at 1.0 MB/s", "disk image", cache}, []string{"prepull"}},
		"one new node beside a fast one": {func(b builder) {
			b.pulled("render", 1, 0, 20, 0)
			b.joined(11)
			for range 20 {
				b.pulled("render", 11, 300, 192, 0)
			}
		}, []string{"took 3m12s on 1 new node", "20 pods", "3m12s on node-11", "elsewhere 20s on node-1 ", "network of node-11"}, []string{cache}},
		"one old node": {func(b builder) { b.pulled("render", 1, 0, 130, 0) }, []string{"took 2m10s on 1 node", "kubectl pace prepull", cache}, nil},
		"several images": {func(b builder) {
			b.pulled("render", 1, 0, 300, 0)
			b.pulled("render", 2, 0, 200, 0)
			b.pulled("api", 3, 0, 150, 0)
		}, []string{"took up to 5m0s on 2 nodes", "also slow harbor.corp/shop/api:2.0 (2m30s)"}, []string{"more finding"}},
		"a huge image": {pulledGigabytes(20, 400), []string{"(20000 MB)", "the size of the image"}, []string{cache}},
		"a kubelet that reports no size": {func(b builder) {
			event := b.pulled("render", 1, 0, 200, 0)
			event.Message, _, _ = strings.Cut(event.Message, ". Image size")
		}, []string{"took 3m20s"}, []string{"MB"}},
		"a cause that a comparison finds": {func(b builder) {
			b.pulled("web", 1, 0, 12, 0)
			b.burst("web", 300, 400)
		}, []string{"WARN slow-source"}, []string{"slow-pull"}},
		"a pull that still runs": {func(b builder) { b.stillPulls("node-1", 7*time.Minute) }, []string{"has not finished after 7m0s on 1 node"}, []string{"no longer"}},
		"a small image that still runs": {func(b builder) {
			b.pulled("render", 2, 0, 20, 0)
			b.stillPulls("node-1", 3*time.Minute)
		}, []string{"has not finished after 3m0s", "elsewhere 20s on node-2"}, nil},
	})
}

func TestOrdinaryPullsRaiseNoAlarm(t *testing.T) {
	t.Parallel()
	quiet := func(plant func(builder)) incident { return incident{plant: plant, never: []string{"WARN slow-pull"}} }
	checkIncidents(t, map[string]incident{
		"a scale-up": quiet(func(b builder) {
			for node := 11; node <= 20; node++ {
				b.joined(node)
				b.pulled("render", node, 0, 100, 0)
			}
		}),
		"a large image at 45 MB/s":       quiet(pulledGigabytes(9, 200)),
		"over an hour ago":               quiet(func(b builder) { b.pulled("render", 1, -7200, 400, 0) }),
		"a running pull of unknown size": quiet(func(b builder) { b.stillPulls("node-1", 3*time.Minute) }),
		"a lost Event of a started pod": quiet(func(b builder) {
			b.stillPulls("node-1", time.Hour).Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "render", ImageID: "sha256:aa", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		}),
		"a pod that is deleted meanwhile": quiet(func(b builder) { b.stillPulls("node-1", time.Hour).DeletionTimestamp = &b.Pods[0].CreationTimestamp }),
		"a lost Event of an arrived image": quiet(func(b builder) {
			b.stillPulls("node-1", 7*time.Minute)
			b.Nodes[0].Status.Images[0].Names = []string{renderImage}
		}),
		"a pre-pull": quiet(func(b builder) { b.pulled("pre-pull-render", 1, 0, 400, 0) }),
		"unread Events": quiet(func(b builder) {
			b.stillPulls("node-1", 7*time.Minute)
			b.Cut[Pulled] = "only the first 20000"
		}),
		"a pull that keeps failing": quiet(func(b builder) {
			p := b.stillPulls("node-1", 20*time.Minute)
			b.event("Pod", "shop", p.Name, "Failed", fmt.Sprintf("Failed to pull image %q: %s", renderImage, brokenOff), time.Minute)
		}),
	})
}
