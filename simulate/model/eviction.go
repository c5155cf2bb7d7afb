package model

import (
	"time"

	"github.com/pullpace/pace/simulate/kernel"
)

// Evict evicts a pod, as one write. Its workload makes another. If a PodDisruptionBudget forbids that, or the pod's status
// shows its first start before the write, the pacer observes EvictionRefused.
func (w *World) Evict(pod PodID) {
	hadRun := w.Pod(pod).Pulled > 0
	w.pods[pod].plane(w).write(w, func() { pod.evict(w, hadRun) })
}

// evict is the Eviction API. hadRun is its precondition: whether the sender saw a container that had started.
func (id PodID) evict(w *World, hadRun bool) {
	p := &w.pods[id]
	switch {
	case p.phase == PodDeleted:
	case !hadRun && p.shownContainers(&w.parts) > 0:
		id.tell(w, Event{Kind: EvictionRefused})
	case !p.mayBeDisrupted(w):
		id.tell(w, Event{Kind: EvictionRefused, ByBudget: true})
	case p.flags&podDaemon != 0:
		id.renewDaemon(w)
	default:
		p.countEviction(w)
		id.deletePod(w)
	}
}

// statusDelay is how long a kubelet takes to report a started container if it has nothing else to pull. No client of the API
// server can know of the start before that.
const statusDelay = 2 * time.Second

func (p *pod) countEviction(w *World) {
	if p.set == None {
		return
	}
	l := w.sets[p.set].workload
	l.evictions++
	knownToRun := func(c containerState) bool {
		return c.started && (!c.unreported || w.now.Sub(c.changedAt) > statusDelay)
	}
	if p.hasMainContainer(&w.parts, knownToRun) {
		l.evictedAfterStart++
	}
}

// mayBeDisrupted reports whether the PodDisruptionBudget of a pod allows its eviction. The budget ignores Pending pods, and a
// pod that is not Ready takes nothing from it. Source: pkg/registry/core/pod/storage/eviction.go of Kubernetes.
func (p *pod) mayBeDisrupted(w *World) bool {
	if p.set == None || p.phase < PodPulled {
		return true
	}
	l := w.sets[p.set].workload
	_, ready := l.existing()
	if p.phase == PodRunning {
		ready--
	}
	switch budget := l.spec.PodDisruptionBudget; {
	case budget.MinAvailable != nil:
		return int(ready) >= budget.MinAvailable.OfUp(int(l.replicas))
	case budget.MaxUnavailable != nil:
		return int(ready) >= int(l.replicas)-budget.MaxUnavailable.OfUp(int(l.replicas))
	}
	return true
}

// daemonRenewal is how long the next pod of a DaemonSet takes to ask for its image, measured on a real kubelet.
const daemonRenewal = 4 * time.Second

// renewDaemon has a pod of a DaemonSet begin again without its back-off, as its successor on the same node would. A pull that
// is under way goes on, and the successor would only wait for it. If the last image came while the eviction was on its way, the
// successor has nothing to pull, and the pod goes on in its place.
func (id PodID) renewDaemon(w *World) {
	p := &w.pods[id]
	p.countEviction(w)
	if p.phase != PodBinding || p.timer == kernel.NoTicket {
		return
	}
	p.endBackOff(w)
	clear(p.states(&w.parts))
	p.flags |= podChanged
	id.continueAfter(w, daemonRenewal)
}
