package capture

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// assumeUnread names the parts of a live cluster that its scenario lacks.
func (s *capture) assumeUnread() {
	for _, what := range s.UnreadWorkloads {
		s.assume(scenario.Assumption{Code: "UnreadWorkloads", Weight: scenario.NotCounted, Message: "Not read: " + what})
	}
	for _, what := range s.Unread {
		s.assume(scenario.Assumption{Code: "Unread", Weight: scenario.LeftOut, Message: "Not read: " + what})
	}
	s.assumePendingPods()
	s.assumeUnusableNodes()
	s.assumeTaintedPools()
	partial := sets.New[string]()
	for _, p := range s.pools {
		for owner, pods := range p.daemons {
			if !p.covers(pods) {
				partial.Insert(s.names.called("workload", fullName(owner)))
			}
		}
	}
	s.assumeOf("DaemonSet", scenario.Assumption{
		Code: "PartialDaemonSets", Weight: scenario.NotCounted, Objects: sets.List(partial),
		Message: "The pulls of %s are not counted in a pool where at most half of the nodes run one.",
		Action:  "Give those nodes a pool of their own in the scenario, with the images in `daemonSets`.",
	})
}

func (s *capture) assumePendingPods() {
	var missing, smaller []string
	for owner := range s.pending {
		if w := s.workloads[owner]; w != nil {
			smaller = append(smaller, w.name)
		} else {
			missing = append(missing, s.names.called("workload", fullName(owner)))
		}
	}
	slices.Sort(missing)
	slices.Sort(smaller)
	s.assumeOf("workload", scenario.Assumption{
		Code: "UnscheduledWorkloads", Weight: scenario.NotCounted, Objects: missing,
		Message: "The pulls of %s are not counted, because no pod of such a workload has a node yet.",
		Action:  "Read the cluster again when these pods run, or add them to the scenario with `cold: true`.",
	})
	s.assumeOf("workload", scenario.Assumption{
		Code: "UnscheduledPods", Weight: scenario.LeftOut, Objects: smaller,
		Message: "The scenario leaves out the unscheduled pods of %s.",
	})
}

// assumeUnusableNodes names the nodes that are in no pool. They pull nothing if other nodes join, but they do in a rollout or
// a replacement. The control plane is left to its own upgrade.
func (s *capture) assumeUnusableNodes() {
	isWorker := func(n *corev1.Node) bool { return !inspect.InControlPlane(n) }
	weight := scenario.LeftOut
	if (s.plan.RollOut || s.plan.ReplaceNodes) && slices.ContainsFunc(s.unusableNodes, isWorker) {
		weight = scenario.NotCounted
	}
	s.assumeOfPrivate("tainted or cordoned node", scenario.Assumption{
		Code: "TaintedNodes", Weight: weight, Objects: lists.Map(s.unusableNodes, func(n *corev1.Node) string { return n.Name }),
		Message: "The scenario leaves out %s, and the pods there.",
		Action:  "Add such nodes to the scenario's `nodePools`, and their pods to `workloads`.",
	})
}

// assumeTaintedPools names the dedicated pools whose workloads would grow with the cluster. A scale-up may well be about those.
func (s *capture) assumeTaintedPools() {
	if !s.plan.grows() || s.plan.RollOut || s.plan.ReplaceNodes { // the nodes of those events are not counted anyway
		return
	}
	poolOf := map[string]string{}
	for _, n := range s.unusableNodes {
		if !n.Spec.Unschedulable && !inspect.InControlPlane(n) && slices.ContainsFunc(inspect.TemplateOfNode(n).Taints, dedicates) {
			_, name, _ := strings.Cut(cluster.PoolOfNode(n), "=")
			poolOf[n.Name] = cmp.Or(name, "nodes without a pool label")
		}
	}
	pools := sets.New[string]()
	for i := range s.Pods {
		p := &s.Pods[i]
		if poolOf[p.Spec.NodeName] == "" || inspect.Finished(p) {
			continue
		}
		// A pod there shows that the pool is in use, even if it is the only one of its workload.
		w := &workload{owner: kubeworkload.OwnerOf(p), sample: p}
		if w.owner.Kind != daemonSetKind && w.owner.Namespace != metav1.NamespaceSystem && s.whySingleton(w) == "" {
			pools.Insert(poolOf[p.Spec.NodeName])
		}
	}
	s.assumeOfPrivate("tainted node pool", scenario.Assumption{
		Code: "TaintedPools", Weight: scenario.NotCounted, Objects: sets.List(pools),
		Message: "The pulls of %s are not counted, because only nodes without taints grow here.",
		Action:  "To grow such a pool, run `plan nodepool/NAME --grow-to N`. If it keeps its size, add --accept TaintedPools.",
	})
}

// dedicates reports whether a taint reserves a node for some pods. Those of conditions and of autoscalers go again.
func dedicates(t corev1.Taint) bool {
	return repels(t) && !strings.HasPrefix(t.Key, "node.kubernetes.io/") && !strings.HasPrefix(t.Key, "karpenter.sh/") && t.Key != "ToBeDeletedByClusterAutoscaler"
}
