package kube

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/deletions"
	"github.com/pullpace/pace/internal/kube/tracking"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/core/engine"
)

// Deprecated: this is now internal to Pace.
type (
	PacedImage         = tracking.PacedImage
	Deletions          = deletions.Result
	WaitingReplacement = deletions.WaitingReplacement
	MarkChange         = deletions.MarkChange
	FailingReplacement = deletions.FailingReplacement
	Passed             = tracking.ShadowHold
	FailingPull        = tracking.FailingPull
	Hint               = tracking.Hint
	ToGuard            = tracking.ToGuard
	GrowingWorkload    = tracking.GrowingWorkload
	Guard              = tracking.Guard
	Freed              = tracking.Freed
	ShadowHold         = tracking.ShadowHold
	NodeRelease        = tracking.NodeRelease
	WaitingNode        = tracking.WaitingNode
	ProbeRequest       = deletions.ProbeRequest
	ProbedImage        = deletions.ProbedImage
	ProbeResult        = deletions.ProbeResult
	Tracker            = tracking.Tracker
	NodeRequest        = tracking.NodeRequest
	Trimmer            = tracking.Trimmer
	Claim              = tracking.Claim
)

// Deprecated: this is now internal to Pace.
func AsRolledOut(d *appsv1.Deployment, sets []appsv1.ReplicaSet) *appsv1.Deployment {
	return workload.AsRolledOut(d, workload.RevisionsOf(d, sets)).(*appsv1.Deployment)
}

// Deprecated: this is now internal to Pace.
func Guards(in ToGuard) []Guard {
	return tracking.Guards(in)
}

// Deprecated: this is now internal to Pace.
func ReadPullEvent(e *corev1.Event) (engine.PullSeen, bool) {
	return tracking.ReadPullEvent(e)
}

// Deprecated: this is now internal to Pace.
func KeepsOldPods(d *appsv1.Deployment, sets []appsv1.ReplicaSet, imagesGone func() bool) bool {
	return tracking.KeepsOldPods(d, sets, imagesGone)
}

// Deprecated: this is now internal to Pace.
func NewTracker() *Tracker {
	return tracking.NewTracker()
}

// Deprecated: this is now internal to Pace.
func NewTrimmer() *Trimmer {
	return tracking.NewTrimmer()
}

// Deprecated: this is now internal to Pace.
func TrimNamespace(object any) (any, error) {
	return tracking.TrimNamespace(object)
}

// Deprecated: this is now internal to Pace.
func TrimArgo(object any) (any, error) {
	return tracking.TrimArgo(object)
}
