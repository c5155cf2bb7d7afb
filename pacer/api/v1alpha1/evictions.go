package v1alpha1

// EvictionReason says why Pace evicted a pod. It is the reason of the Event on the pod, and the label of the metric
// pullpace_evictions_total.
type EvictionReason string

const (
	// EvictedToCachedImage says that the pod's pull was throttled, and that another node has the image.
	EvictedToCachedImage EvictionReason = "EvictedToCachedImage"
	// EvictedToRetryPull says that the pod was in back-off, and that the registry has quota again.
	EvictedToRetryPull EvictionReason = "EvictedToRetryPull"
	// EvictedSuperseded says that the pod could not pull the image of a revision that its StatefulSet has left.
	EvictedSuperseded EvictionReason = "EvictedSuperseded"
)

// EvictionReasons returns all reasons for which Pace evicts pods.
func EvictionReasons() []EvictionReason {
	return []EvictionReason{EvictedToCachedImage, EvictedToRetryPull, EvictedSuperseded}
}
