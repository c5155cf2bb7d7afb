package pullfirst

import "time"

// A rolling update that deletes first creates a pod as soon as it has asked for the deletion of another. That replacement stays gated
// for as long as it would be an extra pod, or could not use the node that has pulled for it.

// OldPod is the state of the pod for which a replacement waits.
type OldPod string

const (
	// OldPodRuns says that its deletion is not judged yet, or is released and not repeated yet. That lasts at most AskedWithin.
	OldPodRuns OldPod = "Runs"
	// OldPodKept says that its deletion is held. The wait has the deadline of that hold.
	OldPodKept OldPod = "Kept"
	// OldPodExits says that it is terminating, and blocks the node. That lasts at most until ExitsWithin after its grace period.
	OldPodExits OldPod = "Exits"
)

// ExitsWithin is how long a kubelet may take to report that it has killed a pod.
const ExitsWithin = 10 * time.Second

// Wait says why a replacement stays gated. It is zero if it does not.
type Wait struct {
	For OldPod
	// Until is the deadline. It is zero only while the old pod is kept because a pre-pull fails.
	Until time.Time
}
