package v1alpha1

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// ScaleUpStatus is the state of a pool that grows while pulls are short. A pool is the set of nodes
// that pods with the same node selector, node affinity and tolerations can use.
type ScaleUpStatus struct {
	// Pool is Pace's identifier for the pool.
	Pool string `json:"pool"`
	// Name is the name of the pool's NodePool or node group, if that is known. Several pools can have
	// the same name.
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`
	// Account is an account that is short of pulls, and that the pods use.
	Account string `json:"account"`
	// State is WaitingForQuota, NodesRequested, NodesComing, Unanswered, MarksIgnored, Unguarded or
	// Finished.
	// +kubebuilder:validation:Pattern=`^[A-Za-z]{1,64}$`
	State string `json:"state"`
	// Since is when the state began.
	Since *metav1.Time `json:"since,omitempty"`
	// Deadline is when the state ends at the latest.
	Deadline *metav1.Time `json:"deadline,omitempty"`
	// AwaitedSince is when pods began to wait for the next node. A repeated request does not reset it.
	AwaitedSince *metav1.Time `json:"awaitedSince,omitempty"`
	// TimesIgnored is how many times in a row the autoscaler added no node for gated pods.
	TimesIgnored int32 `json:"timesIgnored,omitempty"`
	// Workload identifies one of the waiting workloads as Kind/namespace/name.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload,omitempty"`
	// Waiting is the number of gated pods that wait for a node.
	Waiting int32 `json:"waiting,omitempty"`
	// Marked is how many of the waiting pods are marked as unschedulable, so that the autoscaler adds
	// nodes for them.
	Marked int32 `json:"marked,omitempty"`
	// Unguarded counts, by reason, the pods of this scale-up that asked for nodes without a scheduling
	// gate. Pace could not group them to save pulls.
	// +kubebuilder:validation:MaxItems=16
	Unguarded []UnguardedPods `json:"unguarded,omitempty"`
}

// UnguardedPods counts the pods that passed a scale-up unguarded for one reason.
type UnguardedPods struct {
	// Reason is NotOptedIn, ShadowMode, NeverHeld, NotPlaced, OnePodPerNode, Unpredictable, TurnedOff,
	// AutoscalerUnknown, NoNodeCame, AmongReplacements or ReleasedEarlier.
	// +kubebuilder:validation:Pattern=`^[A-Za-z]{1,64}$`
	Reason string `json:"reason"`
	// Pods is the number of pods.
	Pods int32 `json:"pods"`
	// Workload identifies one of their workloads as Kind/namespace/name.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload,omitempty"`
}

// BootTime is how long before their quota Pace asks for the nodes of a pool.
type BootTime struct {
	// Pool is the name of the NodePool or node group.
	// +kubebuilder:validation:MaxLength=253
	Pool string `json:"pool"`
	// Took is the shortest time from a request for nodes until the first of them accepted pods.
	Took metav1.Duration `json:"took"`
}

// NewBootTimes returns boot times as they are stored.
func NewBootTimes(boots []engine.BootTime) []BootTime {
	return convertAll(boots, func(b engine.BootTime) BootTime {
		return BootTime{Pool: truncate(b.Pool, maxPoolName), Took: metav1.Duration{Duration: b.Took}}
	})
}

// BootTimes returns the boot times that the last leader had measured.
func (b *PullBudget) BootTimes() []engine.BootTime {
	return convertAll(b.Status.BootTimes, func(b BootTime) engine.BootTime { return engine.BootTime{Pool: b.Pool, Took: b.Took.Duration} })
}

// BootTimeOf returns how long the controller takes the nodes of a pool to boot.
func BootTimeOf(budgets []PullBudget, pool string) time.Duration {
	for i := range budgets {
		for _, boot := range budgets[i].Status.BootTimes {
			if boot.Pool == pool {
				return boot.Took.Duration
			}
		}
	}
	return engine.AssumedBoot
}

// These are the bounds of the schema. The API server rejects a status that exceeds one, and no pod is released without a status.
const (
	mostScaleUps         = 100
	mostUnguardedReasons = 16
	maxPoolName          = 253
	maxWorkloadName      = 600
)

// NewScaleUpStatuses returns records as they are stored. If there are too many, it keeps those that the next leader needs most.
func NewScaleUpStatuses(records []engine.ScaleUp) []ScaleUpStatus {
	if len(records) > mostScaleUps {
		records = slices.SortedStableFunc(slices.Values(records), func(a, b engine.ScaleUp) int {
			return cmp.Compare(storageRank(a.State), storageRank(b.State))
		})
		records = records[:mostScaleUps]
	}
	statuses := convertAll(records, newScaleUpStatus)
	slices.SortFunc(statuses, func(a, b ScaleUpStatus) int { return cmp.Compare(a.Pool, b.Pool) })
	return statuses
}

// storageRank is lowest for the states whose loss would make pods wait again.
func storageRank(state engine.ScaleUpState) int {
	switch state {
	case engine.ScaleUpNodesRequested, engine.ScaleUpNodesComing:
		return 0
	case engine.ScaleUpUnanswered, engine.ScaleUpMarksIgnored:
		return 1
	case engine.ScaleUpFinished:
		return 3
	}
	return 2
}

func newScaleUpStatus(record engine.ScaleUp) ScaleUpStatus {
	// The API keeps whole seconds. Rounding down lengthens no wait.
	wholeSeconds := func(t time.Time) *metav1.Time { return orNil(t.Truncate(time.Second), metav1.NewTime) }
	status := ScaleUpStatus{
		Pool:         string(record.Pool),
		Name:         truncate(record.Name, maxPoolName),
		Account:      string(record.Account),
		State:        string(record.State),
		Since:        wholeSeconds(record.Since),
		Deadline:     wholeSeconds(record.Deadline),
		AwaitedSince: wholeSeconds(record.AwaitedSince),
		TimesIgnored: count32(record.TimesIgnored),
		Workload:     truncate(record.Workload, maxWorkloadName),
		Waiting:      count32(record.Waiting),
		Marked:       count32(record.Marked),
	}
	for _, pods := range record.Unguarded[:min(len(record.Unguarded), mostUnguardedReasons)] {
		status.Unguarded = append(status.Unguarded, UnguardedPods{
			Reason:   string(pods.Reason),
			Pods:     count32(pods.Pods),
			Workload: truncate(pods.Workload, maxWorkloadName),
		})
	}
	return status
}

// truncate cuts a text to at most n bytes. An owner reference, and so the name of a workload, can have any length.
func truncate(text string, n int) string {
	return strings.ToValidUTF8(text[:min(len(text), n)], "")
}

// ScaleUpRecords returns what the engine needs to keep the deadlines of scale-ups after a restart.
func (b *PullBudget) ScaleUpRecords() []engine.ScaleUp {
	return convertAll(b.Status.ScaleUps, ScaleUpStatus.record)
}

func (s ScaleUpStatus) record() engine.ScaleUp {
	record := engine.ScaleUp{
		Pool:         core.PoolID(s.Pool),
		Name:         s.Name,
		Account:      core.AccountID(s.Account),
		State:        engine.ScaleUpState(s.State),
		Since:        ptr.Deref(s.Since, metav1.Time{}).Time,
		Deadline:     ptr.Deref(s.Deadline, metav1.Time{}).Time,
		AwaitedSince: ptr.Deref(s.AwaitedSince, metav1.Time{}).Time,
		TimesIgnored: int(max(s.TimesIgnored, 0)),
		Workload:     s.Workload,
		Waiting:      int(max(s.Waiting, 0)),
		Marked:       int(max(s.Marked, 0)),
	}
	for _, pods := range s.Unguarded {
		record.Unguarded = append(record.Unguarded, engine.UnguardedPods{
			Reason:   engine.UnguardedReason(pods.Reason),
			Pods:     int(max(pods.Pods, 0)),
			Workload: pods.Workload,
		})
	}
	return record
}
