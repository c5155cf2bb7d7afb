package doctor

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// pulled adds a running pod and the Event of its 400 MB pull. Times are in seconds; the pull began, after its time in
// the queue, that long after 13:25.
func (b builder) pulled(app string, node int, began, took, queued float64) *corev1.Event {
	seconds := func(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }
	image := "harbor.corp/shop/" + app + ":2.0"
	name := fmt.Sprint("node-", node)
	b.came("shop", app, image, name)
	message := fmt.Sprintf("Successfully pulled image %q in %v (%v including waiting). Image size: 400000000 bytes.", image, seconds(took), seconds(took+queued))
	b.event("Pod", "shop", b.Pods[len(b.Pods)-1].Name, "Pulled", message, 15*time.Minute-seconds(began+took).Truncate(time.Second))
	event := &b.Events[len(b.Events)-1]
	event.Type = corev1.EventTypeNormal
	event.Source.Host = name
	return event
}

// burst lets nodes 11 to 18 pull at once.
func (b builder) burst(app string, began, took float64) {
	for i := range 8 {
		b.pulled(app, 11+i, began, took+float64(i)/2, 0)
	}
}

func congested(b builder) {
	b.pulled("web", 1, 0, 12, 0)
	b.burst("web", 300, 90)
}

func oneSlowNode(b builder) {
	for i, app := range []string{"web", "api"} {
		for node, took := range []float64{9, 11, 95, 10} {
			b.pulled(app, node+1, float64(300*i), took, 0)
		}
	}
}

// busyDisks lets three nodes each pull three images at once, which take 25 s on their own.
func busyDisks(b builder) {
	for i, app := range []string{"job0", "job1", "job2"} {
		b.pulled(app, 5+i, float64(50*i), 25, 0)
		for node := range 3 {
			b.pulled(app, node+1, 300, 90, 0)
		}
	}
}

func queuedBehindAModel(b builder) {
	b.pulled("model", 1, 0, 200, 0)
	b.pulled("web", 1, 200, 3, 190)
	b.pulled("api", 1, 203, 4, 150)
}

func slowChecks(d view.Diagnosis) string {
	found := lists.Map(d.Findings, func(f view.Finding) string { return f.Check })
	skipped := lists.Map(d.Unknown, func(u view.UnknownCheck) string { return u.Check + "?" })
	return strings.Join(lists.Filter(append(found, skipped...), func(check string) bool { return strings.HasPrefix(check, "slow-") }), " ")
}

// A question mark stands for a check that says it cannot tell.
func TestSlowPullsAreBlamedOnlyWithEvidence(t *testing.T) {
	t.Parallel()
	oneImage := func(slowest float64) func(builder) {
		return func(b builder) {
			for node, took := range []float64{9, 11, slowest, 10} {
				b.pulled("web", node+1, 0, took, 0)
			}
		}
	}
	for name, tc := range map[string]struct {
		plant func(b builder)
		want  string
	}{
		"busy disks, and no pull that clears the registry": {busyDisks, "slow-node slow-source?"},
		"a slow pool beside a fast node": {func(b builder) {
			congested(b)
			b.pulled("web", 2, 320, 12, 0)
		}, "slow-node"},
		"a slow pool that starts with the fast node": {func(b builder) {
			b.burst("web", 0, 90)
			b.pulled("web", 2, 0, 12, 0)
		}, "slow-node"},
		"a fast pull that had its layers clears nothing": {func(b builder) {
			congested(b)
			b.pulled("web", 2, 320, 3, 0)
		}, "slow-source"},
		"a registry that serves pulls in turn": {func(b builder) {
			b.pulled("web", 1, 0, 12, 0)
			for node := range 8 {
				b.pulled("web", 11+node, 300, float64(15*(node+1)), 0)
			}
			for node := range 8 {
				b.pulled("web", 21+node, 300, 125, 0)
			}
		}, "slow-source"},
		"parallel pulls that are too slow for a disk": {func(b builder) {
			for i, app := range []string{"web", "api"} {
				b.pulled(app, 1, float64(50*i), 12, 0)
				b.burst(app, 300, 200)
			}
		}, "slow-source"},
		"one large pull":            {func(b builder) { b.pulled("model", 1, 0, 600, 0) }, "slow-pull"},
		"a burst and nothing else":  {func(b builder) { b.burst("web", 0, 90) }, "slow-source?"},
		"one image, missing layers": {oneImage(60), ""},
		"one image at a trickle":    {oneImage(400), "slow-node"},
		"slower under load, but fast": {func(b builder) {
			b.pulled("web", 1, 0, 2, 0)
			b.burst("web", 300, 16)
		}, ""},
		"a large image from a registry that keeps up": {func(b builder) {
			b.pulled("web", 1, 0, 80, 0)
			b.burst("web", 300, 90)
		}, ""},
		"first through a cold cache": {func(b builder) {
			for i, app := range []string{"web", "api"} {
				b.pulled(app, 1, float64(400*i), 200, 0)
				b.burst(app, float64(400*i+210), 8)
			}
		}, ""},
		"the fast pull only checked a manifest": {func(b builder) {
			b.pulled("web", 1, 0, 3, 0)
			b.Pods[len(b.Pods)-1].Spec.Containers[0].ImagePullPolicy = corev1.PullAlways
			b.burst("web", 300, 90)
		}, "slow-source?"},
		"the fast pull had its layers": {func(b builder) {
			b.pulled("web", 1, 0, 1, 0)
			b.burst("web", 300, 90)
		}, "slow-source?"},
		"the fast pull was the second on its node": {func(b builder) {
			b.burst("web", 0, 90)
			b.pulled("web", 11, 300, 6, 0)
		}, "slow-source?"},
		"new nodes lack the base layers": {func(b builder) {
			congested(b)
			for i := range 8 {
				b.node(fmt.Sprint("node-", 11+i), "containerd://2.1.4", "amd64", 12*time.Minute)
			}
		}, "slow-source?"},
		"congestion is not the fault of each node": {func(b builder) {
			for i, app := range []string{"web", "api"} {
				for node := range 10 {
					b.pulled(app, node+1, float64(400*i+12*node), 10, 0)
				}
				b.burst(app, float64(400*i+150), 90)
			}
		}, "slow-source"},
		"one pull during a larger rollout": {func(b builder) {
			congested(b)
			b.pulled("web", 2, 600, 20, 0)
			for node := range 30 {
				b.pulled("api", 21+node, 600, 20, 0)
			}
		}, "slow-source"},
		"a node that is fast for most images": {func(b builder) {
			oneImage(400)(b)
			for node := range 4 {
				b.pulled("api", node+1, 500, 10, 0)
			}
		}, "slow-pull"},
		"replicas wait for their own image": {func(b builder) {
			b.pulled("model", 1, 0, 200, 0)
			b.pulled("model", 1, 200, 0.4, 199)
		}, "slow-pull"},
		"a short queue": {func(b builder) {
			b.pulled("api", 1, 0, 20, 0)
			b.pulled("web", 1, 20, 2, 20)
		}, ""},
		"hours ago":     {func(b builder) { b.pulled("web", 1, -7200, 3, 190) }, ""},
		"in the future": {func(b builder) { b.pulled("web", 1, 7200, 3, 190) }, ""},
		"the pods are gone": {func(b builder) {
			congested(b)
			b.Pods = nil
		}, "slow-source"},
		"a forged node": {func(b builder) {
			b.pulled("web", 1, 0, 3, 190).Source.Host = "x; reboot"
			b.Pods = nil
		}, ""},
		"events may not be read": {func(b builder) { b.Unread[Events] = "forbidden" }, "slow-source? slow-node? slow-pull? slow-queue?"},
	} {
		b := healthy()
		tc.plant(b)
		if got := slowChecks(Diagnose(b.Snapshot, Scope{}, nil)); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestSlowPullsOfAScopeAreComparedWithTheWholeCluster(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		plant      func(builder)
		node, want string
	}{
		{congested, "node-11", "slow-source"}, {congested, "node-1", ""},
		{oneSlowNode, "node-3", "slow-node"}, {oneSlowNode, "node-1", ""},
		{queuedBehindAModel, "node-1", "slow-pull slow-queue"}, {queuedBehindAModel, "node-2", ""},
	} {
		b := healthy()
		tc.plant(b)
		if got := slowChecks(Diagnose(b.Snapshot, Scope{Name: "node/" + tc.node, Node: tc.node}, nil)); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.node, got, tc.want)
		}
	}
}

func TestAColdCacheIsNamedIfTheFastPullsCameLater(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.burst("web", 0, 90)
	b.pulled("web", 1, 300, 12, 0)
	if got := fmt.Sprint(Diagnose(b.Snapshot, Scope{}, nil).Findings); !strings.Contains(got, "cold cache") {
		t.Errorf("no cold cache is named in %s", got)
	}
}

func TestTheFixOfAQueueNeverLowersParallelPulls(t *testing.T) {
	t.Parallel()
	b := healthy()
	queuedBehindAModel(b)
	b.Kubelets["node-1"] = capture.Kubelet{SerializeImagePulls: new(false), MaxParallelImagePulls: new(int32(8))}
	fixes := Diagnose(b.Snapshot, Scope{}, nil).Fixes
	if !slices.ContainsFunc(fixes, func(f view.Fix) bool { return strings.Contains(f.Change, "maxParallelImagePulls: 16") }) {
		t.Errorf("no fix raises maxParallelImagePulls from 8 to 16: %+v", fixes)
	}
}

func TestAThrottledAndSlowRegistryGetsOneMirror(t *testing.T) {
	t.Parallel()
	b := healthy()
	congested(b)
	b.roll("harbor.corp/hub/acme/web:2.0", harborLimit)
	fixes := Diagnose(b.Snapshot, Scope{}, nil).Fixes
	if mirrors := lists.Filter(fixes, func(f view.Fix) bool { return f.Kind == Mirror }); len(mirrors) != 1 {
		t.Errorf("%d mirrors are proposed, want 1", len(mirrors))
	}
}
