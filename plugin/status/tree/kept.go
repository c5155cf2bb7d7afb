package tree

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// addKept adds to the branches of a workload its old pods whose deletion is held, and shows which nodes pull for their replacements.
func addKept(b *view.Branches, pods []corev1.Pod) {
	index := map[string]int{}
	for i, n := range b.Nodes {
		index[n.Name] = i
	}
	node := func(name string) *view.TreeNode {
		if _, known := index[name]; !known {
			index[name] = len(b.Nodes)
			b.Nodes = append(b.Nodes, view.TreeNode{Name: name, State: view.TreeNext, Pods: []view.TreePod{}})
		}
		return &b.Nodes[index[name]]
	}
	kept := lists.Filter(pods, func(p corev1.Pod) bool { return gate.Kept(&p) })
	slices.SortFunc(kept, func(a, b corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	for i := range kept {
		pod := &kept[i]
		mark, _ := gate.DeletionOf(pod)
		reason := "pre-pull queued"
		switch puller := cmp.Or(mark.Node, pod.Spec.NodeName); {
		case mark.Reason == v1alpha1.ReplacementRejected:
			reason = "replacement rejected"
		case mark.State == v1alpha1.DeletionFailing:
			reason = "pre-pull failing"
			node(puller).State = view.TreeFailing
		case mark.State == v1alpha1.DeletionPulling:
			reason = "pre-pull in progress"
			if n := node(puller); n.State == view.TreeNext {
				n.State = view.TreePulling
			}
		}
		own := node(pod.Spec.NodeName)
		own.Kept = append(own.Kept, view.TreePod{Namespace: pod.Namespace, Name: pod.Name, State: view.TreeKept, Reason: reason, Created: pod.CreationTimestamp.Time})
	}
	slices.SortFunc(b.Nodes, func(a, b view.TreeNode) int { return cmp.Compare(a.Name, b.Name) })
}
