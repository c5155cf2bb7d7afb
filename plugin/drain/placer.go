package drain

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/plugin/lists"
)

// placer finds where pods of old nodes can go. Each pod that got a place takes room from the next ones.
type placer struct {
	fleet     *estimate.Fleet
	nodes     map[string]*corev1.Node // that are not old
	hostnames sets.Set[string]        // of those nodes
	zones     map[string]string       // of all nodes
	pool      func(*corev1.Node) bool
}

func newPlacer(c *Cluster) *placer {
	r := &placer{fleet: estimate.FleetOf(c.Nodes, c.Pods), nodes: map[string]*corev1.Node{}, hostnames: sets.New[string](), zones: map[string]string{}, pool: c.Pool}
	for i := range c.Nodes {
		n := &c.Nodes[i]
		r.zones[n.Name] = n.Labels[corev1.LabelTopologyZone]
		if !gate.IsOld(n) {
			r.nodes[n.Name] = n
			r.hostnames.Insert(n.Labels[corev1.LabelHostname])
		}
	}
	return r
}

// lack is a pod, and the hostname of the node where it will go. The node lacks images of the pod.
type lack struct {
	pod      *corev1.Pod
	hostname string
}

// placeAll finds places for all pods of a node, on the same new node if they fit there: so each new node pulls what one
// old node had, and services stand on as many nodes as before. It returns the images that are missing there, or the first
// pod without a place. Then it takes no room.
func (r *placer) placeAll(pods []*corev1.Pod, preferred []string) (missing []lack, homeless *corev1.Pod) {
	var placed []*corev1.Pod
	for _, pod := range pods {
		place, moved := r.place(pod, preferred)
		if place == nil {
			for _, p := range placed {
				r.fleet.PodGone(inspect.PodID(p))
			}
			return nil, pod
		}
		if !place.Has && inspect.Started(pod) { // an image that cannot be pulled here cannot be pulled there either
			missing = append(missing, lack{pod, place.Hostname})
		}
		placed, preferred = append(placed, moved), append(preferred, place.Hostname)
	}
	return missing, nil
}

// place finds a place for a pod, and takes its room there. It prefers the node that the controller chose, then some hostnames, then
// the zone of the pod's node, where its volumes are, then the pool, then the emptiest node. moved is the pod at its new place.
func (r *placer) place(pod *corev1.Pod, preferred []string) (best *estimate.Place, moved *corev1.Pod) {
	moved = pod.DeepCopy()
	moved.UID += "-moved"
	moved.Spec = *inspect.MovedSpec(moved)
	mark, marked := drainMark(pod)
	rank := func(p estimate.Place) int {
		points := 0
		if marked && p.Node == mark.Node {
			points += 8
		}
		if slices.Contains(preferred, p.Hostname) {
			points += 4
		}
		if r.zones[p.Node] == r.zones[pod.Spec.NodeName] {
			points += 2
		}
		if r.pool(r.nodes[p.Node]) {
			points++
		}
		return points
	}
	places := slices.DeleteFunc(r.fleet.Places(&moved.Spec), func(p estimate.Place) bool { return r.nodes[p.Node] == nil || p.Barred || p.Takes == 0 })
	if len(places) == 0 {
		return nil, nil
	}
	targets := lists.Map(places, func(p estimate.Place) pullfirst.Target {
		return pullfirst.Target{Preference: rank(p), Capacity: p.Takes}
	})
	first := places[pullfirst.Move{Risk: pullfirst.Requested}.Choose(targets)]
	moved.Spec.NodeName = first.Node
	r.fleet.Pod(moved)
	return &first, moved
}

// maxImages is how many images one PrePull may have.
const maxImages = 20

// prePullsOf returns what brings images to new nodes before an old one is drained. The old node owns the PrePulls: they
// tell the next run how far it is, and go with the node.
func prePullsOf(node *corev1.Node, missing []lack) (out []*v1alpha1.PrePull) {
	type target struct{ namespace, hostname string }
	images, secrets := map[target][]string{}, map[target][]corev1.LocalObjectReference{}
	var order []target
	for _, l := range missing {
		to := target{l.pod.Namespace, l.hostname}
		order = lists.AppendNew(order, to)
		secrets[to] = lists.AppendNew(secrets[to], l.pod.Spec.ImagePullSecrets...)
		for _, pull := range inspect.Pulls(&l.pod.Spec) {
			images[to] = lists.AppendNew(images[to], string(pull.Image))
		}
	}
	for _, to := range order {
		for some := range slices.Chunk(images[to], maxImages) {
			p := &v1alpha1.PrePull{}
			p.SetGroupVersionKind(v1alpha1.GroupVersion().WithKind(inspect.PrePullKind))
			p.Namespace, p.Name = to.namespace, "upgrade-"+inspect.Digest([]any{node.UID, to.hostname, some})
			p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: node.Name, UID: node.UID}}
			p.Spec.NodeSelector = map[string]string{corev1.LabelHostname: to.hostname}
			p.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
			p.Spec.ImagePullSecrets = secrets[to][:min(len(secrets[to]), maxImages)]
			p.Spec.Images = lists.Map(some, func(image string) v1alpha1.PrePullImage { return v1alpha1.PrePullImage{Image: image} })
			out = append(out, p)
		}
	}
	return out
}

// PrePullsFor returns the PrePulls that an old node owns.
func PrePullsFor(node *corev1.Node, all []v1alpha1.PrePull) (out []*v1alpha1.PrePull) {
	for i := range all {
		if slices.ContainsFunc(all[i].OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == node.UID }) {
			out = append(out, &all[i])
		}
	}
	return out
}

// isStranded reports whether the node that is to get the images takes none.
func isStranded(p *v1alpha1.PrePull) bool {
	return p.Status.ObservedGeneration > 0 && p.Status.Nodes == 0 && p.Status.FinishedAt == nil
}

// targets returns the hostnames of the nodes that get the images.
func targets(prePulls []*v1alpha1.PrePull) []string {
	return lists.Map(prePulls, func(p *v1alpha1.PrePull) string { return p.Spec.NodeSelector[corev1.LabelHostname] })
}
