package doctor

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/imagelist"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/view"
)

// pruningReasons are the events of kubelets that delete images or soon will. Source: kubelet 1.37,
// pkg/kubelet/events/event.go and pkg/kubelet/eviction.
var pruningReasons = []string{"FreeDiskSpaceFailed", "ImageGCFailed", "EvictionThresholdMet", "NodeHasDiskPressure"}

// checkPrunedCaches finds nodes that delete images to make room. These images are pulled again.
func (e checks) checkPrunedCaches() {
	full := e.nodesInScope(func(n *corev1.Node) bool {
		return slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeDiskPressure && c.Status == corev1.ConditionTrue
		})
	})
	f := view.Finding{Severity: warn, Now: len(full) > 0,
		Fix: "use larger disks, a higher imageGCHighThresholdPercent, or fewer images per node"}
	if f.Now {
		f.Facts = optionalFact("disk pressure", prose.Plural(len(full), "node")+" now", Nodes)
	}
	nodes, reasons := sets.New(full...), map[string]int{}
	for i := range e.Events {
		if ev := &e.Events[i]; tellsOfPruning(ev) && e.nodeInScope(ev.InvolvedObject.Name) {
			nodes.Insert(ev.InvolvedObject.Name)
			reasons[ev.Reason]++
			first, last := inspect.EventTimes(ev)
			f.From, f.To = quota.Earlier(f.From, first), quota.Later(f.To, last)
		}
	}
	if len(nodes) > 0 {
		f.Facts = append(f.Facts, optionalFact("events", frequencies(reasons), Events)...)
		f.Nodes, f.Objects = len(nodes), sets.List(nodes)
		f.Text = fmt.Sprintf("image garbage collection is running or imminent on %s, so deleted images will have to be pulled again", prose.Plural(len(nodes), "node"))
		e.addFinding(f)
	}
}

func tellsOfPruning(ev *corev1.Event) bool {
	return ev.InvolvedObject.Kind == "Node" && slices.Contains(pruningReasons, ev.Reason)
}

// checkShortImageLists finds nodes that list only their largest images. They may have others too.
func (e checks) checkShortImageLists() {
	var caps imagelist.Caps
	for i := range e.Nodes {
		caps.Node(&e.Nodes[i])
	}
	for i := range e.Pods {
		caps.Pod(&e.Pods[i])
	}
	longest := 0
	nodes := e.nodesInScope(func(n *corev1.Node) bool {
		isCut := len(n.Status.Images) > 0 && caps.AtCap(n) // a virtual node lists nothing, and has no kubelet to configure
		if isCut {
			longest = max(longest, len(n.Status.Images))
		}
		return isCut
	})
	if len(nodes) > 0 {
		e.addWarning(view.Finding{Nodes: len(nodes), Objects: nodes,
			Text: fmt.Sprintf("the kubelet reports only its %d largest images on %s, so Pace can only estimate how many pulls are needed", longest, prose.Plural(len(nodes), "node")),
			Fix:  "set nodeStatusMaxImages to -1 in the kubelet configuration"})
	}
}

// checkCostlyRuntimes finds versions of CRI-O that need more requests for a pull than others.
func (e checks) checkCostlyRuntimes() {
	nodes := e.nodesInScope(func(n *corev1.Node) bool { return asksTwice(parseRuntime(n.Status.NodeInfo.ContainerRuntimeVersion)) })
	versions := e.countNodes(sets.New(nodes...), func(n *corev1.Node) string { return n.Status.NodeInfo.ContainerRuntimeVersion })
	if len(nodes) > 0 {
		e.addWarning(view.Finding{Nodes: len(nodes), Objects: nodes,
			Text:  fmt.Sprintf("CRI-O 1.33.0 - 1.33.3 on %s requests up to 4 manifests per pull. With imagePullPolicy Always, CRI-O requests them even if the node already has the image", prose.Plural(len(nodes), "node")),
			Facts: optionalFact("runtimes", frequencies(versions), Nodes), Fix: "update CRI-O to 1.33.4 or later"})
	}
}

// asksTwice reports whether a runtime asks for each manifest twice, as CRI-O 1.33.0 to 1.33.3 do.
func asksTwice(kind string, version [3]int) bool {
	return kind == "cri-o" && slices.Compare(version[:2], []int{1, 33}) == 0 && version[2] <= 3
}

// parseRuntime reads a runtime as nodes name it: containerd://2.1.4. A version that is no version is 0.0.0.
func parseRuntime(text string) (kind string, version [3]int) {
	kind, rest, _ := strings.Cut(text, "://")
	_, _ = fmt.Sscanf(strings.TrimPrefix(rest, "v"), "%d.%d.%d", &version[0], &version[1], &version[2])
	return kind, version
}

// runtimeCost returns how many manifests a runtime asks for. Source: the code of containerd 1.7 to 2.4 and of
// CRI-O 1.31 to 1.36.
func runtimeCost(runtime string, nodes int) view.RuntimeCost {
	c := view.RuntimeCost{Runtime: runtime, Nodes: nodes}
	kind, v := parseRuntime(runtime)
	if v[0] < 1 || kind != "containerd" && kind != "cri-o" {
		return c
	}
	c.ColdPull, c.WarmAlways, c.OnThrottle = &view.Units{Min: 2, Max: 2}, &view.Units{Min: 1, Max: 2}, fmt.Sprintf("up to %d requests, with a back-off from 2s that respects Retry-After", inspect.AttemptsOn429(runtime))
	switch {
	case kind == "containerd":
		c.WarmAlways, c.OnThrottle = &view.Units{}, fmt.Sprintf("up to %d requests without a pause, ignoring Retry-After", inspect.AttemptsOn429(runtime))
	case asksTwice(kind, v):
		c.ColdPull, c.WarmAlways = &view.Units{Min: 3, Max: 4}, &view.Units{Min: 3, Max: 4}
	}
	return c
}
