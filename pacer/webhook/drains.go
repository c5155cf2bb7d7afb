package webhook

import (
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/gate"
)

// drainGivenUpAfter is how long nobody must evict from a cordoned node until the next eviction begins another drain.
const drainGivenUpAfter = time.Hour

// heldDrains is what admission knows of drains. It is safe for concurrent use.
type heldDrains struct {
	mu sync.Mutex
	// byNode is kept in memory, because the marks are on pods, whose owners could prolong a hold by changing them.
	byNode map[string]heldDrain
	// marked has the pods with the mark of an eviction by the UID of their controller, and markedAt when that last changed.
	marked   inspect.Index[types.UID, types.UID, bool]
	markedAt map[types.UID]time.Time
	// failing has the registries from which pods fail to pull, by node and pod.
	failing inspect.Index[string, types.UID, []string]
}

type heldDrain struct{ since, askedAt time.Time }

func newHeldDrains() *heldDrains {
	return &heldDrains{
		byNode:   map[string]heldDrain{},
		marked:   inspect.Index[types.UID, types.UID, bool]{},
		markedAt: map[types.UID]time.Time{},
		failing:  inspect.Index[string, types.UID, []string]{},
	}
}

// since returns when the hold of a node's drain began, or now if it has not.
func (h *heldDrains) since(now time.Time, node string) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	d, known := h.byNode[node]
	if !known || now.Sub(d.askedAt) >= drainGivenUpAfter {
		delete(h.byNode, node)
		return now
	}
	h.byNode[node] = heldDrain{since: d.since, askedAt: now}
	return d.since
}

// begin notes that an eviction from a node is held.
func (h *heldDrains) begin(now time.Time, node string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, known := h.byNode[node]; !known {
		h.byNode[node] = heldDrain{since: now, askedAt: now}
	}
}

// end notes that a node is gone, or no longer drained.
func (h *heldDrains) end(node string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.byNode, node)
}

// seePod takes in a pod.
func (h *heldDrains) seePod(now time.Time, pod *corev1.Pod, gone bool) {
	mark, _ := gate.DeletionOf(pod)
	var hosts []string
	for _, f := range inspect.Failing(pod) {
		if mayBeOfNode(f.Class) {
			hosts = append(hosts, f.Host)
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.failing.Note(pod.Spec.NodeName, pod.UID, hosts, !gone && len(hosts) > 0)
	h.marked.Note(ownerUID(pod), pod.UID, true, !gone && mark.Drains() && !mark.ViaStatus)
	if mark.Drains() && !mark.ViaStatus {
		maps.DeleteFunc(h.markedAt, func(_ types.UID, at time.Time) bool { return now.Sub(at) >= replacedWithin })
		h.markedAt[ownerUID(pod)] = now
	}
}

// mayBeOfNode reports whether a failure may hit other images of the same registry on that node. A mistyped tag does not.
func mayBeOfNode(class feedback.Class) bool {
	return slices.Contains([]feedback.Class{
		feedback.Throttled, feedback.Auth, feedback.NoLogin, feedback.WrongPlatform, feedback.OldImage, feedback.NodeStore, feedback.Storage,
		feedback.PlainHTTP, feedback.DNS, feedback.TLS, feedback.Timeout, feedback.Reset, feedback.NodeNetwork, feedback.Blocked,
		feedback.Disk, feedback.Mirror, feedback.NodeConfig, feedback.Policy,
	}, class)
}

// fails reports whether a node fails to pull from the registry of one of some images.
func (h *heldDrains) fails(node string, pulls []inspect.Pull) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, hosts := range h.failing[node] {
		if slices.ContainsFunc(pulls, func(p inspect.Pull) bool { return slices.Contains(hosts, p.Host) }) {
			return true
		}
	}
	return false
}

// mayReplace reports whether a new pod may replace one whose eviction was held.
func (h *heldDrains) mayReplace(now time.Time, pod *corev1.Pod) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	at, known := h.markedAt[ownerUID(pod)]
	return len(h.marked[ownerUID(pod)]) > 0 || known && now.Sub(at) < replacedWithin
}
