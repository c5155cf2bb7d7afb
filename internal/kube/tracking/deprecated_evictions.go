package tracking

//lint:file-ignore SA1019 deprecated methods call the deprecated functions of the engine

import (
	"iter"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// MayEvict notes whether the API server lets us evict pods.
//
// Deprecated: observe [engine.Abilities].
func (t *Tracker) MayEvict(allowed bool) []engine.Event {
	t.earlier.allowed = allowed
	return nil
}

// stuckFor is how long Stuck lets a pod look for capacity.
const stuckFor = 10 * time.Second

// Stuck returns at most limit pods that found no capacity on the nodes that an earlier version restricted them to.
//
// Deprecated: use [engine.Decision.Evictions].
func (t *Tracker) Stuck(now time.Time, limit int) ([]*corev1.Pod, []engine.Event) {
	var out []*corev1.Pod
	for _, p := range inspect.InOrder(t.pods.byID) {
		waited := p.announced.Restricted && !p.unschedulableSince.IsZero() && now.Sub(p.unschedulableSince) >= stuckFor
		if waited && len(out) < limit && t.earlier.allowed && t.mayEvict(engine.EvictUnschedulable, p) {
			p.unschedulableSince = now
			out = append(out, p.object())
		}
	}
	return out, nil
}

// Renewable returns pods in back-off that can be evicted, since a decision says that units are free.
//
// Deprecated: use [engine.Decision.Evictions].
func (t *Tracker) Renewable(d engine.Decision, price func(core.Image, core.AccountID) core.Units) []*corev1.Pod {
	var inBackOff iter.Seq[engine.Refused] = func(yield func(engine.Refused) bool) {
		for _, f := range t.FailingPulls() {
			p := t.pods.byID[inspect.PodID(f.Pod)]
			if f.Class != feedback.Throttled || p.announced.Retrying || !t.mayEvict(engine.EvictToRetryPull, p) {
				continue
			}
			if !yield(engine.Refused{Pod: p.id, Node: p.announced.Node, Image: f.Image, Account: f.Account, At: f.Last}) {
				return
			}
		}
	}
	return t.objectsOf(t.earlier.renewals.Choose(d, inBackOff, price))
}

// Movable returns throttled pods that can be evicted, since another node has their images and capacity.
//
// Deprecated: use [engine.Decision.Evictions].
func (t *Tracker) Movable(now time.Time, e *engine.Engine) []*corev1.Pod {
	return t.objectsOf(e.Move(now, &t.earlier.moves, func(yield func(engine.Refused) bool) {
		for _, p := range t.pods.byID {
			if t.mayEvict(engine.EvictToCachedImage, p) && !yield(engine.Refused{Pod: p.id, Held: true, Repair: true}) {
				return
			}
		}
	}))
}

// NotEvicted notes that the eviction of a pod failed because the pod had changed.
//
// Deprecated: observe [engine.NotEvicted].
func (t *Tracker) NotEvicted(id core.PodID) { t.earlier.moves.Cancel(id) }

// RunningPod returns a pod if its owner replaces it once it is evicted, and no rollout replaces it anyway.
//
// Deprecated: use [engine.Decision.Evictions] and [Tracker.PodObject].
func (t *Tracker) RunningPod(id core.PodID) *corev1.Pod {
	p := t.pods.byID[id]
	if p == nil || !workload.IsMadeAgain(p.object()) || p.announced.Terminating || !t.workloads.knownWorkload(p.owner()).Settled {
		return nil
	}
	return p.object()
}

func (t *Tracker) mayEvict(reason engine.EvictionReason, p *trackedPod) bool {
	return t.groups.byID[p.group].announced.ObstacleTo(reason, &p.announced) == ""
}

func (t *Tracker) objectsOf(pods []engine.Refused) (out []*corev1.Pod) {
	for _, p := range pods {
		out = append(out, t.pods.byID[p.Pod].object())
	}
	return out
}
