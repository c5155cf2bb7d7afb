package v1alpha1

import (
	"errors"
	"time"
)

// DeletionState is how far the hold of a deletion is.
//
// +kubebuilder:object:generate=false
type DeletionState string

const (
	// DeletionQueued says that the pull for the replacement waits in the queue, for example for quota.
	DeletionQueued DeletionState = "Queued"
	// DeletionPulling says that a node pulls the replacement's images, or has them and waits for the nodes of other pods.
	DeletionPulling DeletionState = "Pulling"
	// DeletionFailing says that a node fails to pull an image of the replacement, and not because of a rate limit. The hold has no
	// deadline meanwhile, unless [DeletionMark.Expires].
	DeletionFailing DeletionState = "Failing"
	// DeletionReleased says that the deletion passes.
	DeletionReleased DeletionState = "Released"
	// DeletionPulled is no hold. It says that the pod's node has pulled ahead, so that its deletion need not wait for a download.
	DeletionPulled DeletionState = "Pulled"
)

// DeletionMark is the value of AnnotationDeletion. The webhook writes it before it denies a deletion, and the controller keeps it
// current.
//
// +kubebuilder:object:generate=false
type DeletionMark struct {
	// Revision identifies the pod template of the replacement. The mark says nothing about a deletion for another template. For a
	// held eviction it is DrainRevision.
	Revision string `json:"revision"`
	// Since is when the deletion was first denied, or when the pod was marked without a denial.
	Since time.Time     `json:"since"`
	State DeletionState `json:"state"`
	// Risk says why the webhook held the deletion, such as QuotaShort.
	Risk string `json:"risk,omitempty"`
	// Images is ignored. Stored marks may have it.
	Images []AdmittedImage `json:"images,omitempty"`
	// Node pulls for the replacement. It is empty until the controller has chosen one.
	Node string `json:"node,omitempty"`
	// Pulls identifies the images and credentials with which the node has pulled ahead. It is set only in the state Pulled. Empty:
	// the replacement may go to another node.
	Pulls string `json:"pulls,omitempty"`
	// Failure is the pull that fails there.
	Failure FailedPull `json:"failure,omitzero"`
	// Reason says why the deletion was released. In the state Failing, it is NotPrePulled, ReplacementRejected or empty. In the
	// state Pulling, it is AwaitsSibling or empty.
	Reason string `json:"reason,omitempty"`
	// WokenAt is when the controller last changed the mark so that the pod's owner tries the deletion again.
	WokenAt time.Time `json:"wokenAt,omitzero"`
	// Drain is a drain that waits for this failing rollout. It may evict another pod of the workload than the marked one.
	Drain WaitingDrain `json:"drain,omitzero"`
	// ViaStatus says that the mark was written through the status subresource, because an update of the pod failed. The replacement then
	// gets no scheduling gate, since only such an update could remove it.
	ViaStatus bool `json:"viaStatus,omitempty"`
}

// WaitingDrain is the drain of a node from which an eviction was denied.
//
// +kubebuilder:object:generate=false
type WaitingDrain struct {
	Node string `json:"node"`
	// Since is when the first eviction was denied, and Until is when maxDrainHold ends.
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
}

// FailedPull is an image that a node cannot pull, with the class of the failure.
//
// +kubebuilder:object:generate=false
type FailedPull struct {
	Image string `json:"image"`
	Class string `json:"class"`
}

// DrainRevision is the revision in the mark of a pod whose eviction is held.
const DrainRevision = "drain"

// Drains reports whether the mark is that of a held eviction.
func (m DeletionMark) Drains() bool { return m.Revision == DrainRevision }

// NotPrePulled is the Reason of a failing hold that has no pre-pull pod, and rests on a probe or on an earlier failure.
const NotPrePulled = "NotPrePulled"

// ReplacementRejected is the Reason of a failing hold whose replacement the API server would not create.
const ReplacementRejected = "ReplacementRejected"

// AwaitsSibling is the Reason of a hold that only waits for another workload of the same owner to restart.
const AwaitsSibling = "AwaitsSibling"

// EventUnprotected is the reason of the Event on a workload whose pod was deleted without a hold, because it accepted no mark
// or its Recreate Deployment could not get its ReplicaSet.
const EventUnprotected = "Unprotected"

// Expires reports whether the deadline of the hold applies. Only the failing pre-pull of a rollout suspends it.
func (m DeletionMark) Expires() bool {
	return m.State != DeletionFailing || m.Drains() || m.Reason == NotPrePulled || m.Reason == ReplacementRejected
}

// AdmittedImage is an entry of the ignored [DeletionMark.Images].
//
// +kubebuilder:object:generate=false
type AdmittedImage struct {
	Image string `json:"image"`
	// Always says that its imagePullPolicy is Always.
	Always bool `json:"always,omitempty"`
}

func (m DeletionMark) String() string { return Mark(m) }

// ParseDeletionMark reads the value of an annotation. With an error the mark is zero.
func ParseDeletionMark(value string) (DeletionMark, error) {
	return parseMark("deletion mark", value, func(m DeletionMark) error {
		if m.Revision == "" || m.Since.IsZero() {
			return errors.New("it has no revision or no time")
		}
		return nil
	})
}
