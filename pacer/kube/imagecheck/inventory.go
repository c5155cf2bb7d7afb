// Package imagecheck finds out whether the images of a cluster could be pulled again. The controller's daily check and
// `kubectl pace audit` both use it, so that they give the same answers.
//
// An [Inventory] lists each image once for each set of credentials. The registry and a node are then asked about each, and [Judge]
// weighs the two answers. Callers decide when to ask, and how to reach registries.
package imagecheck

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Key names a [Use].
type Key struct {
	Image       core.Image
	Credentials Credentials
	// ByAdmission says that the pull secrets are not in the template. New pods get those that their ServiceAccount has by then.
	ByAdmission bool
	// Never says that the imagePullPolicy is Never.
	Never bool
}

// Use is an image with one set of credentials. It needs one check, however many workloads have it.
type Use struct {
	Key  Key
	Host string
	// HasPullSecrets says that the registry may tell the nodes more than it tells an anonymous client.
	HasPullSecrets bool
	// Always says that a container asks the registry whenever it restarts.
	Always bool
	// ShortName says that a pod names the image without its registry, on a runtime that may reject such a name.
	ShortName bool
	// Imported says that a node has the image without a digest from its registry, as after `ctr images import`.
	Imported  bool
	Workloads sets.Set[workload.Owner]
	// Nodes has the nodes that run the image, or else those that are known to have it.
	Nodes sets.Set[string]
	// Copies has a few of those that can run a pod.
	Copies []Copy
	// Since is when the oldest pod was created. It is zero without pods.
	Since time.Time
	// Failing is how many pods fail to pull the image now.
	Failing int

	// idle is a pod that waits, or the template of a workload, if no running pod has this image and these credentials.
	idle *Requester
	// failing is the worst that one of those pods has met.
	failing NodeAnswer
	// platforms has those of the nodes on which any pod of the image may run.
	platforms sets.Set[string]
}

// Runs reports whether a pod runs the image with these credentials.
func (u *Use) Runs() bool { return u.idle == nil }

// Requester has what a pod needs to pull as a workload does.
type Requester struct {
	Namespace      string
	ServiceAccount string
	PullSecrets    []corev1.LocalObjectReference
	Tolerations    []corev1.Toleration
	// Repository is that of the image as the workload spells it, or is empty.
	Repository string
	// Labels are those of its pods, which a policy may demand of every pod.
	Labels map[string]string
	// Owner is a pod of the workload, or nil.
	Owner *metav1.OwnerReference
}

// Copy is an image on a node.
type Copy struct {
	Node string
	// Digest is the image's reference by digest.
	Digest core.Image
	// OtherDigests lead to the same image.
	OtherDigests []core.Image
	// UsesQuota says that the node's runtime fetches the manifest even though it has the image.
	UsesQuota bool
	// HasPeers says that other nodes may answer in place of the registry.
	HasPeers bool
	// MayAsk says that a pod may be created to ask the node.
	MayAsk    bool
	Requester Requester
}

// maxCopies is how many nodes are tried for one check. A node may be full, or leave meanwhile.
const maxCopies = 3

// Inventory collects what a cluster needs from registries. Add all workloads before the first pod.
type Inventory struct {
	// MayAsk reports whether a check may create a pod that this one owns. If it is nil, any pod may be created, even without an owner.
	MayAsk func(*corev1.Pod) bool

	nodes map[string]*corev1.Node
	uses  map[Key]*Use
	// platforms has the labels of each operating system and architecture among the nodes, and wanted those that each image needs.
	platforms map[string]labels.Set
	wanted    map[core.Image]sets.Set[string]
	// withoutSecrets has the workloads whose templates name no pull secret.
	withoutSecrets sets.Set[workload.Owner]
	// finished has the copies that finished pods have left. A kubelet keeps an image for as long as a container of it exists.
	finished  map[core.Image][]Copy
	withPeers sets.Set[string]
	// runtimes has the runtime's name for nodes that the user may not read.
	runtimes  map[string]string
	checkPods []metav1.ObjectMeta
}

// NewInventory returns an empty inventory. nodes is empty if they may not be read.
func NewInventory(nodes []corev1.Node) *Inventory {
	in := &Inventory{
		nodes: map[string]*corev1.Node{}, uses: map[Key]*Use{}, finished: map[core.Image][]Copy{},
		withPeers: sets.New[string](), runtimes: map[string]string{},
		platforms: map[string]labels.Set{}, wanted: map[core.Image]sets.Set[string]{}, withoutSecrets: sets.New[workload.Owner](),
	}
	for i := range nodes {
		in.nodes[nodes[i].Name] = &nodes[i]
		if os, arch := nodes[i].Labels[corev1.LabelOSStable], nodes[i].Labels[corev1.LabelArchStable]; os != "" && arch != "" {
			in.platforms[os+"/"+arch] = labels.Set{corev1.LabelOSStable: os, corev1.LabelArchStable: arch}
		}
		if inspect.HasEmbeddedMirror(&nodes[i]) {
			in.withPeers.Insert(nodes[i].Name)
		}
	}
	return in
}

// AddPod adds the images of a pod that runs or waits to, and returns their uses. Of a finished pod, it only notes where its images are.
func (in *Inventory) AddPod(pod *corev1.Pod) []*Use {
	if inspect.ChecksImage(pod) {
		in.checkPods = append(in.checkPods, metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name, CreationTimestamp: pod.CreationTimestamp})
		return nil
	}
	runs := pod.Status.Phase == corev1.PodRunning
	if inspect.OnlyPulls(pod) || !runs && !inspect.Finished(pod) && pod.DeletionTimestamp != nil {
		return nil
	}
	in.noteRuntime(pod)
	if inspect.Finished(pod) {
		in.noteFinished(pod)
		return nil
	}
	if runs && inspect.RunsSpegel(&pod.Spec) {
		in.withPeers.Insert(pod.Spec.NodeName)
	}
	key := Key{Credentials: CredentialsOf(pod), ByAdmission: in.hasSecretsByAdmission(pod)}
	failures := inspect.Failing(pod)
	var uses []*Use
	for _, pull := range slices.Concat(inspect.Pulls(&pod.Spec), inspect.Preloaded(&pod.Spec)) {
		key.Image = pull.Image
		use := in.use(key, pull, &pod.Spec)
		uses = append(uses, use)
		isOfImage := func(f inspect.PullFailure) bool { return f.Image == pull.Image }
		if i := slices.IndexFunc(failures, isOfImage); i >= 0 {
			use.noteFailure(pod.Spec.NodeName, failures[i])
		}
		if !runs {
			use.waitsWith(func() Requester { return in.requesterLike(pod, pull.Image) })
			continue
		}
		use.idle = nil
		use.Nodes.Insert(pod.Spec.NodeName)
		if !use.Key.Never {
			use.Always = use.Always || pull.Always
			use.ShortName = use.ShortName || refusesShortNames(in.Runtime(pod.Spec.NodeName)) && namedWithoutRegistry(&pod.Spec, pull.Image)
			in.addCopy(use, pod)
		}
	}
	for _, use := range uses {
		use.Workloads.Insert(workload.OwnerOf(pod))
		if use.Since.IsZero() || pod.CreationTimestamp.Time.Before(use.Since) {
			use.Since = pod.CreationTimestamp.Time
		}
	}
	return uses
}

// waitsWith says who would ask for an image, unless a pod runs it or another has said so.
func (u *Use) waitsWith(requester func() Requester) {
	if len(u.Nodes) == 0 && u.idle == nil {
		u.idle = new(requester())
	}
}

func (u *Use) noteFailure(node string, f inspect.PullFailure) {
	u.Failing++
	if f.Unproven {
		f.Class = feedback.Unknown
	}
	if u.failing.Failure == "" {
		u.failing = failedOn(node, f)
	}
}

func (in *Inventory) hasSecretsByAdmission(pod *corev1.Pod) bool {
	return len(pod.Spec.ImagePullSecrets) > 0 && in.withoutSecrets.Has(workload.OwnerOf(pod))
}

// requesterLike returns what the next pod of a pod's workload pulls an image with.
func (in *Inventory) requesterLike(pod *corev1.Pod, image core.Image) Requester {
	r := requesterOf(pod.Namespace, pod.Labels, &pod.Spec, image)
	if in.hasSecretsByAdmission(pod) {
		r.PullSecrets = nil
	}
	return r
}

// use returns the use of an image, which is new unless it has that key. An image that is never pulled needs no credentials.
func (in *Inventory) use(key Key, pull inspect.Pull, spec *corev1.PodSpec) *Use {
	if slices.ContainsFunc(inspect.Preloaded(spec), func(p inspect.Pull) bool { return p.Image == pull.Image }) {
		key = Key{Image: pull.Image, Never: true}
	}
	if in.wanted[pull.Image] == nil {
		in.wanted[pull.Image] = sets.New[string]()
	}
	for name, ofNodes := range in.platforms {
		if !labels.Conflicts(spec.NodeSelector, ofNodes) {
			in.wanted[pull.Image].Insert(name)
		}
	}
	if in.uses[key] == nil {
		in.uses[key] = &Use{
			Key: key, Host: pull.Host, HasPullSecrets: len(spec.ImagePullSecrets) > 0,
			Workloads: sets.New[workload.Owner](), Nodes: sets.New[string](), platforms: in.wanted[pull.Image],
		}
	}
	return in.uses[key]
}

// Uses returns all uses, in the order of their images. Call it once, after all pods and workloads are added.
func (in *Inventory) Uses() []*Use {
	uses := slices.SortedFunc(maps.Values(in.uses), func(a, b *Use) int {
		return cmp.Or(cmp.Compare(a.Key.Image, b.Key.Image), cmp.Compare(a.Key.Credentials, b.Key.Credentials), a.Since.Compare(b.Since))
	})
	in.findIdleCopies(uses)
	for _, use := range uses {
		for i := range use.Copies {
			use.Copies[i].HasPeers = in.withPeers.Has(use.Copies[i].Node)
		}
	}
	return uses
}

// Node returns a node, or nil if it is not known.
func (in *Inventory) Node(name string) *corev1.Node { return in.nodes[name] }

// Runtime returns what runs the containers of a node, such as "cri-o://1.34.2". If only a pod tells, the version is left out.
func (in *Inventory) Runtime(node string) string {
	if n := in.nodes[node]; n != nil {
		return n.Status.NodeInfo.ContainerRuntimeVersion
	}
	return in.runtimes[node]
}

func (in *Inventory) noteRuntime(pod *corev1.Pod) {
	for _, c := range pod.Status.ContainerStatuses { // "cri-o://" and the container's ID
		if name, _, ok := strings.Cut(c.ContainerID, "://"); ok {
			in.runtimes[pod.Spec.NodeName] = name + "://"
		}
	}
}

// Schema1 tells which nodes can pull images of manifest schema 1.
type Schema1 struct {
	// Now says that all nodes can, and Next that this stays so when they are upgraded.
	Now, Next bool
}

// Schema1 returns what the nodes support. Nothing is assumed of unknown nodes.
func (in *Inventory) Schema1() Schema1 {
	all := Schema1{Now: true, Next: len(in.nodes) > 0}
	for _, n := range in.nodes {
		now, next := inspect.ReadsSchema1(n)
		all.Now = all.Now && now
		all.Next = all.Next && next
	}
	return all
}

func requesterOf(namespace string, podLabels map[string]string, spec *corev1.PodSpec, image core.Image) Requester {
	return Requester{
		Namespace: namespace, ServiceAccount: spec.ServiceAccountName, PullSecrets: spec.ImagePullSecrets, Tolerations: spec.Tolerations,
		Repository: repositoryAsWritten(spec, image), Labels: podLabels,
	}
}
