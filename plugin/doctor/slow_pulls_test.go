package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/plugin/capture"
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
	return b.stillPullsImage("render", renderImage, node, since)
}

func (b builder) stillPullsImage(app, image, node string, since time.Duration) *corev1.Pod {
	p := b.pod("shop", app, "two", image, node, since)
	b.event("Pod", "shop", p.Name, "Pulling", fmt.Sprintf("Pulling image %q", image), since)
	return p
}

// pulledElsewhere is [builder.pulled] for an image of another registry.
func (b builder) pulledElsewhere(node int, began, took float64) *corev1.Event {
	event := b.pulled("tool", node, began, took, 0)
	event.Message = strings.Replace(event.Message, "harbor.corp", "ghcr.io", 1)
	b.Pods[len(b.Pods)-1].Spec.Containers[0].Image = "ghcr.io/shop/tool:2.0"
	return event
}

// hangs lets the oldest pull of node-1 run for 12 minutes, and two pulls from Docker Hub for less.
func hangs(image string, then ...func(builder)) func(builder) {
	return func(b builder) {
		b.stillPullsImage("first", image, "node-1", 12*time.Minute)
		b.stillPullsImage("proxy", "nginx:1.27", "node-1", 10*time.Minute)
		b.stillPullsImage("cache", "redis:7", "node-1", 8*time.Minute)
		for _, change := range then {
			change(b)
		}
	}
}

func TestPullsBehindOneThatHangsAreNotSlowThemselves(t *testing.T) {
	t.Parallel()
	const ofHub = "in front of docker.io"
	blocked := func(plant func(builder), want ...string) incident {
		want = append(want, "probably waiting in the kubelet's queue", "No later pull on node-1 has ended")
		return incident{plant: plant, want: want, never: []string{ofHub, "in front of localhost", "slow-pull pulling docker.io"}}
	}
	parallel := func(plant func(builder)) incident {
		return incident{plant: plant, want: []string{"slow-pull pulling docker.io", ofHub}, never: []string{"probably waiting"}}
	}
	atOnce := func(node string, n int32) func(builder) {
		return func(b builder) {
			b.Kubelets[node] = capture.Kubelet{SerializeImagePulls: new(false), MaxParallelImagePulls: &n}
		}
	}
	checkIncidents(t, map[string]incident{
		"a local registry":       blocked(hangs("localhost:8000/shop/api:4"), "2 pulls are", "serves localhost:8000 on node-1", "serializeImagePulls: false"),
		"a remote registry":      blocked(hangs(renderImage), "in front of harbor.corp"),
		"an earlier pull ended":  blocked(hangs(renderImage, func(b builder) { b.pulled("api", 1, 170, 60, 0) })),
		"another node is served": blocked(hangs(renderImage, func(b builder) { b.pulled("api", 2, 600, 10, 0) })),
		"two pulls at once": blocked(hangs(renderImage, atOnce("node-1", 2), func(b builder) {
			b.stillPullsImage("second", "harbor.corp/shop/model:1", "node-1", 11*time.Minute)
		}), "2 pulls are", "which is 2 on that node"),
		"all began at once": {plant: func(b builder) {
			b.stillPullsImage("a", "ghcr.io/shop/a:1", "node-1", 12*time.Minute)
			b.stillPullsImage("b", "quay.io/shop/b:1", "node-1", 12*time.Minute)
		}, want: []string{"1 pull is probably waiting", "another of them may be the first"}},

		"a later pull ended":      parallel(hangs(renderImage, func(b builder) { b.pulled("api", 1, 600, 10, 0) })),
		"a later pull failed":     parallel(hangs(renderImage, func(b builder) { b.failsFrom("api", 1, 600, unauthorized) })),
		"a parallel kubelet":      parallel(hangs(renderImage, atOnce("node-1", 5))),
		"a pool of parallel ones": parallel(hangs(renderImage, atOnce("node-2", 5))),
		"replicas of one image": {plant: func(b builder) {
			b.stillPulls("node-1", 12*time.Minute)
			b.stillPulls("node-1", 10*time.Minute)
		}, want: []string{"2 pods"}, never: []string{"probably waiting"}},
		"a queue that has just formed": {plant: func(b builder) {
			b.stillPulls("node-1", 2*time.Minute)
			b.stillPullsImage("proxy", "nginx:1.27", "node-1", time.Minute)
		}, want: []string{"HEALTHY"}},
		"a local registry that throttles": {plant: allFail("429 Too Many Requests", "127.0.0.1:5000/shop/api:4"), never: []string{"in front of"}},
	})
}

func TestAPullWaitsBehindOneOutsideTheScope(t *testing.T) {
	t.Parallel()
	b := healthy()
	hangs(renderImage)(b)
	pod := b.Pods[len(b.Pods)-1].Name
	d := Diagnose(b.Snapshot, Scope{Name: "pod/" + pod, Namespace: "shop", Pod: pod}, nil)
	if slowChecks(d) != CheckSlowQueue || !strings.Contains(fmt.Sprint(d.Findings), renderImage) {
		t.Errorf("findings %+v, want only a queue behind %s", d.Findings, renderImage)
	}
}

func TestAQuickPullFromAnotherRegistryClearsTheNode(t *testing.T) {
	t.Parallel()
	const path = "the registry harbor.corp or the path to it"
	crawls := func(then func(builder)) func(builder) {
		return func(b builder) {
			b.pulled("render", 2, 0, 40, 0)
			b.stillPulls("node-1", 10*time.Minute)
			then(b)
		}
	}
	ofRegistry := func(plant func(builder)) incident {
		return incident{plant: plant, want: []string{path, "ghcr.io/shop/tool:2.0 (400 MB)", "in front of harbor.corp"}, never: []string{"disk", "cordon"}}
	}
	ofNode := func(plant func(builder)) incident {
		return incident{plant: plant, want: []string{"disk"}, never: []string{path}}
	}
	checkIncidents(t, map[string]incident{
		"meanwhile":   ofRegistry(crawls(func(b builder) { b.pulledElsewhere(1, 600, 8) })),
		"just before": ofRegistry(crawls(func(b builder) { b.pulledElsewhere(1, 200, 8) })),
		"pulls that have ended": ofRegistry(func(b builder) {
			oneSlowNode(b)
			b.pulledElsewhere(3, 150, 8)
		}),
		"many nodes": ofRegistry(func(b builder) {
			b.burst("render", 0, 400)
			b.pulledElsewhere(12, 450, 8)
		}),

		"on another node":    ofNode(crawls(func(b builder) { b.pulledElsewhere(3, 600, 8) })),
		"long before":        ofNode(crawls(func(b builder) { b.pulledElsewhere(1, -1800, 8) })),
		"slowly too":         ofNode(crawls(func(b builder) { b.pulledElsewhere(1, 600, 110) })),
		"it had most layers": ofNode(crawls(func(b builder) { b.pulledElsewhere(1, 600, 1) })),
		"a tiny image": ofNode(crawls(func(b builder) {
			event := b.pulledElsewhere(1, 600, 0.2)
			event.Message = strings.Replace(event.Message, "400000000", "4000000", 1)
		})),
	})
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
