package tracking

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// Passed is the former name of ShadowHold.
//
// Deprecated: use [Tracker.ShadowHold].
func (t *Tracker) Passed(id core.PodID) (ShadowHold, bool) { return t.ShadowHold(id) }

// PassNode is the former name of ExemptNode.
//
// Deprecated: use [Tracker.ExemptNode].
func (t *Tracker) PassNode(now time.Time, n *corev1.Node, reason core.Reason) []engine.Event {
	return t.ExemptNode(now, n, reason)
}

// JobOf always returns nil.
//
// Deprecated: the pods of a Job are held and released individually, like any other pod.
func (t *Tracker) JobOf(core.PodID) (*batchv1.Job, []core.PodID) { return nil, nil }

// Resumed always returns nil.
//
// Deprecated: use [Tracker.DueJobs], which includes the Jobs whose annotations must be removed.
func (t *Tracker) Resumed() []*batchv1.Job { return nil }

// StatefulSet is [ObserveSet] for a StatefulSet.
func (t *Tracker) StatefulSet(s *appsv1.StatefulSet) []engine.Event { return ObserveSet(t, s) }

// StatefulSetGone is [ForgetSet] for a StatefulSet.
func (t *Tracker) StatefulSetGone(namespace, name string) []engine.Event {
	return ForgetSet(t, workload.Owner{Kind: workload.StatefulSetKind, Namespace: namespace, Name: name})
}
