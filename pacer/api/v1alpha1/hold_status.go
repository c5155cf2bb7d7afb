package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// HoldsStatus says why the pods of each workload are held. It is current within seconds, whereas the
// conditions of thousands of held pods take minutes to write.
type HoldsStatus struct {
	// ChangedAt is when Entries last changed. A pod's condition that is newer takes precedence.
	ChangedAt metav1.Time `json:"changedAt"`
	// Entries has one entry for each of the first 100 held workloads, in the order of release. The
	// remaining workloads share one entry for each account and reason.
	// +kubebuilder:validation:MaxItems=200
	Entries []HoldEntry `json:"entries"`
}

// HoldEntry describes pods that are held for the same reason.
type HoldEntry struct {
	// Reason is why the pods are held, such as WaitingForBudget.
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason"`
	// Account is the account that the pods wait for, if they wait for one.
	Account string `json:"account,omitempty"`
	// Workloads identifies the pods' workloads as Kind/namespace/name.
	Workloads []string `json:"workloads,omitempty"`
	// Unnamed is the number of further workloads, whose names do not fit in the status.
	Unnamed int32 `json:"unnamed,omitempty"`
	// Pods is the number of held pods.
	Pods int32 `json:"pods"`
	// Message explains the hold of a single workload with current figures. Errors that concern only
	// the workload are left to the conditions of its pods.
	Message string `json:"message,omitempty"`
	// Expected is when the last of the pods is expected to start.
	Expected *Forecast `json:"expected,omitempty"`
}
