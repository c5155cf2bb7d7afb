// Package tree sorts the pods of a workload or a node pool by node, and says what each pod and node is doing.
//
// It reads no cluster and predicts nothing: only the engine knows which node a held pod will get.
package tree

import (
	"cmp"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// builder builds the branches of one tree again and again. It remembers which nodes were throttled, because a pod's status forgets
// that when its pull succeeds.
type builder struct {
	fleet     *estimate.Fleet
	nodes     map[string]*corev1.Node
	throttled sets.Set[string]
}

// newBuilder returns a builder that knows no nodes.
func newBuilder() *builder {
	return &builder{fleet: estimate.NewFleet(), throttled: sets.New[string]()}
}

// SetNodes replaces the known nodes.
func (b *builder) SetNodes(nodes []*corev1.Node) {
	before := b.nodes
	b.nodes = make(map[string]*corev1.Node, len(nodes))
	for _, n := range nodes {
		b.nodes[n.Name] = n
		if before[n.Name] != n {
			b.fleet.Node(n)
		}
	}
	for name := range before {
		if b.nodes[name] == nil {
			b.fleet.NodeGone(name)
		}
	}
}

// Pods are the pods of a tree.
type Pods struct {
	Items []*corev1.Pod
	// ReasonOf returns why a gated pod is held.
	ReasonOf func(*corev1.Pod) string
}

// Workload returns the branches for the pods of one revision. toCome is how many pods are still to be created. Nodes without a
// pod are included if they have the image, or may have to pull it.
func (b *builder) Workload(template *corev1.PodSpec, pods Pods, toCome int) view.Branches {
	places := b.fleet.Places(template)
	warm := warmNodes(places, pods.Items)
	byNode, pending := b.sort(pods, func(*corev1.Pod) sets.Set[string] { return warm })
	for _, place := range places {
		if _, hasPods := byNode[place.Node]; !hasPods && (place.Has || len(pending)+toCome > 0) {
			byNode[place.Node] = nil
		}
	}
	return b.branches(byNode, pending, func(name string) view.TreeState {
		if warm.Has(name) {
			return view.TreeHasImage
		}
		return view.TreeNext
	})
}

// Pool returns the branches for all known nodes, which are those of one pool. pods are from [builder.PoolPods].
func (b *builder) Pool(pods Pods) view.Branches {
	siblings := map[types.UID][]*corev1.Pod{}
	for _, pod := range pods.Items {
		siblings[templateOf(pod)] = append(siblings[templateOf(pod)], pod)
	}
	warm := map[types.UID]sets.Set[string]{}
	byNode, pending := b.sort(pods, func(pod *corev1.Pod) sets.Set[string] {
		id := templateOf(pod)
		if warm[id] == nil {
			warm[id] = warmNodes(b.fleet.Places(imagesOf(pod)), siblings[id])
		}
		return warm[id]
	})
	for name := range b.nodes {
		if _, hasPods := byNode[name]; !hasPods {
			byNode[name] = nil
		}
	}
	return b.branches(byNode, pending, func(name string) view.TreeState {
		if len(byNode[name]) == 0 && len(pending) > 0 {
			return view.TreeNext
		}
		return view.TreeReady
	})
}

// PoolPods returns the pods that are on the known nodes, or that have no node and may use one of them or the pool's next node.
func (b *builder) PoolPods(next inspect.NodeTemplate, all []*corev1.Pod) []*corev1.Pod {
	toCome := corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "next", Labels: next.Labels}, Spec: corev1.NodeSpec{Taints: next.Taints}}
	future := estimate.FleetOf([]corev1.Node{toCome}, nil)
	fits := map[types.UID]bool{}
	return lists.Filter(all, func(pod *corev1.Pod) bool {
		if !isActive(pod) {
			return false
		}
		if node := nodeOf(pod); node != "" {
			return b.nodes[node] != nil
		}
		id := templateOf(pod)
		if _, known := fits[id]; !known {
			fits[id] = len(future.Places(&pod.Spec)) > 0 || len(b.fleet.Places(&pod.Spec)) > 0
		}
		return fits[id]
	})
}

// imagesOf returns a spec with the images of a pod that fits every node.
func imagesOf(pod *corev1.Pod) *corev1.PodSpec {
	return &corev1.PodSpec{Containers: inspect.ImageUsers(&pod.Spec), Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}}}
}

// templateOf identifies the pods that were created alike.
func templateOf(pod *corev1.Pod) types.UID {
	if owner := metav1.GetControllerOfNoCopy(pod); owner != nil {
		return owner.UID + types.UID(pod.Labels[appsv1.ControllerRevisionHashLabelKey])
	}
	return pod.UID
}

func isActive(pod *corev1.Pod) bool { return pod.DeletionTimestamp == nil && !inspect.Finished(pod) }

// nodeOf returns the node that a pod is on, or the only one that it may use, as for the pod of a DaemonSet.
func nodeOf(pod *corev1.Pod) string {
	if pod.Spec.NodeName != "" {
		return pod.Spec.NodeName
	}
	return inspect.TargetOf(pod)
}

// warmNodes returns the nodes that list the images of pods, or that have started one of the pods. Nodes list an image only some
// seconds after its pull.
func warmNodes(places []estimate.Place, pods []*corev1.Pod) sets.Set[string] {
	warm := sets.New[string]()
	for _, place := range places {
		if place.Has {
			warm.Insert(place.Node)
		}
	}
	for _, pod := range pods {
		if cluster.Ready(pod) || inspect.Started(pod) {
			warm.Insert(pod.Spec.NodeName)
		}
	}
	return warm
}

// sort returns the pods of each node, and the pods without a node. warmFor returns the nodes that have the images of a pod.
func (b *builder) sort(pods Pods, warmFor func(*corev1.Pod) sets.Set[string]) (byNode map[string][]view.TreePod, pending []view.TreePod) {
	byNode = map[string][]view.TreePod{}
	active := lists.Filter(pods.Items, isActive)
	slices.SortFunc(active, func(a, b *corev1.Pod) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	for _, pod := range active {
		leaf := view.TreePod{Namespace: pod.Namespace, Name: pod.Name, Created: pod.CreationTimestamp.Time}
		leaf.State, leaf.Reason = stateOf(pod, pods.ReasonOf, warmFor)
		if node := nodeOf(pod); node != "" {
			byNode[node] = append(byNode[node], leaf)
		} else {
			pending = append(pending, leaf)
		}
	}
	return byNode, pending
}

func stateOf(pod *corev1.Pod, reasonOf func(*corev1.Pod) string, warmFor func(*corev1.Pod) sets.Set[string]) (state view.TreeState, reason string) {
	switch {
	case gate.Gated(pod):
		return view.TreeHeld, reasonOf(pod)
	case cluster.Ready(pod):
		return view.TreeReady, ""
	case pod.Spec.NodeName == "" && gate.ForeignGate(pod):
		return view.TreePending, corev1.PodReasonSchedulingGated
	case pod.Spec.NodeName == "" && inspect.Unschedulable(pod):
		return view.TreePending, corev1.PodReasonUnschedulable
	case pod.Spec.NodeName == "":
		return view.TreePending, ""
	}
	failing := inspect.Failing(pod)
	switch {
	case slices.ContainsFunc(failing, func(f inspect.PullFailure) bool { return f.Class == feedback.Throttled }):
		return view.TreeThrottled, failing[0].Reason
	case len(failing) > 0:
		return view.TreeFailing, string(failing[0].Class)
	case inspect.Started(pod) || warmFor(pod).Has(pod.Spec.NodeName):
		return view.TreeStarting, waitingReason(pod)
	}
	return view.TreePulling, ""
}

// waitingReason returns why a container does not run, such as CrashLoopBackOff.
func waitingReason(pod *corev1.Pod) string {
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if waiting := status.State.Waiting; waiting != nil {
			return waiting.Reason
		}
	}
	return ""
}

// branches returns the nodes by name. idle gives the state of a node that takes pods and pulls nothing.
func (b *builder) branches(byNode map[string][]view.TreePod, pending []view.TreePod, idle func(name string) view.TreeState) view.Branches {
	out := view.Branches{Nodes: []view.TreeNode{}, Pending: append([]view.TreePod{}, pending...)}
	for _, name := range slices.Sorted(maps.Keys(byNode)) {
		node := view.TreeNode{Name: name, Pods: append([]view.TreePod{}, byNode[name]...)}
		node.State, node.Reason = b.stateOfNode(name, node.Pods)
		node.State = cmp.Or(node.State, idle(name))
		if node.State == view.TreeThrottled {
			b.throttled.Insert(name)
		}
		node.WasThrottled = b.throttled.Has(name)
		out.Nodes = append(out.Nodes, node)
	}
	return out
}

// stateOfNode returns no state for a node that takes pods and pulls nothing.
func (b *builder) stateOfNode(name string, pods []view.TreePod) (state view.TreeState, reason string) {
	for _, state := range []view.TreeState{view.TreeThrottled, view.TreeFailing, view.TreePulling} {
		if slices.ContainsFunc(pods, func(p view.TreePod) bool { return p.State == state }) {
			return state, ""
		}
	}
	node := b.nodes[name]
	if node == nil {
		return "", ""
	}
	if hold, held := cluster.HeldNode(node); held {
		return view.TreeHeld, hold.Reason
	}
	if !inspect.TakesPods(node) {
		return view.TreeNotReady, ""
	}
	return "", ""
}
