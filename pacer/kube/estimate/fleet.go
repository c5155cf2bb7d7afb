package estimate

import (
	"cmp"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"unique"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/imagelist"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
)

// Fleet is the nodes of a cluster and what they have, ready for prices: a price reads neither the
// lists of images nor the pods. It keeps objects and never writes to them. It is safe for
// concurrent use.
type Fleet struct {
	mu    sync.RWMutex
	nodes map[string]*fleetNode
	pods  map[core.PodID]startedPod
	large atomic.Bool // it has more than maxSearched nodes
	// names has the images of references that nodes list. Many nodes list the same ones. For as long as a handle is kept,
	// [inspect.NormalImage] returns the same memory for the image to all its callers.
	names map[string]unique.Handle[core.Image]
	caps  imagelist.Caps
}

// MaxNames is how many references a Fleet or a Trimmer remembers.
const MaxNames = 1 << 16

// fleetNode is a node with its images.
type fleetNode struct {
	object        *corev1.Node // nil: only pods of it were seen yet
	images        []core.Image // those that it lists, sorted
	truncated     bool         // it may have more
	checksSecrets bool         // its kubelet checks a pull secret that was not used for the image before
	started       map[core.Image]int
	podsTake      engine.Spare // the requests of its pods
}

// startedPod is what a pod takes on its node, and the images that it started from.
type startedPod struct {
	node     string
	images   []core.Image
	requests engine.Spare
	running  packed.Ref // see asRun
}

// NewFleet returns a fleet that knows nothing.
func NewFleet() *Fleet {
	return &Fleet{nodes: map[string]*fleetNode{}, pods: map[core.PodID]startedPod{}, names: map[string]unique.Handle[core.Image]{}}
}

// FleetOf returns a fleet of listed objects.
func FleetOf(nodes []corev1.Node, pods []corev1.Pod) *Fleet {
	f := NewFleet()
	for i := range nodes {
		f.Node(&nodes[i])
	}
	for i := range pods {
		f.Pod(&pods[i])
	}
	return f
}

// Node takes in a node.
func (f *Fleet) Node(n *corev1.Node) {
	f.mu.Lock()
	defer f.mu.Unlock()
	known := f.node(n.Name)
	if known.object == nil || !slices.EqualFunc(known.object.Status.Images, n.Status.Images, func(a, b corev1.ContainerImage) bool { return slices.Equal(a.Names, b.Names) }) {
		known.images = nil
		for _, listed := range n.Status.Images {
			for _, name := range listed.Names {
				known.images = append(known.images, f.normalImage(name))
			}
		}
		slices.Sort(known.images)
	}
	known.object = n
	f.caps.Node(n)
	known.truncated = inspect.MayHaveMoreImages(n, &f.caps)
	known.checksSecrets = inspect.ChecksSecrets.MatchString(n.Status.NodeInfo.KubeletVersion)
}

// normalImage returns the image that a reference means, or nothing.
func (f *Fleet) normalImage(reference string) core.Image {
	handle, known := f.names[reference]
	if !known {
		image, _, _ := inspect.NormalImage(reference)
		handle = unique.Make(image)
		if len(f.names) >= MaxNames {
			clear(f.names)
		}
		f.names[reference] = handle
	}
	return handle.Value()
}

func (f *Fleet) node(name string) *fleetNode {
	n := f.nodes[name]
	if n == nil {
		n = &fleetNode{started: map[core.Image]int{}}
		f.nodes[name] = n
		f.large.Store(len(f.nodes) > maxSearched)
	}
	return n
}

func (f *Fleet) drop(name string) {
	delete(f.nodes, name)
	f.large.Store(len(f.nodes) > maxSearched)
}

// NodeGone takes in the end of a node.
func (f *Fleet) NodeGone(name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n := f.nodes[name]
	if n == nil {
		return
	}
	f.caps.NodeGone(name)
	if n.object = nil; n.podsTake.Pods == 0 {
		f.drop(name)
	}
}

// Pod takes in a pod.
func (f *Fleet) Pod(p *corev1.Pod) { f.PackedPod(packed.Whole(p)) }

// PackedPod is [Fleet.Pod] for a pod from the controller's cache. The fleet keeps it packed.
func (f *Fleet) PackedPod(ref packed.Ref) {
	var next startedPod
	p := ref.Unpack()
	id := core.PodID(ref.Key())
	if p.Spec.NodeName != "" && !inspect.Finished(p) {
		next.node, next.requests = p.Spec.NodeName, inspect.PodTakes(p)
		next.running = inspect.ReferenceAsRun(f.lastRunning(id), ref)
		if !inspect.OnlyPulls(p) { // such a pod is deleted when the node lists the image
			next.images = inspect.StartedImages(next.running.Unpack())
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.replace(id, next)
}

func (f *Fleet) lastRunning(id core.PodID) packed.Ref {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pods[id].running
}

// PodGone takes in the end of a pod.
func (f *Fleet) PodGone(id core.PodID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.replace(id, startedPod{})
}

// replace counts a pod as it is now, and no longer as it was.
func (f *Fleet) replace(id core.PodID, next startedPod) {
	last := f.pods[id]
	if last.node != next.node || last.requests != next.requests || !slices.Equal(last.images, next.images) {
		f.count(last, -1)
		f.count(next, 1)
	}
	if next.node == "" {
		delete(f.pods, id)
	} else {
		f.pods[id] = next
	}
	if last.running != nil {
		f.caps.PodGone(last.running.Unpack())
	}
	if next.running != nil {
		f.caps.PackedPod(next.running)
		if n := f.nodes[next.node]; n.object != nil {
			n.truncated = inspect.MayHaveMoreImages(n.object, &f.caps)
		}
	}
}

// count adds a pod to its node, or removes it if times is -1.
func (f *Fleet) count(p startedPod, times int) {
	if p.node == "" {
		return
	}
	n := f.node(p.node)
	for _, image := range p.images {
		if n.started[image] += times; n.started[image] == 0 {
			delete(n.started, image)
		}
	}
	n.podsTake = n.podsTake.Plus(p.requests, times)
	if n.object == nil && n.podsTake.Pods == 0 {
		f.drop(p.node)
	}
}

func (n *fleetNode) has(image core.Image) bool {
	_, listed := slices.BinarySearch(n.images, image)
	return listed || n.started[image] > 0
}

// fittingNodes returns the nodes that such pods may use, by name.
func (f *Fleet) fittingNodes(spec *corev1.PodSpec) []*fleetNode {
	return slices.SortedFunc(f.eachFitting(spec), func(a, b *fleetNode) int { return cmp.Compare(a.object.Name, b.object.Name) })
}

// eachFitting iterates over the nodes that such pods may use, in any order.
func (f *Fleet) eachFitting(spec *corev1.PodSpec) iter.Seq[*fleetNode] {
	return f.eachWith(spec, engine.NodeOpen)
}

func (f *Fleet) eachWith(spec *corev1.PodSpec, access engine.NodeAccess) iter.Seq[*fleetNode] {
	c, target := inspect.ConstraintsOf(spec)
	accessTo := c.Access()
	return func(yield func(*fleetNode) bool) {
		for name, n := range f.nodes {
			isTarget := target == "" || string(target) == name
			if n.object != nil && isTarget && accessTo(n.object) == access && !yield(n) {
				return
			}
		}
	}
}

// Place is a node that certain pods may use.
type Place struct {
	Node, Hostname, Zone string
	// Has says that the node has every image of the pods. Unsure says that it lists only some of
	// its images.
	Has, Unsure bool
	// Takes is how many more of the pods fit there.
	Takes int
	// Barred says that nothing may be pulled there now.
	Barred bool
}

// Places returns the nodes that such pods may use, by name.
func (f *Fleet) Places(spec *corev1.PodSpec) []Place {
	f.mu.RLock()
	defer f.mu.RUnlock()
	pulls := inspect.Pulls(spec)
	size := inspect.PodTakes(&corev1.Pod{Spec: *spec}).Size
	c, _ := inspect.ConstraintsOf(spec)
	var out []Place
	for _, n := range f.fittingNodes(spec) {
		left := inspect.AmountOf(n.object.Status.Allocatable).Plus(n.podsTake, -1)
		takes := left.Takes(size)
		if c.Discourages(n.object) {
			takes = 0 // the scheduler avoids the node, and an autoscaler may be about to remove it
		}
		out = append(out, Place{
			Node: n.object.Name, Hostname: n.object.Labels[corev1.LabelHostname], Unsure: n.truncated,
			Has:  !slices.ContainsFunc(pulls, func(p inspect.Pull) bool { return !n.has(p.Image) }),
			Zone: n.object.Labels[corev1.LabelTopologyZone], Takes: takes, Barred: IsBarred(n.object, left),
		})
	}
	return out
}

// IsBarred reports whether nothing may be pulled to a node now, if left is free there.
func IsBarred(n *corev1.Node, left engine.Spare) bool {
	if n.Labels[corev1.LabelOSStable] == string(corev1.Windows) { // pods there need fields that pre-pulls do not have
		return true
	}
	return inspect.SpareOf(n, left).Pods == 0 || inspect.HasCondition(n, corev1.NodeDiskPressure) || fullOfImages(n)
}

// maxDiskForImages is how much of a node's disk its images may take, in percent. From 85 on the
// kubelet deletes images that no container uses (imageGCHighThresholdPercent).
const maxDiskForImages = 80

func fullOfImages(n *corev1.Node) bool {
	var bytes int64
	for _, image := range n.Status.Images {
		bytes += image.SizeBytes
	}
	disk := n.Status.Capacity.StorageEphemeral().Value()
	return disk > 0 && bytes > disk/100*maxDiskForImages
}

// pullChance says whether a pod asks the registry for an image on a node, so that it is charged.
type pullChance int

const (
	pullNever     pullChance = iota
	pullPossible             // the node lists only some of its images, or does not exist yet
	pullForSecret            // the node has the image, and may check the pull secret again
	pullSure
)

// pullOf tells whether a pod pulls an image on the node. secret says that it has pull secrets.
//
// A kubelet checks again a pull secret that the image was not pulled with. containerd does that
// with a HEAD, which is free. CRI-O gets the manifest, which is charged. Source:
// KubeletEnsureSecretPulledImages, pkg/kubelet/images/pullmanager.
func (n *fleetNode) pullOf(image inspect.Pull, secret bool) pullChance {
	switch present := n.has(image.Image); {
	case !present && n.truncated:
		return pullPossible
	case !present, image.Always && inspect.RunsCRIO(n.object):
		return pullSure
	case secret && inspect.RunsCRIO(n.object) && n.checksSecrets:
		return pullForSecret
	}
	return pullNever
}

// NodeNamed returns a node, or nil if it is not known.
func (f *Fleet) NodeNamed(name string) *corev1.Node {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if n := f.nodes[name]; n != nil {
		return n.object
	}
	return nil
}

// Lacking returns the images of such pods that are not known to be on all of some nodes.
func (f *Fleet) Lacking(nodes []string, spec *corev1.PodSpec) []inspect.Pull {
	return f.lacking(nodes, inspect.Pulls(spec))
}

// LacksPreloaded reports whether the replacement of a pod never pulls an image that the pod's node is not known to have.
func (f *Fleet) LacksPreloaded(pod *corev1.Pod, next *corev1.PodSpec) bool {
	running := inspect.Preloaded(&pod.Spec)
	images := slices.DeleteFunc(inspect.Preloaded(next), func(p inspect.Pull) bool { return slices.Contains(running, p) })
	return len(f.lacking([]string{pod.Spec.NodeName}, images)) > 0
}

func (f *Fleet) lacking(nodes []string, images []inspect.Pull) []inspect.Pull {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return slices.DeleteFunc(images, func(p inspect.Pull) bool {
		return !slices.ContainsFunc(nodes, func(name string) bool { return f.nodes[name] == nil || !f.nodes[name].has(p.Image) })
	})
}

// SomeNodeLacks reports whether such pods may use a node that is not known to have all their images.
func (f *Fleet) SomeNodeLacks(spec *corev1.PodSpec) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	images := inspect.Pulls(spec)
	for n := range f.eachFitting(spec) {
		if slices.ContainsFunc(images, func(p inspect.Pull) bool { return !n.has(p.Image) }) {
			return true
		}
	}
	return false
}

// ImagesGone reports whether each node that such pods may use is known to lack one of their images.
func (f *Fleet) ImagesGone(spec *corev1.PodSpec) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	images := inspect.Pulls(spec)
	for n := range f.eachFitting(spec) {
		if n.truncated || !slices.ContainsFunc(images, func(p inspect.Pull) bool { return !n.has(p.Image) }) {
			return false
		}
	}
	return true
}

// maxSearched is how many nodes a new pod is compared with. More would delay its admission by
// milliseconds, and images are hardly ever on that many.
const maxSearched = 1000

// WarmCapacity returns how many pods like this one find capacity, if none of them can cause a pull: every
// node that they may use has their images. Otherwise, and in large clusters, it returns 0.
//
// It also returns 0 for imagePullPolicy Always. The HEAD request of such a pod may be throttled
// while its account is empty, and only the engine knows whether it is.
func (f *Fleet) WarmCapacity(p *corev1.Pod) (pods int) {
	if f.large.Load() { // without the lock: others may hold it for milliseconds
		return 0
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	images, size, secret := inspect.Pulls(&p.Spec), inspect.PodTakes(p).Size, len(p.Spec.ImagePullSecrets) > 0
	if slices.ContainsFunc(images, func(image inspect.Pull) bool { return image.Always }) {
		return 0
	}
	mayPull := func(n *fleetNode) bool {
		return slices.ContainsFunc(images, func(image inspect.Pull) bool { return n.pullOf(image, secret) != pullNever })
	}
	if len(p.Spec.TopologySpreadConstraints) > 0 && slices.ContainsFunc(inspect.SeparatedPodsOf(p).Separations(), engine.Separation.SpreadsOverClosedNodes) {
		for n := range f.eachWith(&p.Spec, engine.NodeClosed) {
			if mayPull(n) {
				return 0 // only the engine can tell whether the pod must wait for this node
			}
		}
	}
	for n := range f.eachFitting(&p.Spec) {
		if mayPull(n) {
			return 0
		}
		pods += inspect.SpareOf(n.object, inspect.AmountOf(n.object.Status.Allocatable).Plus(n.podsTake, -1)).Takes(size)
	}
	return pods
}
