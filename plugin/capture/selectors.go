package capture

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/lists"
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
			r.Operator == corev1.NodeSelectorOpNotIn && len(lists.Filter(f.systems, listed)) == len(f.systems)
	case "node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master", "node-role.kubernetes.io/controlplane", "node-role.kubernetes.io/etcd":
		return r.Operator == corev1.NodeSelectorOpIn || r.Operator == corev1.NodeSelectorOpExists
	}
	return false
}

// isCertain reports whether every Linux worker meets a requirement, unless somebody has labeled it to keep such pods away.
func isCertain(r corev1.NodeSelectorRequirement) bool {
	has := func(value string) bool { return slices.Contains(r.Values, value) }
	switch strings.TrimPrefix(r.Key, "beta.") {
	case corev1.LabelOSStable:
		return r.Operator == corev1.NodeSelectorOpExists || r.Operator == corev1.NodeSelectorOpIn && has("linux") || r.Operator == corev1.NodeSelectorOpNotIn && !has("linux")
	case corev1.LabelArchStable:
		return r.Operator == corev1.NodeSelectorOpExists || r.Operator == corev1.NodeSelectorOpIn && has("amd64") && has("arm64")
	}
	return r.Operator == corev1.NodeSelectorOpNotIn || r.Operator == corev1.NodeSelectorOpDoesNotExist
}

// namesNodes reports whether a requirement lists nodes by name. No new node meets it.
func namesNodes(r corev1.NodeSelectorRequirement) bool {
	return r.Operator == corev1.NodeSelectorOpIn && (r.Key == corev1.LabelHostname || r.Key == metav1.ObjectNameField)
}

// requirementsOf returns all that a pod asks of its node, as alternatives. A node must meet each requirement of one.
func requirementsOf(spec *corev1.PodSpec) (alternatives [][]corev1.NodeSelectorRequirement) {
	var common []corev1.NodeSelectorRequirement
	require := func(key, value string) {
		common = append(common, corev1.NodeSelectorRequirement{Key: key, Operator: corev1.NodeSelectorOpIn, Values: []string{value}})
	}
	for key, value := range spec.NodeSelector {
		require(key, value)
	}
	if spec.OS != nil {
		require(corev1.LabelOSStable, string(spec.OS.Name))
	}
	if spec.NodeName != "" {
		require(metav1.ObjectNameField, spec.NodeName)
	}
	for _, term := range requiredTerms(spec) {
		alternatives = append(alternatives, slices.Concat(common, term.MatchExpressions, term.MatchFields))
	}
	if len(alternatives) == 0 {
		return append(alternatives, common)
	}
	return alternatives
}

// alwaysRequires reports whether each alternative of a pod has a requirement that matches.
func alwaysRequires(spec *corev1.PodSpec, matches func(corev1.NodeSelectorRequirement) bool) bool {
	return !slices.ContainsFunc(requirementsOf(spec), func(all []corev1.NodeSelectorRequirement) bool { return !slices.ContainsFunc(all, matches) })
}

// exclude reports whether a pod can run on none of the nodes.
func (f nodeFacts) exclude(spec *corev1.PodSpec) bool { return alwaysRequires(spec, f.rulesOut) }

// isPinned reports whether a pod can run only on nodes that it names.
func isPinned(spec *corev1.PodSpec) bool { return alwaysRequires(spec, namesNodes) }

// needsLabels reports whether it depends on the labels of a Linux worker that a pod runs there.
func needsLabels(spec *corev1.PodSpec) bool {
	return alwaysRequires(spec, func(r corev1.NodeSelectorRequirement) bool { return !isCertain(r) })
}

// mayBeTiedToANode reports whether a workload of manifests is a single pod with a selector, as for a node with a local disk. A workload
// with more pods or with an autoscaler is meant to grow, wherever it runs.
func mayBeTiedToANode(w *workload) bool {
	return !w.observed && !w.batch && w.scaled == nil && w.replicas == 1 && w.owner.Kind != daemonSetKind && needsLabels(&w.sample.Spec)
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

// dropDaemonSetsOfOtherNodes takes the nodes for workers that run Linux, and perhaps Windows if another workload needs that. Many
// charts come with a DaemonSet for Windows or for the control plane, which starts no pod on a new worker. Whether the nodes match
// any other selector is a guess.
func (s *capture) dropDaemonSetsOfOtherNodes() {
	all := s.sortedWorkloads()
	nodes := nodeFacts{systems: []string{"linux"}}
	windows := nodeFacts{systems: []string{"windows"}}
	if slices.ContainsFunc(all, func(w *workload) bool {
		return w.owner.Kind != daemonSetKind && nodes.exclude(&w.sample.Spec) && !windows.exclude(&w.sample.Spec)
	}) {
		nodes.systems = append(nodes.systems, "windows")
	}
	isElsewhere := func(w *workload) bool {
		return w.owner.Kind == daemonSetKind && (nodes.exclude(&w.sample.Spec) || isPinned(&w.sample.Spec))
	}
	// If nothing else runs, the question is about the nodes of these DaemonSets.
	hasOthers := len(lists.Filter(all, isElsewhere)) < len(all)
	var elsewhere []string
	for _, w := range all {
		usual := guess.High
		if hasOthers && isElsewhere(w) {
			usual = guess.Low
		}
		switch {
		case w.owner.Kind != daemonSetKind || !needsLabels(&w.sample.Spec):
		case usual == guess.Low && !s.plan.RollOut: // in a rollout, it pulls on its own nodes
			elsewhere = append(elsewhere, w.name)
			delete(s.workloads, w.owner)
		case s.decideFor(w, guess.NodeSelectors, usual).Side == guess.Low:
			delete(s.workloads, w.owner)
		}
	}
	s.assumeOf("DaemonSet", scenario.Assumption{
		Code: OtherNodesCode, Weight: scenario.LeftOut, Objects: elsewhere,
		Message: "New nodes are assumed to be Linux workers, so the scenario leaves out %s for Windows, the control plane or named nodes.",
		Action:  "To use the real nodes, " + readTheCluster,
	})
}

// OtherNodesCode is the code of the assumption that names the DaemonSets which start no pod on a new worker.
const OtherNodesCode = "DaemonSetsOfOtherNodes"
