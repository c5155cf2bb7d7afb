package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// WorkloadEvictions records Pace's recent evictions in one workload.
type WorkloadEvictions struct {
	// Workload identifies the workload as Kind/namespace/name.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload"`
	// Count is the number of pods whose eviction Pace requested in the hour up to Last.
	Count int32 `json:"count"`
	// Last is the time of the latest request.
	Last metav1.Time `json:"last"`
	// Earlier tells when those requests were made. Without it, all count until an hour after Last.
	Earlier *EarlierEvictions `json:"earlier,omitempty"`
	// Pods is the size of the workload, which sets the limit for Count.
	Pods int32 `json:"pods"`
	// Rebalancing is ignored, and Pace does not set it.
	Rebalancing *RebalancingStatus `json:"rebalancing,omitempty"`
}

// EarlierEvictions divides a workload's recent evictions into periods of five minutes.
type EarlierEvictions struct {
	// Counts lists the requests in each earlier period, the latest period first.
	// +kubebuilder:validation:MaxItems=12
	Counts []int32 `json:"counts"`
}

// RebalancingStatus is ignored. It is part of the schema because stored PullBudgets may have it.
type RebalancingStatus struct {
	// Revision is ignored.
	Revision string `json:"revision,omitempty"`
	// Pod is ignored.
	Pod string `json:"pod,omitempty"`
	// Node is ignored.
	Node string `json:"node,omitempty"`
	// Pods is ignored.
	Pods int32 `json:"pods"`
	// Pairs is ignored.
	Pairs int64 `json:"pairs"`
	// Failures is ignored.
	Failures int32 `json:"failures,omitempty"`
	// Avoid is ignored.
	Avoid string `json:"avoid,omitempty"`
}

// NotEvictedStatus lists the workloads whose waiting pods Pace does not replace, although new pods
// would start sooner.
type NotEvictedStatus struct {
	// Workloads is the number of such workloads.
	Workloads int32 `json:"workloads"`
	// Worst lists the workloads with the most waiting pods.
	// +kubebuilder:validation:MaxItems=10
	Worst []NotEvictedWorkload `json:"worst"`
}

// NotEvictedWorkload is a workload whose waiting pods Pace does not replace.
type NotEvictedWorkload struct {
	// Workload identifies the workload as Kind/namespace/name.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload"`
	// Pods is the number of waiting pods.
	Pods int32 `json:"pods"`
	// Obstacle says why Pace does not evict the oldest of them, such as Protected or LimitReached.
	Obstacle string `json:"obstacle"`
	// BlockedUntil is when the obstacle ends, if that is known.
	BlockedUntil *metav1.Time `json:"blockedUntil,omitempty"`
}

// NewNotEvictedStatus returns the number of workloads with blocked evictions and the first of them, or nil if there are none.
func NewNotEvictedStatus(blocked []engine.BlockedEviction) *NotEvictedStatus {
	if len(blocked) == 0 {
		return nil
	}
	s := &NotEvictedStatus{Workloads: int32(len(blocked))}
	for _, b := range blocked[:min(len(blocked), MostAtRisk)] {
		s.Worst = append(s.Worst, NotEvictedWorkload{
			Workload: b.Workload, Pods: int32(b.Pods), Obstacle: string(b.Obstacle), BlockedUntil: orNil(b.Until, metav1.NewTime),
		})
	}
	return s
}

// NewWorkloadEvictions returns a record as it is stored. The API keeps whole seconds, so the time is rounded up.
func NewWorkloadEvictions(record engine.EvictionRecord) WorkloadEvictions {
	last := record.Last.Add(time.Second - 1).Truncate(time.Second)
	out := WorkloadEvictions{Workload: record.Workload, Count: int32(record.Count), Last: metav1.NewTime(last), Pods: int32(record.Pods)}
	var counts []int32
	for i, count := range record.Earlier {
		counts = append(counts, int32(count))
		if count > 0 {
			out.Earlier = &EarlierEvictions{Counts: counts[:i+1]}
		}
	}
	return out
}

// EvictionRecords returns what the engine needs to keep evictions within their limit after a restart.
func (b *PullBudget) EvictionRecords() (records []engine.EvictionRecord) {
	for _, w := range b.Status.Evictions {
		record := engine.EvictionRecord{Workload: w.Workload, Count: int(w.Count), First: w.Last.Time, Last: w.Last.Time, Pods: int(w.Pods)}
		if len(b.Status.Accounts) > 0 {
			record.Account = core.AccountID(b.Status.Accounts[0].Account)
		}
		if w.Earlier != nil {
			for i := range min(len(w.Earlier.Counts), len(record.Earlier)) {
				record.Earlier[i] = int(w.Earlier.Counts[i])
			}
		}
		records = append(records, record)
	}
	return records
}
