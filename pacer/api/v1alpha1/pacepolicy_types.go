package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// PacePolicy says which pods Pace paces, and how. If several policies select a pod, the oldest
// counts.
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

// Mode says whether a policy acts.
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

// DeleteFirst says what Pace does about Deployments that delete old pods before new ones are ready.
//
// +kubebuilder:validation:Enum=SurgeOnly;Pause;Never
type DeleteFirst string

const (
	SurgeOnly    DeleteFirst = "SurgeOnly"
	PauseRollout DeleteFirst = "Pause"
	NeverHold    DeleteFirst = "Never"
)

// Follow says whether pods go to nodes that have their image.
//
// +kubebuilder:validation:Enum=Auto;Never
type Follow string

const (
	// FollowAuto makes pods prefer nodes that have their image when a limit is near.
	FollowAuto Follow = "Auto"
	// FollowNever leaves the choice of nodes to the scheduler.
	FollowNever Follow = "Never"
)

// PacePolicySpec says which pods wait, and how.
type PacePolicySpec struct {
	// Mode is Shadow, Enforce or Off. Default Enforce. `install` makes a policy in Shadow.
	// +kubebuilder:default=Enforce
	Mode Mode `json:"mode,omitempty"`
	// NamespaceSelector selects among the namespaces that are opted in.
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`
	// PodSelector selects pods.
	PodSelector *metav1.LabelSelector `json:"podSelector,omitempty"`
	// MaxHold is how long a pod waits at most. Default 24h, for class ci 2m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('10s') && duration(self) <= duration('168h')",message="maxHold must be between 10s and 168h"
	MaxHold *metav1.Duration `json:"maxHold,omitempty"`
	// MaxGatedPerNamespace is how many pods of a namespace can wait at a time. Further pods start
	// at once, and may be throttled. Default 10000.
	// +kubebuilder:validation:Minimum=1
	MaxGatedPerNamespace *int32 `json:"maxGatedPerNamespace,omitempty"`
	// DeleteFirst says what Pace does about Deployments with maxUnavailable above zero. SurgeOnly,
	// the default, sets maxUnavailable to 0 and maxSurge to 1 at least when the template changes,
	// and puts both back when no pod waits any more. Pause pauses the Deployment until the account
	// can pay for its first pods. Never leaves it alone.
	DeleteFirst DeleteFirst `json:"deleteFirst,omitempty"`
	// Placement says whether pods go to nodes that have their image.
	Placement *Placement `json:"placement,omitempty"`
	// Waves limit how many nodes pull at once.
	Waves *Waves `json:"waves,omitempty"`
	// Nodes says whether new nodes wait, in mode Enforce. It needs the role of `install
	// --node-waves`. If several policies hold nodes, the oldest counts.
	Nodes *Nodes `json:"nodes,omitempty"`
	// PauseOn says when pulls that fail for no known reason pause a revision of a workload. An
	// image that is shown to be missing, private or for another platform pauses it at once.
	PauseOn *PauseOn `json:"pauseOn,omitempty"`
	// Rollouts says what Pace does to Argo Rollouts besides answering their steps.
	Rollouts *Rollouts `json:"rollouts,omitempty"`
	// DefaultClass is the class of pods whose PriorityClass is not mapped. Default rollout. Pods
	// without an owner are ci.
	DefaultClass Class `json:"defaultClass,omitempty"`
	// Classes map PriorityClasses to classes.
	// +kubebuilder:validation:MaxItems=64
	// +listType=map
	// +listMapKey=priorityClass
	Classes []ClassMapping `json:"classes,omitempty"`
	// Weights say how much namespaces get when they compete. Default 1 each.
	// +kubebuilder:validation:MaxItems=256
	// +listType=map
	// +listMapKey=namespace
	Weights []NamespaceWeight `json:"weights,omitempty"`
}

// Class says how urgent work is.
//
// +kubebuilder:validation:Enum=node-critical;rollback;serving;rollout;batch;pre-pull;ci
type Class string

// ClassMapping gives a class to the pods of a PriorityClass.
type ClassMapping struct {
	// +kubebuilder:validation:MinLength=1
	PriorityClass string `json:"priorityClass"`
	Class         Class  `json:"class"`
}

// NamespaceWeight says how much a namespace gets when several compete.
type NamespaceWeight struct {
	// +kubebuilder:validation:MinLength=1
	Namespace string `json:"namespace"`
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	Weight int32 `json:"weight"`
}

// WaveBy says what a wave counts.
//
// +kubebuilder:validation:Enum=Node;Zone;Egress
type WaveBy string

// Placement says whether pods go to nodes that have their image.
type Placement struct {
	// Follow is Auto or Never. With Auto, the default, pods prefer nodes that have their image or
	// are pulling it when a registry's limit is near. So fewer pulls start all of them, and they
	// stand on fewer nodes for a while. With Never the scheduler alone chooses the
	// nodes.
	Follow Follow `json:"follow,omitempty"`
	// MinNodes is how many nodes the pods of a workload use at least, or one each if there are
	// fewer pods. If the limit cannot pay for so many nodes, they use fewer. Default 3.
	// +kubebuilder:validation:Minimum=1
	MinNodes *int32 `json:"minNodes,omitempty"`
	// SpareCopies brings the images of each workload to more nodes. If any one node is lost, its
	// pods then find room on others that have the image. This takes pulls that nobody waits for, a
	// tenth of a limit at most, and stops when disks are full. Pace makes PrePulls for it.
	SpareCopies bool `json:"spareCopies,omitempty"`
	// Rebalance spreads workloads again that Pace put on few nodes near a limit. When pulls are left
	// that nobody waits for, their images come to more nodes, and then one pod after the other moves
	// there. Each move restarts a running pod. Pace uses the Eviction API, so PodDisruptionBudgets
	// hold, and it never evicts a pod that has an annotation against disruption, or local storage.
	Rebalance bool `json:"rebalance,omitempty"`
}

// Waves limit how many nodes, zones or egress groups pull for a workload at once.
type Waves struct {
	// By is Node, Zone or Egress. Default Node.
	By WaveBy `json:"by,omitempty"`
	// Size is how many pull at once. 0: as many as the registry's limit allows.
	// +kubebuilder:validation:Minimum=0
	Size int32 `json:"size,omitempty"`
	// Canary is how many pods of a revision must have their images before others start.
	// +kubebuilder:validation:Minimum=0
	Canary int32 `json:"canary,omitempty"`
}

// Nodes says whether new nodes wait.
type Nodes struct {
	// Hold keeps pods off new nodes until the limit allows what the DaemonSets pull there. For that
	// a node gets a taint before it is ready, or registers with one.
	Hold bool `json:"hold,omitempty"`
	// Size is how many new nodes pull at once. 0: as many as the registry's limit allows.
	// +kubebuilder:validation:Minimum=0
	Size int32 `json:"size,omitempty"`
	// MaxHold is how long a node waits at most after it was created. It must be less than the time
	// that the autoscaler gives a node to start. Default 10m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s') && duration(self) <= duration('24h')",message="nodes.maxHold must be a duration above zero and at most 24h"
	MaxHold *metav1.Duration `json:"maxHold,omitempty"`
	// PauseDisruption lets Karpenter replace only as many nodes at once as the limits of registries
	// pay for. Pace adds a disruption budget to NodePools for that, and removes it again. It needs
	// the role of `install --node-waves`.
	PauseDisruption bool `json:"pauseDisruption,omitempty"`
}

// Rollouts says what Pace does to Argo Rollouts.
type Rollouts struct {
	// AbortBadImage aborts a Rollout if one of its images is missing, denied or for another
	// platform. It works without an analysis too, and when Argo does not look at the analysis
	// because pods are missing (subset routing of Istio). It needs the role of
	// manifests/integrations/argo-rollouts, and mode Enforce.
	AbortBadImage bool `json:"abortBadImage,omitempty"`
}

// PauseOn says when failing pulls pause a workload.
type PauseOn struct {
	// FailureRate is how many pods of a sample must fail, such as "20%". Default 20%.
	// +kubebuilder:validation:XValidation:rule="type(self) == string ? self.matches('^([0-9]|[1-9][0-9]|100)%$') : type(self) == int && self >= 0 && self <= 100",message="pauseOn.failureRate must be a percentage such as 20%, of 0% to 100%"
	FailureRate *intstr.IntOrString `json:"failureRate,omitempty"`
	// MinPods is how many pods a sample has at least. Default 5.
	// +kubebuilder:validation:Minimum=1
	MinPods *int32 `json:"minPods,omitempty"`
	// Window is the time that a sample covers. Default 2m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s') && duration(self) <= duration('24h')",message="pauseOn.window must be a duration above zero and at most 24h"
	Window *metav1.Duration `json:"window,omitempty"`
	// ResumeBelow is the failure rate below which the workload goes on. Default 5%.
	// +kubebuilder:validation:XValidation:rule="type(self) == string ? self.matches('^([0-9]|[1-9][0-9]|100)%$') : type(self) == int && self >= 0 && self <= 100",message="pauseOn.resumeBelow must be a percentage such as 20%, of 0% to 100%"
	ResumeBelow *intstr.IntOrString `json:"resumeBelow,omitempty"`
}

// PacePolicyStatus says what the policy does now.
type PacePolicyStatus struct {
	// Held is how many pods wait because of the policy.
	Held int32 `json:"held,omitempty"`
	// Shadow is what the policy would have done, counted in mode Shadow. It stays when the mode
	// changes.
	Shadow *ShadowStatus `json:"shadow,omitempty"`
	// Slipped is how many living pods the webhook never saw, although the policy covers them. They
	// started as if Pace were not there.
	Slipped int32 `json:"slipped,omitempty"`
	// NewestSlipped names the newest pods that the webhook never saw, as namespace/name.
	// +kubebuilder:validation:MaxItems=5
	NewestSlipped []string `json:"newestSlipped,omitempty"`
	// GateAskedAt is when Pace last sent a dry-run pod through the API server, to see whether it
	// comes back with the gate.
	GateAskedAt *metav1.Time `json:"gateAskedAt,omitempty"`
	// Conditions are Ready, GateActive and NoneSlipped, NodesHeld if the policy holds nodes, and
	// Overlapped if an older policy counts for some of its pods.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// ObservedGeneration is the generation of the spec that this status is about.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// ShadowStatus is what a policy in mode Shadow would have done.
type ShadowStatus struct {
	// Since is when the counting began.
	Since metav1.Time `json:"since"`
	// What was counted since then.
	ShadowCounts `json:",inline"`
	// Hours are the last hours that have counts, a day at most.
	// +kubebuilder:validation:MaxItems=25
	Hours []ShadowHour `json:"hours,omitempty"`
	// Workloads are those with the most pods that would have waited, the most first.
	// +kubebuilder:validation:MaxItems=10
	Workloads []ShadowWorkload `json:"workloads,omitempty"`
	// Holds say which pods would wait now, in the order in which they would start. There are ten at
	// most.
	// +kubebuilder:validation:MaxItems=10
	Holds []ShadowHold `json:"holds,omitempty"`
}

// ShadowCounts are what Pace counted in mode Shadow.
type ShadowCounts struct {
	// Pods is how many pods would have waited. The first decision after Pace saw them did not let
	// them start.
	Pods int64 `json:"pods,omitempty"`
	// Rollouts is how many revisions of workloads would have had waiting pods.
	Rollouts int64 `json:"rollouts,omitempty"`
	// HeldForNothing is how many pods would have waited for nothing: their images were on the node
	// already, or their pulls cost nothing.
	HeldForNothing int64 `json:"heldForNothing,omitempty"`
	// Throttled is how many pulls for pods of the policy were refused with 429.
	Throttled int64 `json:"throttled,omitempty"`
	// Saved is how many refusals with 429 Pace would have prevented, as the pods would still have
	// waited.
	Saved int64 `json:"saved,omitempty"`
	// Paged is how many pods would have waited for 15 minutes. Then the usual alert KubePodNotReady
	// fires.
	Paged int64 `json:"paged,omitempty"`
	// LongestSeconds is the longest time that a pod would have waited.
	LongestSeconds int64 `json:"longestSeconds,omitempty"`
	// LongestWorkload is the workload whose pod would have waited longest, as Kind/namespace/name.
	LongestWorkload string `json:"longestWorkload,omitempty"`
}

// ShadowHour has the counts of one hour.
type ShadowHour struct {
	// Start is when the hour began.
	Start metav1.Time `json:"start"`
	// What was counted in it.
	ShadowCounts `json:",inline"`
}

// ShadowWorkload is how many pods of a workload would have waited.
type ShadowWorkload struct {
	// Workload is Kind/namespace/name.
	Workload string `json:"workload"`
	Pods     int64  `json:"pods"`
}

// ShadowHold is pods of one workload that would wait now for one Reason.
type ShadowHold struct {
	// Workload is Kind/namespace/name.
	Workload string `json:"workload"`
	Pods     int64  `json:"pods"`
	// Reason says why the pods would wait.
	Reason string `json:"reason"`
	// Message says in words and numbers why the pods would wait.
	Message string `json:"message"`
	// Since is when the oldest of the pods was created.
	Since metav1.Time `json:"since"`
	// Expected is when the last of the pods would start, if that is known.
	Expected *Forecast `json:"expected,omitempty"`
}
