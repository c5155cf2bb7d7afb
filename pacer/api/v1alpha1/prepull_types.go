package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// PrePull pulls images onto nodes before pods need them, using only spare quota. A rollout of
// these images then starts without waiting for pulls.
//
// +kubebuilder:object:root=true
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
// +kubebuilder:object:root=true
type PrePullList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []PrePull `json:"items"`
}

// PrePullSpec selects the images to pre-pull and the nodes that get them.
//
// +kubebuilder:validation:XValidation:rule="has(self.workload) || has(self.images) && size(self.images) > 0 || has(self.newNodes) && self.newNodes",message="name a workload, images, or both; or set newNodes"
// +kubebuilder:validation:XValidation:rule="!(has(self.newNodes) && self.newNodes) || !has(self.workload) && !has(self.images) && !has(self.nodes)",message="newNodes selects workloads and nodes itself, so do not name any"
// +kubebuilder:validation:XValidation:rule="has(self.workload) || !has(self.images) || self.images.all(i, !has(i.container))",message="images.container names a container, so spec.workload is required"
type PrePullSpec struct {
	// Workload is the workload whose future pods need the images. The pre-pull uses that workload's
	// nodes, pull secrets and tolerations.
	Workload *PrePullWorkload `json:"workload,omitempty"`
	// Images lists the images to pre-pull. The workload's current images are pre-pulled too, except
	// where an entry names a container and so replaces its image.
	// +kubebuilder:validation:MaxItems=20
	Images []PrePullImage `json:"images,omitempty"`
	// Nodes is the number of nodes that get the images, or All for every node that the pods can run
	// on. By default, the nodes that run the workload get the images, with a minimum of three nodes.
	// If no workload is named, the default is All.
	// +kubebuilder:validation:XValidation:rule="type(self) == string ? self == 'All' : type(self) == int && self >= 1 && self <= 100000",message="nodes must be a number from 1 to 100000, or All"
	Nodes *intstr.IntOrString `json:"nodes,omitempty"`
	// Keep keeps the PrePull active after all nodes have the images, so that nodes that join later get
	// them too.
	Keep bool `json:"keep,omitempty"`
	// NewNodes pre-pulls images onto each new node. Pace picks the images that this namespace's
	// Deployments, StatefulSets and Rollouts run in the node's pool, starting with the most used. Pace
	// pre-pulls only during a node's first hour, and only while at least half of the registry's quota
	// remains. The PrePull stays active until it is deleted.
	NewNodes bool `json:"newNodes,omitempty"`
	// NodeSelector is merged with the workload's node selector. If both selectors set the same label,
	// the PrePull's value takes precedence.
	// +kubebuilder:validation:MaxProperties=20
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// Tolerations are added to the workload's tolerations.
	// +kubebuilder:validation:MaxItems=20
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`
	// ImagePullSecrets are Secrets in this namespace that are added to the workload's pull secrets.
	// +kubebuilder:validation:MaxItems=20
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`
	// TTLSecondsAfterFinished deletes the PrePull this many seconds after all nodes have the images.
	// By default, the PrePull is not deleted.
	// +kubebuilder:validation:Minimum=0
	TTLSecondsAfterFinished *int32 `json:"ttlSecondsAfterFinished,omitempty"`
}

// AllNodes is the value of spec.nodes for every node that the pods may use.
const AllNodes = "All"

// PrePullWorkload names a workload in the namespace of the PrePull.
type PrePullWorkload struct {
	// Kind is the kind of the workload. Defaults to Deployment.
	// +kubebuilder:validation:Enum=Deployment;StatefulSet;DaemonSet;Rollout
	// +kubebuilder:default=Deployment
	Kind string `json:"kind,omitempty"`
	// Name is the name of the workload, which must be in the PrePull's namespace.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// PrePullImage is an image to pre-pull.
type PrePullImage struct {
	// Container is the name of a container in the workload. This image is pre-pulled instead of that
	// container's current image. If no container is named, the image is pre-pulled in addition to the
	// workload's images.
	// +kubebuilder:validation:MaxLength=63
	Container string `json:"container,omitempty"`
	// Image is an image reference, such as docker.io/acme/api:2.4.1.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Image string `json:"image"`
}

// PrePullStatus reports the progress of a PrePull.
type PrePullStatus struct {
	// Nodes is the number of nodes that should have the images.
	Nodes int32 `json:"nodes,omitempty"`
	// Ready is the number of nodes that have the images.
	Ready int32 `json:"ready,omitempty"`
	// Waiting is the number of nodes that are waiting for quota.
	Waiting int32 `json:"waiting,omitempty"`
	// Pulling is the number of nodes that are pulling now.
	Pulling int32 `json:"pulling,omitempty"`
	// Failing is the number of nodes whose pulls are failing.
	Failing int32 `json:"failing,omitempty"`
	// LeftOut is the number of nodes that are skipped for now because they are not ready, cordoned,
	// about to be removed, low on disk space or at their pod limit.
	LeftOut int32 `json:"leftOut,omitempty"`
	// Failures lists some of the failed pulls and their causes.
	// +kubebuilder:validation:MaxItems=5
	Failures []PrePullFailure `json:"failures,omitempty"`
	// Expected is when the last node is expected to have the images, if known.
	Expected *Forecast `json:"expected,omitempty"`
	// FinishedAt is when all nodes had the images.
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`
	// Conditions contains Ready, which is True when all nodes have the images.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// ObservedGeneration is the generation of the spec that this status describes.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// PrePullFailure is an image that a node cannot pull.
type PrePullFailure struct {
	// Node is the node on which the pull failed.
	Node string `json:"node"`
	// Image is the image that could not be pulled.
	Image string `json:"image"`
	// Class is the kind of failure, such as NotFound.
	Class string `json:"class"`
	// Message is the error that the kubelet reported.
	Message string `json:"message"`
}
