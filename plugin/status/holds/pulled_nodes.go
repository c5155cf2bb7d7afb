package holds

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// ReadPulledNodes returns the rollouts of a namespace, or of all if it is empty, whose nodes have pulled ahead or are doing so. No label
// finds the marks, so it reads only the namespaces that have a pre-pull pod.
func ReadPulledNodes(ctx context.Context, c client.Reader, namespace string) (all []view.PulledNodes, err error) {
	pullers, err := cluster.FirstPullers(ctx, c, namespace)
	if err != nil {
		return nil, err
	}
	for _, namespace := range sets.List(sets.New(lists.Map(pullers, func(p corev1.Pod) string { return p.Namespace })...)) {
		pods, err := cluster.List(ctx, c, "pods", &corev1.PodList{}, func(*corev1.Pod) bool { return true }, client.InNamespace(namespace))
		if err != nil {
			return nil, err
		}
		all = append(all, pulledNodesIn(pods)...)
	}
	return all, nil
}

// PulledNodesOf is [ReadPulledNodes] for one workload, given some pods of its namespace. It is zero if no node has pulled ahead.
func PulledNodesOf(target cluster.Target, pods []corev1.Pod) view.PulledNodes {
	for _, n := range pulledNodesIn(pods) {
		if n.Workload == target.String() {
			return n
		}
	}
	return view.PulledNodes{}
}

// pulledNodesIn sums up the pods of one namespace by workload.
func pulledNodesIn(pods []corev1.Pod) (all []view.PulledNodes) {
	pullsAhead := sets.New[types.UID]()
	byWorkload := map[string][]*corev1.Pod{}
	for i := range pods {
		switch p := &pods[i]; {
		case inspect.PullsAhead(p):
			pullsAhead.Insert(metav1.GetControllerOf(p).UID)
		case p.DeletionTimestamp == nil && p.Spec.NodeName != "" && !inspect.Finished(p):
			byWorkload[cluster.OwnerOf(p)] = append(byWorkload[cluster.OwnerOf(p)], p)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byWorkload)) {
		pulled, oldRevisions := sets.New[string](), sets.New[string]()
		for _, p := range byWorkload[name] {
			if hasPulled(p) {
				pulled.Insert(p.Spec.NodeName)
			}
			if hasPulled(p) || pullsAhead.Has(p.UID) {
				oldRevisions.Insert(workload.RevisionOf(p))
			}
		}
		nodes := sets.New[string]()
		for _, p := range byWorkload[name] {
			if oldRevisions.Has(workload.RevisionOf(p)) {
				nodes.Insert(p.Spec.NodeName)
			}
		}
		if len(nodes) > 0 {
			all = append(all, view.PulledNodes{Namespace: pods[0].Namespace, Workload: name, Nodes: len(nodes), Pulled: len(pulled)})
		}
	}
	return all
}

// hasPulled reports whether the node of an old pod has the images of its replacement.
func hasPulled(p *corev1.Pod) bool {
	mark, _ := gate.DeletionOf(p)
	wasHeld := mark.State == v1alpha1.DeletionReleased && mark.Reason == string(core.Warm) && mark.Node == p.Spec.NodeName
	return mark.State == v1alpha1.DeletionPulled || wasHeld
}
