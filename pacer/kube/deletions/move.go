package deletions

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	resourcehelper "k8s.io/component-helpers/resource"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// move is the replacement of a pod, with what it needs of a node.
type move struct {
	kept     Pod
	from     Node
	next     *corev1.Pod
	pulls    []inspect.Pull
	requests engine.Spare
	// rollsOut says that the rollout of rollingOut replaces the pod. Otherwise the pod is evicted.
	rollsOut   bool
	rollingOut Workload
	// failedOn has the nodes that could not pull for it. needsWarm says that no node could, so it must go where its images are.
	failedOn  []core.NodeID
	needsWarm bool

	accessTo func(*corev1.Node) engine.NodeAccess
	// fits applies the scheduler's rules that do not depend on other pods.
	fits func(Node) bool
}

func newMove(kept Pod, from Node, next *corev1.Pod) move {
	c, only := inspect.ConstraintsOf(&next.Spec)
	only = cmp.Or(core.NodeID(next.Spec.NodeName), only)
	accessTo := c.Access()
	zoned := inspect.IsTiedToZone(kept.Object())
	resources := resourcehelper.PodRequests(next, resourcehelper.PodResourcesOptions{})
	fits := func(n Node) bool {
		if only != "" && string(only) != n.Object().Name || zoned && n.Announced().Zone != from.Announced().Zone {
			return false
		}
		return accessTo(n.Object()) == engine.NodeOpen && hasDevices(n.Object(), resources)
	}
	images := slices.Concat(inspect.Pulls(&next.Spec), inspect.Preloaded(&next.Spec))
	return move{kept: kept, from: from, next: next, pulls: images, requests: inspect.PodTakes(next), accessTo: accessTo, fits: fits}
}

// asCreated returns the replacement with the labels by which the scheduler will relate it to other pods.
func (m move) asCreated() *corev1.Pod {
	if !m.rollsOut {
		return m.next
	}
	return inspect.WithRevision(m.next, workload.NextRevision(m.rollingOut.Object, m.rollingOut.ReplicaSets))
}

// countsOn reports whether a rule of the replacement counts a node and its pods.
func (m move) countsOn(rule inspect.PodRule, n *corev1.Node) bool {
	if rule.IgnoresSelectors {
		return rule.Separation.CountsOn(inspect.Constraints{Tolerations: m.next.Spec.Tolerations}.Access()(n))
	}
	return rule.Separation.CountsOn(m.accessTo(n))
}

// overlaps reports whether a rollout creates the replacement while the old pod still exits.
func (m move) overlaps() bool { return workload.OverlapsPods(m.rollingOut.Object) }

// mayNeedOwnNode reports whether Pace cannot tell if any other node takes the replacement.
func (m move) mayNeedOwnNode() bool {
	for name := range resourcehelper.PodRequests(m.next, resourcehelper.PodResourcesOptions{}) {
		if inspect.IsDevice(name) {
			return true
		}
	}
	return inspect.IsTiedToZone(m.next) || len(m.next.Spec.ResourceClaims) > 0
}

// hasDevices reports whether a node has the extended resources among some requests. Pace does not count how many are in use.
func hasDevices(n *corev1.Node, requests corev1.ResourceList) bool {
	for name, amount := range requests {
		if strings.Contains(string(name), "/") && amount.Cmp(n.Status.Allocatable[name]) > 0 {
			return false
		}
	}
	return true
}

// requestsOn returns how much more of a node is taken after the move.
func (m move) requestsOn(node core.NodeID) engine.Spare {
	if node == m.kept.Announced().Node {
		return m.requests.Plus(m.kept.Requests(), -1)
	}
	return m.requests
}

// relocates reports whether the replacement has other wishes for its place. A pod with a volume claim may be tied to its node.
func (m move) relocates() bool {
	kept := m.kept.Object()
	same := equality.Semantic.DeepEqual(withNodeAffinity(gate.Affinity(kept)), withNodeAffinity(m.next.Spec.Affinity)) &&
		equality.Semantic.DeepEqual(kept.Spec.TopologySpreadConstraints, m.next.Spec.TopologySpreadConstraints)
	return !same && !slices.ContainsFunc(kept.Spec.Volumes, inspect.LimitsNodes)
}

// withNodeAffinity makes an absent affinity equal to an empty one. After Pace has placed a pod, it cannot tell which that had.
func withNodeAffinity(written *corev1.Affinity) corev1.Affinity {
	affinity := ptr.Deref(written, corev1.Affinity{})
	affinity.NodeAffinity = cmp.Or(affinity.NodeAffinity, &corev1.NodeAffinity{})
	return affinity
}

// preferenceFor returns the weight of the replacement's preferred node affinity for a node.
func (m move) preferenceFor(n *corev1.Node) int {
	affinity := m.next.Spec.Affinity
	if affinity == nil || affinity.NodeAffinity == nil {
		return 0
	}
	terms, err := nodeaffinity.NewPreferredSchedulingTerms(affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution)
	if err != nil {
		return 0
	}
	return int(terms.Score(n))
}
