package tracking

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/packed"
)

// Namespace takes in a namespace.
func (t *Tracker) Namespace(n *corev1.Namespace) []engine.Event {
	t.groupTracker.updateNamespace(n)
	return t.events.take()
}

// NamespaceGone takes in the end of a namespace. PodGone comes for each of its pods.
func (t *Tracker) NamespaceGone(name string) []engine.Event {
	t.groupTracker.removeNamespace(name)
	return t.events.take()
}

// PlacementRefused notes that the API server refuses the way in which pods of a group are sent to their node. After a refused
// nomination they only prefer the node. After a refused node affinity the scheduler alone chooses, and each pod is priced
// as if it pulled. That lasts as long as the group does.
func (t *Tracker) PlacementRefused(id core.GroupID, nomination bool) []engine.Event {
	t.groupTracker.notePlacementRefused(id, nomination)
	return t.events.take()
}

// Pod takes in a pod that was seen at now.
func (t *Tracker) Pod(now time.Time, p *corev1.Pod) []engine.Event {
	return t.PackedPod(now, packed.Whole(p))
}

// PackedPod is [Tracker.Pod] for a pod from the controller's cache. The tracker keeps it packed.
func (t *Tracker) PackedPod(now time.Time, p packed.Ref) []engine.Event {
	t.deletions.ObservePod(p)
	t.podTracker.updatePod(now, p, nil)
	return t.events.take()
}

// PodGone takes in the end of a pod.
func (t *Tracker) PodGone(id core.PodID) []engine.Event {
	t.deletions.ForgetPod(id)
	t.podTracker.removePod(id)
	return t.events.take()
}

// MarkReleasing notes that the release of a pod is under way, or failed.
func (t *Tracker) MarkReleasing(id core.PodID, leaving bool) {
	if p := t.pods.byID[id]; p != nil {
		p.releasing = leaving
	}
}

// InShadow notes how many pods of each namespace are held in the books of Shadow mode. They count
// against the number of pods that may be held there.
func (t *Tracker) InShadow(byNamespace map[string]int) {
	t.ungated.setInShadow(byNamespace)
}
