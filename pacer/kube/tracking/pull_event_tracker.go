package tracking

import (
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pulled"
)

// pullEventTracker turns the kubelets' Events Pulling and Pulled into events for the engine.
//
// Whoever may create Events in a namespace can forge them. So an Event counts only for a pod of its own namespace that is on a
// node and uses the image, and only while the pod's status allows that pull.
type pullEventTracker struct {
	events *eventQueue
	nodes  *nodeState
	pods   *podState

	// early has the announcements that the status of their pod does not allow yet. Pods and Events are watched apart.
	early []earlyPull
}

type earlyPull struct {
	pull   engine.PullSeen
	seenAt time.Time
}

const (
	// statusWithin is how much later than an Event the status of its pod may be seen.
	statusWithin = 30 * time.Second
	// maxEarlyPulls bounds what a flood of Events can make us keep.
	maxEarlyPulls = 4096
)

// ReadPullEvent returns what an Event says of a pull, and false if the Event is about something else.
func ReadPullEvent(e *corev1.Event) (engine.PullSeen, bool) {
	about := e.InvolvedObject
	seen := engine.PullSeen{Pod: core.PodID(about.Namespace + "/" + about.Name + "/" + string(about.UID))}
	reference := ""
	if report, ended := pulled.Read(e); ended {
		reference = report.Image
		seen.Ended = true
		seen.Took = report.Took
		seen.Bytes = report.Bytes
	} else if started, ok := pulled.Started(e); ok {
		reference = started
	}
	image, _, valid := inspect.NormalImage(reference)
	seen.Image = image
	return seen, valid && about.Kind == "Pod" && about.Namespace == e.Namespace
}

// see implements [Tracker.PullEvent].
func (t *pullEventTracker) see(now time.Time, seen engine.PullSeen) {
	if !seen.Ended {
		if !t.announce(seen) && len(t.early) < maxEarlyPulls {
			t.early = append(t.early, earlyPull{seen, now})
		}
		return
	}
	t.early = slices.DeleteFunc(t.early, func(e earlyPull) bool { return e.pull.Pod == seen.Pod && e.pull.Image == seen.Image })
	if p := t.pods.byID[seen.Pod]; p != nil && p.announced.Phase == engine.PodBound {
		t.events.emit(engine.Event{Pull: &seen})
	}
}

// announceEarly emits the announcements whose pods have caught up, and drops those that are too old.
func (t *pullEventTracker) announceEarly(now time.Time) {
	t.early = slices.DeleteFunc(t.early, func(e earlyPull) bool { return t.announce(e.pull) || now.Sub(e.seenAt) > statusWithin })
}

// announce emits that a pull was queued, and reports whether the status of its pod allows that.
func (t *pullEventTracker) announce(seen engine.PullSeen) bool {
	p := t.pods.byID[seen.Pod]
	if p == nil || p.announced.Phase != engine.PodBound {
		return false
	}
	n := t.nodes.byID[p.announced.Node]
	if (n != nil && lacksSandbox(p.object(), n.object)) || !mayPull(p.object(), seen.Image) {
		return false
	}
	seen.Bytes = t.nodes.imageSizes[seen.Image]
	t.events.emit(engine.Event{Pull: &seen})
	return true
}

// showsSandboxFirst matches kubelets that set the condition PodReadyToStartContainers before the first pull. Up to 1.35 it
// stays False until the pulls have ended. Source: SyncPod in pkg/kubelet/kuberuntime/kuberuntime_manager.go.
var showsSandboxFirst = regexp.MustCompile(`^v1\.(?:3[6-9]|[4-9]\d|\d{3})\.`)

// lacksSandbox reports whether a pod is known to wait for its volumes or its sandbox.
func lacksSandbox(p *corev1.Pod, n *corev1.Node) bool {
	isFalse := func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionFalse
	}
	return slices.ContainsFunc(p.Status.Conditions, isFalse) && showsSandboxFirst.MatchString(n.Status.NodeInfo.KubeletVersion)
}

// mayPull reports whether a pod uses an image, and no init container that comes before it is still running.
func mayPull(p *corev1.Pod, image core.Image) bool {
	blocked := false
	for i, c := range inspect.ImageUsers(&p.Spec) {
		if used, _, _ := inspect.NormalImage(c.Image); used == image {
			return !blocked || i >= len(p.Spec.InitContainers)+len(p.Spec.Containers) // image volumes come before all containers
		}
		if i < len(p.Spec.InitContainers) {
			blocked = blocked || inspect.Initializes(&c, inspect.StatusOf(p.Status.InitContainerStatuses, c.Name))
		}
	}
	return false
}
