package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// PrePull brings images to nodes before pods need them, with pulls that nobody else waits for. A
// release that comes after it starts at once.
//
// +kubebuilder:object:generate=false
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,path=prepulls,categories=pace
// +kubebuilder:printcolumn:name="Workload",type=string,JSONPath=`.spec.workload.name`
// +kubebuilder:printcolumn:name="Nodes",type=integer,JSONPath=`.status.nodes`
// +kubebuilder:printcolumn:name="Have It",type=integer,JSONPath=`.status.ready`
// +kubebuilder:printcolumn:name="Failing",type=integer,JSONPath=`.status.failing`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Status",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type PrePull struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec PrePullSpec `json:"spec"`
	// +kubebuilder:default={conditions:{{type:"Ready",status:"Unknown",reason:"Created",message:"Pace has not looked at it yet.",lastTransitionTime:"1970-01-01T00:00:00Z"}}}
	Status PrePullStatus `json:"status,omitempty"` // has a default because Flux takes an object without a status for ready
}

// PrePullList is a list of PrePulls.
//
// +kubebuilder:object:generate=false
type PrePullList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []PrePull `json:"items"`
}

// PrePullSpec says which images go to which nodes.
//
// +kubebuilder:validation:XValidation:rule="has(self.workload) || has(self.images) && size(self.images) > 0 || has(self.newNodes) && self.newNodes",message="name a workload, images, or both; or set newNodes"
// +kubebuilder:validation:XValidation:rule="!(has(self.newNodes) && self.newNodes) || !has(self.workload) && !has(self.images) && !has(self.nodes)",message="newNodes finds workloads and nodes itself: name none"
// +kubebuilder:validation:XValidation:rule="has(self.workload) || !has(self.images) || self.images.all(i, !has(i.container))",message="images.container is a container of the workload: name that too"
type PrePullSpec struct {
	// Workload is the workload whose next pods need the images. Its nodes, pull secrets and
	// tolerations count.
	Workload *PrePullWorkload `json:"workload,omitempty"`
	// Images are the images to bring. The workload's own images come too, except those that are
	// replaced here.
	// +kubebuilder:validation:MaxItems=20
	Images []PrePullImage `json:"images,omitempty"`
	// Nodes is how many nodes get the images, or All for all nodes that the pods may use. Default:
	// the nodes on which the workload runs, but at least three. Without a workload the default is
	// All.
	// +kubebuilder:validation:XValidation:rule="type(self) == string ? self == 'All' : type(self) == int && self >= 1 && self <= 100000",message="nodes must be a number from 1 to 100000, or All"
	Nodes *intstr.IntOrString `json:"nodes,omitempty"`
	// Keep goes on when all nodes have the images, for nodes that join later.
	Keep bool `json:"keep,omitempty"`
	// NewNodes brings images to each node that joins: those that Deployments, StatefulSets and
	// Rollouts of this namespace run in its pool, the most used first. It does so for an hour, and
	// only while half of the registry's limit is left. It goes on until the PrePull is deleted.
	NewNodes bool `json:"newNodes,omitempty"`
	// NodeSelector is added to that of the workload. If both name a label, this one counts.
	// +kubebuilder:validation:MaxProperties=20
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// Tolerations are added to those of the workload.
	// +kubebuilder:validation:MaxItems=20
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`
	// ImagePullSecrets of this namespace are added to those of the workload.
	// +kubebuilder:validation:MaxItems=20
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`
	// TTLSecondsAfterFinished is after how many seconds the PrePull is deleted, once all nodes had
	// the images. By default it stays.
	// +kubebuilder:validation:Minimum=0
	TTLSecondsAfterFinished *int32 `json:"ttlSecondsAfterFinished,omitempty"`
}

// AllNodes is the value of spec.nodes for every node that the pods may use.
const AllNodes = "All"

// PrePullWorkload names a workload in the namespace of the PrePull.
type PrePullWorkload struct {
	// +kubebuilder:validation:Enum=Deployment;StatefulSet;DaemonSet;Rollout
	// +kubebuilder:default=Deployment
	Kind string `json:"kind,omitempty"`
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// PrePullImage is an image to bring.
type PrePullImage struct {
	// Container is the container of the workload whose image this one replaces. Empty: it replaces
	// none.
	// +kubebuilder:validation:MaxLength=63
	Container string `json:"container,omitempty"`
	// Image is the image as in a pod, such as docker.io/acme/api:2.4.1.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Image string `json:"image"`
}

// PrePullStatus says how many nodes have the images.
type PrePullStatus struct {
	// Nodes is how many nodes are to have the images.
	Nodes int32 `json:"nodes,omitempty"`
	// Ready is how many nodes have the images.
	Ready int32 `json:"ready,omitempty"`
	// Waiting is how many nodes wait for the registry's limit.
	Waiting int32 `json:"waiting,omitempty"`
	// Pulling is how many nodes pull now.
	Pulling int32 `json:"pulling,omitempty"`
	// Failing is how many nodes cannot pull.
	Failing int32 `json:"failing,omitempty"`
	// LeftOut is how many nodes get nothing now: they are not ready, cordoned, about to leave,
	// short of disk space, or take no more pods.
	LeftOut int32 `json:"leftOut,omitempty"`
	// Failures are some of the failed pulls, with the cause.
	// +kubebuilder:validation:MaxItems=5
	Failures []PrePullFailure `json:"failures,omitempty"`
	// Expected is when the last node may have the images, if that is known.
	Expected *Forecast `json:"expected,omitempty"`
	// FinishedAt is when all nodes had the images.
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`
	// Conditions has Ready, which is True when all nodes have the images.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// ObservedGeneration is the generation of the spec that this status is about.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// PrePullFailure is an image that a node cannot pull.
type PrePullFailure struct {
	Node  string `json:"node"`
	Image string `json:"image"`
	// Class is the kind of failure, such as NotFound.
	Class string `json:"class"`
	// Message is what the node said.
	Message string `json:"message"`
}
