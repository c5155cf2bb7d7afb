package webhook

import (
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// heldDrains is what admission knows of drains. It is safe for concurrent use.
type heldDrains struct {
	records drainRecords

	mu sync.Mutex
	// marked has the pods with the mark of an eviction by the UID of their controller, and markedAt when that last changed.
	marked   inspect.Index[types.UID, types.UID, bool]
	markedAt map[types.UID]time.Time
	// failing has the registries from which pods fail to pull, by node and pod.
	failing inspect.Index[string, types.UID, []string]
}

func newHeldDrains() *heldDrains {
	return &heldDrains{
		marked:   inspect.Index[types.UID, types.UID, bool]{},
		markedAt: map[types.UID]time.Time{},
		failing:  inspect.Index[string, types.UID, []string]{},
	}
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
