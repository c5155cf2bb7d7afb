package kube

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/gate"
)

// evictionTracker finds pods that start sooner if their owners make others.
type evictionTracker struct{ *changes }

// MayEvict notes whether the API server lets us evict pods.
func (t *evictionTracker) MayEvict(allowed bool) []engine.Event {
	t.mayEvict = allowed
	return t.takeEvents()
}

// stuckFor is how long a pod may look for room on the nodes that an earlier version bound it to.
const stuckFor = 10 * time.Second

// noteStuck notes since when a pod finds no room on those nodes.
func (t *evictionTracker) noteStuck(now time.Time, p *trackedPod) {
	lacksRoom := p.announced.Phase == engine.PodUnschedulable && gate.Only(p.object) && len(p.object.Spec.SchedulingGates) == 0
	if !lacksRoom || p.object.DeletionTimestamp != nil {
		delete(t.stuck, p.id)
	} else if _, known := t.stuck[p.id]; !known {
		t.stuck[p.id] = now
	}
}

// Stuck returns pods that found no room for too long on the nodes that an earlier version bound them to, sorted, at
// most limit of them. Nobody can take that off a pod, so their owners must make others.
func (t *evictionTracker) Stuck(now time.Time, limit int) ([]*corev1.Pod, []engine.Event) {
	var out []*corev1.Pod
	for id, since := range inOrder(t.stuck) {
		p := t.pods[id]
		if len(out) == limit || !t.mayEvict || now.Sub(since) < stuckFor || !isMadeAgain(p.object) {
			continue
		}
		t.stuck[id] = now // it is returned again if it still exists later
		out = append(out, p.object)
	}
	return out, t.takeEvents()
}

// Renewable returns pods in back-off that can be evicted, since a decision says that units are
// free. Their owners make others, which pull at once.
func (t *evictionTracker) Renewable(d engine.Decision, price func(core.Image, core.AccountID) core.Units) []*corev1.Pod {
	var out []*corev1.Pod
	for _, p := range t.renewals.Choose(d, t.podsInBackOff, price) {
		out = append(out, t.pods[p.Pod].object)
	}
	return out
}

// Movable returns refused pods that can be evicted, since another node has their images and room. It does not wait
// until their status says back-off: that takes a kubelet up to 15 s.
func (t *evictionTracker) Movable(now time.Time, e *engine.Engine) []*corev1.Pod {
	var out []*corev1.Pod
	for _, p := range e.Move(now, &t.moves, t.refusedPods) {
		out = append(out, t.pods[p.Pod].object)
	}
	return out
}

// NotEvicted notes that the eviction of a pod failed because the pod had changed. It may be chosen again at once.
func (t *evictionTracker) NotEvicted(id core.PodID) { t.moves.Cancel(id) }

// podsInBackOff iterates over the refused pods whose kubelet says that it waits.
func (t *evictionTracker) podsInBackOff(yield func(engine.Refused) bool) {
	for refusal := range t.refusedPods {
		tries := false
		for _, f := range t.failuresIn(t.pods[refusal.Pod]) {
			tries = tries || f.Attempt
		}
		if !tries && !yield(refusal) {
			return
		}
	}
}

// refusedPods iterates over the pods that wait after a refused pull and can be replaced, by node.
func (t *evictionTracker) refusedPods(yield func(engine.Refused) bool) {
	for _, pods := range inOrder(t.failing) {
		for id := range inOrder(pods) {
			p := t.pods[id]
			refusal := t.refusalOf(p)
			if refusal.Image == "" || !t.replaceable(p) || t.moves.Moving(p.id) {
				continue
			}
			if !yield(refusal) {
				return
			}
		}
	}
}

// refusalOf returns the last refused pull of a pod. It has no image if a pull failed for another
// reason too.
func (t *evictionTracker) refusalOf(p *trackedPod) engine.Refused {
	refusal := engine.Refused{Pod: p.id, Node: core.NodeID(p.object.Spec.NodeName), Held: KindOf(p.owner.Kind).Hold != NeverHeld && t.freeReason(p.object) == ""}
	refusal.Repair = refusal.Held && t.leavesRepair(p)
	for _, f := range t.failuresIn(p) {
		if f.Class != feedback.Throttled {
			return engine.Refused{}
		}
		if refusal.Image == "" || f.Last.After(refusal.At) {
			refusal.Image, refusal.Account, refusal.At = f.Image, t.accountOf(p, f.PullFailure), f.Last
		}
	}
	return refusal
}

// leavesRepair reports whether the pod that replaces this one would be a repair.
func (t *evictionTracker) leavesRepair(p *trackedPod) bool {
	r := t.sets[p.set]
	return KindOf(p.owner.Kind).Hold == Led || r != nil && t.knownWorkload(p.owner).laneOf(r, r.Live) == engine.LaneRepair
}

// replaceable reports whether a pod can be evicted without harm: it never ran, its owner surely
// makes another, and we may hold such pods. Jobs and pipelines would count it as a failure.
func (t *evictionTracker) replaceable(p *trackedPod) bool {
	pod := p.object
	if !isMadeAgain(pod) || pod.DeletionTimestamp != nil || pod.Status.Phase != corev1.PodPending || everRan(pod) {
		return false
	}
	if !t.namespace(pod.Namespace).paced || neverHeld(pod) {
		return false
	}
	policy := t.podPolicy(pod)
	return policy != nil && policy.spec.Mode == v1alpha1.Enforce
}
