package scenario

import (
	"slices"
	"time"
)

// NodePool is a group of identical nodes. Node i is in zone i mod zones.
type NodePool struct {
	// Name is the name by which workloads, the timeline and faults refer to this node pool.
	Name string `json:"name"`
	// Cluster is the cluster that the nodes belong to, if the scenario has several clusters.
	Cluster string `json:"cluster,omitempty"`
	// Nodes is the number of nodes at the start.
	Nodes int `json:"nodes,omitempty" want:"0..500000"`
	// Egress is the egress group through which the nodes reach registries.
	Egress string `json:"egress,omitempty" of:"egress"`
	// Zones lists the zones that the nodes are spread over.
	Zones []string `json:"zones,omitempty" want:"0..100"`
	// Labels are the labels of the nodes, which workloads select with nodeSelector. In a pool with an autoscaler, a label can
	// list several allowed values, such as [spot, on-demand]. All simulated nodes then get the first value.
	Labels map[string]Names `json:"labels,omitempty"`
	// NIC is the network bandwidth of each node. 0 means unlimited.
	NIC Bandwidth `json:"nic,omitempty"`
	// PodsPerNode is the number of pods that fit on a node, not counting DaemonSet pods. If the only pool gets more nodes once
	// workloads scale up, and nothing else happens, the default is one pod more than a node's share, as in `plan`.
	PodsPerNode int `json:"podsPerNode,omitempty" want:"1..10000"`
	// Cold makes the nodes start with empty image caches.
	Cold bool `json:"cold,omitempty"`
	// Warm lists images that are cached on every node of the pool, including new nodes. Use this field for images that are
	// pinned or baked into the machine image.
	Warm []string `json:"warm,omitempty" of:"images"`
	// Kubelet configures how the nodes' kubelets pull images.
	Kubelet Kubelet `json:"kubelet,omitempty"`
	// Runtime configures the container runtime, which downloads and unpacks images.
	Runtime Runtime `json:"runtime,omitempty"`
	// DaemonSets lists the images of the DaemonSet pods that run on every node of the pool.
	DaemonSets []string `json:"daemonSets,omitempty" of:"images"`
	// Autoscaler adds nodes when pending pods do not fit on the existing nodes.
	Autoscaler *Autoscaler `json:"autoscaler,omitempty"`
}

// Provider is a managed Kubernetes service whose kubelets have defaults of their own.
type Provider string

// The providers.
const (
	EKS Provider = "EKS"
	AKS Provider = "AKS"
)

// Kubelet is the part of a kubelet's configuration that pulls depend on.
type Kubelet struct {
	// Provider selects the kubelet defaults of EKS or AKS, which pull images in parallel. Without a provider, the defaults
	// of upstream Kubernetes apply.
	Provider Provider `json:"provider,omitempty" want:"EKS, AKS"`
	// SerializeImagePulls makes each kubelet pull one image at a time.
	SerializeImagePulls bool `json:"serializeImagePulls,omitempty"`
	// MaxParallelImagePulls is the maximum number of concurrent pulls on a node, if pulls are not serialized. 0 means
	// unlimited.
	MaxParallelImagePulls int `json:"maxParallelImagePulls,omitempty" want:"0..10000"`
	// RegistryPullQPS is the number of pulls that a kubelet can start per second. 0 means unlimited.
	RegistryPullQPS int `json:"registryPullQPS,omitempty" want:"0..1000000000"`
	// RegistryBurst is the number of pulls that a kubelet can start in one burst.
	RegistryBurst int `json:"registryBurst,omitempty" want:"0..1000000000"`
}

// RuntimeType is a container runtime.
type RuntimeType string

const (
	Containerd RuntimeType = "containerd"
	// CRIO follows CRI-O's pattern of requests, which was read and not compared with a
	// real run.
	CRIO RuntimeType = "CRI-O"
)

// Runtime is the container runtime of a node.
type Runtime struct {
	// Type is containerd or CRI-O.
	Type RuntimeType `json:"type,omitempty" want:"containerd, CRI-O"`
	// AttemptsOn429 is the total number of times that the runtime sends a request while the response is 429. There is no
	// delay between the attempts.
	AttemptsOn429 int `json:"attemptsOn429,omitempty" want:"1..100"`
	// MaxConcurrentDownloads is the maximum number of layers that a node downloads at the same time. 0 means unlimited.
	MaxConcurrentDownloads int `json:"maxConcurrentDownloads,omitempty" want:"0..1000"`
	// Unpack is the speed at which layers are unpacked, in compressed bytes per second. An image's layers are unpacked one
	// at a time. With 0, unpacking takes no time.
	Unpack Bandwidth `json:"unpack,omitempty"`
	// Disk is the total speed at which parallel pulls on a node can unpack, in compressed bytes per second. The pulls share
	// this speed equally, and no pull is faster than unpack. Defaults to 2.3 times unpack.
	Disk Bandwidth `json:"disk,omitempty"`
	// Sandbox is the time that it takes to create a pod's sandbox.
	Sandbox Distribution `json:"sandbox,omitempty"`
	// Start is the time from when a pod's last image is pulled until its containers are running.
	Start Distribution `json:"start,omitempty"`
}

// AutoscalerType is a way of adding nodes.
type AutoscalerType string

const (
	Karpenter         AutoscalerType = "Karpenter"
	ClusterAutoscaler AutoscalerType = "ClusterAutoscaler"
)

// Autoscaler adds nodes for pods that do not fit on the existing nodes. Added nodes are cold.
type Autoscaler struct {
	// Type is Karpenter or ClusterAutoscaler.
	Type AutoscalerType `json:"type" want:"Karpenter, ClusterAutoscaler"`
	// Max is the maximum total number of nodes in the pool.
	Max int `json:"max" want:"0..500000"`
	// Boot is the time from when the autoscaler requests a node until that node accepts pods.
	Boot Distribution `json:"boot,omitempty"`
	// BatchIdle is how long Karpenter waits for another pending pod before it provisions nodes for the current batch of
	// pods.
	BatchIdle time.Duration `json:"batchIdle,omitempty" want:"0..24h" for:"Karpenter"`
	// BatchMax is the longest time that Karpenter collects pending pods into one batch.
	BatchMax time.Duration `json:"batchMax,omitempty" want:"0..24h" for:"Karpenter"`
	// ScanInterval is how often cluster-autoscaler checks for pending pods.
	ScanInterval time.Duration `json:"scanInterval,omitempty" want:"0..24h" for:"ClusterAutoscaler"`
	// IgnoresGatedPods simulates an autoscaler that adds no node for a gated pod, even if Pace marks the pod as unschedulable.
	IgnoresGatedPods bool `json:"ignoresGatedPods,omitempty"`
	// StatusUnavailable simulates a managed cluster that does not offer the ConfigMap cluster-autoscaler-status. Pace then
	// does not know that the pool has an autoscaler.
	StatusUnavailable bool `json:"statusUnavailable,omitempty" for:"ClusterAutoscaler"`
}

// Image is what a registry serves.
type Image struct {
	// Name is the name by which workloads, node pools and mirrors refer to this image.
	Name string `json:"name"`
	// Count expands this entry into several numbered images. For example, an image named app with a count of 40 becomes
	// app-1 to app-40, which share all layers except the last. After Pace has loaded the scenario, each numbered image is
	// a separate entry without a count.
	Count int `json:"count,omitempty"`
	// Registry is the name of the registry that serves the image. By default, the registry is derived from the image's
	// name.
	Registry string `json:"registry,omitempty" of:"registries"`
	// MultiArch marks a multi-platform image. Pulling it takes two manifest GETs: one for the index, and one for the
	// platform's manifest.
	MultiArch bool `json:"multiArch,omitempty"`
	// Exempt excludes the image from its registry's rate limits, as Docker Hub does for images of verified publishers.
	Exempt bool `json:"exempt,omitempty"`
	// Layers lists the image's layers in order. Layers with the same digest are shared between images.
	Layers []Layer `json:"layers,omitempty" want:"0..1000"`
}

// Layer is a part of images.
type Layer struct {
	// Digest identifies the layer. The digest can be any word, and need not be a real digest.
	Digest string `json:"digest"`
	// Size is the compressed size of the layer, as it is downloaded.
	Size Size `json:"size,omitempty"`
}

// WorkloadKind is the kind of a workload.
type WorkloadKind string

const (
	Deployment WorkloadKind = "Deployment"
	Job        WorkloadKind = "Job"
	// DaemonSet has one pod on each node, Replicas is not read.
	DaemonSet WorkloadKind = "DaemonSet"
	// Rollout of Argo replaces its pods by Steps; without any it does so as a Deployment.
	Rollout WorkloadKind = "Rollout"
	// StatefulSet replaces one pod at a time, and by default also starts them one at a time.
	StatefulSet WorkloadKind = "StatefulSet"
	// CronJob starts a Job of Replicas pods at each time of its Schedule.
	CronJob WorkloadKind = "CronJob"
)

// PodManagementPolicy is how a StatefulSet creates its pods.
type PodManagementPolicy string

// The choices of Kubernetes.
const (
	OrderedReady PodManagementPolicy = "OrderedReady"
	Parallel     PodManagementPolicy = "Parallel"
)

// PullPolicy is a container's imagePullPolicy.
type PullPolicy string

const (
	IfNotPresent PullPolicy = "IfNotPresent"
	// Always asks the registry each time, by HEAD where the image is there.
	Always PullPolicy = "Always"
)

// Workload owns pods.
type Workload struct {
	// Name is the name by which the timeline refers to this workload.
	Name string `json:"name"`
	// Count expands this entry into several numbered workloads. For example, a workload named web with a count of 40
	// becomes web-1 to web-40, and a timeline entry for web applies to all of them. If the workload's image, say app, also
	// has a count, web-1 runs app-1, web-2 runs app-2, and so on.
	Count int `json:"count,omitempty"`
	// Cluster is the cluster that the workload runs in, if the scenario has several clusters.
	Cluster string `json:"cluster,omitempty"`
	// Kind is Deployment, Job, DaemonSet, Rollout, StatefulSet or CronJob.
	Kind WorkloadKind `json:"kind,omitempty" want:"Deployment, Job, DaemonSet, Rollout, StatefulSet, CronJob"`
	// Image is the image that the pods run. Defaults to an image with the same name as the workload.
	Image string `json:"image,omitempty" of:"images"`
	// Images lists the images of a pod with several containers, in the order in which they are pulled. Set only one of
	// image, images and containers.
	Images []string `json:"images,omitempty" of:"images"`
	// Containers lists the containers of a pod, in the order in which the kubelet pulls their images. If a pull fails, the
	// other containers still start.
	Containers []Container `json:"containers,omitempty" want:"0..100"`
	// InitContainers lists the containers that start first, one after the other. If a pull fails, no later container starts.
	InitContainers []InitContainer `json:"initContainers,omitempty" want:"0..100"`
	// ImagePullPolicy is IfNotPresent or Always. It applies to every container that sets no policy of its own.
	ImagePullPolicy PullPolicy `json:"imagePullPolicy,omitempty" want:"IfNotPresent, Always"`
	// Replicas is the number of pods at the start. These initial pods are Running and Ready unless cold is set. For
	// a CronJob, it is the number of pods of each Job.
	Replicas int `json:"replicas,omitempty" want:"0..10000000" for:"Deployment, Job, Rollout, StatefulSet, CronJob"`
	// PodManagementPolicy is OrderedReady, which creates a pod only while all others are Ready, or Parallel.
	PodManagementPolicy PodManagementPolicy `json:"podManagementPolicy,omitempty" want:"OrderedReady, Parallel" for:"StatefulSet"`
	// Schedule says in cron format when Jobs start. The run begins on Monday, January 1, at spec.start or at midnight.
	Schedule string `json:"schedule,omitempty" for:"CronJob"`
	// ConcurrencyPolicy says what happens if a Job is due before the last one has finished: Allow, Forbid or Replace.
	ConcurrencyPolicy ConcurrencyPolicy `json:"concurrencyPolicy,omitempty" want:"Allow, Forbid, Replace" for:"CronJob"`
	// Deadline is a Job's activeDeadlineSeconds. If the pods run one after the other, it is the share of each. Pace does not
	// hold the pods of a Job with a deadline. The simulation does not end a Job that exceeds it.
	Deadline time.Duration `json:"deadline,omitempty" for:"Job, CronJob"`
	// Runs is the time from when a pod is Ready until it completes.
	Runs Distribution `json:"runs,omitzero" for:"CronJob"`
	// Class is the pods' priority in the queue for pulls. In a real cluster, a PacePolicy maps PriorityClasses to these
	// classes.
	Class Class `json:"class,omitempty"`
	// Priority is the pods' priority in the scheduler, which is the value of their PriorityClass. A pod that fits on no node
	// preempts a pod of lower priority. cluster-autoscaler adds no node for a priority below -10.
	Priority int32 `json:"priority,omitempty" want:"-2147483648..1000000000" for:"Deployment, Job, Rollout, StatefulSet, CronJob"`
	// Namespace is the namespace of the pods.
	Namespace string `json:"namespace,omitempty"`
	// Cold makes the pods start as Pending, with their images not cached on any node.
	Cold bool `json:"cold,omitempty"`
	// Startup is the time from when a pod's containers are running until the pod is Ready.
	Startup Distribution `json:"startup,omitempty"`
	// VolumeWait is the time from when a pod is bound until its volumes are mounted. The kubelet pulls no image for the pod
	// before then.
	VolumeWait Distribution `json:"volumeWait,omitzero"`
	// LocalStorage gives the pods an emptyDir volume. It protects such a pod from eviction once a container has
	// started that is not the proxy of a service mesh.
	LocalStorage bool `json:"localStorage,omitempty"`
	// PersistentStorage gives the pods a volume claim or a writable hostPath volume. As with a StatefulSet, Pace then does not put two
	// of them on one node, unless they belong to a Job.
	PersistentStorage bool `json:"persistentStorage,omitempty"`
	// DoNotDisrupt gives the pods an annotation that forbids eviction, such as karpenter.sh/do-not-disrupt. Pace does not
	// evict such a pod once a container has run.
	DoNotDisrupt bool `json:"doNotDisrupt,omitempty"`
	// NeverPack gives the workload the annotation pullpace.dev/pack: never. Pace then does not put two of its pods on one node.
	NeverPack bool `json:"neverPack,omitempty"`
	// TerminationGracePeriod is how long a deleted pod takes to exit, if one of its containers has started. The pod keeps its
	// place on the node meanwhile. If this field is not set, pods exit at once.
	TerminationGracePeriod time.Duration `json:"terminationGracePeriod,omitempty" want:"0..24h"`
	// PodDisruptionBudget limits evictions when a replaced node is drained. A node that is removed or lost ignores it.
	PodDisruptionBudget PodDisruptionBudget `json:"podDisruptionBudget,omitzero" for:"Deployment, Job, Rollout, StatefulSet, CronJob"`
	// Strategy says how a rollout replaces the pods, and how many at a time.
	Strategy Strategy `json:"strategy,omitempty" for:"Deployment, DaemonSet, Rollout"`
	// PullFirst gives the workload the annotation pullpace.dev/pull-first, which overrides the policy's pullFirst.rollouts. It is
	// Never, WhenAtRisk or Always.
	PullFirst PullFirstWhen `json:"pullFirst,omitempty" want:"Never, WhenAtRisk, Always" for:"Deployment, DaemonSet, StatefulSet"`
	// PullFirstReason says why pullFirst is Never, if no annotation is the cause. `plan` and `simulate import` set it, and only the
	// wording of the answer depends on it. [Held deletions](deletions.md#who-is-protected) explains the values.
	PullFirstReason PullFirstReason `json:"pullFirstReason,omitempty" want:"OtherKind, Exempt, SystemWorkload, OnDeleteDaemonSet, OnDelete, SystemDaemonSet, KubeSystem" for:"Deployment, DaemonSet, StatefulSet"`
	// Steps lists the canary steps of an Argo Rollout.
	Steps []Step `json:"steps,omitempty" want:"0..100" for:"Rollout"`
	// TrafficRouting simulates an Argo Rollout with a traffic router. Canary pods are added on top of the old pods, which
	// are removed 30 s after the last step.
	TrafficRouting *TrafficRouting `json:"trafficRouting,omitempty" for:"Rollout"`
	// NodePools lists the node pools that the pods can run on. Defaults to all pools of the cluster.
	NodePools []string `json:"nodePools,omitempty" of:"nodePools"`
	// NodeSelector limits the pods to the node pools that have all of these labels.
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// TopologySpreadConstraints spread the workload's pods over nodes or zones. The rule counts the pods of all of the
	// workload's revisions together.
	TopologySpreadConstraints []SpreadConstraint `json:"topologySpreadConstraints,omitempty" want:"0..4" for:"Deployment, Job, Rollout, StatefulSet, CronJob"`
	// PodAntiAffinity keeps the workload's pods on different nodes or in different zones. The rule counts the pods of all
	// of the workload's revisions together.
	PodAntiAffinity []AntiAffinityTerm `json:"podAntiAffinity,omitempty" want:"0..4" for:"Deployment, Job, Rollout, StatefulSet, CronJob"`
}

// RunsAtStart reports whether the workload's replicas are Ready when the run begins.
func (w *Workload) RunsAtStart() bool { return !w.Cold && w.Kind != CronJob }

// MayUse reports whether the workload's pods can run on the nodes of a pool.
func (w *Workload) MayUse(p *NodePool) bool {
	for key, value := range w.NodeSelector {
		if values := p.Labels[key]; len(values) == 0 || values[0] != value {
			return false
		}
	}
	return w.names(p)
}

// names reports whether the workload's cluster and nodePools include a pool.
func (w *Workload) names(p *NodePool) bool {
	return p.Cluster == w.Cluster && (len(w.NodePools) == 0 || slices.Contains(w.NodePools, p.Name))
}

// IsBatch reports whether the workload's pods belong to Jobs.
func (w *Workload) IsBatch() bool { return w.Kind == Job || w.Kind == CronJob }

// PullFirstWhen is a value of a PacePolicy's pullFirst.rollouts.
type PullFirstWhen string

// PullFirstReason says why Pace cannot pull first for a workload.
type PullFirstReason string

// StrategyType is the kind of a rollout.
type StrategyType string

// The choices of Kubernetes.
const (
	RollingUpdate StrategyType = "RollingUpdate"
	Recreate      StrategyType = "Recreate"
)

// Strategy is how a workload replaces its pods. A DaemonSet uses either maxSurge or maxUnavailable, and
// its percentages are of its nodes.
type Strategy struct {
	// Type is RollingUpdate, which is the default, or Recreate. Only a Deployment can have Recreate. It then deletes all old
	// pods, and creates the new ones when the old ones have exited.
	Type StrategyType `json:"type,omitempty" want:"RollingUpdate, Recreate"`
	// MaxSurge is how many pods can exist above the desired replicas during a rollout. The value is a number, or a
	// percentage that is rounded up.
	MaxSurge Portion `json:"maxSurge,omitempty"`
	// MaxUnavailable is how many of the desired replicas can be unavailable during a rollout. The value is a number, or a
	// percentage that is rounded down (up for a DaemonSet).
	MaxUnavailable Portion `json:"maxUnavailable,omitempty"`
}

// Step is one canary step of a Rollout, with one of its fields set. The steps begin when the workload gets a new image.
// No pod runs that image before the first step that sets a weight, and all pods do after the last step.
type Step struct {
	// Gate pauses the Rollout until Pace can release the pods of the next setWeight or setCanaryScale step. It simulates
	// an Argo analysis with the pull-budget template. Runs without a Pace policy skip gate steps.
	Gate *Gate `json:"gate,omitempty"`
	// SetWeight sets the percentage of pods that run the new image. The step ends when those pods are Ready.
	SetWeight *int32 `json:"setWeight,omitempty" want:"0..100"`
	// SetCanaryScale sets the number of pods that run the new image, independently of the traffic weight. This step
	// requires trafficRouting.
	SetCanaryScale *CanaryScale `json:"setCanaryScale,omitempty"`
	// Pause pauses the Rollout for a fixed time.
	Pause *Pause `json:"pause,omitempty"`
}

// Gate queries Pace repeatedly until Pace allows the Rollout to continue.
type Gate struct {
	// Interval is how long the gate step waits after each response before it queries Pace again.
	Interval time.Duration `json:"interval,omitempty" want:"1s..2m"`
}

// Pause waits for a fixed time. The duration is required, because a simulation has no user to resume the Rollout.
type Pause struct {
	// Duration is the length of the pause.
	Duration time.Duration `json:"duration" want:"0..8784h"`
}

// CanaryScale is a number of pods: one of its fields.
type CanaryScale struct {
	// Replicas is the number of pods that run the new image.
	Replicas *int32 `json:"replicas,omitempty" want:"0..10000000"`
	// Weight is the percentage of the workload's replicas that run the new image.
	Weight *int32 `json:"weight,omitempty" want:"0..100"`
	// MatchTrafficWeight makes the number of canary pods follow setWeight again.
	MatchTrafficWeight bool `json:"matchTrafficWeight,omitempty"`
}

// TrafficRouting means that a router splits the traffic of a Rollout. Canary pods are added on top of the old pods,
// which are removed 30 s after the last step.
type TrafficRouting struct{}

// DeletesFirst reports whether a rollout of that many replicas deletes each pod before its replacement runs.
func (w *Workload) DeletesFirst(replicas int) bool {
	switch w.Kind {
	case StatefulSet:
		return true
	case DaemonSet:
		return w.Strategy.MaxSurge.Number == 0
	case Deployment:
		return w.Strategy.MaxSurge.Number == 0 || replicas > 0 && w.Strategy.MaxUnavailable.Of(replicas) >= replicas
	}
	return false
}
