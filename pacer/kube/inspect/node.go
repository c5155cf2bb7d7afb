package inspect

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/imagelist"
)

// NodePodID returns the ID of the pod that stands for a new node in the engine.
func NodePodID(n *corev1.Node) core.PodID { return core.PodID("/" + n.Name + "/" + string(n.UID)) }

// Karpenter's labels and taints. We read its objects without its Go module.
const (
	// LabelNodePool is on every node that Karpenter made.
	LabelNodePool = "karpenter.sh/nodepool"
	// taintUnregistered is on a node until Karpenter has registered it.
	taintUnregistered = "karpenter.sh/unregistered"
)

// taintUninitialized is on a node until the cloud controller has labelled it with its zone and instance type.
const taintUninitialized = "node.cloudprovider.kubernetes.io/uninitialized"

// ListedImages is how many images a kubelet lists by default (nodeStatusMaxImages). A list of that
// length may be incomplete: it has the largest images.
const ListedImages = imagelist.DefaultCap

// MayHaveMoreImages reports whether a node may have images that it does not list.
func MayHaveMoreImages(n *corev1.Node, caps *imagelist.Caps) bool {
	return len(n.Status.Images) > ListedImages || caps.AtCap(n)
}

// ChecksSecrets matches kubelets that check pull secrets even for images that the node has. That is
// the default since 1.35 (KubeletEnsureSecretPulledImages in pkg/features/kube_features.go).
var ChecksSecrets = regexp.MustCompile(`^v1\.(?:3[5-9]|[4-9]\d|\d{3})\.`)

// runtimeAttempts has how many requests a runtime sends for one pull if each is answered with 429.
// Sources: core/remotes/docker/resolver.go of containerd; CRI-O and containers/image, where CRI-O
// also asks for an artifact after each image that it does not get.
var runtimeAttempts = []struct {
	runtime *regexp.Regexp
	sends   int
}{
	{regexp.MustCompile(`^containerd://v?(?:1\.|2\.[0-2]\.|2\.3\.[01]\b)`), 6},
	{regexp.MustCompile(`^cri-o://v?1\.(?:33\.(?:[4-9]|\d\d)|3[4-9]|[4-9]\d)`), 10},
	{regexp.MustCompile(`^(?:containerd|cri-o)://v?\d`), 5},
}

// AttemptsOn429 returns how many requests a runtime sends for one pull if each is answered with
// 429. The runtime is written as in the status of a node. Zero: not known.
func AttemptsOn429(runtime string) int {
	for _, a := range runtimeAttempts {
		if a.runtime.MatchString(runtime) {
			return a.sends
		}
	}
	return 0
}

// RunsCRIO reports whether the runtime of a node is CRI-O, which sends a GET even for images that it has.
func RunsCRIO(n *corev1.Node) bool {
	return strings.HasPrefix(n.Status.NodeInfo.ContainerRuntimeVersion, "cri-o://")
}

func HasCondition(n *corev1.Node, t corev1.NodeConditionType) bool {
	return slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == t && c.Status == corev1.ConditionTrue
	})
}

// IsNotReady reports whether a node says that it is not ready. One that says nothing counts as ready.
func IsNotReady(n *corev1.Node) bool {
	return slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
	})
}

// TakesPods reports whether the scheduler puts pods on a node, apart from our own hold: the node is
// ready and has no taint of a node that starts.
func TakesPods(n *corev1.Node) bool {
	return HasCondition(n, corev1.NodeReady) && !slices.ContainsFunc(n.Spec.Taints, func(taint corev1.Taint) bool {
		return isStartupTaint(taint.Key) && taint.Key != v1alpha1.Taint && taint.Effect != corev1.TaintEffectPreferNoSchedule
	})
}

// isStartupTaint reports whether a node has such a taint only while it starts, is held or cannot be
// reached for a moment. Pods wait for such a node.
func isStartupTaint(key string) bool {
	switch key {
	case corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable, corev1.TaintNodeNetworkUnavailable,
		taintUninitialized, taintUnregistered, v1alpha1.Taint:
		return true
	}
	// The first is of node-readiness-controller. The second tells cluster-autoscaler that a node
	// starts.
	return strings.HasPrefix(key, "readiness.k8s.io/") || strings.HasPrefix(key, "startup-taint.cluster-autoscaler.kubernetes.io/")
}

// AwaitsCloudLabels reports whether a node may still get labels from the cloud controller.
func AwaitsCloudLabels(n *corev1.Node) bool {
	return slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == taintUninitialized })
}

// isPassingTaint reports whether a taint says that one node is drained or in trouble. The next node of its group will not have it.
func isPassingTaint(t corev1.Taint) bool {
	return strings.HasPrefix(t.Key, "node.kubernetes.io/") || t.Key == "ToBeDeletedByClusterAutoscaler"
}

func HasPassingTaint(n *corev1.Node) bool {
	return n.Spec.Unschedulable || slices.ContainsFunc(n.Spec.Taints, isPassingTaint)
}

func WithoutPassingTaints(n *corev1.Node) *corev1.Node {
	healthy := *n
	healthy.Spec.Unschedulable = false
	healthy.Spec.Taints = slices.DeleteFunc(slices.Clone(n.Spec.Taints), isPassingTaint)
	return &healthy
}

// ReadsSchema1 reports whether a node can pull images of Docker's schema 1, and whether its next
// version can. containerd dropped them in version 2 (client/pull.go), CRI-O reads them
// (storage/storage_dest.go of go.podman.io/image).
func ReadsSchema1(n *corev1.Node) (now, next bool) {
	return RunsCRIO(n) || strings.HasPrefix(n.Status.NodeInfo.ContainerRuntimeVersion, "containerd://1."), RunsCRIO(n)
}

// PoolLabels returns the labels that name the pool of a node, one for each provider. The first one
// on a node counts. Cluster API copies a Machine's label to its node only from the domain
// node.cluster.x-k8s.io, or if it is told to (its util/labels/helpers.go and the flag
// --additional-sync-machine-labels).
func PoolLabels() []string {
	return []string{
		LabelNodePool, "eks.amazonaws.com/nodegroup", "alpha.eksctl.io/nodegroup-name", "cloud.google.com/gke-nodepool",
		"kubernetes.azure.com/agentpool", "agentpool", "doks.digitalocean.com/node-pool", "node.kubernetes.io/instance-group",
		"kops.k8s.io/instancegroup", "cluster.x-k8s.io/deployment-name", "node.cluster.x-k8s.io/nodepool",
	}
}

// PoolName returns the name that people use for the pool of a node.
func PoolName(labels map[string]string) string { return cmp.Or(PoolLabel(labels), UnnamedPool) }

// UnnamedPool is the name for nodes without any of [PoolLabels].
const UnnamedPool = "nodes"

// PoolLabel returns the value of the label that names the pool of a node, or nothing.
func PoolLabel(labels map[string]string) string {
	for _, key := range PoolLabels() {
		if name := labels[key]; name != "" {
			return name
		}
	}
	return ""
}

// IsOpen reports whether a new pod may go to a node now: we do not hold it, and nobody drains it.
func IsOpen(n *corev1.Node) bool {
	leaving := n.Spec.Unschedulable || n.DeletionTimestamp != nil
	return TakesPods(n) && !gate.NodeHeld(n) && !leaving
}

// IsUnregistered reports whether Karpenter has yet to register a node, and to put the taints of its
// NodePool there.
func IsUnregistered(n *corev1.Node) bool {
	return slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == taintUnregistered })
}

// HasHoldMarks reports whether a node has all that we write to hold it: label, taint and end.
func HasHoldMarks(n *corev1.Node) bool {
	_, labelled := n.Labels[v1alpha1.LabelHeld]
	return labelled && gate.NodeHeld(n) && !gate.HoldUntil(n).IsZero()
}
