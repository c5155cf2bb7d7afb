package copies

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Preloaded returns the images that the pods in a scope need and never pull. They keep the name that the pods use, because they
// may be in no registry.
func Preloaded(pods []corev1.Pod, inScope func(*corev1.Pod) bool) (images []view.NodeOnlyImage) {
	workloads := map[string][]string{}
	nodes := map[string][]string{}
	for pod := range podsIn(pods, inScope) {
		if inspect.Finished(pod) || inspect.OnlyPulls(pod) {
			continue
		}
		for _, name := range neverPulled(&pod.Spec) {
			workloads[name] = append(workloads[name], pod.Namespace+"/"+cluster.OwnerOf(pod))
			if pod.Status.Phase == corev1.PodRunning {
				nodes[name] = append(nodes[name], pod.Spec.NodeName)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(workloads)) {
		image := view.NodeOnlyImage{
			Image: name, Why: string(corev1.PullNever), Workloads: sets.List(sets.New(workloads[name]...)), Nodes: sets.List(sets.New(nodes[name]...)),
		}
		image.Summary = view.PreloadedSentence(image)
		images = append(images, image)
	}
	return images
}

func neverPulled(spec *corev1.PodSpec) (names []string) {
	for _, c := range inspect.ImageUsers(spec) {
		if c.ImagePullPolicy != corev1.PullNever {
			continue
		}
		image, _, _ := inspect.NormalImage(c.Image)
		// Another container of the pod may pull the same image.
		if slices.ContainsFunc(inspect.Preloaded(spec), func(p inspect.Pull) bool { return p.Image == image }) {
			names = append(names, c.Image)
		}
	}
	return names
}

// PodOf returns a pod without a node, which stands for those that a workload will create.
func PodOf(kind, namespace, name string, spec corev1.PodSpec) corev1.Pod {
	owner := metav1.OwnerReference{Kind: kind, Name: name, Controller: new(true)}
	return corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, OwnerReferences: []metav1.OwnerReference{owner}}, Spec: spec}
}
