package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// PacePolicy selects the pods that Pace paces, and configures how they are held and placed. If
// several policies select a pod, the oldest policy applies.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,shortName=pp,categories=pace
// +kubebuilder:printcolumn:name="Mode",type=string,JSONPath=`.spec.mode`
// +kubebuilder:printcolumn:name="Max Hold",type=string,JSONPath=`.spec.maxHold`
// +kubebuilder:printcolumn:name="Held",type=integer,JSONPath=`.status.held`
// +kubebuilder:printcolumn:name="Slipped",type=integer,JSONPath=`.status.slipped`
// +kubebuilder:printcolumn:name="Gate",type=string,JSONPath=`.status.conditions[?(@.type=="GateActive")].status`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Applies",type=string,JSONPath=`.status.conditions[?(@.type=="Applies")].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type PacePolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   PacePolicySpec   `json:"spec"`
	Status PacePolicyStatus `json:"status,omitempty"`
}

// PacePolicyList is a list of PacePolicies.
//
// +kubebuilder:object:root=true
type PacePolicyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []PacePolicy `json:"items"`
}

// Mode determines whether a policy holds pods.
//
// +kubebuilder:validation:Enum=Shadow;Enforce;Off
type Mode string

const (
	// Shadow reports which pods would wait, and lets them start.
	Shadow Mode = "Shadow"
	// Enforce makes pods wait.
	Enforce Mode = "Enforce"
	// Off does nothing.
	Off Mode = "Off"
)

// DeleteFirst determines how Pace handles Deployments that delete old pods before new ones are
// ready.
//
// +kubebuilder:validation:Enum=SurgeOnly;Pause;Never
type DeleteFirst string

const (
	SurgeOnly    DeleteFirst = "SurgeOnly"
	PauseRollout DeleteFirst = "Pause"
	NeverHold    DeleteFirst = "Never"
)

// PullFirstWhen determines when Pace keeps a running pod until its replacement's images are pulled.
//
// +kubebuilder:validation:Enum=Never;WhenAtRisk;Always
type PullFirstWhen string

const (
	// PullFirstNever lets every deletion pass.
	PullFirstNever PullFirstWhen = "Never"
	// PullFirstWhenAtRisk holds a deletion if the replacement's pull is expected to fail or to wait.
	PullFirstWhenAtRisk PullFirstWhen = "WhenAtRisk"
	// PullFirstAlways holds a deletion whenever the replacement would ask a registry.
	PullFirstAlways PullFirstWhen = "Always"
)

// PullFirst configures when a running pod is kept until the images of its replacement are pulled.
type PullFirst struct {
	// Rollouts applies to rollouts that delete a pod before they start its replacement: those of
	// StatefulSets, of DaemonSets, and of Deployments with strategy Recreate, with maxSurge 0, or whose
	// maxUnavailable lets all pods go. With Always, Pace holds the deletion until the replacement's
	// node has pulled the images. With WhenAtRisk, Pace pre-pulls only if the quota is short, or if a
	// probe shows that the registry fails or the image is missing. Defaults to Never. `kubectl pace
	// install` and the Helm chart create their policy with Always. The annotation
	// pullpace.dev/pull-first on a workload overrides this field.
	Rollouts PullFirstWhen `json:"rollouts,omitempty"`
	// Drains applies to evictions from a node that is being drained, for example by kubectl drain,
	// Karpenter or a managed upgrade. With WhenAtRisk, Pace denies the eviction of a Ready pod if the
	// quota is short, the registry fails or the image is missing, until another node has the pod's
	// images. With Always, Pace also does so when nothing is short. Defaults to Never, because a hold
	// delays the drain. The annotation pullpace.dev/pull-first=Never exempts a workload or a node. No
	// annotation turns this setting on.
	Drains PullFirstWhen `json:"drains,omitempty"`
	// MaxDrainHold is the longest time that Pace delays the drain of one node, counted from the first
	// eviction that it denies there. Evictions then pass, even if the replacements cannot pull.
	// Defaults to 10m, which is within the time that managed upgrades allow for a node.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('10s') && duration(self) <= duration('168h')",message="pullFirst.maxDrainHold must be between 10s and 168h"
	MaxDrainHold *metav1.Duration `json:"maxDrainHold,omitempty"`

	// Only turns off everything but pulling first. No new pod or node waits for quota, no workload is
	// edited, and nothing is packed. The fields deleteFirst, placement, nodes and
	// rollouts of the policy are then ignored, and pullFirst.rollouts defaults to Always.
	Only bool `json:"only,omitempty"`

	// Operators extends pullFirst.rollouts to StatefulSets with updateStrategy OnDelete.
	Operators *Operators `json:"operators,omitempty"`
}

// Operators names the programs that roll out StatefulSets with updateStrategy OnDelete.
type Operators struct {
	// ServiceAccounts are those of the operators. Pace holds their deletion or eviction of a Ready pod
	// that has an outdated revision. Name only operators that retry, and that leave the pod in service
	// until it is deleted.
	// +kubebuilder:validation:MaxItems=256
	// +listType=atomic
	ServiceAccounts []ServiceAccountReference `json:"serviceAccounts,omitempty"`
}

// ServiceAccountReference names a ServiceAccount.
type ServiceAccountReference struct {
	// Namespace is the namespace of the ServiceAccount.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace string `json:"namespace"`
	// Name is the name of the ServiceAccount.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Name string `json:"name"`
}

// Follow turns image-aware placement on or off.
//
// +kubebuilder:validation:Enum=Auto;Never
type Follow string

const (
	// FollowAuto makes pods prefer nodes that have their image when that saves a wait.
	FollowAuto Follow = "Auto"
	// FollowNever leaves the choice of nodes to the scheduler.
	FollowNever Follow = "Never"
)

// PacePolicySpec selects pods and configures how they are paced.
type PacePolicySpec struct {
	// Mode is Shadow (only report which pods would be held), Enforce (hold pods) or Off. Defaults to
	// Enforce. `kubectl pace install` creates its policy in Shadow mode.
	// +kubebuilder:default=Enforce
	Mode Mode `json:"mode,omitempty"`
	// NamespaceSelector restricts the policy to some of the namespaces that are labelled
	// pullpace.dev/pace=enabled.
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`
	// PodSelector restricts the policy to pods with matching labels.
	PodSelector *metav1.LabelSelector `json:"podSelector,omitempty"`
	// MaxHold is the longest time that a pod is held. Defaults to 24h, and to 2m for CI pods (class
	// ci).
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('10s') && duration(self) <= duration('168h')",message="maxHold must be between 10s and 168h"
	MaxHold *metav1.Duration `json:"maxHold,omitempty"`
	// MaxGatedPerNamespace is the maximum number of held pods in a namespace. Pods beyond this maximum
	// start immediately, and their pulls may be throttled. Defaults to 10000.
	// +kubebuilder:validation:Minimum=1
	MaxGatedPerNamespace *int32 `json:"maxGatedPerNamespace,omitempty"`
	// DeleteFirst determines how Pace handles Deployments with maxUnavailable above zero. With SurgeOnly, the default, Pace
	// sets maxUnavailable to 0 if a rollout starts while quota is low. Pace restores maxUnavailable once none of the
	// Deployment's pods are held. With Pause, Pace pauses the Deployment until there is enough quota for its first pods.
	// With Never, Pace leaves it unchanged.
	DeleteFirst DeleteFirst `json:"deleteFirst,omitempty"`
	// PullFirst configures when a running pod is kept until the images of its replacement are pulled.
	PullFirst *PullFirst `json:"pullFirst,omitempty"`
	// Placement configures image-aware placement, which prefers nodes that already have a pod's image.
	Placement *Placement `json:"placement,omitempty"`
	// Waves limits how many nodes pull a workload's images at the same time. The annotations
	// pullpace.dev/wave-size and pullpace.dev/canary on a workload narrow that for its rollouts.
	Waves *Waves `json:"waves,omitempty"`
	// Nodes configures whether Pace, in Enforce mode, taints new nodes until there is quota for their
	// DaemonSet images. Tainting nodes requires the permissions that `kubectl pace install
	// --node-waves` grants. If several policies enable node holds, the oldest policy applies.
	Nodes *Nodes `json:"nodes,omitempty"`
	// PauseOn sets how many pulls of a rollout must fail, for any cause, before Pace pauses it. Pace also
	// pauses a rollout if all its new pods fail, or if its image is proven bad. One successful pull ends
	// the pause.
	PauseOn *PauseOn `json:"pauseOn,omitempty"`
	// Rollouts configures how Pace acts on Argo Rollouts, apart from answering the queries of their
	// analysis steps.
	Rollouts *Rollouts `json:"rollouts,omitempty"`
	// Audit configures the daily check of whether images can still be pulled.
	Audit *Audit `json:"audit,omitempty"`
	// DefaultClass is the class of pods whose PriorityClass is not listed in classes. Defaults to rollout. Pods without an
	// owner reference get the lowest-priority class, ci.
	DefaultClass Class `json:"defaultClass,omitempty"`
	// Classes maps PriorityClasses to Pace's classes, which set a pod's priority in the queue for
	// pulls.
	// +kubebuilder:validation:MaxItems=64
	// +listType=map
	// +listMapKey=priorityClass
	Classes []ClassMapping `json:"classes,omitempty"`
	// Weights sets the relative share of the quota that each namespace gets when pods in several
	// namespaces are waiting. The default weight is 1.
	// +kubebuilder:validation:MaxItems=256
	// +listType=map
	// +listMapKey=namespace
	Weights []NamespaceWeight `json:"weights,omitempty"`
}

// Audit configures the daily check of whether images can still be pulled.
type Audit struct {
	// FromNodes also checks each image as its nodes would pull it, which covers private images and
	// revoked credentials. Pace creates a short-lived pod that runs nothing, with the workload's pull
	// secrets and ServiceAccount, on a node that has the image. It does so only in Enforce mode.
	FromNodes bool `json:"fromNodes,omitempty"`
}

// Class is a priority in the queue for pulls.
//
// +kubebuilder:validation:Enum=node-critical;rollback;serving;rollout;batch;pre-pull;ci
type Class string

// ClassMapping assigns a class to the pods of a PriorityClass.
type ClassMapping struct {
	// PriorityClass is the name of a Kubernetes PriorityClass.
	// +kubebuilder:validation:MinLength=1
	PriorityClass string `json:"priorityClass"`
	// Class is the class that pods with this PriorityClass get.
	Class Class `json:"class"`
}

// NamespaceWeight is the relative share of the quota that a namespace gets when several are
// waiting.
type NamespaceWeight struct {
	// Namespace is the name of the namespace.
	// +kubebuilder:validation:MinLength=1
	Namespace string `json:"namespace"`
	// Weight is the namespace's share of the quota, relative to the other waiting namespaces.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	Weight int32 `json:"weight"`
}

// WaveBy is the unit in which the size of a wave is counted.
//
// +kubebuilder:validation:Enum=Node;Zone;Egress
type WaveBy string

// Placement configures image-aware placement, which prefers nodes that already have a pod's image.
type Placement struct {
	// Follow is Auto or Never. With Auto, the default, pods go to nodes that have their image or are
	// pulling it, if the wait that this saves is worth the loss of spread. The workload then needs fewer
	// pulls, and runs on fewer nodes until its next rollout. With Never, only the scheduler chooses the nodes.
	Follow Follow `json:"follow,omitempty"`
	// MinNodes is the minimum number of nodes that the pods of a workload are spread over. A workload
	// uses fewer nodes if it has fewer pods, or if the quota does not cover that many nodes. Defaults
	// to 3.
	// +kubebuilder:validation:Minimum=1
	MinNodes *int32 `json:"minNodes,omitempty"`
	// NewNodes is Auto or Never. With Auto, the default, pods that fit on no node stay gated while pulls
	// are short. Pace marks them as unschedulable, so that the autoscaler adds nodes, and then fills
	// each new node with few images. With Never, Pace releases such pods at once.
	NewNodes Follow `json:"newNodes,omitempty"`
	// SpareCopies is ignored. To pull images onto more nodes, create a PrePull.
	SpareCopies bool `json:"spareCopies,omitempty"`
	// Rebalance is ignored, because Pace restarts no running pod.
	Rebalance bool `json:"rebalance,omitempty"`
	// EvictWithEmptyDir lets Pace replace a pod that waits for a pull although a sidecar that runs may have written to an
	// emptyDir volume. The data in these volumes is lost. Writable hostPath volumes and do-not-evict annotations
	// still protect a pod.
	EvictWithEmptyDir bool `json:"evictWithEmptyDir,omitempty"`
}

// Waves limits how many nodes, zones or egress groups pull a workload's images at the same time.
type Waves struct {
	// By is the unit that waves.size counts: Node, Zone or Egress (egress groups). Defaults to Node.
	By WaveBy `json:"by,omitempty"`
	// Size is the number of nodes, zones or egress groups that pull at the same time. With 0, only the
	// registry's rate limit applies.
	// +kubebuilder:validation:Minimum=0
	Size int32 `json:"size,omitempty"`
	// Canary is the number of pods of a revision that must have pulled their images before the other
	// pods start.
	// +kubebuilder:validation:Minimum=0
	Canary int32 `json:"canary,omitempty"`
}

// Nodes configures whether new nodes are held.
type Nodes struct {
	// Hold keeps pods off a new node until there is enough quota for the images of its DaemonSets.
	// Pace taints the node before it becomes ready, unless the node registers with the taint. Hold
	// applies to all nodes, whichever namespaces are opted in or selected by the policy.
	Hold bool `json:"hold,omitempty"`
	// AutoscalerKnowsTaint declares that cluster-autoscaler runs with --startup-taint=pullpace.dev/held.
	// Set it only if Pace cannot read that flag from the autoscaler's pod. Otherwise Pace holds no nodes
	// while a cluster-autoscaler may lack the flag, because it would add a node for each held one.
	AutoscalerKnowsTaint bool `json:"autoscalerKnowsTaint,omitempty"`
	// Size is the number of new nodes that pull at the same time. With 0, only the registry's rate
	// limit applies.
	// +kubebuilder:validation:Minimum=0
	Size int32 `json:"size,omitempty"`
	// MaxHold is the longest time that a node is held, counted from its creation. MaxHold must be
	// shorter than the autoscaler's timeout for a new node. Defaults to 10m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s') && duration(self) <= duration('24h')",message="nodes.maxHold must be a duration above zero and at most 24h"
	MaxHold *metav1.Duration `json:"maxHold,omitempty"`
	// PauseDisruption limits Karpenter to replacing as many nodes at a time as the registries' quotas
	// cover. To do so, Pace adds a temporary disruption budget to NodePools. PauseDisruption requires
	// the permission that `kubectl pace install --pause-disruption` grants.
	PauseDisruption bool `json:"pauseDisruption,omitempty"`
}

// Rollouts configures what Pace does to Argo Rollouts.
type Rollouts struct {
	// AbortBadImage aborts a Rollout if one of its images is proven bad, or if all its new pods have failed to pull for a
	// whole pauseOn.window without being throttled. It does so even if the Rollout has no analysis, or if Argo ignores the
	// analysis, as with Istio's subset routing. AbortBadImage requires Enforce mode and the role in
	// manifests/integrations/argo-rollouts.
	AbortBadImage bool `json:"abortBadImage,omitempty"`
}

// PauseOn configures when pull failures pause a workload.
type PauseOn struct {
	// FailureRate is the percentage of recent pods whose pulls must fail before Pace pauses the
	// workload. Defaults to "20%".
	// +kubebuilder:validation:XValidation:rule="type(self) == string ? self.matches('^([0-9]|[1-9][0-9]|100)%$') : type(self) == int && self >= 0 && self <= 100",message="pauseOn.failureRate must be a percentage from 0% to 100%, such as 20%"
	FailureRate *intstr.IntOrString `json:"failureRate,omitempty"`
	// MinPods is the minimum number of pods over which Pace calculates the failure rate. Defaults to
	// 5.
	// +kubebuilder:validation:Minimum=1
	MinPods *int32 `json:"minPods,omitempty"`
	// Window is the period over which Pace calculates the failure rate. An Argo Rollout is aborted once
	// all its new pods have failed for this long. Defaults to 2m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s') && duration(self) <= duration('24h')",message="pauseOn.window must be a duration above zero and at most 24h"
	Window *metav1.Duration `json:"window,omitempty"`
	// ResumeBelow is ignored, because one successful pull ends a pause.
	// +kubebuilder:validation:XValidation:rule="type(self) == string ? self.matches('^([0-9]|[1-9][0-9]|100)%$') : type(self) == int && self >= 0 && self <= 100",message="pauseOn.resumeBelow must be a percentage from 0% to 100%, such as 20%"
	ResumeBelow *intstr.IntOrString `json:"resumeBelow,omitempty"`
}

// PacePolicyStatus is the observed state of a PacePolicy.
type PacePolicyStatus struct {
	// Held is the number of pods that this policy is holding.
	Held int32 `json:"held,omitempty"`
	// Shadow reports what the policy would have done while it was in Shadow mode. The report is kept
	// when the mode changes.
	Shadow *ShadowStatus `json:"shadow,omitempty"`
	// Slipped is the number of existing pods that match the policy but bypassed the admission webhook.
	// These pods started without being paced.
	Slipped int32 `json:"slipped,omitempty"`
	// NewestSlipped lists the newest pods that bypassed the admission webhook, as namespace/name.
	// +kubebuilder:validation:MaxItems=5
	NewestSlipped []string `json:"newestSlipped,omitempty"`
	// GateAskedAt is when Pace last created a dry-run pod to check that the admission webhook adds the
	// scheduling gate.
	GateAskedAt *metav1.Time `json:"gateAskedAt,omitempty"`
	// AutoscalerNamespace is the namespace in which Pace has found the status of cluster-autoscaler.
	AutoscalerNamespace string `json:"autoscalerNamespace,omitempty"`
	// Conditions are Ready, Applies, GateActive and NoneSlipped. NodesHeld is added if the policy taints new nodes. Overlapped is
	// added if an older policy applies to some of its pods. PacingWithheld is added if the policy asks for pacing in an
	// installation without it.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// ObservedGeneration is the generation of the spec that this status describes.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// ShadowStatus reports what a policy in Shadow mode would have done.
type ShadowStatus struct {
	// Since is when Pace began to collect the Shadow mode results.
	Since metav1.Time `json:"since"`
	// What was counted since then.
	ShadowCounts `json:",inline"`
	// Hours breaks down the Shadow mode results by hour, for at most one day. Hours without activity
	// are omitted.
	// +kubebuilder:validation:MaxItems=25
	Hours []ShadowHour `json:"hours,omitempty"`
	// Workloads lists the workloads with the most pods that would have been held, in descending order.
	// +kubebuilder:validation:MaxItems=10
	Workloads []ShadowWorkload `json:"workloads,omitempty"`
	// Holds lists up to ten groups of pods that would be held now, in the order in which they would
	// start.
	// +kubebuilder:validation:MaxItems=10
	Holds []ShadowHold `json:"holds,omitempty"`
}

// ShadowCounts are the totals that Pace counted in Shadow mode.
type ShadowCounts struct {
	// Pods is the number of pods that would have been held. A pod counts if Pace would not have
	// released it in the first scheduling cycle after its creation.
	Pods int64 `json:"pods,omitempty"`
	// Rollouts is the number of workload revisions that would have had held pods.
	Rollouts int64 `json:"rollouts,omitempty"`
	// HeldForNothing is the number of pods that would have been held unnecessarily, because their
	// images were already on the node or their pulls used no quota.
	HeldForNothing int64 `json:"heldForNothing,omitempty"`
	// Throttled is the number of pulls by this policy's pods that were throttled (429).
	Throttled int64 `json:"throttled,omitempty"`
	// Saved is the number of throttled pulls that Pace would have prevented, because their pods would
	// still have been held.
	Saved int64 `json:"saved,omitempty"`
	// Paged is the number of pods that would have been held for 15 minutes, long enough to fire the
	// common KubePodNotReady alert.
	Paged int64 `json:"paged,omitempty"`
	// Evicted is the number of pods that would have been evicted while they waited for a registry.
	Evicted int64 `json:"evicted,omitempty"`
	// LongestSeconds is the longest time that a pod would have been held.
	LongestSeconds int64 `json:"longestSeconds,omitempty"`
	// LongestWorkload is the workload whose pod would have been held longest, as Kind/namespace/name.
	LongestWorkload string `json:"longestWorkload,omitempty"`
}

// ShadowHour has the counts of one hour.
type ShadowHour struct {
	// Start is when the hour began.
	Start metav1.Time `json:"start"`
	// What was counted in it.
	ShadowCounts `json:",inline"`
}

// ShadowWorkload counts the pods of a workload that would have been held.
type ShadowWorkload struct {
	// Workload identifies the workload as Kind/namespace/name.
	Workload string `json:"workload"`
	// Pods is the number of the workload's pods that would have been held.
	Pods int64 `json:"pods"`
}

// ShadowHold describes the pods of one workload that would be held now for the same reason.
type ShadowHold struct {
	// Workload identifies the workload as Kind/namespace/name.
	Workload string `json:"workload"`
	// Pods is the number of pods that would be held.
	Pods int64 `json:"pods"`
	// Reason is the machine-readable reason why the pods would be held.
	Reason string `json:"reason"`
	// Message is a human-readable explanation of the reason.
	Message string `json:"message"`
	// Since is when the oldest of the pods was created.
	Since metav1.Time `json:"since"`
	// Expected is when the last of the pods would start, if known.
	Expected *Forecast `json:"expected,omitempty"`
}
