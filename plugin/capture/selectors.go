package capture

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
)

// nodeFacts is what is assumed of the nodes that run some manifests. Any other label may have any value there.
type nodeFacts struct {
	systems []string // values of kubernetes.io/os
}

// rulesOut reports whether none of the nodes meets a requirement.
func (f nodeFacts) rulesOut(r corev1.NodeSelectorRequirement) bool {
	listed := func(system string) bool { return slices.Contains(r.Values, system) }
	switch r.Key {
	case corev1.LabelOSStable, "beta.kubernetes.io/os":
		return r.Operator == corev1.NodeSelectorOpIn && !slices.ContainsFunc(f.systems, listed) ||
			r.Operator == corev1.NodeSelectorOpNotIn && len(view.Where(f.systems, listed)) == len(f.systems)
	case "node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master", "node-role.kubernetes.io/controlplane", "node-role.kubernetes.io/etcd":
		return r.Operator == corev1.NodeSelectorOpIn || r.Operator == corev1.NodeSelectorOpExists
	}
	return false
}

// exclude reports whether a pod can run on none of the nodes.
func (f nodeFacts) exclude(spec *corev1.PodSpec) bool {
	for key, value := range spec.NodeSelector {
		if f.rulesOut(corev1.NodeSelectorRequirement{Key: key, Operator: corev1.NodeSelectorOpIn, Values: []string{value}}) {
			return true
		}
	}
	if spec.OS != nil && !slices.Contains(f.systems, string(spec.OS.Name)) {
		return true
	}
	terms := requiredTerms(spec)
	return len(terms) > 0 && !slices.ContainsFunc(terms, func(t corev1.NodeSelectorTerm) bool { return !slices.ContainsFunc(t.MatchExpressions, f.rulesOut) })
}

// requiredTerms returns the alternatives of a pod's required node affinity.
func requiredTerms(spec *corev1.PodSpec) []corev1.NodeSelectorTerm {
	affinity := ptr.Deref(ptr.Deref(spec.Affinity, corev1.Affinity{}).NodeAffinity, corev1.NodeAffinity{})
	return ptr.Deref(affinity.RequiredDuringSchedulingIgnoredDuringExecution, corev1.NodeSelector{}).NodeSelectorTerms
}

// choosesNodes reports whether a pod may only run on some nodes.
func choosesNodes(spec *corev1.PodSpec) bool {
	return len(spec.NodeSelector) > 0 || len(requiredTerms(spec)) > 0
}

// dropDaemonSetsOfOtherNodes takes the nodes for workers that run Linux, and Windows too if another workload needs that. Many
// charts come with a DaemonSet for Windows or for the control plane, which starts no pod on such a node.
func (s *capture) dropDaemonSetsOfOtherNodes() {
	all := s.sortedWorkloads()
	nodes, windows := nodeFacts{systems: []string{"linux"}}, nodeFacts{systems: []string{"windows"}}
	if slices.ContainsFunc(all, func(w *workload) bool {
		return w.owner.Kind != daemonSetKind && nodes.exclude(&w.sample.Spec) && !windows.exclude(&w.sample.Spec)
	}) {
		nodes.systems = append(nodes.systems, "windows")
	}
	dropped := view.Where(all, func(w *workload) bool { return w.owner.Kind == daemonSetKind && nodes.exclude(&w.sample.Spec) })
	if len(dropped) == len(all) { // then the question is about their nodes
		return
	}
	weight := scenario.LeftOut
	if s.plan.RollOut { // they would pull on their own nodes
		weight = scenario.NotCounted
	}
	s.assumeOf("DaemonSet", scenario.Assumption{
		Code: "DaemonSetsOfOtherNodes", Weight: weight, Objects: view.Each(dropped, func(w *workload) string { return w.name }),
		Message: "The nodes are assumed to be Linux workers, so the scenario leaves out %s whose node selector or affinity asks for Windows or the control plane.",
		Action:  "To use the real nodes, " + readTheCluster,
	})
	for _, w := range dropped {
		delete(s.workloads, w.owner)
	}
	used := map[string]bool{}
	for _, w := range s.workloads {
		for _, pull := range w.pulls {
			used[s.images[pull.Image].name] = true
		}
	}
	maps.DeleteFunc(s.images, func(_ core.Image, i *image) bool { return !used[i.name] })
}
