package controller

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/wording"
)

const (
	// retryRefusedAfter is how long the controller waits before it repeats a rejected release.
	retryRefusedAfter = 10 * time.Second
	// endHoldsAfter is how long a suspension lasts before the remaining holds end. That leaves time for one retry, so
	// a webhook that fails for a moment does not make a whole namespace pull at once.
	endHoldsAfter = 15 * time.Second
	// forgetRefusedAfter is when an object that is no longer retried counts as gone.
	forgetRefusedAfter = time.Minute
	// trialAfter is the time from the last rejection to the next trial pod, which loses about 20 s if it is rejected too.
	trialAfter = 5 * time.Minute
	// suspendFor ends a suspension that no release has ended, as in a namespace that has only Jobs.
	suspendFor = time.Hour
	// maxSuspensions keeps the report below the 256 KiB of an object's annotations: an entry has up to 170 bytes.
	maxSuspensions = 1400
)

// suspensions tracks where the API server rejects releases: in which namespaces, and whether on nodes. Pace gates no
// pod there, because it might not be able to release it. Deletions are still held. Only the cycle uses this type.
type suspensions struct {
	client  client.Reader
	events  recorder.EventRecorder
	metrics *metrics.Metrics
	// byNamespace has the key refusal.Nodes for nodes, which is also what their GetNamespace returns.
	byNamespace map[string]*suspension
}

type suspension struct {
	since       time.Time
	lastRefusal time.Time
	refusedAt   map[types.UID]time.Time // the objects that are still being retried
}

func newSuspensions(c client.Reader, events recorder.EventRecorder, metrics *metrics.Metrics) *suspensions {
	return &suspensions{client: c, events: events, metrics: metrics, byNamespace: map[string]*suspension{}}
}

// restore continues the suspensions of the previous leader.
func (s *suspensions) restore(report refusal.Report) {
	for namespace, stored := range report.Suspended {
		s.byNamespace[namespace] = &suspension{since: stored.Since, lastRefusal: stored.LastRefusal, refusedAt: map[types.UID]time.Time{}}
	}
}

func (s *suspensions) has(namespace string) bool { return s.byNamespace[namespace] != nil }

// namespaces returns where holds of pods are suspended, sorted.
func (s *suspensions) namespaces() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.byNamespace)), func(name string) bool { return name == "" })
}

// refused suspends holds around an object if err is a rejection of its release. Pre-pull pods do not count, because
// nobody waits for them.
func (s *suspensions) refused(ctx context.Context, now time.Time, object client.Object, err error) {
	pod, isPod := object.(*corev1.Pod)
	if !refusal.Is(err) || isPod && inspect.OnlyPulls(pod) {
		return
	}
	namespace := object.GetNamespace()
	if !s.has(namespace) {
		if len(s.byNamespace) >= maxSuspensions {
			return
		}
		s.byNamespace[namespace] = &suspension{since: now, refusedAt: map[types.UID]time.Time{}}
		log.FromContext(ctx).Info("holds suspended", "namespace", namespace, "cause", err.Error())
		s.events.Eventf(object, nil, corev1.EventTypeWarning, string(core.HoldsSuspended), "Suspend", "%s", suspendedText(namespace, err))
	}
	s.byNamespace[namespace].lastRefusal = now
	s.byNamespace[namespace].refusedAt[object.GetUID()] = now
}

func suspendedText(namespace string, err error) string {
	stopped := "no new pod in namespace " + namespace
	if namespace == refusal.Nodes {
		stopped = "no further node"
	}
	return wording.Event(fmt.Sprintf("Pace holds %s until its releases are accepted again, so pulls may be throttled. Exempt Pace's service accounts from the policy that rejected this release: %v", stopped, err))
}

// released ends a suspension once a hold has ended normally and no other object is still being rejected.
func (s *suspensions) released(now time.Time, object client.Object) {
	current := s.byNamespace[object.GetNamespace()]
	if current == nil {
		return
	}
	_, wasRefused := current.refusedAt[object.GetUID()]
	delete(current.refusedAt, object.GetUID())
	// After a change of leader the rejected objects are not known, but the time of the last rejection is.
	isOver := wasRefused || hadHold(object) && now.Sub(current.lastRefusal) >= forgetRefusedAfter
	if isOver && len(current.refusedAt) == 0 {
		delete(s.byNamespace, object.GetNamespace())
	}
}

// hadHold reports whether releasing an object proves that gates or taints can be removed. A new node may be released
// without ever having been tainted.
func hadHold(object client.Object) bool {
	switch o := object.(type) {
	case *corev1.Pod:
		return !inspect.OnlyPulls(o)
	case *corev1.Node:
		return gate.NodeHeld(o)
	}
	return false
}

// expire forgets objects that are gone, and ends suspensions without a recent rejection or without a namespace.
func (s *suspensions) expire(ctx context.Context, now time.Time) {
	for namespace, current := range s.byNamespace {
		maps.DeleteFunc(current.refusedAt, func(_ types.UID, at time.Time) bool { return now.Sub(at) >= forgetRefusedAfter })
		if now.Sub(current.lastRefusal) >= suspendFor || s.isDeleted(ctx, namespace) {
			delete(s.byNamespace, namespace)
			log.FromContext(ctx).Info("suspension of holds expired", "namespace", namespace)
		}
	}
}

func (s *suspensions) isDeleted(ctx context.Context, name string) bool {
	if name == refusal.Nodes {
		return false
	}
	var namespace corev1.Namespace
	err := s.client.Get(ctx, client.ObjectKey{Name: name}, &namespace)
	return apierrors.IsNotFound(err) || namespace.DeletionTimestamp != nil
}

// backsOff reports whether the release of an object was rejected a moment ago.
func (s *suspensions) backsOff(now time.Time, object client.Object) bool {
	current := s.byNamespace[object.GetNamespace()]
	return current != nil && now.Sub(current.refusedAt[object.GetUID()]) < retryRefusedAfter
}

// holdsToEnd iterates over the pods or nodes of a hold that must end because of a suspension. What a person paused stays
// held.
func (s *suspensions) holdsToEnd(now time.Time, tracker *tracking.Tracker, hold engine.Hold) iter.Seq2[core.PodID, client.Object] {
	return func(yield func(core.PodID, client.Object) bool) {
		group, _ := tracker.Group(hold.Group)
		isNodes := tracker.IsNodeGroup(hold.Group)
		if isNodes {
			group.Namespace = refusal.Nodes
		}
		current := s.byNamespace[group.Namespace]
		if current == nil || now.Sub(current.since) < endHoldsAfter || hold.Reason == core.Paused {
			return
		}
		if isNodes {
			for _, node := range tracker.HeldNodes(hold.Group) {
				if !yield(inspect.NodePodID(node), node) {
					return
				}
			}
		}
		for _, pod := range tracker.HeldPods(hold.Group) {
			_, _, isStep := tracker.StepOf(inspect.PodID(pod))
			if isStep || gate.ForeignGate(pod) || inspect.OnlyPulls(pod) {
				continue
			}
			if !yield(inspect.PodID(pod), pod) {
				return
			}
		}
	}
}

// report returns the suspensions for the heartbeat, and shows their number as a metric. A trial needs the failsafe to
// replace the pod if its release is rejected too.
func (s *suspensions) report(withTrials bool) refusal.Report {
	s.metrics.Suspended(len(s.byNamespace))
	report := refusal.Report{Suspended: map[string]refusal.Suspension{}}
	for namespace, current := range s.byNamespace {
		entry := refusal.Suspension{Since: current.since.UTC().Truncate(time.Second), LastRefusal: current.lastRefusal.UTC().Truncate(time.Second)}
		if withTrials && namespace != refusal.Nodes {
			entry.TrialAt = entry.LastRefusal.Add(trialAfter)
		}
		report.Suspended[namespace] = entry
	}
	return report
}
